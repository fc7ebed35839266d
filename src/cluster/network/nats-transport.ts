/** The connection to NATS, and the only file that knows its client. It carries bytes to the subject of an incarnation,
 *  at most once: what can't be sent now is dropped. It connects again by itself, since the client would keep all that
 *  is sent meanwhile, and has one password for all servers. Not here: what the bytes are (frame-cipher.ts). @module */
import { unescape } from 'node:querystring';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@nats-io/transport-node';
import type { NatsConnection, NodeConnectionOptions, Subscription } from '@nats-io/transport-node';
import type { NodeOptions } from './options.ts';
import { rateLimitedWarning } from './rate-limited-log.ts';

type Options = Pick<NodeOptions, 'nats' | 'caFile' | 'clientCertFile' | 'clientKeyFile' | 'name' | 'leaseMs' | 'log'>;

/** The longest frame in UTF-8, with its header and authentication tag. */
const payloadBytes = 301_000;
/** The limit on unconfirmed bytes to NATS, and the number of bytes after which a confirmation is requested. */
const windowBytes = 32 * 2 ** 20;
const confirmBytes = 2 ** 20;
const pauseMs = 100;
/** How long after a refusal the subscription is tried again. */
const resubscribeMs = 1_000;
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
  #resubscription: NodeJS.Timeout | undefined;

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
    const { isConnected, problems } = await transport.#connect(firstTimeoutMs);
    if (isConnected) return transport;
    const servers = problems.length === 1 ? 'that server' : 'these servers';
    throw new Error(`${sentenceOf(problems)}: check ${servers} and the key nodes.nats.`);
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
    clearTimeout(this.#resubscription);
    session.subscription?.unsubscribe();
    session.subscription = session.connection.subscribe(subjectOf(listener.incarnation), {
      callback: (error, message) => (error === null ? listener.receive(message.data) : this.#resubscribeLater()),
    });
  }

  /** NATS drops a subscription whose permission is revoked, and says nothing when the permission is back. */
  #resubscribeLater(): void {
    this.#warnOfSubject();
    clearTimeout(this.#resubscription);
    this.#resubscription = setTimeout(() => this.#subscribe(), resubscribeMs).unref();
  }

  /** Tries each server once, until one can be used.
   *  @returns what is wrong with each server that was tried in vain, in the order of the configuration */
  async #connect(timeoutMs: number): Promise<{ readonly isConnected: boolean; readonly problems: readonly string[] }> {
    const { nats, log } = this.#options;
    const found = nats.map((): string[] => []);
    for (let left = nats.length; left > 0 && !this.#isClosed; left -= 1) {
      const index = this.#turn++ % nats.length;
      const url = new URL(nats[index] ?? '');
      const outcome = await dial(url, this.#options, timeoutMs);
      if (typeof outcome === 'string') {
        found[index] = [`${url.host} ${outcome}`];
        continue;
      }
      void (this.#isClosed ? outcome.close() : this.#keep(outcome));
      const problems = found.flat();
      if (problems.length > 0) log.warn({ reason: sentenceOf(problems) }, `using the NATS server at ${url.host}`);
      return { isConnected: true, problems };
    }
    return { isConnected: false, problems: found.flat() };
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
      const { isConnected, problems } = await this.#connect(Math.max(1_000, Math.min(leaseMs / 5, firstTimeoutMs)));
      if (this.#isClosed) return;
      if (isConnected) return log.info({}, 'the connection to NATS is back');
      const reason = sentenceOf(problems);
      if (reason !== told) log.warn({ reason }, 'NATS is still away');
      told = reason;
    }
  }
}

const sentenceOf = (problems: readonly string[]): string => `The NATS server at ${problems.join('; the one at ')}`;

/** @returns the connection, or the end of an error sentence about the server */
async function dial(url: URL, options: Options, timeout: number): Promise<NatsConnection | string> {
  const { name, caFile, clientCertFile: certFile, clientKeyFile: keyFile, leaseMs } = options;
  // The client reads the files for each connection, so that renewed ones need no restart.
  const files = { ...(caFile && { caFile }), ...(certFile && keyFile && { certFile, keyFile }) };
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
      ...((url.protocol === 'tls:' || Object.keys(files).length > 0) && { tls: files }),
    });
    if ((connection.info?.max_payload ?? 0) >= payloadBytes) return connection;
    await connection.close();
    return `needs a max_payload of at least ${payloadBytes}`;
  } catch (error) {
    return problemOf(error as NodeJS.ErrnoException, certFile !== undefined);
  }
}

function credentialsIn({ username, password }: URL): NodeConnectionOptions {
  if (password !== '') return { user: unescape(username), pass: unescape(password) };
  return username === '' ? {} : { token: unescape(username) };
}

function problemOf({ name, message, code = '', cause }: NodeJS.ErrnoException, hasCertificate: boolean): string {
  if (cause instanceof Error) return problemOf(cause, hasCertificate);
  if (name === 'AuthorizationError') return 'refuses the user, the password or the token';
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') return 'has a certificate for another name';
  // An alert is the server's verdict on this node's certificate; the other codes are this node's on the server's.
  if (/ALERT_.*(CERTIFICATE|UNKNOWN_CA)/.test(code)) {
    return hasCertificate
      ? `refuses the client certificate in nodes.clientCertFile (${code})`
      : 'wants a client certificate (nodes.clientCertFile and nodes.clientKeyFile)';
  }
  if (code.startsWith('ERR_OSSL'))
    return `can't be used, since nodes.clientCertFile and clientKeyFile are not a certificate and its key (${code})`;
  if (/CERT|SIGNATURE/.test(code))
    return `has a certificate that no trusted authority (nodes.caFile) vouches for (${code})`;
  return message.includes("'tls'") ? 'offers no TLS' : `can't be reached (${code || name})`;
}
