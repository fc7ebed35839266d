/** A stream that another server has opened: the order of what comes over it, and the stanzas that it may send. Spec: RFC 6120 §8.1, §10.1, §10.5.
 *  Not here: the rules of the order of it all (machines/streams/peer.ts), what is said until stanzas come (inbound-stream.ts), what is acknowledged and what goes
 *  back the same way (inbound-management.ts), asking another server about a key (link.ts). @module */
import type { Element } from 'ltx';
import { stepPeer } from '../../../../../machines/streams/peer.ts';
import type { PeerEvent } from '../../../../../machines/streams/peer.ts';
import type { EffectOf, TimerEvent } from '../../../../../machines/engine/step.ts';
import type { StreamErrorCondition } from '../../../../../machines/vocabulary.ts';
import type { Input, StreamId } from '../../../input.ts';
import { addressesOf, admit } from '../../../routing/intercept.ts';
import { domainOf } from '../../../stanzas/jid.ts';
import { maySpeakFor } from '../../../kernel/authority.ts';
import { isBlocked } from '../../../kernel/destination.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import type { PeerStream } from '../../../kernel/wiring.ts';
import { markLanguage } from '../../../stanzas/language.ts';
import { signOfLifeFor } from '../../../stanzas/ping.ts';
import { isStreamError } from '../../../streams/error.ts';
import { NS } from '../../../xml/namespaces.ts';
import type { Place } from '../../../kernel/observer.ts';
import type { WaitingMessage } from '../../../kernel/wait.ts';
import { rejectUnprocessed } from '../../../messages/fate.ts';
import type { Task } from '../../../store/task.ts';
import type { Acknowledgements } from '../acknowledgements.ts';
import type { Answers } from '../answers.ts';
import { isVerdict, pairOf } from '../dialback.ts';
import type { Pair } from '../dialback.ts';
import type { Duplicates } from '../duplicates.ts';
import { InboundManagement } from './inbound-management.ts';
import type { Senders } from './inbound-management.ts';
import { InboundStream } from './inbound-stream.ts';
import type { InboundStreamHost, Opening } from './inbound-stream.ts';
import { Inbox, keepsItsOrder } from '../inbox.ts';
import type { Lanes } from '../lanes.ts';
import { peerLimitsIn } from '../link/peer-limits.ts';
import type { PeerLimits } from '../link/peer-limits.ts';
import type { LinkStatus } from '../link-status.ts';
import type { PeerIdentity, Resumable } from '../resumptions.ts';
import type { Verification } from '../verifications.ts';

/** What the stream of another server needs of the rest. */
export interface InboundHost extends InboundStreamHost, Senders {
  readonly lanes: Lanes;
  readonly answers: Answers;
  readonly duplicates: Duplicates;
  /** Has the server of a domain say whether a key is its own. */
  verify(verification: Verification): void;
  /** The other server's word on a key, over a stream that it has opened itself. */
  receiveVerdict(pair: Pair, verdict: Element): void;
  /** Notes the stream error with which the other server ends a stream. */
  noteError(stream: StreamId, error: Element): void;
  /** The stream is over, and once its connection is gone, everything has been read. */
  release(stream: StreamId): void;
  /** The stream is no more. */
  ended(stream: StreamId): void;
}

/** One stream of another server. */
export class Inbound implements PeerStream, Resumable {
  readonly #kernel: Kernel;
  readonly #host: InboundHost;
  readonly #stream: InboundStream;
  readonly #management: InboundManagement;
  readonly #inbox: Inbox;
  #state = stepPeer.initial;
  /** This server has said goodbye, and takes the stanzas that were on their way (RFC 6120 §4.4). */
  #isParting = false;
  /** The peer's limits for stanzas on this stream, if it has asked to use the stream in both directions
   *  (XEP-0478 §3). */
  limits: PeerLimits | undefined;

