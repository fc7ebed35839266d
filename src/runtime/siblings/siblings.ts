/** The domains of one process. Each is a whole server; the first has the ports, and hands on what is for another.
 *  Spec: DESIGN D27. Not here: what a domain gives the ports (../listeners/site.ts), their links (pipe.ts), who starts
 *  them (src/server/processes/domains.ts). @module */
import { domainToUnicode } from 'node:url';
import type { Effect } from '../../core/effect.ts';
import type { ConnectFailure } from '../../core/input.ts';
import { parseJid } from '../../core/stanzas/jid.ts';
import { startListeners, type ListenerConfig, type Listeners } from '../listeners/listener.ts';
import { Site } from '../listeners/site.ts';
import type { FailureTables } from '../logins/throttle.ts';
import { Barriers } from './barriers.ts';
import { SiblingCalls } from './calls.ts';
import type { Monitored } from './monitored.ts';
import { ServedNames } from './names.ts';
import { openPipe } from './pipe.ts';

/** The points that all domains pass together, in their order. Further ones are numbered. */
export type Step = 'prepared' | 'recovered' | 'joined' | 'stopping' | 'drained' | 'stopped' | `step ${number}`;

/** The start of a domain has ended because that of another has failed. */
export class SiblingFailure extends Error {}

export class Siblings {
  readonly first: string;
  readonly domains: readonly string[];
  /** Each domain, once it has an engine; undefined without a health port, since counting takes time. */
  readonly monitored: Map<string, Monitored | undefined> | undefined;
  /** The failed logins of all domains, so that an address is counted once. */
  readonly failures: FailureTables = new Set();
  readonly calls = new SiblingCalls();
  readonly #names: ServedNames;
  readonly #sites = new Map<string, Site>();
  readonly #barriers: Barriers;
  readonly #listeners = Promise.withResolvers<Listeners | undefined>();
  #hasFailed = false;

  /** @param names those that each domain serves, the first domain first */
  constructor(names: ReadonlyMap<string, readonly string[]>, isMonitored = false) {
    this.domains = [...names.keys()];
    [this.first = ''] = this.domains;
    this.monitored = isMonitored ? new Map([...names.keys()].map((domain) => [domain, undefined])) : undefined;
    this.#names = new ServedNames(names);
    this.#barriers = new Barriers(names.size);
  }

  /** The names that the others serve, each with its domain. It is complete when all domains are `prepared`. */
  namesBeside(domain: string): Readonly<Record<string, string>> {
    return this.#names.beside(domain);
  }

  /** Notes all names that the core of a domain serves, since those of plugins are in no configuration. */
  claim(domain: string, names: Iterable<string>): void {
    this.#names.claim(domain, names);
  }

  serves(name: string): boolean {
    return this.#names.ownerOf(name) !== undefined;
  }

  /** Settles when every domain has reached a step, or the start of one has failed. */
  reach(step: Step, domain: string): Promise<void> {
    return this.#barriers.reach(step, domain);
  }

  /** Tells the others that a domain could not start, so that none waits for it. */
  fail(): void {
    this.#hasFailed = true;
    this.#barriers.release();
    this.#listeners.resolve(undefined);
  }

  /** @throws SiblingFailure after {@link fail} */
  checkStart(): void {
    if (this.#hasFailed) throw new SiblingFailure('Another domain could not start.');
  }

  /** Takes the place of `startListeners`: the ports open when every domain has recovered, and close when every domain
   *  has stopped.
   *  @throws (rejects) as `startListeners` does, and SiblingFailure */
  async listen(config: ListenerConfig): Promise<Listeners> {
    const { domain } = config;
    const site = new Site(config, (name) => this.#siteOf(name)?.identity);
    this.#sites.set(domain, site);
    await this.reach('recovered', domain);
    this.checkStart();
    if (domain === this.first) {
      const sites = {
        own: site,
        all: [...new Set([site, ...this.#sites.values()])],
        of: (name?: string) => this.#siteOf(name),
      };
      this.#listeners.resolve(await startListeners({ ...config, sites }));
    }
    const ports = await this.#listeners.promise;
    if (ports === undefined) throw new SiblingFailure('Another domain could not start.');
    const own = domain === this.first ? ports : undefined;
    return {
      addresses: ports.addresses,
      shared: ports.shared,
      renew: (pair) => own?.renew(pair),
      refuse: () => ports.refuse(),
      close: () => this.reach('stopped', domain).then(() => own?.close()),
    };
  }

  /** Makes a link's connection to a sibling, once every domain takes streams. */
  async connect(
    domain: string,
    request: Extract<Effect, { type: 'connect' }>,
    signal: AbortSignal,
  ): Promise<ConnectFailure | undefined> {
    await this.#barriers.passed('joined');
    // A failure would return what recovery has queued. The stop ends the attempt, and leaves that to the next start.
    if (this.#hasFailed && !signal.aborted) await new Promise((resolve) => signal.addEventListener('abort', resolve));
    if (signal.aborted) return undefined;
    const [near, far] = [request.from, request.domain].map((name) => this.#sites.get(this.#names.ownerOf(name) ?? ''));
    // Of two plugins that serve one name, only one speaks in it to the other domains.
    if (near === undefined || far === undefined || near !== this.#sites.get(domain)) return 'remote-server-not-found';
    openPipe(request, near, far);
    return undefined;
  }

  /** The domain that a peer asks for, or the nearest above that name: a host such as `xmpp.club.example` belongs to it.
   *  @param name as a stream header, SNI or `Host` has it */
  #siteOf(name = ''): Site | undefined {
    const labels = parseJid(domainToUnicode(name) || name)?.domain.split('.') ?? [];
    const served = labels.map((_, index) => labels.slice(index).join('.')).find((each) => this.serves(each));
    return this.#sites.get(this.#names.ownerOf(served ?? '') ?? '');
  }
}
