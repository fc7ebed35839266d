/** Reads the accounts of an embedded store without opening it as a store: nothing is created or migrated. @module */
import { existsSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { versionOf } from './schema.ts';
import { databaseFile, defaultPatienceMs, wait } from './sqlite-database.ts';

/** The addresses of all accounts; none where there is no store yet.
 *  @throws Error when the file is damaged, of a newer schema or of another program
 *  @internal */
export function peekAccounts(directory: string): readonly string[] {
  const file = databaseFile(directory);
  if (!existsSync(file)) return [];
  // A read-only connection would leave the files of the write-ahead log behind.
  const database = new DatabaseSync(file);
  try {
    wait(database, defaultPatienceMs);
    if (versionOf(database) === 0) return [];
    const rows = database.prepare('SELECT jid FROM account').all();
    return rows.map(({ jid }) => String(jid));
  } finally {
    database.close();
  }
}
