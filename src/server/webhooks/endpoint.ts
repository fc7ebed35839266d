/** One attempt to deliver a batch: a POST that is signed as Standard Webhooks describes. Not here: what follows from a
 *  failure (backlog.ts). @module */
import { createHmac } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { version } from '../../support/version.ts';
import { httpClientFor } from '../network/http-proxy.ts';

/** Why an attempt has failed. */
export interface Failure {
  /** `unreachable`: the endpoint has not seen the request. `unavailable`: it or its proxy says that it is overloaded or
   *  down. `gone`: it wants no more requests. `refused`: any other answer, or none. */
  readonly kind: 'unreachable' | 'unavailable' | 'gone' | 'refused';
  /** For the operator. It has nothing of the URL or of the answer's body, where secrets may be. */
  readonly reason: string;
  readonly retryAfterMs?: number;
}

export interface Endpoint {
  /** Never rejects.
   *  @returns undefined when the batch is accepted */
  post(id: string, body: string): Promise<Failure | undefined>;
  /** Ends all connections, so that the attempts under way fail. */
  close(): void;
}

const unavailable: ReadonlySet<number> = new Set([429, 502, 503, 504]);
/** Gunicorn closes an idle connection after two seconds, and a request that crosses the close would fail. */
const idleMs = 1_000;

export function httpEndpoint(address: string, keys: readonly Uint8Array[], timeoutMs: number): Endpoint {
  const url = new URL(address);
  const isSecure = url.protocol === 'https:';
  const client = httpClientFor(url, { keepAlive: true, timeout: idleMs });
  const attempt = (id: string, body: string, settle: (failure: Failure | undefined) => void): void => {
    let kind: Failure['kind'] = 'unreachable';
    let answer: IncomingMessage | undefined;
    let reason: string | undefined;
    const sent = client.request({ method: 'POST', headers: headersOf(keys, id, body) });
    const deadline = setTimeout(() => {
      reason = `no answer in ${timeoutMs} ms`;
      sent.destroy();
    }, timeoutMs);
    sent.on('socket', (socket) => {
      if (socket.connecting) socket.once(isSecure ? 'secureConnect' : 'connect', () => (kind = 'refused'));
      else if (!socket.destroyed) kind = 'refused';
    });
    sent.on('response', (response) => (answer = response.resume()));
    // Only a refused tunnel has a status. The error's message may have the proxy's password.
    sent.on('error', ({ code, statusCode }: NodeJS.ErrnoException & { statusCode?: number }) => {
      if (statusCode !== undefined) kind = 'unreachable';
      reason ??= statusCode === undefined ? code : `HTTP ${statusCode} from the proxy`;
    });
    // An attempt lasts until its connection is free, so answers that never end can't use up the process's sockets.
    sent.on('close', () => {
      clearTimeout(deadline);
      settle(answer === undefined ? { kind, reason: reason ?? 'connection closed' } : failureOf(answer));
    });
    sent.end(body);
  };
  return {
    post: (id, body) =>
      new Promise<Failure | undefined>((settle) => attempt(id, body, settle)).catch(() => ({
        kind: 'unreachable',
        reason: 'webhooks.url is malformed',
      })),
    close: () => client.close(),
  };
}

function headersOf(keys: readonly Uint8Array[], id: string, body: string): Record<string, string | number> {
  const timestamp = Math.floor(Date.now() / 1000);
  const sign = (key: Uint8Array): string =>
    `v1,${createHmac('sha256', key).update(`${id}.${timestamp}.`).update(body).digest('base64')}`;
  return {
    'content-type': 'application/json',
    'content-length': Buffer.byteLength(body),
    'user-agent': `Waystate/${version}`,
    'webhook-id': id,
    'webhook-timestamp': timestamp,
    'webhook-signature': keys.map(sign).join(' '),
  };
}

function failureOf({ statusCode = 0, headers }: IncomingMessage): Failure | undefined {
  if (statusCode >= 200 && statusCode < 300) return undefined;
  if (statusCode === 407) return { kind: 'unreachable', reason: 'HTTP 407 from the proxy' };
  if (statusCode === 410) return { kind: 'gone', reason: 'HTTP 410' };
  const after = headers['retry-after'] ?? '';
  const retryAfterMs = /^\d+$/.test(after) ? Number(after) * 1000 : Date.parse(after) - Date.now();
  return {
    kind: unavailable.has(statusCode) ? 'unavailable' : 'refused',
    reason: `HTTP ${statusCode}`,
    ...(retryAfterMs > 0 && { retryAfterMs }),
  };
}
