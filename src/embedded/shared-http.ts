/** Lets clients in by the HTTP server of a program. Not here: what is answered (src/runtime/listeners/http-door.ts).
 *  @module */
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { Server as TlsServer } from 'node:tls';
import { ConfigError } from '../config/config-error.ts';
import type { SharedHttp } from '../server/data/files.ts';
import { declineUpgrade } from '../runtime/listeners/declined-upgrade.ts';
import { defaultPath } from '../runtime/listeners/http-door.ts';
import type { RunningServer } from '../runtime/server.ts';

type Upgrade = [request: IncomingMessage, socket: Duplex, head: Buffer];

/** The domain that each HTTP server is reserved for. */
const reserved = new WeakMap<Server, string>();

/** Reserves the paths of XMPP on an HTTP server. All servers have the same, so a second would displace the first.
 *  @returns the function that releases them
 *  @throws ConfigError `config-conflict` */
export function reserve(http: Server, domain: string): () => void {
  const holder = reserved.get(http);
  if (holder !== undefined) {
    const problem = `already serves ${defaultPath} for ${holder}`;
    const hint = "Await that server's stop() first, or give this one another HTTP server.";
    const place = { prefix: '', subject: 'http', page: 'docs/guides/embed-server.md' };
    throw new ConfigError({ code: 'config-conflict', key: 'http', problem, hint }, place);
  }
  reserved.set(http, domain);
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
  // Node reports upgrades only while somebody listens. Where the program doesn't, they stay ordinary requests for it.
  const onUpgrade = (...upgrade: Upgrade): void => {
    if (http.listenerCount('upgrade') > 1) return;
    declineUpgrade(...upgrade, (request, response, proceed) => {
      proceed?.();
      return http.emit('request', request, response);
    });
  };
  Object.assign(http.on('upgrade', onUpgrade), { emit: wrapped });
  return () => {
    isAttached = false;
    http.off('upgrade', onUpgrade);
    // Another wrapper may have come on top, and still calls this one.
    if (Object.getOwnPropertyDescriptor(http, 'emit')?.value !== wrapped) return;
    if (former === undefined) Reflect.deleteProperty(http, 'emit');
    else Object.defineProperty(http, 'emit', former);
  };
}
