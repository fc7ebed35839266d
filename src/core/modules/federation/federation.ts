/** All links to other servers, the streams that they have opened, and the components: who is asked for which domain.
 *  Spec: RFC 6120 §10.4, §10.5. Not here: one link (link.ts), one stream (inbound.ts, component.ts). @module */
import { Element } from 'ltx';
import type { FederationConfig } from '../../config/config.ts';
import type { Channel, PeerKind, StreamId } from '../../input.ts';
import type { Jid } from '../../stanzas/jid.ts';
import { isServed, maySpeakFor } from '../../kernel/authority.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import type { Place } from '../../kernel/observer.ts';
import type { WaitingMessage } from '../../kernel/wait.ts';
import { isBlocked, isPermitted, isSibling, mayFederate } from '../../kernel/destination.ts';
import { noteRoomMessage } from '../../kernel/room-messages.ts';
import { perCore } from '../../kernel/per-core.ts';
import { request } from '../../routing/questions.ts';
import { conditionOf } from '../../stanzas/error.ts';
import type { Task } from '../../store/task.ts';
import { NS } from '../../xml/namespaces.ts';
import { Answers } from './answers.ts';
import { isOfTheWay } from './beliefs/domain-check.ts';
import { Goodbyes } from './beliefs/goodbyes.ts';
import { Outages } from './beliefs/outages.ts';
import { reconcilerOf } from './beliefs/reconciler.ts';
import { ComponentService, ComponentStream } from './component.ts';
import type { Pair } from './dialback.ts';
import { Duplicates } from './duplicates.ts';
import { Inbound } from './inbound/inbound.ts';
import { Lanes } from './lanes.ts';
import { Link } from './link/link.ts';
import { LinkFailures, type LinkStatus, type LinkTest } from './link-status.ts';
import { isDurable, isGoodbye, noteOutbound, refuse } from './outbound-stanza.ts';
import type { OutboundStanza } from './outbound-stanza.ts';
import { Resumptions } from './resumptions.ts';

/** The links of a core. */
export const federationOf = perCore((kernel: Kernel) => new Federation(kernel));

/** What is beyond the accounts of this server. */
export class Federation {
  readonly #kernel: Kernel;
  readonly #links = new Map<string, Link>();
  readonly #streams = new Map<StreamId, Inbound | ComponentStream>();
  readonly #components = new Map<string, ComponentService>();
  readonly #lanes = new Lanes();
  readonly #answers = new Answers();
  readonly #duplicates: Duplicates;
  readonly #failures = new LinkFailures();
  readonly #resumptions: Resumptions;
  readonly #goodbyes: Goodbyes;
  readonly #outages: Outages;
  /** At a stop, the links that wait for the answer to a ping. It may come over a stream of the other server. */
  #awaitingPing = new Set<Link>();
  #lastStream = 0;
  #lastStanza = 0;

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
    this.#duplicates = new Duplicates(kernel);
    this.#goodbyes = new Goodbyes(kernel);
    this.#outages = new Outages(kernel);
    this.#resumptions = new Resumptions(kernel, this.#outages, () => [...this.#links.values()]);
    for (const component of kernel.config.components ?? []) {
      const service = new ComponentService(kernel, component, this.#goodbyes, this.#outages);
      this.#components.set(service.domain, service);
      kernel.services.set(service.domain, service);
    }
  }

  /** How many links there are. */
  get links(): number {
    return this.#links.size;
  }

