/** The asynchronous work of a hub: tasks that run one after the other, and output that waits until the hub's state is
 *  consistent. @module */

/** Runs tasks one at a time, in the order in which they were added. */
export class TaskQueue {
  /** Tasks that have not finished. */
  size = 0;
  #last: Promise<unknown> | undefined;

  /** The task starts in a later microtask, never inside this call. */
  add<Result>(task: () => Result | Promise<Result>, onFinished: () => void): Promise<Result> {
    const finish = (): void => {
      if (--this.size === 0) this.#last = undefined;
      onFinished();
    };
    this.size += 1;
    const result = (this.#last ?? Promise.resolve()).then(task);
    this.#last = result.then(finish, finish);
    return result;
  }

  /** Resolves when the tasks that it has now are finished; undefined if it has none. */
  get finished(): Promise<unknown> | undefined {
    return this.#last;
  }
}

/** Calls to the program's sockets. They run in a microtask, so that a socket may call back into the hub. */
export class Outbox {
  #calls: (() => void)[] = [];
  #flushed: Promise<void> | undefined;

  /** @param call must not throw */
  add(call: () => void): void {
    this.#calls.push(call);
    this.#flushed ??= Promise.resolve().then(() => {
      const calls = this.#calls;
      this.#calls = [];
      this.#flushed = undefined;
      for (const each of calls) each();
    });
  }

  /** Resolves when the calls that it has now are made; undefined if it has none. */
  get finished(): Promise<void> | undefined {
    return this.#flushed;
  }
}
