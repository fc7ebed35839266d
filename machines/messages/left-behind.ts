/** The messages of an inbox of which an ended session has had a copy. Later ones of their senders are not stored while
 *  these may still come back. Spec: RFC 6120 §10.1, DESIGN D11. Only the inbox has them (account-inbox.ts). @module */
import { isWithoutPresence } from './entry.ts';
import type { EntryOf } from './entry.ts';
import { PositionQueue } from './position-queue.ts';

/** Holds for each entry that the next session needs. Unlike that need, it begins only with a step of the entry or the
 *  end of a session, so an index can follow it. */
export const mayComeBack = ({ traits, copies, receivers, siblings }: EntryOf): boolean =>
  copies.length > 0
  && traits.isStorable
  && copies.every(({ route }) => route.isDraining)
  && copies.some(({ sequence, mark }) => (sequence ?? mark) !== undefined || receivers.length + siblings.length > 0);

const isBoundForStore = ({ receivers, copies }: EntryOf): boolean =>
  receivers.length > 0 || copies.some(isWithoutPresence);

/** A session may leave thousands behind, and each message that is stored asks about them. So no question goes through
 *  all of them. */
export class LeftBehind<E extends EntryOf> {
  /** Each entry, and whether later ones wait for it to be stored. */
  readonly #isAwaited = new Map<E, boolean>();
  /** By sender, the awaited entries that may come back. Made at the first question, when most copies are lost. */
  #returning: Map<string, PositionQueue<E>> | undefined;
  /** The awaited entries that have changed since {@link stopAwaiting} has spared them; all before its first call. */
  #unexamined: Set<E> | undefined;

  get isEmpty(): boolean {
    return this.#isAwaited.size === 0;
  }

  get all(): ReadonlyMap<E, boolean> {
    return this.#isAwaited;
  }

  /** A session with a copy of an entry has ended. */
  add(entry: E, isAwaited = true): void {
    this.#isAwaited.set(entry, isAwaited);
    this.update(entry);
  }

  /** To be called after each step of any entry of the inbox. */
  update(entry: E): void {
    if ((this.#returning ?? this.#unexamined) !== undefined && this.#isAwaited.get(entry) === true) {
      this.#index(entry, mayComeBack(entry));
      if (entry.hasLeft) this.#unexamined?.delete(entry);
      else this.#unexamined?.add(entry);
    }
    if (entry.hasLeft) this.#isAwaited.delete(entry);
  }

  /** Whether a message of a sender, before a position, is awaited. */
  awaits(sender: string, position: number): boolean {
    if (this.#returning === undefined) {
      this.#returning = new Map();
      this.#isAwaited.forEach((isAwaited, entry) => this.#index(entry, isAwaited && mayComeBack(entry)));
    }
    for (const entry of this.#returning.get(sender)?.from(0) ?? []) {
      if (entry.position >= position) break;
      if (entry.neededBy === 'next-session') return true;
    }
    return false;
  }

  /** Awaits only those from now on that are bound for the store in any case.
   *  @returns whether any other has been awaited */
  stopAwaiting(): boolean {
    const given = [...(this.#unexamined ?? this.#isAwaited.keys())].filter((entry) => !isBoundForStore(entry));
    this.#unexamined = new Set();
    for (const entry of given) {
      this.#isAwaited.set(entry, false);
      this.#index(entry, false);
    }
    return given.length > 0;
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
