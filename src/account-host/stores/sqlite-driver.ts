/** What differs between the drivers of SQLite: statements, transactions and errors. @module */
import { markTemporary } from './failures.ts';

/** An open database, as `node:sqlite` and `bun:sqlite` give it. */
export interface SqliteConnection {
  exec(sql: string): unknown;
  prepare(sql: string): {
    run(...values: (string | number | null)[]): unknown;
    all(...values: (string | number | null)[]): unknown[];
  };
}

/** The `ctx.storage` of a Cloudflare Durable Object with SQLite. */
export interface DurableSqliteStorage {
  readonly sql: { exec(sql: string, ...values: (string | number | null)[]): { toArray(): unknown[] } };
  transactionSync<Result>(change: () => Result): Result;
}

export interface SqliteDriver extends SqliteConnection {
  /** A Durable Object joins transactions into one commit by itself, and holds its output back until the commit. */
  readonly sharesCommits?: true;
  transaction<Result>(change: () => Result): Result;
}

const SQLITE_TOOBIG = 18;
const SQLITE_CONSTRAINT = 19;

const isConnection = (database: object | undefined): database is SqliteConnection =>
  typeof (database as SqliteConnection | undefined)?.prepare === 'function';

/** @throws TypeError for what is not a database */
export function driverOf(database: SqliteConnection | DurableSqliteStorage): SqliteDriver {
  if (isConnection(database))
    return {
      exec: (sql) => database.exec(sql),
      prepare: (sql) => database.prepare(sql),
      transaction: (change) => markingFailures(() => transaction(database, change)),
    };
  if (typeof database?.transactionSync !== 'function')
    throw new TypeError('sqliteAccountsStore needs an open database, or the `ctx.storage` of a Durable Object.');
  return {
    sharesCommits: true,
    exec: (sql) => database.sql.exec(sql),
    prepare(sql) {
      const all = (...values: (string | number | null)[]) => database.sql.exec(sql, ...values).toArray();
      return { run: all, all };
    },
    // A Durable Object refuses BEGIN.
    transaction: (change) => markingFailures(() => database.transactionSync(change)),
  };
}

function markingFailures<Result>(write: () => Result): Result {
  try {
    return write();
  } catch (error) {
    throw isCausedByData(error) ? error : markTemporary(error);
  }
}

/** Node gives SQLite's extended code as a number, Bun as a name, and a Durable Object only within the message. */
function isCausedByData(error: unknown): boolean {
  const { errcode, code, message } = Object(error) as { errcode?: number; code?: string; message?: string };
  if (errcode !== undefined) return [SQLITE_TOOBIG, SQLITE_CONSTRAINT].includes(errcode & 0xff);
  return /SQLITE_(TOOBIG|CONSTRAINT)/.test(code ?? message ?? '');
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
