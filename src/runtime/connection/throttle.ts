/** The rate of one connection: how far its peer is ahead, and the pause until the rate has caught up. Spec: XEP-0205
 *  §4.7. Not here: the arithmetic (../rate.ts), what a pause holds back (flow-control.ts). @module */
import type { Clock, Timeout } from '../clock.ts';
import type { Regime } from '../limits.ts';
import { spend, waitFor } from '../rate.ts';

export class Throttle {
  readonly #clock: Clock;
  #timeout: Timeout | undefined;
  #stanzasPaidUntil = 0;
  #bytesPaidUntil = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isWaiting(): boolean {
    return this.#timeout !== undefined;
  }

  /** Counts what one read brought.
   *  @returns the milliseconds by which the peer is ahead of its rate */
  spend(bytes: number, stanzas: number, rates: Regime): number {
    const now = this.#clock.now();
    this.#stanzasPaidUntil = spend(this.#stanzasPaidUntil, now, stanzas, rates.stanzas);
    this.#bytesPaidUntil = spend(this.#bytesPaidUntil, now, bytes, rates.bytes);
    const forStanzas = waitFor(this.#stanzasPaidUntil, now, rates.stanzas);
    return Math.max(forStanzas, waitFor(this.#bytesPaidUntil, now, rates.bytes));
  }

  /** Begins a pause, in the place of one that is running. */
  wait(ms: number, done: () => void): void {
    this.cancel();
    this.#timeout = this.#clock.setTimeout(() => {
      this.#timeout = undefined;
      done();
    }, ms);
  }

  cancel(): void {
    this.#clock.clearTimeout(this.#timeout);
    this.#timeout = undefined;
  }
}
