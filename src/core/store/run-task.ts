/** Runs a task of the core directly on a store, so that a rule of the core also holds where no core runs. @module */
import type { OperationRequest } from '../application/operation.ts';
import type { Store, StoreReply, StoreRequest } from './store.ts';
import { StoreFailure, type Derivation, type Task } from './task.ts';

interface Awaiting {
  readonly op: 'promise.await';
  readonly promise: Promise<unknown>;
}

/** Waits for a promise, inside a task that {@link runTask} runs. */
export function* awaiting<R>(promise: Promise<R>): Task<R> {
  return (yield { op: 'promise.await', promise } satisfies Awaiting as unknown as StoreRequest) as R;
}

/** What answers the requests of a task. */
export interface TaskPerformer {
  perform(request: StoreRequest | Derivation | OperationRequest): Promise<unknown>;
}

/** As in the core, a request that fails is thrown into the task as a `StoreFailure`.
 *  @throws (rejects) the store's own error, unless the task catches it */
export async function runTask<R>(store: Store | TaskPerformer, task: Task<R>): Promise<R> {
  const perform = (request: StoreRequest | Derivation | Awaiting): Promise<unknown> =>
    request.op === 'promise.await' ? request.promise : (store as TaskPerformer).perform(request);
  try {
    let next = task.next();
    while (next.done !== true)
      next = await perform(next.value).then(
        (reply) => task.next(reply as StoreReply),
        (cause: unknown) => task.throw(new StoreFailure('the store has failed', { cause })),
      );
    return next.value;
  } catch (error) {
    throw error instanceof StoreFailure ? (error.cause ?? error) : error;
  }
}
