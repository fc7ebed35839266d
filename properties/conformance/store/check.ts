/** Checks any store: random requests for every operation, several at once, and each reply compared with that of
 *  `memoryStore`. Not here: that a store keeps what it has answered for when its machine fails. @module */
import * as fc from 'fast-check';
import type { Store, StoreRequest } from '../../../src/core/store/store.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { runProperty } from '../../support/fast-check.ts';
import { histories, type History } from './histories.ts';
import { textOf, Translation } from './translation.ts';

/** How long, and from which seed, to look.
 *  @public */
export interface StoreCheckOptions {
  readonly runs: number;
  readonly seed: number;
}

/** What a store did that it must not.
 *  @public */
export interface StoreCheckFailure {
  /** What was asked, in this order; those of one row were asked without awaiting one another. */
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

/** Checks that a store answers every operation as `memoryStore` does, in the order of the requests, and that after
 *  `close` it refuses everything. A store chooses its own numbers for messages and rosters.
 *  @param open gives a fresh and empty store for each run; it is closed at the end of the run
 *  @returns with the smallest requests that were found when it fails
 *  @throws (rejects) when a store can't be opened or closed
 *  @example
 *  import { memoryStore, wrapStore } from 'waystate';
 *  // A store that forgets what it was told to keep for whoever is away.
 *  const forgetful = (): Store =>
 *    wrapStore(memoryStore(), (request, next) => (request.op === 'offline.append' ? 'stored' : next(request)));
 *  const { failure } = await checkStore(forgetful, { runs: 200, seed: 1 });
 *  failure?.fault.startsWith('{"op":"offline.append"'); // true
 *  @public */
export function checkStore(open: () => Store | Promise<Store>, options: StoreCheckOptions): Promise<StoreVerdict> {
  return checkHistories(histories, open, options);
}

/** {@link checkStore} with other histories.
 *  @internal */
export async function checkHistories(
  drawn: fc.Arbitrary<History>,
  open: () => Store | Promise<Store>,
  { runs, seed }: StoreCheckOptions,
): Promise<StoreVerdict> {
  const holds = fc.property(drawn, async (history) => (await faultOf(await open(), history)) === undefined);
  const outcome = await runProperty(holds, { numRuns: runs, seed });
  if (!outcome.failed) return { runs: outcome.numRuns, failure: undefined };
  const [requests = []] = outcome.counterexample ?? [];
  // What breaks the store itself, and not its rules, is told by whoever broke it.
  const fault = await faultOf(await open(), requests) ?? 'the requests have another outcome each time';
  const groups = requests.filter((group) => group.length > 0);
  const path = outcome.counterexamplePath ?? '';
  return { runs: outcome.numRuns, failure: { requests: groups, fault, seed: outcome.seed, path } };
}

const rejected = Symbol('rejected');

async function replyOf(store: Store, request: StoreRequest): Promise<unknown> {
  try {
    return await store.perform(request);
  } catch {
    return rejected;
  }
}

async function faultOf(store: Store, history: History): Promise<string | undefined> {
  const [model, translation] = [memoryStore(), new Translation()];
  const shown = (reply: unknown): string => (reply === rejected ? 'an error' : textOf(reply));
  try {
    for (const group of history) {
      const asked = group.map((request) => translation.ask(request));
      const replies = await Promise.all(asked.map(([, request]) => replyOf(store, request)));
      for (const [index, [ofModel, request]] of asked.entries()) {
        const reply = replies[index];
        // A store may always decline an update: the core then writes the whole room.
        if (request.op === 'room.update' && reply === false) continue;
        const expected = await replyOf(model, ofModel);
        const isRight = [reply, expected].includes(rejected)
          ? reply === expected
          : translation.isSame(ofModel, reply as never, expected as never);
        if (!isRight)
          return `${JSON.stringify(request)} was answered by ${shown(reply)}, where ${shown(expected)} was right`;
      }
    }
  } finally {
    await store.close();
  }
  const late = await replyOf(store, { op: 'room.list', domain: 'd.example' });
  return late === rejected ? undefined : 'after it was closed it answered still';
}
