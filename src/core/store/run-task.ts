/** Runs a task of the core directly on a store, so that a rule of the core also holds where no core runs. @module */
import type { Credentials, Store, StoreReply, StoreRequest } from './store.ts';
import { StoreFailure, type Derivation, type Task } from './task.ts';

/** What answers the requests of a task. */
export interface TaskPerformer {
  perform(request: StoreRequest | Derivation): Promise<StoreReply | Credentials>;
}

/** As in the core, a request that fails is thrown into the task as a `StoreFailure`.
 *  @throws (rejects) the store's own error, unless the task catches it */
export async function runTask<R>(store: Store | TaskPerformer, task: Task<R>): Promise<R> {
  try {
    let next = task.next();
    while (next.done !== true)
      next = await (store as TaskPerformer).perform(next.value).then(
        (reply) => task.next(reply),
        (cause: unknown) => task.throw(new StoreFailure('the store has failed', { cause })),
      );
    return next.value;
  } catch (error) {
    throw error instanceof StoreFailure ? (error.cause ?? error) : error;
  }
}
