/** Where browsers reach the server's public pages. @module */
import { isIPv6 } from 'node:net';
import { isFurther, pathNameOf } from '../../config/config-domains.ts';
import { httpHostOf, isLoopbackOnly } from '../../config/addresses.ts';
import type { Config } from '../../config/config.ts';
import type { ListenerAddress } from '../../runtime/listeners/listener.ts';

/** The origin of the pages, such as `https://example.org:5443`; undefined where no browser could reach them.
 *  @param listening the open ports, without which a port that is configured as 0 is unknown */
export function pagesOriginOf(config: Config, listening: readonly ListenerAddress[] = []): string | undefined {
  const origin = originOf(config, listening);
  const name = pathNameOf(config.domain);
  // `Host` chooses among the domains of a server, and the first gets every name that belongs to no other.
  if (origin === undefined || !isFurther(config)) return origin;
  const url = new URL(origin);
  if (!url.hostname.endsWith(`.${name}`)) url.hostname = name;
  return url.origin;
}

function originOf(config: Config, listening: readonly ListenerAddress[]): string | undefined {
  const { domain, ports, webSocket, files } = config;
  const [http, https] = (['http', 'https'] as const).map(
    (kind) => listening.find((address) => address.kind === kind)?.port ?? ports[kind],
  );
  if (http === false && https === false) return undefined;
  // These keys name the address of a proxy, or of the host where that is not the domain.
  const named = webSocket.url?.replace(/^ws/i, 'http') ?? files?.url;
  if (named !== undefined) return URL.parse(named)?.origin;
  // On loopback plain HTTP comes first: a browser would refuse the server's own certificate.
  if (http && isLoopbackOnly(config) && webSocket.behindProxy !== true) {
    const [host = ''] = domain === 'localhost' ? [domain] : httpHostOf(config);
    return `http://${isIPv6(host) ? `[${host}]` : host}:${http}`;
  }
  return https ? URL.parse(`https://${domain}:${https}`)?.origin : undefined;
}
