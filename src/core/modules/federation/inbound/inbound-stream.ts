/** What is said on a stream that another server has opened, until stanzas come: headers, features, TLS and proofs.
 *  Spec: RFC 6120 §4 to §6, XEP-0178 §3, XEP-0220 §2.2. Not here: what follows from it (machines/streams/peer.ts, inbound.ts), what a header says
 *  (inbound-header.ts), whether a proof is good (proofs.ts), streams that this server opens (link-stream.ts). @module */
import type { Element } from 'ltx';
import type { PeerEvent, stepPeer } from '../../../../../machines/streams/peer.ts';
import type { EffectOf } from '../../../../../machines/engine/step.ts';
import type { Channel, Input, StreamHeader, StreamId } from '../../../input.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import { streamErrorXml } from '../../../streams/error.ts';
import { pingXml } from '../../../stanzas/ping.ts';
import { NS } from '../../../xml/namespaces.ts';
import { verdictXml } from '../dialback.ts';
import type { Pair } from '../dialback.ts';
import { featuresXml } from './features.ts';
import { InboundHeader } from './inbound-header.ts';
import type { HeaderRules } from './inbound-header.ts';
import { Proofs } from '../proofs.ts';

/** What is needed to talk with another server. */
export interface InboundStreamHost extends HeaderRules {
  /** The key of a pair on a stream (XEP-0220 §2.2.2). */
  keyOf(pair: Pair, id: string): string;
}

/** How a stream of another server begins. */
export type Opening = Pick<Extract<Input, { type: 'stream.opened' }>, 'stream' | 'channel' | 'entropy'>;

/** What the machine orders of the stream itself. */
export type StreamEffect = Exclude<EffectOf<typeof stepPeer.machine>, { readonly type: 'verifyKey' | 'startTimer' | 'cancelTimer' }>;

/** One stream, as its two ends have it. */
export class InboundStream {
  readonly id: StreamId;
  readonly header: InboundHeader;
  readonly proofs: Proofs;
  readonly #kernel: Kernel;
  readonly #host: InboundStreamHost;
  #channel: Channel;
  /** This server's header is sent. */
  #isOpen = false;
  /** The closing tag is sent, after which the kernel sends nothing (RFC 6120 §4.4). */
  isEnded = false;

  constructor(kernel: Kernel, host: InboundStreamHost, { stream, channel, entropy = '' }: Opening) {
    this.#kernel = kernel;
    this.#host = host;
    this.#channel = channel;
    this.id = stream;
    this.header = new InboundHeader(host, stream, entropy);
    this.proofs = new Proofs(host);
  }

  say(xml: string): void {
    this.#kernel.send(this, xml);
  }

  /** Asks for a sign of life, where the other server answers over this stream. */
  ask(): void {
    const { local, peer } = this.header;
    if (local !== undefined && peer !== undefined) this.say(pingXml(local, peer, `alive-${this.id}`));
  }

  /** The stream begins anew under TLS. */
  secure(channel: Channel): PeerEvent {
    this.#channel = channel;
    this.#awaitHeader();
    return { type: 'tls.established' };
  }

  readHeader(header: StreamHeader, entropy: string): PeerEvent {
    return this.header.read(header, entropy, this.proofs.certified);
  }

  /** Reads what is neither a stanza nor about the stream as a whole.
   *  @returns what follows from it; nothing where it is only answered */
  read(element: Element): PeerEvent | undefined {
    const { name, attrs: { xmlns, type } } = element;
    if (xmlns === NS.tls && name === 'starttls') return { type: 'tls.requested', offered: this.#channel.startTls && !this.#channel.secure };
    if (xmlns === NS.sasl && name === 'auth') return this.proofs.authenticate(element, this.header.peer, this.#channel);
    if (xmlns === NS.dialback && name === 'result' && type === undefined) return this.#readKey(element);
    if (xmlns === NS.dialback && name === 'verify') return this.#answer(element);
    return { type: 'stream.failed', condition: xmlns === NS.client ? 'invalid-namespace' : 'unsupported-stanza-type' }; // RFC 6120 §4.8.3, §4.9.3.24
  }

  #readKey(result: Element): PeerEvent | undefined {
    const event = this.proofs.receiveKey(result, this.#channel);
    if (event === undefined) this.say(this.proofs.answer());
    return event;
  }

  #answer(verify: Element): undefined {
    this.say(verdictXml(verify, this.#host));
  }

  perform(effect: StreamEffect): void {
    const { effects } = this.#kernel;
    const stream = this.id;
    switch (effect.type) {
      case 'openStream':
        return this.#open();
      case 'offerFeatures':
        return this.say(featuresXml(this.#kernel.config, this.#channel, this.#host.federation, { isProved: this.proofs.certified !== undefined, mayShow: this.proofs.mayShow(this.header.peer, this.#channel), isCounted: this.#kernel.config.streamManagement !== false }));
      case 'proceedTls':
        this.proofs.forget();
        this.say(`<proceed xmlns="${NS.tls}"/>`);
        effects.push({ type: 'startTls', stream });
        return;
      case 'refuseTls':
        return this.say(`<failure xmlns="${NS.tls}"/>`);
      case 'sendSuccess':
        return this.say(`<success xmlns="${NS.sasl}"/>`);
      case 'refuseSasl':
        return this.say(`<failure xmlns="${NS.sasl}"><${this.proofs.refusal ?? 'not-authorized'}/></failure>`);
      case 'restartStream':
        this.proofs.forget();
        this.#awaitHeader();
        effects.push({ type: 'restart', stream });
        return;
      case 'confirmKey':
      case 'refuseKey':
        return this.say(this.proofs.answer());
      case 'admit':
        effects.push({ type: 'trust', stream });
        return;
      case 'sendStreamError':
        if (!this.#isOpen) this.#open(); // An error never comes before the header (RFC 6120 §4.9.1.2).
        return this.say(streamErrorXml(effect.params.condition, effect.params.text));
      case 'closeStream':
        this.isEnded = true;
        effects.push({ type: 'close', stream });
        return;
      case 'disconnect':
        effects.push({ type: 'disconnect', stream });
        return;
    }
  }

  #awaitHeader(): void {
    this.#isOpen = false;
    this.header.restart();
  }

  #open(): void {
    this.#isOpen = true;
    this.#kernel.effects.push({ type: 'open', stream: this.id, header: this.header.answer(this.#kernel.config) });
  }
}
