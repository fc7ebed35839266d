/** Requests to the store, and the tasks that wait for their replies. Not here: what a task is (task.ts), the state that
 *  tasks work on (kernel.ts). @module */
import { StepQueue } from '../../../machines/engine/queue.ts';
import { Departures } from '../store/departures.ts';
import type { Effect } from '../effect.ts';
import type { StreamId } from '../input.ts';
import type { Credentials, StoreOperations, StoreReply, StoreRequest } from '../store/store.ts';
import { StoreFailure } from '../store/task.ts';
import type { Derivation, Task } from '../store/task.ts';
import { portableReply } from '../xml/portable.ts';

interface Pending {
  readonly stream: StreamId | undefined;
  operation?: StoreRequest | undefined;
  /** The stream whose socket it waits for. */
  readonly after?: StreamId | undefined;
  /** Called behind `replied` or `failed`. */
  waiters?: (() => void)[] | undefined;
  replied: (reply: StoreReply | Credentials) => void;
  failed: () => void;
}

const nothing = (): void => {};

/** A task that runs, and the last request that was made before it began. */
interface Work<R> {
  readonly task: Task<R>;
  readonly since: number;
  readonly done: (result: R) => void;
  readonly failed: () => void;
}

/** What a task yields to wait for something else than the store. */
interface Wait<R = unknown> {
  readonly op: 'task.wait';
  readonly isDetaching?: true;
  readonly begin: (done: (result: R) => void, failed: () => void) => void;
}

export class TaskRunner {
  /** The effects of the step at hand, in order. */
  effects: Effect[] = [];
  /** The stream that the work at hand is for, to be ended if an invariant breaks. */
  concerned: StreamId | undefined;
  readonly steps = new StepQueue();
  readonly departures = new Departures();
  #lastRequest = 0;
  #lastBeforeStep = 0;
  readonly #pending = new Map<number, Pending>();

  /** How many requests to the store are not answered yet. */
  get requests(): number {
    return this.#pending.size;
  }

