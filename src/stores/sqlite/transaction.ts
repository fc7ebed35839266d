/** Rolls back in SQLite. SQLite may have ended the transaction by itself, as it does when the disk is full.
 *  @module */
import type { DatabaseSync } from 'node:sqlite';

/** Undoes the open transaction, or what it has done since a savepoint.
 *  @returns false when there is none
 *  @internal */
export function undo(database: DatabaseSync, savepoint?: string): boolean {
  if (!database.isTransaction) return false;
  database.exec(savepoint === undefined ? 'ROLLBACK' : `ROLLBACK TO ${savepoint}`);
  return true;
}
