/** One connection of a peer, whatever carries it: what goes out, what may still come in, and how
 *  it ends. Spec: RFC 6120 §4.4 (closing), §13.12 (limits). Not here: the rules of its end
 *  (machines/transport.ts), bytes and handshakes (tcp.ts,
 *  websocket.ts, ../bosh), how much may wait for a slow peer (pressure.ts), what any of it means (src/core).
 *
 *  Sent is what `flush` writes, once a turn. What is read waits for its share of a turn (intake.ts), comes through `receive`, in order, and `spent`
 *  holds reading back when it came too fast. @module */
import type { ServerHeader } from '../../core/effect.ts';
import type { Channel, PeerKind, StreamId } from '../../core/input.ts';
import type { Transition } from '../../core/kernel/observer.ts';
import { requestXml } from '../../core/stanzas/acknowledgements.ts';
import type { ReaderEvent } from '../../core/xml/reader.ts';
import type { StreamErrorCondition } from '../../../machines/vocabulary.ts';
import { networkOf } from '../address.ts';
import type { SaslChannel } from '../authenticator.ts';
import type { Security } from '../channel.ts';
import type { Clock } from '../clock.ts';
import type { Framing } from './framing.ts';
import { Intake } from './intake.ts';
import type { Taker } from './intake.ts';
import { Lifecycle } from './lifecycle.ts';
import type { Governed, TransportEffect } from './lifecycle.ts';
import { lingerOf } from '../limits.ts';
import type { Regime } from '../limits.ts';
import type { Pulse } from './liveness.ts';
import { Output } from './output.ts';
import { Pressure } from './pressure.ts';
import type { Pressed } from './pressure.ts';
import type { Surroundings } from './surroundings.ts';
import { Throttle } from './throttle.ts';
import type { Transport } from '../driver/transport.ts';
import type { Flushable } from '../driver/turn.ts';

export abstract class Connection implements Transport, Flushable, Taker, Governed {
  readonly confirms = true;
  protected readonly surroundings: Surroundings;
  protected readonly framing: Framing;
  protected security: Security;
  protected regime: Regime;
  readonly #clock: Clock;
  #stream: StreamId = '';
  readonly #lifecycle: Lifecycle;
  #elements = 0;
  readonly #output = new Output();
  readonly #written = (error?: Error | null): void => this.#wasWritten(error);
  readonly #pressure: Pressure;
  #flushAsked = false;
  readonly #intake: Intake;
  #pausedByCore = false;
  readonly #throttle: Throttle;
  /** Until when the peer may close its stream and hang up, the two together. */
  #closeBy: number | undefined;
  #pulse: Pulse | undefined;
  /** An `<r/>` has been sent and no `<a/>` has come since. The core doesn't ask twice (XEP-0198 §4). */
  #owesAck = false;
  /** The core has had `stream.blocked` since the last confirmation. */
  #isBlockReported = false;

  constructor(surroundings: Surroundings, framing: Framing, security: Security) {
    this.surroundings = surroundings;
    this.framing = framing;
    this.security = security;
    this.regime = surroundings.regimes.stranger;
    this.#clock = surroundings.driver.turn.clock;
    this.#lifecycle = new Lifecycle(this, this.#clock);
    this.#throttle = new Throttle(this.#clock);
    this.#intake = new Intake(this, surroundings.driver.turn.shares);
    this.#pressure = new Pressure(this.#pressed(), surroundings.limits.maxQueuedBytes, this.#clock);
  }

  /** Writes these strings as they are, in one go.
   *  @param written told when the kernel has all of it, or why it won't */
  protected abstract write(frames: readonly string[], written: (error?: Error | null) => void): void;
  abstract readonly address: string;
  protected abstract readonly isDestroyed: boolean;
  /** What was written and hasn't reached the kernel yet. */
  protected abstract readonly unsent: number;
  protected abstract suspendReading(): void;
  protected abstract resumeReading(): void;
  /** Has the socket emit what Node has buffered while reading was suspended. */
  protected abstract readBuffered(): void;
  /** Tells the peer, after what was written, that nothing more will come. */
  protected abstract hangUp(): void;
  /** The peer's next element begins a new stream (RFC 6120 §4.3.3). */
  abstract restart(): void;
  abstract startTls(): void;
  abstract destroy(): void;

