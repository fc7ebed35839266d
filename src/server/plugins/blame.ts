/** Logs the failures of a plugin's or a program's code under its name. Not here: hooks whose results the server uses
 *  (guard.ts). @module */
import { isPromise } from '../../core/kernel/hooks.ts';
import { PluginFailure, type Culprit } from '../../core/kernel/plugin-failure.ts';
import type { Task } from '../../core/store/task.ts';
import type { Log } from '../../runtime/log.ts';

export class Blame {
  readonly #culprit: Culprit;
  readonly #log: Log;

  constructor(culprit: Culprit, log: Log) {
    this.#culprit = culprit;
    this.#log = log;
  }

  report(hook: string, error: unknown): void {
    this.#log.error(...new PluginFailure(this.#culprit, hook, error).logLine());
  }

  /** Calls a hook that is only told something. Nobody waits for its promise. */
  tell(hook: string, call: () => unknown): void {
    try {
      const result = call();
      if (isPromise(result)) result.then(undefined, (error: unknown) => this.report(hook, error));
    } catch (error) {
      this.report(hook, error);
    }
  }
}

/** The same task, which fails where it yields something that is no request, as an `async` generator does. */
export function* requestsOf(task: Task<unknown>): Task<unknown> {
  for (let next = task.next(); ;) {
    if (next.done === true) return next.value;
    if (isPromise(next)) next.then(undefined, () => {});
    if (typeof (next.value as { op?: unknown } | undefined)?.op !== 'string')
      throw new TypeError('a task yields only requests, with `yield* ask(…)`, and is not async');
    let reply: Parameters<Task['next']>[0];
    try {
      reply = yield next.value;
    } catch (failure) {
      next = task.throw(failure);
      continue;
    }
    next = task.next(reply);
  }
}
