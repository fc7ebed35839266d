/** A server whose processes are started as an operator would: PostgreSQL, NATS and three nodes, on loopback or on the
 *  machines of a network; or one machine with SQLite. Another server may be beside it. @module */
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { shardOf } from '../../../src/core/store/shards.ts';
import { serveCommand } from '../../src/cli/server-process.ts';
import { freeNetwork } from '../../support/free-port.ts';
import { Daemon } from './daemon.ts';
import { Database } from './database.ts';
import { pathOf } from './needs.ts';
import { nodeNames } from './network.ts';
import type { Network } from './network.ts';
import { until } from './until.ts';

/** Below those that the system hands out, and each on an address of its own: nobody takes one during a restart. */
export const ports = { nats: 14_222, c2sTls: 15_223, http: 15_280, s2s: 15_269 } as const;

export const PEER_DOMAIN = 'mantua.test';
export const SIBLING_DOMAIN = 'capulet.test';

/** How many nodes each form of the server has, or how many workers. */
export const forms = { nodes: { nodes: 3 }, node: { nodes: 1 }, workers: { workers: 2 }, process: {} } as const;

/** The keys that no domain inherits. */
const ownKeys = {
  inspector: { port: false },
  files: { enabled: false },
  openRegistration: true,
  auth: { iterations: 4096 },
  rooms: { openAfterMs: 0 },
};

export interface SiteOptions {
  /** Three nodes unless given. */
  readonly form?: keyof typeof forms;
  /** A second server, which is one process, federates with this one. */
  readonly remote?: boolean;
  /** The server has a second domain. */
  readonly siblings?: boolean;
  readonly leaseMs: number;
  /** A multiple of three. */
  readonly shards: number;
  /** This process runs on its hub. */
  readonly network?: Network | undefined;
  /** Further keys of each node's configuration. */
  readonly settings?: object | undefined;
}

export class Site {
  readonly directory = mkdtempSync(join(tmpdir(), 'waystate-cluster-'));
  readonly leaseMs: number;
  readonly network: Network | undefined;
  readonly isCluster: boolean;
  readonly hasSiblings: boolean;
  /** These two are started only for a cluster. */
  readonly database: Database;
  readonly nats: Daemon;
  readonly peer: Daemon | undefined;
  readonly peerHost: string | undefined;
  readonly nodes: readonly Daemon[];
  /** Of the nodes, in their order. */
  readonly hosts: readonly string[];
  /** Of PostgreSQL or NATS, in the round at hand; it settles with the repair. */
  outage: Promise<void> | undefined;
  readonly #shards: number;

  constructor(options: SiteOptions) {
    const { form = 'nodes', remote = false, siblings = false, leaseMs, shards, network, settings } = options;
    const { directory } = this;
    const loopback = freeNetwork();
    const host = network?.host ?? `${loopback}.1`;
    this.leaseMs = leaseMs;
    this.#shards = shards;
    this.network = network;
    const { nodes: count, workers }: { nodes?: number; workers?: number } = forms[form];
    const names = nodeNames.slice(0, count ?? 1);
    this.isCluster = count !== undefined;
    this.hasSiblings = siblings;
    this.peerHost = remote ? host : undefined;
    this.hosts = names.map((_, index) => network?.hostOf(index) ?? `${loopback}.${index + 2}`);
    this.database = new Database(host, siblings);
    this.nats = new Daemon({
      name: 'nats',
      directory,
      command: [pathOf('nats-server') ?? 'nats-server', '--addr', host, '--port', String(ports.nats)],
      ready: 'Server is ready',
    });
    writeFileSync(join(directory, 'secret'), randomBytes(32).toString('hex'), { mode: 0o600 });
    const linkTo = (domains: readonly string[], address?: string): object =>
      remote ? { s2s: { targets: Object.fromEntries(domains.map((each) => [each, `${address}:${ports.s2s}`])) } } : {};
    this.nodes = names.map((name, index) => {
      const nodes = { nats: `nats://${host}:${ports.nats}`, name, secretFile: 'secret', shards, leaseMs };
      const keys = { host: this.hosts[index], ...linkTo([PEER_DOMAIN], host), ...settings };
      const own = this.isCluster ? { store: this.database.url, nodes } : { workers };
      const sibling = { ...ownKeys, ...(this.isCluster && { store: this.database.siblingUrl }) };
      const domains = siblings && { domains: { [SIBLING_DOMAIN]: sibling } };
      return this.#server(name, { ...own, ...domains, ...keys }, network?.on(name));
    });
    this.peer = remote
      ? this.#server('peer', { domain: PEER_DOMAIN, host, ...linkTo(['localhost', SIBLING_DOMAIN], this.hosts[0]) })
      : undefined;
  }

  /** @param prefix of its command, which puts it on a machine of the network */
  #server(name: string, keys: object, prefix: readonly string[] = []): Daemon {
    const { directory } = this;
    const { c2sTls, http, s2s } = ports;
    const config = {
      data: name,
      ports: { c2s: false, c2sTls, http, https: false, ...('s2s' in keys && { s2s, s2sTls: false }) },
      ...ownKeys,
      ...keys,
    };
    writeFileSync(join(directory, `${name}.json`), JSON.stringify(config));
    const command = [...prefix, ...serveCommand(), '--config', `${name}.json`];
    return new Daemon({ name, directory, command, ready: '"msg":"serving"' });
  }

  get complaints(): readonly string[] {
    return this.#daemons.flatMap(({ complaints }) => complaints);
  }

  async start(): Promise<void> {
    if (this.isCluster) await this.database.create().then(() => this.nats.start());
    await Promise.all([...this.nodes.map((node) => this.startNode(node)), this.peer?.start()]);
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
      if (!this.isCluster) return [];
      const owners = [...(await this.#owners()).values()];
      return this.nodes
        .map(({ name }) => name)
        .filter((name) => owners.filter((owner) => owner === name).length < this.#shards / this.nodes.length)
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
    await Promise.all(this.#daemons.map((daemon) => daemon.dispose()));
    await this.database.dispose();
    if (!keepsLogs) rmSync(this.directory, { recursive: true, force: true });
  }

  get #daemons(): readonly Daemon[] {
    return [this.nats, ...this.nodes, ...(this.peer ? [this.peer] : [])];
  }

  async #owners(): Promise<ReadonlyMap<number, string>> {
    const rows = await this.database.primary.sql(
      'SELECT shard, life.node AS name FROM home JOIN life ON life.id = home.life',
    );
    return new Map(rows.map(({ shard, name }) => [Number(shard), String(name)]));
  }
}
