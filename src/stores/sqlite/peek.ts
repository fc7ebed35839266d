/** Reads a summary of an embedded store without opening it as a store: nothing is created or migrated. @module */
import { existsSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { noStore, type StoreSummary } from '../tables.ts';
import { versionOf } from './schema.ts';
import { databaseFile, defaultPatienceMs, wait } from './sqlite-database.ts';
import { originIn } from './sqlite-origin.ts';

/** The accounts and the origin of the store in a data directory.
 *  @throws Error when the file is damaged, of a newer schema or of another program
 *  @internal */
export function peekSqlite(directory: string): StoreSummary {
  const file = databaseFile(directory);
  if (!existsSync(file)) return noStore;
  // A read-only connection would leave the files of the write-ahead log behind.
  const database = new DatabaseSync(file);
  try {
    wait(database, defaultPatienceMs);
    if (versionOf(database) === 0) return noStore;
    const rows = database.prepare('SELECT jid FROM account').all();
    return { accounts: rows.map(({ jid }) => String(jid)), origin: originIn(database) };
  } finally {
    database.close();
  }
}
