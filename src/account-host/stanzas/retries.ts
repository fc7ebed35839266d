/** Repeats work that a failed callback has left undone, where no stanza can go back to say so. @module */
import { scopedClock, unref } from '../../hub/platform.ts';
import type { HubClock } from '../../hub/platform.ts';

/** The pause doubles from the first to the longest. */
const [FIRST_MS, LONGEST_MS] = [1_000, 30_000];
/** About an hour. */
const MOST_ATTEMPTS = 125;
/** Of all users together. */
const MOST_WAITING = 100_000;

/** One attempt at some work.
 *  @param retry has it tried again later */
export type Attempt = (retry: () => void) => void;

export class Retries {
  readonly #clock: ReturnType<typeof scopedClock>;
  #waiting = 0;

  constructor(clock: HubClock) {
    this.#clock = scopedClock(clock);
  }

  /** Makes the first attempt at once.
   *  @param isDue whether a further one is still of use */
  run(attempt: Attempt, isDue: () => boolean): void {
    attempt(() => this.runLater(attempt, isDue));
  }

  /** The same after a first attempt has failed.
   *  @param onGivenUp called if the last attempt fails too, or too many wait */
  runLater(attempt: Attempt, isDue: () => boolean, onGivenUp?: () => void, failures = 0): void {
    if (failures >= MOST_ATTEMPTS || this.#waiting >= MOST_WAITING) return onGivenUp?.();
    const again = (): void => {
      this.#waiting -= 1;
      if (isDue()) attempt(() => this.runLater(attempt, isDue, onGivenUp, failures + 1));
    };
    this.#waiting += 1;
    unref(this.#clock.setTimeout(again, Math.min(FIRST_MS * 2 ** failures, LONGEST_MS)));
  }

  end(): void {
    this.#clock.end();
  }
}
