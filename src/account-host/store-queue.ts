/** One user's calls of the store: one at a time and in their order, each repeated until it succeeds. @module */
import type { HubClock } from '../hub/platform.ts';

const FIRST_PAUSE_MS = 100;
const LONGEST_PAUSE_MS = 5_000;

export interface StoreCall<Result = unknown> {
  begin(): Result | PromiseLike<Result>;
  /** If it throws, the result was malformed, and the call has failed. */
  done(result: Result): void;
  /** Takes a failure, where the account itself tries again. */
  failed?(): void;
}

export interface Surroundings {
  readonly clock: Pick<HubClock, 'setTimeout' | 'clearTimeout'>;
  readonly isClosed: boolean;
  report(error: unknown): void;
}

export const isPromise = (value: unknown): value is PromiseLike<unknown> =>
  typeof (value as PromiseLike<unknown> | undefined)?.then === 'function';

export class StoreQueue {
  readonly #calls: StoreCall[] = [];
  readonly #surroundings: Surroundings;
  readonly #onEmpty: () => void;
  #isBusy = false;
  #pauseMs = FIRST_PAUSE_MS;

  constructor(surroundings: Surroundings, onEmpty: () => void) {
    this.#surroundings = surroundings;
    this.#onEmpty = onEmpty;
  }

  get isEmpty(): boolean {
    return this.#calls.length === 0;
  }

  add<Result>(call: StoreCall<Result>): void {
    this.#calls.push(call);
  }

  /** Makes the calls that wait. With a store that answers at once, all are done when it returns. */
  proceed(): void {
    if (this.#isBusy) return;
    this.#isBusy = true;
    for (let call = this.#calls[0]; call !== undefined; call = this.#calls[0]) {
      try {
        const result = call.begin();
        if (isPromise(result)) return void this.#await(call, result);
        this.#succeed(call, result);
      } catch (error) {
        if (!this.#fail(call, error)) return;
      }
    }
    this.#isBusy = false;
    this.#onEmpty();
  }

  async #await(call: StoreCall, result: PromiseLike<unknown>): Promise<void> {
    try {
      this.#succeed(call, await result);
    } catch (error) {
      if (!this.#fail(call, error)) return;
    }
    this.#resume();
  }

  #succeed(call: StoreCall, result: unknown): void {
    call.done(result);
    this.#calls.shift();
    this.#pauseMs = FIRST_PAUSE_MS;
  }

  /** @returns whether the queue goes on at once */
  #fail(call: StoreCall, error: unknown): boolean {
    const { clock, isClosed } = this.#surroundings;
    this.#surroundings.report(error);
    if (isClosed) this.#calls.length = 0;
    else if (call.failed !== undefined) this.#calls.shift()?.failed?.();
    else {
      clock.setTimeout(() => this.#resume(), this.#pauseMs);
      this.#pauseMs = Math.min(2 * this.#pauseMs, LONGEST_PAUSE_MS);
      return false;
    }
    return true;
  }

  #resume(): void {
    this.#isBusy = false;
    this.proceed();
  }
}
