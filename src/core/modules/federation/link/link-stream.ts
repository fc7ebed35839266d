/** The stream of a link: what the other server says of itself and offers, how this one proves who it is, and what may come back the same
 *  way. Spec: RFC 6120 §4 to §6, §8.1, XEP-0178, XEP-0220 §2.1.1, XEP-0288. Not here: what follows from it (machines/streams/link.ts, link.ts),
 *  which offer is taken (offer.ts), stanzas that come back (link-inbox.ts), streams that other servers open (inbound.ts). @module */
import { Element } from 'ltx';
import type { LinkEvent } from '../../../../../machines/streams/link.ts';
import { hasClosedLinks } from '../../../../../machines/server/shutdown.ts';
import type { FederationConfig } from '../../../config/config.ts';
import type { Channel, Input, StreamHeader, StreamId } from '../../../input.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import { parseJid } from '../../../stanzas/jid.ts';
import { languageOf } from '../../../stanzas/language.ts';
import { isStreamError, streamErrorXml } from '../../../streams/error.ts';
import { limitsXml } from '../../../streams/limits.ts';
import { pingXml, signOfLifeFor } from '../../../stanzas/ping.ts';
import { NS } from '../../../xml/namespaces.ts';
import type { Acknowledgements, CountedStream } from '../acknowledgements.ts';
import { dialbackXml, pairOf, swapped, verdictXml } from '../dialback.ts';
import type { Pair } from '../dialback.ts';
import { encodeDomain } from '../external.ts';
import { Diagnosis } from './diagnosis.ts';
import { LinkInbox } from './link-inbox.ts';
import type { LinkInboxHost } from './link-inbox.ts';
import { LinkManagement } from './link-management.ts';
import { offerOf, offerWithoutSasl } from './offer.ts';
import { peerLimitsIn } from './peer-limits.ts';
import type { PeerLimits } from './peer-limits.ts';

/** What the stream of a link needs of the rest. */
export interface LinkStreamHost extends LinkInboxHost {
  /** The key of a pair on a stream (XEP-0220 §2.1.1). */
  keyOf(pair: Pair, id: string): string;
  readonly federation: FederationConfig;
}

/** Whose stream it is. */
export interface LinkStreamOwner extends Pair {
  /** The stream can't go on. */
  failed(): void;
}

/** What a link orders of its stream. */
export type StreamOrder = 'requestManagement' | 'openStream' | 'requestTls' | 'startTls' | 'sendExternal' | 'restartStream' | 'sendKey' | 'closeStream' | 'disconnect';

/** One stream, from its connection to its end. */
export class LinkStream implements CountedStream {
  readonly id: StreamId;
  readonly management: LinkManagement;
  readonly diagnosis: Diagnosis;
  readonly #kernel: Kernel;
  readonly #host: LinkStreamHost;
  readonly #pair: Pair;
  readonly #owner: LinkStreamOwner;
  /** What the other server sends over it. */
  readonly inbox: LinkInbox;
  /** What the connection is, once it is there. */
  #channel: Channel | undefined;
  /** The peer has been found to be who it ought to be, and not at fault since: what it sends is taken, also what it has sent
   *  before it saw the closing tag (RFC 6120 §4.4). */
  isHeard = false;
  /** What the peer has called the stream (RFC 6120 §4.7.3). */
  #peerId = '';
  /** The language of what the peer sends without telling which. */
  #lang: string | undefined;
  #features: Element | undefined;
  /** SASL has succeeded, so further features are those for a server that has proved its domain. */
  #isRestarted = false;
  /** The peer may send stanzas over this stream too. */
  #isBidirectional = false;
  /** The closing tag is sent, after which the kernel sends nothing (RFC 6120 §4.4). */
  isEnded = false;
  /** The other server's limits for stanzas, from its latest features (XEP-0478 §4). */
  limits: PeerLimits;
  /** The other server has ended the stream because of something that it has read. */
  isRefused = false;

  /** @param lost what is acknowledged of the stream before, if that may be resumed */
  constructor(kernel: Kernel, host: LinkStreamHost, owner: LinkStreamOwner, id: StreamId, lost?: Acknowledgements) {
    this.#kernel = kernel;
    this.#host = host;
    this.#owner = owner;
    this.#pair = { from: owner.from, to: owner.to };
    this.id = id;
    this.limits = peerLimitsIn(undefined, kernel.config);
    this.management = new LinkManagement(kernel, this, lost);
    this.diagnosis = new Diagnosis(host.federation, owner.to);
    this.inbox = new LinkInbox(kernel, host, owner.to, id);
  }

