/** Queries on the embedder's pool or client of `pg`, and their errors. @module */
import { lastRowsOf } from '../../hub/storage/postgres-timeouts.ts';
import { markTemporary } from './failures.ts';

/** A `Pool` of `pg`, or a `Client` on which you open no transactions. */
export interface PostgresConnection {
  query(sql: string, values?: unknown[]): PromiseLike<{ readonly rows: readonly unknown[] }>;
}

/** The classes of SQLSTATE for a bad value, a constraint, a limit on size, and an exception that a trigger raises. */
const CAUSED_BY_DATA = /^(22|23|54|P0)/;

/** When the last query on each client has ended. Several stores may share a client. */
const lastQueries = new WeakMap<PostgresConnection, Promise<unknown>>();

export async function rowsOf<Row>(connection: PostgresConnection, sql: string, values: unknown[]): Promise<Row[]> {
  try {
    return lastRowsOf(await queryInTurn(connection, sql, values)) as Row[];
  } catch (error) {
    const { code = '' } = Object(error) as { code?: string };
    throw CAUSED_BY_DATA.test(code) ? error : markTemporary(error);
  }
}

/** A `Client` must get one query at a time. It has `connectionParameters`, which a pool lacks. */
function queryInTurn(connection: PostgresConnection, sql: string, values: unknown[]) {
  if (!('connectionParameters' in connection)) return connection.query(sql, values);
  const result = Promise.resolve(lastQueries.get(connection)).then(() => connection.query(sql, values));
  const ignore = (): void => {};
  lastQueries.set(connection, result.then(ignore, ignore));
  return result;
}
