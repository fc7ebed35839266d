/** Changes of what the store has of an account, one after the other: each reads first, and writes what follows from
 *  that. Accounts don't wait for each other. @module */
import type { BareJid } from '../../machines/vocabulary.ts';
import type { Store } from '../core/store/store.ts';

/** What a store has that several processes share: their changes of one account must wait for each other, too. */
export interface AccountLocks {
  withLock<T>(account: BareJid, change: () => Promise<T>): Promise<T>;
}

/** Has the changes of each account wait for each other.
 *  @example
 *  const queue = new AccountQueue();
 *  await queue.run(account, async () =>
 *    store.perform({
 *      op: 'document.write',
 *      account,
 *      ...key,
 *      xml: next(await store.perform({ op: 'document.read', account, ...key })),
 *    }),
 *  ); */
export class AccountQueue {
  /** The last change of each account that has any under way. */
  readonly #last = new Map<BareJid, Promise<unknown>>();
  readonly #store: Partial<AccountLocks> | undefined;

  constructor(store?: Store & Partial<AccountLocks>) {
    this.#store = store;
  }

  /** Makes a change when those before it are over, whether they have failed or not. */
  async run<T>(account: BareJid, change: () => Promise<T>): Promise<T> {
    const locked = (): Promise<T> => this.#store?.withLock?.(account, change) ?? change();
    const mine = (this.#last.get(account) ?? Promise.resolve()).then(locked, locked);
    this.#last.set(account, mine);
    try {
      return await mine;
    } finally {
      if (this.#last.get(account) === mine) this.#last.delete(account);
    }
  }
}
