/** Reports the end of a session once it is known whether the user has missed messages with it. Their own events have
 *  not named her as absent, since the session seemed to be connected. Spec: THEOREMS T16. Not here: the ends that a
 *  crash has caused (homes/recovery.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { withMissed } from '../kernel/events.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { Entry, Resource } from '../state/resources.ts';
import type { Chats } from './chats.ts';
import type { GroupReceipts } from './group-receipts.ts';

/** What a session takes with it. */
interface End {
  /** The conversations in which its user has missed something. */
  readonly missed: Set<string>;
  /** How many messages have yet to be received or missed. */
  open: number;
  /** Set once its route has closed. */
  report?: () => void;
}

/** Whether it is still open if a client gets a message of a chat. */
const isOpen = ({ traits, state, isMissed, copies }: Entry): boolean =>
  traits.isStorable
  && !isMissed
  && !state.hasTag('seen')
  && !copies.some(({ session, sequence }) => sequence !== undefined && session.presumesReceipt);

type OnSettled = NonNullable<Entry['onSettled']>;

/** Entries with the same listeners share one function, since a session may end with thousands. */
function addListener(entries: readonly Entry[], listener: OnSettled): void {
  const combined = new Map<OnSettled | undefined, OnSettled>([[undefined, listener]]);
  for (const entry of entries) {
    const before = entry.onSettled;
    if (!combined.has(before)) combined.set(before, (missed) => [before, listener].forEach((each) => each?.(missed)));
    entry.onSettled = combined.get(before);
  }
}

export class SessionEnds {
  readonly #kernel: Kernel;
  readonly #chats: Chats;
  readonly #receipts: GroupReceipts;
  readonly #ends = new WeakMap<Resource, End>();
  /** By account, what reports each end that waits. */
  readonly #waiting = new Map<BareJid, Set<() => void>>();

  constructor(kernel: Kernel, chats: Chats, receipts: GroupReceipts) {
    this.#kernel = kernel;
    this.#chats = chats;
    this.#receipts = receipts;
  }

  /** A session is about to give up its copies. */
  losing(session: Resource): void {
    const { inbox, resources } = session.account;
    const others = [...resources.values()].filter((each) => each !== session && !each.isDraining && !each.hasOptedOut);
    // A connected client gets what this session has not received.
    const isLast = others.every(({ isDetached }) => isDetached);
    const isReported = this.#kernel.events.wants('session.ended');
    const entries = isLast && (isReported || others.length > 0) ? inbox.entries().filter(isOpen) : [];
    if (isReported && entries.length > 0) addListener(entries, this.#await(session, entries.length));
    for (const whenSettled of this.#receipts.awaitedFrom(session)) whenSettled(this.#await(session));
    if (others.length > 0) this.#chats.missHeld(entries);
  }

  /** A session has left the routing table. */
  ended(session: Resource): void {
    const { events, at } = this.#kernel;
    const { jid: user } = session.account;
    const data = { user, session: session.jid };
    const end = this.#ends.get(session);
    if (end === undefined) return events.reportEnd(session, data);
    const waiting = this.#waiting.get(user) ?? new Set<() => void>();
    const report = (): void => {
      if (!waiting.delete(report)) return;
      if (waiting.size === 0) this.#waiting.delete(user);
      events.reportEnd(session, withMissed(data, end.missed), at);
    };
    this.#waiting.set(user, waiting.add((end.report = report)));
    if (end.open === 0) report();
  }

  /** Reports the ends of an account that wait: the next session has begun, or the account is gone. */
  flush(account: BareJid): void {
    for (const report of this.#waiting.get(account) ?? []) report();
  }

  /** @returns takes the outcome of each of `count` more messages */
  #await(session: Resource, count = 1): OnSettled {
    const end = this.#ends.get(session) ?? { missed: new Set<string>(), open: 0 };
    this.#ends.set(session, end);
    end.open += count;
    return (missedIn) => {
      if (missedIn !== undefined) end.missed.add(missedIn);
      if ((end.open -= 1) === 0) end.report?.();
    };
  }
}
