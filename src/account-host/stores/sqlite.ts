/** The store of `createAccounts` in the embedder's SQLite database. Each change is made whole or not at all.
 *  @module */
import { randomPrefix } from '../../hub/platform.ts';
import type { AccountsRecord, AccountsStore } from '../api.ts';
import { refuseFormerOwner } from './failures.ts';
import type { Owner } from './failures.ts';
import { settingsOf } from './options.ts';
import type { SqlAccountsStoreOptions } from './options.ts';
import { Commits } from './sqlite-commits.ts';
import { countsIn } from './sqlite-counts.ts';
import type { Counts } from './sqlite-counts.ts';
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

/** A store for `createAccounts` in your SQLite database. It creates its tables and their triggers if they are
 *  missing. The changes of one turn of the event loop share a commit, so writes answer with promises. The store
 *  changes no pragma, and its writes fail while you have a transaction open on the same connection.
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
  const commits = new Commits(driver);
  let knownCounts: Counts | undefined;
  // They are set up at the first change of a message, since a tool that only reads may be unable to write.
  const counts = (): Counts => (knownCounts ??= driver.transaction(() => countsIn(driver, `${tablePrefix}stored`)));
  function checkOwner(): void {
    if (owner !== undefined && statements.has.all(...OWNER, owner.epoch).length === 0) refuseFormerOwner(owner);
  }
  const write = (user: string, change: () => void) => commits.write(user, change, () => undefined);
  return {
    append(user, messages, { ignoresLimit = false, ids } = {}) {
      const { waitingOf, trim } = counts();
      const insert = () => {
        checkOwner();
        const plan = takenIds.plan(user, messages, ids, ignoresLimit ? Infinity : limit - waitingOf(user));
        for (const { message, had } of plan.rows) {
          const aside = had ? [JSON.stringify(had), clock.now() + asideMs] : [null, null];
          statements.insert.run(user, JSON.stringify(message), ...aside);
        }
        if (messages.some(({ had }) => had)) trim(user, asideLimit);
        return plan;
      };
      return commits.write(user, insert, (plan) => (takenIds.add(user, plan.ids), plan.taken));
    },
    load(user, after, count) {
      commits.settle(user);
      return (statements.load.all(user, after, clock.now(), count) as Row[]).map(({ sequence, message, had }) => {
        return {
          sequence: Number(sequence),
          message: JSON.parse(message),
          had: had === null ? undefined : JSON.parse(had),
        };
      });
    },
    delete: (user, ranges) =>
      write(user, () => {
        for (const { after, upTo } of ranges) statements.delete.run(user, after, upTo);
      }),
    setAside(user, ranges, resource) {
      const { trim } = counts();
      return write(user, () => {
        for (const { after, upTo } of ranges) statements.setAside.run(resource, user, after, upTo, resource);
        trim(user, asideLimit);
      });
    },
    save: (user, records) =>
      write(user, () => {
        checkOwner();
        for (const { key, text } of records) {
          if (text === undefined) statements.forget.run(user, key);
          else statements.save.run(user, key, text);
        }
      }),
    restore({ onReplaced } = {}) {
      commits.settle();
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
    insert: database.prepare(`INSERT INTO ${stored} VALUES (NULL, ?, ?, ?, ?)`),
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
