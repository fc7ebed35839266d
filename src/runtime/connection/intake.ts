/** What a connection has read and has not worked on yet: bytes, and the elements in them. Nothing of it is lost, and
 *  nothing overtakes. Not here: when it is its turn (shares.ts), what an element means (connection.ts). @module */
import type { ReaderEvent } from '../../core/xml/reader.ts';
import type { Sharer, Sharing } from '../driver/shares.ts';

/** Bytes that are parsed at a time: about what one share can work on. Elements that wait for the next share outlive the
 *  young generation of the heap. */
const pieceLength = 4_096;

/** What a connection does. */
export interface Taker {
  parse(bytes: Buffer): readonly ReaderEvent[];
  receive(event: ReaderEvent): void;
  /** Told after each piece, so that reading can be held back. */
  spent(bytes: number, stanzas: number): void;
  /** Nothing waits any more: more may be read. */
  idle(): void;
}

export class Intake implements Sharer {
  paidUntil = 0;
  isLoggingIn = true;
  readonly #taker: Taker;
  readonly #shares: Sharing;
  #pieces: Buffer[] = [];
  #events: readonly ReaderEvent[] = [];
  #next = 0;
  #isHeld = false;
  #isWorking = false;
  /** Stands for the end of the input, behind all that waits. */
  #atEnd: (() => void) | undefined;

  constructor(taker: Taker, shares: Sharing) {
    this.#taker = taker;
    this.#shares = shares;
  }

  /** Whether something waits. */
  get isBusy(): boolean {
    return this.#next < this.#events.length || this.#pieces.length > 0;
  }

  /** Takes in what was read.
   *  @param isWhole it is parsed at once, whatever its length */
  push(bytes: Buffer, isWhole = false): void {
    if (isWhole) this.#pieces.push(bytes);
    else
      for (let from = 0; from < bytes.length; from += pieceLength)
        this.#pieces.push(bytes.subarray(from, from + pieceLength));
    // A WebSocket that is paused still hands over what it had read.
    if (!this.#isHeld) this.go();
  }

  /** Does nothing more until it is let go. */
  hold(): void {
    this.#isHeld = true;
  }

  /** Works as soon as it may. */
  go(): void {
    this.#isHeld = false;
    // Who lets it go may have been called by what it does.
    if (!this.#isWorking) this.#shares.take(this);
  }

  /** Nothing more will be read: calls back once nothing waits. */
  whenDone(done: () => void): void {
    if (this.isBusy) this.#atEnd = done;
    else done();
  }

  /** Does what is left, then calls back; nobody waits for an answer to it any more. */
  finish(done: () => void): void {
    this.#atEnd = done;
    this.paidUntil = Infinity;
    this.isLoggingIn = false;
    this.go();
  }

  /** Does all that waits at once, even if it is held. */
  flush(): void {
    while (this.isBusy) {
      this.#isHeld = false;
      this.work(Infinity);
    }
  }

  /** Forgets what waits, and holds nothing back. */
  clear(): void {
    this.#isHeld = false;
    this.#pieces = [];
    this.#events = [];
    this.#next = 0;
  }

  work(until: number): boolean {
    this.#isWorking = true;
    try {
      return this.#workOn(until);
    } finally {
      this.#isWorking = false;
    }
  }

  #workOn(until: number): boolean {
    while (!this.#isHeld) {
      const event = this.#events[this.#next];
      if (event !== undefined) {
        this.#next += 1;
        this.#taker.receive(event);
      } else if (this.#pieces.length > 0) this.#parse();
      else {
        // Or the last elements would stay in memory until the peer sends more.
        this.clear();
        const atEnd = this.#atEnd;
        this.#atEnd = undefined;
        if (atEnd === undefined) this.#taker.idle();
        else atEnd();
        return false;
      }
      if (this.isBusy && this.#shares.now() >= until) return !this.#isHeld;
    }
    return false;
  }

  #parse(): void {
    const piece = this.#pieces.shift();
    if (piece === undefined) return;
    this.#events = this.#taker.parse(piece);
    this.#next = 0;
    this.#taker.spent(piece.length, this.#events.length);
  }
}
