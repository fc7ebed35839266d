/** `waystate/hub-sqlite`: the store of a hub in a SQLite file. It needs `node:sqlite`.
 *  @module waystate/hub-sqlite */
import { realpathSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import type { StatementSync } from 'node:sqlite';
import type { HubOwnership, HubRoomLogs } from '../../hub/storage/capabilities.ts';
import type { HubStore } from '../../hub/store.ts';
import { thisProcess } from '../postgres/ownership.ts';
import { LogEraser, overwriteDeleted, rewrite } from '../sqlite/erasure.ts';
import { tryLock } from '../sqlite/lock.ts';
import type { Lock } from '../sqlite/lock.ts';
import { createPrivately, defaultPatienceMs, useWriteAheadLog, wait } from '../sqlite/sqlite-database.ts';
import { undo } from '../sqlite/transaction.ts';
import { checkVersion, FencedOut, isWrite, SCHEMA_VERSION } from './database.ts';
import type { Database, Row, Statement } from './database.ts';
import { reserved } from './keys.ts';
import { sqlStore } from './sql-store.ts';

/** The store of a hub in SQLite.
 *  @public */
export interface SqliteHubStore extends Required<HubStore>, HubOwnership, HubRoomLogs {
  /** Finishes the open calls, and closes the file. Call it after the hub has stopped. */
  close(): void;
}

/** The first two tables never change, so a file that has only these opens as it is. */
const FIRST_SCHEMA = `
  CREATE TABLE IF NOT EXISTS states (user TEXT PRIMARY KEY, state TEXT NOT NULL);
  CREATE TABLE IF NOT EXISTS messages (
    position INTEGER PRIMARY KEY, user TEXT NOT NULL, id TEXT NOT NULL, json TEXT NOT NULL, UNIQUE (user, id)
  );
  CREATE TABLE IF NOT EXISTS members (user TEXT NOT NULL, room TEXT NOT NULL, PRIMARY KEY (user, room))`;

const LOG_NUMBERS = `
  ALTER TABLE messages ADD COLUMN number INTEGER;
  CREATE INDEX log_entries ON messages (user, number) WHERE number IS NOT NULL`;

const MESSAGES = 'SELECT id AS key, json AS value, number, position AS place FROM messages WHERE user = ?';
const STATEMENTS: Readonly<Record<Statement[0], string>> = {
  add: `
    INSERT OR IGNORE INTO messages (user, id, json) SELECT * FROM (SELECT ? AS name, ?, ?)
    WHERE (SELECT count(*) FROM messages WHERE user = name) < ?`,
  append: 'INSERT OR IGNORE INTO messages (user, id, json, number) VALUES (?, ?, ?, ?)',
  find: 'SELECT number FROM messages WHERE user = ? AND id = ?',
  remove: 'DELETE FROM messages WHERE user = ? AND id IN (SELECT value FROM json_each(?))',
  trim: 'DELETE FROM messages WHERE user = ? AND number BETWEEN ? AND ?',
  entries: `${MESSAGES} AND number BETWEEN ? AND ?`,
  messages: MESSAGES,
  save: 'INSERT OR REPLACE INTO states (user, state) VALUES (?, ?)',
  state: 'SELECT state AS value FROM states WHERE user = ?',
  deleteState: 'DELETE FROM states WHERE user = ?',
  join: 'INSERT OR IGNORE INTO members (user, room) VALUES (?, ?)',
  leave: 'DELETE FROM members WHERE user = ? AND room = ?',
  members: 'SELECT user AS key, room AS value FROM members',
  heads: `
    SELECT user AS key, state AS value,
      (SELECT max(number) FROM messages WHERE user = states.user AND number IS NOT NULL) AS number
    FROM states, (SELECT ? AS prefix)
    WHERE user >= prefix AND user < substr(prefix, 1, length(prefix) - 1) || char(unicode(substr(prefix, -1)) + 1)`,
};

/** How long the thread of an owner waits for another writer, in milliseconds. Its hub repeats the call. */
const OWNER_PATIENCE_MS = 50;

/** Opens a store for `createHub`, and creates its file if need be. Each change is on disk when its promise resolves.
 *  The calls of one turn of the event loop share a commit, for which the thread waits. Of several hubs on one file,
 *  one is active and the others wait; its lock is the file `FILE-lock`.
 *  @param file a file for this store alone, or `:memory:`
 *  @throws Error if the file can't be opened, is no such store, or has a newer schema
 *  @public
 *  @example
 *  const store = sqliteHubStore(':memory:');
 *  await store.add('romeo', { id: '1', json: '{}' }, 1); // true
 *  store.close(); */
export function sqliteHubStore(file: string): SqliteHubStore {
  if (file !== ':memory:') createPrivately(file);
  const connection = new DatabaseSync(file);
  try {
    migrate(connection);
    eraseEarlierDeletions(connection, file);
    const eraser = file === ':memory:' ? undefined : new LogEraser(connection);
    const database = databaseOf(connection, eraser && `${realpathSync(file)}-lock`, eraser);
    return sqlStore(database, (flush) => {
      void flush();
      void database.release();
      eraser?.stop();
      connection.close();
    });
  } catch (cause) {
    connection.close();
    throw new Error(`${file} can't be the store of a hub: ${(cause as Error).message}`, { cause });
  }
}

function migrate(connection: DatabaseSync): void {
  wait(connection, defaultPatienceMs);
  useWriteAheadLog(connection, defaultPatienceMs);
  overwriteDeleted(connection);
  connection.exec(`PRAGMA synchronous = FULL; PRAGMA fullfsync = ON; ${FIRST_SCHEMA}`);
  const version = (): number => Number(connection.prepare(STATEMENTS.state).get(reserved.version)?.['value'] ?? 1);
  checkVersion(version());
  if (version() === SCHEMA_VERSION) return;
  connection.exec('BEGIN IMMEDIATE');
  // Another first start may have been quicker.
  if (version() === 1) {
    connection.exec(LOG_NUMBERS);
    connection.prepare(STATEMENTS.save).run(reserved.version, String(SCHEMA_VERSION));
  }
  connection.exec('COMMIT');
}

/** A file whose `user_version` is 0 may have deleted text in its free pages. */
function eraseEarlierDeletions(connection: DatabaseSync, file: string): void {
  if (connection.prepare('PRAGMA user_version').get()?.['user_version'] !== 0) return;
  rewrite(connection, file);
  connection.exec('PRAGMA user_version = 1');
}

/** The lock keeps a second owner out. Its file can be deleted, so each transaction also checks the epoch. */
function databaseOf(connection: DatabaseSync, lockFile: string | undefined, eraser?: LogEraser): Database {
  const entries = Object.entries(STATEMENTS).map(([kind, sql]) => [kind, connection.prepare(sql)]);
  const prepared = Object.fromEntries(entries) as Record<Statement[0], StatementSync>;
  const owner = (): { readonly epoch?: string; readonly holder?: string } =>
    JSON.parse(String(prepared.state.get(reserved.owner)?.['value'] ?? '{}')) as object;
  let lock: Lock | undefined;
  return {
    takesLogEntries: true,
    transact(statements, epoch) {
      try {
        const writes = statements.some(isWrite);
        if (writes) eraser?.noteWrite();
        connection.exec(writes ? 'BEGIN IMMEDIATE' : 'BEGIN');
        if (epoch !== undefined && epoch !== owner().epoch) throw new FencedOut();
        const answers = statements.map(([kind, ...values]): Row[] => prepared[kind].all(...values));
        connection.exec('COMMIT');
        return answers;
      } catch (error) {
        undo(connection);
        throw error;
      }
    },
    isRefusal: () => false,
    claim(epoch) {
      const { holder = 'another process' } = owner();
      if (lockFile !== undefined && (lock ??= tryLock(lockFile)) === undefined) return holder;
      wait(connection, OWNER_PATIENCE_MS);
      prepared.save.run(reserved.owner, JSON.stringify({ epoch, holder: thisProcess() }));
      return undefined;
    },
    release() {
      lock?.close();
      lock = undefined;
    },
  };
}
