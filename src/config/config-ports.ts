/** The ports that a configuration opens, and the check that no two of them are the same. @module */
import { isIPv6 } from 'node:net';
import { addressesOf, httpHostOf, isWildcard } from './addresses.ts';
import { conflict } from './config-check.ts';
import type { ConfigSource, JsonObject } from './config-source.ts';

type Port = number | false;

/** The keys that say where a server listens. */
interface PortSettings {
  readonly host: readonly string[];
  readonly httpHost?: readonly string[];
  readonly componentHost: readonly string[];
  readonly ports: Readonly<Record<string, Port>>;
  readonly inspector: { readonly host: string; readonly port: Port };
  readonly console?: { readonly host: string; readonly port: Port };
  readonly transferProxy?: { readonly port?: Port };
  readonly health?: { readonly host: string; readonly port: Port };
}

/** A port with a fixed number, and the key that sets it. */
export interface ConfiguredPort {
  readonly key: string;
  readonly port: number;
  readonly hosts: readonly string[];
}

/** The ports that are open, without those that take any free number. */
export function portsOf(config: PortSettings): readonly ConfiguredPort[] {
  const { host, componentHost, inspector, console, health } = config;
  const ownHosts: Record<string, readonly string[]> = { http: httpHostOf(config), component: componentHost };
  const single = Object.entries({ inspector, ...(console && { console }), ...(health && { health }) });
  return [
    ...Object.entries(config.ports).map(([name, port]) => ({
      key: `ports.${name}`,
      port,
      hosts: ownHosts[name] ?? host,
    })),
    { key: 'transferProxy.port', port: config.transferProxy?.port ?? false, hosts: host },
    ...single.map(([name, each]) => ({ key: `${name}.port`, port: each.port, hosts: addressesOf(each.host, '') })),
  ].filter((each): each is ConfiguredPort => each.port !== false && each.port !== 0);
}

const overlap = (one: string, other: string): boolean =>
  isIPv6(one) === isIPv6(other) && (one === other || isWildcard(one) || isWildcard(other));

/** @throws ConfigError `config-conflict` when two keys would open one port on one address */
export function refuseEqualPorts(config: PortSettings, sources: readonly ConfigSource[]): void {
  const ports = portsOf(config);
  for (const one of ports.toReversed()) {
    const [group = '', name = ''] = one.key.split('.');
    const source = sources.findLast(({ value }) => (value[group] as JsonObject | undefined)?.[name] !== undefined);
    const other = ports.find(
      ({ key, port, hosts }) =>
        key !== one.key && port === one.port && hosts.some((host) => one.hosts.some((own) => overlap(host, own))),
    );
    if (source !== undefined && other !== undefined)
      conflict(source, [group, name], `is ${one.port}, and so is ${other.key}`, 'Give each a port of its own.');
  }
}
