/** A component: somebody who connects from outside, knows a secret, and serves a domain of this server.
 *  Spec: XEP-0114 §3. Not here: the rules of the order of it all (machines/streams/component.ts). @module */
import { sha1 } from '@noble/hashes/legacy.js';
import { utf8ToBytes } from '@noble/hashes/utils.js';
import type { Element } from 'ltx';
import { stepComponent } from '../../../../machines/streams/component.ts';
import type { ComponentEvent } from '../../../../machines/streams/component.ts';
import type { EffectOf, TimerEvent } from '../../../../machines/engine/step.ts';
import type { ComponentConfig } from '../../config/config.ts';
import { grantOf, privilegedPartOf } from '../features/privileges/grant.ts';
import { reportsOf } from '../features/privileges/reports.ts';
import { usePrivilege } from '../features/privileges/use.ts';
import type { Input, StreamHeader, StreamId } from '../../input.ts';
import { addressesOf, admit } from '../../routing/intercept.ts';
import { domainOf, parseJid } from '../../stanzas/jid.ts';
import type { Jid } from '../../stanzas/jid.ts';
import { maySpeakFor } from '../../kernel/authority.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import type { PeerStream } from '../../kernel/wiring.ts';
import { NS } from '../../xml/namespaces.ts';
import type { Place } from '../../kernel/observer.ts';
import type { WaitingMessage } from '../../kernel/wait.ts';
import { bounce, reject, rejectUnprocessed, settle } from '../../messages/fate.ts';
import type { Service } from '../../kernel/service.ts';
import { streamErrorXml } from '../../streams/error.ts';
import { pingXml } from '../../stanzas/ping.ts';
import type { Task } from '../../store/task.ts';
import { serialize } from '../../xml/writer.ts';
import type { Goodbyes } from './beliefs/goodbyes.ts';
import type { Outages } from './beliefs/outages.ts';
import { WrittenGoodbyes } from './beliefs/written-goodbyes.ts';
import { Inbox, keepsItsOrder } from './inbox.ts';
import { Lanes } from './lanes.ts';
import { isGoodbye, noteOutbound } from './outbound-stanza.ts';

/** The domain of a component, whether that is connected or not. */
export class ComponentService implements Service {
  readonly domain: string;
  readonly name: string;
  readonly reportsFates = true;
  readonly #secret: string;
  readonly #kernel: Kernel;
  readonly #goodbyes: Goodbyes;
  readonly #written = new WrittenGoodbyes();
  readonly #outages: Outages;
  /** The stream of the component that is connected. */
  stream: StreamId | undefined;

  constructor(kernel: Kernel, { domain, secret }: ComponentConfig, goodbyes: Goodbyes, outages: Outages) {
    this.#kernel = kernel;
    this.#goodbyes = goodbyes;
    this.#outages = outages;
    this.domain = domain;
    this.name = domain;
    this.#secret = secret;
  }

  /** Whether a handshake shows that the component knows the secret (XEP-0114 §3). */
  isShownBy(handshake: string, id: string): boolean {
    return handshake === this.#kernel.secrets.handshake(this.#secret, id);
  }

  /** The component has connected. It is told the goodbyes that it has missed, and may have forgotten the rest. */
  attach(stream: StreamId): void {
    this.stream = stream;
    reportsOf(this.#kernel)?.attach(this.domain, stream);
    for (const { stanza, to } of this.#goodbyes.take(this.domain)) {
      this.#write(stream, stanza, to);
      this.#kernel.notes?.release(stanza);
    }
    this.#outages.noteConnected(this.domain, 'component');
  }

  /** @param isClosed the component has closed its stream, and so reads all that it has been sent */
  detach(isClosed: boolean): void {
    this.stream = undefined;
    reportsOf(this.#kernel)?.attach(this.domain, undefined);
    const written = this.#written.take(this.#kernel.at);
    for (const { stanza, to } of isClosed ? [] : written) this.#keep(stanza, to);
    this.#outages.noteLost(this.domain);
  }

  receive(stanza: Element, from: Jid, to: Jid): void {
    const { domain, stream } = this;
    const kernel = this.#kernel;
    if (stream === undefined) {
      if (isGoodbye(stanza)) this.#keep(stanza, to);
      // What was sent in an account's name has no session that could take its error, so that is kept.
      if (stanza.name === 'message' && from.domain === kernel.config.domain && from.resource === undefined)
        return bounce(kernel, stanza, to, { code: 'component-offline', domain });
      // To a ping of this server, `service-unavailable` would say that the component is there (XEP-0199 §4.3).
      const isPing = from.bare === kernel.config.domain && stanza.getChild('ping', NS.ping) !== undefined;
      const condition = isPing ? 'remote-server-timeout' : 'service-unavailable';
      return reject(kernel, stanza, condition, { code: 'component-offline', domain });
    }
    this.#write(stream, stanza, to);
    if (stanza.name !== 'message') return;
    settle(kernel, stanza, to, { fate: 'routed', reason: { code: 'to-service', domain } });
  }

  #write(stream: StreamId, stanza: Element, to: Jid): void {
    this.#kernel.send({ id: stream }, serialize(stanza));
    if (stanza.name === 'presence') this.#written.note({ stanza, to, at: this.#kernel.at, number: 0 });
  }

  #keep(stanza: Element, to: Jid): void {
    const from = parseJid(stanza.attrs.from ?? '');
    if (from !== undefined) noteOutbound(this.#kernel, stanza, from);
    this.#goodbyes.keep(this.domain, { stanza, to, number: 0 });
  }
}

/** The stream of a component. */
export class ComponentStream implements PeerStream {
  readonly #kernel: Kernel;
  readonly #services: ReadonlyMap<string, ComponentService>;
  readonly #stream: StreamId;
  readonly #inbox: Inbox;
  #state = stepComponent.initial;
  #service: ComponentService | undefined;
  readonly #ended: () => void;
  #id: string;
  #isOpen = false;
  /** This server has said goodbye, and takes the stanzas that were on their way (RFC 6120 §4.4). */
  #isParting = false;

