/** Stream management between two servers: sent stanzas are kept until the peer acknowledges them, and received ones are
 *  acknowledged once handled. The state outlives a stream that may be resumed. Spec: XEP-0198 §4, §5. Not here: the
 *  rules of counting (machines/resource/acknowledged.ts), who may resume a stream (link.ts, resumptions.ts), what
 *  becomes of stanzas that nobody has acknowledged (link-queue.ts). @module */
import { Element } from 'ltx';
import { isWithin, stepAcknowledged } from '../../../../machines/resource/acknowledged.ts';
import type { AcknowledgedEvent } from '../../../../machines/resource/acknowledged.ts';
import type { TimerEvent } from '../../../../machines/engine/step.ts';
import type { CoreConfig } from '../../config/config.ts';
import type { StreamId } from '../../input.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import { MODULUS, ackXml, countIn, requestXml, tooHighXml } from '../../stanzas/acknowledgements.ts';
import { domainOf } from '../../stanzas/jid.ts';
import { streamErrorXml } from '../../streams/error.ts';
import { serialize } from '../../xml/writer.ts';
import { Arrivals } from './arrivals.ts';
import { handedOver } from './outbound-stanza.ts';
import type { OutboundStanza, Sender } from './outbound-stanza.ts';

/** The delay between a stanza and the request for its acknowledgement. Requests are cheap between servers, and a short
 *  delay leaves less in doubt when a connection breaks. */
const askAfterMs = 100;
/** The longest that an `<a/>` waits for the store. */
const answerTimeoutMs = 5_000;
/** The most characters that are written between two `<r/>`. A request or an answer thus waits behind at most twice as
 *  many, which takes 9 seconds at Prosody's default rate, so neither end takes the other for dead (DESIGN D30). */
const WINDOW = 131_072;
/** A stanza that is still unacknowledged after this many resumptions in a row is given up as the cause of the
 *  losses. */
const MOST_RESENDS = 5;

/** How many characters may be unacknowledged on a stream, and how many may wait for a server that reads slowly. */
export const unacknowledgedLimitOf = ({ federation }: CoreConfig): number =>
  federation?.unacknowledgedLimit ?? 16_777_216;

/** The stream whose stanzas are counted. */
export interface CountedStream {
  readonly id: StreamId;
  say(xml: string): void;
  /** Ends the stream with an error.
   *  @param error what the other server is told */
  fail(error: string): void;
}

interface UnacknowledgedStanza {
  readonly outbound: OutboundStanza;
  readonly sender: Sender;
  readonly length: number;
}

/** The counts of one stream, and the stanzas that they are about. */
export class Acknowledgements {
  readonly #kernel: Kernel;
  readonly #name: StreamId;
  #stream: CountedStream;
  #state = stepAcknowledged.initial;
  /** The unacknowledged stanzas in their order, and their total length. */
  #unacknowledged: UnacknowledgedStanza[] = [];
  #length = 0;
  /** How often the oldest unacknowledged stanza has been sent again. */
  #resends = 0;
  /** The characters that were written since the last `<r/>`. */
  #unasked = 0;
  /** The senders that wait for the answer to the last `<r/>`. */
  readonly #blocked = new Set<Sender>();
  readonly #arrivals = new Arrivals(() => this.#advance({ type: 'stanza.handled' }));
  /** The peer has sent `<r/>`, and the answer waits for the store. */
  #isAsked = false;
  /** Both ends have agreed on stream management, so the peer's stanzas are counted. */
  #isConfirmed = false;
  #isClosed = false;
  #id: string | undefined;

  /** Begins to count what is sent from here on. */
  constructor(kernel: Kernel, stream: CountedStream) {
    this.#kernel = kernel;
    this.#stream = stream;
    this.#name = stream.id;
    this.#advance({ type: 'counting.begun', modulus: MODULUS, window: kernel.sizes.serverWindow });
  }

  /** The stream on which counting has begun; those that resume it keep this name. */
  get name(): StreamId {
    return this.#name;
  }

  /** The name by which the stream may be resumed, if it may. */
  get id(): string | undefined {
    return this.#id;
  }

