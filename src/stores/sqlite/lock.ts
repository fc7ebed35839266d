/** An exclusive lock that SQLite holds on a file that stays empty. It ends when it is closed, or with its process.
 *  @module */
import { DatabaseSync } from 'node:sqlite';
import { busy, codeOf, createPrivately } from './sqlite-database.ts';

/** @internal */
export type Lock = Pick<DatabaseSync, 'close'>;

/** Takes the lock of a file, which is made where it is missing, without waiting.
 *  @returns undefined if somebody else has it
 *  @internal */
export function tryLock(file: string): Lock | undefined {
  createPrivately(file);
  const lock = new DatabaseSync(file, { timeout: 0 });
  try {
    // The file is never written, so it needs no journal.
    lock.exec('PRAGMA journal_mode = MEMORY; BEGIN IMMEDIATE');
    return lock;
  } catch (error) {
    lock.close();
    // Deno's errors have no code of SQLite.
    if (codeOf(error) === busy || (error as Error).message === 'database is locked') return undefined;
    throw error;
  }
}
