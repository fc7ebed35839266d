/** The fence of one incarnation of a node. Not here: how an incarnation begins (join.ts) and is kept
 *  (membership-table.ts). @module */
import type { Connection, Settings } from '../connection.ts';
import { DatabaseFailure } from '../failure.ts';
import { Fence } from '../fence.ts';
import type { PostgresStoreOptions } from '../options.ts';
import { connectionName } from '../ownership.ts';
import { fencedFunction } from './functions.ts';

/** How long one end of a connection waits for the other, so that there is time for another attempt within a lease.
 *  @internal */
export const silenceWithin = (leaseMs: number): number => Math.min(15_000, Math.max(1_000, Math.round(leaseMs / 3)));

/** The timeouts of a connection. A node that is paused in a transaction loses it, since others may need its locks. To
 *  give up on a lock ends a deadlock sooner than PostgreSQL looks for one.
 *  @internal */
export const timeouts = (leaseMs: number): Settings => ({
  idle_in_transaction_session_timeout: silenceWithin(leaseMs),
  lock_timeout: Math.min(250, Math.ceil(leaseMs / 5)),
});

/** @internal */
export class IncarnationFence extends Fence {
  readonly #url: string;
  readonly #incarnation: string;
  readonly #leaseMs: number;

  constructor(options: PostgresStoreOptions, incarnation: string, leaseMs: number, connection: Connection) {
    super(options, connectionName(incarnation, 'store'), connection, { name: fencedFunction, key: incarnation });
    this.#url = options.url;
    this.#incarnation = incarnation;
    this.#leaseMs = leaseMs;
  }

  protected override async recount(connection: Connection): Promise<number> {
    const [fence] = await connection.withTimeout(
      connection.rows<{ commits: number }>(
        'UPDATE fence SET commits = commits WHERE life = $1 RETURNING commits',
        this.#incarnation,
      ),
    );
    if (fence === undefined) throw new DatabaseFailure(this.#url, 'has no lease of this node any more', 'content');
    if (fence.commits < this.commits)
      throw new DatabaseFailure(this.#url, 'has lost writes that it had confirmed', 'content');
    await connection.withTimeout(connection.configure(timeouts(this.#leaseMs)));
    return fence.commits;
  }
}
