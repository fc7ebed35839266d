/** What ltx needs of Node's module `events`, for a browser, which has none. Not here: all else that an emitter can do.
 *  @module */

type Listener = (...told: unknown[]) => void;

/** Tells listeners of events by their names. */
export class EventEmitter {
  readonly #listeners = new Map<string, Listener[]>();

  on(name: string, listener: Listener): this {
    this.#listeners.set(name, [...(this.#listeners.get(name) ?? []), listener]);
    return this;
  }

  removeListener(name: string, listener: Listener): this {
    this.#listeners.set(
      name,
      (this.#listeners.get(name) ?? []).filter((each) => each !== listener),
    );
    return this;
  }

  /** @returns whether somebody listens
   *  @throws the error itself, when nobody listens for errors */
  emit(name: string, ...told: unknown[]): boolean {
    const listeners = this.#listeners.get(name) ?? [];
    if (listeners.length === 0 && name === 'error') throw told[0];
    for (const listener of listeners) listener(...told);
    return listeners.length > 0;
  }
}
