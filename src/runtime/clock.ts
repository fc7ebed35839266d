/** The event loop's time, as an argument: a simulation runs the real connections and driver on a clock of its own.
 *  Not here: the time of day, which stamps messages (`DriverOptions.clock`). @module */

/** A timeout that has been started. */
export interface Timeout {
  /** Lets the process end while the timeout is pending. */
  unref(): unknown;
}

/** All that the runtime's connection code knows of time. */
export interface Clock {
  /** Milliseconds since an arbitrary moment; never goes back. */
  now(): number;
  /** Runs once all sockets that are readable in this turn of the event loop have been read. */
  afterReading(run: () => void): void;
  setTimeout(run: () => void, delayMs: number): Timeout;
  clearTimeout(timeout: Timeout | undefined): void;
}

export const systemClock: Clock = {
  now: () => performance.now(),
  afterReading: (run) => void setImmediate(run),
  setTimeout: (run, delayMs) => setTimeout(run, delayMs),
  clearTimeout: (timeout) => clearTimeout(timeout as NodeJS.Timeout | undefined),
};
