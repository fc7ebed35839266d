/** How far one session has come in its account's inbox. Spec: XEP-0160 §2, DESIGN D8, D10. Not here: the reading
 *  (messages/delivery.ts). @module */
import { Fetched } from '../archive/fetched.ts';
import { Recent } from '../recent.ts';
import { isWaiting } from '../stanzas/time.ts';
import type { OfflineMessage } from '../store/store.ts';
import { STORE_RETRY_MS } from '../store/task.ts';

type Names = readonly (readonly [name: string, true])[];

/** A cursor on its way to another home. What it lacks costs at most another read, or a repetition. */
export interface SavedCursor {
  readonly seen: number;
  readonly seenAvailable?: number;
  /** The session has been sent all that is stored. Without this its next message would wait for another read. */
  readonly isUpToDate?: boolean;
  /** -1 stands for -Infinity. */
  readonly since?: number | undefined;
  readonly lastSent?: number;
  /** Of former releases only: more names like those of `copied`. */
  readonly had?: Names;
  readonly copied: Names | undefined;
  readonly fetched: Fetched['range'];
}

/** The stored part of an inbox. */
interface Stored {
  readonly storedVersion: number;
  readonly mayHaveStored: boolean;
}

const nameOf = (archived: number): string => `archived ${archived}`;

export class StoreCursor {
  readonly #stored: Stored;
  #seen = 0;
  #seenAvailable = 0;
  /** The version of the stored part when all of it had been sent. */
  #upTo = 0;
  #takeovers = 0;
  /** Until when the store is not asked again; in milliseconds since the epoch. */
  #retryAt = 0;
  /** The last position of the inbox when the session became available, or got its first message for the bare JID;
   *  -Infinity after one for its full JID only. */
  #since: number | undefined;
  /** The position of the last message of a person that it was sent beside other sessions. */
  #lastSent = -Infinity;
  /** Stored messages of which it has had a carbon while it took no messages. */
  #copied: Recent<true> | undefined;
  #fetched: Fetched | undefined;

  constructor(stored: Stored) {
    this.#stored = stored;
  }

  /** The number of the last stored message that was sent to the session. */
  get seen(): number {
    return this.#seen;
  }

  /** That of the last one that it has had while it was available, or before it became so. These are not set aside. */
  get seenAvailable(): number {
    return this.#seenAvailable;
  }

  /** How often the session has become available for stored messages. */
  get takeovers(): number {
    return this.#takeovers;
  }

  /** Whether the store may have something that the session has not read. */
  get lacksStored(): boolean {
    return this.#stored.mayHaveStored && this.#stored.storedVersion !== this.#upTo;
  }

  /** The same, and the store may be asked for it at this time. */
  isDue(at: number): boolean {
    return this.lacksStored && !isWaiting(at, this.#retryAt, STORE_RETRY_MS);
  }

  /** Whether the session has had a stored message: itself, as a carbon, or from the archive. */
  hasHad({ sequence, archived }: OfflineMessage): boolean {
    if (sequence <= this.#seen || this.hasFetched(archived)) return true;
    return archived !== undefined && this.#copied?.has(nameOf(archived)) === true;
  }

  hasFetched(archived: number | undefined): boolean {
    return this.#fetched?.has(archived) === true;
  }

  /** Whether the session has been offered what the inbox has for the user. */
  get hasJoined(): boolean {
    return this.#since !== undefined && this.#since !== -Infinity;
  }

  /** Whether the session takes the user's messages, and began to after the one at a position was accepted. */
  hasJoinedAfter(position: number): boolean {
    return position <= (this.#since ?? -Infinity);
  }

  /** Whether it was sent the message at a position, or a later one. */
  hasPassed(position: number): boolean {
    return position <= this.#lastSent;
  }

  /** Stored messages up to a number were sent. */
  notePage(upTo: number, wasAvailable: boolean): void {
    this.#seen = Math.max(this.#seen, upTo);
    if (wasAvailable) this.#seenAvailable = this.#seen;
  }

  /** The session has had all that was stored at a version. */
  noteRead(version: number): void {
    this.#upTo = version;
  }

  /** The store is to be read once more. */
  invalidate(): void {
    this.#upTo = 0;
  }

  /** The store has failed, and is left alone until a time. */
  backOff(until: number): void {
    this.#retryAt = until;
  }

  /** The session has become available: what it has had is its own now, and it joins anew. */
  noteAvailable(): void {
    this.#takeovers += 1;
    this.#seenAvailable = this.#seen;
    this.#since = undefined;
  }

  /** The session is about to get a message.
   *  @param position the last of the inbox; -Infinity for a message to its full JID
   *  @returns whether that is its first one of the kind */
  join(position: number): boolean {
    if (this.#since !== undefined && (this.#since !== -Infinity || position === -Infinity)) return false;
    this.#since = position;
    return true;
  }

  noteSent(position: number): void {
    this.#lastSent = Math.max(this.#lastSent, position);
  }

  /** @param offlineLimit the store has so many messages at most, and as many that are set aside */
  noteCarbon(archived: number, offlineLimit: number): void {
    this.#remember(nameOf(archived), offlineLimit);
  }

  /** The client has read the archive behind one number and up to another. */
  noteFetched(after: number, upTo: number): void {
    (this.#fetched ??= new Fetched()).add(after, upTo);
  }

  /** @param renumber gives what a position is in the next inbox */
  save(isHeldBack: boolean, renumber: (position: number) => number): SavedCursor {
    return {
      seen: this.#seen,
      seenAvailable: this.#seenAvailable,
      isUpToDate: this.#upTo === this.#stored.storedVersion && !isHeldBack,
      since: this.#since === undefined ? undefined : renumber(this.#since),
      lastSent: renumber(this.#lastSent),
      copied: this.#copied?.entries(),
      fetched: this.#fetched?.range,
    };
  }

  restore(saved: SavedCursor, offlineLimit: number): void {
    this.#seen = saved.seen;
    this.#seenAvailable = saved.seenAvailable ?? 0;
    this.#upTo = saved.isUpToDate === true ? this.#stored.storedVersion : 0;
    this.#since = saved.since === -1 ? -Infinity : saved.since;
    this.#lastSent = saved.lastSent ?? 0;
    for (const [name] of [...(saved.had ?? []), ...(saved.copied ?? [])]) this.#remember(name, offlineLimit);
    if (saved.fetched !== undefined) this.noteFetched(...saved.fetched);
  }

  #remember(name: string, offlineLimit: number): void {
    (this.#copied ??= new Recent(2 * offlineLimit)).set(name, true);
  }
}
