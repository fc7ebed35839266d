/** The HTTP port of a simulated server, with BOSH. Node's HTTP server, the door and all behind it are the real ones.
 *  TLS is that of a proxy in front. Not here: the client (client/bosh.ts). @module */
import type { Server as HttpServer } from 'node:http';
import type { Socket } from 'node:net';
import type { Config } from '../../../src/config/config.ts';
import { createServer } from '../../../src/node-http.ts';
import { BoshEndpoint } from '../../../src/runtime/bosh/endpoint.ts';
import type { EndpointOptions } from '../../../src/runtime/bosh/endpoint.ts';
import type { Surroundings } from '../../../src/runtime/connection/surroundings.ts';
import { answerRequests } from '../../../src/runtime/listeners/declined-upgrade.ts';
import { HttpDoor } from '../../../src/runtime/listeners/http-door.ts';

export class HttpPort {
  readonly endpoint: BoshEndpoint;
  readonly #http: HttpServer;
  /** By the socket of a request that may create a session: what is told when that session's connection is gone. */
  readonly #offered = new Map<Socket, () => void>();
  readonly #unreleased = new Set<() => void>();

  constructor({ limits, domain }: Config, surroundings: Surroundings, parts: Omit<EndpointOptions, 'limits'>) {
    this.endpoint = new BoshEndpoint({ limits, ...parts });
    const door = new HttpDoor({
      domain,
      maxStanzaBytes: limits.maxStanzaBytes,
      webSocket: { behindProxy: true },
      bosh: { endpoint: this.endpoint, url: undefined },
      isLoopback: () => false,
      surroundingsOf: (socket) => this.#watched(surroundings, this.#offered.get(socket)),
    });
    this.#http = answerRequests(createServer(), (...given) => door.answer(...given));
  }

  /** @param onReleased for the request that creates a session: told when the server has let go of that session, or has
   *    not made one */
  accept(socket: Socket, onReleased?: () => void): void {
    if (onReleased !== undefined) {
      this.#offered.set(socket, onReleased);
      socket.once('close', () => this.#offered.delete(socket) && !this.#unreleased.has(onReleased) && onReleased());
    }
    this.#http.emit('connection', socket);
  }

  /** The process has ended. */
  kill(): void {
    for (const onReleased of this.#unreleased) onReleased();
    this.#unreleased.clear();
  }

  #watched(surroundings: Surroundings, onReleased = (): void => {}): Surroundings {
    return {
      ...surroundings,
      onTransition: (transition) => {
        surroundings.onTransition?.(transition);
        if (transition.machine !== 'bosh') return;
        if (typeof transition.to !== 'string') this.#unreleased.add(onReleased);
        else if (this.#unreleased.delete(onReleased)) onReleased();
      },
    };
  }
}
