/** Reads the URL of a database. The driver could, but it takes a mistyped `sslmode` for none, and a configuration is
 *  checked without loading it. Spec: libpq, "Connection URIs". @module */

const modes = ['disable', 'require', 'verify-ca', 'verify-full'] as const;
const parameters: readonly string[] = ['host', 'port', 'user', 'sslmode', 'sslrootcert', 'sslcert', 'sslkey'];

/** What a URL must be, in words.
 *  @internal */
export const urlText = 'a URL such as postgres://user@host/database (docs/guides/postgres.md lists its parameters)';

/** Where a database is.
 *  @internal */
export interface DatabaseUrl {
  /** A name, an address, or the directory of a Unix socket. */
  readonly host: string;
  readonly port: number;
  readonly database: string;
  /** The user and the password; each is empty when it is not given. */
  readonly user: string;
  readonly password: string;
  readonly sslmode: (typeof modes)[number];
  readonly files: Readonly<Record<'ca' | 'cert' | 'key', string | undefined>>;
}

/** Parses the URL of a database; undefined when it is invalid.
 *  @internal */
export function readUrl(text: string): DatabaseUrl | undefined {
  const url = /^postgres(ql)?:\/\//.test(text) ? URL.parse(text) : null;
  // A password with a bare / or # runs on into the rest, which is shown in messages.
  if (url === null || !/^\/[^/@]+$/.test(url.pathname) || url.hash !== '') return undefined;
  const given: Partial<Record<string, string>> = Object.fromEntries(url.searchParams);
  const parts = decoded([url.hostname.replace(/^\[|\]$/g, ''), url.pathname.slice(1), url.username, url.password]);
  if (parts === undefined || Object.keys(given).some((name) => !parameters.includes(name))) return undefined;
  const [hostname, database = '', user = '', password = ''] = parts;
  const host = given['host'] || hostname || 'localhost';
  const port = Number(given['port'] || url.port || 5432);
  const files = { ca: given['sslrootcert'], cert: given['sslcert'], key: given['sslkey'] };
  const isPlain = isLocal(host) && Object.values(files).every((file) => file === undefined);
  const sslmode = modes.find((mode) => mode === (given['sslmode'] ?? (isPlain ? 'disable' : 'verify-full')));
  if (sslmode === undefined || !Number.isInteger(port) || port < 1 || port > 65_535) return undefined;
  return { host, port, database, user: given['user'] ?? user, password, sslmode, files };
}

const isLocal = (host: string): boolean => /^(\/.*|localhost|::1|127(\.\d+){3})$/.test(host);

function decoded(parts: readonly string[]): readonly string[] | undefined {
  try {
    return parts.map(decodeURIComponent);
  } catch {
    return undefined;
  }
}

/** What a database is called in a message, behind "the".
 *  @internal */
export function databaseName(text: string): string {
  const url = readUrl(text);
  if (url === undefined) return 'PostgreSQL database';
  return `PostgreSQL database ${url.database} at ${url.host.includes(':') ? `[${url.host}]` : url.host}:${url.port}`;
}
