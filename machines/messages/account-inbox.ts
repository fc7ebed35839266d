/** The inbox of an account: the messages that it is owed, in the order in which they were accepted. The store has the
 *  older part, and each message in memory is an entry with a machine (inbox.ts). The invariants:
 *
 *  1. A message enters once, and keeps its position until it leaves.
 *  2. It leaves only by a final state of its machine: a client has received it, the store has confirmed it, or it is
 *     returned. The end of a session removes nothing.
 *  3. An entry lists exactly the copies that its machine counts, and a session has at most one of them.
 *  4. No message is decided about while an earlier one of its sender waits for its first turn (backlog.ts), and none is
 *     stored or set aside while the inbox awaits an earlier one from an ended session (order/storing.ts).
 *     Errors are outside this order.
 *  5. A session gets the stored part before any copy of an entry, unless it has opted out, the store has failed, or the
 *     message is an error that is not archived.
 *
 *  All five are asserted, also in production: the last in copies.ts, the others here and in entry.ts. Spec:
 *  RFC 6120 §10.1, DESIGN D8, D10, D11; decisions 0036, 0045. @module */
import type { InboxEvent } from './inbox.ts';
import { BacklogOf } from './backlog.ts';
import type { BacklogView, HeldMessageOf, HeldStanzaOf } from './backlog.ts';
import type { CopyOf, EntryOf, InboxStep, Recipient } from './entry.ts';
import { invariant } from '../engine/invariant.ts';
import { OrphanedEntries } from './order/orphaned-entries.ts';

/** The counters of an inbox, for a host that saves it as JSON. */
export type InboxCounts = readonly [last: number, unused: number, version: number, emptyAt: number];

export class InboxOf<E extends EntryOf, M extends HeldMessageOf, S extends HeldStanzaOf> {
  /** The size of what is on its way to the store, to be set aside. */
  asideLength = 0;
  /** Redelivery is paused until the host answers `awaitSlice`. */
  awaitsSlice = false;
  /** The entries may have additional recipients. After a binding the offer is put off until the next message, since the
   *  new client may still opt out. */
  isOfferDue = false;
  readonly #backlog = new BacklogOf<M, S>();
  #newest: E | undefined;
  #orphans: OrphanedEntries<E> | undefined;
  /** For each resourcepart, the newest entry that it was given without presence. That counts until it is settled. */
  #lastGiven: Map<string, E> | undefined;
  #size = 0;
  #last = 0;
  #version = 0;
  #emptyAt = 0;