  /** @param services the components that may connect, by domain
   *  @param ended told when the stream is no more */
  constructor(kernel: Kernel, services: ReadonlyMap<string, ComponentService>, { stream, entropy = '' }: { readonly stream: StreamId; readonly entropy?: string }, ended: () => void) {
    this.#ended = ended;
    this.#kernel = kernel;
    this.#services = services;
    this.#stream = stream;
    this.#id = entropy.slice(0, 24);
    this.#inbox = new Inbox(kernel, stream, new Lanes());
    kernel.peers.set(stream, this);
    for (const effect of stepComponent.initialEffects) this.#perform(effect);
  }

  waitingMessages(): Iterable<WaitingMessage> {
    return this.#inbox.waitingMessages();
  }

  get place(): Place {
    return { machine: 'component', of: this.#stream, state: this.#state.value, waiting: this.#inbox.waiting };
  }

  /** Says goodbye, once. */
  stop(): void {
    this.#later(() => {
      if (this.#state.hasTag('closing')) return;
      this.#isParting = this.#state.hasTag('established');
      this.#advance({ type: 'stream.failed', condition: 'system-shutdown' });
    });
  }

  ask(): void {
    if (this.#service?.stream === this.#stream) this.#kernel.send({ id: this.#stream }, pingXml(this.#kernel.config.domain, this.#service.domain, `alive-${this.#stream}`));
  }

  take(input: Extract<Input, { stream: StreamId }>): void {
    switch (input.type) {
      case 'stream.header':
        return this.#receiveHeader(input.header, input.entropy);
      case 'stream.element':
        return this.#receive(input.element);
      case 'stream.ended':
        return this.#later(() => this.#advance({ type: 'stream.ended' }));
      case 'stream.broken':
        return this.#later(() => this.#advance({ type: 'stream.failed', condition: input.condition, ...(input.text === undefined ? {} : { text: input.text }) }));
      case 'stream.lost':
        return this.#later(() => this.#advance({ type: 'stream.lost' }));
      default:
        return undefined;
    }
  }

  #later(work: () => void): void {
    const begin = (): undefined => void work();
    this.#inbox.take({ isForStore: () => false, begin, failed: () => {} });
  }

  #receiveHeader({ wellNamed, xmlns, to }: StreamHeader, entropy: string): void {
    this.#id = entropy.slice(0, 24);
    this.#service = this.#services.get(parseJid(to ?? '')?.bare ?? '');
    if (!wellNamed || xmlns !== NS.component) this.#advance({ type: 'stream.failed', condition: 'invalid-namespace' });
    else if (this.#service === undefined) this.#advance({ type: 'stream.failed', condition: 'host-unknown' });
    else this.#advance({ type: 'header.received' });
  }

