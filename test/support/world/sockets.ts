/** A whole server behind real sockets: direct TLS on loopback, its data in memory, accounts by in-band
 *  registration, SASL PLAIN inside TLS, a clock that stands still. @module */
import { parseConfig } from '../../../src/config/config.ts';
import type { Config } from '../../../src/config/config.ts';
import type { RunningServer } from '../../../src/server/running-server.ts';
import { startServer } from '../../../src/server/start.ts';
import { Connection } from './connection.ts';
import { ServerTime } from './server-time.ts';
import { DOMAIN } from './world.ts';
import type { Client, World } from './world.ts';

/** A log that nobody reads. */
export const quiet = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };
const password = 'a secret of the scenarios';

/** The configuration of a server for a test: only these ports, each a free one.
 *  @param settings the rest of the configuration file */
export function settingsOf(ports: readonly ('c2s' | 'c2sTls' | 'http' | 'https')[], settings: object): Config {
  const off = { c2s: false, c2sTls: false, http: false, https: false };
  const on = Object.fromEntries(ports.map((port) => [port, 0]));
  return parseConfig(JSON.stringify({ ...settings, ports: { ...off, ...on } }), 'test.json');
}

/** A server on a free port. */
export class Sockets implements World {
  readonly domains = { here: DOMAIN };
  readonly #server: RunningServer;
  readonly #config: Config;
  readonly #time: ServerTime;
  readonly #connections: Connection[] = [];

  private constructor(server: RunningServer, config: Config, time: ServerTime) {
    [this.#server, this.#config, this.#time] = [server, config, time];
  }

  /** Scenarios are also played on a core alone, so `strangersMayAsk` is as in `worldConfig`.
   *  @param settings more of the configuration file */
  static async start(settings: object = {}): Promise<Sockets> {
    const file = { memory: true, openRegistration: true, strangersMayAsk: false, ...settings };
    const [config, time] = [settingsOf(['c2sTls'], file), new ServerTime()];
    return new Sockets(await startServer(config, { log: quiet, time }), config, time);
  }

  async account(name: string): Promise<void> {
    const connection = await this.#open();
    const answer = await connection.register(name, password);
    if (answer.attrs.type !== 'result') throw new Error(`no account: ${answer.toString()}`);
    connection.send('</stream:stream>');
  }

  async logIn(name: string): Promise<Client> {
    const connection = await this.#open();
    await connection.authenticate(name, password);
    return clientAt(connection, `${name}@${DOMAIN}`);
  }

  async connect(name: string, resource: string | undefined): Promise<Client> {
    const connection = await this.#open();
    return clientAt(connection, await connection.logIn(name, password, resource));
  }

  pass(ms: number): Promise<void> {
    return this.#time.pass(ms);
  }

  letStrangersAsk(): Promise<void> {
    return this.#server.reconfigure({ ...this.#config, strangersMayAsk: true });
  }

  async dispose(): Promise<void> {
    for (const connection of this.#connections) connection.drop();
    await this.#server.stop();
  }

  async #open(): Promise<Connection> {
    const connection = await Connection.open(this.#server.addresses.c2sTls, 'tls');
    // Nagle's algorithm would let a later line of another client overtake this one's.
    connection.socket.setNoDelay();
    this.#connections.push(connection);
    return connection;
  }
}

/** The client at the end of a connection. */
export const clientAt = (connection: Connection, jid: string): Client => ({
  jid,
  send: (xml) => connection.send(xml),
  next: () => connection.next(),
  close: () => connection.send('</stream:stream>'),
  drop: () => connection.drop(),
  // Node would answer the server's FIN with its own.
  fallSilent: () => void (connection.socket.allowHalfOpen = true),
});
