/** `waystate serve` with three domains, one of them for guests, and plain clients for it. @module */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Element } from 'ltx';
import { expect } from 'vitest';
import { spawnServer, type Facts, type ServerProcess } from '../../src/cli/server-process.ts';
import { until } from '../../src/cluster/workers/serving.ts';
import { Connection } from '../../support/world/connection.ts';

export const [main, club, guests] = ['verona.test', 'club.test', 'guest.verona.test'] as const;

/** The keys that each domain of a test has. */
const own = { openRegistration: true, auth: { iterations: 4096 }, inspector: { port: false } };

export interface Settings {
  readonly [key: string]: unknown;
  readonly domains?: Readonly<Record<string, object>>;
}

export class Hosted {
  readonly folder = mkdtempSync(join(tmpdir(), 'waystate-'));
  readonly #clients: Connection[] = [];
  #process: ServerProcess | undefined;
  readonly #program: string | undefined;
  addresses: Facts = {};

  /** @param program the command line of another checkout */
  constructor(program?: string) {
    this.#program = program;
  }

  get process(): ServerProcess {
    if (this.#process === undefined) throw new Error('the server has not been started');
    return this.#process;
  }

  get complaints(): readonly unknown[] {
    return this.process.log.filter(({ level }) => level === 'error' || level === 'fatal');
  }

  /** Writes the configuration file. */
  configure({ domains = {}, ...top }: Settings = {}): void {
    const config = {
      ...own,
      domain: main,
      data: 'data',
      host: '127.0.0.1',
      ports: { c2s: 0, c2sTls: 0, http: 0, https: 0, s2s: 0, s2sTls: 0 },
      s2s: { enabled: false },
      rooms: { openAfterMs: 0 },
      insecurePlain: true,
      limits: { closeTimeoutMs: 500, stanzasPerSecond: 100_000 },
      ...top,
      domains: {
        ...domains,
        [club]: { ...own, rooms: { openAfterMs: 0 }, ...domains[club] },
        [guests]: { ...own, auth: { anonymous: true }, rooms: { domain: false }, ...domains[guests] },
      },
    };
    this.write('waystate.json', JSON.stringify(config));
  }

  /** Starts the server, or starts it again on the same data. */
  async start(settings?: Settings): Promise<this> {
    this.configure(settings);
    const program = this.#program === undefined ? {} : { program: this.#program };
    const options = { ...program, cwd: this.folder, detached: true, env: { TMPDIR: this.folder } };
    this.#process = spawnServer(['--config', 'waystate.json'], options);
    this.addresses = await this.#process.addresses;
    return this;
  }

  /** @returns the file's name */
  write(name: string, text: string): string {
    writeFileSync(join(this.folder, name), text, { mode: 0o600 });
    return name;
  }

  port(kind: string): number {
    return Number(this.addresses[kind]?.split(':')[1]);
  }

  async connect(domain: string): Promise<Connection> {
    const { c2s, c2sTls } = this.addresses;
    const client = await Connection.open(c2s ?? c2sTls, c2s === undefined ? 'tls' : 'plain', domain);
    this.#clients.push(client);
    return client;
  }

  /** Gives each the password `secret`. */
  async register(...accounts: readonly string[]): Promise<void> {
    for (const [name = '', domain = ''] of accounts.map((account) => account.split('@'))) {
      const stranger = await this.connect(domain);
      expect((await stranger.register(name, 'secret')).attrs['type']).toBe('result');
      stranger.drop();
    }
  }

  /** A session that has sent no presence. */
  async logIn(account: string, resource = 'here'): Promise<Connection> {
    const [name = '', domain = ''] = account.split('@');
    const client = await this.connect(domain);
    await client.logIn(name, 'secret', resource);
    await ping(client);
    return client;
  }

  /** Ends all its processes at once. */
  async kill(): Promise<void> {
    process.kill(-this.process.pid, 'SIGKILL');
    await this.process.ended;
  }

  async remove(): Promise<void> {
    for (const client of this.#clients) client.drop();
    // The process may be gone already.
    await this.kill().catch(() => {});
    rmSync(this.folder, { recursive: true });
  }
}

let requests = 0;

/** Sends a request.
 *  @returns all that was read, the answer last */
export function request(
  client: Connection,
  type: 'get' | 'set',
  payload: string,
  to = '',
): Promise<readonly Element[]> {
  const id = `request-${(requests += 1)}-`;
  client.send(`<iq type="${type}" id="${id}"${to && ` to="${to}"`}>${payload}</iq>`);
  return until(client, id);
}

export const ping = (client: Connection, to?: string): Promise<readonly Element[]> =>
  request(client, 'get', '<ping xmlns="urn:xmpp:ping"/>', to);

export const chat = (to: string, id: string, text = id): string =>
  `<message type="chat" to="${to}" id="${id}"><body>${text}</body></message>`;

/** The first element that has this text. */
export const next = async (client: Connection, text: string): Promise<Element> => (await until(client, text)).at(-1)!;

export async function enter(client: Connection, occupant: string): Promise<void> {
  client.send(`<presence to="${occupant}"><x xmlns="http://jabber.org/protocol/muc"/></presence>`);
  await until(client, '<subject');
}
