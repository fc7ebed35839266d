/** Reads a summary of the store in a database. It takes no lock and changes nothing, so it can run beside a server.
 *  @module */
import { Connection } from './connection.ts';
import { failureOf } from './failure.ts';
import { versionOf } from './migrate.ts';
import type { DatabaseOptions } from './options.ts';

/** The accounts of the store in a database.
 *  @throws (rejects) DatabaseFailure when it can't connect, or a server could not use the database
 *  @internal */
export const peekPostgres = (options: DatabaseOptions): Promise<readonly string[]> =>
  peek(options, [], async (connection) => {
    const rows = await connection.withTimeout(connection.rows<{ jid: string }>('SELECT jid FROM waystate.account'));
    return rows.map(({ jid }) => jid);
  });

/** The domains of which that store has accounts.
 *  @throws (rejects) as {@link peekPostgres} does
 *  @internal */
export const accountDomainsAt = (options: DatabaseOptions): Promise<readonly string[]> =>
  peek(options, [], async (connection) => {
    const sql = "SELECT DISTINCT split_part(jid, '@', 2) AS domain FROM waystate.account ORDER BY 1";
    return (await connection.withTimeout(connection.rows<{ domain: string }>(sql))).map(({ domain }) => domain);
  });

/** The ids of a node's items, the oldest first.
 *  @throws (rejects) as {@link peekPostgres} does
 *  @internal */
export const listIdsAt = (options: DatabaseOptions, owner: string, node: string): Promise<readonly string[]> =>
  peek(options, [], async (connection) => {
    const sql = `SELECT item.id FROM waystate.item JOIN waystate.node ON node.id = item.node
      WHERE owner = $1 AND name = $2 ORDER BY number`;
    return (await connection.withTimeout(connection.rows<{ id: string }>(sql, owner, node))).map(({ id }) => id);
  });

/** Whether that store has an archived message.
 *  @throws (rejects) as {@link peekPostgres} does
 *  @internal */
export const hasArchivesAt = (options: DatabaseOptions): Promise<boolean> =>
  peek(options, false, async (connection) => {
    return (await connection.withTimeout(connection.rows('SELECT FROM waystate.archive LIMIT 1'))).length > 0;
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
