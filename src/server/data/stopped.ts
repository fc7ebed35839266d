/** The store of a server that is stopped, for the commands that import and export accounts. @module */
import { existsSync } from 'node:fs';
import type { Store } from '../../core/store/store.ts';
import type { Log } from '../../runtime/log.ts';
import { isOwned } from '../../stores/sqlite/owner.ts';
import { databaseFile } from '../../stores/sqlite/sqlite-database.ts';
import { sqliteTables } from '../../stores/sqlite/sqlite-tables.ts';
import type { Tables } from '../../stores/tables.ts';
import type { Config } from '../../config/config.ts';
import { explainStore } from './server-error.ts';
import { openStore } from './store.ts';

/** What goes wrong is said in the command's outcome. */
const silent: Log = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };

/** Whether there is a store to open; a database counts as one. */
export const hasStore = ({ data, store }: Config): boolean => store.url !== undefined || existsSync(databaseFile(data));

/** Opens the store, and creates it if there is none.
 *  @throws (rejects) when the store can't be read, or a server has it */
export const openStopped = (config: Config): Promise<Store> => openStore(config, silent);

/** Opens the store as tables.
 *  @throws (rejects) as {@link openStopped} does */
export async function openTables({ data, store }: Config): Promise<Tables> {
  if (store.url === undefined) return sqliteTables(data);
  // Loaded only here: these modules bring the PostgreSQL driver with them.
  const { databaseOptions } = await import('./postgres.ts');
  const { postgresTables } = await import('../../stores/postgres/tables.ts');
  return postgresTables(await databaseOptions(store.url, store), { mustExist: true });
}

/** Says why the store can't be used. */
export function explainStopped(error: Error, config: Config): string {
  return explainStore(error, config) ?? (isOwned(error) ? `${error.message} Stop the server first.` : error.message);
}
