/** One connection to the database, at the first of its hosts that can be used. A pooler may give each transaction to
 *  another session, so behind one the settings are made in each transaction, and each statement has one. Not here: TLS
 *  and authentication (client.ts), whose the database is (claim.ts), what follows when the connection is lost
 *  (store.ts). @module */
import pg from 'pg';
import { TIMEOUTS } from '../../hub/storage/postgres-timeouts.ts';
import { clientFor } from './client.ts';
import type { Target } from './client.ts';
import { DatabaseFailure, failureOf } from './failure.ts';
import type { DatabaseOptions } from './options.ts';
import { hostName, readUrl, urlText } from './url.ts';

/** A connection that owes an answer for so long counts as lost: a network that drops packets says nothing.
 *  @internal */
export const silenceMs = 15_000;

/** Settings of PostgreSQL, by name.
 *  @internal */
export type Settings = Readonly<Record<string, string | number>>;

const storeSettings: Settings = {
  search_path: 'waystate',
  standard_conforming_strings: 'on',
  // Each statement is planned once, perhaps while its table is empty, and must take its index all the same.
  plan_cache_mode: 'force_generic_plan',
  enable_seqscan: 'off',
  enable_bitmapscan: 'off',
  jit: 'off',
};

/** A machine that has died lets go of the database after half a minute, in place of two hours. */
const directSettings: Settings = {
  default_transaction_isolation: 'read committed',
  tcp_keepalives_idle: 15,
  tcp_keepalives_interval: 5,
  tcp_keepalives_count: 3,
  tcp_user_timeout: 30_000,
};
/** The same behind a pooler, whose socket stays alive. */
const pooledSettings: Settings = {
  transaction_isolation: 'read committed',
  idle_in_transaction_session_timeout: 30_000,
};

type Scope = 'SESSION' | 'LOCAL';

/** An answer means that it is durable, so `synchronous_commit` is raised. What is stricter than that stays. */
const durably = (scope: Scope): string =>
  `SELECT set_config('synchronous_commit', 'on', ${scope === 'LOCAL'}) `
  + "WHERE current_setting('synchronous_commit') = 'off'";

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
  /** The settings that each transaction makes; undefined where the session has them. */
  #local: Settings | undefined;
  #isInTransaction = false;
  #isOfStore = false;

  private constructor(target: Target, name: string, longestSilenceMs: number) {
    this.#silenceMs = longestSilenceMs;
    this.#target = target;
    this.#client = clientFor(target, name);
    this.lost = new Promise((resolve) => this.#client.on('error', resolve));
  }

  /** Opens a connection with the settings that the store needs.
   *  @param name under which `pg_stat_activity` shows it. Sessions are ended by that name, so it is a setting: a pooler
   *  would leave the name of the login on a session that serves another client. */
  static async open(options: DatabaseOptions, name: string, longestSilenceMs = silenceMs): Promise<Connection> {
    const connection = await Connection.#connect(options, 'waystate', longestSilenceMs);
    connection.#isOfStore = true;
    await connection.#prepare(connection.#setUp({ ...storeSettings, application_name: name }));
    return connection;
  }

  /** Opens a connection that only switches the operator's timeouts off.
   *  @throws (rejects) DatabaseFailure */
  static async openPlain(options: DatabaseOptions, name: string, longestSilenceMs = silenceMs): Promise<Connection> {
    const connection = await Connection.#connect(options, name, longestSilenceMs);
    await connection.#prepare(connection.#setUp({})).catch((error: unknown) => {
      throw failureOf(options.url, error);
    });
    return connection;
  }

  /** As in libpq, the next host is tried when one is away, but not when it refuses the user or fails a check of TLS. Of
   *  several hosts, those that are read-only are skipped.
   *  @throws (rejects) DatabaseFailure */
  static async #connect(options: DatabaseOptions, name: string, longestSilenceMs: number): Promise<Connection> {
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

  /** Whether the connection goes through a pooler. Its mode can't be told for sure, so nothing may be left in the
   *  session. */
  get isPooled(): boolean {
    return this.#local !== undefined;
  }

  /** Changes settings for the rest of the connection. Only between transactions. */
  async configure(settings: Settings): Promise<void> {
    if (this.#local === undefined) await this.run(this.#scriptOf(settings, 'SESSION'));
    else this.#local = { ...this.#local, ...settings };
  }

  /** Does something with a second, plain connection to the same host. */
  async withSibling<T>(work: (sibling: Connection) => Promise<T>): Promise<T> {
    const sibling = new Connection(this.#target, 'waystate', siblingSilenceMs);
    await sibling.#prepare(sibling.#client.connect());
    return sibling.withTimeout(work(sibling)).finally(() => sibling.close());
  }

  /** Carries out one statement. It is sent at once, also when the one before has no answer yet. */
  async rows<Row extends object>(text: string, ...values: unknown[]): Promise<Row[]> {
    return (await this.#withSettings(() => this.#client.query<Row>(text, values))).rows;
  }

  /** Carries out a statement that always gives one row. */
  async row<Row extends object>(text: string, ...values: unknown[]): Promise<Row> {
    return (await this.rows<Row>(text, ...values))[0] as Row;
  }

  /** Carries out any number of statements. Transactions begin and end by `begin` and `end`. */
  async run(script: string): Promise<void> {
    await this.#withSettings(() => this.#client.query(script));
  }

  async begin(mode = ''): Promise<void> {
    this.#isInTransaction = true;
    await this.#client.query(`BEGIN ${mode};${this.#local === undefined ? '' : this.#scriptOf(this.#local, 'LOCAL')}`);
  }

  /** Ends the transaction, if there is one. */
  async end(how: 'COMMIT' | 'ROLLBACK'): Promise<void> {
    if (!this.#isInTransaction) return;
    this.#isInTransaction = false;
    await this.#client.query(how);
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

  /** The three parts of a transaction of its own travel together. A commit after a failure is a rollback. */
  async #withSettings<T>(send: () => Promise<T>): Promise<T> {
    if (this.#local === undefined || this.#isInTransaction) return send();
    return (await Promise.all([this.begin(), send(), this.end('COMMIT')]))[1];
  }

  /** A plain connection's script has no query, which would take the snapshot of a transaction before its locks. */
  #scriptOf(settings: Settings, scope: Scope): string {
    const lines = Object.entries(settings).map(
      ([name, value]) => `SET ${scope} ${name} = ${pg.escapeLiteral(String(value))};`,
    );
    return lines.join('') + (this.#isOfStore ? durably(scope) : '');
  }

  /** At the login, the server announces its process id, and a pooler one of its own making. */
  async #setUp(settings: Settings): Promise<void> {
    const { pid, timeouts } = await this.row<{ pid: number; timeouts: string[] }>(
      `SELECT pg_backend_pid() AS pid, ARRAY(${TIMEOUTS}) AS timeouts`,
    );
    if (pid !== (this.#client as pg.Client & { readonly processID: number }).processID) this.#local = {};
    await this.configure({
      ...Object.fromEntries(timeouts.map((name) => [name, 0])),
      ...(this.#isOfStore && (this.isPooled ? pooledSettings : directSettings)),
      ...settings,
    });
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
