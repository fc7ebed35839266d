/** The transactions of one writer. Each begins at the fence: a row that is there only as long as the writer may write.
 *  The row also counts commits, which tells a writer that comes back what became of its last one. Not here: whose row
 *  it is (claim.ts, cluster/incarnation-fence.ts), when it comes back (store.ts). @module */
import { connected } from './connected.ts';
import type { Connection } from './connection.ts';
import { failureOf, isContention, isFault, isRefusal, stateOf } from './failure.ts';
import type { DatabaseFailure } from './failure.ts';
import type { PostgresStoreOptions } from './options.ts';
import { define } from './procedure.ts';

const fencedOut = 'WS001';

/** The function that carries out a group. A write holds the row until it commits: a new owner waits for it, and after
 *  that no write of the old one finds the row.
 *  @internal */
export const fenceFunction = (key: string, table: string, condition: string): string =>
  define(
    `fenced(${key}, _writes boolean, _requests jsonb) RETURNS SETOF jsonb`,
    `
  BEGIN
    IF _writes THEN UPDATE ${table} SET commits = commits + 1 WHERE ${condition};
    ELSE PERFORM FROM ${table} WHERE ${condition};
    END IF;
    IF NOT FOUND THEN RAISE 'the epoch is over' USING ERRCODE = '${fencedOut}'; END IF;
    FOR _index IN 0 .. jsonb_array_length(_requests) - 1 LOOP RETURN NEXT carry_out(_requests->_index); END LOOP;
  END`,
  );

/** What became of a group. `lost`: the connection is of no use any more; with `answers` the group may have been
 *  committed. `contended`: another transaction was in its way, and nothing was kept. `faulted`: refused for a reason
 *  that lies in the database and not in the request.
 *  @internal */
export type Attempt =
  | { readonly type: 'done'; readonly answers: readonly unknown[] }
  | { readonly type: 'refused' | 'contended' | 'faulted'; readonly failure: DatabaseFailure }
  | { readonly type: 'lost'; readonly failure: DatabaseFailure; readonly answers?: readonly unknown[] };

/** The name of the fence function in the database, and its first argument. */
interface Gate {
  readonly name: string;
  readonly key: number | string;
}

/** @internal */
export abstract class Fence {
  readonly #options: PostgresStoreOptions;
  /** The `application_name` of this writer's connections, which nobody else uses. */
  readonly #name: string;
  readonly #gate: Gate;
  #connection: Connection;
  #commits = 0;

  protected constructor(options: PostgresStoreOptions, name: string, connection: Connection, gate: Gate) {
    this.#options = options;
    this.#name = name;
    this.#connection = connection;
    this.#gate = gate;
  }

  get connection(): Connection {
    return this.#connection;
  }

  /** How many commits are known to have succeeded. */
  protected get commits(): number {
    return this.#commits;
  }

  /** Begins a transaction that writes, with these requests; one round trip. */
  async begin(requests: readonly string[] = []): Promise<readonly unknown[]> {
    const [, answers] = await Promise.all([this.#connection.begin(), this.#pass(requests, true)]);
    return answers;
  }

  /** Carries out a group as one transaction. The commit is a round trip of its own: so the answers are here before
   *  there can be any doubt about it. */
  async attempt(requests: readonly string[], writes: boolean): Promise<Attempt> {
    const connection = this.#connection;
    let answers: readonly unknown[] | undefined;
    try {
      answers = await connection.withTimeout(writes ? this.begin(requests) : this.#pass(requests, false));
      if (writes) {
        await connection.withTimeout(connection.end('COMMIT'));
        this.#commits += 1;
      }
      return { type: 'done', answers };
    } catch (error) {
      const failure = failureOf(this.#options.url, error);
      if (answers !== undefined) return { type: 'lost', failure, answers };
      if (!(isRefusal(error) || isContention(error)) || stateOf(error) === fencedOut) return { type: 'lost', failure };
      const isUndone =
        !writes
        || (await connection.withTimeout(connection.end('ROLLBACK')).then(
          () => true,
          () => false,
        ));
      if (!isUndone) return { type: 'lost', failure };
      return { type: isContention(error) ? 'contended' : isFault(error) ? 'faulted' : 'refused', failure };
    }
  }

  /** Connects again, as the same writer.
   *  @returns whether a commit was made whose answer has not come
   *  @throws (rejects) DatabaseFailure; where its matter is `content`, it may never write again */
  async resume(): Promise<boolean> {
    this.#connection.destroy();
    return connected(this.#options, this.#name, async (connection) => {
      // The database may not have noticed that the old connection is gone.
      await connection.withTimeout(
        connection.rows(
          'SELECT pg_terminate_backend(pid) FROM pg_stat_activity '
            + 'WHERE application_name = $1 AND pid <> pg_backend_pid()',
          this.#name,
        ),
      );
      const commits = await this.recount(connection);
      const wasCommitted = commits > this.#commits;
      [this.#connection, this.#commits] = [connection, commits];
      return wasCommitted;
    });
  }

  /** Ends the connection, and a transaction that is open. */
  close(): Promise<void> {
    return this.#connection.close();
  }

  /** How many commits the row has, once the transaction of the old connection has ended. It asks by a write, since that
   *  waits for a synchronous standby, which a commit that was cut off may not have done.
   *  @throws (rejects) DatabaseFailure when the row is not as this writer has left it */
  protected abstract recount(connection: Connection): Promise<number>;

  async #pass(requests: readonly string[], writes: boolean): Promise<readonly unknown[]> {
    const rows = await this.#connection.rows<{ fenced: unknown }>(
      `SELECT ${this.#gate.name}($1, $2, $3) AS fenced`,
      this.#gate.key,
      writes,
      `[${requests.join()}]`,
    );
    return rows.map(({ fenced }) => fenced);
  }
}
