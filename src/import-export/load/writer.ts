/** Sends an import's writes to the store many at a time, so that they share commits, but never more than fit into a
 *  few megabytes. The store keeps the order of the requests of each account or room. @module */
import type { Store, StoreRequest } from '../../core/store/store.ts';

const most = { requests: 500, characters: 1_000_000 };

export class Writer {
  /** Undefined in a dry run, which drops all writes. */
  readonly store: Store | undefined;
  #pending: Promise<void>[] = [];
  #characters = 0;
  #failure: { readonly error: unknown } | undefined;

  constructor(store: Store | undefined) {
    this.store = store;
  }

  /** Sends a request, and waits only if many are under way.
   *  @param characters the length of the texts in it
   *  @throws (rejects) what the store has failed with, also for an earlier request */
  async write(request: StoreRequest, characters = 0): Promise<void> {
    if (this.store === undefined) return;
    const reply: Promise<unknown> = this.store.perform(request);
    const checked = reply.then((answer) => {
      const refusal = [answer].flat().find((each) => each === false || (typeof each === 'string' && each !== 'stored'));
      if (refusal !== undefined) throw new Error(`The store has refused ${request.op} (${String(refusal)}).`);
    });
    this.#pending.push(checked.catch((error: unknown) => void (this.#failure ??= { error })));
    this.#characters += characters;
    if (this.#pending.length >= most.requests || this.#characters >= most.characters) await this.flush();
  }

  /** Waits until all requests so far are durable.
   *  @throws (rejects) as `write` does */
  async flush(): Promise<void> {
    this.#characters = 0;
    await Promise.all(this.#pending.splice(0));
    if (this.#failure !== undefined) throw this.#failure.error;
  }
}