  constructor(kernel: Kernel, host: InboundHost, opening: Opening) {
    const { stream } = opening;
    this.#kernel = kernel;
    this.#host = host;
    this.#stream = new InboundStream(kernel, host, opening);
    this.#management = new InboundManagement(kernel, this, host);
    this.#inbox = new Inbox(kernel, stream, host.lanes);
    kernel.peers.set(stream, this);
    for (const effect of stepPeer.initialEffects) this.#perform(effect);
  }

  waitingMessages(): Iterable<WaitingMessage> {
    return this.#inbox.waitingMessages();
  }

  get place(): Place {
    const { id: of, header: { peer, local } } = this.#stream;
    const named = peer !== undefined && { name: `${peer} → ${local}` };
    return { machine: 'peer', of, state: this.#state.value, waiting: this.#inbox.waiting, ...named };
  }

  /** One entry for each domain that the peer has proved; what it only claims could be anything. */
  *statuses(): Generator<LinkStatus> {
    const { header: { local = '' }, proofs } = this.#stream;
    const state = this.#isOver ? 'closing' : 'up';
    for (const domain of proofs.domains)
      yield { domain, local, direction: 'incoming', state, waiting: this.#inbox.waiting };
  }

  /** Ends the stream if it is of a blocked domain. Stanzas of its other domains that are on their way are taken, or
   *  left unacknowledged for the other server to send again. */
  endIfBlocked(): void {
    const { header: { peer = '' }, proofs } = this.#stream;
    if ([peer, ...proofs.domains].some((domain) => isBlocked(this.#kernel, domain))) this.dismiss('policy-violation');
  }

  get isEstablished(): boolean {
    return this.#state.hasTag('established');
  }

  get id(): StreamId {
    return this.#stream.id;
  }

  get party(): PeerIdentity {
    const { header: { peer, local }, proofs } = this.#stream;
    return { domains: `${peer} ${local}`, proofs, isBidirectional: this.#management.isBidirectional };
  }

  get isFree(): boolean {
    return this.isEstablished && this.#management.counts === undefined;
  }

  say(xml: string): void {
    this.#stream.say(xml);
  }

  fail(error: string): void {
    if (this.#isOver) return;
    this.#management.counts?.close();
    this.say(error);
    this.#advance({ type: 'stream.ended' });
  }

  displace(): void {
    this.#management.leave();
    this.#later(() => this.#fail('conflict'));
  }

  replace(counts: Acknowledgements): void {
    this.#management.use(counts);
  }

  stop(): void {
    this.dismiss('system-shutdown');
  }

  /** Says goodbye, after what has come before; only once, or the other server's would not be waited for. */
  dismiss(condition: StreamErrorCondition): void {
    this.#later(() => {
      if (this.#isOver) return;
      // With acknowledgements, the last one leaves those stanzas to the other server (XEP-0198 §4).
      this.#isParting = this.isFree;
      this.#fail(condition);
    });
  }

  ask(): void {
    const { counts, isBidirectional } = this.#management;
    if (counts !== undefined) counts.ask();
    else if (isBidirectional && this.isEstablished) this.#stream.ask();
  }

  take(input: Extract<Input, { stream: StreamId }>): void {
    switch (input.type) {
      case 'stream.header':
        return this.#advance(this.#stream.readHeader(input.header, input.entropy));
      case 'tls.established':
        return this.#advance(this.#stream.secure(input.channel));
      case 'stream.element':
        return this.#receive(input.element);
      case 'stream.ended':
        if (this.#inbox.isOvertaken) this.#noteBroken();
        this.#management.retire();
        return this.#later(() => this.#answerClosingTag());
      case 'stream.broken':
        this.#noteBroken();
        this.#management.retire();
        return this.#later(() => this.#fail(input.condition, input.text));
      case 'stream.lost':
        if (!this.#management.leave()) this.#noteBroken();
        if (!this.#takesStanzas) this.#inbox.clear();
        return this.#later(() => this.#advance({ type: 'stream.lost' }));
      default:
        return undefined;
    }
  }

  /** Answers the peer's closing tag once the last acknowledgement counts all its stanzas; it would repeat the rest. */
  #answerClosingTag(): void {
    const close = (): void => this.#advance({ type: 'stream.ended' });
    const { counts } = this.#management;
    if (counts === undefined || this.#isOver) close();
    else counts.whenDrained(() => this.isEstablished && close());
  }

  /** The peer may have lost stanzas on their way here, or have stopped. */
  #noteBroken(): void {
    for (const domain of this.isEstablished ? this.#stream.proofs.domains : []) this.#host.outages.noteLost(domain);
  }

  /** Does something once all that has come is done with. The end of a stream waits its turn, but the peer does not wait for ever: nothing more is sent to it meanwhile. */
  #later(work: () => void): void {
    this.#inbox.take({
      isForStore: () => false,
      begin: () => {
        work();
        return undefined;
      },
      failed: () => {},
    });
  }

  #receive(element: Element): void {
    if (isStreamError(element)) this.#host.noteError(this.id, element);
    if (element.attrs.xmlns === NS.streamManagement) return this.#manage(element);
    if (element.attrs.xmlns !== undefined) return this.#later(() => this.#negotiate(element));
    const from = domainOf(element.attrs.from ?? '')?.domain ?? '';
    const to = domainOf(element.attrs.to ?? '')?.domain ?? '';
    const maySpeak = this.#maySpeak({ from, to });
    const name = this.#name;
    this.#inbox.take({
      domain: maySpeak ? from : undefined,
      stanza: maySpeak ? element : undefined,
      isForStore: () => keepsItsOrder(this.#kernel, element),
      begin: () => this.#receiveStanza(element, name),
      failed: () => rejectUnprocessed(this.#kernel, element),
      handled: this.#management.receive(),
    });
  }

  /** Acknowledgements wait for nothing; after the closing tag they still say what has arrived. */
  #manage(element: Element): void {
    if (!this.#isOver || element.name === 'a') this.#management.read(element, this.#stream.header.id);
  }

  #negotiate(element: Element): void {
    const { name, attrs: { xmlns } } = element;
    if (isVerdict(element)) return this.#receiveVerdict(element);
    if (this.#isOver) return; // Nothing can be said to it after the closing tag (RFC 6120 §4.4).
    if (isStreamError(element)) {
      this.#noteBroken();
      this.#management.retire();
      return this.#advance({ type: 'stream.ended' }); // RFC 6120 §4.9.1.1
    }
    if (xmlns === NS.bidi && name === 'bidi') {
      this.#management.isBidirectional = true;
      this.limits = peerLimitsIn(element, this.#kernel.config);
      return;
    }
    const event = this.#stream.read(element);
    if (event !== undefined) this.#advance(event);
  }

  /** Only a peer that has proved a domain speaks for its keys, or a claimant could confirm its own
   *  (XEP-0220 §2.1.2). */
  #receiveVerdict(verdict: Element): void {
    const pair = pairOf(verdict);
    if (this.#maySpeak(pair)) this.#host.receiveVerdict(pair, verdict);
  }

  /** RFC 6120 §8.1.1.2, §8.1.2.2: a stanza from another server has both addresses, and a `from` of a domain that the
   *  peer is known to be. What else is wrong with an address concerns this stanza alone. */
  #receiveStanza(stanza: Element, stream: StreamId): Task | undefined {
    if (this.#isOver && !this.#isParting) return undefined;
    const from = domainOf(stanza.attrs.from ?? '');
    const to = domainOf(stanza.attrs.to ?? '');
    if (!this.#takesStanzas) this.#advance({ type: 'stanza.refused' });
    else if (stanza.name !== 'message' && stanza.name !== 'presence' && stanza.name !== 'iq') this.#fail('unsupported-stanza-type');
    else if (from === undefined || to === undefined) this.#fail('improper-addressing'); // §4.9.3.7
    else if (!this.#maySpeak({ from: from.domain, to: to.domain })) this.#advance({ type: 'stanza.refused' });
    else if (!this.#host.isHosted(to.domain)) this.#fail('host-unknown'); // §4.9.3.6
    else if (isBlocked(this.#kernel, from.domain)) this.#dropBlocked();
    else {
      const { counts, isBidirectional } = this.#management;
      const sign = isBidirectional && counts === undefined && this.isEstablished ? signOfLifeFor(stanza) : undefined;
      if (sign !== undefined) return void this.#stream.say(sign);
      const addresses = this.#host.answers.isWanted(stanza) ? addressesOf(this.#kernel, stanza) : undefined;
      if (addresses === undefined || this.#host.duplicates.drop(stanza, addresses.to, stream)) return;
      stanza.attrs.from = addresses.from.full ?? addresses.from.bare;
      markLanguage(stanza, this.#stream.header.lang);
      return admit(this.#kernel, stanza, addresses.from, addresses.to, 'server');
    }
    return undefined;
  }

  #maySpeak(pair: Pair): boolean {
    const principal = this.#stream.proofs.principalFor(pair);
    return principal !== undefined && maySpeakFor(this.#kernel, principal, { domain: pair.from });
  }

  /** A stanza whose domain was blocked while it waited must not be acknowledged: the stream ends before it, so that
   *  the other server can tell the sender (XEP-0198 §4). */
  #dropBlocked(): void {
    if (this.#management.counts !== undefined) this.#fail('policy-violation');
  }

  /** The same for all streams that resume each other. */
  get #name(): StreamId {
    return this.#management.counts?.name ?? this.id;
  }

  get #takesStanzas(): boolean {
    return this.isEstablished || this.#isParting;
  }

  get #isOver(): boolean {
    return this.#state.hasTag('closing') || this.#state.hasTag('closed');
  }

  #fail(condition: StreamErrorCondition, text?: string): void {
    this.#advance({ type: 'stream.failed', condition, ...(text === undefined ? {} : { text }) });
  }

  #advance(event: PeerEvent | TimerEvent): void {
    const wasEstablished = this.isEstablished;
    const { state, effects, ignored } = this.#kernel.transit('peer', this.#stream.id, stepPeer, this.#state, event);
    this.#state = state;
    if (wasEstablished && !this.isEstablished) this.#management.retire();
    if (state.hasTag('closed')) {
      this.#kernel.peers.delete(this.#stream.id);
      this.#management.release();
      if (event.type !== 'stream.lost') this.#host.release(this.#stream.id);
      this.#inbox.clear();
    }
    for (const effect of effects) this.#perform(effect);
    if (state.hasTag('closed')) this.#host.ended(this.#stream.id);
    const isMisplaced = ignored && (event.type === 'header.received' || event.type === 'auth.requested' || event.type === 'key.received' || event.type === 'tls.requested');
    if (isMisplaced) this.#fail('policy-violation');
  }

  #perform(effect: EffectOf<typeof stepPeer.machine>): void {
    const { id, header, proofs } = this.#stream;
    switch (effect.type) {
      case 'verifyKey':
        return this.#host.verify(proofs.question(header.id, (event) => {
          if (!this.#isOver) this.#advance(event);
        }));
      case 'confirmKey':
        this.#stream.perform(effect);
        return this.#management.offer(proofs.confirm());
      case 'admit':
        this.#stream.perform(effect);
        if (proofs.certified !== undefined && header.local !== undefined) this.#management.offer({ from: proofs.certified, to: header.local });
        return;
      case 'startTimer': {
        const fired = { type: effect.params.timer };
        return this.#kernel.startTimer(`peer ${id} ${fired.type}`, effect.params.delay, () => this.#advance(fired));
      }
      case 'cancelTimer':
        return this.#kernel.cancelTimer(`peer ${id} ${effect.params.timer}`);
      case 'sendStreamError':
      case 'closeStream':
        this.#management.counts?.close();
        return this.#stream.perform(effect);
      default:
        return this.#stream.perform(effect);
    }
  }
}
