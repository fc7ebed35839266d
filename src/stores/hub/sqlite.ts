/** `waystate/hub-sqlite`: the store of a hub in a SQLite file. It needs `node:sqlite`.
 *  @module waystate/hub-sqlite */
import { closeSync, openSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { setImmediate } from 'node:timers';
import type { HubStore } from '../../../machines/hub/store.ts';
import { undo } from '../sqlite/transaction.ts';
import { keyOf, textOf } from './keys.ts';

/** The store of a hub in SQLite.
 *  @public */
export interface SqliteHubStore extends Required<HubStore> {
  /** Finishes the open calls, and closes the file. Call it after the hub has stopped. */
  close(): void;
}

/** The first two tables are those of the example in release 0.3.0, whose files open as they are. */
const SCHEMA = `
  PRAGMA busy_timeout = 5000;
  PRAGMA journal_mode = WAL;
  PRAGMA synchronous = FULL;
  PRAGMA fullfsync = ON;
  CREATE TABLE IF NOT EXISTS states (user TEXT PRIMARY KEY, state TEXT NOT NULL);
  CREATE TABLE IF NOT EXISTS messages (
    position INTEGER PRIMARY KEY, user TEXT NOT NULL, id TEXT NOT NULL, json TEXT NOT NULL, UNIQUE (user, id)
  );
  CREATE TABLE IF NOT EXISTS members (user TEXT NOT NULL, room TEXT NOT NULL, PRIMARY KEY (user, room))`;

interface Call {
  readonly work: () => unknown;
  readonly resolve: (result: never) => void;
  readonly reject: (error: unknown) => void;
}

/** Opens a store for `createHub`, and creates its file if need be. Each change is on disk when its promise resolves.
 *  The calls of one turn of the event loop share a commit, for which the thread waits.
 *  @param file a file for this store alone, or `:memory:`
 *  @throws Error if the file can't be opened, or is no such store
 *  @public
 *  @example
 *  const store = sqliteHubStore(':memory:');
 *  await store.add('romeo', { id: '1', json: '{}' }, 1); // true
 *  store.close(); */
export function sqliteHubStore(file: string): SqliteHubStore {
  // SQLite would make the messages readable for all users of the machine.
  if (file !== ':memory:') closeSync(openSync(file, 'a', 0o600));
  const database = new DatabaseSync(file);
  const sql = prepare(database, file);
  let calls: Call[] = [];

  function commit(): void {
    const batch = calls;
    calls = [];
    if (batch.length === 0) return;
    try {
      database.exec('BEGIN IMMEDIATE');
      const results = batch.map(({ work }) => work());
      database.exec('COMMIT');
      batch.forEach(({ resolve }, index) => resolve(results[index] as never));
    } catch (error) {
      undo(database);
      for (const { reject } of batch) reject(error);
    }
  }

  const run = <Result>(work: () => Result): Promise<Result> =>
    new Promise((resolve, reject) => calls.push({ work, resolve, reject }) === 1 && setImmediate(commit));

  return {
    add: (user, { id, json }, limit) =>
      run(() => {
        const key = { user: keyOf(user), id: keyOf(id) };
        return sql.add.run({ ...key, json, limit }).changes > 0 || sql.find.get(key) !== undefined;
      }),
    remove: (user, ids) => run(() => ids.forEach((id) => sql.remove.run(keyOf(user), keyOf(id)))),
    save: (user, state) => run(() => void sql.save.run(keyOf(user), state)),
    load: (user) =>
      run(() => ({
        state: sql.state.get(keyOf(user))?.['state'] as string | undefined,
        messages: sql.messages.all(keyOf(user)).map(({ id, json }) => ({ id: textOf(id), json: String(json) })),
      })),
    deleteState: (user) => run(() => void sql.deleteState.run(keyOf(user))),
    setMember: (user, room, isMember) => run(() => void sql[isMember ? 'join' : 'leave'].run(keyOf(user), keyOf(room))),
    members: () => run(() => sql.members.all().map(({ user, room }) => [textOf(user), textOf(room)] as const)),
    close() {
      commit();
      database.close();
    },
  };
}

function prepare(database: DatabaseSync, file: string) {
  try {
    database.exec(SCHEMA);
    return {
      add: database.prepare(`
        INSERT OR IGNORE INTO messages (user, id, json)
        SELECT :user, :id, :json WHERE (SELECT count(*) FROM messages WHERE user = :user) < :limit`),
      find: database.prepare('SELECT 1 FROM messages WHERE user = :user AND id = :id'),
      remove: database.prepare('DELETE FROM messages WHERE user = ? AND id = ?'),
      messages: database.prepare('SELECT id, json FROM messages WHERE user = ? ORDER BY position'),
      save: database.prepare('INSERT OR REPLACE INTO states (user, state) VALUES (?, ?)'),
      state: database.prepare('SELECT state FROM states WHERE user = ?'),
      deleteState: database.prepare('DELETE FROM states WHERE user = ?'),
      join: database.prepare('INSERT OR IGNORE INTO members (user, room) VALUES (?, ?)'),
      leave: database.prepare('DELETE FROM members WHERE user = ? AND room = ?'),
      members: database.prepare('SELECT user, room FROM members'),
    };
  } catch (cause) {
    database.close();
    throw new Error(`${file} can't be the store of a hub: ${(cause as Error).message}`, { cause });
  }
}
