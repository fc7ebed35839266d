/** The real server as an operator starts it: a child process with its store on disk, TLS with its
 *  self-signed certificate, and every way in on a free port of loopback. @module */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseJid } from '../../../src/core/stanzas/jid.ts';
import { deriveCredentials } from '../../../src/runtime/sasl/credentials.ts';
import { postgresStore } from '../../../src/stores/postgres.ts';
import { sqliteStore } from '../../../src/stores/sqlite/sqlite.ts';
import { spawnServer, type Facts } from '../../src/cli/server-process.ts';

/** The ways in, by the service that a client is given. */
export interface Services {
  readonly starttls: string;
  readonly tls: string;
  readonly ws: string;
  readonly wss: string;
  /** Served only with `bosh.enabled`. */
  readonly bosh: string;
}

/** Which domain is served, and where: port 0 is any that is free. */
export interface Place {
  readonly domain: string;
  readonly host: string;
  readonly port: number;
  /** More of the configuration file. */
  readonly settings?: object;
}

/** A server under test. */
export interface TestServer {
  readonly services: Services;
  /** What makes a program trust the certificate: Node, and whatever heeds OpenSSL's variable. */
  readonly trust: Readonly<Record<string, string>>;
  /** Ends it in order, and starts it again with the data that it had; its ports are others then. */
  restart(): Promise<void>;
  /** SIGTERM, once; resolves when everything is cleared away. */
  stop(): Promise<Stopped>;
}

/** How a server ended. */
export interface Stopped {
  readonly code: number | null;
  /** What it has logged as going wrong. */
  readonly complaints: readonly string[];
}

/** The password of every account here. */
export const password = 'art thou not Romeo';

const anyPort = ['--c2s-tls-port', '0', '--http-port', '0', '--https-port', '0'];

/** Starts a server.
 *  @param accounts the localparts of the accounts that it has
 *  @param prepare fills the data directory before the start, and gives more of the configuration */
export async function startServer(
  accounts: readonly string[], given: Place = { domain: 'localhost', host: '127.0.0.1', port: 0 },
  prepare?: (data: string) => Promise<object>,
): Promise<TestServer> {
  const data = await mkdtemp(join(tmpdir(), 'waystate-clients-'));
  const place = { ...given, settings: { ...given.settings, ...(await prepare?.(data)) } };
  const { store } = place.settings as { readonly store?: { readonly url?: string } };
  await createAccounts(data, accounts.map((local) => `${local}@${place.domain}`), store?.url);
  const log: Facts[] = [];
  let running = await run(data, place, log);
  let stopped: Promise<Stopped> | undefined;
  const stop = async (): Promise<Stopped> => {
    const code = await running.end();
    await rm(data, { recursive: true });
    return { code, complaints: log.filter(({ level }) => level !== 'info').map((facts) => JSON.stringify(facts)) };
  };
  const certificate = join(data, 'tls', 'self-signed.crt');
  return {
    get services() {
      return running.services;
    },
    trust: trustIn(certificate),
    async restart() {
      await running.end();
      running = await run(data, place, log);
    },
    stop: () => (stopped ??= stop()),
  };
}

/** A process of the server. */
interface Running {
  readonly services: Services;
  /** @returns its exit code */
  end(): Promise<number | null>;
}

async function run(data: string, { domain, host, port, settings = {} }: Place, log: Facts[]): Promise<Running> {
  const file = join(data, 'waystate.json');
  await writeFile(file, JSON.stringify(settings));
  const where = ['--config', file, '--domain', domain, '--host', host, '--c2s-port', String(port)];
  const server = spawnServer(['--data', data, ...where, ...anyPort], { onLog: (facts) => log.push(facts) });
  const { c2s, c2sTls, http, https } = await server.addresses;
  // By its name, since that is what the certificate is for; other domains than this are in no DNS.
  const name = domain === 'localhost' ? domain : host;
  const ports = { c2s: portOf(c2s), c2sTls: portOf(c2sTls), http: portOf(http), https: portOf(https) };
  return { services: servicesAt(name, ports), end: server.stop };
}

export type Ports = Readonly<Record<'c2s' | 'c2sTls' | 'http' | 'https', number | string>>;

export const servicesAt = (host: string, { c2s, c2sTls, http, https }: Ports): Services => ({
  starttls: `xmpp://${host}:${c2s}`, tls: `xmpps://${host}:${c2sTls}`,
  ws: `ws://${host}:${http}/xmpp-websocket`, wss: `wss://${host}:${https}/xmpp-websocket`,
  bosh: `https://${host}:${https}/http-bind`,
});

export const trustIn = (file: string): TestServer['trust'] => ({ NODE_EXTRA_CA_CERTS: file, SSL_CERT_FILE: file });

/** As `account add` does it, without a process for each.
 *  @param url of PostgreSQL, where the store is not in the directory */
export async function createAccounts(directory: string, accounts: readonly string[], url?: string): Promise<void> {
  const credentials = await deriveCredentials(password, 4096);
  const store = await (url === undefined ? sqliteStore({ directory, synchronous: 'normal' }) : postgresStore({ url }));
  for (const jid of accounts) {
    const account = parseJid(jid)?.bare;
    if (account !== undefined) await store.perform({ op: 'account.create', account, credentials });
  }
  await store.close();
}

const portOf = (address: string | undefined): string => address?.split(':').at(-1) ?? '';
