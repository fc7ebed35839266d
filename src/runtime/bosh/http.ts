/** The HTTP of BOSH: its path, the methods, what browsers may do from other origins (CORS), and how an answer
 *  begins and ends. Spec: XEP-0124 §5. Not here: what a request says (endpoint.ts). @module */
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Clock } from '../clock.ts';
import type { Limits } from '../limits.ts';

/** Whether BOSH is served, and where clients are told to find it. It follows `WebSocketOptions` for proxies and
 *  origins.
 *  @public */
export interface BoshOptions {
  /** Serves BOSH at `/http-bind` on each port that speaks HTTP; off unless given. */
  readonly enabled?: boolean;
  /** The address that clients are told (XEP-0156). Unless given, it has the host of the WebSocket's address. */
  readonly url?: string;
}

export const boshPath = '/http-bind';

export const isBoshPath = (path: string): boolean => path === boshPath || path === `${boshPath}/`;

/** Answers a request from an origin that is not let in, a browser's preflight, and every other method but POST.
 *  @param origins those that are let in; all unless given
 *  @returns whether the request is left to be read */
export function screen(request: IncomingMessage, response: ServerResponse, origins?: readonly string[]): boolean {
  const { origin = '', 'access-control-request-headers': headers = 'Content-Type' } = request.headers;
  if (origins !== undefined && !origins.includes(origin)) {
    response.writeHead(403).end();
    return false;
  }
  response.setHeader('Access-Control-Allow-Origin', origins === undefined ? '*' : origin);
  // The server reads no cookie, but a balancer may find a session's node by one.
  if (origins !== undefined) response.setHeader('Access-Control-Allow-Credentials', 'true').setHeader('Vary', 'Origin');
  if (request.method === 'POST') return true;
  if (request.method !== 'OPTIONS') response.writeHead(405, { Allow: 'POST, OPTIONS' }).end();
  else {
    const allowed = { 'Access-Control-Allow-Methods': 'POST', 'Access-Control-Allow-Headers': headers };
    response.writeHead(204, { ...allowed, 'Access-Control-Max-Age': 86_400 }).end();
  }
  return false;
}

/** Sends the header of an answer with a body of so many bytes. */
export function writeHead(response: ServerResponse, length: number): ServerResponse {
  const { complete, httpVersion, headers } = response.req;
  // Without this, each request would cost a TLS handshake.
  response.shouldKeepAlive = complete && httpVersion === '1.1' && /^(keep-alive)?$/i.test(headers.connection ?? '');
  // A form of another site can make a browser show an answer, and a stanza in it may hold XHTML with a script. For the
  // same reason the client's `content` attribute is not obeyed.
  return response.writeHead(200, {
    'Content-Type': 'text/xml; charset=utf-8',
    'Content-Length': length,
    'Content-Security-Policy': "default-src 'none'; sandbox",
    'X-Content-Type-Options': 'nosniff',
    'Cache-Control': 'no-store',
  });
}

/** Keeps the connection for at least so many milliseconds after this answer, since libpurple repeats no request that
 *  crosses the server's close. The time is set on the socket, because the HTTP server may be a program's own. */
export function keepAlive(response: ServerResponse, ms: number): void {
  const { socket } = response.req;
  const server = socket.server as Server | null;
  if (!server || server.keepAliveTimeout === 0 || server.keepAliveTimeout >= ms) return;
  // A client that obeys this header closes first.
  response.setHeader('Keep-Alive', `timeout=${Math.floor(ms / 1_000) - 1}`);
  // By then Node has set its own time, unless a request is pipelined. A server that closes would wait for the socket.
  response.once('finish', () => void (server.listening && socket.timeout && socket.setTimeout(ms)));
}

/** What times the end of a response. */
export interface Timing {
  readonly clock: Clock;
  readonly limits: Limits;
}

export function respond(response: ServerResponse, body: string, timing: Timing): void {
  if (response.closed) return;
  writeHead(response, Buffer.byteLength(body));
  if (response.req.complete) return void response.end(body);
  response.write(body);
  endResponse(response, timing);
}

/** Ends a response whose body is written. The rest of its request is dropped for a moment first: a closed socket would
 *  answer it with a reset, and the client could lose the response (RFC 9112 §9.6). */
export function endResponse(response: ServerResponse, { clock, limits }: Timing): void {
  const request = response.req.resume();
  const end = (): void => void response.end();
  if (request.complete || response.closed) return end();
  const deadline = clock.setTimeout(end, limits.closeTimeoutMs);
  request.once('end', end);
  response.once('close', () => clock.clearTimeout(deadline));
}
