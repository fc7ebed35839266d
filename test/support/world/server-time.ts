/** The time of a whole server's core, which stands still until a test moves it. Not here: the time of the server's
 *  connections, which is the system's. @module */
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { NamedTimers } from '../../../src/runtime/driver/timers.ts';
import { SteppedClock } from './stepped-clock.ts';

/** The turns of the event loop in which bytes are written, cross the loopback and are read, with one to spare. */
const QUIET_TURNS = 4;

export class ServerTime implements NamedTimers {
  readonly timers = this;
  readonly #clock = new SteppedClock(Date.now());
  readonly #cancels = new Map<string, () => void>();
  #quietTurns = 0;

  /** The driver reads the time in each turn in which it steps the core, so a reading shows that the server is busy. */
  readonly clock = (): number => {
    this.#quietTurns = 0;
    return this.#clock.now();
  };

  start(name: string, delayMs: number, fired: () => void): void {
    this.cancel(name);
    if (delayMs === 0) {
      const immediate = setImmediate(fired);
      this.#cancels.set(name, () => clearImmediate(immediate));
    } else {
      const timer = this.#clock.setTimeout(fired, delayMs);
      this.#cancels.set(name, () => this.#clock.clearTimeout(timer));
    }
  }

  cancel(name: string): void {
    this.#cancels.get(name)?.();
    this.#cancels.delete(name);
  }

  cancelAll(): void {
    for (const name of this.#cancels.keys()) this.cancel(name);
  }

  /** Waits until the server has read what clients in this process have written, and moves the clock. */
  pass(ms: number): Promise<void> {
    return this.#clock.pass(ms, async () => {
      for (this.#quietTurns = 0; this.#quietTurns < QUIET_TURNS; this.#quietTurns += 1) await nextTurn();
    });
  }
}
