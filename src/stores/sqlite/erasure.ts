/** Keeps deleted text out of a SQLite file and its write-ahead log. SQLite by itself only marks the space as free, and
 *  the log has earlier versions of pages until they happen to be overwritten. Spec: sqlite.org/pragma.html,
 *  "secure_delete" and "wal_checkpoint". @module */
import type { DatabaseSync } from 'node:sqlite';

/** How long after a write the log is emptied, in milliseconds.
 *  @internal */
export const logLifeMs = 3_000;

/** Has a connection overwrite what it deletes with zeros.
 *  @internal */
export const overwriteDeleted = (database: DatabaseSync): void => database.exec('PRAGMA secure_delete = ON');

/** Writes a file anew, for what was deleted from it without being overwritten. A kill leaves the file as it was. A
 *  failure, such as a full disk, is only a warning: the data is whole, and its users need it.
 *  @internal */
export function rewrite(database: DatabaseSync, file: string): void {
  try {
    database.exec('VACUUM');
    emptyLog(database);
  } catch (error) {
    const advice = 'To remove it, make a backup and restore that.';
    process.emitWarning(`${file} may keep deleted text (${String(error)}). ${advice}`);
  }
}

/** Writes the log back, and cuts it to nothing. It doesn't wait for another process, such as a backup.
 *  @returns whether the log is empty */
function emptyLog(database: DatabaseSync): boolean {
  const patienceMs = Number(database.prepare('PRAGMA busy_timeout').get()?.['timeout']);
  database.exec('PRAGMA busy_timeout = 0');
  try {
    return database.prepare('PRAGMA wal_checkpoint(TRUNCATE)').get()?.['busy'] === 0;
  } finally {
    database.exec(`PRAGMA busy_timeout = ${patienceMs}`);
  }
}

/** Empties the log of a connection soon after each write, since nearly every write replaces or deletes something.
 *  @internal */
export class LogEraser {
  readonly #database: DatabaseSync;
  #timer: NodeJS.Timeout | undefined;

  /** A process that was killed has left its log. */
  constructor(database: DatabaseSync) {
    this.#database = database;
    this.noteWrite();
  }

  noteWrite(): void {
    this.#timer ??= setTimeout(() => this.#erase(), logLifeMs).unref();
  }

  stop(): void {
    clearTimeout(this.#timer);
  }

  #erase(): void {
    this.#timer = undefined;
    try {
      if (!emptyLog(this.#database)) this.noteWrite();
    } catch {
      // The writes of users report what is wrong with the disk.
      this.noteWrite();
    }
  }
}
