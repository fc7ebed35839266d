/** The inbox of an account: the messages that it is owed, in the order in which they were accepted. The store has the
 *  older part, and each message in memory is an entry with a machine (machines/inbox.ts). The invariants:
 *
 *  1. A message enters once, and keeps its position until it leaves.
 *  2. It leaves only by a final state of its machine: a client has received it, the store has confirmed it, or it is
 *     returned. The end of a session removes nothing.
 *  3. An entry lists exactly the copies that its machine counts, and a session has at most one of them.
 *  4. No message is decided about while an earlier one of its sender waits in the backlog (backlog.ts), and none is
 *     stored while an earlier one is about to be set aside. A sender's errors wait only for each other.
 *  5. A session gets the stored part before any copy of an entry (messages/offer.ts), except an error that is not
 *     archived.
 *
 *  This file asserts the first three. Spec: RFC 6120 §10.1, DESIGN D8, D10, D11; decision 0036. `R` is the resource,
 *  which refers to its account's inbox in turn. @module */
import { stepInbox } from '../../../machines/inbox.ts';
import type { InboxEvent } from '../../../machines/inbox.ts';
import type { Step } from '../../../machines/step.ts';
import { invariant } from '../invariant.ts';
import type { Jid } from '../stanzas/jid.ts';
import type { About, Notice, OwedMessage } from './outbox.ts';

interface Session {
  readonly account: unknown;
  readonly resourcepart: string;
  readonly isCongested: boolean;
  readonly isDraining: boolean;
}

/** A message, or a carbon of it, on its way to one session. */
export interface CopyOf<R extends Session> {
  readonly entry: EntryOf<R>;
  readonly route: R;
  readonly xml: string;
  /** Present where the client's receipt counts only once it has been available: tells whether it has (DESIGN D10). */
  readonly wasAvailable: (() => boolean) | undefined;
  /** It is in the socket of a client that doesn't acknowledge, and may not have left the process. */
  isWritten: boolean;
}

/** One message that comes as a stanza for each of several sessions, as a room's private message does. */
export interface SharedMessageOf<R extends Session> {
  /** Its number in the archive, once it is archived. */
  number?: number;
  readonly entries: EntryOf<R>[];
}

/** What is known of a message when it enters. */
interface Arrival<R extends Session> {
  readonly to: Jid;
  /** In milliseconds since the epoch. */
  readonly at: number;
  /** Those whose order it keeps (`sendersOf`). */
  readonly senders: readonly string[];
  readonly shared: SharedMessageOf<R> | undefined;
  /** The clients that have received it at a former home. */
  readonly receivers: readonly string[] | undefined;
}

type InboxStep = Step<typeof stepInbox.machine>;

const NONE: readonly never[] = [];

/** One message of an inbox. */
export class EntryOf<R extends Session> implements OwedMessage {
  readonly account: R['account'];
  readonly position: number;
  readonly to: Jid;
  readonly at: number;
  readonly senders: readonly string[];
  /** The message, once it is held or sent. */
  xml = '';
  /** What observers call its machine. */
  name: string | undefined;
  about: About | undefined;
  notice: Notice | undefined;
  /** Its number in the account's archive. */
  archived: number | undefined;
  readonly #shared: SharedMessageOf<R> | undefined;
  /** Its neighbours, which only {@link InboxOf} sets. A `Set` would keep entries alive in its outgrown tables. */
  previous: EntryOf<R> | undefined;
  next: EntryOf<R> | undefined;
  #state = stepInbox.initial;
  #copies: readonly CopyOf<R>[] = NONE;
  #receivers: readonly string[];

  constructor(account: R['account'], position: number, { to, at, senders, shared, receivers = NONE }: Arrival<R>) {
    this.account = account;
    this.position = position;
    this.to = to;
    this.at = at;
    this.senders = senders;
    this.#receivers = receivers;
    this.#shared = shared;
  }

  get state(): InboxStep['state'] {
    return this.#state;
  }

  /** The entries of a shared message, this one included. They share their receipts. */
  get siblings(): readonly EntryOf<R>[] {
    return this.#shared?.entries ?? NONE;
  }

