/** Reads the PROXY header of a connection from a trusted proxy before a server sees the connection, and makes the
 *  client's address the socket's `remoteAddress`. Spec: HAProxy's "The PROXY protocol", §2. Not here: the format
 *  (proxy-header.ts), `X-Forwarded-For` (proxies.ts). @module */
import type { Server, Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { plainAddress } from '../address.ts';
import type { Clock } from '../clock.ts';
import type { Limits } from '../limits.ts';
import type { Log } from '../log.ts';
import { TrustedProxies } from './proxies.ts';
import { lacksProxyHeader, parseProxyHeader, type ProxyHeader } from './proxy-header.ts';

export interface ReceiverOptions {
  readonly trustedProxies: readonly string[];
  readonly limits: Pick<Limits, 'maxConnections' | 'tlsHandshakeTimeoutMs'>;
  readonly clock: Clock;
  readonly log: Log;
  /** A proxy may leave the header out. A client could then send its own through the proxy, so this is only for a port
   *  that makes no use of addresses. */
  readonly isOptional?: boolean;
}

const noHeader: ProxyHeader = { status: 'complete', length: 0, address: undefined };

/** A misconfigured proxy fails with each connection, so further failures within this time are logged as `debug`. */
const warningIntervalMs = 60_000;

export class ProxyProtocolReceiver {
  readonly #options: ReceiverOptions;
  readonly #proxies: TrustedProxies;
  /** The connections whose header is not complete. */
  readonly #pending = new Set<Socket>();
  #warnedAt = -Infinity;

  /** @throws TypeError for a proxy that is neither an IP address nor a network */
  constructor(options: ReceiverOptions) {
    this.#options = options;
    this.#proxies = new TrustedProxies(options.trustedProxies);
  }

  /** Puts the receiver before the present `connection` listeners of a TCP, HTTP or HTTPS server. Only a trusted proxy
   *  can send a header. */
  attach(server: Server): void {
    const listeners = server.listeners('connection') as ((socket: Socket) => void)[];
    const accept = (socket: Socket): void => listeners.forEach((listener) => listener.call(server, socket));
    server.removeAllListeners('connection').on('connection', (socket: Socket) => {
      if (this.#proxies.has(socket.remoteAddress ?? '')) this.#receive(socket, accept);
      else accept(socket);
    });
    // An HTTPS server makes its TLS sockets itself, and only `_parent` leads back to the TCP socket.
    server.prependListener('secureConnection', (socket: TLSSocket & { readonly _parent: Socket }) =>
      setAddress(socket, socket._parent.remoteAddress),
    );
  }

  /** Closes the connections whose header is not complete. */
  dropPending(): void {
    for (const socket of this.#pending) socket.destroy();
  }

  #receive(socket: Socket, accept: (socket: Socket) => void): void {
    const { limits, clock, isOptional = false } = this.#options;
    const drop = (): void => void socket.destroy();
    socket.on('error', drop);
    if (this.#pending.size >= limits.maxConnections) return this.#refuse(socket, 'too many headers are awaited');
    const deadline = clock.setTimeout(
      () => this.#refuse(socket, 'the header took too long'),
      limits.tlsHandshakeTimeoutMs,
    );
    const settle = (): void => {
      clock.clearTimeout(deadline);
      this.#pending.delete(socket);
      socket.off('end', drop).off('close', settle);
    };
    let bytes = Buffer.alloc(0);
    const read = (): void => {
      const chunk = socket.read() as Buffer | null;
      if (chunk === null) return;
      bytes = Buffer.concat([bytes, chunk]);
      const header = isOptional && lacksProxyHeader(bytes) ? noHeader : parseProxyHeader(bytes);
      if (header.status === 'incomplete') return;
      socket.off('readable', read);
      if (header.status === 'invalid') return this.#refuse(socket, header.reason);
      if (bytes.length > header.length) socket.unshift(bytes.subarray(header.length));
      // The closure of `drop` lives as long as the socket.
      bytes = Buffer.alloc(0);
      setAddress(socket, header.address);
      // A stream leaves the paused mode one tick after its last `readable` listener has gone.
      process.nextTick(() => {
        settle();
        if (!socket.destroyed) accept(socket);
      });
    };
    this.#pending.add(socket);
    // A health check may connect and leave without a byte, which is no fault.
    socket.on('readable', read).on('end', drop).on('close', settle);
  }

  #refuse(socket: Socket, reason: string): void {
    const { clock, log } = this.#options;
    const level = clock.now() - this.#warnedAt < warningIntervalMs ? 'debug' : 'warn';
    if (level === 'warn') this.#warnedAt = clock.now();
    const facts = { proxy: plainAddress(socket.remoteAddress ?? ''), port: socket.localPort, reason };
    log[level](facts, 'closed a connection of a proxy without a valid PROXY header');
    socket.destroy();
  }
}

/** Shadows the getter of `net.Socket`, so that no reader of an address has to know about proxies. */
function setAddress(socket: Socket, address: string | undefined): void {
  if (address !== undefined) Object.defineProperty(socket, 'remoteAddress', { value: address, configurable: true });
}
