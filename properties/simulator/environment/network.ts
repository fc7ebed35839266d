/** The network between the servers: it finds them, shows their certificates, and fails. Spec: RFC 6120 §3.2.
 *  It stands in for src/runtime/outgoing.ts, which needs the DNS and real sockets. @module */
import type { ConnectFailure, StreamId } from '../../../src/core/input.ts';
import type { Connect } from '../../../src/runtime/driver/performer.ts';
import { isDirect } from '../client/foreign-server.ts';
import type { ForeignServer } from '../client/foreign-server.ts';
import type { Session } from '../client/session.ts';
import type { Failures } from '../failures.ts';
import type { Settings } from '../generator/settings.ts';
import type { Random } from '../../random/world/random.ts';
import type { EventLoop } from './event-loop.ts';
import { Line } from './line.ts';
import type { Server } from './server.ts';
import type { Site } from './site.ts';

/** Links carry what many clients say, and their kernels' buffers grow with that. */
const LINK_BUFFER_BYTES = 65_536;

/** Until a connection is so old, its streams may not have agreed on resumption. */
const SETUP_MS = 2_000;

export class Network {
  /** By domain, the servers of another make, and who has written to each. No failure hits their connections. */
  readonly foreign = new Map<string, { readonly server: ForeignServer; readonly asker: Session }>();
  /** By domain, what a model does with each attempt to connect there. */
  readonly scripted = new Map<string, Connect>();
  readonly #loop: EventLoop;
  readonly #random: Random;
  readonly #settings: Settings;
  readonly #siteOf: (domain: string) => Site | undefined;
  readonly #failures: Failures;
  /** By its two domains, the latest connection, and whether its initiator had a trusted certificate. */
  readonly #latest = new Map<string, { readonly line: Line; readonly isCertified: boolean }>();
  #links: Line[] = [];
  #partitionedUntil = 0;
  #unansweredUntil = 0;

  constructor(
    loop: EventLoop,
    random: Random,
    settings: Settings,
    failures: Failures,
    siteOf: (domain: string) => Site | undefined,
  ) {
    this.#failures = failures;
    this.#loop = loop;
    this.#random = random;
    this.#settings = settings;
    this.#siteOf = siteOf;
  }

  /** How the server of a domain connects to others. */
  connectorOf(domain: string): Connect {
    return (request, signal) => {
      const scripted = this.scripted.get(request.domain);
      if (scripted !== undefined) return scripted(request, signal);
      const { server } = this.#siteOf(domain) as Site;
      return new Promise((resolve) => {
        const isWanted = (): boolean => !signal.aborted && server.state !== 'ended';
        this.#loop.io(1 + this.#settings.latencyMs, () =>
          resolve(isWanted() ? this.#dial(server, request) : undefined),
        );
      });
    };
  }

  /** Breaks some links, or all for a partition. A silent link comes back after the time. `unanswered`: new connections
   *  are accepted, and then fall silent or are reset while their link is being set up. */
  fail(how: 'reset' | 'silence' | 'partition' | 'unanswered', forMs: number): void {
    if (how === 'unanswered') this.#unansweredUntil = this.#loop.now + forMs;
    this.#links = this.#links.filter(({ state, initiator, acceptor }) => {
      return state !== 'reset' && !(initiator.input.isRefused && acceptor.input.isRefused);
    });
    if (how === 'partition') this.#partitionedUntil = this.#loop.now + forMs;
    const hit = how === 'partition' ? this.#links : this.#links.filter(() => this.#random.chance(0.6));
    for (const line of hit) {
      const isReset = how === 'reset' || how === 'unanswered';
      const isResumable =
        this.#loop.now - line.openedAt > SETUP_MS && this.#settings.config['streamManagement'] !== false;
      this.#note(isReset && isResumable ? 'reset' : 'link', isReset ? 0 : forMs);
      if (isReset) line.reset();
      else line.silence();
      this.#loop.after(forMs, () => line.restore());
    }
  }

  #note(kind: 'link' | 'reset', forMs: number): void {
    this.#failures.add({ kind, at: '', from: this.#loop.now, until: this.#loop.now + forMs });
  }

  #dialForeign(from: Server, to: ForeignServer, asked: StreamId): undefined {
    const { latencyMs } = this.#settings;
    const line = new Line(this.#loop, this.#random, { latencyMs, bufferBytes: LINK_BUFFER_BYTES }, false);
    const transport = isDirect(to.manner) ? 'tls' : 'starttls';
    to.accept(line.acceptor);
    from.accept(line.initiator, { kind: 'server', transport, certified: [to.domain], asked });
  }

  #dial(from: Server, request: Parameters<Connect>[0]): ConnectFailure | undefined {
    const foreign = this.foreign.get(request.domain);
    if (foreign !== undefined) return this.#dialForeign(from, foreign.server, request.stream);
    const to = this.#siteOf(request.domain);
    if (to === undefined || !to.config.s2s.enabled) return 'remote-server-not-found';
    const isParted = this.#loop.now < this.#partitionedUntil;
    if (isParted) this.#note('link', 0);
    if (isParted || to.server.state !== 'running') return 'remote-server-timeout';
    const { links, latencyMs } = this.#settings;
    const line = new Line(this.#loop, this.#random, { latencyMs, bufferBytes: LINK_BUFFER_BYTES }, false);
    const transport = this.#random.chance(0.5) ? 'tls' : 'starttls';
    const namesOf = (domain: string): readonly string[] | undefined => {
      const own = this.#siteOf(domain)?.domain ?? '';
      return links === 'certified' || (links === 'mixed' && this.#random.chance(0.5)) ? [own, `*.${own}`] : undefined;
    };
    this.#links.push(line);
    if (this.#loop.now < this.#unansweredUntil) {
      const isReset = this.#random.chance(0.3);
      this.#note('link', this.#unansweredUntil - this.#loop.now + 1_000);
      this.#loop.io(this.#random.below(8 * (latencyMs + 1)), () => (isReset ? line.reset() : line.silence()));
      this.#loop.after(this.#unansweredUntil - this.#loop.now + 1_000, () => line.restore());
    }
    const certified = namesOf(request.from);
    const pair = `${request.from} ${request.domain}`;
    const former = this.#latest.get(pair);
    // A server that proves its domain in another way than before can't resume its stream.
    if (former?.line.state === 'reset' && former.isCertified !== (certified !== undefined)) this.#note('link', 0);
    this.#latest.set(pair, { line, isCertified: certified !== undefined });
    to.server.accept(line.acceptor, { kind: 'server', transport, certified });
    from.accept(line.initiator, {
      kind: 'server',
      transport,
      certified: namesOf(request.domain),
      asked: request.stream,
    });
    return undefined;
  }
}
