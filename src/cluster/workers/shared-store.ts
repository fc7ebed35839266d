/** The one store of all workers: the primary has it, and the requests that a worker makes in one turn of its event loop
 *  travel as one batch. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { FullStore } from '../../core/store/operations.ts';
import type { Store } from '../../core/store/store.ts';
import { AccountQueue, type AccountLocks } from '../../runtime/account-queue.ts';
import type { KeptDomain } from '../../stores/sqlite/domains.ts';
import { errorOf, failureOf, type Call, type Failure } from './channel.ts';

interface Request {
  readonly op: string;
}

/** What a worker asks of the primary's store. */
export interface StoreCalls {
  /** Carries out a batch of requests. Batches are answered in order; `failures` is keyed by the index in the batch. */
  perform(
    batch: readonly Request[],
  ): Promise<{ readonly replies: readonly unknown[]; readonly failures: ReadonlyMap<number, Failure> }>;
  domains(): Promise<readonly KeptDomain[]>;
  /** Settles when no other worker has the account locked. */
  lock(account: BareJid): Promise<void>;
  unlock(account: BareJid): void;
}

/** The store in the primary. */
export class SharedStore {
  readonly #store: Store;
  readonly #domains: StoreCalls['domains'];
  readonly #locks = new AccountQueue();

  constructor(store: Store, domains: StoreCalls['domains']) {
    this.#store = store;
    this.#domains = domains;
  }

  /** Serves one worker. `release` is called after the worker has ended, and settles when all its requests are carried
   *  out. */
  serve(): { readonly calls: StoreCalls; release(): Promise<void> } {
    const held = new Map<BareJid, () => void>();
    let last: Promise<unknown> = Promise.resolve();
    let isGone = false;
    const calls: StoreCalls = {
      perform: (batch) => {
        const outcome = this.#performAll(batch);
        const answer = last.then(() => outcome);
        last = answer;
        return answer;
      },
      domains: this.#domains,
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
      await last;
      for (const unlock of held.values()) unlock();
    };
    return { calls, release };
  }

  async #performAll(batch: readonly Request[]): ReturnType<StoreCalls['perform']> {
    const failures = new Map<number, Failure>();
    const replies = await Promise.all(
      batch.map((request, at) =>
        this.#store.perform(request as never).catch((error: unknown) => void failures.set(at, failureOf(error))),
      ),
    );
    return { replies, failures };
  }
}

interface Pending {
  readonly request: Request;
  readonly resolve: (reply: never) => void;
  readonly reject: (error: unknown) => void;
}

/** Bounds the size of a message, and how long the primary is busy with one worker. */
const batchLimit = 256;

/** The store in a worker. */
export class RemoteStore implements FullStore, AccountLocks {
  readonly keepsArchives = true;
  readonly keepsNodes = true;
  readonly surveysKeys = true;
  readonly keepsRecoveryNotes = true;
  readonly #call: Call<StoreCalls>;
  #waiting: Pending[] = [];
  #last = Promise.resolve();

  constructor(call: Call<StoreCalls>) {
    this.#call = call;
  }

  readonly perform: FullStore['perform'] = (request: Request) =>
    new Promise<never>((resolve, reject) => {
      const length = this.#waiting.push({ request, resolve, reject });
      if (length === 1) setImmediate(() => this.#flush());
      else if (length === batchLimit) this.#flush();
    });

  #flush(): void {
    const batch = this.#waiting;
    if (batch.length === 0) return;
    this.#waiting = [];
    this.#last = this.#call(
      'perform',
      batch.map(({ request }) => request),
    ).then(
      ({ replies, failures }) =>
        batch.forEach(({ resolve, reject }, at) => {
          const failure = failures.get(at);
          if (failure === undefined) resolve(replies[at] as never);
          else reject(errorOf(failure));
        }),
      (error: unknown) => batch.forEach(({ reject }) => reject(error)),
    );
  }

  domains(): Promise<readonly KeptDomain[]> {
    return this.#call('domains');
  }

  async withLock<T>(account: BareJid, change: () => Promise<T>): Promise<T> {
    await this.#call('lock', account);
    return change().finally(() => this.#call('unlock', account));
  }

  /** Sends the last batch. The store itself stays open, for the other workers. */
  close(): Promise<void> {
    this.#flush();
    return this.#last;
  }
}