  get origin(): string {
    return networkOf(this.address);
  }

  get channel(): Channel {
    return this.security.channel;
  }

  get saslChannel(): SaslChannel {
    return this.security.sasl;
  }

  protected get stream(): StreamId {
    return this.#stream;
  }

  get peer(): PeerKind {
    return this.surroundings.peer;
  }

  /** Opens the stream at the driver; the subclass is complete by now.
   *  @param asked the name under which the core has asked for it */
  protected attach(asked?: StreamId): void {
    this.surroundings.driver.attach(this, (stream) => void (this.#stream = stream), asked);
  }

  open(header: ServerHeader): void {
    if (this.#isSending) this.#push(this.framing.open(header));
  }

  send(xml: string, isProbe = false, sequence?: number): void {
    if (xml === requestXml) this.#owesAck = true;
    if (isProbe) this.#pulse?.asked();
    // What comes when the socket is gone is queued all the same, to be given back.
    if (this.#isSending || this.#isGone) this.#push(this.framing.element(xml), xml, sequence);
  }

  close(): void {
    this.#lifecycle.advance({ type: 'close.requested' });
  }

  disconnect(): void {
    this.#lifecycle.advance({ type: 'disconnect.requested' });
  }

  get #isSending(): boolean {
    const { state } = this.#lifecycle;
    return state === 'open' || state === 'halfClosed';
  }

  get #isDiscarding(): boolean {
    const { state } = this.#lifecycle;
    return state === 'leaving' || state === 'lingering';
  }

  get #isGone(): boolean {
    const { state } = this.#lifecycle;
    return state === 'gone' || state === 'lost';
  }

  perform(effect: TransportEffect): void {
    const { driver, liveness } = this.surroundings;
    const stream = this.#stream;
    switch (effect.type) {
      case 'sendClosingTag': return this.#push(this.framing.close);
      case 'reportEnd': return driver.feed({ type: 'stream.ended', stream });
      case 'reportFault': return driver.feed({ type: 'stream.broken', stream, ...effect.params });
      case 'hangUp': return this.hangUp();
      case 'destroy': return this.destroy();
      case 'discardInput':
        this.#throttle.cancel();
        this.#intake.clear();
        this.resumeReading();
        return this.askFlush();
      case 'finishInput':
        this.#throttle.cancel();
        return this.#intake.finish(() => this.#lifecycle.advance({ type: 'input.finished' }));
      case 'returnUnsent': {
        const stanzas = this.#output.takeBack();
        if (stanzas.length > 0 && this.peer === 'client') driver.feed({ type: 'stream.unsent', stream, stanzas });
        return;
      }
      case 'reportLoss':
        this.#pressure.end();
        if (this.#pulse !== undefined) liveness.forget(this.#pulse);
        return driver.feed({ type: 'stream.lost', stream });
    }
  }

  stepped(transition: Omit<Transition, 'of'>): void {
    this.surroundings.onTransition?.({ ...transition, of: this.#stream });
  }

  delayOf(delay: string): number {
    const { limits } = this.surroundings;
    if (delay === 'lingerTimeout') return lingerOf(limits);
    // Linux reports room when a third of its buffer is free: a peer that takes longer for that would not finish.
    if (delay === 'stallTimeout') return lingerOf(limits) / 3;
    // The peer's time to close begins when it can have read the closing tag.
    const now = this.#clock.now();
    this.#closeBy ??= Math.max(now, this.#output.readBy) + limits.closeTimeoutMs;
    return Math.max(0, this.#closeBy - now);
  }

  trust(): void {
    this.regime = this.surroundings.regimes.trusted;
    this.#intake.isLoggingIn = false;
    this.#pulse ??= this.surroundings.liveness.watch({
      ask: () => this.ask(),
      isBehind: () => this.#owesAck || this.unsent > 0,
      isPaused: () => this.#pausedByCore && this.unsent === 0,
      giveUp: () => this.#giveUp(),
      ...(this.keepOpen && { keepOpen: this.keepOpen }),
    });
  }

  /** Asks the peer for a sign of life; what that can be over TCP is known by the core.
   *  @returns whether a question is outstanding */
  protected ask(): boolean {
    const { length } = this.#output;
    this.surroundings.driver.feed({ type: 'stream.silent', stream: this.#stream });
    return this.#owesAck || this.#output.length > length;
  }

  /** Sends something that means nothing, where the transport has it. */
  protected readonly keepOpen?: () => void;

  /** The peer is to be heard again: it has sent something, whatever it was. */
  protected heard(): void {
    this.#pulse?.heard();
  }

  /** Something was written, so TCP no longer probes the line, and the peer owes a sign of life. */
  protected spoke(): void {
    this.#pulse?.spoke();
  }

  #giveUp(): void {
    if (!this.#lifecycle.advance({ type: 'peer.silent' })) return;
    this.surroundings.log.info({ stream: this.#stream }, 'closed a connection because its peer did not answer');
  }

  whenSent(done: (sent: boolean) => void): void {
    if (this.#lifecycle.state === 'lost') done(false);
    else this.#output.whenWritten(done);
  }

  withdraw(): readonly string[] {
    return this.peer === 'client' ? this.#output.withdraw() : [];
  }

  pause(): void {
    this.#pausedByCore = true;
    this.#holdIntake();
  }

  resume(): void {
    this.#pausedByCore = false;
    this.#goOn();
  }

  flushInput(): void {
    // A stranger has sent no stanza that could be lost.
    if (this.regime !== this.surroundings.regimes.trusted) return;
    this.readBuffered();
    this.#intake.flush();
    if (!this.#mayGoOn) this.#holdIntake();
  }

  /** Works on what comes in, unless something is against it. */
  #goOn(): void {
    if (this.#mayGoOn) this.#intake.go();
  }

  get #mayGoOn(): boolean {
    return !this.#mayHold || (!this.#pausedByCore && !this.#throttle.isWaiting && !this.#pressure.isWaiting);
  }

  /** Whether reading may be held back: not while input is discarded, nor once the socket is gone. */
  get #mayHold(): boolean {
    return !this.#isDiscarding && !this.#isGone;
  }

  #holdIntake(): void {
    if (!this.#mayHold) return;
    this.#intake.hold();
    this.suspendReading();
  }

  abstract parse(bytes: Buffer): readonly ReaderEvent[];

  /** Works on what was read, as far as the turn has time for it; nothing more is read before all of it is done.
   *  @param isWhole it is parsed at once */
  protected arrived(bytes: Buffer, isWhole: boolean): void {
    if (this.#isDiscarding) return;
    this.heard();
    this.#intake.push(bytes, isWhole);
    if (this.#intake.isBusy) this.suspendReading();
  }

  idle(): void {
    if (this.#mayGoOn) this.resumeReading();
  }

  flush(): void {
    this.#flushAsked = false;
    if (this.#isGone) return;
    if (this.#output.isWriting && this.unsent > 0) {
      this.#output.isBlocked = true;
      this.reportBlocked();
      if (this.peer === 'client') this.#pressure.blocked();
    } else this.#writeBatches(0);
    if (this.#output.isFlushed && !this.#isSending) this.#lifecycle.advance({ type: 'output.flushed' });
  }

  /** Tells the core if a message waits for the peer to make room. */
  protected reportBlocked(): void {
    if (this.#isBlockReported || !this.#output.isUnconfirmed) return;
    this.#isBlockReported = true;
    this.surroundings.driver.feed({ type: 'stream.blocked', stream: this.#stream });
  }

  #confirm(sequence: number): void {
    this.#isBlockReported = false;
    this.surroundings.driver.feed({ type: 'stream.confirmed', stream: this.#stream, sequence });
  }

  /** Hands the socket all that waits, whether or not it has room. */
  protected writeAll(): void {
    while (this.#output.waiting > 0) this.write(this.#output.take(), this.#written);
  }

  /** Writes for as long as the socket accepts each batch at once.
   *  @param kept how many of the newest batches are left for the end of the turn */
  #writeBatches(kept: number): void {
    const output = this.#output;
    while (output.waiting > kept && !output.hasFailed && (!output.isWriting || this.unsent === 0)) {
      this.write(output.take(), this.#written);
      this.spoke();
    }
    // TLS reports every write later, so only the next turn shows whether the socket is full.
    if (!output.hasFailed && (output.waiting > 0 || (output.isWriting && this.unsent > 0))) this.askFlush();
  }

  #wasWritten(error: Error | null | undefined): void {
    const output = this.#output;
    // A write that was pending when its socket was destroyed may be reported without an error.
    if (error || this.isDestroyed) output.hasFailed = true;
    else if (!output.hasFailed) {
      // Only a peer that reads makes room in a full socket. It has yet to read what has taken that room.
      if (output.isBlocked) {
        this.heard();
        this.spoke();
      }
      // First, so that the core has the count before it learns that the socket has drained.
      if (output.sequence !== undefined) this.#confirm(output.sequence);
      output.written(this.#clock.now(), lingerOf(this.surroundings.limits));
      this.#writeBatches(1);
    }
    if (!this.#isSending) this.#lifecycle.advance({ type: output.isFlushed ? 'output.flushed' : 'output.progressed' });
  }

  #pressed(): Pressed {
    const feed = (type: 'stream.congested' | 'stream.relieved'): void => this.surroundings.driver.feed({ type, stream: this.#stream });
    return {
      waiting: () => this.#output.length + this.unsent,
      whenWritten: (done) => this.#output.whenWritten((isSent) => void (isSent && done())),
      hold: () => this.#holdIntake(),
      goOn: () => this.#goOn(),
      congested: (is) => feed(is ? 'stream.congested' : 'stream.relieved'),
      tooSlow: () => this.break('resource-constraint', 'Too much waits to be read'),
    };
  }

  /** Takes what the reader found. */
  receive(event: ReaderEvent): void {
    if (event.type === 'end') return void this.#lifecycle.advance({ type: 'peer.closed' });
    if (!this.#lifecycle.isListening) return;
    const { driver } = this.surroundings;
    switch (event.type) {
      case 'header':
        return driver.feedHeader(this.#stream, event.header);
      case 'element':
        this.#elements += 1;
        if (event.element.name === 'a') this.#owesAck = false;
        if (this.#elements > this.regime.maxElements) return this.break('policy-violation', 'Too much before authentication');
        return driver.feed({ type: 'stream.element', stream: this.#stream, element: event.element });
      case 'error':
        return this.break(event.condition, event.text);
    }
  }

  /** Ends the stream for a fault of the peer, or of the line to it. */
  protected break(condition: StreamErrorCondition, text?: string): void {
    this.#lifecycle.advance({ type: 'peer.failed', condition, ...(text !== undefined && { text }) });
  }

  /** The peer sends no more. Its closing tag may be among what still waits for its turn. */
  protected hungUp(): void {
    this.#intake.whenDone(() => this.#lifecycle.advance({ type: 'peer.hungUp' }));
  }

  /** The socket has closed. */
  protected lost(): void {
    this.#lifecycle.advance({ type: 'socket.closed' });
  }

  /** Counts what one read brought. A peer that is ahead of its rate is read from again when the rate
   *  has caught up; nothing is lost, TCP makes it wait (XEP-0205 §4.7). */
  spent(bytes: number, stanzas: number): void {
    this.#pulse?.busy();
    const waitMs = this.#throttle.spend(bytes, stanzas, this.regime);
    if (waitMs <= 0 || !this.#mayHold) return;
    this.#holdIntake();
    this.#throttle.wait(waitMs, () => this.#goOn());
  }

  #push(frame: string, stanza?: string, sequence?: number): void {
    this.#output.push(frame, stanza, sequence);
    if (this.#isGone) return;
    this.askFlush();
    this.checkQueue();
  }

  /** Something was added to what waits for the peer. */
  protected checkQueue(): void {
    this.#pressure.check();
  }

  /** The peer gets no output before its stream has ended, so its input no longer waits for it to read. */
  protected deferOutput(): void {
    this.#pressure.stopWaiting();
  }

  protected askFlush(): void {
    if (this.#flushAsked) return;
    this.#flushAsked = true;
    this.surroundings.driver.turn.flushAtEnd(this);
  }
}
