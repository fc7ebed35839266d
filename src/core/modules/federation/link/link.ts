/** One link to another server, where it begins: a stanza for it goes out at once, or waits until its machine has brought up a stream.
 *  Spec: RFC 6120 §10.1, §10.4, XEP-0198 §5, XEP-0220 §2.1.2, XEP-0288 §2.2. Not here: the rules of the order of it all (machines/streams/link.ts), what
 *  waits (link-queue.ts), what is on its way (acknowledgements.ts), what is said on the stream (link-stream.ts), keys that are asked about (verifications.ts), which links there
 *  are (federation.ts). @module */
import type { Element } from 'ltx';
import { pathOf } from '../../../../../machines/engine/states.ts';
import { stepLink } from '../../../../../machines/streams/link.ts';
import type { LinkEvent, LinkFailure } from '../../../../../machines/streams/link.ts';
import { hasClosedLinks } from '../../../../../machines/server/shutdown.ts';
import type { EffectOf, TimerEvent } from '../../../../../machines/engine/step.ts';
import { defaultDelays } from '../../../config/config.ts';
import type { Input, StreamId } from '../../../input.ts';
import { invariant } from '../../../support/invariant.ts';
import { isBlocked, isSibling } from '../../../kernel/destination.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import type { PeerStream } from '../../../kernel/wiring.ts';
import type { Place } from '../../../kernel/observer.ts';
import type { WaitingMessage } from '../../../kernel/wait.ts';
import { isStreamError, streamErrorXml } from '../../../streams/error.ts';
import type { Acknowledgements } from '../acknowledgements.ts';
import type { Goodbyes } from '../beliefs/goodbyes.ts';
import type { Outages } from '../beliefs/outages.ts';
import { isVerdict } from '../dialback.ts';
import type { Pair } from '../dialback.ts';
import type { LinkFailures, LinkStatus } from '../link-status.ts';
import { LinkPings } from './link-pings.ts';
import { LinkQueue } from './link-queue.ts';
import { LinkStream } from './link-stream.ts';
import type { LinkStreamHost, LinkStreamOwner } from './link-stream.ts';
import type { PeerLimits } from './peer-limits.ts';
import { isRefusal, mayFollow } from './repetition.ts';
import { RETRY_MS, triesAgain } from './sibling-attempts.ts';
import { refuseUnreadable, writtenFor } from './written.ts';
import { waitingAmong } from '../outbound-stanza.ts';
import type { OutboundStanza } from '../outbound-stanza.ts';
import type { SendingLink } from '../resumptions.ts';
import { Verifications } from '../verifications.ts';
import type { Verification } from '../verifications.ts';

/** What a link needs of the others. */
export interface LinkHost extends LinkStreamHost {
  readonly goodbyes: Goodbyes;
  readonly outages: Outages;
  readonly failures: LinkFailures;
  /** A name for a new stream. */
  nextStream(): StreamId;
  /** The other server's limits for stanzas on a stream that it has opened. */
  limitsOf(stream: StreamId): PeerLimits | undefined;
  /** The link has nothing to do and nothing to wait for any more. */
  rested(link: Link): void;
  /** The server stops, and the link is no longer up. */
  stopped(link: Link): void;
}

/** What becomes of a stream that the other server has opened. `link.idle`: nothing more goes over it, and what comes now waits until the other server has read the rest, or
 *  a new stream would overtake that (RFC 6120 §10.1). `stream.suspended`: it is lost, and the other server may come back to it. `stream.lost`: it is gone. */
export type AdoptedFate = 'link.idle' | 'stream.suspended' | 'stream.lost';

/** The state and the event that have led to an effect. */
interface Cause {
  readonly before: typeof stepLink.initial;
  readonly event: string;
}

/** A state as an administrator's list calls it. */
function statusOf(state: Cause['before']): LinkStatus['state'] {
  if (state.hasTag('up')) return 'up';
  return state.hasTag('suspended') ? 'suspended' : state.hasTag('ending') ? 'closing' : 'connecting';
}

