/** PostgreSQL, NATS and three nodes, each a process that is started as an operator would: on loopback, or on the
 *  machines of a network. @module */
import { randomBytes, randomInt } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { shardOf } from '../../src/core/shards.ts';
import { Daemon } from './daemon.ts';
import { Database } from './database.ts';
import { pathOf } from './needs.ts';
import { nodeNames } from './network.ts';
import type { Network } from './network.ts';
import { until } from './until.ts';

/** It serves with the built code, where that is of these sources. */
const mainOf = (checkout = join(import.meta.dirname, '../..')): string => resolve(checkout, 'src/cli/main.ts');

/** Below those that the system hands out, and each on an address of its own: nobody takes one during a restart. */
export const ports = { nats: 14_222, c2sTls: 15_223, http: 15_280 } as const;

export interface SiteOptions {
  readonly leaseMs: number;
  /** A multiple of three. */
  readonly shards: number;
  /** This process runs on its hub. */
  readonly network?: Network | undefined;
  /** Further keys of each node's configuration. */
  readonly settings?: object | undefined;
  /** Another checkout, which the first node runs. */
  readonly before?: string | undefined;
}

export class Site {
  readonly directory = mkdtempSync(join(tmpdir(), 'waystate-cluster-'));
  readonly leaseMs: number;
  readonly network: Network | undefined;
  readonly database: Database;
  readonly nats: Daemon;
  readonly nodes: readonly Daemon[];
  /** Of the nodes, in their order. */
  readonly hosts: readonly string[];
  /** Of PostgreSQL or NATS, in the round at hand; it settles with the repair. */
  outage: Promise<void> | undefined;
  readonly #shards: number;

  constructor({ leaseMs, shards, network, settings, before }: SiteOptions) {
    const { directory } = this;
    const loopback = `127.${randomInt(150, 200)}.${randomInt(256)}`;
    const host = network?.host ?? `${loopback}.1`;
    this.leaseMs = leaseMs;
    this.#shards = shards;
    this.network = network;
    this.hosts = nodeNames.map((_, index) => network?.hostOf(index) ?? `${loopback}.${index + 2}`);
    this.database = new Database(host);
    this.nats = new Daemon({
      name: 'nats',
      directory,
      command: [pathOf('nats-server') ?? 'nats-server', '--addr', host, '--port', String(ports.nats)],
      ready: 'Server is ready',
    });
    writeFileSync(join(directory, 'secret'), randomBytes(32).toString('hex'), { mode: 0o600 });
    this.nodes = nodeNames.map((name, index) => {
      writeFileSync(
        join(directory, `${name}.json`),
        JSON.stringify({
          data: name,
          host: this.hosts[index],
          ports: { c2s: false, c2sTls: ports.c2sTls, http: ports.http, https: false },
          inspector: { port: false },
          store: this.database.url,
          nodes: { nats: `nats://${host}:${ports.nats}`, name, secretFile: 'secret', shards, leaseMs },
          files: { enabled: false },
          openRegistration: true,
          auth: { iterations: 4096 },
          rooms: { openAfterMs: 0 },
          ...settings,
        }),
      );
      return new Daemon({
        name,
        directory,
        command: [
          ...(network?.on(name) ?? []),
          process.execPath,
          mainOf(index === 0 ? before : undefined),
          'serve',
          '--config',
          `${name}.json`,
        ],
        ready: '"msg":"serving"',
      });
    });
  }

  get complaints(): readonly string[] {
    return [this.nats, ...this.nodes].flatMap(({ complaints }) => complaints);
  }

  async start(): Promise<void> {
    await this.database.create();
    await this.nats.start();
    await Promise.all(this.nodes.map((node) => this.startNode(node)));
    await this.untilShared();
  }

  /** As a supervisor does: a node gives up its start while PostgreSQL or NATS is away, or when the others are too slow
   *  to answer it. */
  async startNode(node: Daemon, attempts = 3): Promise<void> {
    await node.start().catch(async (error: Error) => {
      if (attempts === 1 || (this.outage === undefined && !error.message.includes('could not join the others')))
        throw error;
      await this.outage;
      await this.startNode(node, attempts - 1);
    });
  }

  /** Waits until each node has its share of the shards. */
  untilShared(): Promise<void> {
    return until(async () => {
      if (this.complaints.length > 0) throw new Error(this.complaints.join('\n'));
      const owners = [...(await this.#owners()).values()];
      return nodeNames
        .filter((name) => owners.filter((owner) => owner === name).length < this.#shards / nodeNames.length)
        .map((name) => `${name} does not get its share of the shards`);
    }, 150);
  }

  /** The name of the node that has the home of an account, as soon as one has. */
  async homeOf(account: string): Promise<string> {
    let home = '';
    await until(
      async () =>
        (home = (await this.#owners()).get(shardOf(account, this.#shards)) ?? '') === ''
          ? [`${account} has no home`]
          : [],
      150,
    );
    return home;
  }

  /** At a signal during this work, nothing is left behind and the process ends. */
  async unlessInterrupted<T>(work: Promise<T>): Promise<T> {
    const signalled = new Promise<undefined>((resolve) =>
      ['SIGINT', 'SIGTERM'].forEach((signal) => process.on(signal, () => resolve(undefined))),
    );
    const done = await Promise.race([work.then((result) => ({ result })), signalled]);
    if (done !== undefined) return done.result;
    await this.dispose();
    return process.exit(130);
  }

  async dispose({ keepsLogs = false } = {}): Promise<void> {
    await Promise.all([this.nats, ...this.nodes].map((daemon) => daemon.dispose()));
    await this.database.dispose();
    if (!keepsLogs) rmSync(this.directory, { recursive: true, force: true });
  }

  async #owners(): Promise<ReadonlyMap<number, string>> {
    const rows = await this.database.primary.sql(
      'SELECT shard, life.node AS name FROM home JOIN life ON life.id = home.life',
    );
    return new Map(rows.map(({ shard, name }) => [Number(shard), String(name)]));
  }
}
