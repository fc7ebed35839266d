/** Whether a request is meant for the console, and comes from its own page or from a program. Spec: RFC 6454,
 *  W3C Fetch Metadata. Not here: who has made the request (callers.ts). @module */
import type { IncomingMessage } from 'node:http';
import { isOwn } from '../inspector/http/gate.ts';
import { plainAddress } from '../runtime/address.ts';
import type { TrustedProxies } from '../runtime/listeners/proxies.ts';
import type { Exposure } from './host.ts';
import { Refusal } from './http.ts';

/** @throws Refusal for a request that bypasses the proxy, names another host (DNS rebinding), or comes from a page of
 *    another origin */
export function checkOrigin(request: IncomingMessage, { url, behindProxy }: Exposure, proxies: TrustedProxies): void {
  if (behindProxy) checkProxy(request, proxies);
  if (isFromOtherPage(request)) throw new Refusal('forbidden', 'Pages of other websites may not use the console.');
  if (url === undefined ? isOwn(request) : isFor(request, url)) return;
  const hint = behindProxy ? ' The proxy must pass the Host header on.' : '';
  throw new Refusal('forbidden', `Use the console at ${url ?? 'the address that the server has printed'}.${hint}`);
}

function checkProxy({ socket, headers }: IncomingMessage, proxies: TrustedProxies): void {
  if (!proxies.has(plainAddress(socket.remoteAddress ?? '')))
    throw new Refusal('forbidden', 'The console answers only the proxies in webSocket.trustedProxies.');
  // A proxy may append to what the client has sent, so every entry counts.
  if (!/^https(\s*,\s*https)*$/i.test(String(headers['x-forwarded-proto'])))
    throw new Refusal('forbidden', 'The console needs HTTPS. The proxy must send "X-Forwarded-Proto: https".');
}

/** Browsers count other ports and sibling domains as `same-site`, and send them the cookie: uploads are served there.
 *  Any website may link to the page. */
function isFromOtherPage({ method, url = '', headers }: IncomingMessage): boolean {
  const site = headers['sec-fetch-site'] ?? 'none';
  const opensPage = method === 'GET' && headers['sec-fetch-dest'] === 'document' && /^\/(\?|$)/.test(url);
  return site !== 'none' && site !== 'same-origin' && !opensPage;
}

/** The port in `Host` doesn't count, since proxies often drop it. */
function isFor({ headers: { host = '', origin } }: IncomingMessage, url: string): boolean {
  return URL.parse(`https://${host}`)?.hostname === new URL(url).hostname && (origin ?? url) === url;
}
