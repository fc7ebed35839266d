/** Checks the keys for a reverse proxy and, while the server runs, that its public addresses for WebSocket, files and
 *  pages lead to the right domain. @module */
import { randomBytes } from 'node:crypto';
import type { OutgoingHttpHeaders } from 'node:http';
import { domainToASCII } from 'node:url';
import { landingPath } from '../../core/modules/features/invitations/link.ts';
import { isLoopback } from '../../runtime/address.ts';
import { domainHeader } from '../../runtime/listeners/http-door.ts';
import { readsProxyHeader } from '../../runtime/listeners/proxies.ts';
import { httpHostOf } from '../../config/addresses.ts';
import { isFurther } from '../../config/config-domains.ts';
import type { Config } from '../../config/config.ts';
import { hasProxy, httpClientFor } from '../network/http-proxy.ts';
import { pagesOriginOf } from '../network/pages-origin.ts';
import { isDnsName, type PublicDns } from './dns.ts';
import { causeOf, error, ok, orOk, warning, type Finding } from './finding.ts';

const guide = 'docs/guides/proxy.md';
const timeoutMs = 5_000;

/** @returns nothing for a server without a proxy */
export async function checkProxy(config: Config, dns: PublicDns, isRunning: boolean): Promise<readonly Finding[]> {
  const { webSocket, files } = config;
  const filesUrl = files?.enabled === true ? files.url?.replace(/\/+$/, '') : undefined;
  if (!webSocket.behindProxy && webSocket.url === undefined && filesUrl === undefined) return [];
  const ofKeys = checkKeys(config);
  if (!isRunning) return orOk(ofKeys, 'the keys fit; while the server runs, this check also tries its addresses');
  // Only a further domain needs more of a proxy for its pages than for the rest.
  const pages = isFurther(config) && (webSocket.url ?? filesUrl) !== undefined ? pagesOriginOf(config) : undefined;
  const probes = [
    webSocket.url !== undefined && probeWebSocket(webSocket.url, webSocket.origins?.[0], dns),
    filesUrl !== undefined && probeFiles(filesUrl, config, dns),
    pages !== undefined && probePages(pages, config, dns),
  ];
  return [...ofKeys, ...(await Promise.all(probes.filter((probe) => probe !== false)))];
}

function checkKeys(config: Config): readonly Finding[] {
  const { ports, files, webSocket } = config;
  const isExposed = ports.http !== false && !httpHostOf(config).every(isLoopback);
  if (!webSocket.behindProxy) {
    if (!isExposed) return [];
    const text = 'ports.http refuses files and WebSockets, so a proxy that forwards to it gets 404 and 403.';
    return [(ports.https === false ? error : warning)(text, `Set webSocket.behindProxy and httpHost: ${guide}`)];
  }
  return [
    isExposed
      && warning(
        'ports.http accepts passwords without TLS, and listens beyond loopback.',
        'Set httpHost to "127.0.0.1", unless only the proxy can reach that address.',
      ),
    (webSocket.trustedProxies ?? []).length === 0
      && !readsProxyHeader(config.proxyProtocol, 'http')
      && warning(
        "All clients behind the proxy have its address, and so share its limits and each other's login delays.",
        'Set webSocket.trustedProxies to the address of the proxy, such as ["127.0.0.1"].',
      ),
    webSocket.url === undefined
      && warning("Web clients are told the server's own port.", 'Set webSocket.url to the address at the proxy.'),
    files?.enabled === true
      && files.url === undefined
      && ports.https === false
      && warning("Users can't send files.", 'Set files.url to the address at the proxy.'),
  ].filter((finding) => finding !== false);
}

async function probeWebSocket(url: string, origin: string | undefined, dns: PublicDns): Promise<Finding> {
  const headers = {
    Connection: 'Upgrade',
    Upgrade: 'websocket',
    'Sec-WebSocket-Version': '13',
    'Sec-WebSocket-Key': randomBytes(16).toString('base64'),
    'Sec-WebSocket-Protocol': 'xmpp',
    ...(origin !== undefined && { Origin: origin }),
  };
  try {
    const { status } = await answerOf(url.replace(/^ws/i, 'http'), 'GET', headers, dns);
    if (status === 101) return ok(`${url} opens a WebSocket`);
    const fix = `Forward it to /xmpp-websocket on ports.http, with the headers Upgrade and Connection: ${guide}`;
    return error(`${url} answers ${status}, and opens no WebSocket.`, fix);
  } catch (failure) {
    return unreachable(url, failure);
  }
}

