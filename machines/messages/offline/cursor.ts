/** Which of an account's stored messages one session has read and received. Spec: XEP-0160 §2, DESIGN D8, D10, D19. Not
 *  here: the reading (pages.ts), the session's states (receiver.ts). @module */
import { STORE_RETRY_MS } from '../../resource/clock.ts';
import { hasGap, includes, lastOf, NO_RANGES, prefix, prefixEndOf, union, without } from '../ranges.ts';
import type { Ranges, SequenceRange } from '../ranges.ts';

/** What the rules read of a stored message. */
export interface StoredMessage {
  /** Increases with each message of the account, and is never reused. */
  readonly sequence: number;
  /** Present if the message is set aside. `had` lists the resourceparts that have received it. `at` is since
   *  when, in milliseconds since the epoch, if the host's store knows. */
  readonly aside?: { readonly had: readonly string[]; readonly at?: number } | undefined;
}

/** A cursor as JSON. */
export interface CursorState {
  readonly seen: number;
  readonly seenAvailable: number;
  readonly upTo: number;
  readonly takeovers: number;
  readonly retryAt: number;
  readonly since?: number | undefined;
  readonly heldAhead?: number | undefined;
  readonly rewoundFrom?: number | undefined;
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
  /** When a resourcepart that had had no stored message got the first of several pages. Only the core's store has
   *  times to compare with it, so only the core saves it. */
  protected firstPageAt: number | undefined;
  /** The stanzas that are held for the session up to this position go before the stored messages after
   *  `rewoundFrom`. */
  heldAhead = 0;
  readonly #stored: Stored;
  #seen = 0;
  #rewoundFrom = 0;
  #had = NO_RANGES;
  #lastHad = 0;
  #seenAvailable = 0;
  /** The inbox's `storedVersion` when the session last read the store to its end. */
  #upTo = 0;
  #takeovers = 0;
  /** Until when the store is not asked again; in milliseconds since the epoch. */
  #retryAt = 0;
  /** The last position of the inbox when the session became available, or got its first message for the bare JID. */
  #since = 0;

  constructor(stored: Stored) {
    this.#stored = stored;
  }

  /** The number of the last stored message that was read for the session. */
  get seen(): number {
    return this.#seen;
  }

  /** How far the session had read when it went back for messages that it had passed over; 0 once it is there again.
   *  Those messages are older than its held stanzas. */
  get rewoundFrom(): number {
    return this.#rewoundFrom;
  }

  /** The stored messages that were written to the session, or that it already has. A receipt covers only these. */
  get had(): Ranges {
    return this.#had;
  }

  /** The last set-aside message that this resourcepart is known to have received; 0 if there is none. */
  get lastHad(): number {
    return this.#lastHad;
  }

  /** The last stored message that the session got before or while it was available. Messages up to this one are deleted
   *  at their receipt, and not set aside. */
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

  /** Whether the session should read the store now: it may lack a message, and no pause after a failure is running. */
  isDue(at: number): boolean {
    // The pause is over, too, when the clock was set back to before its start.
    return this.lacksStored && !(at < this.#retryAt && this.#retryAt - at <= STORE_RETRY_MS);
  }

  /** Whether the session already has a stored message. The core's subclass also knows of carbons and the archive. */
  hasHad(message: StoredMessage): boolean {
    return this.covers(message);
  }

  /** Whether a stored message was on a page of the session, whose receipt then covers it. */
  covers({ sequence }: StoredMessage): boolean {
    return includes(this.#had, sequence);
  }

  /** Whether the session began to take the user's messages after the message at this position was accepted. */
  hasJoinedAfter(position: number): boolean {
    return position <= this.#since;
  }

  /** Records a page: the store was read up to a sequence number, and the session now has the messages in `had`. */
  notePage(upTo: number, had: readonly SequenceRange[], wasAvailable: boolean): void {
    this.#seen = Math.max(this.#seen, upTo);
    if (this.#seen >= this.#rewoundFrom) this.#rewoundFrom = 0;
    if (had.length > 0) this.#had = union([...this.#had, ...had]);
    if (wasAvailable) this.#seenAvailable = lastOf(this.#had);
  }

  noteLastHad(sequence: number): void {
    this.#lastHad = Math.max(this.#lastHad, sequence);
  }

  noteFirstPage(at: number): void {
    this.firstPageAt = at;
  }

  /** Whether a message was set aside before the session's first page. It would have been skipped on that page, so it
   *  is skipped on any other. */
  wasAsideAtFirstPage({ aside }: StoredMessage): boolean {
    return aside?.at !== undefined && this.firstPageAt !== undefined && aside.at < this.firstPageAt;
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
    this.#rewoundFrom = Math.max(this.#rewoundFrom, this.#seen);
    this.#seen = end;
    this.invalidate();
    return true;
  }

  /** Records that the session has read the store to its end, as of a `storedVersion`. */
  noteRead(version: number): void {
    this.#upTo = version;
    this.#rewoundFrom = 0;
  }

  /** Makes the session read the store again. */
  invalidate(): void {
    this.#upTo = 0;
  }

  /** Suspends reading until a time, because the store has failed. */
  backOff(until: number): void {
    this.#retryAt = until;
  }

  /** Records that the session has become available, so that its earlier messages are deleted and not set aside. */
  noteAvailable(): void {
    this.#takeovers += 1;
    this.#seenAvailable = lastOf(this.#had);
  }

  /** Records the inbox's last position when the session begins to take the user's messages. */
  noteJoined(position: number): void {
    this.#since = position;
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
      ...(this.heldAhead !== 0 && { heldAhead: this.heldAhead }),
      ...(this.#rewoundFrom !== 0 && { rewoundFrom: this.#rewoundFrom }),
      ...((hasGap(had) || lastOf(had) !== this.#seen) && { had }),
      ...(this.#lastHad !== 0 && { lastHad: this.#lastHad }),
    };
  }

  set state(state: CursorState) {
    const { seen, seenAvailable, upTo, takeovers, retryAt, since = 0, heldAhead = 0, had, lastHad = 0 } = state;
    this.heldAhead = heldAhead;
    this.#seen = seen;
    this.#rewoundFrom = state.rewoundFrom ?? 0;
    this.#had = had ?? prefix(seen);
    this.#lastHad = lastHad;
    this.#seenAvailable = seenAvailable;
    this.#upTo = upTo;
    this.#takeovers = takeovers;
    this.#retryAt = retryAt;
    this.#since = Math.max(0, since);
  }
}
