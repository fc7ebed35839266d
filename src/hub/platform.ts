/** The defaults that `createHub` takes from the platform: time, ids, and where errors go. Each
 *  has an option that replaces it, and no machine uses them. @module */
import { MAX_DELAY_MS } from '../../machines/resource/clock.ts';

/** Timers and the time, in milliseconds. XState's `SimulatedClock` is one. */
export interface HubClock {
  now(): number;
  setTimeout(run: () => void, delayMs: number): unknown;
  clearTimeout(timer: unknown): void;
}

interface SystemTimer {
  handle?: ReturnType<typeof setTimeout>;
}

function schedule(timer: SystemTimer, run: () => void, delayMs: number): SystemTimer {
  const next = delayMs > MAX_DELAY_MS ? () => void schedule(timer, run, delayMs - MAX_DELAY_MS) : run;
  timer.handle = setTimeout(next, Math.min(delayMs, MAX_DELAY_MS));
  return timer;
}

/** Real time, with delays of any length. */
export const systemClock: HubClock = {
  now: () => Date.now(),
  setTimeout: (run, delayMs) => schedule({}, run, delayMs),
  clearTimeout: (timer) => clearTimeout((timer as SystemTimer).handle),
};

/** Lets the process end although a timer of the system's clock is running. Any other timer stays as it is. */
export function unref(timer: unknown): void {
  ((timer as SystemTimer | undefined)?.handle as { unref?(): unknown } | undefined)?.unref?.();
}

/** A clock whose timers can be ended together. Its `clearTimeout` takes any value. */
export function scopedClock(clock: HubClock): HubClock & { readonly end: () => void } {
  let timers: Set<unknown> | undefined = new Set();
  return {
    now: () => clock.now(),
    setTimeout(run, delayMs) {
      const timer: unknown = timers && clock.setTimeout(() => timers?.delete(timer) === true && run(), delayMs);
      timers?.add(timer);
      return timer;
    },
    clearTimeout: (timer) => void (timers?.delete(timer) === true && clock.clearTimeout(timer)),
    end() {
      for (const timer of timers ?? []) clock.clearTimeout(timer);
      timers = undefined;
    },
  };
}

/** A prefix for ids that no other run of the program has. */
export const randomPrefix = (): string =>
  Array.from(crypto.getRandomValues(new Uint32Array(3)), (part) => part.toString(36)).join('');

/** Passes an error that has no caller to `onError`, or to the console if that is missing or throws. */
export function report(error: unknown, onError: ((error: unknown) => void) | undefined): void {
  try {
    if (onError !== undefined) return onError(error);
  } catch (failure) {
    console.error(failure);
  }
  console.error(error);
}