  /** Where links and the streams of others stand. */
  *places(): Generator<Place> {
    for (const { place } of this.#links.values()) yield place;
    for (const { place } of this.#streams.values()) yield place;
  }

  /** The messages that wait for other servers, and those of other servers and components that wait here. */
  *waitingMessages(): Generator<WaitingMessage> {
    for (const link of this.#links.values()) yield* link.waitingMessages();
    for (const stream of this.#streams.values()) yield* stream.waitingMessages();
  }

  /** The links in both directions, and those that have failed of late. */
  *statuses(): Generator<LinkStatus> {
    for (const link of this.#links.values()) yield* link.statuses();
    for (const stream of this.#streams.values()) if (stream instanceof Inbound) yield* stream.statuses();
    yield* this.#failures.down(({ from, to }) => this.#links.has(`${from} ${to}`));
  }

  /** Pings another server over the link that stanzas take, so the answer tests the way back too (XEP-0199 §4.3). */
  *test(to: Jid): Task<LinkTest> {
    const kernel = this.#kernel;
    const pair = { from: kernel.config.domain, to: to.domain };
    const before = this.#failures.of(pair);
    const ping = { to, type: 'get', payload: new Element('ping', { xmlns: NS.ping }) } as const;
    const answer = yield* kernel.until<LinkTest>((done) =>
      request(kernel, ping, (_, error, hasResult) => {
        if (error !== undefined && isOfTheWay(error)) done({ outcome: 'refused', condition: conditionOf(error) });
        // A server without pings answers with an error, which shows as much as a result.
        else done({ outcome: error !== undefined || hasResult === true ? 'answered' : 'unanswered' });
      }),
    );
    if (!mayFederate(kernel, to.domain)) return { outcome: 'denied' };
    const failure = this.#failures.of(pair);
    if (answer.outcome === 'answered' || failure === undefined || failure === before) return answer;
    return { outcome: 'failed', cause: failure.cause };
  }

  /** Blocks these domains and no others. Their streams end, and users hear that their rooms and contacts are gone. */
  block(domains: readonly string[]): void {
    const kernel = this.#kernel;
    const before = kernel.blockedDomains;
    kernel.blockedDomains = new Set(domains);
    for (const link of [...this.#links.values()]) link.endIfBlocked();
    for (const stream of [...this.#streams.values()]) if (stream instanceof Inbound) stream.endIfBlocked();
    reconcilerOf(kernel)?.noteBlocked();
    for (const domain of before) if (!isBlocked(kernel, domain)) reconcilerOf(kernel)?.noteUnblocked(domain);
  }

  /** Takes in a stream that another server or a component has opened. */
  accept(stream: StreamId, peer: Exclude<PeerKind, 'client'>, opening: { readonly channel: Channel; readonly entropy?: string }): void {
    const { federation, secret } = this.#kernel.config;
    if (peer === 'component') this.#streams.set(stream, new ComponentStream(this.#kernel, this.#components, { stream, ...opening }, () => this.#streams.delete(stream)));
    else if (federation !== undefined && secret !== undefined) {
      const host = this.#hostOf(federation, secret, opening.channel);
      this.#streams.set(stream, new Inbound(this.#kernel, host, { stream, ...opening }));
    } else this.#kernel.effects.push({ type: 'disconnect', stream });
  }

  /** Takes a stanza for another server; what can't be carried goes back (RFC 6120 §10.4).
   *  @returns a task that ends when a message, or its error, will outlive a crash */
  transmit(stanza: Element, from: Jid, to: Jid): Task | undefined {
    const kernel = this.#kernel;
    const { federation, secret } = kernel.config;
    const { domain } = to;
    const outbound = { stanza, to, at: kernel.at, number: (this.#lastStanza += 1) };
    // Like an outage, a block may end: the other server then has to hear who has gone meanwhile.
    const isKept = isBlocked(kernel, domain) && isGoodbye(stanza) && isPermitted(federation, domain);
    if (federation === undefined || secret === undefined || !(isKept || mayFederate(kernel, domain))) {
      const code = federation === undefined || secret === undefined ? 'federation-off' : 'server-denied';
      refuse(kernel, outbound, 'remote-server-not-found', { code, domain });
    } else {
      const linkOf = (): Link | undefined => this.#linkOf({ from: from.domain, to: domain }, federation, secret);
      const keep = (goodbye: OutboundStanza): void =>
        this.#goodbyes.keep(`${from.domain} ${domain}`, goodbye, () => linkOf()?.open());
      const [link, carried] = [linkOf(), isGoodbye(stanza) ? { ...outbound, keep } : outbound];
      const reason = { code: 'too-many-links', domain, limit: federation.linkLimit } as const;
      noteOutbound(kernel, stanza, from);
      this.#duplicates.noteOutbound(stanza);
      if (stanza.attrs.type === 'groupchat' && isDurable(kernel, stanza, from)) noteRoomMessage(kernel, stanza);
      if (isKept) refuse(kernel, carried, 'remote-server-not-found', { code: 'server-denied', domain });
      else if (link === undefined) refuse(kernel, carried, 'resource-constraint', reason);
      else link.carry(carried);
    }
    return isDurable(kernel, stanza, from) ? kernel.untilStored() : undefined;
  }

  /** Says goodbye to other servers and to components: no client is left. */
  stop(): void {
    this.#resumptions.stop();
    this.#awaitingPing = new Set([...this.#links.values()].filter((link) => link.isAwaitingPing));
    this.#stopStreams();
    for (const link of [...this.#links.values()]) link.stop();
  }

  #stopStreams(): void {
    if (this.#awaitingPing.size === 0) for (const stream of [...this.#streams.values()]) stream.stop();
  }

  #linkOf(pair: Pair, federation: FederationConfig, secret: string): Link | undefined {
    const name = `${pair.from} ${pair.to}`;
    // Kept goodbyes try again by themselves, and must not open a link to a domain that was blocked meanwhile.
    if (isBlocked(this.#kernel, pair.to)) return undefined;
    const known = this.#links.get(name);
    if (known !== undefined) return known;
    if (this.#links.size >= federation.linkLimit && !isSibling(federation, pair.to)) return undefined;
    const link = new Link(this.#kernel, {
      lanes: this.#lanes,
      answers: this.#answers,
      duplicates: this.#duplicates,
      outages: this.#outages,
      keyOf: (keyed, id) => this.#kernel.secrets.dialbackKey(secret, keyed, id),
      federation,
      goodbyes: this.#goodbyes,
      failures: this.#failures,
      nextStream: () => this.#nextStream(),
      limitsOf: (id) => {
        const stream = this.#streams.get(id);
        return stream instanceof Inbound ? stream.limits : undefined;
      },
      isHosted: (domain) => isServed(this.#kernel, domain),
      rested: (rested) => void this.#links.delete(rested.name),
      stopped: (stopped) => void (this.#awaitingPing.delete(stopped) && this.#stopStreams()),
    }, pair);
    this.#links.set(name, link);
    return link;
  }

  /** Links that another server's stream carries. */
  #tellAdopters(stream: StreamId, tell: (link: Link) => void): void {
    for (const link of [...this.#links.values()]) if (link.adopted === stream) tell(link);
  }

  #nextStream(): StreamId {
    this.#lastStream += 1;
    const { home } = this.#kernel.config;
    return `s2s-${home === undefined ? '' : `${home.epoch.toString(36)}-`}${this.#lastStream.toString(36)}`;
  }

  #hostOf(federation: FederationConfig, secret: string, channel: Channel): ConstructorParameters<typeof Inbound>[1] {
    const linkOf = ({ from, to }: Pair): Link | undefined => this.#linkOf({ from: to, to: from }, federation, secret);
    return {
      lanes: this.#lanes,
      answers: this.#answers,
      duplicates: this.#duplicates,
      outages: this.#outages,
      keyOf: (keyed, id) => this.#kernel.secrets.dialbackKey(secret, keyed, id),
      federation,
      isHosted: (domain) => isServed(this.#kernel, domain),
      // No certificate or key proves the name of a sibling, and a sibling has no other names.
      mayClaim: (domain) => maySpeakFor(this.#kernel, { source: 'server', domain }, { domain })
        && isSibling(federation, domain) === (channel.isSibling === true),
      mayFederate: (domain) => mayFederate(this.#kernel, domain),
      verify: (verification) => {
        const link = linkOf(verification.pair);
        if (link === undefined) verification.answer('resource-constraint');
        else link.verify(verification);
      },
      receiveVerdict: ({ from, to }, verdict) => this.#links.get(`${to} ${from}`)?.receiveVerdict(verdict),
      resumptions: this.#resumptions,
      adopt: (pair, stream, counts) => linkOf(pair)?.adopt(stream, counts),
      count: (stream, counts) => this.#tellAdopters(stream, (link) => link.count(counts)),
      tell: (stream, fate) => this.#tellAdopters(stream, (link) => link.noteFate(fate)),
      noteError: (stream, error) => this.#tellAdopters(stream, (link) => link.noteError(error)),
      release: (stream) => this.#tellAdopters(stream, (link) => link.inherit(stream)),
      ended: (stream) => void this.#streams.delete(stream),
    };
  }
}
