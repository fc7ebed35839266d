/** A program for people who have a desktop, run on one of its own: a screen that nobody sees, a session bus, and a
 *  home, all of which end with it. @module */
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { chown, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import type { Readable } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import type { Connection } from '../../support/world/connection.ts';
import type { Place } from './server.ts';

/** A desktop with a program on it. */
export interface Desktop {
  /** The program's home directory. */
  readonly home: string;
  /** What the program has said, for whoever wonders. */
  said(): string;
  /** Ends the program, and starts it again once that is done which happens meanwhile. */
  away(meanwhile: () => Promise<void>): Promise<void>;
  /** Ends the program, and removes its home. */
  close(): Promise<void>;
}

/** The packages that are missing here for programs on a desktop; undefined when none is.
 *  @param programs the package of each */
export function lackingFor(programs: Readonly<Record<string, string>>): string | undefined {
  const missing = Object.entries({ ...programs, Xvfb: 'xvfb', 'dbus-daemon': 'dbus' }).filter(
    ([program]) => !existsSync(`/usr/bin/${program}`),
  );
  return missing.length === 0 ? undefined : missing.map(([, name]) => name).join(', ');
}

/** The certificate of the server at the other end of a connection, as programs keep it. */
export const certificateOf = ({ socket }: Connection): string =>
  (socket as TLSSocket).getPeerX509Certificate()?.toString() ?? '';

/** The first column of what a program has in a database; nothing before it has opened that: whoever is first makes
 *  files beside it, and they are to be its own. */
export function inDatabase(file: string, query: string): readonly string[] {
  if (!existsSync(`${file}-shm`)) return [];
  // The program locks it for a moment when it starts.
  const database = new DatabaseSync(file, { readOnly: true, timeout: 10_000 });
  try {
    return database
      .prepare(query)
      .all()
      .map((row) => String(Object.values(row)[0]));
  } finally {
    database.close();
  }
}

/** Programs for people are not made for root, and some say so: for root they run as nobody. */
const user = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : undefined;

/** Opens a desktop.
 *  @param command the program and its arguments
 *  @param furnish puts files into the home before the program looks at them
 *  @param instead files of the home that the program, and nobody else, finds in the place of files of the system; only
 *  root can do that */
export async function openDesktop(
  command: (home: string) => readonly string[],
  furnish: (home: string) => Promise<void>,
  instead: Readonly<Record<string, string>> = {},
): Promise<Desktop> {
  const home = await mkdtemp(join(tmpdir(), 'waystate-desktop-'));
  await furnish(home);
  if (user !== undefined)
    for (const name of ['', ...(await readdir(home, { recursive: true }))])
      await chown(join(home, name), user.uid, user.gid);
  const bus = `unix:path=${home}/bus`;
  // No bus of the system, no keyring: nothing that is somebody else's.
  const env = {
    HOME: home,
    PATH: '/usr/bin:/bin',
    LANG: 'C.UTF-8',
    NO_AT_BRIDGE: '1',
    PYTHON_KEYRING_BACKEND: 'keyring.backends.null.Keyring',
    DBUS_SYSTEM_BUS_ADDRESS: `unix:path=${home}/none`,
    DBUS_SESSION_BUS_ADDRESS: bus,
  };
  const children: ChildProcess[] = [];
  /** Starts a part of the desktop, and waits for what it writes when it is ready. */
  const part = async (name: string, ...args: readonly string[]): Promise<string> => {
    const child = spawn(name, args, { cwd: home, env, ...user, stdio: ['ignore', 'ignore', 'ignore', 'pipe'] });
    children.unshift(child);
    let line = '';
    // The line break may come by itself; Xvfb ends when nobody reads it.
    for await (const text of child.stdio[3] as Readable) if ((line += String(text)).endsWith('\n')) return line.trim();
    throw new Error(`${name} does not start`);
  };
  await part('dbus-daemon', '--session', '--nofork', '--nopidfile', `--address=${bus}`, '--print-address=3');
  const display = await part('Xvfb', '-displayfd', '3', '-nolisten', 'tcp');
  const isPlain = Object.keys(instead).length === 0;
  const [name = '', ...args] = isPlain
    ? command(home)
    : ['unshare', '--mount', 'sh', '-ec', withFiles(home, instead), 'sh', ...command(home)];
  let said = '';
  const start = (): ChildProcess => {
    const child = spawn(name, args, {
      cwd: home,
      env: { ...env, DISPLAY: `:${display}` },
      ...(isPlain ? user : {}),
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    for (const output of [child.stdout, child.stderr])
      output.setEncoding('utf8').on('data', (text: string) => (said += text));
    return child;
  };
  let program = start();
  return {
    home,
    said: () => said,
    async away(meanwhile) {
      await end(program);
      await meanwhile();
      program = start();
    },
    async close() {
      for (const child of [program, ...children]) await end(child);
      await rm(home, { recursive: true });
    },
  };
}

/** Where a program looks for addresses and trust, and the files of its home that it finds there (writeNetwork). */
export const network = {
  '/etc/ssl/certs/ca-certificates.crt': 'certificates',
  '/etc/hosts': 'hosts',
  '/etc/resolv.conf': 'resolv.conf',
};

/** Writes what a program is to know of the network: one server and its certificate. Questions for other names are
 *  answered by nobody, and none leaves the machine. */
export async function writeNetwork(
  home: string,
  { domain, host }: Pick<Place, 'domain' | 'host'>,
  certificate: string,
): Promise<void> {
  await writeFile(join(home, 'certificates'), certificate);
  await writeFile(join(home, 'hosts'), `${host} ${domain}\n`);
  await writeFile(join(home, 'resolv.conf'), `nameserver ${host}\n`);
}

/** A line for the shell that puts files in the place of others, for itself alone, and becomes the program that it is
 *  given. */
function withFiles(home: string, instead: Readonly<Record<string, string>>): string {
  const mounts = Object.entries(instead).map(([path, file]) => `mount --bind '${join(home, file)}' '${path}'`);
  return [...mounts, 'exec setpriv --reuid 65534 --regid 65534 --clear-groups "$@"'].join('\n');
}

async function end(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  child.kill();
  await once(child, 'exit');
}