  /** These requests, oldest first. */
  *pendingRequests(): Generator<StoreRequest> {
    for (const { operation } of this.#pending.values()) if (operation !== undefined) yield operation;
  }

  /** The number of the last request that was made. */
  protected get lastRequest(): number {
    return this.#lastRequest;
  }

  /** Whether a request is the last that was made, and has not left the core, since this step has made it. */
  isLastOfStep(request: object): boolean {
    return this.#lastRequest > this.#lastBeforeStep && this.#pending.get(this.#lastRequest)?.operation === request;
  }

  beginStep(): void {
    this.effects = [];
    this.#lastBeforeStep = this.#lastRequest;
  }

  /** Calls back once the store has answered the requests that this step has made so far; at once without any. */
  whenStored(done: () => void): void {
    let open = 1;
    const answered = (): void => void ((open -= 1) === 0 && done());
    for (let number = this.#lastBeforeStep + 1; number <= this.#lastRequest; number += 1) {
      const pending = this.#pending.get(number);
      // Some requests are not awaited: a socket may never drain, and a home or a sibling that is asked may itself be
      // waiting for this core.
      const op = String(pending?.operation?.op);
      if (pending === undefined || pending.after !== undefined || op === 'home.ask' || op === 'sibling.ask') continue;
      open += 1;
      (pending.waiters ??= []).push(answered);
    }
    answered();
  }

  /** The same as a task; undefined when there is nothing to wait for. */
  untilStored(): Task | undefined {
    let isDone = false;
    let done = (): void => void (isDone = true);
    this.whenStored(() => done());
    return isDone ? undefined : this.until((resume) => (isDone ? resume() : void (done = resume)));
  }

  /** Asks the store, and goes on with its reply.
   *  @param after ask only once all that was sent over this stream has left the process */
  ask<O extends keyof StoreOperations>(
    request: { readonly op: O } & StoreOperations[O]['request'],
    replied: (reply: StoreOperations[O]['reply']) => void,
    failed: () => void,
    after?: StreamId,
  ): void {
    const operation = request as unknown as StoreRequest;
    const number = this.#await({
      stream: this.concerned,
      operation,
      after,
      replied: replied as Pending['replied'],
      failed,
    });
    this.effects.push(
      after === undefined
        ? { type: 'store', request: number, operation }
        : { type: 'store', request: number, operation, after },
    );
  }

  /** Runs a task to its end, waiting for the store as often as it asks. */
  run<R>(task: Task<R>, done: (result: R) => void = () => {}, failed: () => void = () => {}): void {
    this.#resume({ task, since: this.#lastRequest, done, failed }, () => task.next());
  }

  /** Runs tasks side by side, inside a task, until all have ended.
   *  @throws StoreFailure when one has failed */
  *all<R>(tasks: readonly Task<R>[]): Task<readonly R[]> {
    return tasks.length === 0
      ? []
      : yield* this.until<readonly R[]>((done, failed) => this.#runAll(tasks, done, failed));
  }

  /** Waits, inside a task, until one of two functions is called. */
  *until<R = void>(begin: Wait<R>['begin']): Task<R> {
    return (yield { op: 'task.wait', begin } satisfies Wait<R> as unknown as StoreRequest) as R;
  }

  /** The same, but whoever waits for the task goes on as if it had ended, without a result. So the task must handle its
   *  later failures itself. */
  *detachUntil<R = void>(begin: Wait<R>['begin']): Task<R> {
    return (yield { op: 'task.wait', begin, isDetaching: true } satisfies Wait<R> as unknown as StoreRequest) as R;
  }

  /** Goes on where a reply was awaited. */
  settle(request: number, reply: StoreReply | Credentials): void {
    const op = this.#pending.get(request)?.operation?.op;
    const pending = this.#take(request);
    try {
      pending?.replied(portableReply(op, reply));
    } finally {
      pending?.waiters?.forEach((next) => next());
    }
  }

  /** Goes on where a reply was awaited and will not come. */
  fail(request: number): void {
    const pending = this.#take(request);
    try {
      pending?.failed();
    } finally {
      pending?.waiters?.forEach((next) => next());
    }
  }

  #resume<R>(work: Work<R>, advance: () => IteratorResult<StoreRequest | Derivation | Wait, R>): void {
    const { task, done, failed } = work;
    let next: IteratorResult<StoreRequest | Derivation | Wait, R>;
    try {
      next = advance();
    } catch (error) {
      // Whoever waits for the task is told in either case; only a failure of the store ends here.
      failed();
      if (error instanceof StoreFailure) return;
      throw error;
    }
    if (next.done === true) return done(next.value);
    if (next.value.op === 'task.wait' && next.value.isDetaching === true) {
      const value = { op: 'task.wait', begin: next.value.begin } as const;
      this.#resume({ ...work, done: nothing, failed: nothing }, () => ({ value }));
      return done(undefined as R);
    }
    const replied = (reply: StoreReply | Credentials): void => this.#resume(work, () => task.next(reply));
    const refused = (): void => this.#resume(work, () => task.throw(new StoreFailure()));
    if (next.value.op === 'credentials.derive') this.#derive(next.value.password, replied, refused);
    else if (next.value.op === 'task.wait')
      // A wait may end within the step of an account, as by a receipt.
      next.value.begin(
        (result) => this.steps.defer(() => replied(result as StoreReply)),
        () => this.steps.defer(refused),
      );
    else if (this.departures.isOutdated(next.value, work.since)) refused();
    else this.ask(next.value, replied, refused);
  }

  #runAll<R>(tasks: readonly Task<R>[], done: (results: readonly R[]) => void, failed: () => void): void {
    const results: R[] = [];
    let [left, hasFailed] = [tasks.length, false];
    const end = (isDone: boolean): void => {
      hasFailed ||= !isDone;
      if ((left -= 1) > 0) return;
      if (hasFailed) failed();
      else done(results);
    };
    tasks.forEach((task, index) =>
      this.run(
        task,
        (result) => {
          results[index] = result;
          end(true);
        },
        () => end(false),
      ),
    );
  }

  #derive(password: string, replied: (credentials: Credentials) => void, failed: () => void): void {
    const number = this.#await({ stream: this.concerned, replied: replied as Pending['replied'], failed });
    this.effects.push({ type: 'deriveCredentials', request: number, password });
  }

  #await(pending: Pending): number {
    this.#lastRequest += 1;
    this.#pending.set(this.#lastRequest, pending);
    return this.#lastRequest;
  }

  #take(request: number): Pick<Pending, 'replied' | 'failed' | 'waiters'> | undefined {
    const pending = this.#pending.get(request);
    this.#pending.delete(request);
    this.concerned = pending?.stream;
    if (pending === undefined) return undefined;
    const { replied, failed, waiters } = pending;
    // The tables that a Map has outgrown keep their entries until V8's next full collection. Through them, each task
    // and its stanza would be copied into the old generation.
    pending.operation = undefined;
    pending.replied = pending.failed = nothing;
    return { replied, failed, waiters };
  }
}
