/** The store of `createAccounts` in the embedder's SQLite database. Each change is one transaction. @module */
import { randomPrefix } from '../../hub/platform.ts';
import type { AccountsRecord, AccountsStore } from '../api.ts';
import { refuseFormerOwner } from './failures.ts';
import type { Owner } from './failures.ts';
import { settingsOf } from './options.ts';
import type { SqlAccountsStoreOptions } from './options.ts';
import { driverOf } from './sqlite-driver.ts';
import type { DurableSqliteStorage, SqliteConnection } from './sqlite-driver.ts';
import { TakenIds } from './taken.ts';

/** The user and the key under which `saved` has the owner's epoch. */
const OWNER = ['', 'waystate owner'] as const;

/** A driver can be set to give every integer as a `bigint`. */
type Integer = number | bigint;

interface Row {
  readonly sequence: Integer;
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
  database: SqliteConnection | DurableSqliteStorage,
  options: SqlAccountsStoreOptions = {},
): AccountsStore<Message> {
  const driver = driverOf(database);
  const { limit, asideLimit, asideMs, clock, tablePrefix } = settingsOf(options);
  const statements = prepare(driver, tablePrefix);
  const takenIds = new TakenIds();
  let owner: Owner | undefined;
  const countOf = (user: string): number => Number((statements.count.all(user)[0] as { count: Integer }).count);
  const asOwner = <Result>(change: () => Result): Result =>
    driver.transaction(() => {
      if (owner !== undefined && statements.has.all(...OWNER, owner.epoch).length === 0) refuseFormerOwner(owner);
      return change();
    });
  return {
    append(user, messages, { ignoresLimit = false, ids } = {}) {
      const written = asOwner(() => {
        const plan = takenIds.plan(user, messages, ids, ignoresLimit ? Infinity : limit - countOf(user));
        for (const { message, had } of plan.rows) {
          const aside = had ? [JSON.stringify(had), clock.now() + asideMs] : [null, null];
          statements.insert.run(user, JSON.stringify(message), ...aside);
        }
        if (messages.some(({ had }) => had)) statements.trim.run(user, asideLimit);
        return plan;
      });
      takenIds.add(user, written.ids);
      return written.taken;
    },
    load: (user, after, count) =>
      (statements.load.all(user, after, clock.now(), count) as Row[]).map(({ sequence, message, had }) => {
        return {
          sequence: Number(sequence),
          message: JSON.parse(message),
          had: had === null ? undefined : JSON.parse(had),
        };
      }),
    delete: (user, ranges) =>
      driver.transaction(() => {
        for (const { after, upTo } of ranges) statements.delete.run(user, after, upTo);
      }),
    setAside: (user, ranges, resource) =>
      driver.transaction(() => {
        for (const { after, upTo } of ranges) statements.setAside.run(resource, user, after, upTo, resource);
        statements.trim.run(user, asideLimit);
      }),
    save: (user, records) =>
      asOwner(() => {
        for (const { key, text } of records) {
          if (text === undefined) statements.forget.run(user, key);
          else statements.save.run(user, key, text);
        }
      }),
    restore({ onReplaced } = {}) {
      if (onReplaced !== undefined) {
        const epoch = randomPrefix();
        driver.transaction(() => statements.save.run(...OWNER, epoch));
        owner = { epoch, onReplaced };
      }
      // `load` only passes over expired messages, since it must work while writes fail.
      statements.expire.run(clock.now());
      return statements.restore.all(...OWNER) as AccountsRecord[];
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
      WHERE user = ? AND sequence > ? AND (expires IS NULL OR expires > ?) ORDER BY sequence LIMIT ? + 0`),
    delete: database.prepare(`DELETE FROM ${stored} WHERE ${within}`),
    setAside: database.prepare(`UPDATE ${stored} SET had = json_insert(coalesce(had, '[]'), '$[#]', ?)
      WHERE ${within} AND ? NOT IN (SELECT value FROM json_each(had))`),
    expire: database.prepare(`DELETE FROM ${stored} WHERE expires <= ?`),
    save: database.prepare(`REPLACE INTO ${saved} VALUES (?, ?, ?)`),
    forget: database.prepare(`DELETE FROM ${saved} WHERE user = ? AND key = ?`),
    has: database.prepare(`SELECT 1 FROM ${saved} WHERE user = ? AND key = ? AND text = ?`),
    restore: database.prepare(`SELECT user, key, text FROM ${saved} WHERE NOT (user = ? AND key = ?)`),
  };
}
