/** A server with two workers, as an operator starts it, and people on it. @module */
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Element } from 'ltx';
import { expect } from 'vitest';
import { shardOf } from '../../../../src/core/store/shards.ts';
import { main, spawnServer, type Facts } from '../../cli/server-process.ts';
import { Connection } from '../../../support/world/connection.ts';

export const patience = { timeout: 60_000 };

/** A name whose account or room is at home in this worker. */
export function nameAt(shard: number, name: string, domain = 'localhost'): string {
  for (let n = 0; ; n += 1) if (shardOf(`${name}${n}@${domain}`, 2) === shard) return `${name}${n}`;
}

/** Reads up to the first element that has this text.
 *  @returns all that was read */
export async function until(client: Connection, text: string): Promise<readonly Element[]> {
  const read = [await client.element()];
  while (!String(read.at(-1)).includes(text)) read.push(await client.element());
  return read;
}

export class Served {
  readonly folder = mkdtempSync(join(tmpdir(), 'waystate-'));
  readonly config = join(this.folder, 'waystate.json');
  readonly log: readonly Facts[];
  readonly pid: number;
  readonly addresses: Promise<Facts>;
  /** The exit code, once no process is left: the workers have the primary's standard error. */
  readonly ended: Promise<unknown>;
  readonly output: () => string;
  #isOver = false;

  constructor(settings: object = {}, program = main) {
    const ports = { c2s: 0, c2sTls: 0, http: 0, https: false };
    writeFileSync(
      this.config,
      JSON.stringify({
        host: '127.0.0.1',
        ports,
        openRegistration: true,
        insecurePlain: true,
        drainTimeoutMs: 1_000,
        limits: { closeTimeoutMs: 500, stanzasPerSecond: 10_000 },
        ...settings,
      }),
    );
    const server = spawnServer(['--config', this.config, '--workers', '2'], {
      program,
      detached: true,
      env: { TMPDIR: this.folder },
    });
    this.pid = server.pid;
    this.log = server.log;
    this.output = server.output;
    this.addresses = server.addresses;
    this.ended = server.ended.finally(() => (this.#isOver = true));
  }

  /** The directories that the server has made for sockets. */
  get directories(): readonly string[] {
    return readdirSync(this.folder)
      .filter((name) => /^waystate-\w{6}$/.test(name))
      .map((name) => join(this.folder, name));
  }

  get complaints(): readonly unknown[] {
    return this.log.filter(({ level }) => level !== 'info').map(({ msg, line }) => msg ?? line);
  }

  /** The process that has served a shard last. */
  pidOf(shard: number): number {
    return Number(
      this.log.findLast(
        ({ worker, pid, level }) => Number(worker) === shard && pid !== undefined && level === 'info',
      )?.['pid'],
    );
  }

  /** Sends a worker a signal, and waits for its replacement. */
  async replace(shard: number, signal: NodeJS.Signals): Promise<void> {
    const pid = this.pidOf(shard);
    process.kill(pid, signal);
    await expect.poll(() => this.pidOf(shard), patience).not.toBe(pid);
  }

  async connect(): Promise<Connection> {
    return Connection.open((await this.addresses)['c2s'], 'plain');
  }

  async register(...names: readonly string[]): Promise<void> {
    for (const name of names) {
      const stranger = await this.connect();
      expect((await stranger.register(name, 'secret')).attrs['type']).toBe('result');
      stranger.drop();
    }
  }

  async online(name: string, resource = 'here'): Promise<Connection> {
    const client = await this.connect();
    await client.logIn(name, 'secret', resource);
    client.send('<presence/>');
    await until(client, '<presence');
    return client;
  }

  async remove(): Promise<void> {
    if (!this.#isOver) process.kill(-this.pid, 'SIGKILL');
    await this.ended;
    rmSync(this.folder, { recursive: true });
  }
}
