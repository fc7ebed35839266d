/** What a PostgreSQL store is opened with. @module */

/** The default of `patienceMs`.
 *  @internal */
export const defaultPatienceMs = 30_000;

/** Where a PostgreSQL store is, and how long it waits.
 *  @public */
export interface PostgresStoreOptions {
  /** `postgres://user@host:port/database`, with the parameters `sslmode`, `sslrootcert`, `sslcert`, `sslkey`, `user`,
   *  `port`, `host`, `channel_binding`, `connect_timeout` and `target_session_attrs` of libpq, and one or more hosts.
   *  Without `sslmode`, a database that is not on loopback must have TLS and a trusted certificate for its name. */
  readonly url: string;
  /** By default the one in the URL, or else the environment variable `PGPASSWORD`. */
  readonly password?: string;
  /** Gives the password for each new connection, instead of `password`, so that it can be rotated. */
  readonly getPassword?: () => Promise<string>;
  /** How long a request waits for a database that is away before it is refused: 30 seconds by default. */
  readonly patienceMs?: number;
  /** How long to wait for another process to let go of the database: 5 seconds by default. If that process is behind a
   *  pooler, it takes up to 5 seconds to see that it lives, and up to 15 that it has died. */
  readonly busyTimeoutMs?: number;
  /** Is told of risks in the setup, and when the connection is lost and back. A `Log` is one. */
  readonly log?: Readonly<Record<'info' | 'warn', (facts: Record<string, unknown>, sentence: string) => void>>;
}

/** The options within the package.
 *  @internal */
export interface DatabaseOptions extends PostgresStoreOptions {
  /** Cuts every connection that was opened with these options. */
  readonly signal?: AbortSignal;
}
