/** How much may wait for a peer that reads slowly, and what follows when it is more: what it asks waits until it has
 *  read the answers, what others write to a client waits in the core, and a peer that takes nothing goes. Spec:
 *  RFC 6120 §4.9.3.17, §13.12. Not here: what waits (output.ts), what the core does about a client that is slow
 *  (src/core/messages/congested.ts). @module */
import type { Clock, Timeout } from '../clock.ts';

/** How far, and how long, a queue may be over its limit. */
const burst = 4;
const patienceMs = 1_000;
/** Bytes that a client may leave unread, behind what the kernel has taken, before what is for it waits in the core. */
const mostUnsent = 65_536;

/** A connection under pressure. */
export interface Pressed {
  /** What waits to be written, and what was written and hasn't reached the kernel yet. */
  waiting(): number;
  /** Calls back when the kernel has all that was written before; not at all if the connection ends. */
  whenWritten(done: () => void): void;
  /** Nothing more of what the peer sends is worked on, until `goOn`. */
  hold(): void;
  goOn(): void;
  /** The peer takes less than is written; or has taken all of it. */
  congested(is: boolean): void;
  /** Too much waits. */
  tooSlow(): void;
}

export class Pressure {
  readonly #peer: Pressed;
  readonly #limit: number;
  readonly #clock: Clock;
  #isCongested = false;
  #canRead = true;
  /** Runs while more waits than may for long. */
  #patience: Timeout | undefined;

  /** @param limit bytes that may wait for long */
  constructor(peer: Pressed, limit: number, clock: Clock) {
    this.#clock = clock;
    this.#peer = peer;
    this.#limit = limit;
  }

  /** Whether the peer has to read before it is heard again. */
  get isWaiting(): boolean {
    return this.#patience !== undefined;
  }

  /** Looks at the queue after something was added to it. A peer breaks no rule by reading slowly, so too much is no
   *  policy-violation (RFC 6120 §4.9.3.14): the server lacks the memory to go on serving it (§4.9.3.17). */
  check(): void {
    const waiting = this.#peer.waiting();
    if (waiting > this.#limit * burst) this.#peer.tooSlow();
    else if (waiting > this.#limit && this.#patience === undefined && this.#canRead) this.#wait();
  }

  /** Looks at the queue when the socket is found full. */
  blocked(): void {
    if (this.#isCongested || this.#peer.waiting() <= mostUnsent) return;
    this.#isCongested = true;
    this.#peer.congested(true);
    this.#peer.whenWritten(() => {
      this.#isCongested = false;
      this.#peer.congested(false);
    });
  }

  /** The peer can read nothing more until its input has been processed, so its input must not wait for that. */
  stopWaiting(): void {
    this.#canRead = false;
    this.#clock.clearTimeout(this.#patience);
    this.#patience = undefined;
    this.#peer.goOn();
  }

  end(): void {
    this.#clock.clearTimeout(this.#patience);
  }

  /** What the peer asks for more than it reads waits, too: its next question is looked at when it has read the answers,
   *  or a little later. */
  #wait(): void {
    this.#patience = this.#clock.setTimeout(() => this.#lookAgain(), patienceMs);
    this.#peer.hold();
    // Behind the write at the end of this turn.
    this.#clock.afterReading(() =>
      this.#peer.whenWritten(() => {
        this.#clock.clearTimeout(this.#patience);
        this.#patience = undefined;
        this.#peer.goOn();
      }),
    );
  }

  /** What one turn brings may be more than a peer can have read by now; what is there a second later is not. */
  #lookAgain(): void {
    this.#patience = undefined;
    if (this.#peer.waiting() > this.#limit) this.#peer.tooSlow();
    this.#peer.goOn();
  }
}
