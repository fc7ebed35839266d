/** Opens the file of the SQLite store, makes it when there is none, and says plainly why it can't.
 *  Not here: the tables (schema.ts), the thread that does it (sqlite-worker.ts). @module */
import { closeSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { giveToOwnerOfParent, makeDirectory } from '../directory.ts';
import { overwriteDeleted, rewrite } from './erasure.ts';
import { reach, synchronousFor } from './journal.ts';
import { isBeingReplaced } from './replacement.ts';
import { migrate, versionOf } from './schema.ts';

/** How the embedded store is kept.
 *  @public */
export interface SqliteStoreOptions {
  /** Where the file `waystate.db` is, or shall be made. */
  readonly directory: string;
  /** `full`, the default: an answered write outlives a power failure. `normal`: it outlives the end
   *  of the process; a power failure may take the last writes, but leaves no gap before them. */
  readonly synchronous?: 'full' | 'normal';
  /** How long a request waits for another process that holds the file: 5 seconds by default. */
  readonly busyTimeoutMs?: number;
  /** Has the directory to itself, so that no other store that asks for the same can be opened there, be it in this process or another; with
   *  `briefly` others wait, as long as a request would. Those that don't ask can be opened all the same. */
  readonly exclusive?: boolean | 'briefly';
}

/** Messages of many accounts change many pages of the indexes of archives. Of these 8 MB stay in memory, in place of 2, and the log grows to 4000 pages before it
 *  is written back, in place of 1000: a page that changes again and again is written back once. Together that saves a quarter of the processor time. */
const memory = 'PRAGMA cache_size = -8000; PRAGMA wal_autocheckpoint = 4000';

/** A file of an earlier schema may have deleted text in its free pages. */
const firstErasingSchema = 13;

/** How long another process is waited for.
 *  @internal */
export const defaultPatienceMs = 5_000;

/** The file of the store in its directory.
 *  @internal */
export function databaseFile(directory: string): string {
  return join(directory, 'waystate.db');
}

/** Opens the database, of the present schema and ready for statements.
 *  @throws Error with a message that names the file and the reason.
 *  @internal */
export function openDatabase(options: SqliteStoreOptions): DatabaseSync {
  const { directory, synchronous = 'full', busyTimeoutMs = defaultPatienceMs } = options;
  const file = databaseFile(directory);
  let database: DatabaseSync | undefined;
  try {
    makeDirectory(directory, 0o700);
    if (isBeingReplaced(directory)) throw new Error('a restore has not finished; wait for it, or run it again');
    createPrivately(file);
    database = new DatabaseSync(file);
    wait(database, busyTimeoutMs);
    reach(database);
    overwriteDeleted(database);
    // Before the migration, so that a start that is killed does it again.
    const version = versionOf(database);
    if (version > 0 && version < firstErasingSchema) rewrite(database, file);
    migrate(database);
    useWriteAheadLog(database, busyTimeoutMs);
    reach(database);
    // On macOS a plain fsync leaves the data in the drive's cache. Other systems ignore this setting.
    database.exec('PRAGMA fullfsync = ON');
    database.exec(`PRAGMA foreign_keys = ON; PRAGMA synchronous = ${synchronousFor(database, synchronous)}; ${memory}`);
    return database;
  } catch (error) {
    database?.close();
    throw failureOf(directory, error);
  }
}

/** Lets every statement wait for another process. What SQLite can't read as a number it takes for none.
 *  @internal */
export function wait(database: DatabaseSync, forMs: number): void {
  if ((forMs | 0) !== forMs) throw new Error(`busyTimeoutMs is not a whole number of milliseconds: ${forMs}`);
  database.exec(`PRAGMA busy_timeout = ${forMs}`);
}

/** Why the store of a directory can't be opened, with the file's name.
 *  @internal */
export const failureOf = (directory: string, error: unknown): Error => new Error(`cannot open the store ${databaseFile(directory)}: ${reasonOf(error)}`, { cause: error });

/** Makes the file before SQLite would, which makes it readable for everyone. An existing file is not
 *  even opened: to close it would take the locks of this process on it away (POSIX). What root makes belongs to
 *  whom the directory does, or the server could not open it.
 *  @internal */
export function createPrivately(file: string): void {
  try {
    closeSync(openSync(file, 'wx', 0o600));
    giveToOwnerOfParent(file);
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && error.code === 'EEXIST')) throw error;
  }
}

/** With a write-ahead log nobody who reads waits for one who writes. A new file changes to it once and
 *  must be nobody else's for that moment; when it isn't, SQLite may fail at once instead of waiting.
 *  @throws Error of SQLite when the file is still somebody else's after `patienceMs`.
 *  @internal */
export function useWriteAheadLog(database: Pick<DatabaseSync, 'exec'>, patienceMs: number): void {
  const stepMs = 10;
  for (let waitedMs = 0; ; waitedMs += stepMs) {
    try {
      return database.exec('PRAGMA journal_mode = WAL');
    } catch (error) {
      if (codeOf(error) !== busy || waitedMs >= patienceMs) throw error;
      pause(stepMs);
    }
  }
}

/** Holds up this thread.
 *  @internal */
export function pause(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)), 0, 0, ms);
}

/** The primary result code of SQLite that says that somebody else has the file.
 *  @internal */
export const busy = 5;

/** SQLite's primary result codes that an operator can do something about. */
const reasons: ReadonlyMap<number, string> = new Map([
  [busy, 'another process has locked it'],
  [8, 'it is read-only'],
  [13, 'the disk is full'],
  [14, 'this process may not open it, or it is not a file'],
  [26, 'it is not an SQLite database'],
]);

/** An error of SQLite in an operator's words.
 *  @internal */
export function reasonOf(error: unknown): string {
  return reasons.get(codeOf(error)) ?? (error instanceof Error ? error.message : String(error));
}

/** SQLite's primary result code.
 *  @internal */
export function codeOf(error: unknown): number {
  return error instanceof Error && 'errcode' in error ? Number(error.errcode) & 0xff : NaN;
}
