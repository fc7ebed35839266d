/** Brings the accounts of one domain to another in PostgreSQL. Nearly every row has to pass through this process for
 *  that, so they pass through a temporary SQLite file, where the rules are written once (../sqlite/move.ts), and come
 *  back in one transaction. @module */
import { DatabaseSync } from 'node:sqlite';
import { move } from '../sqlite/move.ts';
import type { Moved } from '../sqlite/move.ts';
import { migrate } from '../sqlite/schema.ts';
import { tablesOf } from '../sqlite/sqlite-tables.ts';
import { copyTables } from '../tables.ts';
import type { PostgresStoreOptions } from './options.ts';
import { postgresTables } from './tables.ts';

/** Moves a domain in a PostgreSQL database.
 *  @param isTrial says how much it would be, and changes nothing
 *  @throws (rejects) when somebody has the database, or an account or a room is there already
 *  @internal */
export async function moveInPostgres(
  options: PostgresStoreOptions,
  from: string,
  to: string,
  isTrial: boolean,
): Promise<Moved> {
  const kept = await postgresTables(options, { mustExist: true });
  // A file without a name, which goes with the process however that ends.
  const database = new DatabaseSync('');
  try {
    migrate(database);
    const draft = tablesOf(database);
    await copyTables(kept, draft);
    const moved = move(database, from, to);
    if (!isTrial && moved.accounts + moved.rooms > 0) await copyTables(draft, kept);
    return moved;
  } finally {
    database.close();
    await kept.close();
  }
}
