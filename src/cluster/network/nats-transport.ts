/** The connection to NATS, and the only file that knows its client. It carries bytes to the subject of an incarnation,
 *  at most once: what can't be sent now is dropped. It connects again by itself, since the client would keep all that
 *  is sent meanwhile, and has one password for all servers. Not here: what the bytes are (frame-cipher.ts). @module */
import { unescape } from 'node:querystring';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@nats-io/transport-node';
import type { NatsConnection, NodeConnectionOptions, Subscription } from '@nats-io/transport-node';
import type { NodeOptions } from './options.ts';
import { rateLimitedWarning } from './rate-limited-log.ts';

type Options = Pick<NodeOptions, 'nats' | 'caFile' | 'name' | 'leaseMs' | 'log'>;

/** The longest frame in UTF-8, with its header and authentication tag. */
const payloadBytes = 301_000;
/** The limit on unconfirmed bytes to NATS, and the number of bytes after which a confirmation is requested. */
const windowBytes = 32 * 2 ** 20;
const confirmBytes = 2 ** 20;
const pauseMs = 100;
const firstTimeoutMs = 10_000;

const subjectOf = (incarnation: string): string => `waystate.${incarnation}`;

interface NatsSession {
  readonly connection: NatsConnection;
  subscription?: Subscription;
  /** Byte counts since the connection began. */
  sent: number;
  asked: number;
  confirmed: number;
}

/** @internal */
export class NatsTransport {
  readonly #options: Options;
  readonly #warnOfDrop: () => void;
  readonly #warnOfSubject: () => void;
  #session: NatsSession | undefined;
  #listener: { readonly incarnation: string; readonly receive: (data: Uint8Array) => void } | undefined;
  /** The index of the next server to try, which is not the one that has just failed. */
  #turn = 0;
  #isClosed = false;

  private constructor(options: Options) {
    this.#options = options;
    this.#warnOfDrop = rateLimitedWarning(
      options.log,
      'NATS does not take frames as fast as they come; some are dropped, and sent again later',
    );
    this.#warnOfSubject = rateLimitedWarning(
      options.log,
      'NATS refuses the subscription: the user in nodes.nats must be allowed to publish and subscribe to waystate.*',
    );
  }

  /** @throws (rejects) Error of one sentence, without a password, when none of the servers can be used */
  static async open(options: Options): Promise<NatsTransport> {
    const transport = new NatsTransport(options);
    const problem = await transport.#connect(firstTimeoutMs);
    if (problem !== undefined) throw new Error(`${problem}: check that server and the key nodes.nats.`);
    return transport;
  }

  /** Subscribes to an incarnation's subject, replacing the earlier subscription. */
  listen(incarnation: string, receive: (data: Uint8Array) => void): void {
    this.#listener = { incarnation, receive };
    this.#subscribe();
  }

  send(to: string, data: Uint8Array): void {
    const session = this.#session;
    if (session === undefined || session.connection.isClosed()) return;
    if (session.sent - session.confirmed > windowBytes) return this.#warnOfDrop();
    try {
      session.connection.publish(subjectOf(to), data);
    } catch {
      // The connection is closing, or the server has lowered its limit.
      return this.#warnOfDrop();
    }
    const sent = (session.sent += data.length);
    if (sent - session.asked < confirmBytes) return;
    session.asked = sent;
    session.connection.flush().then(
      () => (session.confirmed = sent),
      () => {},
    );
  }

  /** Closes the connection, after at most a second for pending frames to leave. */
  async close(): Promise<void> {
    const connection = this.#session?.connection;
    [this.#isClosed, this.#session] = [true, undefined];
    await Promise.race([connection?.flush().catch(() => {}), sleep(1_000, undefined, { ref: false })]);
    await connection?.close();
  }

  #subscribe(): void {
    const [session, listener] = [this.#session, this.#listener];
    if (session === undefined || listener === undefined || session.connection.isClosed()) return;
    session.subscription?.unsubscribe();
    session.subscription = session.connection.subscribe(subjectOf(listener.incarnation), {
      callback: (error, message) => (error === null ? listener.receive(message.data) : this.#warnOfSubject()),
    });
  }

  /** Tries each server once.
   *  @returns what is wrong with the last server, where none can be used */
  async #connect(timeoutMs: number): Promise<string | undefined> {
    const { nats } = this.#options;
    let problem: string | undefined;
    for (let left = nats.length; left > 0 && !this.#isClosed; left -= 1) {
      const url = new URL(nats[this.#turn++ % nats.length] ?? '');
      const outcome = await dial(url, this.#options, timeoutMs);
      if (typeof outcome !== 'string') return void (this.#isClosed ? outcome.close() : this.#keep(outcome));
      problem = `The NATS server at ${url.host} ${outcome}`;
    }
    return problem;
  }

  async #keep(connection: NatsConnection): Promise<void> {
    const { log, leaseMs } = this.#options;
    this.#session = { connection, sent: 0, asked: 0, confirmed: 0 };
    this.#subscribe();
    await connection.closed();
    this.#session = undefined;
    if (this.#isClosed) return;
    log.warn({}, 'the connection to NATS is lost; frames for other nodes wait');
    for (let told: string | undefined; ;) {
      await sleep(pauseMs);
      const reason = await this.#connect(Math.max(1_000, Math.min(leaseMs / 5, firstTimeoutMs)));
      if (this.#isClosed) return;
      if (reason === undefined) return log.info({}, 'the connection to NATS is back');
      if (reason !== told) log.warn({ reason }, 'NATS is still away');
      told = reason;
    }
  }
}

/** @returns the connection, or the end of an error sentence about the server */
async function dial(url: URL, { name, caFile, leaseMs }: Options, timeout: number): Promise<NatsConnection | string> {
  try {
    const connection = await connect({
      servers: url.host,
      name: `waystate ${name}`,
      timeout,
      reconnect: false,
      ignoreClusterUpdates: true,
      pingInterval: Math.max(500, leaseMs / 8),
      maxPingOut: 3,
      ...credentialsIn(url),
      ...((url.protocol === 'tls:' || caFile !== undefined) && { tls: caFile === undefined ? {} : { caFile } }),
    });
    if ((connection.info?.max_payload ?? 0) >= payloadBytes) return connection;
    await connection.close();
    return `needs a max_payload of at least ${payloadBytes}`;
  } catch (error) {
    return problemOf(error as NodeJS.ErrnoException);
  }
}

function credentialsIn({ username, password }: URL): NodeConnectionOptions {
  if (password !== '') return { user: unescape(username), pass: unescape(password) };
  return username === '' ? {} : { token: unescape(username) };
}

function problemOf({ name, message, code = '', cause }: NodeJS.ErrnoException): string {
  if (cause instanceof Error) return problemOf(cause);
  if (name === 'AuthorizationError') return 'refuses the user, the password or the token';
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') return 'has a certificate for another name';
  if (/CERT|SIGNATURE/.test(code))
    return `has a certificate that no trusted authority (nodes.caFile) vouches for (${code})`;
  return message.includes("'tls'") ? 'offers no TLS' : `can't be reached (${code || name})`;
}
