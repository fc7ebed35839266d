/** Joins consecutive requests of one kind into one, so that a large room costs the store one request and not one for
 *  each subscriber. Nothing waits for a batch to fill: a request takes further items only while it is the last of the
 *  running step, so none changes its place among the others. Spec: DESIGN D25. @module */
import type { StoreRequest } from '../store/store.ts';
import { isTask, unlessFailed, type Task } from '../store/task.ts';
import type { Kernel } from './kernel.ts';

/** How the items of a batch become a request, and what follows from its reply. */
export interface BatchKind<Item, Reply, Result> {
  /** The request must refer to `items` itself, which grows until the step ends. */
  requestOf(items: readonly Item[]): { readonly op: string };
  /** @param reply undefined if the store has failed */
  settle(items: readonly Item[], reply: Reply | undefined): Result | Task<Result>;
}

interface Batch<Item, Result> {
  readonly items: Item[];
  readonly request: object;
  readonly waiters: (readonly [done: (result: Result) => void, failed: () => void])[];
}

export class BatchedRequests<Item, Reply, Result = void> {
  readonly #kernel: Kernel;
  readonly #kind: BatchKind<Item, Reply, Result>;
  #last: Batch<Item, Result> | undefined;

  constructor(kernel: Kernel, kind: BatchKind<Item, Reply, Result>) {
    this.#kernel = kernel;
    this.#kind = kind;
  }

  /** Asks the store about some items, and ends when their batch is settled. They stay together in one request.
   *  @param items may become the list of the batch, so the caller must not use it again
   *  @throws StoreFailure if settling does */
  ask(items: Item[]): Task<Result> {
    const kernel = this.#kernel;
    return kernel.until<Result>((done, failed) => {
      const last = this.#last;
      const hasRoom = last !== undefined && last.items.length + items.length <= kernel.sizes.requestAccounts;
      if (!hasRoom || !kernel.isLastOfStep(last.request)) return this.#begin(items, [[done, failed]]);
      last.items.push(...items);
      last.waiters.push([done, failed]);
    });
  }

  #begin(items: Item[], waiters: Batch<Item, Result>['waiters']): void {
    const batch = (this.#last = { items, waiters, request: this.#kind.requestOf(items) });
    this.#kernel.run(
      this.#carryOut(batch),
      (result) => waiters.forEach(([done]) => done(result)),
      () => waiters.forEach(([, failed]) => failed()),
    );
  }

  *#carryOut(batch: Batch<Item, Result>): Task<Result> {
    function* ask(): Task<Reply> {
      return (yield batch.request as StoreRequest) as Reply;
    }
    const reply = yield* unlessFailed(ask());
    if (this.#last === batch) this.#last = undefined;
    const result = this.#kind.settle(batch.items, reply);
    return isTask(result) ? yield* result : result;
  }
}
