/** How far one session has come in its account's inbox. Spec: XEP-0160 §2, DESIGN D8, D10, D19. Not here: the
 *  reading (pages.ts), the session's states (receiver.ts). @module */
import { STORE_RETRY_MS } from '../resource/clock.ts';
import { hasGap, includes, lastOf, NO_RANGES, prefix, prefixEndOf, union, without } from './ranges.ts';
import type { Ranges, SequenceRange } from './ranges.ts';

/** What the rules read of a stored message. */
export interface StoredMessage {
  /** It grows with each message of the account, and no number comes twice. */
  readonly sequence: number;
  /** Only of one that is set aside: the resources that have had it. */
  readonly aside?: { readonly had: readonly string[] } | undefined;
}

/** A cursor as JSON. */
export interface CursorState {
  readonly seen: number;
  readonly seenAvailable: number;
  readonly upTo: number;
  readonly takeovers: number;
  readonly retryAt: number;
  readonly since?: number | undefined;
  readonly lastSent: number;
  /** Absent where the session has had all up to `seen`. */
  readonly had?: Ranges | undefined;
  readonly lastHad?: number | undefined;
}

/** The stored part of an inbox. */
export interface Stored {
  readonly storedVersion: number;
  readonly mayHaveStored: boolean;
}

export class StoreCursor {
  readonly #stored: Stored;
  #seen = 0;
  #had = NO_RANGES;
  #lastHad = 0;
  #seenAvailable = 0;
  /** The version of the stored part when all of it had been sent. */
  #upTo = 0;
  #takeovers = 0;
  /** Until when the store is not asked again; in milliseconds since the epoch. */
  #retryAt = 0;
  /** The last position of the inbox when the session became available, or got its first message for the bare JID. */
  #since = 0;
  /** The position of the last message of a person that it was sent beside other sessions. */
  #lastSent = 0;

  constructor(stored: Stored) {
    this.#stored = stored;
  }

  /** The number of the last stored message that was read for the session. */
  get seen(): number {
    return this.#seen;
  }

  /** The stored messages that were written to the session, or that it needs no more. A receipt covers no other. */
  get had(): Ranges {
    return this.#had;
  }

  /** The last kept message that its name is known to have had; 0 if there is none. */
  get lastHad(): number {
    return this.#lastHad;
  }

  /** The last one that it has had while it was available, or before it became so. These are not set aside. */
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
    // The pause is over, too, when the clock was set back to before its start.
    return this.lacksStored && !(at < this.#retryAt && this.#retryAt - at <= STORE_RETRY_MS);
  }

  /** Whether the session has had a stored message, in whichever way its host knows of. */
  hasHad(message: StoredMessage): boolean {
    return this.covers(message);
  }

  /** Whether a stored message was on a page of the session, whose receipt then covers it. */
  covers({ sequence }: StoredMessage): boolean {
    return includes(this.#had, sequence);
  }

  /** Whether the session takes the user's messages, and began to after the one at a position was accepted. */
  hasJoinedAfter(position: number): boolean {
    return position <= this.#since;
  }

  /** Whether it was sent the message at a position, or a later one. */
  hasPassed(position: number): boolean {
    return position <= this.#lastSent;
  }

  /** Stored messages up to a number were read, and the session has had some. */
  notePage(upTo: number, had: readonly SequenceRange[], wasAvailable: boolean): void {
    this.#seen = Math.max(this.#seen, upTo);
    if (had.length > 0) this.#had = union([...this.#had, ...had]);
    if (wasAvailable) this.#seenAvailable = lastOf(this.#had);
  }

  noteLastHad(sequence: number): void {
    this.#lastHad = Math.max(this.#lastHad, sequence);
  }

  /** A stored message that was written will not reach the client. */
  noteLost(sequence: number): void {
    this.#had = without(this.#had, sequence);
  }

  /** Goes back to the first stored message that the session has not had.
   *  @returns whether there may be one */
  rewind(): boolean {
    const end = prefixEndOf(this.#had);
    if (end >= this.#seen) return false;
    this.#seen = end;
    this.invalidate();
    return true;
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

  /** The session has become available: what it has had is its own now. */
  noteAvailable(): void {
    this.#takeovers += 1;
    this.#seenAvailable = lastOf(this.#had);
  }

  /** @param position the last of the inbox */
  noteJoined(position: number): void {
    this.#since = position;
  }

  noteSent(position: number): void {
    this.#lastSent = Math.max(this.#lastSent, position);
  }

  get state(): CursorState {
    const had = this.#had;
    return {
      seen: this.#seen,
      seenAvailable: this.#seenAvailable,
      upTo: this.#upTo,
      takeovers: this.#takeovers,
      retryAt: this.#retryAt,
      since: this.#since,
      lastSent: this.#lastSent,
      ...((hasGap(had) || lastOf(had) !== this.#seen) && { had }),
      ...(this.#lastHad !== 0 && { lastHad: this.#lastHad }),
    };
  }

  set state({ seen, seenAvailable, upTo, takeovers, retryAt, since = 0, lastSent, had, lastHad = 0 }: CursorState) {
    this.#seen = seen;
    this.#had = had ?? prefix(seen);
    this.#lastHad = lastHad;
    this.#seenAvailable = seenAvailable;
    this.#upTo = upTo;
    this.#takeovers = takeovers;
    this.#retryAt = retryAt;
    this.#since = Math.max(0, since);
    this.#lastSent = lastSent;
  }
}
