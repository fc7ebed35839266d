/** One domain, as the ports see it: its certificate, its files and pages, and what its connections are made with. Spec:
 *  RFC 6120 §5.3.1, §13.8. Not here: the ports (listener.ts), which domain a peer asks for (../siblings). @module */
import type { PeerKind } from '../../core/input.ts';
import { peerSecurity, plainSecurity, type SecurityPolicy } from '../channel.ts';
import { Liveness } from '../connection/liveness.ts';
import type { Surroundings } from '../connection/surroundings.ts';
import type { TcpSurroundings } from '../connection/tcp.ts';
import { regimesOf } from '../limits.ts';
import { securedForClients, securedForServers } from '../tls/securing.ts';
import type { Identity, IdentityOf } from '../tls/tls.ts';
import type { Content } from './http-door.ts';

/** What the connections of a domain are made of. `ListenerConfig` describes each member. */
interface ConnectionMeans extends Pick<Surroundings, 'driver' | 'limits' | 'log'> {
  readonly authenticator: SecurityPolicy['authenticator'];
  readonly domain: string;
  readonly requireTls?: boolean;
  readonly insecurePlain?: boolean;
}

interface SiteConfig extends ConnectionMeans, Pick<Content, 'pages'> {
  readonly identity: Identity;
  readonly fileDoor?: Content['files'];
}

/** The domains that share the ports of one process. */
export interface Sites {
  /** That of the domain which opens the ports. */
  readonly own: Site;
  /** The first domain first. */
  readonly all: readonly Site[];
  /** @param name as a stream header, SNI or `Host` has it */
  of(name: string | undefined): Site | undefined;
}

/** What the connections of one port share. TLS is required off loopback. */
export function surroundingsOf(
  config: ConnectionMeans,
  liveness: Liveness,
  peer: PeerKind,
  loopback: boolean,
): Surroundings {
  const { driver, authenticator, limits, log, domain, requireTls = false, insecurePlain = false } = config;
  const tlsRequired = !loopback || requireTls;
  const policy: SecurityPolicy = { authenticator, domain, tlsRequired, insecurePlain: loopback && insecurePlain };
  return { driver, policy, limits, log, peer, liveness, regimes: regimesOf(limits, peer) };
}

export class Site {
  readonly identity: Identity;
  /** The certificates of all domains, where the process has several. */
  readonly identityOf: IdentityOf | undefined;
  readonly content: Content;
  readonly #config: SiteConfig;
  readonly #liveness: Liveness;
  readonly #made = new Map<string, TcpSurroundings>();

  constructor(config: SiteConfig, identityOf?: IdentityOf) {
    this.identity = config.identity;
    this.identityOf = identityOf;
    this.content = { domain: config.domain, files: config.fileDoor, pages: config.pages };
    this.#config = config;
    this.#liveness = new Liveness(config.limits, config.driver.turn.clock);
  }

  /** The same object for all connections of a kind. */
  surroundings(peer: PeerKind, loopback: boolean): TcpSurroundings {
    const key = `${peer} ${loopback}`;
    return this.#made.getOrInsertComputed(key, () => this.#make(peer, loopback));
  }

  #make(peer: PeerKind, loopback: boolean): TcpSurroundings {
    const surroundings = surroundingsOf(this.#config, this.#liveness, peer, loopback);
    const { policy, limits } = surroundings;
    const { identity, identityOf } = this;
    const means = { policy, identity, identityOf, timeoutMs: limits.tlsHandshakeTimeoutMs };
    // There is no STARTTLS for components (XEP-0114 §3).
    if (peer === 'component') return { ...surroundings, plain: peerSecurity(policy, false, false), secure: undefined };
    const { isThere } = identity;
    const secured = peer === 'client' ? securedForClients : securedForServers;
    const plain = peer === 'client' ? plainSecurity(policy, isThere) : peerSecurity(policy, false, isThere);
    return { ...surroundings, plain, secure: isThere ? secured(means) : undefined };
  }
}
