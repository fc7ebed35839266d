/** The HTTP of BOSH: its path, the methods, what browsers may do from other origins (CORS), and the header of an
 *  answer. Spec: XEP-0124 §5. Not here: what a request says (endpoint.ts). @module */
import type { IncomingMessage, ServerResponse } from 'node:http';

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

export function respond(response: ServerResponse, body: string): void {
  if (!response.closed) writeHead(response, Buffer.byteLength(body)).end(body);
}
