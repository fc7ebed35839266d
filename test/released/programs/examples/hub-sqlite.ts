/** The store of a hub in SQLite. Each change is on disk when its promise resolves. @module */
import { DatabaseSync } from 'node:sqlite';
import type { HubStore } from 'waystate/machines';

export function sqliteStore(file: string): HubStore {
  const database = new DatabaseSync(file);
  database.exec(`
    PRAGMA journal_mode = WAL;
    PRAGMA synchronous = FULL;
    CREATE TABLE IF NOT EXISTS states (user TEXT PRIMARY KEY, state TEXT NOT NULL);
    CREATE TABLE IF NOT EXISTS messages (
      position INTEGER PRIMARY KEY, user TEXT NOT NULL, id TEXT NOT NULL, json TEXT NOT NULL, UNIQUE (user, id)
    )`);
  const count = database.prepare('SELECT count(*) AS waiting FROM messages WHERE user = ?');
  const insert = database.prepare('INSERT OR IGNORE INTO messages (user, id, json) VALUES (?, ?, ?)');
  const remove = database.prepare('DELETE FROM messages WHERE user = ? AND id IN (SELECT value FROM json_each(?))');
  const list = database.prepare('SELECT id, json FROM messages WHERE user = ? ORDER BY position');
  const save = database.prepare('INSERT OR REPLACE INTO states (user, state) VALUES (?, ?)');
  const read = database.prepare('SELECT state FROM states WHERE user = ?');
  return {
    add(user, { id, json }, limit) {
      const hasRoom = Number(count.get(user)?.['waiting']) < limit;
      if (hasRoom) insert.run(user, id, json);
      return Promise.resolve(hasRoom);
    },
    remove: (user, ids) => Promise.resolve(void remove.run(user, JSON.stringify(ids))),
    save: (user, state) => Promise.resolve(void save.run(user, state)),
    load: (user) =>
      Promise.resolve({
        state: read.get(user)?.['state'] as string | undefined,
        messages: list.all(user).map(({ id, json }) => ({ id: String(id), json: String(json) })),
      }),
  };
}
