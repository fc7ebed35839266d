/** How SQLite keeps a file whole where it can't have a write-ahead log: that needs memory which processes share, and network drives and
 *  folders shared with a virtual machine often have none. Not here: the change to the log (sqlite-database.ts).
 *  Spec: sqlite.org/wal.html, "Use of WAL Without Shared-Memory". @module */
import type { DatabaseSync } from 'node:sqlite';

/** SQLite's primary result codes where the log can't be had. */
const unreachable: ReadonlySet<number> = new Set([10, 14]);

/** Sees to it that the file can be read: one that has come from a better drive may have a log, which is taken away.
 *  @throws Error of SQLite when the file can't be read anyway
 *  @internal */
export function reach(database: DatabaseSync): void {
  const read = (): void => database.exec('SELECT count(*) FROM sqlite_schema');
  try {
    read();
  } catch (error) {
    if (!(error instanceof Error && 'errcode' in error && unreachable.has(Number(error.errcode) & 0xff))) throw error;
    try {
      // For a moment the file is this connection's alone, and then no memory has to be shared.
      for (const change of ['locking_mode = EXCLUSIVE', 'journal_mode = DELETE', 'locking_mode = NORMAL']) database.exec(`PRAGMA ${change}`);
      read();
    } catch {
      throw error;
    }
  }
}

/** How often the disk has to be waited for so that a write is as durable as is asked: without the log it is one degree more.
 *  @internal */
export function synchronousFor(database: DatabaseSync, asked: 'full' | 'normal'): 'extra' | 'full' | 'normal' {
  const isLogged = Object.values(database.prepare('PRAGMA journal_mode').get() ?? {})[0] === 'wal';
  return isLogged ? asked : ({ full: 'extra', normal: 'full' } as const)[asked];
}
