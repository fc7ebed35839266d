/** The inspector's port, on loopback: open from the start, also where the inspector behind it is loaded only when
 *  somebody comes. Not here: what it answers (door.ts). @module */
import { once } from 'node:events';
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { createServer } from '../../support/node-http.ts';
import { isForWebSocket } from '../../support/upgrade.ts';
import { Gate } from './gate.ts';
import { isLoopback } from './loopback.ts';

/** An inspector on an HTTP server of yours. */
export interface SharedInspector {
  /** The inspector's path, to be printed behind the origin; with the token, where it has one, only for the eyes of
   *  whoever started the server. */
  readonly path: string;
  /** Answers a request under its path: to a browser on this machine, by a name of loopback, that has the token; or to
   *  whom `mayLook` lets in.
   *  @returns false, with nothing done, when it is for something else */
  answer(request: IncomingMessage, response: ServerResponse): boolean;
  /** Takes a WebSocket of another inspector under its path, or refuses it.
   *  @returns false, with nothing done, when it is for something else */
  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): boolean;
  /** Disconnects all pages. */
  stop(): void;
}

/** An inspector on a port of its own. */
export interface Inspector {
  /** The inspector's address, with the token: only for the eyes of whoever started the server. */
  readonly address: string;
  stop(): Promise<void>;
}

/** Opens the port.
 *  @param make called once it is open, for the path `/`
 *  @throws (rejects) when it can't be opened, and when it would be open to other machines */
export async function openPort(
  { host = '127.0.0.1', port = 0 }: { readonly host?: string; readonly port?: number },
  make: () => SharedInspector,
): Promise<Inspector> {
  if (!isLoopback(host))
    throw new Error(`The inspector is for this machine only, but ${host} is not a loopback address.`);
  const limits = { maxHeaderSize: 8_192, headersTimeout: 10_000, requestTimeout: 15_000 };
  const server = createServer({ ...limits, shouldUpgradeCallback: isForWebSocket });
  server.maxConnections = 64;
  const origin = await listenOn(server, { host, port });
  const inspector = make();
  server.on('request', (request, response) => inspector.answer(request, response));
  server.on('upgrade', (request, socket, head) => inspector.upgrade(request, socket, head));
  return {
    address: `${origin}${inspector.path}`,
    async stop() {
      inspector.stop();
      await closeServer(server);
    },
  };
}

/** Opens a port that belongs to this process alone.
 *  @returns its origin over plain HTTP */
export async function listenOn(
  server: Server,
  { host, port }: { readonly host: string; readonly port: number },
): Promise<string> {
  // In a worker of node:cluster, port 0 would otherwise be shared with the first such port of the other workers.
  server.listen({ port, host, exclusive: true });
  await once(server, 'listening');
  return `http://${host.includes(':') ? `[${host}]` : host}:${(server.address() as AddressInfo).port}`;
}

/** Closes a port, and all its connections. */
export async function closeServer(server: Server): Promise<void> {
  const closed = once(server, 'close');
  server.close();
  server.closeAllConnections();
  await closed;
}

/** An inspector with the path `/` that is loaded when it is first asked for something.
 *  @param load makes it, behind the gate whose token is in the address already */
export function loadedLater(load: (gate: Gate) => Promise<SharedInspector>): SharedInspector {
  const gate = new Gate();
  let loaded: Promise<SharedInspector> | undefined;
  const inspector = (): Promise<SharedInspector> => (loaded ??= load(gate));
  return {
    path: `/?token=${gate.token}`,
    answer(request, response) {
      inspector().then(
        (found) => found.answer(request, response),
        () => response.writeHead(503).end('The inspector could not be loaded. Start the server again.\n'),
      );
      return true;
    },
    upgrade(request, socket, head) {
      socket.on('error', () => socket.destroy());
      inspector().then(
        (found) => found.upgrade(request, socket, head),
        () => socket.destroy(),
      );
      return true;
    },
    stop: () =>
      void loaded?.then(
        (found) => found.stop(),
        () => {},
      ),
  };
}