  /** The unacknowledged stanzas of one sender, in their order. */
  *sentBy(sender: Sender): Generator<OutboundStanza> {
    for (const each of this.#unacknowledged) if (each.sender === sender) yield each.outbound;
  }

  /** The oldest unacknowledged stanza of a sender. */
  oldestOf(sender: Sender): OutboundStanza | undefined {
    return this.#unacknowledged.find((each) => each.sender === sender)?.outbound;
  }

  /** How many stanzas of the other server were handled. */
  get handled(): number {
    return this.#state.context.handled;
  }

  /** The stream is lost, and another one may take its place. */
  get isWaiting(): boolean {
    return this.#state.hasTag('waiting');
  }

  /** Whether all received stanzas are handled. */
  get areHandled(): boolean {
    return this.#arrivals.areHandled;
  }

  /** Whether all sent stanzas are acknowledged. */
  get isAllAcknowledged(): boolean {
    return this.#unacknowledged.length === 0;
  }

  /** Whether the unacknowledged stanzas exceed their limit. */
  get isFull(): boolean {
    return this.#length > unacknowledgedLimitOf(this.#kernel.config);
  }

  /** Both ends have agreed: what the other server sends counts from here on (XEP-0198 §4).
   *  @param id by which the stream may be resumed */
  confirm(id?: string): void {
    this.#isConfirmed = true;
    this.#id = id;
  }

  /** Makes room for a stanza of this length, if the other server has answered the last request.
   *  @returns false if the sender has to wait until it is told to proceed */
  makeRoom(length: number, sender: Sender): boolean {
    if (this.#unasked === 0 || this.#unasked + length <= WINDOW) return true;
    this.ask();
    if (this.#unasked > 0) this.#blocked.add(sender);
    return this.#unasked === 0;
  }

  /** Keeps a sent stanza until it is acknowledged. */
  track(outbound: OutboundStanza, sender: Sender, length: number): void {
    this.#unacknowledged.push({ outbound, sender, length });
    this.#length += length;
    this.#unasked += length;
    this.#advance({ type: 'stanza.written' });
  }

  /** Notes a received stanza.
   *  @returns to be called when this server answers for it */
  receive(): (() => void) | undefined {
    return this.#isConfirmed ? this.#arrivals.add() : undefined;
  }

  /** Runs `work` once all received stanzas are handled, if the stream still waits to be resumed. */
  whenHandled(work: () => void): void {
    this.#arrivals.after(() => {
      if (this.isWaiting) work();
    });
  }

  /** Runs `work` once no received stanza waits to be handled. */
  whenDrained(work: () => void): void {
    this.#arrivals.whenEmpty(work);
  }

  /** Takes `<r/>` or `<a/>`. */
  read(element: Element): void {
    if (element.name === 'r') return this.#request();
    const h = countIn(element);
    if (h === undefined)
      return this.#stream.fail(streamErrorXml('undefined-condition', 'An acknowledgement has a count'));
    const count = (h - this.#state.context.acked + MODULUS) % MODULUS;
    const acknowledged = this.#unacknowledged.slice(0, count).map(({ sender }) => sender);
    // The links that share a stream take turns. Any `<a/>` unblocks them, even one that acknowledges too little, since
    // some servers miscount.
    const senders = new Set([...[...this.#blocked].reverse(), ...acknowledged]);
    this.#blocked.clear();
    this.#advance({ type: 'ack.received', h });
    for (const sender of senders) sender.proceed();
  }

  /** The answer waits for what came before, but not for ever: a count that is low does less harm than none
   *  (XEP-0198 §4). */
  #request(): void {
    this.#arrivals.after(() => this.#answer());
    if (this.#isAsked || this.#arrivals.areHandled) return;
    this.#isAsked = true;
    const late = (): void => {
      this.#answer();
      this.#request(); // Who asks next may not be read from before the store has answered.
    };
    this.#kernel.startTimer(this.#timer('answer'), '', late, answerTimeoutMs);
  }

  #answer(): void {
    this.#cancelAnswer();
    this.#advance({ type: 'ack.requested' });
  }

  #cancelAnswer(): void {
    this.#isAsked = false;
    this.#kernel.cancelTimer(this.#timer('answer'));
  }

  /** Ends the stream because the peer acknowledges too little. */
  giveUp(): void {
    this.#stream.fail(streamErrorXml('resource-constraint', 'Too much waits to be acknowledged'));
  }

  /** Sends `<r/>` at once, unless one is unanswered. */
  ask(): void {
    this.#advance({ type: 'ack.wanted' });
  }

  /** Sends the last `<a/>`; only a stream error and the closing tag may follow. */
  close(): void {
    if (this.#isClosed) return;
    this.#say(ackXml(this.handled));
    this.#isClosed = true;
  }

  /** Suspends counting, because the connection is lost. */
  suspend(): void {
    this.#cancelAnswer();
    this.#advance({ type: 'stream.lost' });
  }

  /** Whether the other server can have handled so many stanzas. */
  isWithin(h: number): boolean {
    return isWithin(this.#state.context, h);
  }

  /** Goes on over another stream: what has not arrived is sent again.
   *  @param h what the other server has handled */
  resume(stream: CountedStream, h: number): void {
    this.#stream = stream;
    this.#advance({ type: 'stream.resumed', h });
  }

  /** Returns the unacknowledged stanzas to their senders, because no acknowledgement can come any more.
   *  @param h what the other server says to have handled, if it does */
  release(h?: number): void {
    if (h !== undefined && this.isWithin(h)) this.#forget((h - this.#state.context.acked + MODULUS) % MODULUS);
    this.#cancelAnswer();
    this.#advance({ type: 'queue.released' });
  }

  #advance(event: AcknowledgedEvent | TimerEvent): void {
    const { state, effects } = this.#kernel.transit('acknowledged', this.#name, stepAcknowledged, this.#state, event);
    this.#state = state;
    for (const effect of effects) {
      switch (effect.type) {
        case 'requestAck':
          this.#unasked = 0;
          this.#say(requestXml);
          break;
        case 'sendAck':
          this.#say(ackXml(effect.params.h));
          break;
        case 'forget':
          this.#forget(effect.params.count);
          break;
        case 'refuseCount':
          this.#stream.fail(
            streamErrorXml('undefined-condition', undefined, tooHighXml(effect.params.h, effect.params.sent)),
          );
          break;
        case 'resend':
          this.#resend();
          break;
        case 'dealOut':
          this.#returnToSenders();
          break;
        case 'startTimer': {
          const fired = { type: effect.params.timer };
          this.#kernel.startTimer(this.#timer('ask'), effect.params.delay, () => this.#advance(fired), askAfterMs);
          break;
        }
        case 'cancelTimer':
          this.#kernel.cancelTimer(this.#timer('ask'));
          break;
      }
    }
  }

  /** Sends the unacknowledged stanzas again after a resumption. A stanza that is given up is replaced by an answer that
   *  nobody awaits, so that the counts of both ends still agree. */
  #resend(): void {
    const [oldest] = this.#unacknowledged;
    if (oldest === undefined) return;
    const isGivenUp = (this.#resends += 1) === MOST_RESENDS + 1;
    if (isGivenUp) this.#unacknowledged[0] = { ...oldest, outbound: fillerFor(oldest.outbound) };
    for (const { outbound } of this.#unacknowledged) this.#say(serialize(outbound.substitute ?? outbound.stanza));
    if (isGivenUp) oldest.sender.giveUp({ ...oldest.outbound, losses: this.#resends });
  }

  #timer(what: 'ask' | 'answer'): string {
    return `acknowledged ${this.#name} ${what}`;
  }

  /** Nothing is said after the closing tag (RFC 6120 §4.4). */
  #say(xml: string): void {
    if (!this.#isClosed) this.#stream.say(xml);
  }

  /** Drops the oldest stanzas, which the peer has acknowledged. */
  #forget(count: number): void {
    if (count > 0) this.#resends = 0;
    for (const { outbound, length } of this.#unacknowledged.splice(0, count)) {
      this.#length -= length;
      handedOver(this.#kernel, outbound);
    }
  }

  #returnToSenders(): void {
    const left = this.#unacknowledged;
    this.#unacknowledged = [];
    this.#length = 0;
    for (const sender of new Set(left.map((each) => each.sender)))
      sender.takeBack(left.filter((each) => each.sender === sender).map(({ outbound }) => outbound));
  }
}

function fillerFor({ stanza, to, number }: OutboundStanza): OutboundStanza {
  const from = domainOf(stanza.attrs.from ?? '')?.domain;
  return { stanza: new Element('iq', { type: 'result', from, to: to.domain, id: 'skipped' }), to, number };
}
