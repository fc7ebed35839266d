/** The requests that have no answer yet, oldest first; bounded in size. Not here: who carries them out (store.ts).
 *  @module */

/** @internal */
export interface Pending {
  /** The request as it is sent to the database. */
  readonly text: string;
  readonly writes: boolean;
  /** When the request was made, by `performance.now()`. */
  readonly at: number;
  readonly resolve: (answer: unknown) => void;
  readonly reject: (error: Error) => void;
}

/** The most requests and characters of one group: they bound the time of a transaction. */
const groupLimit = 256;
const groupLength = 4 * 2 ** 20;
/** The most characters that wait. */
const queueLength = 64 * 2 ** 20;

/** The size that a request counts for: its text, and an allowance for its promise and closures. */
const lengthOf = ({ text }: Pending): number => text.length + 512;

/** @internal */
export class Queue {
  readonly #waiting: Pending[] = [];
  #length = 0;

  get isEmpty(): boolean {
    return this.#waiting.length === 0;
  }

  add(pending: Pending): void {
    if (this.#length + lengthOf(pending) > queueLength)
      return pending.reject(new Error('too many requests wait for the database'));
    this.#length += lengthOf(pending);
    this.#waiting.push(pending);
  }

  /** The oldest requests. They stay until they are answered or refused. */
  group(): readonly Pending[] {
    let length = 0;
    return this.#waiting
      .slice(0, groupLimit)
      .filter((pending, index) => (length += lengthOf(pending)) <= groupLength || index === 0);
  }

  /** Answers the oldest requests. */
  answer(answers: readonly unknown[]): void {
    this.#take(answers.length).forEach(({ resolve }, index) => resolve(answers[index]));
  }

  /** Refuses the oldest requests, or all. */
  refuse(reason: Error, count = Infinity): void {
    for (const { reject } of this.#take(count)) reject(reason);
  }

  /** Refuses the requests that were made up to a time. */
  expire(reason: Error, upTo: number): void {
    this.refuse(reason, this.#waiting.findLastIndex(({ at }) => at <= upTo) + 1);
  }

  #take(count: number): readonly Pending[] {
    const taken = this.#waiting.splice(0, count);
    for (const pending of taken) this.#length -= lengthOf(pending);
    return taken;
  }
}