  /** The archive has the message, and so all its siblings, under a number. */
  noteArchived(number: number): void {
    this.archived = number;
    if (this.#shared !== undefined) this.#shared.number = number;
    for (const sibling of this.siblings) sibling.archived = number;
  }

  /** For an entry that has left, and that no copy refers to. It may have reached V8's old generation while the archive
   *  took it, and would have its text copied there too. */
  dropText(): void {
    this.xml = '';
    this.name = this.about = this.notice = undefined;
  }

  get hasLeft(): boolean {
    return this.#state.status === 'done';
  }

  /** Those that are neither received nor lost. */
  get copies(): readonly CopyOf<R>[] {
    return this.#copies;
  }

  /** The resourceparts of the clients that have seen it; of a shared message also those that have received it. */
  get receivers(): readonly string[] {
    return this.#receivers;
  }

  /** Whether its fate is that it was delivered: some client has it, or has it in its socket. */
  get isDelivered(): boolean {
    return (
      this.#state.value === 'received' || this.#receivers.length > 0 || this.#copies.some(({ isWritten }) => isWritten)
    );
  }

  /** The same of it or of a sibling. */
  get isReceived(): boolean {
    return this.isDelivered || this.siblings.some(({ isDelivered }) => isDelivered);
  }

  /** Whether no further session needs it: a client has received it, or has it in a socket not known to be full. */
  get isSettled(): boolean {
    const has = (entry: EntryOf<R>): boolean =>
      entry.#state.value === 'received'
      || entry.#copies.some((copy) => copy.isWritten && !copy.route.isCongested && copy.wasAvailable?.() !== false);
    return has(this) || this.siblings.some(has);
  }

  /** Whether the next receipts may set it aside, and no session that stays has a copy (DESIGN D10). */
  get isAboutToBeAside(): boolean {
    const copies = this.#copies;
    if (copies.length === 0 || !copies.every(({ route }) => route.isDraining)) return false;
    return this.#state.value === 'seen' || copies.some((copy) => copy.wasAvailable?.() === false);
  }

  /** Whether a session has a copy of the message, or has received one. */
  hasReached(route: R): boolean {
    const has = (entry: EntryOf<R>): boolean =>
      entry.#copies.some((copy) => copy.route === route) || entry.#receivers.includes(route.resourcepart);
    return has(this) || this.siblings.some(has);
  }

  /** Takes over a step of the machine. Only {@link InboxOf.apply} calls it. */
  follow({ type }: InboxEvent, { state, ignored }: InboxStep, copy: CopyOf<R> | undefined): void {
    invariant(!ignored, 'a message of an inbox has an answer to each of its events');
    this.#state = state;
    if (copy !== undefined && type === 'copy.sent') {
      for (const { route } of this.#copies) invariant(route !== copy.route, 'a session has one copy of a message');
      this.#copies = this.#copies === NONE ? [copy] : [...this.#copies, copy];
    } else if (copy !== undefined) {
      if (type === 'copy.seen' || (type === 'copy.received' && this.siblings !== NONE))
        this.#receivers = [...this.#receivers, copy.route.resourcepart];
      if (!this.hasLeft) this.#copies = this.#copies.filter((each) => each !== copy);
    }
    // A copy in a sleeping session must not keep the other sessions in memory.
    if (this.hasLeft) this.#copies = NONE;
    else invariant(this.#copies.length === state.context.copies, 'a message counts its copies');
  }
}

export class InboxOf<R extends Session> {
  /** Characters on their way to the store of what is set aside. */
  asideLength = 0;
  readonly #account: R['account'];
  #newest: EntryOf<R> | undefined;
  /** The entries of which a client without available presence has had a copy; undefined while there are none. */
  #forAside: Set<EntryOf<R>> | undefined;
  #last = 0;
  #lastStored = -Infinity;
  #version = 0;
  #emptyAt = 0;

  constructor(account: R['account']) {
    this.#account = account;
  }

  /** Whether no message is in memory. */
  get isEmpty(): boolean {
    return this.#newest === undefined;
  }

  /** The position of the newest message or held stanza. */
  get lastPosition(): number {
    return this.#last;
  }

  /** The position of the newest message that went to the store, which each session reads before any entry. */
  get lastStored(): number {
    return this.#lastStored;
  }

  /** A position behind all others. */
  nextPosition(): number {
    return (this.#last += 1);
  }

  add(arrival: Arrival<R>, position = this.nextPosition()): EntryOf<R> {
    const entry = new EntryOf<R>(this.#account, position, arrival);
    entry.previous = this.#newest;
    if (this.#newest !== undefined) this.#newest.next = entry;
    this.#newest = entry;
    arrival.shared?.entries.push(entry);
    return entry;
  }

  /** Applies a step of an entry's machine. This is the only way out of the inbox.
   *  @param copy the one that the event is about */
  apply(entry: EntryOf<R>, event: InboxEvent, step: InboxStep, copy?: CopyOf<R>): void {
    invariant(!entry.hasLeft && entry.account === this.#account, 'a message leaves its inbox once');
    entry.follow(event, step, copy);
    if (event.type === 'store.asked') this.#lastStored = Math.max(this.#lastStored, entry.position);
    if (event.type === 'copy.sent' && copy?.wasAvailable !== undefined) (this.#forAside ??= new Set()).add(entry);
    if (step.state.status !== 'done') return;
    if (this.#forAside?.delete(entry) === true && this.#forAside.size === 0) this.#forAside = undefined;
    const { previous, next } = entry;
    if (previous !== undefined) previous.next = next;
    if (next === undefined) this.#newest = previous;
    else next.previous = previous;
    entry.previous = entry.next = undefined;
  }

  /** Whether a message of these senders, before a position, is about to be set aside. */
  awaitsAside(senders: readonly string[], position = Infinity): boolean {
    for (const entry of this.#forAside ?? NONE) {
      const isEarlier = entry.position < position && entry.senders.some((sender) => senders.includes(sender));
      if (isEarlier && entry.isAboutToBeAside) return true;
    }
    return false;
  }

  /** The messages that are about to be set aside, by position. */
  entriesAboutToBeAside(): readonly EntryOf<R>[] {
    if (this.#forAside === undefined) return NONE;
    return [...this.#forAside].filter((entry) => entry.isAboutToBeAside).sort((a, b) => a.position - b.position);
  }

  /** The messages in memory, by position. */
  entries(): readonly EntryOf<R>[] {
    const entries = [];
    for (let entry = this.#newest; entry !== undefined; entry = entry.previous) entries.push(entry);
    return entries.reverse().sort((a, b) => a.position - b.position);
  }

  /** The version of the stored part: it grows whenever the store is asked to keep something. */
  get storedVersion(): number {
    return this.#version;
  }

  get mayHaveStored(): boolean {
    return this.#version !== this.#emptyAt;
  }

  /** Whether the store may have something that a session has not read, which has read a version. */
  hasStoredBeyond(version: number): boolean {
    return this.mayHaveStored && this.#version !== version;
  }

  /** To be called in the step in which the store is asked to keep something, or turns out to have something. */
  noteStored(): void {
    this.#version += 1;
  }

  /** The store has nothing left of what it had at a version. */
  noteEmptied(version: number): void {
    this.#emptyAt = Math.max(this.#emptyAt, version);
  }
}