  /** The peer is who it ought to be. */
  trust(): void {
    if (this.isHeard) return;
    this.isHeard = true;
    this.#kernel.effects.push({ type: 'trust', stream: this.id });
  }

  /** The other server may send stanzas as well. */
  get isBidirectional(): boolean {
    return this.#isBidirectional;
  }

  /** The other server may send stanzas, and keeps them until they are acknowledged. */
  get #isAcknowledging(): boolean {
    return this.isHeard && this.#isBidirectional && this.management.counts !== undefined;
  }

  /** Runs `close` once the last acknowledgement would count all that is taken; the rest would come twice. */
  drain(close: () => void): void {
    if (!this.#isAcknowledging) return close();
    this.inbox.close();
    this.management.counts?.whenDrained(close);
  }

  say(xml: string): void {
    this.#kernel.send(this, xml);
  }

  fail(error: string): void {
    this.management.counts?.close();
    this.say(error);
    this.#owner.failed();
  }

  /** Asks for a sign of life over this very stream (RFC 6120 §4.6.1): for an acknowledgement, if the other server gives
   *  any, or else about a key (XEP-0220 §2.1.2). A ping comes last, since a server of another make may answer it over a
   *  stream of its own. Without any of the three there is nothing that it must answer here. */
  ask(): void {
    const { from, to } = this.#pair;
    const { counts } = this.management;
    const id = `alive-${this.id}`;
    if (counts !== undefined) counts.ask();
    else if (this.#features?.getChild('dialback', NS.dialbackFeature) !== undefined) {
      this.say(dialbackXml('verify', this.#pair, id, undefined, 'none'));
    } else if (this.#isBidirectional) this.say(pingXml(from, to, id));
  }

  perform(order: StreamOrder): void {
    const { effects, config } = this.#kernel;
    const stream = this.id;
    const pair = this.#pair;
    switch (order) {
      case 'openStream':
        effects.push({ type: 'open', stream, header: { ...pair, lang: config.lang, version: '1.0' } });
        break;
      case 'requestTls':
        this.say(`<starttls xmlns="${NS.tls}"/>`);
        break;
      case 'startTls':
        effects.push({ type: 'startTls', stream });
        break;
      case 'sendExternal':
        this.#requestBidi();
        this.say(`<auth xmlns="${NS.sasl}" mechanism="EXTERNAL">${encodeDomain(pair.from)}</auth>`);
        break;
      case 'restartStream':
        this.#isRestarted = true;
        effects.push({ type: 'restart', stream });
        break;
      case 'sendKey':
        this.#requestBidi();
        this.say(dialbackXml('result', pair, undefined, undefined, this.#host.keyOf(pair, this.#peerId)));
        break;
      case 'requestManagement':
        this.management.request();
        break;
      case 'closeStream':
        this.management.counts?.close();
        if (this.#isAcknowledging && hasClosedLinks(this.#kernel.shutdown)) this.#refuseRest();
        this.isEnded = true;
        effects.push({ type: 'close', stream });
        break;
      case 'disconnect':
        effects.push({ type: 'disconnect', stream });
        break;
    }
  }

  /** Leaves what is not acknowledged to the other server (XEP-0198 §4). It may take a bare closing tag for the
   *  receipt of all, and a server that stops may be killed before it has stored that. */
  #refuseRest(): void {
    this.inbox.close();
    this.inbox.clear();
    this.say(streamErrorXml('system-shutdown'));
  }

  /** Over a stream in both directions the other server may answer without opening one of its own (XEP-0288 §2.2). */
  #requestBidi(): void {
    if (this.#isBidirectional || this.#features?.getChild('bidi', NS.bidiFeature) === undefined) return;
    this.#isBidirectional = true;
    const limits = limitsXml(this.#kernel.config, 'server');
    this.say(`<bidi xmlns="${NS.bidi}"${limits === '' ? '/>' : `>${limits}</bidi>`}`);
  }

  /** Takes what comes of the connection.
   *  @returns what it means to the link, if anything */
  take(input: Extract<Input, { stream: StreamId }>): LinkEvent | undefined {
    this.diagnosis.note(input);
    switch (input.type) {
      case 'stream.opened':
      case 'tls.established':
        this.#channel = input.channel;
        return { type: input.type === 'stream.opened' ? 'connection.opened' : 'tls.established' };
      case 'connect.failed':
        return { type: 'connection.refused', condition: input.condition };
      case 'stream.header':
        return this.#readHeader(input.header);
      case 'stream.element': {
        const event = this.#read(input.element);
        const isFault = event?.type === 'stream.failed' && !isStreamError(input.element);
        return isFault ? this.#failure(streamErrorXml('unsupported-stanza-type')) : event;
      }
      case 'stream.ended':
        // A closing tag is no receipt, even behind ours: a partition may have delayed it (DESIGN D16).
        return { type: 'stream.ended' };
      case 'stream.broken':
        return this.#failure(streamErrorXml(input.condition, input.text));
      case 'stream.lost':
        if (!this.isEnded) this.management.counts?.suspend();
        return { type: 'stream.lost' };
      default:
        return undefined;
    }
  }

  /** A peer that has sent stanzas may take a closing tag without an error for their receipt (RFC 6120 §4.4). */
  #failure(error: string): LinkEvent | undefined {
    return this.isHeard ? void this.fail(error) : { type: 'stream.failed' };
  }

  /** Nothing follows from a header while features are to come. */
  #readHeader(header: StreamHeader): LinkEvent | undefined {
    const { wellNamed, xmlns, from, version, id = '' } = header;
    this.#lang = languageOf(header);
    this.#peerId = id;
    const isPeer = from === undefined || parseJid(from)?.bare === this.#pair.to;
    if (!wellNamed || xmlns !== NS.server || !isPeer || id === '') return { type: 'stream.failed' };
    // Before version 1.0 there are no features; such a server can do no more than dialback (RFC 6120 §4.7.5).
    return version === undefined ? this.#readFeatures(new Element('features')) : undefined;
  }

  /** @returns false when the stanza is no request for a sign of life of this stream */
  #answerPing(stanza: Element): boolean {
    const { from, to } = stanza.attrs;
    const isOfPair = from === this.#pair.to && to === this.#pair.from;
    const sign = isOfPair && this.management.counts === undefined ? signOfLifeFor(stanza) : undefined;
    if (sign !== undefined) this.say(sign);
    return sign !== undefined;
  }

  #read(element: Element): LinkEvent | undefined {
    const { attrs: { xmlns, type }, name } = element;
    const isAnswered = this.#isBidirectional && this.isHeard;
    if (xmlns === undefined && isAnswered) return this.#answerPing(element) ? undefined : this.#receive(element);
    // An error is taken even on a one-way stream: ejabberd bounces a stanza that it can't read over the stream that
    // brought it, and leaves the bounce out of its stream management count (DESIGN D30).
    if (xmlns === undefined && type === 'error' && this.isHeard) return void this.inbox.take(element, this.#lang);
    if (xmlns === NS.streams && name === 'features') return this.#readFeatures(element);
    if (xmlns === NS.streams && name !== 'error') return undefined;
    if (xmlns === NS.streamManagement) return this.management.read(element);
    if (xmlns === NS.tls) return { type: name === 'proceed' ? 'tls.proceeded' : 'tls.refused' };
    if (xmlns === NS.sasl) return name === 'success' ? { type: 'sasl.succeeded' } : { type: 'sasl.failed', next: offerWithoutSasl(this.#features, this.#host.federation) };
    if (xmlns === NS.dialback && name === 'result' && type !== undefined) return this.#readResult(element);
    if (xmlns === NS.dialback && name === 'verify' && isAnswered) return this.#answer(element);
    if (xmlns === NS.dialback && name === 'result' && isAnswered) return this.#refuseKey(element);
    return { type: 'stream.failed' };
  }

  #readFeatures(features: Element): LinkEvent {
    const next = offerOf(features, this.#channel, this.#host.federation, this.#pair.to);
    this.#features = next === 'tls' ? undefined : features;
    this.management.readFeatures(features);
    this.limits = peerLimitsIn(features, this.#kernel.config, this.#isRestarted);
    return { type: 'features.received', next };
  }

  #readResult({ attrs: { from, to, type } }: Element): LinkEvent | undefined {
    if (from !== this.#pair.to || to !== this.#pair.from) return undefined;
    if (type === 'valid') return { type: 'key.accepted' };
    // Bogus is for the senders to know, anything else may be better next time (XEP-0220 §2.1.1).
    return { type: 'key.rejected', condition: type === 'invalid' ? 'internal-server-error' : 'remote-server-timeout' };
  }

  /** A stream in both directions carries the other server's questions too; after our closing tag it asks again elsewhere. */
  #answer(verify: Element): undefined {
    this.say(verdictXml(verify, this.#host));
  }

  /** For a further domain the other server may open a stream of its own, which is what this error tells it (XEP-0288 §2.2, XEP-0220 §2.5). */
  #refuseKey(result: Element): undefined {
    this.say(dialbackXml('result', swapped(pairOf(result)), undefined, 'resource-constraint'));
  }

  #receive(stanza: Element): undefined {
    const fault = this.inbox.take(stanza, this.#lang, this.management.counts);
    if (fault !== undefined) this.fail(streamErrorXml(fault));
  }
}
