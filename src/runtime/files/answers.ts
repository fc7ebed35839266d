/** The header fields and the refusals of HTTP responses for files. Spec: XEP-0363 §8, §9.1, Fetch §3.2
 *  (CORS). @module */
import type { IncomingMessage } from 'node:http';
import { ServerResponse } from '../../support/node-http.ts';

/** The CORS fields, without which pages of other origins see no response, errors included. */
export const corsHeaders = {
  'Access-Control-Allow-Origin': '*',
  'Access-Control-Expose-Headers': 'Content-Length, Content-Range, ETag',
} as const;

/** The header fields of the response to a CORS preflight request. */
export const preflightHeaders = {
  ...corsHeaders,
  'Access-Control-Allow-Methods': 'GET, HEAD, OPTIONS, PUT',
  'Access-Control-Allow-Headers': 'Authorization, Content-Type, Range',
  'Access-Control-Max-Age': '86400',
} as const;

/** With these fields, whatever a file holds, a browser runs nothing of it, and shows it in no page but its own. */
export const securityHeaders = {
  'X-Content-Type-Options': 'nosniff',
  'Content-Security-Policy':
    "default-src 'none'; img-src 'self'; media-src 'self'; style-src 'unsafe-inline'; frame-ancestors 'none'; sandbox",
} as const;

/** How long the rest of a body that nobody wants is read. */
const lingerMs = 5_000;

/** Refuses a request, with a sentence that clients show to their users.
 *  @param isSending whether the body is on its way: a client that is cut off while it sends sees a broken connection in
 *  place of the answer */
export function refuse(
  request: IncomingMessage,
  response: ServerResponse,
  status: number,
  sentence: string,
  isSending = false,
  more: Readonly<Record<string, string>> = {},
): void {
  const body = Buffer.from(`${sentence}\n`);
  response.writeHead(status, {
    ...corsHeaders,
    ...securityHeaders,
    ...more,
    'Content-Type': 'text/plain; charset=utf-8',
    'Content-Length': body.length,
  });
  if (!isSending || request.complete || request.destroyed) return void response.end(body);
  response.write(body);
  const end = (): void => {
    clearTimeout(timer);
    response.end();
  };
  const timer = setTimeout(end, lingerMs);
  request.once('close', end).once('end', end).resume();
}

/** Writes a piece of a body, and waits until its memory can be used again.
 *  @throws (rejects) when the client has gone */
export function written(response: ServerResponse, piece: Uint8Array): Promise<void> {
  return new Promise((resolve, reject) => {
    const gone = (): void => reject(new Error('the client has gone'));
    const done = (error?: Error | null): void => {
      response.off('close', gone);
      if (error) reject(error);
      else resolve();
    };
    if (response.destroyed) return gone();
    response.once('close', gone);
    if (response.write === ServerResponse.prototype.write) return void response.write(piece, done);
    // Some middleware of a program's own server, such as one that compresses, doesn't tell when it is done with a
    // piece.
    if (response.write(Buffer.from(piece))) done();
    else response.once('drain', done);
  });
}
