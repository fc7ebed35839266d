/** One connection to the database, at the first of its hosts that can be used. Not here: TLS and authentication
 *  (client.ts), whose the database is (claim.ts), what follows when the connection is lost (store.ts). @module */
import type pg from 'pg';
import { clientFor } from './client.ts';
import type { Target } from './client.ts';
import { DatabaseFailure, failureOf } from './failure.ts';
import type { DatabaseOptions } from './options.ts';
import { connectAsMeant } from './plus-sign.ts';
import { hostName, readUrl, urlText } from './url.ts';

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

/** How long a second connection that only looks at the first may take to answer. */
const siblingSilenceMs = 2_000;

/** @internal */
export class Connection {
  /** Settles, with the reason, when the connection has broken. */
  readonly lost: Promise<Error>;
  readonly #client: pg.Client;
  readonly #target: Target;
  readonly #silenceMs: number;
  #wasCut = false;

  private constructor(target: Target, name: string, longestSilenceMs: number) {
    this.#silenceMs = longestSilenceMs;
    this.#target = target;
    this.#client = clientFor(target, name);
    this.lost = new Promise((resolve) => this.#client.on('error', resolve));
  }

  /** Opens a connection with the settings that the store needs.
   *  @param name under which `pg_stat_activity` shows it */
  static async open(options: DatabaseOptions, name: string, longestSilenceMs = silenceMs): Promise<Connection> {
    const connection = await Connection.openPlain(options, name, longestSilenceMs);
    await connection.#prepare(connection.run(settings));
    return connection;
  }

  /** Opens a connection and changes none of its settings. As in libpq, the next host is tried when one is away, but not
   *  when it refuses the user or fails a check of TLS. Of several hosts, those that are read-only are skipped.
   *  @throws (rejects) DatabaseFailure */
  static openPlain(options: DatabaseOptions, name: string, longestSilenceMs = silenceMs): Promise<Connection> {
    return connectAsMeant(options, (url) => Connection.#openFirstHost({ ...options, url }, name, longestSilenceMs));
  }

  static async #openFirstHost(options: DatabaseOptions, name: string, longestSilenceMs: number): Promise<Connection> {
    const url = readUrl(options.url);
    if (url === undefined) throw new DatabaseFailure(options.url, `needs ${urlText}`, 'address');
    const problems: string[] = [];
    for (const host of url.hosts) {
      try {
        options.signal?.throwIfAborted();
        const connection = new Connection({ options, url, host }, name, longestSilenceMs);
        connection.#cutOn(options.signal);
        await connection.#prepare(connection.#client.connect(), url.connectTimeoutMs);
        if (url.hosts.length > 1) await connection.#prepare(connection.#requireWritable());
        return connection;
      } catch (error) {
        const failure = failureOf(options.url, error);
        if (url.hosts.length === 1) throw failure;
        problems.push(`${hostName(host)} ${failure.problem}`);
        if (failure.isTransient && problems.length < url.hosts.length) continue;
        throw new DatabaseFailure(options.url, `can't be used (${problems.join('; ')})`, failure.matter, failure);
      }
    }
    throw new Error('a URL has at least one host');
  }

  /** Whether this side has broken the connection off. The server may not have noticed. */
  get wasCut(): boolean {
    return this.#wasCut;
  }

  /** The process id that the server announced at the login. A pooler announces one of its own making. */
  get announcedPid(): number {
    return (this.#client as pg.Client & { readonly processID: number }).processID;
  }

  /** Does something with a second, plain connection to the same host. */
  async withSibling<T>(work: (sibling: Connection) => Promise<T>): Promise<T> {
    const sibling = new Connection(this.#target, 'waystate', siblingSilenceMs);
    await sibling.#prepare(sibling.#client.connect());
    return sibling.withTimeout(work(sibling)).finally(() => sibling.close());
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
    return this.within(this.#silenceMs + extraMs, work);
  }

  /** Waits for work on this connection, which is cut after the given time. */
  within<T>(ms: number, work: Promise<T>): Promise<T> {
    const timer = setTimeout(() => this.destroy(new Error(`no answer in ${ms / 1000} s`)), ms);
    return work.finally(() => clearTimeout(timer));
  }

  destroy(reason?: Error): void {
    this.#wasCut = true;
    this.#client.connection.stream.destroy(reason);
  }

  close(): Promise<void> {
    return this.withTimeout(this.#client.end());
  }

  /** Waits for a step without which the connection is of no use. */
  async #prepare(step: Promise<unknown>, ms = this.#silenceMs): Promise<void> {
    await this.within(ms, step).catch((error: unknown) => {
      this.destroy();
      throw error;
    });
  }

  async #requireWritable(): Promise<void> {
    const { isReadOnly } = await this.row<{ isReadOnly: boolean }>(
      `SELECT current_setting('transaction_read_only')::boolean AS "isReadOnly"`,
    );
    if (isReadOnly)
      throw new DatabaseFailure(this.#target.options.url, 'is read-only', 'address', { isTransient: true });
  }

  #cutOn(signal: AbortSignal | undefined): void {
    const cut = (): void => this.destroy(new Error('given up'));
    signal?.addEventListener('abort', cut);
    this.#client.once('end', () => signal?.removeEventListener('abort', cut));
  }
}
