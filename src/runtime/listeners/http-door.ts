/** What is answered over HTTP, by whosever server it came in: where a WebSocket begins, BOSH, the documents that say
 *  where they are, files and public pages.
 *  Spec: RFC 7395 §3.1, §4, XEP-0156, RFC 6415. Not here: a listener of its own (http.ts), the stream over a WebSocket
 *  (websocket.ts) or BOSH (../bosh), what is done with files (files/handler.ts). @module */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { TLSSocket } from 'node:tls';
import { domainToASCII } from 'node:url';
import { escapeXML } from 'ltx';
import { WebSocketServer } from 'ws';
import { STATUS_CODES } from '../../support/node-http.ts';
import { isForWebSocket } from '../../support/upgrade.ts';
import type { BoshEndpoint } from '../bosh/endpoint.ts';
import { boshPath, isBoshPath, screen } from '../bosh/http.ts';
import { channelBindings } from '../tls/channel-binding.ts';
import { plainSecurity, tlsSecurity } from '../channel.ts';
import type { Security } from '../channel.ts';
import type { Surroundings } from '../connection/surroundings.ts';
import type { FileRoutes } from '../files/common-path.ts';
import type { FileHandler } from '../files/handler.ts';
import { certificateOf } from '../tls/tls.ts';
import { WebSocketConnection } from '../connection/websocket.ts';
import { TrustedProxies } from './proxies.ts';

/** Where WebSockets are, and who may open one.
 *  @public */
export interface WebSocketOptions {
  /** The path of the endpoint; `/xmpp-websocket` unless given. */
  readonly path?: string;
  /** The values of `Origin` that are let in; every one, and none, unless given. */
  readonly origins?: readonly string[];
  /** A proxy in front terminates TLS: plain HTTP counts as secure, and is served off loopback too. */
  readonly behindProxy?: boolean;
  /** The IP addresses or networks (`10.0.0.0/8`) of the proxies whose `X-Forwarded-For` is believed; none unless
   *  given. */
  readonly trustedProxies?: readonly string[];
  /** The address that clients are told (XEP-0156); made of the domain and the port unless given. */
  readonly url?: string;
}

/** A request for a public page. */
export interface PageRequest {
  readonly path: string;
  /** The client's IP address, which is not that of the socket's peer behind a trusted proxy. */
  readonly client: string;
  /** Tells a client that waits for it to send the body. */
  readonly proceed?: (() => void) | undefined;
}

/** Serves the pages for browsers, such as the landing page of an invitation. */
export interface PageHandler {
  serves(path: string): boolean;
  answer(request: IncomingMessage, response: ServerResponse, given: PageRequest): void;
}

/** What one domain serves over HTTP, beside streams. */
export interface Content {
  readonly domain: string;
  readonly files?: FileHandler | undefined;
  /** Never for a program's HTTP server, whose own routes may have the same paths. */
  readonly pages?: PageHandler | undefined;
}

/** What answers one request. Its files may be those of several domains. */
export type ChosenContent = Omit<Content, 'files'> & { readonly files?: FileRoutes | undefined };

/** What a door is made with. */
export interface HttpDoorOptions extends Content {
  readonly webSocket: WebSocketOptions;
  readonly maxStanzaBytes: number;
  /** How long a peer may take to read up to the closing frame; half a minute unless given. */
  readonly lingerMs?: number;
  /** The domain that a request is for, where the process has several; the door's own where it gives none. */
  readonly contentOf?: ((request: IncomingMessage, path: string) => ChosenContent | undefined) | undefined;
  /** Only where BOSH is served; `url` is the address that clients are told, if one is configured. */
  readonly bosh?: { readonly endpoint: BoshEndpoint; readonly url: string | undefined };
  /** Whether nobody else can reach this socket: it may be served without TLS. */
  isLoopback(socket: Socket): boolean;
  /** What a connection over the socket is made with. */
  surroundingsOf(socket: Socket): Surroundings;
  /** Counts a socket in that is about to be a WebSocket.
   *  @param client the client's address, which is not that of the socket's peer behind a trusted proxy
   *  @returns the status that it is refused with, if it is */
  enter?(socket: Socket, client: string): number | undefined;
}

/** The path of the endpoint, unless another is configured. */
export const defaultPath = '/xmpp-websocket';

/** Names the domain that has answered `OPTIONS`, so that `waystate check` can tell where a proxy leads. In a request it
 *  chooses among the domains that have one path for files. */
export const domainHeader = 'waystate-domain';

