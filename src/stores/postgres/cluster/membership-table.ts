/** The membership table of a cluster: its incarnations (the SQL table `life`), and the owner of each shard. An
 *  incarnation renews its lease and reads the table over a connection of its own, so that it never waits behind the
 *  store. All times are by the database's clock, in milliseconds. Not here: what a node does about the table
 *  (src/cluster/network). @module */
import { Connection } from '../connection.ts';
import { failureOf, isContention } from '../failure.ts';
import type { PostgresStoreOptions } from '../options.ts';
import { connectionName, endIncarnations, hasLapsed, now } from '../ownership.ts';
import { silenceWithin, timeouts } from './incarnation-fence.ts';

/** The states of an incarnation, in order. `starting`: not a member yet. `drained`: the whole cluster stops, and its
 *  homes only wait for those of others.
 *  @internal */
export type IncarnationState = 'starting' | 'serving' | 'leaving' | 'drained';

/** @internal */
export interface IncarnationRow {
  readonly id: string;
  readonly state: IncarnationState;
  /** The number of members that answer this incarnation, itself included. */
  readonly reach: number;
  readonly born: number;
  readonly renewed: number;
  readonly lease: number;
}

/** @internal */
export interface MembershipTable {
  readonly now: number;
  /** The incarnations, the oldest first. */
  readonly incarnations: readonly IncarnationRow[];
  /** The owning incarnation and the epoch, by shard. */
  readonly homes: readonly { readonly life: string | null; readonly epoch: number }[];
}

const read = `
  SELECT ${now} AS now,
    to_json(ARRAY(SELECT one FROM (SELECT id, state, reach, born, renewed, lease FROM life) AS one ORDER BY born, id)) AS incarnations,
    to_json(ARRAY(SELECT home FROM home ORDER BY shard)) AS homes`;

/** Renews an incarnation's lease. The methods reject with a DatabaseFailure, and connect again when they are next
 *  called.
 *  @internal */
export class LeaseKeeper {
  readonly #options: PostgresStoreOptions;
  readonly #incarnation: string;
  readonly #leaseMs: number;
  #connection: Connection | undefined;

  constructor(options: PostgresStoreOptions, incarnation: string, leaseMs: number) {
    this.#options = options;
    this.#incarnation = incarnation;
    this.#leaseMs = leaseMs;
  }

  /** @returns the table, which lacks this incarnation if another node has ended it */
  renew(state: IncarnationState, reach: number): Promise<MembershipTable> {
    return this.#with(async (connection) => {
      const renewal = connection.rows(
        `UPDATE life SET renewed = ${now}, state = $2, reach = $3 WHERE id = $1`,
        this.#incarnation,
        state,
        reach,
      );
      return (await Promise.all([renewal, connection.row<MembershipTable>(read)]))[1];
    });
  }

  /** Ends other incarnations whose leases have lapsed. */
  endLapsed(): Promise<void> {
    return this.#with((connection) => endIncarnations(connection, `${hasLapsed} AND id <> $1`, this.#incarnation));
  }

  /** Ends this incarnation, and closes the connection. */
  async end(): Promise<void> {
    await this.#with(async (connection) => {
      // There is no lease any more that waiting could cost.
      await connection.configure({ lock_timeout: 0 });
      await endIncarnations(connection, 'id = $1', this.#incarnation);
    }).finally(() => this.#connection?.close());
  }

  async #with<T>(work: (connection: Connection) => Promise<T>): Promise<T> {
    try {
      if (this.#connection === undefined) {
        this.#connection = await Connection.open(
          this.#options,
          connectionName(this.#incarnation, 'lease'),
          silenceWithin(this.#leaseMs),
        );
        await this.#connection.withTimeout(this.#connection.configure(timeouts(this.#leaseMs)));
      }
      return await this.#connection.withTimeout(work(this.#connection));
    } catch (error) {
      if (!isContention(error)) {
        this.#connection?.destroy();
        this.#connection = undefined;
      }
      throw failureOf(this.#options.url, error);
    }
  }
}
