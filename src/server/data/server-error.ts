/** Why a server did not start, or ended: one line that names the key to change. @module */
import { resolve, sep } from 'node:path';
import { isOwned } from '../../stores/sqlite/owner.ts';
import { DatabaseFailure, type Matter } from '../../stores/postgres/failure.ts';
import type { Config } from '../../config/config.ts';

/** What Node says of a failed system call. */
interface SystemError extends Error {
  readonly code?: string;
  readonly syscall?: string;
  readonly address?: string;
  readonly port?: number;
  readonly path?: string;
}

/** Explains what a server rejected with.
 *  @returns the line; what isn't known is told as it came. */
export function explainError(error: unknown, config: Config): string {
  for (let cause: unknown = error; cause instanceof Error; cause = cause.cause) {
    const explained = explain(cause as SystemError, config);
    if (explained) return explained;
  }
  return error instanceof Error ? error.message : String(error);
}

/** What SQLite says of a file that can't be written, by the low byte of its code (sqlite.org/rescode.html). */
const ofStore: ReadonlyMap<number, string> = new Map([[8, 'EROFS'], [13, 'ENOSPC'], [14, 'EACCES']]);

const storeCodeOf = (error: unknown): string | undefined =>
  error instanceof Error && 'errcode' in error ? ofStore.get(Number(error.errcode) & 0xff) : undefined;

const remedies: Readonly<Record<Matter, string>> = {
  address: 'check that database, or name another with --store or the key store',
  password: 'check the key store.passwordFile, --store-password-file or the environment variable PGPASSWORD',
  owner: 'stop that process, or name another database with --store or the key store',
  content: 'check the database of the key store, then start again',
};

/** Explains why the store can't be used.
 *  @returns undefined when it is another error */
export function explainStore(error: unknown, { data }: Config): string | undefined {
  if (error instanceof DatabaseFailure) return `${error.message.slice(0, -1)}: ${remedies[error.matter]}.`;
  const code = storeCodeOf(error);
  return code && `The data directory ${data} ${troubleOf(code)}.`;
}

function explain(error: SystemError, config: Config): string | undefined {
  const store = explainStore(error, config);
  if (error instanceof DatabaseFailure) return store;
  if (store !== undefined) return `${store} ${remedyFor(storeCodeOf(error))}`;
  if (isOwned(error)) return `${error.message.replace(/\.$/, '')}: stop that process, or choose another directory with --data or the key data.`;
  if (error.syscall === 'listen' || error.syscall === 'bind') return explainListen(error, config);
  if (error.path === undefined || error.code === undefined) return undefined;
  const [key] = filesNamedIn(config).find(([, file]) => file === error.path) ?? [];
  if (key !== undefined) return `${error.path} (${key}) ${troubleOf(error.code)}.`;
  const inside = resolve(error.path) === config.data || resolve(error.path).startsWith(config.data + sep);
  if (!inside) return undefined;
  const isFile = resolve(error.path) !== config.data && isDenied(error.code);
  if (isFile) return `${error.path} ${troubleOf(error.code)}. Check the owner and mode of this file and of its directory.`;
  return `The data directory ${config.data} ${troubleOf(error.code)}. ${remedyFor(error.code)}`;
}

const isDenied = (code: string | undefined): boolean => code === 'EACCES' || code === 'EPERM';

/** A directory that root has filled has the data, and another one would give an empty server. */
const remedyFor = (code: string | undefined): string =>
  `${isDenied(code) ? 'Check its owner and mode, or choose' : 'Choose'} another with --data or the key data.`;

/** The files that a configuration names, by key. */
const filesNamedIn = ({ tls, s2s, calls, groups, components }: Config): readonly (readonly [key: string, file: unknown])[] => [
  ['tls.keyFile', tls.keyFile], ['tls.certFile', tls.certFile], ['s2s.ca', s2s.ca], ['calls.secretFile', calls?.secretFile], ['groups', groups],
  ...components.map(({ secretFile }, index) => [`components[${index}].secretFile`, secretFile] as const),
];

const fileTrouble: Readonly<Record<string, string>> = {
  ENOENT: 'does not exist',
  EACCES: 'is not accessible to this user',
  EPERM: 'is not accessible to this user',
  EROFS: 'is on a read-only disk',
  ENOSPC: 'is on a full disk',
  ENOTDIR: 'has a file in its path where a directory must be',
  EEXIST: 'is a file, not a directory',
};

/** What an error code of the system says of a file, as the rest of a sentence. */
export const troubleOf = (code: string): string => fileTrouble[code] ?? `fails with ${code}`;

function explainListen({ code, address, port }: SystemError, config: Config): string {
  if (port !== undefined && port !== 0 && config.inspector.port === port) return `${address} port ${port}, for the inspector, ${code === 'EADDRINUSE' ? 'is in use by another program' : `can't be opened (${code})`}. Choose another port with --inspector-port or the key inspector.port.`;
  if (port !== undefined && port !== 0 && config.console?.port === port) {
    const trouble = code === 'EADDRINUSE' ? 'is in use by another program' : `can't be opened (${code})`;
    return `${address} port ${port}, for the console, ${trouble}. Check the keys console.host and console.port.`;
  }
  const key = Object.entries(config.ports).find(([, value]) => value === port)?.[0];
  const option = key && `--${key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}-port`;
  const place = [address, port].filter((part) => part !== undefined).join(' port ');
  const ofProxy = config.transferProxy?.port === port ? ' Choose another port with the key transferProxy.port.' : '';
  const other = key ? ` Choose another port with ${option} or the key ports.${key}.` : ofProxy;
  if (code === 'EADDRINUSE') return `${place} is in use by another program.${other}`;
  if (code === 'EACCES') return `This user may not open ${place}; ports below 1024 need special rights.${other}`;
  if (code === 'EADDRNOTAVAIL' || code === 'EAFNOSUPPORT') {
    return `${address} is not an address of this machine. Choose another address with ${hostKeyOf(address, config)}.`;
  }
  return `${place} can't be opened (${code}).${other}`;
}

/** The setting from which a listening address comes. */
function hostKeyOf(address: string | undefined, { host, httpHost, componentHost }: Config): string {
  const key = Object.entries({ host, httpHost, componentHost }).find(([, all]) => all?.includes(address ?? ''))?.[0];
  return key === undefined || key === 'host' ? '--host or the key host' : `the key ${key}`;
}
