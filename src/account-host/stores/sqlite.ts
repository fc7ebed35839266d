/** The store of `createAccounts` in the embedder's SQLite database. Each change is made whole or not at all.
 *  @module */
import { randomPrefix } from '../../hub/platform.ts';
import type { AccountsRecord, AccountsStore, StoredLedger } from '../api.ts';
import { refuseFormerOwner } from './failures.ts';
import type { Owner } from './failures.ts';
import { ledgerWith } from './migration.ts';
import { settingsOf } from './options.ts';
import type { SqlAccountsStoreOptions } from './options.ts';
import { Commits } from './sqlite-commits.ts';
import { driverOf } from './sqlite-driver.ts';
import type { DurableSqliteStorage, SqliteConnection, SqliteDriver } from './sqlite-driver.ts';

/** The user and the key under which `saved` has the owner's epoch. */
const OWNER = ['', 'waystate owner'] as const;

/** A driver can be set to give every integer as a `bigint`. */
type Integer = number | bigint;

type Statements = ReturnType<typeof prepare>;

/** A store for `createAccounts` in your SQLite database. It creates its tables if they are missing. The changes of
 *  one turn of the event loop share a commit, so writes answer with promises. The store changes no pragma, and its
 *  writes fail while you have a transaction open on the same connection.
 *  @throws TypeError for what is not a database; RangeError for a bad option; and what the database throws
 *  @example
 *  const { DatabaseSync } = process.getBuiltinModule('node:sqlite');
 *  const store = sqliteAccountsStore<string>(new DatabaseSync(':memory:'));
 *  await store.loadLedger('juliet'); // undefined */
export function sqliteAccountsStore<Message>(
  database: SqliteConnection | DurableSqliteStorage,
  options: SqlAccountsStoreOptions = {},
): AccountsStore<Message> {
  const driver = driverOf(database);
  const { limits, asideMs, clock, tablePrefix } = settingsOf(options);
  const statements = prepare(driver, tablePrefix);
  let owner: Owner | undefined;
  const commits = new Commits(driver);
  const write = <Result>(user: string, change: () => Result): Result | Promise<Result> =>
    commits.write(user, () => {
      if (owner !== undefined && statements.has.all(...OWNER, owner.epoch).length === 0) refuseFormerOwner(owner);
      return change();
    });
  return {
    limits,
    loadLedger(user) {
      commits.settle(user);
      return ledgerOf(statements, user);
    },
    readTexts(user, ranges) {
      commits.settle(user);
      const rows = ranges.flatMap(({ after, upTo }) => statements.read.all(user, after, upTo, clock.now()));
      return (rows as { sequence: Integer; message: string }[]).map(({ sequence, message }) => {
        return { sequence: Number(sequence), message: JSON.parse(message) as Message };
      });
    },
    saveLedger: (user, { previous, ledger, texts, removed, expiring }) =>
      write(user, () => {
        const [present] = statements.revision.all(user) as { revision: string }[];
        if (present?.revision !== previous) return false;
        if (ledger === undefined) statements.forgetLedger.run(user);
        else statements.saveLedger.run(user, ledger.revision, JSON.stringify(ledger));
        for (const { after, upTo } of removed) statements.delete.run(user, after, upTo);
        for (const { sequence, message } of texts) statements.insert.run(user, sequence, JSON.stringify(message));
        for (const { after, upTo } of expiring) statements.setExpiry.run(clock.now() + asideMs, user, after, upTo);
        return true;
      }),
    save: (user, records) =>
      write(user, () => {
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
      migrate(driver, statements, tablePrefix);
      // `readTexts` only passes over expired messages, since it must work while writes fail.
      statements.expire.run(clock.now());
      return statements.restore.all(...OWNER) as AccountsRecord[];
    },
  };
}

function ledgerOf(statements: Statements, user: string): StoredLedger | undefined {
  const [row] = statements.ledger.all(user) as { ledger: string }[];
  return row && (JSON.parse(row.ledger) as StoredLedger);
}

/** Moves the rows of releases up to 0.10.0 into their users' logs, in one transaction. The table stays, since a process
 *  of such a release may still be running. */
function migrate(driver: SqliteDriver, statements: Statements, prefix: string): void {
  const stored = `${prefix}stored`;
  if (driver.prepare(`SELECT 1 FROM sqlite_master WHERE type = 'table' AND name = ?`).all(stored).length === 0) return;
  const select = driver.prepare(`SELECT sequence, had FROM ${stored} WHERE user = ? ORDER BY sequence`);
  const copy = driver.prepare(`INSERT INTO ${stored}_texts
    SELECT user, sequence + ?, message, expires FROM ${stored} WHERE user = ?`);
  driver.transaction(() => {
    for (const { user } of driver.prepare(`SELECT DISTINCT user FROM ${stored}`).all() as { user: string }[]) {
      const rows = (select.all(user) as { sequence: Integer; had: string | null }[]).map(({ sequence, had }) => {
        return { sequence: Number(sequence), had: had === null ? undefined : (JSON.parse(had) as string[]) };
      });
      const { ledger, shift } = ledgerWith(ledgerOf(statements, user), rows);
      statements.saveLedger.run(user, ledger.revision, JSON.stringify(ledger));
      copy.run(shift, user);
    }
    driver.exec(`DELETE FROM ${stored}`);
  });
}

function prepare(database: SqliteConnection, prefix: string) {
  const [ledgers, texts, saved] = [`${prefix}stored_ledgers`, `${prefix}stored_texts`, `${prefix}saved`];
  database.exec(`
    CREATE TABLE IF NOT EXISTS ${ledgers} (user PRIMARY KEY, revision, ledger);
    CREATE TABLE IF NOT EXISTS ${texts} (user, sequence INTEGER, message, expires, PRIMARY KEY (user, sequence));
    CREATE TABLE IF NOT EXISTS ${saved} (user, key, text, PRIMARY KEY (user, key))`);
  const within = 'user = ? AND sequence > ? AND sequence <= ?';
  return {
    ledger: database.prepare(`SELECT ledger FROM ${ledgers} WHERE user = ?`),
    revision: database.prepare(`SELECT revision FROM ${ledgers} WHERE user = ?`),
    saveLedger: database.prepare(`INSERT INTO ${ledgers} VALUES (?, ?, ?)
      ON CONFLICT (user) DO UPDATE SET revision = excluded.revision, ledger = excluded.ledger`),
    forgetLedger: database.prepare(`DELETE FROM ${ledgers} WHERE user = ?`),
    insert: database.prepare(`REPLACE INTO ${texts} VALUES (?, ?, ?, NULL)`),
    read: database.prepare(`SELECT sequence, message FROM ${texts}
      WHERE ${within} AND (expires IS NULL OR expires > ?)`),
    delete: database.prepare(`DELETE FROM ${texts} WHERE ${within}`),
    setExpiry: database.prepare(`UPDATE ${texts} SET expires = ? WHERE ${within}`),
    expire: database.prepare(`DELETE FROM ${texts} WHERE expires <= ?`),
    save: database.prepare(`REPLACE INTO ${saved} VALUES (?, ?, ?)`),
    forget: database.prepare(`DELETE FROM ${saved} WHERE user = ? AND key = ?`),
    has: database.prepare(`SELECT 1 FROM ${saved} WHERE user = ? AND key = ? AND text = ?`),
    restore: database.prepare(`SELECT user, key, text FROM ${saved} WHERE NOT (user = ? AND key = ?)`),
  };
}
