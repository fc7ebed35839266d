/** The version of TLS that a socket has. @module */
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';

/** Such as `TLSv1.3`; undefined for a socket without TLS. */
export const tlsVersionOf = (socket: Socket): string | undefined =>
  socket instanceof TLSSocket ? (socket.getProtocol() ?? undefined) : undefined;
