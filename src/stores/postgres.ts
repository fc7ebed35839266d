/** PostgreSQL as a store. Not here: all of its work (postgres/), which is loaded with the driver when the first one is
 *  opened. @module */
import { markBuiltIn } from '../core/store/contract.ts';
import type { Store } from '../core/store/store.ts';
import type { PostgresStoreOptions } from './postgres/options.ts';

/** A store in a PostgreSQL database, which it has to itself.
 *  @public */
export interface PostgresStore extends Store {
  /** Settles, with the reason, when the store has ended by itself: another process has taken the database, the database
   *  has lost confirmed writes, or it stayed away while a commit was unanswered. Stop the server then: what it has in
   *  memory may differ from what is stored. Never settles otherwise. */
  readonly failure: Promise<Error>;
}

/** Opens the store in a PostgreSQL database, and makes its tables, in the schema `waystate`, when there are none.
 *  @returns A store whose requests of one turn of the event loop share one transaction, and which connects again when
 *  its connection is lost.
 *  @throws (rejects) Error of one sentence, without the password: the database can't be reached, refuses the user, is
 *  not in UTF-8, is in use by another store, or was written by a newer release.
 *  @public
 *  @example
 *  async function accountsIn(url: string): Promise<readonly string[]> {
 *    const store = await postgresStore({ url, patienceMs: 10_000 });
 *    return store.perform({ op: 'account.list', domain: 'capulet.lit' }).finally(() => store.close());
 *  }
 *  // It takes an address such as postgres://waystate@localhost/waystate.
 *  await accountsIn('./data').catch(() => 'refused'); // 'refused' */
export async function postgresStore(options: PostgresStoreOptions): Promise<PostgresStore> {
  const { GroupedStore } = await import('./postgres/store.ts');
  return markBuiltIn(await GroupedStore.open(options));
}
