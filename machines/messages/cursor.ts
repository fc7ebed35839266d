/** How far one session has come in its account's inbox. Spec: XEP-0160 §2, DESIGN D8, D10. Not here: the reading
 *  (stored.ts). @module */

/** How long a store that has failed is left alone, in milliseconds. */
export const STORE_RETRY_MS = 10_000;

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
  /** -1 stands for -Infinity. */
  readonly since?: number | undefined;
  readonly lastSent: number;
}

/** The stored part of an inbox. */
export interface Stored {
  readonly storedVersion: number;
  readonly mayHaveStored: boolean;
}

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
  #lastSent = 0;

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
    // The pause is over, too, when the clock was set back to before its start.
    return this.lacksStored && !(at < this.#retryAt && this.#retryAt - at <= STORE_RETRY_MS);
  }

  /** Whether the session has had a stored message. */
  hasHad({ sequence }: StoredMessage): boolean {
    return sequence <= this.#seen;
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

  get state(): CursorState {
    const since = this.#since;
    return {
      seen: this.#seen,
      seenAvailable: this.#seenAvailable,
      upTo: this.#upTo,
      takeovers: this.#takeovers,
      retryAt: this.#retryAt,
      ...(since !== undefined && { since: Math.max(-1, since) }),
      lastSent: this.#lastSent,
    };
  }

  set state({ seen, seenAvailable, upTo, takeovers, retryAt, since, lastSent }: CursorState) {
    this.#seen = seen;
    this.#seenAvailable = seenAvailable;
    this.#upTo = upTo;
    this.#takeovers = takeovers;
    this.#retryAt = retryAt;
    this.#since = since === -1 ? -Infinity : since;
    this.#lastSent = lastSent;
  }
}
