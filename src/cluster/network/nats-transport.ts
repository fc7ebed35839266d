/** The connection to NATS. It carries bytes to the subject of an incarnation, at most once: what can't be sent now is
 *  dropped. It connects again by itself, since the client would keep all that is sent meanwhile, and has one password
 *  for all servers. Not here: one attempt to connect (nats-dial.ts), what the bytes are (frame-cipher.ts). @module */
import { setTimeout as sleep } from 'node:timers/promises';
import type { NatsConnection, Subscription } from '@nats-io/transport-node';
import { dial, type DialOptions } from './nats-dial.ts';
import type { NodeOptions } from './options.ts';
import { rateLimitedWarning } from '../../runtime/rate-limited-log.ts';

type Options = DialOptions & Pick<NodeOptions, 'nats' | 'log'>;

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
