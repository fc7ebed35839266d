/** A TCP relay on loopback, through which a test cuts, delays, records or alters a connection. @module */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';

export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

export interface RelayOptions {
  /** Where the relay listens; a free port of 127.0.0.1 by default. */
  readonly listen?: Endpoint;
  /** Passes bytes and closes between the accepted socket and the one to the target; unchanged by default. */
  readonly carry?: (near: Socket, far: Socket) => void;
  /** Keeps a socket writable after its peer's FIN, so that `carry` decides when to pass the FIN on. */
  readonly allowHalfOpen?: boolean;
  /** Cuts connections with RST instead of FIN. */
  readonly resets?: boolean;
}

export interface Relay {
  readonly port: number;
  /** How many connections it has accepted, including those that were blocked. */
  readonly connections: number;
  /** Cuts the current connections. New ones are relayed. */
  cut(): void;
  /** Cuts the current connections, and every new one until `unblock`. */
  block(): void;
  unblock(): void;
  stop(): Promise<void>;
}

function passThrough(near: Socket, far: Socket): void {
  near.pipe(far).pipe(near);
  near.on('close', () => far.destroy());
  far.on('close', () => near.destroy());
}

/** Starts a relay.
 *  @param target a function is asked at each connection, so that the target may restart on another port */
export async function startRelay(target: Endpoint | (() => Endpoint), options: RelayOptions = {}): Promise<Relay> {
  const { listen = { host: '127.0.0.1', port: 0 }, carry = passThrough, allowHalfOpen = false } = options;
  const sockets = new Set<Socket>();
  let connections = 0;
  let isBlocked = false;
  const track = (socket: Socket): Socket => {
    sockets.add(socket);
    return socket.on('error', () => {}).on('close', () => sockets.delete(socket));
  };
  const drop = (socket: Socket): void => void (options.resets === true ? socket.resetAndDestroy() : socket.destroy());
  const cut = (): void => sockets.forEach(drop);
  const server = createServer({ allowHalfOpen, noDelay: true }, (near) => {
    connections += 1;
    if (isBlocked) return drop(near);
    const { host, port } = typeof target === 'function' ? target() : target;
    carry(track(near), track(connect({ host, port, allowHalfOpen, noDelay: true })));
  });
  await once(server.listen(listen.port, listen.host), 'listening');
  return {
    port: (server.address() as AddressInfo).port,
    get connections() {
      return connections;
    },
    cut,
    block() {
      isBlocked = true;
      cut();
    },
    unblock() {
      isBlocked = false;
    },
    async stop() {
      const closed = once(server.close(), 'close');
      cut();
      await closed;
    },
  };
}