/** From one domain of this server to one of another. */
export class Link implements PeerStream, LinkStreamOwner, SendingLink {
  readonly from: string;
  readonly to: string;
  readonly #kernel: Kernel;
  readonly #host: LinkHost;
  /** A sibling answers as soon as it has started, so one attempt waits for that without limits. */
  readonly #isToSibling: boolean;
  #state = stepLink.initial;
  readonly #queue: LinkQueue;
  /** Keys that the other server is to be asked about. */
  readonly #verifications = new Verifications();
  /** The stream over which stanzas go, or will: of this server's making unless it was adopted. */
  #stream: LinkStream | undefined;
  #isAdopted = false;
  /** What is acknowledged of a stream that is lost, and that the next one is to resume. */
  #lost: Acknowledgements | undefined;
  /** Where the stream has no stream management. */
  #pings: LinkPings | undefined;
  #isUsed = false;
  /** The first stanza of the queue waits until the other server has read more. */
  #isBehind = false;
  /** The attempts to reach a sibling that have failed in a row. */
  #failures = 0;
  /** What is ordered at the moment is being carried out: a stanza that comes in because of it, such as a room's answer to
   *  a bounce, waits until that is done. */
  #isAdvancing = false;

  constructor(kernel: Kernel, host: LinkHost, { from, to }: Pair) {
    this.#kernel = kernel;
    this.#host = host;
    this.from = from;
    this.to = to;
    this.#isToSibling = isSibling(host.federation, to);
    const { queueLimit } = host.federation;
    this.#queue = new LinkQueue(kernel, queueLimit, this.#isToSibling, host.answers, () => this.#drain());
  }

  get name(): string {
    return `${this.from} ${this.to}`;
  }

