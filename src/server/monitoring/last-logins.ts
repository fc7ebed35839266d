/** Stores the time of each account's last login. The times are gathered and written a second later, so no login waits
 *  for a commit, and a crash loses only the latest ones. Not here: their format (src/core/accounts/last-login.ts).
 *  @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { lastLoginIn, readLastLogin, writeLastLogin } from '../../core/accounts/last-login.ts';
import type { Observer } from '../../core/kernel/observer.ts';
import type { Store } from '../../core/store/store.ts';
import type { Log } from '../../runtime/log.ts';

const delayMs = 1_000;
/** The most writes at a time. After a restart all users log in at once, and their messages need the store too. */
const batchSize = 200;

export class LastLogins {
  readonly #store: Store;
  readonly #log: Log;
  /** The times that the store has not been given yet. */
  readonly #unwritten = new Map<BareJid, number>();
  #timer: NodeJS.Timeout | undefined;
  #writing = Promise.resolve();

  /** What the core has to report to. */
  readonly observer: Observer = {
    onLogin: ({ account, at }) => {
      this.#unwritten.set(account as BareJid, at);
      this.#timer ??= setTimeout(() => void this.flush(), delayMs).unref();
    },
    // Whoever takes the name must not get the login.
    onRemoval: ({ account, outcome }) => void (outcome === 'removed' && this.#unwritten.delete(account as BareJid)),
  };

  constructor(store: Store, log: Log) {
    this.#store = store;
    this.#log = log;
  }

  /** @returns milliseconds since the epoch; undefined when no login is known */
  async read(account: BareJid): Promise<number | undefined> {
    return this.#unwritten.get(account) ?? lastLoginIn(await this.#store.perform(readLastLogin(account)));
  }

  /** Writes the times that have been gathered. It never rejects. */
  flush(): Promise<void> {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    return (this.#writing = this.#writing.then(() => this.#writeAll()));
  }

  async #writeAll(): Promise<void> {
    const accounts = [...this.#unwritten.keys()];
    for (let from = 0; from < accounts.length; from += batchSize)
      await Promise.all(accounts.slice(from, from + batchSize).map((account) => this.#write(account)));
  }

  async #write(account: BareJid): Promise<void> {
    const at = this.#unwritten.get(account);
    if (at === undefined) return;
    this.#unwritten.delete(account);
    try {
      await this.#store.perform(writeLastLogin(account, at));
    } catch (error) {
      this.#log.debug({ err: error, account }, 'the time of a login could not be stored');
    }
  }
}
