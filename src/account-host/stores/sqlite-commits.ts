/** When the changes of `sqliteAccountsStore` are committed: those of one turn of the event loop together. A change
 *  is answered only when it is durable. @module */
import type { SqliteDriver } from './sqlite-driver.ts';

interface Waiting {
  change(): unknown;
  done(result: unknown): void;
  fail(error: unknown): void;
}

/** Runs a function behind the input that is ready now. Not every runtime has `setImmediate`. */
const afterThisTurn = (run: () => void): unknown =>
  ((globalThis as { setImmediate?: (run: () => void) => unknown }).setImmediate ?? setTimeout)(run);

export class Commits {
  readonly #driver: SqliteDriver;
  /** By user. */
  readonly #waiting = new Map<string, Waiting>();

  constructor(driver: SqliteDriver) {
    this.#driver = driver;
  }

  /** @param change may be run again after a rollback, so it writes only to the database */
  write<Result>(user: string, change: () => Result): Result | Promise<Result> {
    this.settle(user);
    if (this.#driver.sharesCommits) return this.#driver.transaction(change);
    if (this.#waiting.size === 0) afterThisTurn(() => this.settle());
    return new Promise((resolve, fail) => {
      this.#waiting.set(user, { change, done: (result) => resolve(result as Result), fail });
    });
  }

  /** Commits what waits, so that the next call sees it.
   *  @param user only if a change of hers is among it */
  settle(user?: string): void {
    if (user === undefined ? this.#waiting.size === 0 : !this.#waiting.has(user)) return;
    const batch = [...this.#waiting.values()];
    this.#waiting.clear();
    this.#commit(batch);
  }

  #commit(batch: readonly Waiting[]): void {
    let hasBegun = false;
    let results: unknown[];
    try {
      results = this.#driver.transaction(() => ((hasBegun = true), batch.map(({ change }) => change())));
    } catch (error) {
      // One user's change must not fail another's. But each would wait anew for a database that is locked.
      for (const each of batch)
        if (hasBegun && batch.length > 1) this.#commit([each]);
        else each.fail(error);
      return;
    }
    for (const [index, { done }] of batch.entries()) done(results[index]);
  }
}
