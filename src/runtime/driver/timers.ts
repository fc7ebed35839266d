/** The core's named timers on the event loop's. Not here: what a timer means, which only the core
 *  knows. @module */
import { systemClock } from '../clock.ts';
import type { Clock, Timeout } from '../clock.ts';

/** The longest delay that Node takes; it makes a longer one fire at once. */
const longest = 2 ** 31 - 1;

/** Timers by name, as a driver uses them; of a clock of your own where they are handed in.
 *  @public */
export interface NamedTimers {
  /** Starts a timer; one that runs under the same name starts again. */
  start(name: string, delayMs: number, fired: () => void): void;
  /** Makes sure that the timer doesn't fire. */
  cancel(name: string): void;
  /** Cancels every timer. */
  cancelAll(): void;
}

/** Timers that are due at the same time, and share a timeout. */
interface Slot {
  readonly dueAt: number;
  readonly timeout: Timeout;
  readonly timers: Map<string, () => void>;
}

/** Timers by name, on the event loop.
 *  @example
 *  const timers = new Timers();
 *  timers.start('c1/idle', 30_000, () => driver.feed({ type: 'timer.fired', timer: 'c1/idle' })); */
export class Timers implements NamedTimers {
  readonly #running = new Map<string, Slot>();
  readonly #slots = new Map<number, Slot>();
  readonly #clock: Clock;
  readonly #slackMs: number;

  /** @param slackMs timers of at least ten times this delay may be late by so much, and fire together: to wake the
   *    process costs more than what most timers do */
  constructor(clock: Clock = systemClock, slackMs = 0) {
    this.#clock = clock;
    this.#slackMs = slackMs;
  }

  /** Starts a timer; one that runs under the same name starts again. */
  start(name: string, delayMs: number, fired: () => void): void {
    const slack = this.#slackMs;
    const most = longest - slack;
    if (delayMs > most) return this.start(name, most, () => this.start(name, delayMs - most, fired));
    this.cancel(name);
    const now = this.#clock.now();
    const isShared = slack > 0 && delayMs >= 10 * slack;
    const dueAt = isShared ? Math.ceil((now + delayMs) / slack) * slack : now + delayMs;
    const slot = this.#slots.get(dueAt) ?? this.#open(dueAt, isShared ? Math.ceil(dueAt - now) : delayMs);
    slot.timers.set(name, fired);
    this.#running.set(name, slot);
  }

  /** Makes sure that the timer doesn't fire. */
  cancel(name: string): void {
    const slot = this.#running.get(name);
    if (slot === undefined) return;
    this.#running.delete(name);
    slot.timers.delete(name);
    if (slot.timers.size > 0) return;
    this.#clock.clearTimeout(slot.timeout);
    if (this.#slots.get(slot.dueAt) === slot) this.#slots.delete(slot.dueAt);
  }

  /** Cancels every timer. */
  cancelAll(): void {
    for (const name of this.#running.keys()) this.cancel(name);
  }

  #open(dueAt: number, delayMs: number): Slot {
    const slot: Slot = { dueAt, timers: new Map(), timeout: this.#clock.setTimeout(() => this.#fire(slot), delayMs) };
    this.#slots.set(dueAt, slot);
    return slot;
  }

  /** A timer may cancel others of its slot, and start new ones, which get a new slot. */
  #fire({ dueAt, timers }: Slot): void {
    this.#slots.delete(dueAt);
    for (const [name, fired] of timers) {
      timers.delete(name);
      this.#running.delete(name);
      fired();
    }
  }
}
