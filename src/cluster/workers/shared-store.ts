/** The one store of all workers: the primary has it, and the requests that a worker makes in one turn of its event loop
 *  travel as one batch. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { markBuiltIn } from '../../core/store/contract.ts';
import type { Store, StoreRequest } from '../../core/store/store.ts';
import { AccountQueue, type AccountLocks } from '../../runtime/account-queue.ts';
import { packOutcome, packRequest, unpackOutcome, unpackRequest } from '../../stores/packed.ts';
import type { PackedOutcome, PackedRequest } from '../../stores/packed.ts';
import type { KeptDomain } from '../../stores/sqlite/domains.ts';
import { errorOf, failureOf, type Call, type Failure, type Tell } from './channel.ts';

/** What a worker asks of the primary's store. */
export interface StoreCalls {
  /** Begins a batch of requests, which have the numbers from `first` on. Their outcomes come by `settle`. */
  perform(first: number, batch: readonly PackedRequest[]): void;
  domains(): Promise<readonly KeptDomain[]>;
  /** Why the store can't write at the moment; undefined while it can. */
  problem(): Promise<string | undefined>;
  /** Settles when no other worker has the account locked. */
  lock(account: BareJid): Promise<void>;
  unlock(account: BareJid): void;
}

/** What the primary tells a worker's store. */
export interface OutcomeCalls {
  /** The outcomes of requests, in the order in which the store has answered: none waits for the rest of its batch. */
  settle(numbers: readonly number[], outcomes: readonly PackedOutcome<Failure>[]): void;
}

/** The store in the primary. */
export class SharedStore {
  readonly #store: Store & Partial<Pick<StoreCalls, 'problem'>>;
  readonly #domains: StoreCalls['domains'];
  readonly #locks = new AccountQueue();

  constructor(store: Store, domains: StoreCalls['domains']) {
    this.#store = store;
    this.#domains = domains;
  }

  /** Serves one worker. `release` is called after the worker has ended, and settles when all its requests are carried
   *  out. */
  serve(tell: Tell<OutcomeCalls>): { readonly calls: StoreCalls; release(): Promise<void> } {
    const held = new Map<BareJid, () => void>();
    const requests = new WorkerRequests(this.#store, tell);
    let isGone = false;
    const calls: StoreCalls = {
      perform: (first, batch) => batch.forEach((packed, at) => requests.begin(first + at, unpackRequest(packed))),
      domains: this.#domains,
      problem: async () => this.#store.problem?.(),
      lock: (account) =>
        new Promise(
          (granted) =>
            void this.#locks.run(account, async () => {
              granted();
              if (!isGone) await new Promise<void>((unlock) => held.set(account, unlock));
            }),
        ),
      unlock(account) {
        held.get(account)?.();
        held.delete(account);
      },
    };
    const release = async (): Promise<void> => {
      isGone = true;
      await requests.finished();
      for (const unlock of held.values()) unlock();
    };
    return { calls, release };
  }
}

/** Counts the requests that have no outcome yet. */
class Unsettled {
  #count = 0;
  #none: PromiseWithResolvers<void> | undefined;

  add(change: number): void {
    if ((this.#count += change) > 0) return;
    this.#none?.resolve();
    this.#none = undefined;
  }

  /** Settles when there is none. */
  async none(): Promise<void> {
    if (this.#count > 0) await (this.#none ??= Promise.withResolvers()).promise;
  }
}

/** The requests of one worker in the primary. The outcomes of one turn of the event loop travel together. */
class WorkerRequests {
  readonly #store: Store;
  readonly #tell: Tell<OutcomeCalls>;
  readonly #unsettled = new Unsettled();
  #numbers: number[] = [];
  #outcomes: PackedOutcome<Failure>[] = [];

  constructor(store: Store, tell: Tell<OutcomeCalls>) {
    this.#store = store;
    this.#tell = tell;
  }

  begin(number: number, request: StoreRequest): void {
    this.#unsettled.add(1);
    this.#store.perform(request).then(
      (reply) => this.#settle(number, packOutcome(request, { reply })),
      (error: unknown) => this.#settle(number, { error: failureOf(error) }),
    );
  }

  finished(): Promise<void> {
    return this.#unsettled.none();
  }

  #settle(number: number, outcome: PackedOutcome<Failure>): void {
    this.#outcomes.push(outcome);
    if (this.#numbers.push(number) === 1) setImmediate(() => this.#flush());
  }

  #flush(): void {
    const [numbers, outcomes] = [this.#numbers, this.#outcomes];
    [this.#numbers, this.#outcomes] = [[], []];
    this.#tell('settle', numbers, outcomes);
    this.#unsettled.add(-numbers.length);
  }
}

interface Pending {
  readonly resolve: (reply: never) => void;
  readonly reject: (error: unknown) => void;
}

/** Bounds the size of a message, and how long the primary is busy with one worker. */
const batchLimit = 256;

/** The store in a worker. */
export class RemoteStore implements Store, AccountLocks {
  readonly #call: Call<StoreCalls>;
  readonly #tell: Tell<StoreCalls>;
  readonly #pending = new Map<number, Pending>();
  readonly #unsettled = new Unsettled();
  #waiting: PackedRequest[] = [];
  /** How many requests there have been. */
  #numbers = 0;

  constructor(call: Call<StoreCalls>, tell: Tell<StoreCalls>) {
    this.#call = call;
    this.#tell = tell;
    markBuiltIn(this);
  }

  readonly perform: Store['perform'] = (request) =>
    new Promise<never>((resolve, reject) => {
      const length = this.#waiting.push(packRequest(request as unknown as StoreRequest));
      this.#pending.set(this.#numbers++, { resolve, reject });
      this.#unsettled.add(1);
      if (length === 1) setImmediate(() => this.#flush());
      else if (length === batchLimit) this.#flush();
    });

  readonly settle: OutcomeCalls['settle'] = (numbers, outcomes) => {
    numbers.forEach((number, at) => {
      const pending = this.#pending.get(number);
      const outcome = unpackOutcome(outcomes[at] as PackedOutcome<Failure>);
      this.#pending.delete(number);
      if ('reply' in outcome) pending?.resolve(outcome.reply as never);
      else pending?.reject(errorOf(outcome.error));
    });
    this.#unsettled.add(-numbers.length);
  };

  #flush(): void {
    const batch = this.#waiting;
    if (batch.length === 0) return;
    this.#waiting = [];
    const first = this.#numbers - batch.length;
    try {
      this.#tell('perform', first, batch);
    } catch (error) {
      // Only what is not plain data can't be sent, which the types exclude.
      this.settle(
        batch.map((_, at) => first + at),
        batch.map(() => ({ error: failureOf(error) })),
      );
    }
  }

  domains(): Promise<readonly KeptDomain[]> {
    return this.#call('domains');
  }

  problem(): Promise<string | undefined> {
    return this.#call('problem');
  }

  async withLock<T>(account: BareJid, change: () => Promise<T>): Promise<T> {
    await this.#call('lock', account);
    return change().finally(() => this.#call('unlock', account));
  }

  /** Sends the last batch. The store itself stays open, for the other workers. */
  close(): Promise<void> {
    this.#flush();
    return this.#unsettled.none();
  }
}
