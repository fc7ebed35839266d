/** Whose the database is. A lock of the connection keeps a second process out while the first is there. It ends with the connection, so there is an epoch
 *  too: each new owner raises it, and each transaction begins at the fence, which lets only that epoch pass. The fence also counts commits, which tells an
 *  owner that comes back what became of its last one. Not here: when it comes back (store.ts). @module */
import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import { Connection } from './connection.ts';
import { DatabaseFailure, failureOf, isRefusal, stateOf } from './failure.ts';
import { migrate } from './migrate.ts';
import type { PostgresStoreOptions } from './options.ts';
import { functions } from './procedures.ts';

/** "Waystate" in ASCII. Such a lock holds within one database. */
const lockKey = '6296447290821407845';
const lockNotAvailable = '55P03';
const noTable = '42P01';
const fencedOut = 'WS001';

/** A write holds the row until it commits: a new owner waits for it, and after that no write of the old one finds the row. */
const fence = `
  CREATE OR REPLACE FUNCTION fenced(_epoch bigint, _writes boolean, _requests jsonb) RETURNS SETOF jsonb LANGUAGE plpgsql AS $$ BEGIN
    IF _writes THEN UPDATE shard SET commits = commits + 1 WHERE id = 0 AND epoch = _epoch;
    ELSE PERFORM FROM shard WHERE id = 0 AND epoch = _epoch;
    END IF;
    IF NOT FOUND THEN RAISE 'the epoch is over' USING ERRCODE = '${fencedOut}'; END IF;
    FOR _index IN 0 .. jsonb_array_length(_requests) - 1 LOOP RETURN NEXT carry_out(_requests->_index); END LOOP;
  END $$;`;

/** With the time in it, an epoch does not come again when the database is put back to an earlier state. */
const raise = `
  UPDATE shard SET epoch = greatest(epoch + 1, (extract(epoch FROM clock_timestamp()) * 1000)::bigint), commits = 0, holder = $1 WHERE id = 0 RETURNING epoch`;

/** What became of a group. `lost`: the connection is of no use any more; with `answers` the group may have been committed.
 *  @internal */
export type Attempt =
  | { readonly type: 'done'; readonly answers: readonly unknown[] }
  | { readonly type: 'refused'; readonly failure: DatabaseFailure }
  | { readonly type: 'lost'; readonly failure: DatabaseFailure; readonly answers?: readonly unknown[] };

/** A database that this process owns.
 *  @internal */
export class Claim {
  readonly #options: PostgresStoreOptions;
  /** Of all its connections, and of nobody else's. */
  readonly #name: string;
  readonly #epoch: number;
  #connection: Connection;
  /** How many are known to have been made. */
  #commits = 0;

  private constructor(options: PostgresStoreOptions, name: string, epoch: number, connection: Connection) {
    this.#options = options;
    this.#name = name;
    this.#epoch = epoch;
    this.#connection = connection;
  }

  /** Takes a database, and brings it up to date.
   *  @throws (rejects) DatabaseFailure */
  static async take(options: PostgresStoreOptions, { mustExist = false } = {}): Promise<Claim> {
    const name = `waystate ${randomUUID()}`;
    return connected(options, name, async (connection) => {
      await lock(connection, options);
      await connection.run('BEGIN');
      await migrate(connection, options.url, functions + fence, mustExist);
      const holder = `process ${process.pid} on ${hostname()}, since ${new Date().toISOString().slice(0, 16).replace('T', ' ')} UTC`;
      const { epoch } = await connection.row<{ epoch: number }>(raise, holder);
      await connection.run('COMMIT');
      return new Claim(options, name, epoch, connection);
    });
  }

  get connection(): Connection {
    return this.#connection;
  }

