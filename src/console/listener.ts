/** The console's port, which no other service shares, so that the console has an origin of its own. It is open from the
 *  start, and the rest of the console is loaded at the first request. Not here: what it answers (app.ts). @module */
import type { IncomingMessage, ServerOptions, ServerResponse } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { Socket } from 'node:net';
import { closeServer, listenOn } from '../inspector/http/port.ts';
import { createServer } from '../support/node-http.ts';
import { plainAddress } from '../runtime/address.ts';
import { defaultLimits } from '../runtime/limits.ts';
import { Admission } from '../runtime/listeners/admission.ts';
import { TrustedProxies } from '../runtime/listeners/proxies.ts';
import type { Log } from '../runtime/log.ts';
import type { KeyAndCertificate } from '../runtime/tls/certificate.ts';
import { tlsOptions } from '../runtime/tls/tls.ts';
import type { ConsoleApp } from './app.ts';
import type { ConsoleHost, Exposure } from './host.ts';
import { ConsoleLink } from './link.ts';

export const connectionLimits = { maxConnections: 512, maxConnectionsPerAddress: 32 } as const;

const serverOptions = {
  // Browsers send the cookies of all other ports of the host too.
  maxHeaderSize: 16_384,
  headersTimeout: 10_000,
  requestTimeout: 30_000,
  connectionsCheckingInterval: 5_000,
} satisfies ServerOptions;

/** Ends a connection whose client doesn't read. Operations and the usual delays of logins take less. */
const silenceMs = 120_000;

export interface ListenerOptions {
  readonly exposure: Exposure;
  readonly domain: string;
  /** Used if the console is public, and has no proxy in front. */
  readonly certificate: KeyAndCertificate;
  readonly log: Log;
  readonly loadHost: () => Promise<ConsoleHost>;
}

export interface ConsoleListener {
  /** Where browsers open the console. On loopback it has the token: show it, but don't log it. */
  readonly address: string;
  /** The same with a token that works now, which may end the former one. */
  makeLink(): string;
  /** Takes a new certificate for connections from now on. */
  renew(certificate: KeyAndCertificate): void;
  closeSessionsOf(accounts: readonly string[]): Promise<void>;
  stop(): Promise<void>;
}

/** @throws (rejects) when the port can't be opened */
export async function openConsole(options: ListenerOptions): Promise<ConsoleListener> {
  const { exposure, domain, certificate, log, loadHost } = options;
  const { url, behindProxy } = exposure;
  const secure =
    url === undefined || behindProxy
      ? undefined
      : createSecureServer({ ...serverOptions, ...tlsOptions(certificate), handshakeTimeout: 10_000 });
  const server = (secure ?? createServer(serverOptions)).setTimeout(silenceMs);
  // Node handles pipelined requests all at once.
  server.maxRequestsPerSocket = 200;
  const proxies = new TrustedProxies(exposure.trustedProxies);
  const sockets = new Set<Socket>();
  const admission = new Admission({ ...defaultLimits, ...connectionLimits });
  server.on('connection', (socket: Socket) => {
    const peer = plainAddress(socket.remoteAddress ?? '');
    // On loopback and behind a proxy, all clients have the same address.
    if (admission.enter(peer, url === undefined || proxies.has(peer)) !== undefined) return void socket.destroy();
    sockets.add(socket);
    socket.once('close', () => {
      sockets.delete(socket);
      admission.leave(peer);
    });
  });
  const origin = await listenOn(server, exposure);
  server.on('error', (error) => log.warn({ err: error }, 'the console could not accept a connection'));

  const link = url === undefined ? new ConsoleLink(origin, domain) : undefined;
  const makeLink = (): string => link?.make() ?? url ?? origin;
  const address = makeLink();
  let app: Promise<ConsoleApp> | undefined;
  const load = async (): Promise<ConsoleApp> =>
    new (await import('./app.ts')).ConsoleApp(await loadHost(), exposure, address, link);
  server.on('request', (request: IncomingMessage, response: ServerResponse) => {
    (app ??= load())
      .then((loaded) => loaded.answer(request, response))
      .catch((error: unknown) => {
        log.error({ err: error }, 'the console could not be loaded');
        response.destroy();
      });
  });
  return {
    address,
    makeLink,
    renew: (renewed) => secure?.setSecureContext(tlsOptions(renewed)),
    closeSessionsOf: async (accounts) => (await app?.catch(() => undefined))?.callers.closeSessionsOf(accounts),
    async stop() {
      const closed = closeServer(server);
      // The HTTP server doesn't know the connections that are still in their TLS handshake.
      for (const socket of sockets) socket.destroy();
      await closed;
    },
  };
}
