/** Makes chosen requests to the store fail, or holds them back, so that a model can stage a race or a failure exactly.
 *  Spec: src/core/store/store.ts. Not here: a whole disk that stalls or fails (simulator/environment/disk.ts).
 *  @module */
import type { NoteOperations } from '../../src/core/store/shards.ts';
import type { Store, StoreRequest } from '../../src/core/store/store.ts';
import { DiskFailure } from '../simulator/environment/disk.ts';
import type { Perform } from '../simulator/environment/disk.ts';
import { accountsOf } from '../random/world/contents.ts';

type Operation = StoreRequest['op'] | keyof NoteOperations | 'any';

/** Which requests of an operation are meant. */
export interface Choice {
  /** Those of this account or owner; of anybody if it is not given. */
  readonly account?: string;
  /** Only those for which this is true. */
  readonly where?: (request: StoreRequest) => boolean;
  /** How many pass first; none by default. */
  readonly skip?: number;
  /** How many are meant; one by default. */
  readonly count?: number;
}

interface Rule {
  readonly action: 'fail' | 'hold';
  readonly op: Operation;
  readonly account: string | undefined;
  readonly where: Choice['where'];
  skip: number;
  count: number;
}

/** The later requests of an account wait behind one that is held, as the store promises. The world can rest meanwhile.
 *  @example
 *  const { faults } = await new Stage(run).start();
 *  faults.hold('account.read', { account: 'juliet@verona.test' });
 *  await run.rest();
 *  faults.release();
 *  await run.rest(); */
export class StoreFaults {
  /** Every request that has been made to fail, in order. */
  readonly failed: StoreRequest[] = [];
  /** The stores without these faults, in the order of the sites if they are memory stores. Read through these:
   *  `disk.direct` is wrapped, and would wait behind what is held. */
  readonly stores: Store[] = [];
  /** How many messages the store gives at a time, as if they were that long. */
  pageSize = Infinity;
  #rules: Rule[] = [];
  readonly #held: { readonly request: StoreRequest; readonly proceed: (isFailed: boolean) => void }[] = [];

  readonly wrapStore = (store: Store): Store => {
    const lastOf = new Map<string, Promise<unknown>>();
    const perform: Perform = (request) => {
      const queues = accountsOf(request as Parameters<typeof accountsOf>[0]);
      const earlier = queues.map((queue) => lastOf.get(queue) ?? Promise.resolve());
      const answer = Promise.all([this.#isFailed(request, queues), ...earlier]).then(([isFailed]) => {
        if (!isFailed) return this.#perform(store, request);
        this.failed.push(request);
        throw new DiskFailure(`the disk fails at ${request.op}`);
      });
      const settled = answer.catch(() => {});
      for (const queue of queues) lastOf.set(queue, settled);
      return answer;
    };
    this.stores.push(store);
    return { ...store, perform } as Store;
  };

  /** The requests that are held now, without those that wait behind them. */
  get held(): StoreRequest[] {
    return this.#held.map(({ request }) => request);
  }

  /** The next requests of this operation fail, and nothing of them is kept. */
  fail(op: Operation, { account, where, skip = 0, count = 1 }: Choice = {}): void {
    this.#rules.push({ action: 'fail', op, account, where, skip, count });
  }

  /** The next requests of this operation are not carried out before `release`. */
  hold(op: Operation, { account, where, skip = 0, count = 1 }: Choice = {}): void {
    this.#rules.push({ action: 'hold', op, account, where, skip, count });
  }

  /** Lets the held requests go on, also those of a server that has crashed since. Rules that are not used up stay.
   *  @param outcome `fail`: the held requests fail; those behind them are carried out all the same
   *  @param count how many go on, the oldest first */
  release(outcome: 'perform' | 'fail' = 'perform', count = Infinity): void {
    for (const { proceed } of this.#held.splice(0, count)) proceed(outcome === 'fail');
  }

  /** Forgets the rules that are not used up, and lets the held requests go on. */
  heal(): void {
    this.#rules = [];
    this.release();
  }

  async #perform(store: Store, request: StoreRequest): Promise<unknown> {
    const size = this.pageSize;
    if (request.op === 'archive.read') return store.perform({ ...request, limit: Math.min(request.limit, size) });
    if (request.op !== 'inbox.read') return (store.perform as Perform)(request);
    const { messages, upTo } = await store.perform(request);
    return { messages: messages.slice(0, size), upTo: messages.length > size ? messages[size - 1]?.sequence : upTo };
  }

  /** The oldest rule that is not used up decides. */
  async #isFailed(request: StoreRequest, queues: readonly string[]): Promise<boolean> {
    const rule = this.#rules.find(({ op, account, where, count }) => {
      const isOfAccount = account === undefined || queues.includes(account);
      return count > 0 && (op === request.op || op === 'any') && isOfAccount && where?.(request) !== false;
    });
    if (rule === undefined || (rule.skip -= 1) >= 0) return false;
    rule.count -= 1;
    return rule.action === 'fail' || new Promise((proceed) => this.#held.push({ request, proceed }));
  }
}
