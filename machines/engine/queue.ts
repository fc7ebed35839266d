/** Runs each step of an account to its end. What arises meanwhile, for whichever account, waits until then.
 *  Spec: DESIGN D21. @module */
import type { EventObject } from 'xstate';
import { invariant } from './invariant.ts';

/** Is told before each step, and returns what is to be called at its end.
 *  @param subject the account, session, message or copy that the event is about */
export type StepObserver = (account: object, event: EventObject, subject?: object) => () => void;

export class StepQueue {
  observer: StepObserver | undefined;
  #account: object | undefined;
  #arisen: (() => void)[] | undefined;

  /** The account whose step is running. */
  get account(): object | undefined {
    return this.#account;
  }

  /** Whether anything waits for the end of that step. */
  get hasWaiting(): boolean {
    return this.#arisen !== undefined;
  }

  /** Does something once the running step has ended, in order with all else that it has caused; at once without one. */
  defer(job: () => void): undefined {
    if (this.#account === undefined) job();
    else (this.#arisen ??= []).push(job);
  }

  /** Runs a step, and then what has arisen in it.
   *  @returns undefined if it has to wait for another */
  run<Result>(account: object, event: EventObject, step: () => Result, subject?: object): Result | undefined {
    if (this.#account !== undefined) return this.defer(() => this.run(account, event, step, subject));
    const ended = this.observer?.(account, event, subject);
    this.#account = account;
    try {
      return step();
    } finally {
      const arisen = this.#arisen;
      this.#account = this.#arisen = undefined;
      ended?.();
      if (arisen !== undefined) runAll(arisen);
    }
  }

  /** For whatever steps a machine of an account, or gives its messages their turns. */
  assertRunning(account: object): void {
    invariant(this.#account === account, 'an account changes only in a step of its own');
  }
}

/** A job that throws, such as an extension's, must not keep a later one from closing a stream. */
function runAll(jobs: readonly (() => void)[]): void {
  const errors: unknown[] = [];
  for (const job of jobs) {
    try {
      job();
    } catch (error) {
      errors.push(error);
    }
  }
  if (errors.length > 0) throw errors[0];
}
