/** How slow a transfer may be. A phone on a bad line is slow for hours and gets through; who sends a byte now and then
 *  only holds a connection. @module */

/** The least that a transfer must move in each period: 64 KiB, or whatever is left. */
export const leastBytes = 65_536;

/** Ends a transfer that is too slow.
 *  @example
 *  const pace = new Pace(60_000, () => request.destroy());
 *  pace.moved(chunk.length);
 *  pace.stop(); */
export class Pace {
  readonly #timer: NodeJS.Timeout;
  #moved = 0;

  constructor(everyMs: number, end: () => void) {
    this.#timer = setInterval(() => {
      if (this.#moved < leastBytes) end();
      this.#moved = 0;
    }, everyMs).unref();
  }

  moved(bytes: number): void {
    this.#moved += bytes;
  }

  stop(): void {
    clearInterval(this.#timer);
  }
}
