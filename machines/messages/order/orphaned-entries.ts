/** Tracks the entries that have a copy in an ended session, or wait behind one. Such a message may still have to be
 *  stored, so later messages from its sender must not be stored before it.
 *  Spec: RFC 6120 §10.1, DESIGN D11. Only the inbox uses this
 *  (account-inbox.ts). @module */
import { isWithoutPresence } from '../entry.ts';
import type { EntryOf } from '../entry.ts';
import { PositionQueue } from './position-queue.ts';

/** Whether an entry may still return from ended sessions. This is true whenever `neededBy` is `next-session`. Unlike
 *  `neededBy`, it becomes true only at a step of the entry or the end of a session, so it can be indexed. */
export const mayComeBack = ({ traits, copies, receivers, siblings, isPostponed }: EntryOf): boolean =>
  traits.isStorable
  && copies.every(({ session }) => session.isDraining)
  && (isPostponed
    || copies.some(({ sequence, mark }) => (sequence ?? mark) !== undefined || receivers.length + siblings.length > 0));

const isOrphaned = ({ copies, isPostponed }: EntryOf): boolean =>
  isPostponed || copies.some(({ session }) => session.isDraining);

const isBoundForStore = ({ receivers, copies }: EntryOf): boolean =>
  receivers.length > 0 || copies.some(isWithoutPresence);

/** A session may end with thousands of copies, and each message that is stored must check for an earlier one. The
 *  entries are therefore indexed by sender. */
export class OrphanedEntries<E extends EntryOf> {
  /** For each entry, whether later messages wait for it before they are stored. */
  readonly #isAwaited = new Map<E, boolean>();
  /** The awaited entries that may come back, by sender. Built at the first query, when most have already left. */
  #returning: Map<string, PositionQueue<E>> | undefined;
  /** The awaited entries that have changed since the last `stopAwaiting`. Undefined before its first call. */
  #unexamined: Set<E> | undefined;

  get isEmpty(): boolean {
    return this.#isAwaited.size === 0;
  }

  get all(): ReadonlyMap<E, boolean> {
    return this.#isAwaited;
  }

  /** Adds an entry, because a session with one of its copies has ended. */
  add(entry: E, isAwaited = true): void {
    this.#isAwaited.set(entry, isAwaited);
    this.update(entry);
  }

  /** Updates the indexes. Call it after each step of any entry of the inbox. */
  update(entry: E): void {
    if ((this.#returning ?? this.#unexamined) !== undefined && this.#isAwaited.get(entry) === true) {
      this.#index(entry, mayComeBack(entry));
      this.#unexamined?.add(entry);
    }
    if (isOrphaned(entry)) return;
    this.#isAwaited.delete(entry);
    this.#unexamined?.delete(entry);
  }

  /** The awaited entries of a sender that may come back, by position. */
  awaitedFrom(sender: string): Iterable<E> {
    if (this.#returning === undefined) {
      this.#returning = new Map();
      this.#isAwaited.forEach((isAwaited, entry) => this.#index(entry, isAwaited && mayComeBack(entry)));
    }
    return this.#returning.get(sender)?.from(0) ?? [];
  }

  /** Whether a message of a sender, before a position, is awaited. */
  awaits(sender: string, position: number): boolean {
    for (const entry of this.awaitedFrom(sender)) {
      if (entry.position >= position) break;
      if (entry.neededBy === 'next-session') return true;
    }
    return false;
  }

  /** Stops waiting for the entries, except those that will be stored or set aside whatever their sockets report.
   *  @returns whether that has released any entry */
  stopAwaiting(): boolean {
    const given = [...(this.#unexamined ?? this.#isAwaited.keys())].filter((entry) => !isBoundForStore(entry));
    this.#unexamined = new Set();
    const hasReleased = given.some((entry) => this.#isAwaited.get(entry) === true && mayComeBack(entry));
    for (const entry of given) {
      this.#isAwaited.set(entry, false);
      this.#index(entry, false);
    }
    return hasReleased;
  }

  #index(entry: E, isReturning: boolean): void {
    if (this.#returning === undefined || (!isReturning && this.#returning.size === 0)) return;
    for (const sender of entry.senders) {
      if (isReturning && !this.#returning.has(sender)) this.#returning.set(sender, new PositionQueue());
      const queue = this.#returning.get(sender);
      if (!isReturning) queue?.delete(entry);
      else if (queue?.has(entry) === false) queue.add(entry);
    }
  }
}
