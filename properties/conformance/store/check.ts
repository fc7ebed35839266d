/** Checks any store: random requests, several at once, and each reply compared with what all that was asked before it says.
 *  Not here: that a store keeps what it has answered for when its machine fails. @module */
import fc from 'fast-check';
import { hasCapability } from '../../../src/core/store/capabilities.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { AnyRequest, FullStore } from '../../../src/core/store/operations.ts';
import type { Store, StoreRequest } from '../../../src/core/store/store.ts';
import { ArchiveNumbers } from './archive-numbers.ts';
import type { History } from './history.ts';
import { rejected, replyTo, withRequest } from './model.ts';
import type { Reply } from './model.ts';
import { Numbers } from './numbers.ts';
import { groupsFor, withRanges } from './requests.ts';

/** How long, and from which seed, to look.
 *  @public */
export interface StoreCheckOptions {
  readonly runs: number;
  readonly seed: number;
}

/** What a store did that it must not.
 *  @public */
export interface StoreCheckFailure {
  /** What was asked, in this order; those of one row were asked without awaiting one another. Of a store that keeps archives or nodes there are also requests of
   *  the type `AnyRequest` among them. */
  readonly requests: readonly (readonly StoreRequest[])[];
  /** In words: the request, what it was answered, and what it should have been. */
  readonly fault: string;
  readonly seed: number;
  readonly path: string;
}

/** What was found.
 *  @public */
export interface StoreVerdict {
  readonly runs: number;
  readonly failure: StoreCheckFailure | undefined;
}

/** Checks that a store replies as its whole history says, in the order of the requests of each account, and that after
 *  `close` it refuses everything. One that doesn't say how many messages are set aside is not asked to set any aside. Archives and nodes are checked where the
 *  store says that it keeps them (`keepsArchives`, `keepsNodes`), and so are removals by ranges (`offlineRanges`).
 *  @param open gives a fresh and empty store for each run, and one before; it is closed at the end of the run
 *  @returns with the smallest requests that were found when it fails
 *  @throws (rejects) when a store can't be opened or closed
 *  @example
 *  import { memoryStore } from 'waystate';
 *  // A store that forgets what it was told to keep for whoever is away.
 *  const forgetful = (): Store => {
 *    const store = memoryStore();
 *    return { perform: async (request) => (request.op === 'offline.append' ? ('stored' as never) : store.perform(request)), close: () => store.close() };
 *  };
 *  const { failure } = await checkStore(forgetful, { runs: 200, seed: 1 });
 *  failure?.fault.startsWith('{"op":"offline.append"'); // true
 *  @public */
export async function checkStore(open: () => Store | Promise<Store>, { runs, seed }: StoreCheckOptions): Promise<StoreVerdict> {
  const kinds = await kindsOf(open);
  const groups = kinds.ranges ? withRanges(groupsFor(kinds)) : groupsFor(kinds);
  const holds = fc.asyncProperty(groups, async (requests) => (await faultOf(await open(), requests)) === undefined);
  const outcome = await fc.check(holds, { numRuns: runs, seed });
  if (!outcome.failed) return { runs: outcome.numRuns, failure: undefined };
  const [requests = []] = outcome.counterexample ?? [];
  // What breaks the store itself, and not its rules, is told by whoever broke it.
  const fault = await faultOf(await open(), requests) ?? 'the requests have another outcome each time';
  return { runs: outcome.numRuns, failure: { requests: requests.filter((group) => group.length > 0) as StoreCheckFailure['requests'], fault, seed: outcome.seed, path: outcome.counterexamplePath ?? '' } };
}

/** What it says that it keeps beside what every store does. */
async function kindsOf(open: () => Store | Promise<Store>): Promise<Record<'archives' | 'nodes' | 'ranges', boolean>> {
  const store: Partial<Pick<FullStore, 'keepsArchives' | 'keepsNodes'>> & Store = await open();
  await store.close();
  const ranges = hasCapability(store, 'offlineRanges');
  return { archives: store.keepsArchives === true, nodes: store.keepsNodes === true, ranges };
}