  /** Begins a transaction that writes, with these requests; one round trip. */
  async begin(requests: readonly string[] = []): Promise<readonly unknown[]> {
    const [, answers] = await Promise.all([this.#connection.run('BEGIN'), this.#pass(requests, true)]);
    return answers;
  }

  /** Carries out a group as one transaction. The commit is a round trip of its own: so the answers are here before there can be any doubt about it. */
  async attempt(requests: readonly string[], writes: boolean): Promise<Attempt> {
    const connection = this.#connection;
    let answers: readonly unknown[] | undefined;
    try {
      answers = await connection.soon(writes ? this.begin(requests) : this.#pass(requests, false));
      if (writes) {
        await connection.soon(connection.run('COMMIT'));
        this.#commits += 1;
      }
      return { type: 'done', answers };
    } catch (error) {
      const failure = failureOf(this.#options.url, error);
      if (answers !== undefined) return { type: 'lost', failure, answers };
      if (!isRefusal(error) || stateOf(error) === fencedOut) return { type: 'lost', failure };
      const isUndone = !writes || await connection.soon(connection.run('ROLLBACK')).then(() => true, () => false);
      return { type: isUndone ? 'refused' : 'lost', failure };
    }
  }

  /** Connects again, in the same epoch.
   *  @returns whether a commit was made whose answer has not come
   *  @throws (rejects) DatabaseFailure; where its matter is `content`, the claim is over */
  async resume(): Promise<boolean> {
    this.#connection.cut();
    return connected(this.#options, this.#name, async (connection) => {
      // The database may not have noticed that the old connection is gone. Once its lock is free, its transaction has ended one way or the other.
      await connection.soon(connection.rows('SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = $1 AND pid <> pg_backend_pid()', this.#name));
      // A standby that is still catching up refuses this, and is not taken for a database that has lost something.
      await this.#commitsBy(connection, 'SELECT * FROM shard WHERE id = 0 FOR KEY SHARE');
      await lock(connection, this.#options);
      // A write, since that waits for a synchronous standby, which a commit that was cut off may not have done.
      const commits = await this.#commitsBy(connection, 'UPDATE shard SET commits = commits WHERE id = 0 RETURNING *');
      const wasCommitted = commits > this.#commits;
      [this.#connection, this.#commits] = [connection, commits];
      return wasCommitted;
    });
  }

  /** How many commits the database knows of, if it is as this owner has left it. */
  async #commitsBy(connection: Connection, statement: string): Promise<number> {
    const { url } = this.#options;
    const [shard] = await connection.soon(connection.rows<{ epoch: number; commits: number; holder: string }>(statement)).catch((error: unknown) => {
      if (stateOf(error) === noTable) return [];
      throw error;
    });
    if (shard !== undefined && shard.epoch > this.#epoch) throw new DatabaseFailure(url, `was taken over by ${shard.holder}`, 'content');
    if (shard?.epoch !== this.#epoch || shard.commits < this.#commits) throw new DatabaseFailure(url, 'has lost writes that it had confirmed', 'content');
    return shard.commits;
  }

  async #pass(requests: readonly string[], writes: boolean): Promise<readonly unknown[]> {
    const rows = await this.#connection.rows<{ fenced: unknown }>('SELECT fenced($1, $2, $3)', this.#epoch, writes, `[${requests.join()}]`);
    return rows.map(({ fenced }) => fenced);
  }
}

/** Does something with a new connection, which stays open unless that fails. */
async function connected<T>(options: PostgresStoreOptions, name: string, work: (connection: Connection) => Promise<T>): Promise<T> {
  let connection: Connection | undefined;
  try {
    connection = await Connection.open(options, name);
    return await work(connection);
  } catch (error) {
    await connection?.close();
    throw failureOf(options.url, error);
  }
}

async function lock(connection: Connection, { url, busyTimeoutMs = 5_000 }: PostgresStoreOptions): Promise<void> {
  try {
    // To PostgreSQL 0 means for ever.
    await connection.soon(connection.run(`SET LOCAL lock_timeout = ${Math.max(1, busyTimeoutMs)}; SELECT pg_advisory_lock(${lockKey})`), busyTimeoutMs);
  } catch (error) {
    if (stateOf(error) !== lockNotAvailable) throw error;
    // The other one may still be making the tables.
    const [shard] = await connection.soon(connection.rows<{ holder: string }>('SELECT holder FROM shard')).catch(() => []);
    throw new DatabaseFailure(url, `is in use by ${shard?.holder ?? 'another process'}`, 'owner');
  }
}
