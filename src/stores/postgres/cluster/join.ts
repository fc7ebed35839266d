/** Begins an incarnation of a node, in one transaction: a node that is refused has changed nothing. Nodes join one at a
 *  time. Not here: which nodes are compatible (src/cluster/network/compatibility.ts). @module */
import { shardOf } from '../../../core/store/shards.ts';
import { startNumbers } from '../archive.ts';
import { connected } from '../connected.ts';
import type { Connection } from '../connection.ts';
import { isContention } from '../failure.ts';
import { awaitLongTransactions } from '../long-transactions.ts';
import { migrate } from '../migrate.ts';
import type { PostgresStoreOptions } from '../options.ts';
import {
  awaitLeaseEnd,
  connectionName,
  endIncarnations,
  hasLapsed,
  lock,
  lockKeys,
  now,
  raiseEpoch,
  thisProcess,
} from '../ownership.ts';
import { GroupedStore } from '../store.ts';
import { digest, installFunctions } from './functions.ts';
import { IncarnationFence, timeouts } from './incarnation-fence.ts';

/** An incarnation of another process.
 *  @internal */
export interface OtherIncarnation<Settings> {
  readonly id: string;
  readonly node: string;
  readonly holder: string;
  readonly terms: Settings;
  readonly renewed: number;
  readonly hasLapsed: boolean;
}

/** @internal */
export interface JoinRequest<Settings> {
  readonly incarnation: string;
  readonly node: string;
  /** The process's id, the same for all its incarnations: a new incarnation ends the earlier ones. */
  readonly run: string;
  readonly shards: number;
  readonly leaseMs: number;
  /** The node's shared settings as JSON, for nodes that join later. */
  readonly terms: Settings;
  /** Whether the node can join now. If it does, incarnations whose leases have lapsed are ended.
   *  @param aheadMs by how much this machine's clock is ahead of the database's at least; below 0, behind */
  accepts(others: readonly OtherIncarnation<Settings>[], aheadMs: number): boolean;
}

/** A migration may rightly take long. */
const migrationMs = 600_000;

/** @returns the store of the new incarnation; undefined where the node has not joined, and may try again
 *  @throws (rejects) DatabaseFailure
 *  @internal */
export function join<Settings>(
  options: PostgresStoreOptions,
  request: JoinRequest<Settings>,
): Promise<GroupedStore | undefined> {
  const { incarnation, leaseMs } = request;
  return connected(options, connectionName(incarnation, 'store'), async (connection) => {
    try {
      await connection.withTimeout(connection.configure(timeouts(leaseMs)));
      // Before the lock for joining, which a running node needs if it loses its lease meanwhile.
      await awaitLongTransactions(connection, options);
      const patience = `SET LOCAL idle_in_transaction_session_timeout = ${Math.max(5_000, leaseMs)}`;
      await connection.withTimeout(Promise.all([connection.begin(), connection.run(patience)]));
      await lock(connection, options, 'xact_lock_shared');
      await awaitLeaseEnd(connection, options);
      await connection.withTimeout(
        connection.run(`SET LOCAL lock_timeout = 2000; SELECT pg_advisory_xact_lock(${lockKeys.joining})`),
      );
      // A migration would hold up the running nodes of another release, though it is rolled back.
      if (await connection.withTimeout(isAccepted(connection, request))) {
        await connection.withTimeout(migrate(connection, options.url, false), migrationMs);
        if (await connection.withTimeout(register(connection, request)))
          return new GroupedStore(new IncarnationFence(options, incarnation, leaseMs, connection), options);
      }
    } catch (error) {
      if (!isContention(error)) throw error;
    }
    return void (await connection.close());
  });
}

const otherIncarnations = <Settings>(connection: Connection, run: string): Promise<OtherIncarnation<Settings>[]> =>
  connection.rows(`SELECT *, ${hasLapsed} AS "hasLapsed" FROM life WHERE run <> $1 ORDER BY node`, run);

async function isAccepted<Settings>(connection: Connection, request: JoinRequest<Settings>): Promise<boolean> {
  const tables = await connection.rows("SELECT WHERE to_regclass('waystate.life') IS NOT NULL");
  const others = tables.length === 0 ? [] : await otherIncarnations<Settings>(connection, request.run);
  return request.accepts(others, await clockAhead(connection));
}

async function register<Settings>(connection: Connection, request: JoinRequest<Settings>): Promise<boolean> {
  const { incarnation, node, run, shards, leaseMs, terms: settings } = request;
  await endIncarnations(connection, `run = $1 OR ${hasLapsed}`, run);
  // An incarnation may have renewed its lease at the last moment.
  const living = (await otherIncarnations<Settings>(connection, run)).map((other) => ({ ...other, hasLapsed: false }));
  if (!request.accepts(living, await clockAhead(connection))) return false;
  if (living.length === 0) await initializeCluster(connection, shards);
  await installFunctions(connection);
  await connection.rows(
    `
    WITH made AS (INSERT INTO life (id, node, run, holder, terms, functions, lease, born, renewed) VALUES ($1, $2, $3, $4, $5, $6, $7, ${now}, ${now}) RETURNING id)
    INSERT INTO fence (life, commits) SELECT id, 0 FROM made`,
    incarnation,
    node,
    run,
    thisProcess(),
    JSON.stringify(settings),
    digest,
    leaseMs,
  );
  await connection.end('COMMIT');
  return true;
}

async function clockAhead(connection: Connection): Promise<number> {
  const before = Date.now();
  const { time } = await connection.row<{ time: number }>(`SELECT ${now} AS time`);
  return Math.max(0, before - time) + Math.min(0, Date.now() - time);
}

/** The first node takes the database, and says how many shards there are. */
async function initializeCluster(connection: Connection, shards: number): Promise<void> {
  await raiseEpoch(connection, 'the nodes of a cluster');
  await connection.run(startNumbers);
  const had = await connection.row<{ shards: number; epoch: number }>(
    'SELECT count(*) AS shards, coalesce(max(epoch), 0) AS epoch FROM home',
  );
  if (had.shards !== shards) {
    await connection.run('DELETE FROM home');
    await connection.rows(
      'INSERT INTO home (shard, epoch) SELECT generate_series(0, $1::integer - 1), $2',
      shards,
      had.epoch,
    );
  }
  await reshardNotes(connection, shards);
}

/** The notes may be those of a cluster with other shards, or of a server on one machine. Each shard has its own note
 *  about the domain. */
async function reshardNotes(connection: Connection, shards: number): Promise<void> {
  const rows = await connection.rows<{ owner: string }>("SELECT DISTINCT owner FROM note WHERE owner LIKE '%@%'");
  const owners = rows.map(({ owner }) => [owner, shardOf(owner, shards)]);
  await connection.rows(
    `
    WITH old AS (
      DELETE FROM note WHERE shard <> coalesce(($1::jsonb->owner)::integer, shard % $2::integer) RETURNING *
    )
    INSERT INTO note (shard, owner, key, text)
    SELECT coalesce(($1::jsonb->owner)::integer, shard % $2::integer), owner, key, text FROM old
    ON CONFLICT DO NOTHING`,
    JSON.stringify(Object.fromEntries(owners)),
    shards,
  );
}
