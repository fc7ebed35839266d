/** The orderly stop of an active hub: it finishes its requests, saves its changes, and hands its connections over.
 *  Only a store that keeps answering is waited for beyond the time limit. @module */
import type { HubParts } from '../connections.ts';
import { HubError } from '../hub-api.ts';
import type { HubSnapshot, HubUnsaved } from '../hub-api.ts';
import type { HubClock } from '../platform.ts';
import type { Requests } from '../requests.ts';
import { isDoneWithin } from '../../support/deadline.ts';
import { referencesOf, storeReferenced } from './handover.ts';
import type { Tenure } from './tenure.ts';
import type { HandoverForm } from './wrappers.ts';

/** The shares of the time limit by which requests and writes must be done. The rest is for the handover. */
const [REQUESTS_SHARE, WRITES_SHARE] = [0.8, 0.9];
const RETRY_MS = 100;
/** Once the time is over, a store that has given no answer for so long counts as away. */
export const SILENCE_MS = 500;

/** What a stop uses of its hub. */
export interface Shutdown extends Pick<HubParts, 'users' | 'writes' | 'logs' | 'outage' | 'store'> {
  /** These two go on working after `halt`. */
  readonly clock: HubClock;
  readonly report: (error: unknown) => void;
  /** The default store needs no time, so requests get all of it. */
  readonly hasDefaultStore: boolean;
  readonly requests: Requests;
  readonly tenure: Tenure;
  /** Calls `then` at a moment when nothing is pending. */
  readonly settled: (then?: () => void) => Promise<void>;
  readonly snapshot: () => HubSnapshot;
  /** Refuses the program's further requests. */
  readonly refuseRequests: () => void;
  readonly halt: () => void;
}

/** Leaves a snapshot in the store for the next owner. */
export interface HandOver {
  readonly form: Exclude<HandoverForm, 'none'>;
  readonly leave: (text: string) => Promise<void>;
}

export async function shutDown(hub: Shutdown, timeoutMs: number, handOver?: HandOver): Promise<HubSnapshot> {
  const { clock, hasDefaultStore } = hub;
  const begun = clock.now();
  const leftOf = (share: number): number => Math.max(0, begun + share * timeoutMs - clock.now());
  hub.outage.wake();
  await isDoneWithin(clock, leftOf(hasDefaultStore ? 1 : REQUESTS_SHARE), hub.requests.drain());
  hub.requests.abandon();
  const hasReferences = handOver?.form === 'references';
  const writingMs = hasDefaultStore ? Infinity : Math.max(leftOf(WRITES_SHARE), begun + SILENCE_MS - clock.now());
  const { snapshot, users, rooms } = await saveAndHalt(hub, writingMs, hasReferences);
  const isSaved = users.length + rooms.length === 0;
  const textOf = (): string => JSON.stringify(hasReferences ? referencesOf(snapshot) : snapshot);
  const leavingMs = Math.max(leftOf(1), isSaved ? SILENCE_MS : 0);
  const isHandedOver = handOver !== undefined && (await succeeds(clock, leavingMs, () => handOver.leave(textOf())));
  const unsaved: HubUnsaved = { users, rooms, handover: handOver !== undefined && !isHandedOver };
  // The next hub goes on from the store's copy, so the program's copy will be outdated.
  const result = isHandedOver ? { ...snapshot, isOfRunningHub: true } : snapshot;
  if (isSaved && !unsaved.handover) return result;
  const changes = `unconfirmed changes of ${users.length} users and ${rooms.length} rooms`;
  const what = unsaved.handover ? `its connections, and ${changes}` : changes;
  hub.report(new HubError('failed', `The hub has stopped without saving ${what}`, { data: unsaved }));
  return { ...result, unsaved };
}

type FinalState = Omit<HubUnsaved, 'handover'> & { readonly snapshot: HubSnapshot };

async function saveAndHalt(hub: Shutdown, timeoutMs: number, hasReferences: boolean): Promise<FinalState> {
  const { users, writes, logs, clock, tenure } = hub;
  const unsavedUsers = (): string[] =>
    [...users.byName.values()].flatMap(({ name, unsaved, storage }) => (unsaved || storage.size > 0 ? name : []));
  let final: FinalState | undefined;
  const halt = (): FinalState => {
    final ??= { snapshot: hub.snapshot(), users: unsavedUsers(), rooms: logs.unsaved() };
    hub.halt();
    return final;
  };
  const save = async (): Promise<void> => {
    await hub.settled();
    const commits = unsavedUsers().map((name) => users.run(name, (user) => writes.commit(user)));
    const referenced = hasReferences ? [...users.byName.values()].filter((user) => user.connections.length > 0) : [];
    const copies = referenced.map(({ name }) => users.run(name, (user) => storeReferenced(hub, user)));
    await Promise.allSettled([...commits, ...copies, logs.commit()]);
    await hub.settled(halt);
  };
  const saving = save();
  let waitMs = timeoutMs;
  while (!(await isDoneWithin(clock, waitMs, saving))) {
    hub.refuseRequests();
    waitMs = tenure.answeredAt + SILENCE_MS - clock.now();
    if (waitMs <= 0) break;
  }
  return halt();
}

/** Repeats a call until it works, the time is over, or it fails for good with a `HubError`. */
async function succeeds(clock: HubClock, timeoutMs: number, call: () => Promise<void>): Promise<boolean> {
  const end = clock.now() + timeoutMs;
  for (;;) {
    try {
      return await isDoneWithin(clock, Math.max(0, end - clock.now()), call());
    } catch (error) {
      if (error instanceof HubError || clock.now() + RETRY_MS >= end) return false;
      await new Promise<void>((resolve) => clock.setTimeout(resolve, RETRY_MS));
    }
  }
}
