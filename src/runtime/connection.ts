/** One connection of a peer, whatever carries it: what goes out, what may still come in, and how
 *  it ends. Spec: RFC 6120 §4.4 (closing), §13.12 (limits). Not here: bytes and handshakes (tcp.ts,
 *  websocket.ts), how much may wait for a slow peer (pressure.ts), what any of it means (src/core).
 *
 *  Sent is what `flush` writes, once a turn. What is read waits for its share of a turn (intake.ts), comes through `receive`, in order, and `spent`
 *  holds reading back when it came too fast. @module */
import type { ServerHeader } from '../core/effect.ts';
import type { Channel, PeerKind, StreamId } from '../core/input.ts';
import { requestXml } from '../core/stanzas/acknowledgements.ts';
import type { ReaderEvent } from '../core/xml/reader.ts';
import type { StreamErrorCondition } from '../../machines/vocabulary.ts';
import type { SaslChannel } from './authenticator.ts';
import type { Security, SecurityPolicy } from './channel.ts';
import type { Clock, Timeout } from './clock.ts';
import type { Driver } from './driver.ts';
import type { Framing } from './framing.ts';
import { Intake } from './intake.ts';
import type { Taker } from './intake.ts';
import type { Limits, Regime } from './limits.ts';
import type { Liveness, Pulse } from './liveness.ts';
import type { Log } from './log.ts';
import { Output } from './output.ts';
import { Pressure } from './pressure.ts';
import type { Pressed } from './pressure.ts';
import { spend, waitFor } from './rate.ts';
import type { Transport } from './transport.ts';
import type { Flushable } from './turn.ts';

/** What every connection of a listener shares. */
export interface Surroundings {
  readonly driver: Driver;
  readonly policy: SecurityPolicy;
  readonly limits: Limits;
  /** What is at the other end of each. */
  readonly peer: PeerKind;
  /** Watches those that are authenticated; strangers have a deadline anyway. */
  readonly liveness: Liveness;
  /** What may come before authentication, and after it; both made of `limits`. */
  readonly regimes: { readonly stranger: Regime; readonly trusted: Regime };
  readonly log: Log;
}

/** How far a connection has come: `open`; `closed`, when the closing tag is sent and the peer's is
 *  awaited; `leaving`, when all is said and the peer is to hang up; `lost`. Nothing is sent after `open`. */
type Phase = 'open' | 'closed' | 'leaving' | 'lost';

export abstract class Connection implements Transport, Flushable, Taker {
  protected readonly surroundings: Surroundings;
  protected readonly framing: Framing;
  protected security: Security;
  protected regime: Regime;
  readonly #clock: Clock;
  #stream: StreamId = '';
  #phase: Phase = 'open';
  /** The peer has sent its closing tag. */
  #peerClosed = false;
  #peerHungUp = false;
  /** The stream is broken: whatever still comes in is not looked at. */
  #deaf = false;
  #elements = 0;
  readonly #output = new Output();
  readonly #written = (error?: Error | null): void => void (error ?? this.#output.written());
  readonly #pressure: Pressure;
  #flushAsked = false;
  readonly #intake: Intake;
  /** The transport is gone; the core is told when all that came before has been worked on. */
  #isGone = false;
  #pausedByCore = false;
  #throttle: Timeout | undefined;
  #stanzasPaidUntil = 0;
  #bytesPaidUntil = 0;
  #deadline: Timeout | undefined;
  /** Who waits for what was sent to leave the process. */
  #unsettled: Set<(sent: boolean) => void> | undefined;
  #pulse: Pulse | undefined;
  /** An `<r/>` has been sent and no `<a/>` has come since. The core doesn't ask twice (XEP-0198 §4). */
  #owesAck = false;

  constructor(surroundings: Surroundings, framing: Framing, security: Security) {
    this.surroundings = surroundings;
    this.framing = framing;
    this.security = security;
    this.regime = surroundings.regimes.stranger;
    this.#clock = surroundings.driver.turn.clock;
    this.#intake = new Intake(this, surroundings.driver.turn.shares);
    this.#pressure = new Pressure(this.#pressed(), surroundings.limits.maxQueuedBytes, this.#clock);
  }

