/** A clock with cancellable timers that moves only when it is told to. XState's `SimulatedClock` doesn't fit: it jumps
 *  to the end of an interval before it fires, so a timer that is set by another one (a heartbeat, then a resumption
 *  window) runs late. Not here: the event queue of a simulation (agenda.ts). @module */

/** Begins at 0. `now`, `setTimeout` and `clearTimeout` are bound, so that they can be passed on singly. */
export class SteppedClock {
  readonly #timers = new Map<unknown, { readonly at: number; readonly run: () => void }>();
  #now = 0;
  #lastId = 0;

  readonly now = (): number => this.#now;

  readonly setTimeout = (run: () => void, ms = 0): number => {
    this.#timers.set((this.#lastId += 1), { at: this.#now + (ms > 0 ? ms : 0), run });
    return this.#lastId;
  };

  readonly clearTimeout = (id: unknown): void => void this.#timers.delete(id);

  /** How many timers have neither fired nor been cleared. */
  get pending(): number {
    return this.#timers.size;
  }

  /** Fires the earliest timer that is due by `end`, at its time; without one, the clock moves to `end`.
   *  @returns whether a timer has fired */
  step(end: number): boolean {
    let first: unknown;
    let earliest = Infinity;
    this.#timers.forEach(({ at }, id) => {
      if (at > end || at >= earliest) return;
      first = id;
      earliest = at;
    });
    const timer = this.#timers.get(first);
    this.#timers.delete(first);
    this.#now = timer?.at ?? end;
    timer?.run();
    return timer !== undefined;
  }

  /** Fires the timers that fall due within `ms` milliseconds, in order. */
  advance(ms: number): void {
    const end = this.#now + ms;
    while (this.step(end));
  }
}
