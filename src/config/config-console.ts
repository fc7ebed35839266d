/** The key `console`: whether there is a console, and how browsers reach it. @module */
import { isLoopback } from '../runtime/address.ts';
import { conflict } from './config-check.ts';
import type { ConfigSource } from './config-source.ts';
import type { ConsoleSettings } from './settings.ts';

/** The key as it is written, with its defaults. */
export interface WrittenConsole {
  readonly enabled?: boolean;
  readonly host: string;
  readonly port?: number | false;
  readonly url?: string;
  readonly behindProxy: boolean;
}

/** The other keys that concern the console. */
interface OtherKeys {
  readonly webSocket: { readonly trustedProxies?: readonly string[] };
  readonly files?: { readonly url?: string };
  readonly bosh?: { readonly url?: string };
}

/** The console of a configuration; nothing where it is off.
 *  @throws ConfigError `config-conflict` when other machines could reach it without HTTPS, or it would share its origin
 *    with what users write */
export function consoleOf(
  { enabled, host, port, url, behindProxy }: WrittenConsole,
  others: OtherKeys,
  isOnByDefault: boolean,
  sources: readonly ConfigSource[],
): { readonly console?: ConsoleSettings } {
  const isPublic = url !== undefined || behindProxy || !isLoopback(host);
  if (port === false || !(enabled ?? (port !== undefined || isPublic || isOnByDefault))) return {};
  const refuse = (key: keyof WrittenConsole, problem: string, hint: string): void => {
    const source = sources.findLast(({ value }) => key in ((value['console'] ?? {}) as object));
    if (source !== undefined) conflict(source, ['console', key], problem, hint);
  };
  if (url === undefined) {
    const hint = 'Set it to the address that browsers use, such as "https://example.org:5284".';
    if (behindProxy) refuse('behindProxy', 'needs console.url too', hint);
    if (isPublic) refuse('host', 'is not a loopback address, and needs console.url too', hint);
    return { console: { host, port: port ?? 0, behindProxy } };
  }
  if (!url.startsWith('https:')) refuse('url', 'must begin with https://', 'A public console needs HTTPS.');
  const shared = (['files', 'bosh'] as const).find((key) => URL.parse(others[key]?.url ?? '')?.origin === url);
  if (shared !== undefined)
    refuse('url', `has the origin of ${shared}.url`, 'Give the console a host name or a port of its own.');
  if (behindProxy && port === undefined)
    refuse('behindProxy', 'needs console.port too', 'Set it to the port that the proxy forwards to.');
  if (behindProxy && (others.webSocket.trustedProxies ?? []).length === 0)
    refuse('behindProxy', 'needs webSocket.trustedProxies too', 'List the address of the proxy there.');
  return { console: { host, port: port ?? Number(new URL(url).port || 443), url, behindProxy } };
}
