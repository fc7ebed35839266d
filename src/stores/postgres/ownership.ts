/** How a single process and the nodes of a cluster keep each other out of a database. The process holds a lock, which a
 *  node needs in order to join; nodes hold leases, which the process looks for once it has the lock. Not here: who does
 *  so (claim.ts, cluster/join.ts). @module */
import { hostname } from 'node:os';
import type { Connection } from './connection.ts';
import { DatabaseFailure, isContention } from './failure.ts';
import type { PostgresStoreOptions } from './options.ts';

/** "Waystate" in ASCII, and the numbers behind it. Such a lock holds within one database.
 *  @internal */
export const lockKeys = {
  database: '6296447290821407845',
  joining: '6296447290821407846',
  number: '6296447290821407847',
  hubSchema: '6296447290821407848',
} as const;

/** The database's clock, in milliseconds since the epoch.
 *  @internal */
export const now = '(extract(epoch FROM clock_timestamp()) * 1000)::bigint';

/** The SQL condition that the lease in a row of `life` has expired.
 *  @internal */
export const hasLapsed = `renewed + lease < ${now}`;

/** Deno tells the host's name only with a permission that a hub needs for nothing else. */
const place = (): string => ('Deno' in globalThis ? 'of Deno' : `on ${hostname()}`);

/** This process, as it is named to others who find the database in use.
 *  @internal */
export const thisProcess = (): string =>
  `process ${process.pid} ${place()}, since ${new Date().toISOString().slice(0, 16).replace('T', ' ')} UTC`;

/** Gives a row if the holder of the lock waits for a standby. Its process may have been killed long ago. */
const holderAwaitsStandby = `
  SELECT FROM pg_locks JOIN pg_stat_activity USING (pid)
  WHERE locktype = 'advisory' AND granted AND datname = current_database() AND wait_event = 'SyncRep'`;

/** Takes the lock of the database, by default for as long as the connection lasts.
 *  @throws (rejects) DatabaseFailure when another process keeps it
 *  @internal */
export async function lock(
  connection: Connection,
  { url, busyTimeoutMs = 5_000 }: PostgresStoreOptions,
  how: 'lock' | 'xact_lock_shared' = 'lock',
): Promise<void> {
  try {
    // To PostgreSQL 0 means for ever.
    await connection.withTimeout(
      connection.run(
        `SET LOCAL lock_timeout = ${Math.max(1, busyTimeoutMs)}; SELECT pg_advisory_${how}(${lockKeys.database})`,
      ),
      busyTimeoutMs,
    );
  } catch (error) {
    if (!isContention(error)) throw error;
    if (how !== 'lock') await connection.withTimeout(connection.run('ROLLBACK'));
    // The other one may still be making the tables.
    const [shard] = await connection
      .withTimeout(connection.rows<{ holder: string }>('SELECT holder FROM shard'))
      .catch(() => []);
    const stuck = await connection.withTimeout(connection.rows(holderAwaitsStandby)).catch(() => []);
    const note = stuck.length === 0 ? '' : ', whose connection waits for a synchronous standby';
    throw new DatabaseFailure(url, `is in use by ${shard?.holder ?? 'another process'}${note}`, 'owner');
  }
}

/** Fences out the single process that had the database last. With the time in it, an epoch does not come again when the
 *  database is put back to an earlier state.
 *  @internal */
export async function raiseEpoch(connection: Connection, holder: string): Promise<number> {
  const raise =
    `UPDATE shard SET epoch = greatest(epoch + 1, ${now}), ` + 'commits = 0, holder = $1 WHERE id = 0 RETURNING epoch';
  return (await connection.row<{ epoch: number }>(raise, holder)).epoch;
}

/** What `pg_stat_activity` calls a connection of an incarnation. It has room for 63 characters, and the end of an
 *  incarnation's name is random.
 *  @internal */
export const connectionName = (incarnation: string, purpose: 'store' | 'lease'): string =>
  `waystate ${incarnation.slice(-40)} ${purpose}`;

/** Ends incarnations, which frees their shards. Their fences go with them, so this waits for a transaction that is
 *  under way; and since a node that is paused or cut off would never finish it, their connections are ended first.
 *  Those of another user end by their time-out.
 *  @internal */
export async function endIncarnations(connection: Connection, condition: string, ...values: unknown[]): Promise<void> {
  await connection.rows(
    `
    SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = current_user AND datname = current_database() AND pid <> pg_backend_pid()
      AND split_part(application_name, ' ', 2) IN (SELECT right(id, 40) FROM life WHERE ${condition})`,
    ...values,
  );
  await connection.rows(`DELETE FROM life WHERE ${condition}`, ...values);
}
