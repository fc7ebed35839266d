/** What a configuration says of the runtime around the core: ports, limits and SASL. @module */
import { isIPv6 } from 'node:net';
import type { Store } from '../../core/store/store.ts';
import { lingerOf } from '../../runtime/limits.ts';
import type { ListenerAddress, ListenerKind } from '../../runtime/listeners/listener.ts';
import type { CountAttempt, ThrottleOptions } from '../../runtime/logins/throttle.ts';
import { authenticatorWith } from '../../runtime/sasl/authenticator.ts';
import type { SaslOptions } from '../../runtime/sasl/authenticator.ts';
import type { BearerVerifier } from '../../runtime/sasl/bearer.ts';
import { deriveCredentials } from '../../runtime/sasl/credentials.ts';
import type { ServerOptions } from '../../runtime/server.ts';
import { httpHostOf } from '../../config/addresses.ts';
import { authoritiesOf } from './certificates.ts';
import type { Config } from '../../config/config.ts';
import { makeSecret } from '../../config/secret.ts';
import type { Addresses } from '../running-server.ts';

/** What is left of a stop after the drain and the time that clients have to read: the store's last answers. */
const stopGraceMs = 5_000;

/** How long clients may take to leave. */
export const stopTimeoutOf = ({ drainTimeoutMs, limits }: Config): number =>
  drainTimeoutMs + lingerOf(limits) + stopGraceMs;

export async function runtimeOptionsOf(
  config: Config,
  store: Store,
  secret: string | undefined,
  // One count for the ports of clients and the console.
  count: CountAttempt,
  bearer: BearerVerifier | undefined,
  expiryTime: () => number,
): Promise<Omit<ServerOptions, 'core' | 'log'> & Required<Pick<ServerOptions, 'loginProtection'>>> {
  const { auth, domain, limits, insecurePlain, webSocket, bosh, proxyProtocol } = config;
  return {
    store,
    domain,
    limits,
    insecurePlain,
    webSocket,
    ...(bosh && { bosh }),
    ...(proxyProtocol && { proxyProtocol }),
    authenticator: authenticatorWith(saslOptionsOf(config, store, secret), bearer, expiryTime),
    loginProtection: { ...throttleOptionsOf(config), secret: secret ?? makeSecret(), count },
    deriveCredentials: (password) => deriveCredentials(password, auth.iterations, undefined, auth.mechanisms),
    listeners: listenersOf(config),
    requireTls: config.tls.required,
    s2s: { targets: config.s2s.targets, ...(await authoritiesOf(config)) },
    stopTimeoutMs: stopTimeoutOf(config),
  };
}

export function throttleOptionsOf({ auth }: Config): ThrottleOptions {
  const { freeFailures, maxDelayMs } = auth;
  return { freeFailures, maxDelayMs };
}

/** How long a login token is good, in milliseconds; 0 where there are none. */
export const tokenLifetimeOf = ({ auth }: Config): number => auth.tokenDays * 86_400_000;

export function saslOptionsOf(config: Config, store: Store, secret: string | undefined): SaslOptions {
  const tokenLifetimeMs = tokenLifetimeOf(config);
  const { anonymous, mechanisms, iterations, downgradeProtection, tokenLimit } = config.auth;
  return {
    store,
    anonymous,
    iterations,
    downgradeProtection,
    tokenLimit,
    mechanisms: anonymous ? [...mechanisms, 'ANONYMOUS'] : mechanisms,
    tokenLifetimeMs,
    ...(secret !== undefined && { decoySecret: secret }),
    ...(secret !== undefined && tokenLifetimeMs > 0 && { secret }),
  };
}

const kinds: readonly ListenerKind[] = ['c2s', 'c2sTls', 'http', 'https', 's2s', 's2sTls', 'component'];

function listenersOf(config: Config): readonly ListenerAddress[] {
  const { host, componentHost, ports } = config;
  const ownHosts: Partial<Record<ListenerKind, typeof host>> = { http: httpHostOf(config), component: componentHost };
  return kinds.flatMap((kind) => {
    const port = ports[kind];
    return port === false ? [] : (ownHosts[kind] ?? host).map((address) => ({ kind, host: address, port }));
  });
}

export const hostAndPort = (host: string, port: number): string => `${isIPv6(host) ? `[${host}]` : host}:${port}`;

/** The first address of each kind. */
export function addressesOf(listening: readonly ListenerAddress[]): Addresses {
  const first = (kind: ListenerKind): Partial<Record<ListenerKind, string>> => {
    const found = listening.find((address) => address.kind === kind);
    return found === undefined ? {} : { [kind]: hostAndPort(found.host, found.port) };
  };
  return Object.assign({}, ...kinds.map(first)) as Addresses;
}
