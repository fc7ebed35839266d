/** Reports the end of a session once it is known whether the user has missed messages with it. Their own events have
 *  not named her as absent, since the session seemed to be connected. Spec: THEOREMS T16. Not here: the ends that a
 *  crash has caused (homes/recovery.ts). @module */
import { parse, type Element } from 'ltx';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { withMissed } from '../../kernel/events.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import type { InboxMessage } from '../../state/parcel.ts';
import type { Account, Resource } from '../../state/resources.ts';
import type { Chats, OnSettled } from './chats.ts';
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

/** The account's other sessions that take messages, now or when they are resumed. */
const othersOf = (session: Resource): Resource[] =>
  [...session.account.resources.values()].filter((each) => each !== session && !each.isDraining && !each.hasOptedOut);

/** Messages with the same listeners share one function, since a session may end with thousands. */
function addListener({ listeners }: Chats, messages: readonly InboxMessage[], listener: OnSettled): void {
  const combined = new Map<OnSettled | undefined, OnSettled>([[undefined, listener]]);
  for (const message of messages) {
    const before = listeners.get(message);
    if (!combined.has(before)) combined.set(before, (missed) => [before, listener].forEach((each) => each?.(missed)));
    listeners.set(message, combined.get(before) ?? listener);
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
  readonly #unreported = new WeakMap<Account, Map<string, InboxMessage>>();

  constructor(kernel: Kernel, chats: Chats, receipts: GroupReceipts) {
    this.#kernel = kernel;
    this.#chats = chats;
    this.#receipts = receipts;
  }

  /** A session is about to give up its copies. */
  losing(session: Resource): void {
    const others = othersOf(session);
    // A connected client gets what this session has not received.
    const isLast = others.every(({ isDetached }) => isDetached);
    const isReported = this.#kernel.events.wants('session.ended');
    const all = isLast && (isReported || others.length > 0) ? this.#kernel.inboxes.openIn(session.account) : [];
    const open = all.filter((message) => !this.#chats.missed.has(message));
    if (isReported && open.length > 0) addListener(this.#chats, open, this.#await(session, open.length));
    for (const whenSettled of this.#receipts.awaitedFrom(session)) whenSettled(this.#await(session));
    // The messages wait for sleeping sessions only, now that the last connected one ends.
    for (const message of others.length > 0 ? open : [])
      if (message.xml !== '') this.#chats.miss(message, () => parse(message.xml));
  }

  /** A message is stored, or waits for a detached session. If a connected client was to get it, that client may have
   *  opted out, or a new login may have flushed its end, and then only a later end can name the user. */
  miss(message: InboxMessage, stanza: Element): void {
    const { missed, listeners } = this.#chats;
    if (missed.has(message) || (message.wasAttended !== true && !listeners.has(message))) return;
    const account = this.#kernel.accounts.get(message.to.bare);
    if (account === undefined || message.isStorable !== true || !this.#kernel.events.wants('session.ended')) return;
    const unread = unreadOf(this.#kernel, stanza, account.jid);
    if (unread === undefined) return;
    this.#unreported.getOrInsertComputed(account, () => new Map()).set(unread.conversation, message);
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
    for (const [conversation, { isReceived }] of unreported) if (isReceived === true) unreported.delete(conversation);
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
