/** Finds the risks in a setup of PostgreSQL that works. It takes no lock and changes nothing, so it can run beside a
 *  server. @module */
import { unrecordedOrigin, type StoreOrigin } from '../../core/store/origin.ts';
import { noStore, originQuery, type StoreSummary } from '../tables.ts';
import { Connection } from './connection.ts';
import { failureOf } from './failure.ts';
import { versionOf } from './migrate.ts';
import type { DatabaseOptions } from './options.ts';
import { databaseName, readUrl } from './url.ts';

/** Connects to a database, and gives a warning for each risk.
 *  @throws (rejects) DatabaseFailure when it can't connect
 *  @internal */
export async function risksOf(options: DatabaseOptions): Promise<readonly string[]> {
  const [url, name] = [readUrl(options.url), databaseName(options.url)];
  const risks: string[] = [];
  if (url?.files.ca === undefined && url?.hosts.some(({ sslmode }) => sslmode === 'verify-ca')) {
    risks.push(
      'With sslmode=verify-ca and no sslrootcert, anybody who has a certificate from a public authority, for any '
        + `name, can pose as the ${name}: use sslmode=verify-full.`,
    );
  }
  const connection = await Connection.openPlain(options, 'waystate');
  try {
    // A pooler lets its clients in while the database is away.
    await connection.withTimeout(connection.run('SELECT'));
    return risks;
  } catch (error) {
    throw failureOf(options.url, error);
  } finally {
    await connection.close();
  }
}

/** The accounts and the origin of the store in a database.
 *  @throws (rejects) DatabaseFailure when it can't connect, or a server could not use the database
 *  @internal */
export const peekPostgres = (options: DatabaseOptions): Promise<StoreSummary> =>
  peek(options, noStore, async (connection) => {
    const rows = await connection.withTimeout(connection.rows<{ jid: string }>('SELECT jid FROM waystate.account'));
    return { accounts: rows.map(({ jid }) => jid), origin: await connection.withTimeout(originIn(connection)) };
  });

/** The domains of which that store has accounts.
 *  @throws (rejects) as {@link peekPostgres} does
 *  @internal */
export const accountDomainsAt = (options: DatabaseOptions): Promise<readonly string[]> =>
  peek(options, [], async (connection) => {
    const sql = "SELECT DISTINCT split_part(jid, '@', 2) AS domain FROM waystate.account ORDER BY 1";
    return (await connection.withTimeout(connection.rows<{ domain: string }>(sql))).map(({ domain }) => domain);
  });

async function peek<T>(
  options: DatabaseOptions,
  ofNoStore: T,
  read: (connection: Connection) => Promise<T>,
): Promise<T> {
  const connection = await Connection.openPlain(options, 'waystate');
  try {
    return (await connection.withTimeout(versionOf(connection, options.url))) === 0
      ? ofNoStore
      : await read(connection);
  } catch (error) {
    throw failureOf(options.url, error);
  } finally {
    await connection.close();
  }
}

async function originIn(connection: Connection): Promise<StoreOrigin> {
  const tables = await connection.rows("SELECT WHERE to_regclass('waystate.origin') IS NOT NULL");
  return tables.length === 0 ? unrecordedOrigin : connection.row<StoreOrigin>(originQuery('waystate.origin'));
}

/** Logs the risks of a database, if the options have a log.
 *  @throws (rejects) DatabaseFailure when it can't connect
 *  @internal */
export async function warnOfRisks(options: DatabaseOptions): Promise<void> {
  if (options.log === undefined) return;
  for (const risk of await risksOf(options)) options.log.warn({}, risk);
}
