/** A clock that moves when it is told to, and lets promises settle between its timers. @module */
import type { HubClock } from '../../../src/hub/platform.ts';

interface Timer {
  readonly at: number;
  readonly run: () => void;
}

export class SteppedClock implements HubClock {
  #now: number;
  readonly #timers = new Set<Timer>();

  constructor(now = Date.UTC(2026, 10, 23)) {
    this.#now = now;
  }

  now(): number {
    return this.#now;
  }

  setTimeout(run: () => void, delayMs: number): unknown {
    const timer = { at: this.#now + delayMs, run };
    this.#timers.add(timer);
    return timer;
  }

  clearTimeout(timer: unknown): void {
    this.#timers.delete(timer as Timer);
  }

  get timerCount(): number {
    return this.#timers.size;
  }

  /** @param settle is awaited first, and after each timer */
  async pass(ms: number, settle: () => Promise<void>): Promise<void> {
    const end = this.#now + ms;
    for (await settle(); ; await settle()) {
      const [next] = [...this.#timers].filter(({ at }) => at <= end).sort((one, other) => one.at - other.at);
      this.#now = next?.at ?? end;
      if (next === undefined) return;
      this.#timers.delete(next);
      next.run();
    }
  }
}
