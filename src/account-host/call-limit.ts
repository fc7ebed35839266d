/** Bounds the open calls of the store over all users, who take turns in the order in which they came. @module */

export class CallLimit {
  readonly #limit: number;
  #open = 0;
  /** A queue of two stacks, since `shift` takes time for each entry of a long array. */
  #newer: (() => void)[] = [];
  #older: (() => void)[] = [];

  constructor(limit: number) {
    this.#limit = limit;
  }

  get isReached(): boolean {
    return this.#open >= this.#limit;
  }

  wait(proceed: () => void): void {
    this.#newer.push(proceed);
  }

  begin(): void {
    this.#open += 1;
  }

  end(): void {
    this.#open -= 1;
    while (!this.isReached && this.#newer.length + this.#older.length > 0) {
      if (this.#older.length === 0) [this.#older, this.#newer] = [this.#newer.reverse(), []];
      this.#older.pop()?.();
    }
  }
}
