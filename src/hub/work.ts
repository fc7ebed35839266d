/** The asynchronous work of a hub: tasks that run one after the other, and output that waits until the hub's state is
 *  consistent. @module */
import type { HubClock } from './platform.ts';

/** Pauses that can be ended early. */
export class Sleepers {
  readonly #clock: HubClock;
  readonly #wakers = new Set<() => void>();

  constructor(clock: HubClock) {
    this.#clock = clock;
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        this.#clock.clearTimeout(timer);
        this.#wakers.delete(wake);
        resolve();
      };
      const timer = this.#clock.setTimeout(wake, ms);
      this.#wakers.add(wake);
    });
  }

  wake(): void {
    for (const wake of this.#wakers) wake();
  }
}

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

  /** Adds one task to several queues. It takes its place in all at once, so two such tasks can't wait for each
   *  other. */
  static addToAll<Result>(
    queues: readonly TaskQueue[],
    task: () => Promise<Result>,
    onFinished: () => void,
  ): Promise<Result> {
    const finish = (): void => {
      for (const queue of queues) if (--queue.size === 0) queue.#last = undefined;
      onFinished();
    };
    const result = Promise.all(new Set(queues.flatMap((queue) => queue.#last ?? []))).then(task);
    const last = result.then(finish, finish);
    for (const queue of queues) {
      queue.size += 1;
      queue.#last = last;
    }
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
