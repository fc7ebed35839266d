/** The SQLite store as rows. Not here: what is done with them (tables.ts). @module */
import type { DatabaseSync } from 'node:sqlite';
import { asideMigration } from '../aside-migration.ts';
import { own } from './owner.ts';
import { openDatabase } from './sqlite-database.ts';
import { anyRow, pageRows, tables } from '../tables.ts';
import type { Row, Tables } from '../tables.ts';

/** The tables in a data directory, which are made where there are none.
 *  @throws Error when somebody has the directory, or the store can't be opened
 *  @internal */
export function sqliteTables(directory: string): Tables {
  const unlock = own({ directory, exclusive: true });
  let database: DatabaseSync | undefined;
  try {
    database = openDatabase({ directory });
    return tablesOf(database, unlock);
  } catch (error) {
    database?.close();
    unlock();
    throw error;
  }
}

/** The tables of an open database, which is closed with them.
 *  @internal */
export function tablesOf(database: DatabaseSync, unlock = (): void => {}): Tables {
  database.exec('BEGIN IMMEDIATE');
  return {
    isEmpty: async () => database.prepare(anyRow).get() === undefined,
    *read(table) {
      const reading = database.prepare(`SELECT * FROM ${table}`);
      const page: Row[] = [];
      for (const row of reading.iterate()) if (page.push(row as Row) === pageRows) yield page.splice(0);
      if (page.length > 0) yield page;
    },
    clear: async () => tables.toReversed().forEach((table) => database.exec(`DELETE FROM ${table}`)),
    write: async (table, rows) => insertRows(database, table, rows),
    commit: async () => database.exec('COMMIT'),
    async close() {
      database.close();
      unlock();
    },
  };
}

function insertRows(database: DatabaseSync, table: string, rows: readonly Row[]): void {
  const columns = Object.keys(rows[0] ?? {});
  const insert = database.prepare(`INSERT INTO ${table} (${columns.join()}) VALUES (${columns.map(() => '?').join()})`);
  for (const row of rows) insert.run(...Object.values(row));
}

/** Completes the copy of a store that has the table `aside`, as its migration would.
 *  @internal */
export async function copyAside(pages: AsyncIterable<readonly Row[]>, database: DatabaseSync): Promise<void> {
  database.exec(`
    BEGIN IMMEDIATE;
    CREATE TABLE aside (account INTEGER, sequence INTEGER, at INTEGER, had TEXT, PRIMARY KEY (account, sequence))`);
  for await (const rows of pages) insertRows(database, 'aside', rows);
  database.exec(`${asideMigration('sqlite')} COMMIT`);
}