  get place(): Place {
    return { machine: 'link', of: this.name, state: this.#state.value, waiting: this.#queue.length };
  }

  /** The link, and its other direction if its own stream carries both (XEP-0288). */
  *statuses(): Generator<LinkStatus> {
    const both = { domain: this.to, local: this.from, state: statusOf(this.#state) };
    yield { ...both, direction: 'outgoing', waiting: this.#queue.length, lastFailure: this.#host.failures.of(this) };
    if (this.isUp && this.#stream?.isBidirectional === true) yield { ...both, direction: 'incoming', waiting: 0 };
  }

  /** The messages that the other server has not acknowledged, that wait for the link, or that came over it. */
  *waitingMessages(): Generator<WaitingMessage> {
    const domain = this.to;
    for (const counts of [this.#pings?.counts, this.#stream?.management.unacknowledged ?? this.#lost])
      yield* waitingAmong(counts?.sentBy(this.#queue) ?? [], { code: 'server-acknowledgement', domain });
    yield* waitingAmong(this.#queue.stanzas, { code: 'link', domain, state: pathOf(this.#state.value) });
    yield* this.#stream?.inbox.waitingMessages() ?? [];
  }

  get isUp(): boolean {
    return this.#state.hasTag('up');
  }

  /** Whether stanzas are on their way that only the answer to a ping can acknowledge. */
  get isAwaitingPing(): boolean {
    return this.isUp && this.#pings?.counts.isAllAcknowledged === false;
  }

  /** Sends a stanza, or keeps it until it can be sent; behind whatever was there before. */
  carry(outbound: OutboundStanza): void {
    const counts = this.#stream?.management.counts ?? this.#pings?.counts;
    if (this.isUp && !this.#isAdvancing && counts?.isFull === true) counts.giveUp();
    if (this.isUp && !this.#isAdvancing && this.#queue.length === 0 && this.#send(outbound)) return;
    if (this.isUp && this.#isBehind) return this.#queue.addToBacklog(outbound);
    if (this.#queue.add(outbound) && !this.#isAdvancing && !this.isUp) this.#advance({ type: 'stanza.queued' });
  }

  /** Connects, for the goodbyes that are kept. */
  open(): void {
    this.#advance({ type: 'stanza.queued' });
  }

  /** Closes the stream in order. */
  close(): void {
    this.#advance({ type: 'link.idle' });
  }

  /** Has the other server say whether a key is its own (XEP-0220 §2.1.2). */
  verify(verification: Verification): void {
    this.#verifications.add(verification);
    // While SASL is under way, or its success restarts the stream, it waits (RFC 6120 §6.4.6).
    if (this.isUp || this.#state.hasTag('proving')) this.#ask();
    else this.#advance({ type: 'verification.queued' });
  }

  /** The other server's word on a key; it may come over a stream that it has opened itself (XEP-0288). */
  receiveVerdict(verdict: Element): void {
    this.#verifications.settle(verdict);
  }

  /** A stream that the other server has opened carries stanzas to it from now on, unless there is one already.
   *  @param counts what is acknowledged on it */
  adopt(stream: StreamId, counts: Acknowledgements | undefined): void {
    if (this.#state.hasTag('idle')) this.#use(stream, counts);
  }

  /** The stream that was adopted, if one was. */
  get adopted(): StreamId | undefined {
    return this.#isAdopted && !this.#state.hasTag('suspended') ? this.#stream?.id : undefined;
  }

  /** On the stream that was adopted stanzas are acknowledged from now on. */
  count(counts: Acknowledgements): void {
    if (this.#stream !== undefined) this.#stream.management.counts = counts;
  }

  /** Learns what becomes of the stream that was adopted. */
  noteFate(fate: AdoptedFate): void {
    this.#advance({ type: fate });
  }

  /** Learns the error with which the other server ends the stream. */
  noteError(error: Element): void {
    if (this.#stream !== undefined) this.#stream.isRefused = isRefusal(error);
  }

  /** Whether the link waits for the other server to come back to a stream. */
  isWaitingFor(counts: Acknowledgements): boolean {
    return this.#state.hasTag('suspended') && this.#stream?.management.counts === counts;
  }

  /** The other server has come back: what waits goes over its new stream. */
  proceed(stream: StreamId, counts: Acknowledgements): void {
    if (this.#state.hasTag('suspended')) this.#use(stream, counts);
  }

  #use(stream: StreamId, counts: Acknowledgements | undefined): void {
    this.#releasePings();
    this.#stream = new LinkStream(this.#kernel, this.#host, this, stream);
    this.#stream.management.counts = counts;
    this.#stream.limits = this.#host.limitsOf(stream) ?? this.#stream.limits;
    this.#isAdopted = true;
    this.#verifications.repeat(); // They are no stanzas, so a resumption does not send them again.
    this.#advance({ type: 'stream.adopted' });
  }

  /** The stream that was adopted has ended; its connection is gone once the other server has read the rest. */
  inherit(stream: StreamId): void {
    this.#kernel.peers.set(stream, this);
    this.#advance({ type: 'stream.ended' });
  }

  /** The other server is at fault, and nothing more is taken from it. At a stop, what it has sent is still taken. */
  failed(): void {
    if (this.#stream !== undefined) this.#stream.isHeard = false;
    this.#advance({ type: 'stream.failed' });
  }

  /** Says goodbye, once; nothing more is to be carried. */
  stop(): void {
    this.#drain();
    if (this.isAwaitingPing) return this.#pings?.finish();
    if (this.#isAdopted || this.#state.hasTag('closing')) return;
    if (!this.isUp) return this.#advance({ type: 'stream.failed' });
    const stream = this.#stream;
    // Not every server sends a last acknowledgement unasked.
    if (stream?.management.counts?.isAllAcknowledged === false) stream.ask();
    stream?.drain(() => this.#stream === stream && this.close());
  }

  /** Ends the link if its domain is blocked. What waits goes back at once, and what is on its way when the stream has
   *  ended. An adopted stream is ended by its owner. */
  endIfBlocked(): void {
    if (!isBlocked(this.#kernel, this.to)) return;
    this.#refuseBlocked();
    if (this.#isAdopted) return;
    if (this.isUp) this.#stream?.fail(streamErrorXml('policy-violation'));
    else if (this.#state.hasTag('opening')) this.failed();
  }

  #refuseBlocked(): void {
    this.#queue.restore();
    this.#queue.refuse('remote-server-not-found', { code: 'server-denied', domain: this.to });
    this.#verifications.fail('remote-server-not-found');
  }

  take(input: Extract<Input, { stream: StreamId }>): void {
    // A message or presence that crosses the closing tag comes twice, so a stream that brings them is not idle.
    const name = input.type === 'stream.element' ? input.element.name : undefined;
    this.#isUsed ||= name === 'message' || name === 'presence';
    if (input.type === 'stream.element' && isStreamError(input.element)) this.noteError(input.element);
    if (input.type === 'stream.element' && isVerdict(input.element)) this.receiveVerdict(input.element);
    else this.#follow(this.#stream?.take(input));
  }

  /** Checks that the other server is alive, unless a ping is outstanding: that has a deadline of its own, and its
   *  answer may come over another stream. */
  ask(): void {
    if (this.isUp && !this.isAwaitingPing) this.#stream?.ask();
  }

  #follow(event: LinkEvent | undefined): void {
    if (event === undefined) return;
    if (event.type === 'stream.failed') return this.failed();
    const isProof =
      event.type === 'key.accepted' || (event.type === 'features.received' && this.#state.hasTag('restarted'));
    this.#advance(isProof && this.#stream?.management.isOffered === true ? { type: 'management.offered' } : event);
  }

  #advance(event: LinkEvent | TimerEvent): void {
    const cause = { before: this.#state, event: event.type };
    const { state, effects } = this.#kernel.transit('link', this.name, stepLink, this.#state, event);
    this.#state = state;
    this.#isAdvancing = true;
    try {
      for (const effect of effects) this.#perform(effect, cause);
    } finally {
      this.#isAdvancing = false;
    }
    const isBroken = cause.before.hasTag('up') && (event.type === 'stream.failed' || event.type === 'stream.lost');
    if (isBroken && !isBlocked(this.#kernel, this.to))
      this.#host.failures.note(this, { at: this.#kernel.at, cause: 'lost' });
    if (state.hasTag('idle')) this.#rest(isBroken);
    else if (this.isUp) this.#flush();
    else if (isBroken) this.#host.outages.noteLost(this.to);
    if (!hasClosedLinks(this.#kernel.shutdown)) return;
    // A stanza that comes after the goodbye opens the link again, which must not hold up the stop.
    if (this.isUp) this.stop();
    else this.#host.stopped(this);
  }

  #perform(effect: EffectOf<typeof stepLink.machine>, { before, event }: Cause): void {
    switch (effect.type) {
      case 'connect':
        return this.#connect();
      case 'flushQueue':
        return this.#begin();
      case 'bounceQueue':
        return this.#giveUp(effect.params.condition, { before, event });
      case 'startTimer': {
        if (this.#isToSibling && effect.params.delay === 'linkTimeout' && !this.#isAdopted) return;
        const fired = { type: effect.params.timer };
        return this.#kernel.startTimer(`link ${this.name} ${effect.params.timer}`, effect.params.delay, () => this.#advance(fired));
      }
      case 'cancelTimer':
        return this.#kernel.cancelTimer(`link ${this.name} ${effect.params.timer}`);
      case 'requestManagement':
        this.#stream?.trust(); // It may have something to say already (XEP-0288 §2.2).
        return this.#stream?.perform(effect.type);
      case 'sendExternal':
      case 'sendKey':
        this.#ask();
        return this.#stream?.perform(effect.type);
      default:
        // A stream that was adopted is ended by who has opened it.
        if (!this.#isAdopted) this.#stream?.perform(effect.type);
    }
  }

  /** Answers all that waits with an error, and tells observers why. */
  #giveUp(condition: LinkFailure, { before, event }: Cause): void {
    this.#stream?.management.abandon();
    if (isBlocked(this.#kernel, this.to)) return this.#refuseBlocked();
    const isStopping = hasClosedLinks(this.#kernel.shutdown);
    const cause = (isStopping ? undefined : this.#stream?.diagnosis.causeAt(event)) ?? { code: 'stopping' };
    const { linkTimeout = defaultDelays.linkTimeout } = this.#kernel.config.delays;
    if (this.#isToSibling && !isStopping && triesAgain(condition, cause, (this.#failures += 1), linkTimeout))
      return this.#host.outages.noteLost(this.to);
    this.#failures = 0;
    if (!isStopping) this.#kernel.observers.onLinkFailure?.({ from: this.from, to: this.to, condition, cause });
    if (!isStopping) this.#host.failures.note(this, { at: this.#kernel.at, cause });
    this.#host.outages.noteLost(this.to);
    this.#queue.restore();
    this.#queue.refuse(condition, { code: 'link-failed', domain: this.to, state: pathOf(before.value), event, cause });
    this.#verifications.fail(condition);
  }

  #connect(): void {
    this.#stream = new LinkStream(this.#kernel, this.#host, this, this.#host.nextStream(), this.#lost);
    this.#lost = undefined;
    this.#kernel.peers.set(this.#stream.id, this);
    const request = { type: 'connect', stream: this.#stream.id, domain: this.to, from: this.from } as const;
    if (this.#failures === 0) return void this.#kernel.effects.push(request);
    const connect = (): void => {
      if (this.#stream?.id === request.stream && this.#state.hasTag('opening')) this.#kernel.effects.push(request);
    };
    this.#kernel.startTimer(`link ${this.name} again`, '', connect, RETRY_MS);
  }

  #ask(): void {
    this.#verifications.ask((xml) => this.#stream?.say(xml));
  }

  /** What waits may go out. */
  #begin(): void {
    this.#ask();
    if (!this.#isAdopted) {
      this.#stream?.trust();
      this.#stream?.management.abandon();
      if (this.#stream?.management.hasAbandoned === true) this.#host.outages.noteLost(this.to);
      this.#watch();
    }
    this.#queue.restore();
  }

  #flush(): void {
    this.#queue.merge(this.#host.goodbyes.take(this.name));
    this.#drain();
    this.#host.failures.noteUp(this);
    this.#failures = 0;
    this.#host.outages.noteConnected(this.to, 'link');
  }

  #drain(): void {
    if (!this.isUp || this.#isAdvancing) return;
    this.#isAdvancing = true;
    try {
      this.#queue.drain((outbound) => this.#send(outbound));
    } finally {
      this.#isAdvancing = false;
    }
  }

  /** Sends a stanza, or bounces it if the other server can't read it.
   *  @returns false if the stanza has to wait for an acknowledgement */
  #send(given: OutboundStanza): boolean {
    const stream = this.#stream;
    invariant(stream !== undefined, 'a link that is up has a stream');
    this.#isBehind = false;
    const written = writtenFor(given, stream.limits, this.#isToSibling);
    if (written === undefined) {
      refuseUnreadable(this.#kernel, given, stream.limits);
      return true;
    }
    const { outbound, xml } = written;
    const counts = stream.management.counts ?? this.#pings?.counts;
    const oldest = counts?.oldestOf(this.#queue);
    const mayGo = mayFollow(oldest, outbound);
    // A large stanza may end the stream. Earlier stanzas that are acknowledged by then need not be repeated.
    if (oldest !== undefined && (!mayGo || outbound.isLarge === true)) counts?.ask();
    if (!mayGo) return false;
    // Pacing is skipped for a sibling, whose link has no socket, and during a shutdown, which has no time to wait.
    const isPaced = !this.#isToSibling && !hasClosedLinks(this.#kernel.shutdown);
    this.#isBehind = isPaced && counts?.makeRoom(xml.length, this.#queue) === false;
    if (this.#isBehind) return false;
    this.#isUsed = true;
    this.#host.answers.ask(outbound.stanza);
    this.#host.goodbyes.supersede(this.name, outbound.stanza);
    const tracker =
      stream.management.counts ?? (this.#pings ??= new LinkPings(this.#kernel, this.#host.answers, this, stream));
    stream.say(xml);
    tracker.track(outbound, this.#queue, xml.length);
    return true;
  }

  #releasePings(): void {
    this.#pings?.release();
    this.#pings = undefined;
  }

  /** Looks now and then whether the link is of use. */
  #watch(): void {
    this.#isUsed = false;
    this.#kernel.startTimer(`link ${this.name} use`, 'idleTimeout', () => {
      if (this.#isUsed) this.#watch();
      else this.#advance({ type: 'link.idle' });
    });
  }

  /** There is no stream any more. What has come in meanwhile has a new one opened, and so has what was on its way.
   *  @param isBroken the stream was up, and nobody has closed it */
  #rest(isBroken: boolean): void {
    const stream = this.#stream;
    this.#kernel.cancelTimer(`link ${this.name} use`);
    if (stream !== undefined && this.#kernel.peers.get(stream.id) === this) this.#kernel.peers.delete(stream.id);
    if (!this.#isAdopted) this.#lost = stream?.management.leave(stream.isBidirectional);
    this.#releasePings();
    if (isBroken && this.#lost === undefined) this.#host.outages.noteLost(this.to);
    this.#stream = undefined;
    this.#isAdopted = false;
    this.#verifications.repeat();
    this.#queue.restore(stream?.isRefused);
    if (isBlocked(this.#kernel, this.to)) {
      this.#lost?.release();
      this.#lost = undefined;
      this.#refuseBlocked();
    }
    if (this.#queue.length > 0 || this.#lost !== undefined) this.#advance({ type: 'stanza.queued' });
    else if (this.#verifications.isWaiting) this.#advance({ type: 'verification.queued' });
    else this.#host.rested(this);
  }
}
