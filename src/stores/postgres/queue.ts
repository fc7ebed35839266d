/** The requests that have no answer yet; bounded in size. Not here: who carries them out (store.ts).
 *  @module */
import { batchLimits, FairBatches } from '../fair-batches.ts';
import type { Activity } from '../fair-batches.ts';
import type { Sendable } from './appends.ts';

/** @internal */
export interface Pending extends Sendable {
  /** Whose data the request is about (../fair-batches.ts); without them it keeps its place among all requests. */
  readonly owners?: readonly string[] | undefined;
  readonly activity?: Activity | undefined;
  readonly weight?: number | undefined;
  readonly writes: boolean;
  /** When the request was made, by `performance.now()`. */
  readonly at: number;
  readonly resolve: (answer: unknown) => void;
  readonly reject: (error: Error) => void;
}

/** The most characters of one group: they bound the time of a transaction. */
const groupLength = 4 * 2 ** 20;
/** The most characters that wait. */
const queueLength = 64 * 2 ** 20;

/** The size that a request counts for: its text, and an allowance for its promise and closures. */
const lengthOf = ({ text }: Pending): number => text.length + 512;

/** @internal */
export class Queue {
  /** The requests that are carried out next, in their order. */
  #batch: Pending[] = [];
  readonly #later = new FairBatches<Pending>(
    ({ owners }) => owners,
    batchLimits,
    ({ activity }) => activity,
    ({ weight = 1 }) => weight,
  );
  #length = 0;

  get size(): number {
    return this.#batch.length + this.#later.size;
  }

  add(pending: Pending): void {
    if (this.#length + lengthOf(pending) > queueLength)
      return pending.reject(new Error('too many requests wait for the database'));
    this.#length += lengthOf(pending);
    this.#later.add(pending);
  }

  /** The requests whose turn it is. They stay until they are answered or refused. */
  group(): readonly Pending[] {
    if (this.#batch.length === 0) this.#batch = this.#later.take();
    let length = 0;
    return this.#batch.filter((pending, index) => (length += lengthOf(pending)) <= groupLength || index === 0);
  }

  /** Answers the first requests of the group. */
  answer(answers: readonly unknown[]): void {
    this.#take(answers.length).forEach(({ resolve }, index) => resolve(answers[index]));
  }

  /** Refuses the first requests of the group, or all requests. */
  refuse(reason: Error, count = Infinity): void {
    if (count === Infinity) return this.expire(reason, Infinity);
    for (const { reject } of this.#take(count)) reject(reason);
  }

  /** Refuses the requests that were made up to a time. */
  expire(reason: Error, upTo: number): void {
    this.#batch = this.#batch.concat(this.#later.take(Infinity));
    for (const pending of this.#take(Infinity)) {
      if (pending.at <= upTo) pending.reject(reason);
      else this.add(pending);
    }
  }

  #take(count: number): readonly Pending[] {
    const taken = this.#batch.splice(0, count);
    for (const pending of taken) this.#length -= lengthOf(pending);
    return taken;
  }
}