  #receive(element: Element): void {
    // Gateways build stanzas with libraries for clients or servers, so those namespaces are accepted. A stream error
    // would lose the stanzas that follow.
    if (element.attrs.xmlns === NS.client || element.attrs.xmlns === NS.server) delete element.attrs.xmlns;
    this.#inbox.take({
      stanza: this.#state.hasTag('established') ? element : undefined,
      isForStore: () => !this.#asksForPrivilege(element) && keepsItsOrder(this.#kernel, element),
      begin: () => this.#process(element),
      failed: () => rejectUnprocessed(this.#kernel, element),
    });
  }

  #process(element: Element): Task | undefined {
    const { name, attrs } = element;
    const service = this.#service;
    if (attrs.xmlns === NS.streams && name === 'error') {
      this.#advance({ type: 'stream.ended' }); // RFC 6120 §4.9.1.1
      return undefined;
    }
    if (name === 'handshake') {
      const isKnown = service !== undefined && service.isShownBy(element.getText().trim().toLowerCase(), this.#id);
      // The newer stream wins, as with a resource (decision 0007): a gateway that has moved may have left a dead one behind.
      if (isKnown && !this.#state.hasTag('established') && service.stream !== undefined)
        this.#kernel.peers.get(service.stream)
          ?.take({ type: 'stream.broken', stream: service.stream, condition: 'conflict' });
      this.#advance({ type: 'handshake.received', permitted: isKnown });
      return undefined;
    }
    if (!this.#maySpeakFor(domainOf(attrs.from ?? ''))) this.#advance({ type: 'stanza.refused' });
    else if (attrs.xmlns !== undefined || (name !== 'message' && name !== 'presence' && name !== 'iq')) this.#advance({ type: 'stream.failed', condition: 'unsupported-stanza-type' });
    else if (attrs.to === undefined) this.#advance({ type: 'stream.failed', condition: 'improper-addressing' });
    else {
      const addresses = addressesOf(this.#kernel, element);
      if (addresses && this.#asksForPrivilege(element)) return usePrivilege(this.#kernel, element);
      return addresses && admit(this.#kernel, element, addresses.from, addresses.to, 'component');
    }
    return undefined;
  }

  /** For a component without privileges, every stanza is an ordinary one. */
  #asksForPrivilege(stanza: Element): boolean {
    const { config } = this.#kernel;
    const to = grantOf(config, this.#service?.domain ?? '') && parseJid(stanza.attrs.to ?? '');
    return to !== undefined && privilegedPartOf(config, stanza, to) !== undefined;
  }

  #maySpeakFor(from: Jid | undefined): boolean {
    const domain = this.#state.hasTag('established') || this.#isParting ? this.#service?.domain : undefined;
    return !!domain && !!from && maySpeakFor(this.#kernel, { source: 'component', domain }, from);
  }

  #advance(event: ComponentEvent | TimerEvent): void {
    const { state, effects } = this.#kernel.transit('component', this.#stream, stepComponent, this.#state, event);
    this.#state = state;
    if (!state.hasTag('established') && this.#service?.stream === this.#stream)
      this.#service.detach(event.type === 'stream.ended');
    if (state.hasTag('closed')) {
      this.#kernel.peers.delete(this.#stream);
      this.#inbox.clear();
    }
    for (const effect of effects) this.#perform(effect);
    if (state.hasTag('closed')) this.#ended();
  }

  #perform(effect: EffectOf<typeof stepComponent.machine>): void {
    const stream = this.#stream;
    const at = { id: stream };
    switch (effect.type) {
      case 'openStream':
        return this.#open();
      case 'sendHandshake':
        return this.#kernel.send(at, '<handshake/>');
      case 'admit':
        this.#service?.attach(stream);
        this.#kernel.effects.push({ type: 'trust', stream });
        return;
      case 'sendStreamError':
        if (!this.#isOpen) this.#open();
        return this.#kernel.send(at, streamErrorXml(effect.params.condition, effect.params.text));
      case 'closeStream':
        this.#kernel.effects.push({ type: 'close', stream });
        return;
      case 'disconnect':
        this.#kernel.effects.push({ type: 'disconnect', stream });
        return;
      case 'startTimer': {
        const fired = { type: effect.params.timer };
        return this.#kernel.startTimer(`component ${stream} ${fired.type}`, effect.params.delay, () => this.#advance(fired));
      }
      case 'cancelTimer':
        return this.#kernel.cancelTimer(`component ${stream} ${effect.params.timer}`);
    }
  }

  #open(): void {
    this.#isOpen = true;
    const { config } = this.#kernel;
    this.#kernel.effects.push({ type: 'open', stream: this.#stream, header: { from: this.#service?.domain ?? config.domain, id: this.#id || this.#stream, lang: config.lang, version: '1.0' } });
  }
}

/** The algorithm is the protocol's (XEP-0114 §3). */
export function handshakeOf(secret: string, id: string): string {
  return sha1(utf8ToBytes(id + secret)).toHex();
}
