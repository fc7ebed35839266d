/** Lets clients in by the HTTP server of a program. Not here: what is answered (src/runtime/listeners/http-door.ts).
 *  @module */
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { Server as TlsServer } from 'node:tls';
import type { SharedHttp } from '../server/data/files.ts';
import { defaultPath, isWebSocketAt } from '../runtime/listeners/http-door.ts';
import type { RunningServer } from '../runtime/server.ts';
import { refuseOption } from './options.ts';

type Upgrade = [request: IncomingMessage, socket: Duplex, head: Buffer];

/** Node keeps the option of this name as a property, and reads it for each request. */
type Upgrading = Server & { shouldUpgradeCallback: (request: IncomingMessage) => boolean };

const hasProgramListener = (http: Server): boolean => http.listeners('upgrade').some((each) => each !== onUpgrade);

/** Node reports upgrades only while somebody listens. */
function onUpgrade(this: Server, _request: IncomingMessage, socket: Duplex): void {
  if (!hasProgramListener(this)) socket.destroy();
}

/** The HTTP servers of XMPP servers that start or run. */
const reserved = new WeakSet<Server>();

/** Reserves an HTTP server for one XMPP server. All have the same paths, so a second would take the first's clients.
 *  @returns the function that ends the reservation
 *  @throws ConfigError when another has it */
export function reserve(http: Server): () => void {
  if (reserved.has(http))
    refuseOption('http', 'serves another XMPP server', 'an HTTP server without one, so stop the other first');
  reserved.add(http);
  return () => void reserved.delete(http);
}

/** What the links to files are made from. The server may begin to listen later. */
export function describeHttp(http: Server): SharedHttp {
  const kind = http instanceof TlsServer ? 'https' : 'http';
  return {
    kind,
    address() {
      const bound = http.address();
      return typeof bound === 'object' && bound !== null ? { kind, host: bound.address, port: bound.port } : undefined;
    },
  };
}

/** Takes the requests that are the XMPP server's. It wraps `emit`, because every listener gets every request: the
 *  program's would answer ours with 404, whether they were added before or after.
 *  @returns the function that gives the server back as it was */
export function attach(http: Server, server: Pick<RunningServer, 'answer' | 'upgrade'>): () => void {
  const former = Object.getOwnPropertyDescriptor(http, 'emit');
  const emit = http.emit.bind(http) as (event: string, ...args: unknown[]) => boolean;
  let isAttached = true;
  const takes = (event: string, args: unknown[]): boolean => {
    if (event === 'request') return server.answer(...(args as [IncomingMessage, ServerResponse]));
    return event === 'upgrade' && server.upgrade(...(args as Upgrade));
  };
  const wrapped = (event: string, ...args: unknown[]): boolean =>
    (isAttached && takes(event, args)) || emit(event, ...args);
  const upgrading = http as Upgrading;
  const programWants = upgrading.shouldUpgradeCallback;
  const shouldUpgradeCallback = (request: IncomingMessage): boolean => {
    if (!isAttached) return programWants.call(http, request);
    if (isWebSocketAt(defaultPath, request)) return true;
    // Clients offer HTTP/2 with any request, also with ours, and this server can't speak it (RFC 9110 §7.8).
    return request.headers.upgrade !== 'h2c' && hasProgramListener(http) && programWants.call(http, request);
  };
  Object.assign(http.on('upgrade', onUpgrade), { emit: wrapped, shouldUpgradeCallback });
  return () => {
    isAttached = false;
    http.off('upgrade', onUpgrade);
    // Another wrapper may have come on top, and still calls this one.
    if (upgrading.shouldUpgradeCallback === shouldUpgradeCallback) upgrading.shouldUpgradeCallback = programWants;
    if (Object.getOwnPropertyDescriptor(http, 'emit')?.value !== wrapped) return;
    if (former === undefined) Reflect.deleteProperty(http, 'emit');
    else Object.defineProperty(http, 'emit', former);
  };
}