  /** Writes these strings as they are, in one go.
   *  @param written told when the kernel has all of it, or why it won't */
  protected abstract write(frames: readonly string[], written: (error?: Error | null) => void): void;
  abstract readonly origin: string;
  /** Calls back when the kernel has all that was written before. */
  protected abstract whenWritten(done: () => void): void;
  /** What was written and hasn't reached the kernel yet. */
  protected abstract readonly unsent: number;
  protected abstract suspendReading(): void;
  protected abstract resumeReading(): void;
  /** Tells the peer, after what was written, that nothing more will come. */
  protected abstract hangUp(): void;
  /** The peer's next element begins a new stream (RFC 6120 §4.3.3). */
  abstract restart(): void;
  abstract startTls(): void;
  abstract destroy(): void;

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
    this.#push(this.framing.open(header));
  }

  send(xml: string, isProbe = false): void {
    if (xml === requestXml) this.#owesAck = true;
    if (isProbe) this.#pulse?.asked();
    this.#push(this.framing.element(xml), xml);
  }

  close(): void {
    if (this.#phase !== 'open') return;
    this.#push(this.framing.close);
    this.#phase = 'closed';
    if (this.#peerClosed) this.#leave();
    else this.#awaitPeer();
  }

  disconnect(): void {
    if (this.#phase === 'open' || this.#phase === 'closed') this.#leave();
  }

  trust(): void {
    this.regime = this.surroundings.regimes.trusted;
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
    const { count } = this.#output;
    this.surroundings.driver.feed({ type: 'stream.silent', stream: this.#stream });
    return this.#owesAck || this.#output.count > count;
  }

  /** Sends something that means nothing, where the transport has it. */
  protected readonly keepOpen?: () => void;

  /** The peer is to be heard again: it has sent something, whatever it was. */
  protected heard(): void {
    this.#pulse?.heard();
  }

  #giveUp(): void {
    this.surroundings.log.info({ stream: this.#stream }, 'closed a connection because its peer did not answer');
    this.destroy();
  }

  whenSent(done: (sent: boolean) => void): void {
    if (this.#phase === 'lost') return done(false);
    const unsettled = (this.#unsettled ??= new Set());
    unsettled.add(done);
    // Behind the write at the end of this turn.
    this.#clock.afterReading(() => this.whenWritten(() => {
      if (unsettled.delete(done)) done(true);
    }));
  }

  pause(): void {
    this.#pausedByCore = true;
    this.#holdIntake();
  }

  resume(): void {
    this.#pausedByCore = false;
    this.#goOn();
  }

  /** Works on what comes in, unless something is against it. */
  #goOn(): void {
    if (this.#mayGoOn) this.#intake.go();
  }

  get #mayGoOn(): boolean {
    // Of a peer that is to leave only the end is awaited, and that is seen by reading.
    return this.#phase === 'leaving' || (!this.#pausedByCore && this.#throttle === undefined && !this.#pressure.isWaiting);
  }

  #holdIntake(): void {
    if (this.#isGone) return;
    this.#intake.hold();
    this.suspendReading();
  }

  abstract parse(bytes: Buffer): readonly ReaderEvent[];

  /** Works on what was read, as far as the turn has time for it; nothing more is read before all of it is done.
   *  @param isWhole it is parsed at once */
  protected arrived(bytes: Buffer, isWhole: boolean): void {
    this.#intake.push(bytes, isWhole);
    if (this.#intake.isBusy) this.suspendReading();
  }

  idle(): void {
    if (this.#isGone) this.#end();
    else if (this.#peerHungUp) this.hungUp();
    else if (this.#mayGoOn) this.resumeReading();
  }

  flush(): void {
    this.#flushAsked = false;
    if (this.#phase === 'lost' || this.#isGone) return;
    if (this.#output.count > 0) {
      this.write(this.#output.take(), this.#written);
      this.#pulse?.spoke();
      if (this.peer === 'client') this.#pressure.written();
    }
    if (this.#phase === 'leaving') this.hangUp();
  }

  #pressed(): Pressed {
    const feed = (type: 'stream.congested' | 'stream.relieved'): void => this.surroundings.driver.feed({ type, stream: this.#stream });
    const unsent = (): number => this.unsent;
    const waiting = (): number => this.#output.length + this.unsent;
    return {
      get unsent() { return unsent(); },
      get waiting() { return waiting(); },
      // To write behind the end of the connection would tear it down.
      whenWritten: (done) => void (this.#phase !== 'leaving' && this.whenWritten(done)),
      hold: () => this.#holdIntake(),
      goOn: () => this.#goOn(),
      congested: (is) => feed(is ? 'stream.congested' : 'stream.relieved'),
      tooSlow: () => this.break('resource-constraint', 'Too much waits to be read'),
    };
  }

  /** Takes what the reader found. */
  receive(event: ReaderEvent): void {
    if (this.#phase === 'leaving' || this.#phase === 'lost') return;
    if (event.type === 'end') return this.#closedByPeer();
    if (this.#deaf) return;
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

  #closedByPeer(): void {
    this.#peerClosed = true;
    if (!this.#deaf) this.surroundings.driver.feed({ type: 'stream.ended', stream: this.#stream });
    if (this.#phase === 'closed') this.#leave();
  }

  /** Ends the stream for a fault of the peer, or of the line to it. */
  protected break(condition: StreamErrorCondition, text?: string): void {
    if (this.#deaf || this.#phase === 'lost') return;
    this.#deaf = true;
    this.surroundings.driver.feed({ type: 'stream.broken', stream: this.#stream, condition, ...(text !== undefined && { text }) });
  }

  /** The peer sends no more. With its stream still open that is a dead line; after its closing tag
   *  answers may yet be on their way to it (DESIGN D5). That tag may be among what still waits for its turn. */
  protected hungUp(): void {
    this.#peerHungUp = true;
    if (this.#phase === 'closed') this.#leave();
    else if (this.#phase === 'open' && !this.#peerClosed && !this.#intake.isBusy) this.destroy();
  }

  /** The transport is gone; told to the core once. */
  protected lost(): void {
    if (this.#isGone) return;
    this.#isGone = true;
    this.#clock.clearTimeout(this.#throttle);
    this.#intake.finish();
  }

  #end(): void {
    if (this.#phase === 'lost') return;
    this.#phase = 'lost';
    const unsent = this.#output.takeBack();
    const unsettled = [...(this.#unsettled ?? [])];
    this.#unsettled?.clear();
    for (const done of unsettled) done(false);
    this.#clock.clearTimeout(this.#deadline);
    this.#clock.clearTimeout(this.#throttle);
    this.#pressure.end();
    if (this.#pulse !== undefined) this.surroundings.liveness.forget(this.#pulse);
    const { driver } = this.surroundings;
    if (unsent.length > 0 && this.peer === 'client') driver.feed({ type: 'stream.unsent', stream: this.#stream, stanzas: unsent });
    driver.feed({ type: 'stream.lost', stream: this.#stream });
  }

  /** Counts what one read brought. A peer that is ahead of its rate is read from again when the rate
   *  has caught up; nothing is lost, TCP makes it wait (XEP-0205 §4.7). */
  spent(bytes: number, stanzas: number): void {
    this.heard();
    const now = this.#clock.now();
    const regime = this.regime;
    this.#stanzasPaidUntil = spend(this.#stanzasPaidUntil, now, stanzas, regime.stanzas);
    this.#bytesPaidUntil = spend(this.#bytesPaidUntil, now, bytes, regime.bytes);
    const wait = Math.max(waitFor(this.#stanzasPaidUntil, now, regime.stanzas), waitFor(this.#bytesPaidUntil, now, regime.bytes));
    if (wait > 0 && this.#phase !== 'leaving' && this.#phase !== 'lost') this.#holdBack(wait);
  }

  #holdBack(waitMs: number): void {
    if (this.#isGone) return;
    this.#clock.clearTimeout(this.#throttle);
    this.#holdIntake();
    this.#throttle = this.#clock.setTimeout(() => {
      this.#throttle = undefined;
      this.#goOn();
    }, waitMs);
  }

  #push(frame: string, stanza?: string): void {
    if (this.#phase !== 'open' || this.#isGone) return;
    this.#output.push(frame, stanza);
    this.#askFlush();
    this.checkQueue();
  }

  /** Something was added to what waits for the peer. */
  protected checkQueue(): void {
    this.#pressure.check();
  }

  #askFlush(): void {
    if (this.#flushAsked) return;
    this.#flushAsked = true;
    this.surroundings.driver.turn.flushAtEnd(this);
  }

  #leave(): void {
    this.#phase = 'leaving';
    this.#deaf = true;
    this.#clock.clearTimeout(this.#throttle);
    this.#intake.clear();
    // The end of what the peer sends, which ends the connection, is only seen by reading.
    this.resumeReading();
    this.#askFlush();
    this.#awaitPeer();
  }

  #awaitPeer(): void {
    this.#clock.clearTimeout(this.#deadline);
    // In a process that was held up, the time can be over before the end of the turn, at which the last words are written.
    const destroy = (): void => this.#clock.afterReading(() => this.destroy());
    this.#deadline = this.#clock.setTimeout(destroy, this.surroundings.limits.closeTimeoutMs);
  }
}
