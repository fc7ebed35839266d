/** How often a store commits. A commit costs more processor time than all else that a message needs, so a
 *  stream of writes shares its commits. @module */
import { pauseAfter } from '../core/config/retention.ts';

/** So many writes make the commit's share of their cost small. */
const enoughWrites = 32;

/** The least time from the beginning of a batch to the beginning of the next one, in milliseconds. A write after a
 *  silence never waits. Several writes in one batch show a stream, whose next commit is worth a longer wait; a program
 *  that writes one thing after the other gains nothing by it.
 *  @param writes how many of the first batch's requests write
 *  @internal */
export function commitIntervalMs(writes: number): number {
  if (writes === 0) return 0;
  return writes < 3 || writes >= enoughWrites ? 2 : 8;
}

/** How long a request that may lag (core/store/aside-appends.ts) waits for a commit that another one needs. So such
 *  requests add at most ten commits a second, and delay a stop no more than a slow disk does.
 *  @internal */
export const longestLagMs = 100;

/** What {@link CommitDemand} needs of the event loop.
 *  @internal */
export interface PaceClock {
  /** Milliseconds since an arbitrary moment. */
  now(): number;
  setTimeout(run: () => void, delayMs: number): unknown;
}

/** Tells whether the requests that wait for a store need a commit yet.
 *  @internal */
export class CommitDemand {
  readonly #clock: PaceClock;
  readonly #batchSize: number;
  readonly #onDue: () => void;
  #isDue = false;
  /** How many requests lag, and when the first has to go. */
  #lagging = 0;
  #deadline = 0;
  #hasTimer = false;

  /** @param onDue is called whenever a commit is needed */
  constructor(clock: PaceClock, batchSize: number, onDue: () => void) {
    this.#clock = clock;
    this.#batchSize = batchSize;
    this.#onDue = onDue;
  }

  get isDue(): boolean {
    return this.#isDue;
  }

  /** A request has begun to wait. */
  added(mayLag: boolean): void {
    if (!mayLag || (this.#lagging += 1) >= this.#batchSize) return this.#demand();
    if (this.#lagging > 1) return;
    this.#deadline = this.#clock.now() + longestLagMs;
    if (!this.#hasTimer) this.#watch();
  }

  /** A batch has been taken. What it has left behind is due, whatever it is. */
  taken(isAnyLeft: boolean): void {
    this.#isDue = isAnyLeft;
    this.#lagging = 0;
  }

  #demand(): void {
    this.#isDue = true;
    this.#onDue();
  }

  /** One timer serves for many batches, since most take the lagging requests along in time. */
  #watch(): void {
    const restMs = this.#deadline - this.#clock.now();
    this.#hasTimer = this.#lagging > 0 && restMs > 0;
    if (this.#hasTimer) this.#clock.setTimeout(() => this.#watch(), Math.ceil(restMs));
    else if (this.#lagging > 0) this.#demand();
  }
}

/** The pause before a store clears the next batch of what a removed account or room has left, in milliseconds.
 *  @internal */
export const clearingPauseMs = (lastBatchMs: number): number => Math.max(100, pauseAfter(lastBatchMs));
