/** The store of `createAccounts` in the embedder's SQLite database. Each change is one transaction. @module */
import type { AccountsRecord, AccountsStore } from '../api.ts';
import { settingsOf, takenOf } from './options.ts';
import type { SqlAccountsStoreOptions } from './options.ts';

/** An open database, as `node:sqlite` and `bun:sqlite` give it. */
export interface SqliteConnection {
  exec(sql: string): unknown;
  prepare(sql: string): {
    run(...values: (string | number | null)[]): unknown;
    all(...values: (string | number | null)[]): unknown[];
  };
}

interface Row {
  readonly sequence: number;
  readonly message: string;
  readonly had: string | null;
}

/** A store for `createAccounts` in your SQLite database. It creates two tables if they are missing, and answers at
 *  once. It changes no pragma, and its writes fail while you have a transaction open on the same connection.
 *  @throws TypeError for what is not a database; RangeError for a bad option; and what the database throws
 *  @example
 *  const { DatabaseSync } = process.getBuiltinModule('node:sqlite');
 *  const store = sqliteAccountsStore<string>(new DatabaseSync(':memory:'));
 *  await store.append('juliet', [{ message: 'Good night' }]); // [true] */
export function sqliteAccountsStore<Message>(
  database: SqliteConnection,
  options: SqlAccountsStoreOptions = {},
): AccountsStore<Message> {
  if (typeof database?.prepare !== 'function') throw new TypeError('sqliteAccountsStore needs an open database.');
  const { limit, asideLimit, asideMs, clock, tablePrefix } = settingsOf(options);
  const statements = prepare(database, tablePrefix);
  return {
    append: (user, messages, { ignoresLimit = false } = {}) =>
      transaction(database, () => {
        const room = ignoresLimit ? Infinity : limit - (statements.count.all(user)[0] as { count: number }).count;
        const taken = takenOf(messages, room);
        for (const { message, had } of messages.filter((_, index) => taken[index])) {
          const aside = had ? [JSON.stringify(had), clock.now() + asideMs] : [null, null];
          statements.insert.run(user, JSON.stringify(message), ...aside);
        }
        if (messages.some(({ had }) => had)) statements.trim.run(user, asideLimit);
        return taken;
      }),
    load: (user, after, count) =>
      (statements.load.all(user, after, clock.now(), count) as Row[]).map(({ sequence, message, had }) => {
        return { sequence, message: JSON.parse(message), had: had === null ? undefined : JSON.parse(had) };
      }),
    delete: (user, ranges) =>
      transaction(database, () => {
        for (const { after, upTo } of ranges) statements.delete.run(user, after, upTo);
      }),
    setAside: (user, ranges, resource) =>
      transaction(database, () => {
        for (const { after, upTo } of ranges) statements.setAside.run(resource, user, after, upTo, resource);
        statements.trim.run(user, asideLimit);
      }),
    save: (user, records) =>
      transaction(database, () => {
        for (const { key, text } of records) {
          if (text === undefined) statements.forget.run(user, key);
          else statements.save.run(user, key, text);
        }
      }),
    restore() {
      // `load` only passes over expired messages, since it must work while writes fail.
      statements.expire.run(clock.now());
      return statements.restore.all() as AccountsRecord[];
    },
  };
}

function prepare(database: SqliteConnection, prefix: string) {
  const [stored, saved] = [`${prefix}stored`, `${prefix}saved`];
  // Without AUTOINCREMENT, SQLite would use the sequences of deleted messages again.
  database.exec(`
    CREATE TABLE IF NOT EXISTS ${stored} (sequence INTEGER PRIMARY KEY AUTOINCREMENT, user, message, had, expires);
    CREATE INDEX IF NOT EXISTS ${prefix}of_user ON ${stored} (user);
    CREATE TABLE IF NOT EXISTS ${saved} (user, key, text, PRIMARY KEY (user, key))`);
  const within = 'user = ? AND sequence > ? AND sequence <= ?';
  return {
    count: database.prepare(`SELECT count(*) AS count FROM ${stored} WHERE user = ? AND had IS NULL`),
    insert: database.prepare(`INSERT INTO ${stored} VALUES (NULL, ?, ?, ?, ?)`),
    trim: database.prepare(`DELETE FROM ${stored} WHERE sequence IN
      (SELECT sequence FROM ${stored} WHERE user = ? AND had IS NOT NULL ORDER BY sequence DESC LIMIT -1 OFFSET ?)`),
    load: database.prepare(`SELECT sequence, message, had FROM ${stored}
      WHERE user = ? AND sequence > ? AND (expires IS NULL OR expires > ?) ORDER BY sequence LIMIT ?`),
    delete: database.prepare(`DELETE FROM ${stored} WHERE ${within}`),
    setAside: database.prepare(`UPDATE ${stored} SET had = json_insert(coalesce(had, '[]'), '$[#]', ?)
      WHERE ${within} AND ? NOT IN (SELECT value FROM json_each(had))`),
    expire: database.prepare(`DELETE FROM ${stored} WHERE expires <= ?`),
    save: database.prepare(`REPLACE INTO ${saved} VALUES (?, ?, ?)`),
    forget: database.prepare(`DELETE FROM ${saved} WHERE user = ? AND key = ?`),
    restore: database.prepare(`SELECT user, key, text FROM ${saved}`),
  };
}

function transaction<Result>(database: SqliteConnection, change: () => Result): Result {
  database.exec('BEGIN IMMEDIATE');
  try {
    const result = change();
    database.exec('COMMIT');
    return result;
  } catch (error) {
    try {
      database.exec('ROLLBACK');
    } catch {
      // After some errors, such as a full disk, SQLite has rolled back by itself.
    }
    throw error;
  }
}
