/** This machine's clock beside the database's. Archived messages are numbered by their time, and numbers only grow: one
 *  node that is an hour ahead would give its time to the messages of all, and remove them an hour early. @module */
import type { Log } from '../../runtime/log.ts';

/** By how much the clocks may differ.
 *  @internal */
export const toleranceMs = 5_000;

/** @internal */
export const differenceText = (aheadMs: number): string =>
  `${Math.round(Math.abs(aheadMs) / 1000)} s ${aheadMs > 0 ? 'ahead of' : 'behind'} the database's`;

/** Carries the database's time forward by the monotonic clock, so that a jump of this machine's is known at once.
 *  @internal */
export class DatabaseClock {
  readonly #log: Log;
  /** Bounds on the database's time at the moment when `performance.now()` was 0. */
  #earliest = -Infinity;
  #latest = Infinity;
  #wasOff = false;

  constructor(log: Log) {
    this.#log = log;
  }

  /** @param askedAt by `performance.now()` */
  note(time: number, askedAt: number): void {
    [this.#earliest, this.#latest] = [time - performance.now(), time - askedAt];
    const { aheadMs } = this;
    if (aheadMs !== 0 && !this.#wasOff)
      this.#log.error({}, `the clock of this machine is ${differenceText(aheadMs)}; set both by NTP`);
    this.#wasOff = aheadMs !== 0;
  }

  /** How far this machine's clock is ahead, in milliseconds: negative where it is behind, and 0 within the
   *  tolerance. */
  get aheadMs(): number {
    const origin = Date.now() - performance.now();
    const ahead = Math.max(0, origin - this.#latest) + Math.min(0, origin - this.#earliest);
    return Math.abs(ahead) > toleranceMs ? Math.round(ahead) : 0;
  }
}