async function probeFiles(url: string, config: Config, dns: PublicDns): Promise<Finding> {
  const maxBytes = config.files?.maxBytes ?? 0;
  // The address of a file that doesn't exist. Without the token of an upload slot nothing can be stored there.
  // The name is a picture's, since many sites have a rule of their own for those.
  const file = `${url}/${'0'.repeat(36)}/check.jpg`;
  try {
    const { status, domain } = await answerOf(file, 'OPTIONS', { [domainHeader]: domainToASCII(config.domain) }, dns);
    if (status !== 204) return error(`${url} answers ${status}.`, `Forward it to /files/ on ports.http: ${guide}`);
    if (!isOwn(domain, config)) return misdirected(url, domain, config, forwardHere);
    if ((await answerOf(file, 'PUT', { 'Content-Length': maxBytes, Expect: '100-continue' }, dns)).status !== 413)
      return ok(`${url} takes uploads`);
    const fix = "Raise the proxy's limit (nginx: client_max_body_size 0), or lower files.maxBytes.";
    return error(`${url} refuses a file of ${maxBytes} bytes (files.maxBytes).`, fix);
  } catch (failure) {
    return unreachable(url, failure);
  }
}

async function probePages(origin: string, config: Config, dns: PublicDns): Promise<Finding> {
  const url = origin + landingPath;
  try {
    // Any other method would count as a wrong guess of a link.
    const { status, domain } = await answerOf(`${url}check`, 'OPTIONS', {}, dns);
    if (isOwn(domain, config)) return ok(`${url} has the pages of ${config.domain}`);
    if (domain !== undefined) return misdirected(url, domain, config, passHost);
    const text = `${url} answers ${status}, so links for invitations and new passwords don't open.`;
    return warning(text, `Forward /invite/ and /password/ to ports.http: ${guide}`);
  } catch (failure) {
    return unreachable(url, failure);
  }
}

const passHost = 'Have the proxy pass Host on (nginx: proxy_set_header Host $host)';
const forwardHere = 'Forward it to /files/ on ports.http of this server';

const isOwn = (domain: string | undefined, config: Config): boolean => domain === domainToASCII(config.domain);

const misdirected = (url: string, domain: string | undefined, config: Config, fix: string): Finding =>
  error(`${url} leads to ${domain ?? 'another server'}, not to ${config.domain}.`, `${fix}: ${guide}`);

/** No error, because behind a router a machine often can't reach its own public address. */
const unreachable = (url: string, failure: unknown): Finding =>
  warning(
    `${url} can't be reached from this machine (${causeOf(failure)}).`,
    'Check its DNS record, that the proxy runs, and the certificate of the proxy.',
  );

interface Answer {
  readonly status: number;
  /** The domain that has answered, if it says so. */
  readonly domain?: string | undefined;
}

/** The first response to a request whose body is never sent. */
async function answerOf(text: string, method: string, fields: OutgoingHttpHeaders, dns: PublicDns): Promise<Answer> {
  const url = new URL(text);
  // A forward proxy looks up the name itself, and NO_PROXY is compared with the name.
  const needsAddress = isDnsName(url.hostname) && !hasProxy(url);
  const [address] = needsAddress ? await dns.addresses(url.hostname) : [];
  if (address === undefined && needsAddress) throw new Error('it has no address');
  const request = httpClientFor(url).request({
    method,
    // The certificate is checked against the name in this header.
    headers: { ...fields, Host: url.host },
    signal: AbortSignal.timeout(timeoutMs),
    ...(address !== undefined && { hostname: address }),
  });
  return new Promise<Answer>((resolve, reject) => {
    request.on('error', reject).on('continue', () => resolve({ status: 100 }));
    request.on('response', ({ statusCode: status = 0, headers }) =>
      resolve({ status, domain: headers[domainHeader]?.toString() }),
    );
    request.on('upgrade', (_response, socket) => {
      socket.destroy();
      resolve({ status: 101 });
    });
    request.flushHeaders();
  }).finally(() => request.destroy());
}
