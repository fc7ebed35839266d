/** The exclusive ownership of a database. A connection-level lock keeps a second process out, or a lease where the
 *  connection is a pooler's. Both can end while their owner runs, so there is an epoch too: each new owner raises it,
 *  and each transaction checks it first. Not here: the transactions (fence.ts), a database that nodes share (cluster/).
 *  @module */
import { randomUUID } from 'node:crypto';
import { connected } from './connected.ts';
import type { Connection } from './connection.ts';
import { DatabaseFailure, stateOf } from './failure.ts';
import { Fence, fenceFunction } from './fence.ts';
import type { Attempt } from './fence.ts';
import { awaitLongTransactions } from './long-transactions.ts';
import { migrate, replaceFunctions } from './migrate.ts';
import { defaultPatienceMs, type PostgresStoreOptions } from './options.ts';
import { awaitLeaseEnd, endIncarnations, hasLapsed, leaseMs, lock, now, raiseEpoch, thisProcess } from './ownership.ts';
import { functionsOf } from './procedures.ts';

const noTable = '42P01';
/** The least time for the first commit, which may have a migration to write. */
const leastCommitMs = 5_000;
/** A busy store renews its lease no more often than this. */
const renewalMs = 1_000;

/** Sets the end of an epoch's lease. A connection that holds the lock needs none. */
const setLease = (connection: Connection, epoch: number, isHeld = connection.isPooled): Promise<unknown> =>
  connection.withTimeout(
    connection.rows(`UPDATE shard SET lease_end = ${isHeld ? `${now} + ${leaseMs}` : 0} WHERE epoch = $1`, epoch),
  );

/** A database that this process owns.
 *  @internal */
export class Claim extends Fence {
  readonly #options: PostgresStoreOptions;
  readonly #epoch: number;
  #renewedAt = performance.now();

  private constructor(options: PostgresStoreOptions, name: string, epoch: number, connection: Connection) {
    super(options, name, connection, { name: 'fenced', key: epoch });
    this.#options = options;
    this.#epoch = epoch;
  }

  /** Takes a database, and brings it up to date.
   *  @throws (rejects) DatabaseFailure */
  static async take(options: PostgresStoreOptions, { mustExist = false } = {}): Promise<Claim> {
    const name = `waystate ${randomUUID()}`;
    return connected(options, name, async (connection) => {
      if (!connection.isPooled) await lock(connection, options);
      await connection.begin();
      if (connection.isPooled) await lock(connection, options, 'xact_lock');
      await awaitLeaseEnd(connection, options);
      await awaitLongTransactions(connection, options);
      await migrate(connection, options.url, mustExist);
      await excludeNodes(connection, options.url);
      await replaceFunctions(
        connection,
        functionsOf('alone') + fenceFunction('_epoch bigint', 'shard', 'id = 0 AND epoch = _epoch'),
      );
      const epoch = await raiseEpoch(connection, thisProcess());
      await setLease(connection, epoch);
      await connection.within(
        Math.max(leastCommitMs, options.patienceMs ?? defaultPatienceMs),
        connection.end('COMMIT'),
      );
      return new Claim(options, name, epoch, connection);
    });
  }

  /** Begins a transaction that may take any time, and may pause. Nothing renews a lease meanwhile, so it has the lock.
   *  @throws (rejects) what the database answers */
  async beginLong(): Promise<void> {
    await this.begin();
    if (!this.connection.isPooled) return;
    await lock(this.connection, this.#options, 'xact_lock');
    await this.connection.run('SET LOCAL lock_timeout = 0; SET LOCAL idle_in_transaction_session_timeout = 0');
  }

  override async attempt(requests: readonly string[], writes: boolean): Promise<Attempt> {
    if (this.connection.isPooled && performance.now() - this.#renewedAt >= renewalMs) {
      this.#renewedAt = performance.now();
      // The group finds out what is wrong, and may still read from a database that takes no writes.
      await setLease(this.connection, this.#epoch).catch(() => {});
    }
    return super.attempt(requests, writes);
  }

  /** A lease that can't be given back lapses. */
  override async close(): Promise<void> {
    const { connection } = this;
    if (connection.isPooled)
      await Promise.all([connection.end('ROLLBACK'), setLease(connection, this.#epoch, false)]).catch(() => {});
    await super.close();
  }

  protected override async recount(connection: Connection): Promise<number> {
    // A standby that is still catching up refuses this, and is not taken for a database that has lost something.
    await this.#commitsBy(connection, 'SELECT * FROM shard WHERE id = 0 FOR KEY SHARE');
    if (!connection.isPooled) await lock(connection, this.#options);
    // Once the row is free, the transaction of the old connection has ended one way or the other.
    await setLease(connection, this.#epoch);
    return this.#commitsBy(connection, 'UPDATE shard SET commits = commits WHERE id = 0 RETURNING *');
  }

  /** How many commits the database knows of, if it is as this owner has left it. */
  async #commitsBy(connection: Connection, statement: string): Promise<number> {
    const { url } = this.#options;
    const [shard] = await connection
      .withTimeout(connection.rows<{ epoch: number; commits: number; holder: string }>(statement))
      .catch((error: unknown) => {
        if (stateOf(error) === noTable) return [];
        throw error;
      });
    if (shard !== undefined && shard.epoch > this.#epoch)
      throw new DatabaseFailure(url, `was taken over by ${shard.holder}`, 'content');
    if (shard?.epoch !== this.#epoch || shard.commits < this.commits)
      throw new DatabaseFailure(url, 'has lost writes that it had confirmed', 'content');
    return shard.commits;
  }
}

/** The nodes of a cluster hold no lock: the database is theirs as long as one of them has a lease. */
async function excludeNodes(connection: Connection, url: string): Promise<void> {
  await endIncarnations(connection, hasLapsed);
  const [incarnation] = await connection.rows<{ node: string; holder: string }>(
    'SELECT node, holder FROM life ORDER BY node',
  );
  if (incarnation !== undefined)
    throw new DatabaseFailure(
      url,
      `is in use by a cluster with the node ${incarnation.node} (${incarnation.holder})`,
      'owner',
    );
}
