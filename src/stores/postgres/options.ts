/** What a PostgreSQL store is opened with. @module */

/** Where a PostgreSQL store is, and how long it waits.
 *  @public */
export interface PostgresStoreOptions {
  /** `postgres://user@host:port/database`, with the parameters `sslmode`, `sslrootcert`, `sslcert`, `sslkey`, `user`,
   *  `port`, and `host` for the directory of a Unix socket. Without `sslmode`, a database that is not on loopback must
   *  have TLS and a trusted certificate for its name. */
  readonly url: string;
  /** By default the one in the URL, or else the environment variable `PGPASSWORD`. */
  readonly password?: string;
  /** How long a request waits for a database that is away before it is refused: 30 seconds by default. */
  readonly patienceMs?: number;
  /** How long to wait for another process to let go of the database: 5 seconds by default. */
  readonly busyTimeoutMs?: number;
  /** Is told when the connection is lost, and when it is back. A `Log` is one. */
  readonly log?: Readonly<Record<'info' | 'warn', (facts: Record<string, unknown>, sentence: string) => void>>;
}
