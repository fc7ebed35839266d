/** The keys for gateways and file transfers that depend on others: the privileges of components, and `transferProxy`.
 *  @module */
import { isIP } from 'node:net';
import { conflict } from './config-check.ts';
import { prepared } from './config-federation.ts';
import type { ConfigSource, JsonObject } from './config-source.ts';
import type { Config } from './settings.ts';

/** @throws ConfigError `config-conflict` for a privilege that needs the right to read rosters, and lacks it */
export function checkPrivileges({ components }: Config, sources: readonly ConfigSource[]): void {
  const source = sources.findLast(({ value }) => value['components'] !== undefined);
  for (const [index, { privileges: { roster, rosterPush, presence } = {} }] of components.entries()) {
    const key = presence === 'roster' ? 'presence' : rosterPush === true ? 'rosterPush' : undefined;
    if (source === undefined || key === undefined || roster === 'get' || roster === 'both') continue;
    const at = ['components', index, 'privileges', key];
    conflict(source, at, 'needs the right to read rosters', 'Set roster to get or both.');
  }
}

/** The key `transferProxy`, with the domain of a proxy that is on.
 *  @throws ConfigError `config-conflict` */
export function transferProxyOf(config: Config, sources: readonly ConfigSource[]): Pick<Config, 'transferProxy'> {
  const { transferProxy: proxy, domain, rooms, pubsub, files, components, nodes } = config;
  const setting = (key: string): ConfigSource | undefined =>
    sources.findLast(({ value }) => (value['transferProxy'] as JsonObject | undefined)?.[key] !== undefined);
  const source = setting('port');
  if (source === undefined || proxy.port === false) return { transferProxy: proxy };
  const port = ['transferProxy', 'port'];
  if (nodes !== undefined && proxy.address === undefined)
    conflict(source, port, 'needs transferProxy.address on a node', 'Set it to the address of this node alone.');
  if (proxy.domain === undefined && (isIP(domain) || domain.startsWith('[')))
    conflict(source, port, 'needs transferProxy.domain, because the domain is an address', 'Choose any name.');
  const own = prepared(proxy.domain ?? `proxy.${domain}`);
  if ([domain, rooms.domain, pubsub?.domain, files?.domain, ...components.map((each) => each.domain)].includes(own)) {
    const [at, where] = proxy.domain === undefined ? [port, source] : [['transferProxy', 'domain'], setting('domain')];
    conflict(where ?? source, at, `would serve ${own}, which is taken`, 'Set transferProxy.domain to another domain.');
  }
  return { transferProxy: { ...proxy, domain: own } };
}
