/** A PostgreSQL of one's own, from Debian's package: in a temporary directory, on a Unix socket there and on a loopback
 *  address. @module */
import { execFile, spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { chownSync, existsSync, globSync, mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { rename } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import pg from 'pg';
import { tables } from '../../../../src/stores/tables.ts';
import { freeNetwork } from '../../../support/free-port.ts';

/** WAYSTATE_POSTGRES names the folder with the programs of another version. */
const programs =
  process.env['WAYSTATE_POSTGRES'] ?? globSync('/usr/lib/postgresql/*/bin/initdb').map(dirname).sort().at(-1) ?? '';
export const isInstalled = programs !== '';

/** PostgreSQL refuses to run as root; then it runs as nobody. */
export const user = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : undefined;

/** Of the user `waystate`, who is no superuser and owns the database `waystate`. It is asked for over TCP only. */
export const password = 'wh@t/light #breaks';

const run = promisify(execFile);

/** Makes a data directory. `initdb` takes over a second, so its first result is kept, and copied from then on. */
async function initialize(data: string): Promise<void> {
  const options = ['-U', 'admin', '-E', 'UTF8', '--no-locale', '--no-sync'];
  options.push('--auth-local=trust', '--auth-host=scram-sha-256');
  const initdb = join(programs, 'initdb');
  const key = hash('sha1', JSON.stringify([statSync(initdb).mtimeMs, process.getuid?.(), options]));
  const kept = join(import.meta.dirname, '../../../../node_modules/.cache/waystate/postgres', key);
  if (existsSync(kept)) return void (await run('cp', ['-a', kept, data]));
  await run(initdb, ['-D', data, ...options], { ...user, cwd: dirname(data) });
  mkdirSync(dirname(kept), { recursive: true });
  const copy = mkdtempSync(`${kept}-`);
  await run('cp', ['-a', `${data}/.`, copy]);
  // Others see the copy only once it is whole. If one of them was faster, theirs stays.
  await rename(copy, kept).catch(() => rmSync(copy, { recursive: true }));
}

export class Cluster {
  /** An address of its own, and a port below those that the system hands out: nobody takes it during a restart. */
  readonly host = `${freeNetwork()}.1`;
  readonly port = 15_432;
  directory = '';
  /** Told of what PostgreSQL logs, in pieces of any size. */
  onLog: ((text: string) => void) | undefined;
  #process: ChildProcess | undefined;
  readonly #settings: readonly string[];
  readonly #abort = (): void => void this.#process?.kill('SIGQUIT');

  /** @param settings by default it does not wait for the disk: no test cuts the power */
  constructor(settings: readonly string[] = ['fsync=off', 'shared_buffers=16MB', 'autovacuum=off']) {
    this.#settings = settings;
  }

  /** The first process, while it runs. */
  get pid(): number | undefined {
    return this.#process?.pid;
  }

  /** By the Unix socket. */
  url(database = 'waystate'): string {
    return `postgres:///${database}?host=${this.directory}&port=${this.port}&user=waystate`;
  }

  async create(): Promise<void> {
    if (!isInstalled) throw new Error('PostgreSQL is not installed: apt-get install postgresql');
    this.directory = mkdtempSync(join(tmpdir(), 'waystate-postgres-'));
    if (user) chownSync(this.directory, user.uid, user.gid);
    await initialize(join(this.directory, 'data'));
    process.on('exit', this.#abort);
    await this.start();
    await this.sql(`CREATE USER waystate PASSWORD '${password}'`, 'postgres');
    await this.database('waystate');
  }

  async start(...more: readonly string[]): Promise<void> {
    const settings = [
      `listen_addresses=${this.host}`,
      `port=${this.port}`,
      `unix_socket_directories=${this.directory}`,
      ...this.#settings,
      ...more,
    ];
    const child = spawn(join(programs, 'postgres'), ['-D', 'data', ...settings.map((each) => `--${each}`)], {
      ...user,
      cwd: this.directory,
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    this.#process = child;
    let log = '';
    await new Promise<void>((resolve, reject) => {
      child.stderr
        .setEncoding('utf8')
        .on('data', (text: string) => this.onLog?.(text))
        .on(
          'data',
          (text: string) => (log = log.slice(-2000) + text).includes('ready to accept connections') && resolve(),
        );
      child.on('error', reject).on('close', () => reject(new Error(`PostgreSQL has not started: ${log}`)));
    });
  }

  /** @param how after a crash it recovers from its log */
  async stop(how: 'in order' | 'crash' = 'in order'): Promise<void> {
    const child = this.#process;
    this.#process = undefined;
    if (child?.kill(how === 'crash' ? 'SIGQUIT' : 'SIGINT')) await once(child, 'close');
  }

  /** Makes a database, and gives its URL. */
  async database(name: string, options = 'OWNER waystate'): Promise<string> {
    await this.sql(`CREATE DATABASE ${name} ${options}`, 'postgres');
    return this.url(name);
  }

  /** Empties the store, which is far quicker than to make another. */
  async empty(database = 'waystate'): Promise<void> {
    await this.sql(
      `${tables
        .toReversed()
        .map((table) => `DELETE FROM ${table};`)
        .join('')} INSERT INTO retired VALUES (0, 0, 0); INSERT INTO origin VALUES (1)`,
      database,
    );
  }

  /** As the superuser. */
  async sql(text: string, database = 'waystate'): Promise<readonly Record<string, unknown>[]> {
    const client = new pg.Client({
      host: this.directory,
      port: this.port,
      user: 'admin',
      database,
      ssl: false,
      options: '-c search_path=waystate',
    });
    await client.connect();
    return (await client.query<Record<string, unknown>>(text).finally(() => client.end())).rows;
  }

  /** Runs a client program of PostgreSQL as the superuser, and gives its output. */
  async tool(name: 'pg_dump' | 'psql', ...args: readonly string[]): Promise<string> {
    const where = [`--host=${this.directory}`, `--port=${this.port}`, '--username=admin'];
    return (await run(join(programs, name), [...where, ...args], { maxBuffer: 1 << 26 })).stdout;
  }

  /** Writes a file that PostgreSQL can read, and gives its path. */
  file(name: string, text: string): string {
    const path = join(this.directory, name);
    writeFileSync(path, text, { mode: 0o600 });
    if (user) chownSync(path, user.uid, user.gid);
    return path;
  }

  async dispose(): Promise<void> {
    await this.stop('crash');
    process.off('exit', this.#abort);
    if (this.directory !== '') rmSync(this.directory, { recursive: true });
  }
}
