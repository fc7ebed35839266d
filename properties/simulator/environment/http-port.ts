/** The HTTP port of a simulated server, with BOSH and files. Node's HTTP server, the door and all behind it are the
 *  real ones. TLS is that of a proxy in front. Not here: the client (client/bosh.ts). @module */
import type { Server as HttpServer } from 'node:http';
import type { Socket } from 'node:net';
import type { Config } from '../../../src/config/config.ts';
import { createServer } from '../../../src/support/node-http.ts';
import { BoshEndpoint } from '../../../src/runtime/bosh/endpoint.ts';
import type { EndpointOptions } from '../../../src/runtime/bosh/endpoint.ts';
import type { Surroundings } from '../../../src/runtime/connection/surroundings.ts';
import type { FileHandler } from '../../../src/runtime/files/handler.ts';
import { answerRequests } from '../../../src/runtime/listeners/requests.ts';
import { HttpDoor } from '../../../src/runtime/listeners/http-door.ts';

/** What becomes of the request that creates a session. */
export interface SessionEvents {
  accepted(): void;
  /** The server has let go of the session, or has not made one. */
  released(): void;
}

interface PortParts extends Omit<EndpointOptions, 'limits'> {
  readonly files: FileHandler | undefined;
}

export class HttpPort {
  readonly endpoint: BoshEndpoint;
  readonly #http: HttpServer;
  /** By the socket of a request that may create a session. */
  readonly #offered = new Map<Socket, SessionEvents>();
  readonly #unreleased = new Set<SessionEvents>();

  constructor({ limits, domain }: Config, surroundings: Surroundings, { files, ...parts }: PortParts) {
    this.endpoint = new BoshEndpoint({ limits, ...parts });
    const door = new HttpDoor({
      domain,
      maxStanzaBytes: limits.maxStanzaBytes,
      webSocket: { behindProxy: true },
      bosh: { endpoint: this.endpoint, url: undefined },
      ...(files && { files }),
      isLoopback: () => false,
      surroundingsOf: (socket) => this.#watched(surroundings, this.#offered.get(socket)),
    });
    this.#http = answerRequests(createServer(), (...given) => door.answer(...given));
  }

  /** @param events for the request that creates a session */
  accept(socket: Socket, events?: SessionEvents): void {
    if (events !== undefined) {
      this.#offered.set(socket, events);
      socket.once('close', () => this.#offered.delete(socket) && !this.#unreleased.has(events) && events.released());
    }
    this.#http.emit('connection', socket);
  }

  /** The process has ended. */
  kill(): void {
    for (const events of this.#unreleased) events.released();
    this.#unreleased.clear();
  }

  #watched(surroundings: Surroundings, events: SessionEvents | undefined): Surroundings {
    return {
      ...surroundings,
      onTransition: (transition) => {
        surroundings.onTransition?.(transition);
        if (transition.machine !== 'bosh' || events === undefined) return;
        if (typeof transition.to === 'string') return void (this.#unreleased.delete(events) && events.released());
        if (!this.#unreleased.has(events)) events.accepted();
        this.#unreleased.add(events);
      },
    };
  }
}
