/** Reports the end of a session once it is known whether the user has missed messages with it. Their own events have
 *  not named her as absent, since the session seemed to be connected. Spec: THEOREMS T16. Not here: the ends that a
 *  crash has caused (homes/recovery.ts). @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { withMissed } from '../../kernel/events.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import type { Account, Entry, Resource } from '../../state/resources.ts';
import { isReceived } from './chats.ts';
import type { Chats } from './chats.ts';
import type { GroupReceipts } from './group-receipts.ts';
import { unreadOf } from './unread.ts';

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

/** The account's other sessions that take messages, now or when they are resumed. */
const othersOf = (session: Resource): Resource[] =>
  [...session.account.resources.values()].filter((each) => each !== session && !each.isDraining && !each.hasOptedOut);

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
  /** By conversation, the last missed message for which no event has named the user yet. */
  readonly #unreported = new WeakMap<Account, Map<string, Entry>>();

  constructor(kernel: Kernel, chats: Chats, receipts: GroupReceipts) {
    this.#kernel = kernel;
    this.#chats = chats;
    this.#receipts = receipts;
  }

  /** A session is about to give up its copies. */
  losing(session: Resource): void {
    const { inbox } = session.account;
    const others = othersOf(session);
    // A connected client gets what this session has not received.
    const isLast = others.every(({ isDetached }) => isDetached);
    const isReported = this.#kernel.events.wants('session.ended');
    const entries = isLast && (isReported || others.length > 0) ? inbox.entries().filter(isOpen) : [];
    if (isReported && entries.length > 0) addListener(entries, this.#await(session, entries.length));
    for (const whenSettled of this.#receipts.awaitedFrom(session)) whenSettled(this.#await(session));
    if (others.length > 0) this.#chats.missHeld(entries);
  }

  /** A message is stored, or waits for a detached session. If a connected client was to get it, that client may have
   *  opted out, or a new login may have flushed its end, and then only a later end can name the user. */
  miss(entry: Entry, message: Element): void {
    const { account, traits, hadRecipient, isMissed, onSettled } = entry;
    if (isMissed || (!hadRecipient && onSettled === undefined)) return;
    if (!traits.isStorable || !this.#kernel.events.wants('session.ended')) return;
    const unread = unreadOf(this.#kernel, message, account.jid);
    if (unread === undefined) return;
    this.#unreported.getOrInsertComputed(account, () => new Map()).set(unread.conversation, entry);
  }

  /** A client has received stored messages. Any that remain follow at once. */
  receivedStored(account: Account): void {
    this.#unreported.delete(account);
  }

  /** A session has left the routing table. */
  ended(session: Resource): void {
    const { events, at } = this.#kernel;
    const { jid: user } = session.account;
    const data = { user, session: session.jid };
    const end = this.#ends.get(session);
    if (end === undefined) return events.reportEnd(session, withMissed(data, this.#takeMissed(session)));
    const waiting = this.#waiting.get(user) ?? new Set<() => void>();
    const report = (): void => {
      if (!waiting.delete(report)) return;
      if (waiting.size === 0) this.#waiting.delete(user);
      events.reportEnd(session, withMissed(data, this.#takeMissed(session, end.missed)), at);
    };
    this.#waiting.set(user, waiting.add((end.report = report)));
    if (end.open === 0) report();
  }

  /** Reports the ends of an account that wait: the next session has begun, or the account is gone. */
  flush(account: BareJid): void {
    for (const report of this.#waiting.get(account) ?? []) report();
  }

  /** The conversations that a session's end lists: its own, and the unreported ones if no other client is connected. */
  #takeMissed(session: Resource, own: ReadonlySet<string> = new Set()): ReadonlySet<string> {
    const unreported = this.#unreported.get(session.account);
    if (unreported === undefined) return own;
    // A detached session may have been resumed since, or another client may have got the message in its place.
    for (const [conversation, entry] of unreported)
      if (isReceived(entry) || entry.state.hasTag('seen')) unreported.delete(conversation);
    const isLast = othersOf(session).every(({ isDetached }) => isDetached);
    const missed = isLast ? new Set([...own, ...unreported.keys()]) : own;
    for (const conversation of missed) unreported.delete(conversation);
    return missed;
  }

  /** @returns takes the outcome of each of `count` more messages */
  #await(session: Resource, count = 1): OnSettled {
    const end = this.#ends.getOrInsertComputed(session, () => ({ missed: new Set<string>(), open: 0 }));
    end.open += count;
    return (missedIn) => {
      if (missedIn !== undefined) end.missed.add(missedIn);
      if ((end.open -= 1) === 0) end.report?.();
    };
  }
}
