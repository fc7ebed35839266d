/** A map that keeps only its newest entries, so that a judge on a live server has bounded memory. @module */

/** Holds at most `limit` entries, and at least the newest half of that. It forgets half at a time, because a `Map`
 *  whose oldest entries are deleted one by one is searched past all of them each time. */
export class Newest<Value> {
  readonly #limit: number;
  #young = new Map<string, Value>();
  #old = new Map<string, Value>();

  constructor(limit: number) {
    this.#limit = limit;
  }

  get(key: string): Value | undefined {
    const young = this.#young.get(key);
    return young === undefined ? this.#old.get(key) : young;
  }

  set(key: string, value: Value): void {
    if (this.#young.size >= this.#limit / 2) [this.#old, this.#young] = [this.#young, new Map<string, Value>()];
    this.#young.set(key, value);
  }

  /** All entries, the oldest first. */
  entries(): Iterable<[string, Value]> {
    return new Map([...this.#old, ...this.#young]);
  }
}
