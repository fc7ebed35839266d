/** Keeps something on for a while after each request for it, for callers that never say when they have finished.
 *  @module */

const lingerMs = 10_000;

export class Holds {
  readonly #timers = new Map<string, NodeJS.Timeout>();

  /** Begins something, or prolongs it, until it has not been asked for in a while.
   *  @param begin returns the function that ends it */
  hold(name: string, begin: () => () => void): void {
    if (this.#timers.get(name)?.refresh() !== undefined) return;
    const end = begin();
    this.#timers.set(
      name,
      setTimeout(() => {
        this.#timers.delete(name);
        end();
      }, lingerMs).unref(),
    );
  }
}
