/** Warns at the start when no client could log in, because the authenticator offers no mechanism on any way into the
 *  server. Clients would only see an empty list (RFC 6120 §6.4.1). @module */
import type { SaslChannel } from './authenticator.ts';
import type { ListenerConfig, ListenerKind } from './listeners/listener.ts';

type Options = Pick<ListenerConfig, 'authenticator' | 'domain' | 'insecurePlain' | 'webSocket' | 'tls' | 'log'>;

const forClients: readonly ListenerKind[] = ['c2s', 'c2sTls', 'http', 'https'];

/** @param kinds the ways in. Without one for clients, they come by an HTTP server of the program, which may have TLS */
export function warnOfNoMechanism(options: Options, kinds: readonly ListenerKind[]): void {
  const ways = kinds.filter((kind) => forClients.includes(kind));
  const offers = (kind: ListenerKind): boolean => options.authenticator.mechanisms(channelOf(options, kind)).length > 0;
  if (ways.length === 0 ? offers('https') : ways.some(offers)) return;
  const sentence = offers('https')
    ? 'the authenticator offers no mechanism without TLS, so clients cannot log in there; use TLS, '
      + 'set webSocket.behindProxy behind a proxy that has it, or set insecurePlain for tests on this machine'
    : 'the authenticator offers no mechanism, so clients cannot log in';
  options.log.warn({ ways: [...new Set(ways)] }, sentence);
}

/** The best channel that a client can get on a kind of port. */
function channelOf({ domain, insecurePlain = false, webSocket, tls }: Options, kind: ListenerKind): SaslChannel {
  const hasTls = kind === 'c2s' ? tls !== undefined : kind !== 'http';
  return {
    domain,
    insecurePlain,
    secure: hasTls || (kind === 'http' && webSocket?.behindProxy === true),
    bindings: new Map(hasTls ? [['tls-exporter', new Uint8Array(32)]] : []),
  };
}
