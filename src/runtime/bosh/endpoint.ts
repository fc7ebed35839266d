/** The BOSH sessions of one process: reads each request within its limits, and hands it to its session or makes one.
 *  Spec: XEP-0124 §7, §19. Not here: which requests may come in (http.ts), a session (connection.ts, session.ts), the
 *  way to another worker (relay.ts). @module */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Security } from '../channel.ts';
import type { Clock } from '../clock.ts';
import type { Surroundings } from '../connection/surroundings.ts';
import { freshBytes } from '../entropy.ts';
import { regimesOf } from '../limits.ts';
import type { Limits } from '../limits.ts';
import { payloadOf, readHead, terminalOf } from './body.ts';
import type { Head } from './body.ts';
import { BoshConnection } from './connection.ts';
import { keepAlive, respond } from './http.ts';
import type { Relay } from './relay.ts';
import type { BoshRequest } from './session.ts';
import { inactivityMsOf, keepAliveMsOf, maxRequestBytesOf } from './terms.ts';

/** How many HTTP requests of one session are read, held or written at a time. One more ends the oldest, which its
 *  client may have given up. */
const maxExchanges = 8;
const sidBytes = 24;

export interface EndpointOptions {
  readonly limits: Limits;
  readonly clock: Clock;
  /** Counts a session in, by its client's address.
   *  @returns what counts it out again, or why it is refused */
  readonly enter: (address: string) => (() => void) | 'policy-violation' | 'system-shutdown';
  /** Where other processes take requests on the same ports. */
  readonly relay?: Relay | undefined;
  readonly entropy?: (count: number) => Uint8Array;
}

/** How a request has come in. */
export interface Arrival {
  readonly isSecure: boolean;
  /** What a new session is made with; absent for a request that another worker has passed on. */
  readonly origin?: () => {
    readonly surroundings: Surroundings;
    readonly security: Security;
    readonly address: string;
  };
}

/** One HTTP request whose start tag has been read. */
export interface Exchange {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly head: Head;
  /** What has been read of the body. */
  readonly start: Buffer;
}

interface Entry {
  readonly connection: BoshConnection;
  readonly responses: Set<ServerResponse>;
}

export class BoshEndpoint {
  readonly #options: EndpointOptions;
  readonly #sessions = new Map<string, Entry>();
  readonly #responses = new Set<ServerResponse>();
  #onIdle: (() => void) | undefined;

  constructor(options: EndpointOptions) {
    this.#options = options;
  }

  /** Takes a POST request. */
  take(request: IncomingMessage, response: ServerResponse, arrival: Arrival): void {
    this.#watch(request, response);
    keepAlive(response, keepAliveMsOf(this.#options.limits));
    let start = Buffer.alloc(0);
    const refuse = (): void => this.#refuse(response, 'bad-request');
    const read = (bytes: Buffer): void => {
      start = Buffer.concat([start, bytes]);
      const head = readHead(start);
      if (head === 'incomplete') return;
      request.off('data', read).off('end', refuse);
      if (head === 'malformed') refuse();
      else this.#route({ request, response, head, start }, arrival);
    };
    request.on('data', read).once('end', refuse);
  }

  /** Ends every session, and gives the answers that are under way a moment to leave. */
  async close(): Promise<void> {
    const { clock, limits } = this.#options;
    for (const { connection } of [...this.#sessions.values()]) connection.session.stop();
    if (this.#responses.size === 0) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    const deadline = clock.setTimeout(resolve, limits.closeTimeoutMs);
    this.#onIdle = resolve;
    await promise;
    clock.clearTimeout(deadline);
    for (const response of this.#responses) response.destroy();
  }

  /** Gives the body a deadline, which the HTTP server doesn't, because of uploads. */
  #watch(request: IncomingMessage, response: ServerResponse): void {
    const { clock, limits } = this.#options;
    const deadline = clock.setTimeout(() => request.destroy(), inactivityMsOf(limits));
    deadline.unref();
    request.on('error', () => {}).once('close', () => clock.clearTimeout(deadline));
    this.#responses.add(response);
    response.once('close', () => {
      // A request that was answered before its end reports no `close`.
      clock.clearTimeout(deadline);
      this.#responses.delete(response);
      if (this.#responses.size === 0) this.#onIdle?.();
    });
  }

  #route(exchange: Exchange, arrival: Arrival): void {
    const { response, head } = exchange;
    const { relay, limits } = this.#options;
    if (head.sid === undefined) {
      const maxBytes = maxRequestBytesOf(regimesOf(limits, 'client').stranger);
      return readRest(exchange, maxBytes, (payload) => this.#create(exchange, payload, arrival));
    }
    if (arrival.origin !== undefined && relay?.pass(exchange, head.sid, arrival.isSecure) === true) return;
    const entry = this.#sessions.get(head.sid);
    if (entry === undefined) return this.#refuse(response, 'item-not-found');
    const { connection, responses } = entry;
    // Ending the session instead would let whoever has learned its id do that (XEP-0124 §19.1).
    if (connection.channel.secure && !arrival.isSecure) return void response.destroy();
    responses.add(response.once('close', () => responses.delete(response)));
    for (const oldest of [...responses].slice(0, -maxExchanges)) responses.delete(oldest.destroy());
    readRest(exchange, connection.maxRequestBytes, (payload) => this.#deliver(connection, exchange, payload));
  }

  #create(exchange: Exchange, payload: BoshRequest['payload'], arrival: Arrival): void {
    const { enter, relay, entropy = freshBytes } = this.#options;
    const { response, head } = exchange;
    const origin = arrival.origin?.();
    if (origin === undefined || payload === 'malformed') return this.#refuse(response, 'bad-request');
    if (payload === 'too large') return this.#refuse(response, 'policy-violation');
    const leave = enter(origin.address);
    if (typeof leave === 'string') return this.#refuse(response, leave);
    const sid = `${relay?.prefix ?? ''}${Buffer.from(entropy(sidBytes)).toString('base64url')}`;
    const onForgotten = (): void => {
      this.#sessions.delete(sid);
      leave();
    };
    const connection = BoshConnection.begin(origin.surroundings, head, { ...origin, sid, onForgotten });
    this.#sessions.set(sid, { connection, responses: new Set() });
    this.#deliver(connection, exchange, payload);
  }

  #deliver({ session }: BoshConnection, { response, head }: Exchange, payload: BoshRequest['payload']): void {
    const request: BoshRequest = { head, payload, respond: (body) => respond(response, body, this.#options) };
    session.receive(request);
    if (response.closed) session.abandon(request);
    else response.once('close', () => session.abandon(request));
  }

  #refuse(response: ServerResponse, condition: Parameters<typeof terminalOf>[0]): void {
    respond(response, terminalOf(condition), this.#options);
  }
}

/** Reads a body to its end, or until it is too large. */
function readRest(
  { request, head, start }: Exchange,
  maxBytes: number,
  done: (payload: BoshRequest['payload']) => void,
): void {
  // One buffer, since a list of chunks of one byte each would take a hundred times their size.
  let body = start;
  let { length } = start;
  const finish = (): void => done(payloadOf(head, body.subarray(0, length)) ?? 'malformed');
  const refuse = (): void => {
    request.off('data', read).off('end', finish).pause();
    done('too large');
  };
  const read = (bytes: Buffer): void => {
    const end = length + bytes.length;
    if (end > maxBytes) return refuse();
    if (end > body.length) body = Buffer.concat([body], Math.min(2 * end, maxBytes));
    bytes.copy(body, length);
    length = end;
  };
  if (length > maxBytes) refuse();
  else request.on('data', read).once('end', finish);
}
