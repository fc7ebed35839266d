/** How a single process and the nodes of a cluster keep each other out of a database. The process holds a lock, which a
 *  node needs in order to join; nodes hold leases, which the process looks for once it has the lock. Behind a pooler
 *  the process has the lock only while it takes the database, and then a lease, which all others look for. Not here:
 *  who does so (claim.ts, cluster/join.ts). @module */
import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Connection } from './connection.ts';
import { DatabaseFailure, isContention } from './failure.ts';
import type { PostgresStoreOptions } from './options.ts';

const defaultBusyTimeoutMs = 5_000;
const leasePollMs = 100;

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

/** The lease of a single process, in milliseconds: three heartbeats of an idle store (store.ts).
 *  @internal */
export const leaseMs = 15_000;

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

/** Takes the lock of the database, by default for as long as the connection lasts, which must not be pooled.
 *  @throws (rejects) DatabaseFailure when another process keeps it
 *  @internal */
export async function lock(
  connection: Connection,
  { url, busyTimeoutMs = defaultBusyTimeoutMs }: PostgresStoreOptions,
  how: 'lock' | 'xact_lock' | 'xact_lock_shared' = 'lock',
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
    await connection.withTimeout(connection.end('ROLLBACK'));
    // The other one may still be making the tables.
    const [shard] = await connection
      .withTimeout(connection.rows<{ holder: string }>('SELECT holder FROM shard'))
      .catch(() => []);
    const stuck = await connection.withTimeout(connection.rows(holderAwaitsStandby)).catch(() => []);
    const note = stuck.length === 0 ? '' : ', whose connection waits for a synchronous standby';
    throw new DatabaseFailure(url, `is in use by ${shard?.holder ?? 'another process'}${note}`, 'owner');
  }
}

/** Waits until no single process has a lease. One that is not renewed is waited out, whatever `busyTimeoutMs` is: its
 *  process has died, and this may be its restart. Only with the lock, and before a migration.
 *  @throws (rejects) DatabaseFailure when the lease is renewed, and `busyTimeoutMs` is over
 *  @internal */
export async function awaitLeaseEnd(
  connection: Connection,
  { url, busyTimeoutMs = defaultBusyTimeoutMs }: PostgresStoreOptions,
): Promise<void> {
  const read = <Row extends object>(query: string): Promise<Row[]> => connection.withTimeout(connection.rows(query));
  const columns = "SELECT FROM pg_attribute WHERE attrelid = to_regclass('waystate.shard') AND attname = 'lease_end'";
  if ((await read(columns)).length === 0) return;
  const running = `SELECT holder, lease_end AS end FROM shard WHERE lease_end >= ${now}`;
  const begun = performance.now();
  let firstEnd: number | undefined;
  for (;;) {
    const [lease] = await read<{ holder: string; end: number }>(running);
    if (lease === undefined) return;
    firstEnd ??= lease.end;
    const waitedMs = performance.now() - begun;
    // The database's clock may have been set back.
    if (lease.end === firstEnd && waitedMs > leaseMs) return;
    if (lease.end !== firstEnd && waitedMs >= busyTimeoutMs)
      throw new DatabaseFailure(url, `is in use by ${lease.holder}`, 'owner');
    await sleep(leasePollMs);
  }
}

/** Fences out the single process that had the database last. With the time in it, an epoch does not come again when the
 *  database is put back to an earlier state.
 *  @internal */
export async function raiseEpoch(connection: Connection, holder: string): Promise<number> {
  const raise =
    `UPDATE shard SET epoch = greatest(epoch + 1, ${now}), `
    + 'commits = 0, lease_end = 0, holder = $1 WHERE id = 0 RETURNING epoch';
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