async function faultOf(store: Store, groups: readonly (readonly AnyRequest[])[]): Promise<string | undefined> {
  // Archives and nodes are asked for only where there are any.
  const { perform } = store as FullStore;
  let past: History = [];
  const numbers = new Numbers();
  const archived = new ArchiveNumbers();
  const ask = (request: AnyRequest) => (isOfArchives(request) ? archived.ask(request) : numbers.ask(request));
  try {
    const setsAside = (await store.perform({ op: 'account.read', account: nobody }).catch(() => undefined))?.aside !== undefined;
    for (const group of groups) {
      const asked = group.map((request) => ask(setsAside ? request : withoutAside(request)));
      const replies = await Promise.all(asked.map((request) => perform.call(store, request.store).catch((): typeof rejected => rejected)));
      for (const [index, sent] of asked.entries()) {
        const reply = replies[index] ?? null;
        const request = { ...sent, model: asUnderstood(sent.model, reply) };
        const expected = asFarAsSaid(reply, knownTo(setsAside, replyTo(past, request.model)));
        const read = reply === rejected || expected === rejected ? reply : numbers.read(request.model, archived.read(request.model, reply, expected), expected);
        const plain = (each: Reply | typeof rejected): string => canonical(each, request.model);
        if (plain(read) !== plain(expected)) return `${JSON.stringify(request.store)} was answered by ${plain(reply)}, where ${plain(expected)} was right`;
        if (expected !== rejected) past = withRequest(past, request.model);
      }
    }
  } finally {
    await store.close();
  }
  const late = await store.perform({ op: 'room.list', domain: 'd.example' }).catch((): typeof rejected => rejected);
  return late === rejected ? undefined : 'after it was closed it answered still';
}

/** A store may ignore `offline.required`; its reply tells whether it has. */
function asUnderstood(request: AnyRequest, reply: unknown): AnyRequest {
  if (request.op !== 'archive.append' || !Array.isArray(reply)) return request;
  const isRefused = (index: number): boolean => (reply[index] as { readonly id?: unknown } | undefined)?.id === 0;
  const entries = request.entries.map((entry, index) => {
    const { offline } = entry;
    return offline === undefined || isRefused(index) ? entry : { ...entry, offline: without(offline, 'required') };
  });
  return { ...request, entries };
}

const nobody = 'nobody@d.example' as BareJid;

/** Whether it has numbers of archived messages in it. */
const isOfArchives = (request: AnyRequest): boolean => request.op.startsWith('archive.') || 'archived' in request;

function withoutAside(request: AnyRequest): AnyRequest {
  if ('owner' in request) return request;
  if (request.op === 'archive.append') return { ...request, entries: request.entries.map(({ offline, ...entry }) => ({ ...entry, ...(offline && { offline: without(offline, 'aside') }) })) };
  return without(without(request, 'aside'), 'after');
}

const without = <T extends object>(from: T, name: string): T => Object.fromEntries(Object.entries(from).filter(([each]) => each !== name)) as T;

/** What a store replies that sets nothing aside, and says nothing of it. */
function knownTo<R extends Reply | typeof rejected>(setsAside: boolean, reply: R): R {
  return setsAside || reply === null || typeof reply !== 'object' || !('aside' in reply) ? reply : { ...reply, aside: undefined };
}

/** How somebody stands to the owners of nodes, a store need not say. */
function asFarAsSaid<R extends Reply | typeof rejected>(reply: Reply | typeof rejected, expected: R): R {
  const says = (each: unknown): boolean => Array.isArray(each) && each.some((one: unknown) => typeof one === 'object' && one !== null && 'standing' in one);
  return says(expected) && !says(reply) ? (expected as readonly object[]).map((one) => without(one, 'standing')) as unknown as R : expected;
}

/** A reply as text, without orders that mean nothing: those of accounts, roster records, rooms, last items and who has had a message, and of the keys of any
 *  object. */
function canonical(reply: Reply | typeof rejected, { op }: AnyRequest): string {
  if (reply === rejected) return 'an error';
  if (reply !== null && typeof reply === 'object' && 'records' in reply) return text({ ...reply, records: reply.records.map(text).sort() });
  return Array.isArray(reply) && op !== 'node.list' ? text((reply as readonly unknown[]).map(text).sort()) : text(reply);
}

const text = (value: unknown): string => JSON.stringify(value, (key, field: unknown) => {
  if (Array.isArray(field)) return key === 'had' ? field.toSorted() : field;
  return field !== null && typeof field === 'object' ? Object.fromEntries(Object.entries(field).sort(([a], [b]) => (a < b ? -1 : 1))) : field;
}) ?? 'nothing';