/** Takes what is ours, and leaves the rest.
 *  @example
 *  server.on('request', (request, response) => door.answer(request, response) || others(request, response)); */
export class HttpDoor {
  readonly #options: HttpDoorOptions;
  readonly #webSockets: WebSocketServer;
  readonly #proxies: TrustedProxies;

  constructor(options: HttpDoorOptions) {
    this.#options = options;
    this.#proxies = new TrustedProxies(options.webSocket.trustedProxies);
    this.#webSockets = new WebSocketServer({
      noServer: true, clientTracking: false, perMessageDeflate: false,
      maxPayload: options.maxStanzaBytes,
      ...(options.lingerMs !== undefined && { closeTimeout: options.lingerMs }),
      handleProtocols: () => 'xmpp',
    });
  }

  /** Answers a request for a document that says where the WebSocket is, for a file, for a page, or of BOSH.
   *  @param proceed tells a client that waits for it to send the body; without it, the body is on its way
   *  @returns false, with nothing done, when it is for something else, or nobody would be let in */
  answer(request: IncomingMessage, response: ServerResponse, proceed?: () => void): boolean {
    const path = pathOf(request) ?? '';
    const { domain, files, pages } = this.#options.contentOf?.(request, path) ?? this.#options;
    if (request.method === 'OPTIONS' && this.#takes(request)) response.setHeader(domainHeader, domainToASCII(domain));
    if (this.#isServed(request.socket) && files?.answer(request, response, path, proceed) === true) return true;
    if (this.#options.bosh !== undefined && isBoshPath(path)) {
      this.#answerBosh(this.#options.bosh.endpoint, request, response, proceed);
      return true;
    }
    if (this.#hasPage(pages, request.socket, path)) {
      pages?.answer(request, response, { path, client: this.#proxies.clientOf(request), proceed });
      return true;
    }
    const document = documentOf(path, this.#linksFor(request.socket, domain));
    if (document === undefined) return false;
    if (request.method !== 'GET' && request.method !== 'HEAD') {
      response.writeHead(405, { Allow: 'GET, HEAD' }).end();
      return true;
    }
    // Web clients of other origins find the server by these two, and by nothing else (XEP-0156 §3).
    response.writeHead(200, { 'Content-Type': document.type, 'Access-Control-Allow-Origin': '*' });
    response.end(document.body);
    return true;
  }

  /** Makes a stream of a WebSocket, or refuses it.
   *  @returns false, with nothing done, when it is under another path or offers another protocol */
  upgrade(request: IncomingMessage, duplex: Duplex, head: Buffer): boolean {
    if (!isWebSocketAt(this.#options.webSocket.path ?? defaultPath, request)) return false;
    // A handshake has no body. Until one has come, Node hands out a stream that is no socket.
    if (duplex !== request.socket && hasBody(request)) {
      refuse(duplex, 400);
      return true;
    }
    // A TLSSocket of https is a Socket as well; the types say no more than Duplex.
    const socket = duplex as Socket;
    const client = this.#proxies.clientOf(request);
    const status = this.#refusal(request, socket) ?? this.#options.enter?.(socket, client);
    if (status !== undefined) {
      refuse(socket, status);
      return true;
    }
    this.#webSockets.handleUpgrade(request, socket, head, (webSocket) => {
      const surroundings = this.#options.surroundingsOf(socket);
      WebSocketConnection.begin(surroundings, socket, webSocket, this.#securityOf(socket), client);
    });
    return true;
  }

  /** Whether `answer` would take a request. */
  #takes(request: IncomingMessage): boolean {
    const path = pathOf(request) ?? '';
    const { domain, files, pages } = this.#options.contentOf?.(request, path) ?? this.#options;
    if (this.#isServed(request.socket) && files?.serves(path) === true) return true;
    if (this.#options.bosh !== undefined && isBoshPath(path)) return true;
    return this.#hasPage(pages, request.socket, path)
      || documentOf(path, this.#linksFor(request.socket, domain)) !== undefined;
  }

  /** The pages take passwords, so they are served only where WebSockets are. */
  #hasPage(pages: PageHandler | undefined, socket: Socket, path: string): boolean {
    return pages?.serves(path) === true && this.#isServed(socket);
  }

  #answerBosh(endpoint: BoshEndpoint, request: IncomingMessage, response: ServerResponse, proceed?: () => void): void {
    const { socket } = request;
    const { origins, behindProxy = false } = this.#options.webSocket;
    if (!this.#isServed(socket)) return void response.writeHead(403).end();
    if (!screen(request, response, origins)) return;
    proceed?.();
    const isSecure = socket instanceof TLSSocket || behindProxy;
    const origin = () => {
      const surroundings = this.#options.surroundingsOf(socket);
      const { policy } = surroundings;
      // A session outlives the TLS connection of its first request, so SASL can't be bound to that.
      const security = isSecure ? tlsSecurity(policy, new Map()) : plainSecurity(policy, false);
      return { surroundings, security, address: this.#proxies.clientOf(request) };
    };
    endpoint.take(request, response, { isSecure, origin });
  }

  /** Whether there may be WebSockets here: off loopback credentials don't travel in the clear (RFC 7395 §6). */
  #isServed(socket: Socket): boolean {
    const { webSocket } = this.#options;
    return socket instanceof TLSSocket || webSocket.behindProxy === true || this.#options.isLoopback(socket);
  }

  /** The status that an upgrade is refused with, if it is. */
  #refusal({ headers }: IncomingMessage, socket: Socket): number | undefined {
    const { origins } = this.#options.webSocket;
    if (!this.#isServed(socket)) return 403;
    if (origins !== undefined && !origins.includes(headers.origin ?? '')) return 403;
    const protocols = headers['sec-websocket-protocol']?.split(',').map((name) => name.trim());
    return protocols?.includes('xmpp') ? undefined : 400;
  }

  #securityOf(socket: Socket): Security {
    const { policy } = this.#options.surroundingsOf(socket);
    if (socket instanceof TLSSocket) {
      const { channel, sasl } = tlsSecurity(policy, channelBindings(socket, certificateOf(socket)));
      return { channel, sasl: { ...sasl, toleratesUnboundPlus: true } };
    }
    return this.#options.webSocket.behindProxy === true ? tlsSecurity(policy, new Map()) : plainSecurity(policy, false);
  }

  /** What clients are told, the better way in first (XEP-0156 §3). */
  #linksFor(socket: Socket, domain: string): readonly Link[] {
    const { bosh } = this.#options;
    const webSocket = this.#urlFor(socket, domain);
    const beside = webSocket && URL.parse(boshPath, webSocket.replace(/^ws/i, 'http'))?.href;
    return Object.entries({ websocket: webSocket, xbosh: bosh && (bosh.url ?? beside) })
      .flatMap(([name, href]) => (href === undefined ? [] : [{ rel: `urn:xmpp:alt-connections:${name}`, href }]));
  }

  /** The address that clients are told; undefined where there is none that would let them in. */
  #urlFor(socket: Socket, domain: string): string | undefined {
    const { webSocket } = this.#options;
    if (webSocket.url !== undefined || !this.#isServed(socket)) return webSocket.url;
    return `${socket instanceof TLSSocket ? 'wss' : 'ws'}://${domain}:${socket.localPort ?? ''}${webSocket.path ?? defaultPath}`;
  }
}

/** Says with what an upgrade is refused, and lets go of the socket. */
export function refuse(socket: Duplex, status: number): void {
  socket.on('error', () => socket.destroy());
  socket.end(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\nConnection: close\r\nContent-Length: 0\r\n\r\n`, () => socket.destroy());
}

interface Link {
  readonly rel: string;
  readonly href: string;
}

function documentOf(path: string, links: readonly Link[]): { readonly type: string; readonly body: string } | undefined {
  if (links.length === 0) return undefined;
  const elements = links.map(({ rel, href }) => `<Link rel='${rel}' href='${escapeXML(href)}'/>`).join('');
  switch (path) {
    case '/.well-known/host-meta': return {
      type: 'application/xrd+xml',
      body: `<?xml version='1.0' encoding='utf-8'?>\n<XRD xmlns='http://docs.oasis-open.org/ns/xri/xrd-1.0'>${elements}</XRD>\n`,
    };
    case '/.well-known/host-meta.json': return {
      type: 'application/json',
      body: `${JSON.stringify({ links })}\n`,
    };
    default: return undefined;
  }
}

export const isWebSocketAt = (path: string, request: IncomingMessage): boolean =>
  isForWebSocket(request) && pathOf(request) === path;

const hasBody = ({ headers }: IncomingMessage): boolean =>
  Number(headers['content-length']) > 0 || headers['transfer-encoding'] !== undefined;

/** The request may name its target as a path, or whole (RFC 9112 §3.2.2). */
function pathOf(request: IncomingMessage): string | undefined {
  return request.url?.replace(/^https?:\/\/[^/?]*/i, '').split('?', 1)[0];
}
