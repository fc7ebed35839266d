/** Reads the URL of a database. The driver could, but it takes a mistyped `sslmode` for none, knows only one host, and
 *  a configuration is checked without loading it. Spec: libpq, "Connection URIs". @module */

const modes = ['disable', 'require', 'verify-ca', 'verify-full'] as const;
const bindings = ['disable', 'prefer', 'require'] as const;
/** The values of `target_session_attrs` that a writer can use. */
const targets = ['any', 'read-write', 'primary'];
const parameters: readonly string[] = [
  'host',
  'port',
  'user',
  'sslmode',
  'sslrootcert',
  'sslcert',
  'sslkey',
  'channel_binding',
  'connect_timeout',
  'target_session_attrs',
];

/** What a URL must be, in words.
 *  @internal */
export const urlText = 'a URL such as postgres://user@host/database (docs/guides/postgres.md lists its parameters)';

/** The value of `sslrootcert` that stands for the authorities of the operating system.
 *  @internal */
export const systemAuthorities = 'system';

/** One of the servers that may have a database.
 *  @internal */
export interface DatabaseHost {
  /** A name, an address, or the directory of a Unix socket. */
  readonly host: string;
  readonly port: number;
  readonly sslmode: (typeof modes)[number];
}

/** Where a database is.
 *  @internal */
export interface DatabaseUrl {
  /** At least one, in the order to try. */
  readonly hosts: readonly DatabaseHost[];
  readonly database: string;
  /** The user and the password; each is empty when it is not given. */
  readonly user: string;
  readonly password: string;
  readonly files: Readonly<Record<'ca' | 'cert' | 'key', string | undefined>>;
  readonly channelBinding: (typeof bindings)[number];
  /** How long each host has to accept a connection; undefined leaves that to the caller. */
  readonly connectTimeoutMs: number | undefined;
}

type Parameters = Partial<Record<string, string>>;

/** Parses the URL of a database; undefined when it is invalid.
 *  @internal */
export function readUrl(text: string): DatabaseUrl | undefined {
  // The list of hosts is cut out, because the URL standard allows only one.
  const [, start, list = '', rest] = /^(postgres(?:ql)?:\/\/(?:[^/?#]*@)?)([^/?#]*)(.*)$/s.exec(text) ?? [];
  const url = start === undefined ? null : URL.parse(`${start}host${rest}`);
  // A password with a bare / or # runs on into the rest, which is shown in messages.
  if (url === null || !/^\/[^/@]+$/.test(url.pathname) || url.hash !== '') return undefined;
  // As in libpq, `+` is no space.
  const given: Parameters = Object.fromEntries(new URLSearchParams(url.search.replaceAll('+', '%2B')));
  if (Object.keys(given).some((name) => !parameters.includes(name))) return undefined;
  const [database, user, password] = [url.pathname.slice(1), url.username, url.password].map(decoded);
  const hosts = hostsOf(list, given);
  const channelBinding = bindings.find((binding) => binding === (given['channel_binding'] ?? 'prefer'));
  const { connect_timeout: timeout = '0', target_session_attrs: target = 'any' } = given;
  if (database === undefined || user === undefined || password === undefined) return undefined;
  if (!hosts || !channelBinding || !/^\d{1,4}$/.test(timeout) || !targets.includes(target)) return undefined;
  return {
    hosts,
    database,
    user: given['user'] ?? user,
    password,
    files: { ca: given['sslrootcert'], cert: given['sslcert'], key: given['sslkey'] },
    channelBinding,
    connectTimeoutMs: Number(timeout) * 1000 || undefined,
  };
}

/** The parameters `host` and `port` replace what stands before the path. One port serves for all hosts. */
function hostsOf(list: string, given: Parameters): readonly DatabaseHost[] | undefined {
  const listed = list.split(',').map((entry) => URL.parse(`postgres://${entry.replace(/^:/, 'localhost:')}`));
  if (!listed.every((entry) => entry !== null)) return undefined;
  const names = given['host']
    ? given['host'].split(',')
    : listed.map(({ hostname }) => decoded(hostname.replace(/^\[|\]$/g, '')));
  const ports = given['port'] ? given['port'].split(',') : listed.map(({ port }) => port);
  if (ports.length !== 1 && ports.length !== names.length) return undefined;
  const hosts = names.map((name, index) => {
    const [host, port] = [name || 'localhost', Number(ports[index % ports.length] || 5432)];
    const sslmode = modeOf(host, given);
    const isValid = name !== undefined && Number.isInteger(port) && port >= 1 && port <= 65_535;
    return isValid && sslmode !== undefined ? { host, port, sslmode } : undefined;
  });
  return hosts.every((host) => host !== undefined) ? hosts : undefined;
}

function modeOf(host: string, given: Parameters): DatabaseHost['sslmode'] | undefined {
  const namesFile = ['sslrootcert', 'sslcert', 'sslkey'].some((name) => name in given);
  // Channel binding needs TLS, and itself proves that the server knows the password.
  const local = given['channel_binding'] === 'require' ? 'require' : 'disable';
  const mode = modes.find(
    (each) => each === (given['sslmode'] ?? (isLocal(host) && !namesFile ? local : 'verify-full')),
  );
  // Anybody can get a certificate from a public authority, so the name is checked wherever those are trusted.
  if (given['sslrootcert'] === systemAuthorities) return mode === 'verify-full' ? mode : undefined; // as libpq does
  return mode === 'verify-ca' && !given['sslrootcert'] ? 'verify-full' : mode;
}

const isLocal = (host: string): boolean => /^(\/.*|localhost|::1|127(\.\d+){3})$/.test(host);

function decoded(part: string): string | undefined {
  try {
    return decodeURIComponent(part);
  } catch {
    return undefined;
  }
}

/** What a host is called in a message.
 *  @internal */
export const hostName = ({ host, port }: DatabaseHost): string => `${host.includes(':') ? `[${host}]` : host}:${port}`;

/** What a database is called in a message, behind "the".
 *  @internal */
export function databaseName(text: string): string {
  const url = readUrl(text);
  if (url === undefined) return 'PostgreSQL database';
  return `PostgreSQL database ${url.database} at ${url.hosts.map(hostName).join()}`;
}