  get counts(): InboxCounts {
    return [this.#last, 0, this.#version, this.#emptyAt];
  }

  set counts(counts: InboxCounts) {
    [this.#last, , this.#version, this.#emptyAt] = counts;
  }

  /** How many messages are in memory. */
  get size(): number {
    return this.#size;
  }

  /** Whether no message is in memory. */
  get isEmpty(): boolean {
    return this.#newest === undefined;
  }

  /** Whether each entry has exactly one copy, in a socket whose writes are presumed to be received. */
  get isPresumedEmpty(): boolean {
    for (let entry = this.#newest; entry !== undefined; entry = entry.previous) {
      const isPresumed = entry.copies.length === 1 && entry.copies[0]?.session.presumesReceipt === true;
      if (!isPresumed || entry.neededBy !== 'nobody') return false;
    }
    return true;
  }

  /** The position of the newest message or held stanza. */
  get lastPosition(): number {
    return this.#last;
  }

  /** Allocates a position after all others. */
  nextPosition(): number {
    return (this.#last += 1);
  }

  add(entry: E): E {
    const { position } = entry;
    invariant(Number.isInteger(position) && position > 0, 'a message has a position that an inbox has given out');
    this.#size += 1;
    // A message that a login requeues has an older position. The links stay sorted, as they are in a restored inbox.
    let previous = this.#newest;
    for (; previous !== undefined && previous.position > position; previous = previous.previous) entry.next = previous;
    entry.previous = previous;
    if (previous !== undefined) previous.next = entry;
    if (entry.next === undefined) this.#newest = entry;
    else entry.next.previous = entry;
    for (const name of entry.receivers) this.#noteGiven(name, entry);
    return entry;
  }

  /** The position of the newest message in memory that a resourcepart was given without presence. */
  lastGivenTo(resourcepart: string): number | undefined {
    const entry = this.#lastGiven?.get(resourcepart);
    return entry?.isSettled === false ? entry.position : undefined;
  }

  /** For saving the inbox: those positions, by resourcepart. */
  get lastGiven(): readonly (readonly [string, number])[] {
    const all = [...(this.#lastGiven ?? [])].filter(([, { isSettled }]) => !isSettled);
    return all.map(([name, { position }]) => [name, position] as const).sort();
  }

  set lastGiven(all) {
    const entries = new Map(this.entries().map((entry) => [entry.position, entry]));
    this.#lastGiven = new Map(all.map(([name, position]) => [name, entries.get(position) as E]));
  }

  #noteGiven(name: string, entry: E): void {
    if (entry.position > (this.lastGivenTo(name) ?? 0)) (this.#lastGiven ??= new Map()).set(name, entry);
  }

  /** Applies a step of an entry's machine. This is the only way out of the inbox.
   *  @param copy the one that the event is about */
  apply(entry: E, event: InboxEvent, step: InboxStep, copy?: CopyOf): void {
    invariant(!entry.isSettled, 'a message leaves its inbox once');
    if (event.type === 'store.asked' || event.type === 'copy.sent') this.#assertInTurn(entry, event.type);
    entry.follow(event, step, copy);
    if (event.type === 'copy.sent' && copy?.mark !== undefined) this.#noteGiven(copy.session.resourcepart, entry);
    if (entry.isPostponed) (this.#orphans ??= new OrphanedEntries()).add(entry);
    else this.#orphans?.update(entry);
    if (this.#orphans?.isEmpty === true) this.#orphans = undefined;
    if (step.state.status !== 'done') return;
    this.#size -= 1;
    if (this.#size === 0) this.#lastGiven = undefined;
    const { previous, next } = entry;
    if (previous !== undefined) previous.next = next;
    if (next === undefined) this.#newest = previous;
    else next.previous = previous;
    entry.previous = entry.next = undefined;
  }

  #assertInTurn({ senders, position, copies, traits }: E, type: 'store.asked' | 'copy.sent'): void {
    if (copies.length > 0 || traits.routingType === 'error') return;
    if (type === 'store.asked') return invariant(this.mayStore(senders, position), 'messages are stored in order');
    for (const sender of senders) {
      const earlier = this.#backlog.lastBefore(sender, position);
      invariant(earlier === undefined || earlier.type === 'repeated', 'messages of one sender are sent in order');
    }
  }

  /** Whether the backlog has an item before a position, from one of these senders or for one of these sessions. */
  isBehind(keys: readonly (string | Recipient)[], position = Infinity): boolean {
    if (this.#backlog.isEmpty) return false;
    return keys.some((key) => (this.#backlog.first(key)?.position ?? position) < position);
  }

  /** Whether a message may be stored now, without overtaking an earlier one from its senders that may still be
   *  stored. */
  mayStore(senders: readonly string[], position = Infinity): boolean {
    for (const sender of senders) {
      const earlier: HeldMessageOf | undefined = this.#backlog.lastBefore(sender, position);
      if (earlier !== undefined && (earlier.type === 'probe' || !earlier.entry.state.hasTag('storing'))) return false;
    }
    return !this.awaitsEnded(senders, position);
  }

  /** Whether a message of these senders, before a position, may still come back from an ended session. */
  awaitsEnded(senders: readonly string[], position = Infinity): boolean {
    const left = this.#orphans;
    return left !== undefined && senders.some((sender) => left.awaits(sender, position));
  }

  /** The messages of a sender that later ones wait for before they go to the store, by position. */
  awaitedFrom(sender: string): Iterable<E> {
    return this.#orphans?.awaitedFrom(sender) ?? [];
  }

  /** Whether an ended session has a copy, or a message waits for one that has. */
  get hasOrphans(): boolean {
    return this.#orphans !== undefined;
  }

  /** For saving the inbox: the orphaned entries, and whether later messages wait for each. */
  get orphans(): readonly (readonly [E, boolean])[] {
    return [...(this.#orphans?.all ?? [])];
  }

  set orphans(all) {
    this.#orphans = all.length === 0 ? undefined : new OrphanedEntries();
    for (const [entry, isAwaited] of all) this.#orphans?.add(entry, isAwaited);
  }

  /** Orphans the entries of a session that has ended. It is also removed from all fallbacks, so that the next session
   *  with its resourcepart gets no stale message.
   *  @returns the entries of which it has copies */
  noteEnded(session: Recipient): readonly E[] {
    for (const [name, { isSettled }] of this.#lastGiven ?? []) if (isSettled) this.#lastGiven?.delete(name);
    const all = this.entries();
    for (const entry of all.filter(({ fallbacks }) => fallbacks.includes(session.resourcepart)))
      entry.fallbacks = entry.fallbacks.filter((name) => name !== session.resourcepart);
    const entries = all.filter(({ copies }) => copies.some((copy) => copy.session === session));
    for (const entry of entries) (this.#orphans ??= new OrphanedEntries()).add(entry);
    return entries;
  }

  /** Lets later messages be stored without waiting for orphaned entries (`OrphanedEntries.stopAwaiting`).
   *  @returns whether that has released any entry */
  stopAwaiting(): boolean {
    return this.#orphans?.stopAwaiting() === true;
  }

  /** The backlog: the messages and stanzas that wait for their turn. */
  get waiting(): BacklogView<M, S> {
    return this.#backlog;
  }

  hold(held: M | S): void {
    const { position, entry } = held as Partial<Extract<HeldMessageOf, { entry: unknown }>>;
    invariant(entry === undefined || position === entry.position, 'a message keeps its position');
    this.#backlog.add(held);
  }

  release(held: M | S): void {
    this.#backlog.remove(held);
  }

  /** Releases some of the stanzas for a session. */
  releaseStanzas(session: Recipient, isTaken: (parcel: S['parcel']) => boolean): readonly S[] {
    return this.#backlog.take(session, isTaken);
  }

  /** The messages in memory, by position. */
  entries(): readonly E[] {
    const entries = new Array<E>(this.#size);
    let index = this.#size;
    for (let entry = this.#newest; entry !== undefined; entry = entry.previous) entries[(index -= 1)] = entry;
    return entries;
  }

  /** Increases whenever a message is stored or set aside, so that a session can tell whether it has read them all. */
  get storedVersion(): number {
    return this.#version;
  }

  get mayHaveStored(): boolean {
    return this.#version !== this.#emptyAt;
  }

  /** Call this in the step that asks the store to append a message, or that finds stored messages. */
  noteStored(): void {
    this.#version += 1;
  }

  /** The store has nothing left of what it had at a version. */
  noteEmptied(version: number): void {
    this.#emptyAt = Math.max(this.#emptyAt, version);
  }
}
