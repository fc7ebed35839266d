/** One connection to the database, and the only file that knows the driver. Not here: whose the database is (claim.ts),
 *  what follows when the connection is lost (store.ts). @module */
import { readFileSync } from 'node:fs';
import type { ConnectionOptions } from 'node:tls';
import pg from 'pg';
import { DatabaseFailure } from './failure.ts';
import type { PostgresStoreOptions } from './options.ts';
import { readUrl, urlText } from './url.ts';
import type { DatabaseUrl } from './url.ts';

/** A connection that owes an answer for so long counts as lost: a network that drops packets says nothing.
 *  @internal */
export const silenceMs = 15_000;

const settings = `
  SET search_path = waystate;
  SET standard_conforming_strings = on;
  SET default_transaction_isolation = 'read committed';
  SET statement_timeout = 0; SET lock_timeout = 0; SET idle_in_transaction_session_timeout = 0;
  -- An answer means that it is durable. What is stricter than that stays.
  SELECT set_config('synchronous_commit', 'on', false) WHERE current_setting('synchronous_commit') = 'off';
  -- A machine that has died lets go of the database after half a minute, in place of two hours.
  SET tcp_keepalives_idle = 15; SET tcp_keepalives_interval = 5; SET tcp_keepalives_count = 3; SET tcp_user_timeout = 30000;
  -- Each statement is planned once, perhaps while its table is empty, and must take its index all the same.
  SET plan_cache_mode = force_generic_plan; SET enable_seqscan = off; SET enable_bitmapscan = off; SET jit = off`;

/** @internal */
export class Connection {
  /** Settles, with the reason, when the connection has broken. */
  readonly lost: Promise<Error>;
  readonly #client: pg.Client;
  readonly #silenceMs: number;

  private constructor(client: pg.Client, longestSilenceMs: number) {
    this.#silenceMs = longestSilenceMs;
    this.#client = client;
    this.lost = new Promise((resolve) => client.on('error', resolve));
    // No number of a store is above 2^53.
    client.setTypeParser(pg.types.builtins.INT8, Number);
  }

  /** @param name under which `pg_stat_activity` shows it */
  static async open(options: PostgresStoreOptions, name: string, longestSilenceMs = silenceMs): Promise<Connection> {
    const connection = new Connection(
      new pg.Client({ ...configOf(options), application_name: name }),
      longestSilenceMs,
    );
    try {
      await connection.withTimeout(connection.#client.connect().then(() => connection.run(settings)));
      return connection;
    } catch (error) {
      connection.destroy();
      throw error;
    }
  }

  /** Carries out one statement. It is sent at once, also when the one before has no answer yet. */
  async rows<Row extends object>(text: string, ...values: unknown[]): Promise<Row[]> {
    return (await this.#client.query<Row>(text, values)).rows;
  }

  /** Carries out a statement that always gives one row. */
  async row<Row extends object>(text: string, ...values: unknown[]): Promise<Row> {
    return (await this.rows<Row>(text, ...values))[0] as Row;
  }

  /** Carries out any number of statements. */
  async run(script: string): Promise<void> {
    await this.#client.query(script);
  }

  /** Waits for work on this connection, which is cut when that takes too long.
   *  @param extraMs how long the work may rightly wait for somebody else */
  withTimeout<T>(work: Promise<T>, extraMs = 0): Promise<T> {
    const timer = setTimeout(
      () => this.destroy(new Error(`no answer in ${(this.#silenceMs + extraMs) / 1000} s`)),
      this.#silenceMs + extraMs,
    );
    return work.finally(() => clearTimeout(timer));
  }

  destroy(reason?: Error): void {
    this.#client.connection.stream.destroy(reason);
  }

  close(): Promise<void> {
    return this.withTimeout(this.#client.end());
  }
}

function configOf({ url: text, password: given }: PostgresStoreOptions): pg.ClientConfig {
  const url = readUrl(text);
  if (url === undefined) throw new DatabaseFailure(text, `needs ${urlText}`, 'address');
  const { host, port, database, user } = url;
  const password = (): string => {
    const found = given || url.password || process.env['PGPASSWORD'];
    if (!found) throw new DatabaseFailure(text, 'asks for a password', 'password');
    return found;
  };
  return {
    host,
    port,
    database,
    user,
    password,
    ssl: tlsOf(url),
    enableChannelBinding: true,
    pipeline: true,
    keepAlive: true,
    keepAliveInitialDelayMillis: silenceMs,
  };
}

/** The files are read for each connection, so that renewed ones need no restart. */
function tlsOf({ sslmode, files: { ca, cert, key } }: DatabaseUrl): ConnectionOptions | false {
  return (
    sslmode !== 'disable' && {
      ...(ca !== undefined && { ca: readFileSync(ca) }),
      ...(cert !== undefined && { cert: readFileSync(cert) }),
      ...(key !== undefined && { key: readFileSync(key) }),
      // As in libpq, an authority that is named is asked with `require` too.
      rejectUnauthorized: sslmode !== 'require' || ca !== undefined,
      ...(sslmode !== 'verify-full' && { checkServerIdentity: () => undefined }),
    }
  );
}
