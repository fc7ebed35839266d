/** Stream management for one session of `createAccounts`: it carries out the effects of an outbox, and tells the
 *  accounts what has arrived. Spec: XEP-0198 §3 to §5. Not here: the queue, padding and the ping
 *  (machines/resource/outbox.ts). @module */
import { defaultDelay } from '../../machines/engine/delays.ts';
import { acknowledgedMachine, isWithin } from '../../machines/resource/acknowledged.ts';
import { MAX_DELAY_MS } from '../../machines/resource/clock.ts';
import { OutboxOf, isLate } from '../../machines/resource/outbox.ts';
import type { OutboxEffect, OutboxEvent, OutboxSettings, OutboxStanza } from '../../machines/resource/outbox.ts';
import { report, scopedClock, systemClock } from '../hub/platform.ts';
import type { HubClock } from '../hub/platform.ts';
import type { AccountsEvent } from './api.ts';
import {
  ackXml,
  enabledXml,
  isAnswer,
  paddingXml,
  pingXml,
  requestXml,
  resumedXml,
  unexpectedXml,
  withDelay,
} from './stream-xml.ts';

/** What joins stream management to your server. */
export interface StreamManagementOptions {
  /** The session's id. The client names it to resume, so it must be unpredictable, such as a UUID. */
  readonly session: string;
  /** Writes to the session's present socket, if that is open. */
  write(xml: string): unknown;
  /** Passes an event to `accounts.send` for the session's user, and returns the result. */
  send(event: AccountsEvent<never>): boolean | undefined;
  /** `limit` stanzas are unacknowledged. End the session, with the stream error `resource-constraint`. */
  onOverflow(): unknown;
  /** 2,000 unless given. It bounds presence and iq, which the accounts don't count. */
  readonly limit?: number | undefined;
  /** Your server's domain, as the `from` of pings, padding and delay stamps. */
  readonly domain?: string | undefined;
  /** The client has not answered a request for an acknowledgement. Destroy its socket, which may be closed already, and
   *  send `stream.lost`, so that her other clients get the messages. */
  onSilent?(): unknown;
  /** How long a client may be silent before `onSilent`, in milliseconds; 90,000 unless given. It is asked a second time
   *  after a third of that. */
  readonly silenceMs?: number | undefined;
  /** Timers and the time; the platform's unless given. With neither this nor `onSilent`, no timer is ever started. */
  readonly clock?: HubClock | undefined;
}

/** The server's end of XEP-0198 for one session. Until the client enables it, stanzas only pass through. */
export interface StreamManagement {
  /** Writes a stanza, and keeps it until it is acknowledged.
   *  @param number that of the effect `write`, for a message
   *  @param acceptedAt for a message without a delay stamp: when you accepted it, in milliseconds since the epoch. It
   *  gets a stamp (XEP-0203) if it goes out ten seconds later or more, as after a resumption
   *  @throws RangeError if `acceptedAt` is no valid time */
  write(xml: string, number?: number, acceptedAt?: number): void;
  /** Call it for each stanza of the client, in their order.
   *  @returns the `onSafe` for a message; for another stanza, call it yourself. Only then is the stanza acknowledged */
  accept(): () => void;
  /** Takes the client's `<enable/>`, `<r/>` or `<a/>`, and answers it.
   *  @throws RangeError for an `h` that the client can't have counted; end its stream */
  receive(name: string, attributes: Readonly<Record<string, string | undefined>>): void;
  /** Takes the `h` of a `<resume/>`, once you have checked that the session is this user's. Don't call it from
   *  within an effect.
   *  @param attach makes the new socket the session's, and closes the old one
   *  @returns false if the session can't be resumed; answer with `<failed/>`
   *  @throws RangeError as `receive` does */
  resume(h: string | undefined, attach: () => unknown): boolean;
  /** Carries out these two effects. */
  perform(effect: 'requestAck' | 'deliverQueue'): void;
}

/** What `createStreamManagement` returns. It is a type of its own, since a program may implement `StreamManagement`. */
export interface StreamManagementHost extends StreamManagement {
  /** Takes the `id` of each iq result or error that the client sends to the server. A client whose count falls short
   *  is pinged, and gets further messages when it has answered. */
  receiveAnswer(id: string | undefined): void;
  /** Ends all timers. Call it at `closeRoute`. */
  close(): void;
}

/** Counts, acknowledges and repeats the stanzas of one session (XEP-0198), and tells the accounts which messages have
 *  arrived. Make one at each binding. Give it `onSilent`, and call `close` at `closeRoute`. Without `onSilent` or a
 *  `clock` it has no timers: it then misses a dead line, and cures only the commonest short count.
 *  @throws TypeError if an option is missing; RangeError for a `limit` that is not a whole number from 2 on, or a
 *  `silenceMs` that is not one from 1 to 2³¹ - 1
 *  @example
 *  const events: object[] = [];
 *  const send = (event: object) => events.push(event) > 0;
 *  const stream = createStreamManagement({ session: 's1', send, write() {}, onOverflow() {} });
 *  stream.receive('enable', {});
 *  stream.write('<presence/>');
 *  stream.write('<message/>', 1);
 *  stream.receive('a', { h: '2' });
 *  events.at(-1); // { type: 'messages.received', session: 's1', upTo: 1 } */
export function createStreamManagement(options: StreamManagementOptions): StreamManagementHost {
  if (typeof options?.session !== 'string') throw new TypeError('createStreamManagement needs the id of a `session`.');
  for (const name of ['write', 'send', 'onOverflow'] as const)
    if (typeof options[name] !== 'function')
      throw new TypeError(`createStreamManagement needs the function \`${name}\`.`);
  const { limit = 2_000, silenceMs = 90_000, clock = systemClock } = options;
  if (options.onSilent !== undefined && typeof options.onSilent !== 'function')
    throw new TypeError('`onSilent` must be a function.');
  for (const name of ['now', 'setTimeout', 'clearTimeout'] as const)
    if (typeof clock?.[name] !== 'function') throw new TypeError(`The \`clock\` needs the function \`${name}\`.`);
  if (!Number.isInteger(silenceMs) || silenceMs < 1 || silenceMs > MAX_DELAY_MS)
    throw new RangeError(`silenceMs must be a whole number from 1 to ${MAX_DELAY_MS}.`);
  if (!Number.isInteger(limit) || limit < 2) throw new RangeError('limit must be a whole number from 2 on.');
  return new ManagedStream(options, limit, silenceMs, clock);
}

interface Stanza extends OutboxStanza {
  readonly xml: string;
  readonly number?: number | undefined;
  readonly acceptedAt?: number | undefined;
}

const lastNumberOf = (stanzas: readonly Stanza[]): number =>
  stanzas.findLast(({ number }) => number !== undefined)?.number ?? 0;

class Outbox extends OutboxOf<Stanza> {
  protected readonly settings: OutboxSettings;
  #pings = 0;

  constructor(padsAtOnce: boolean) {
    super();
    this.settings = { promptAcks: true, pipelinesAcks: true, padsShortCounts: true, padsAtOnce };
  }

  protected awaitsReceipt({ number }: Stanza): boolean {
    return number !== undefined;
  }

  protected nextPingId(): string {
    return `waystate-ping-${(this.#pings += 1)}`;
  }
}

class ManagedStream implements StreamManagementHost {
  readonly #options: StreamManagementOptions;
  readonly #limit: number;
  readonly #silenceMs: number;
  readonly #clock: ReturnType<typeof scopedClock>;
  readonly #outbox: Outbox;
  /** The `number` of the last message that is received. */
  #upTo = 0;
  /** How many stanzas from before `<enabled/>` the client's first count may wrongly include. */
  #uncounted = 0;
  /** The client's stanzas and requests that wait until its earlier messages are safe. */
  readonly #pending: { isDue: boolean; readonly type: 'stanza.handled' | 'ack.requested' }[] = [];
  #attach: (() => unknown) | undefined;
  #silenceTimer: unknown;

  constructor(options: StreamManagementOptions, limit: number, silenceMs: number, clock: HubClock) {
    this.#options = options;
    this.#limit = limit;
    this.#silenceMs = silenceMs;
    this.#clock = scopedClock(clock);
    // A program without these options doesn't call `close`, so a timer would outlive its session.
    const hasTimers = options.clock !== undefined || options.onSilent !== undefined;
    if (!hasTimers) this.#clock.end();
    this.#outbox = new Outbox(hasTimers);
  }

  get #isEnabled(): boolean {
    return !this.#outbox.state.hasTag('off');
  }

  write(xml: string, number?: number, acceptedAt?: number): void {
    if (acceptedAt !== undefined && Number.isNaN(new Date(acceptedAt).getTime()))
      throw new RangeError('acceptedAt must be a time in milliseconds since the epoch.');
    const stanza = { xml, number, acceptedAt };
    if (this.#isEnabled) return this.#writeCounted(stanza, isAnswer(xml));
    if (!isAnswer(xml)) this.#uncounted += 1;
    this.#send(stanza);
  }

  accept(): () => void {
    this.#noteHeard();
    return this.#isEnabled ? this.#enqueue('stanza.handled') : () => {};
  }

  receive(name: string, { h, resume }: Readonly<Record<string, string | undefined>>): void {
    this.#noteHeard();
    if (name === 'enable' && !this.#isEnabled) this.#enable(resume === 'true' || resume === '1');
    else if (name === 'r' && this.#isEnabled) this.#enqueue('ack.requested')();
    else if (name === 'a' && this.#isEnabled) this.#acknowledge(this.#countOf(h));
    else this.#options.write(unexpectedXml);
  }

  receiveAnswer(id = ''): void {
    this.#advance({ type: 'iq.answered', id });
  }

  resume(h: string | undefined, attach: () => unknown): boolean {
    // A count that needs correcting doesn't tell where to go on.
    if (!this.#isEnabled || this.#countOf(h) !== Number(h)) return false;
    this.#noteHeard();
    this.#acknowledge(Number(h), true);
    this.#attach = attach;
    return this.#options.send({ type: 'session.resumed', session: this.#options.session }) === true;
  }

  perform(effect: 'requestAck' | 'deliverQueue'): void {
    const { state } = this.#outbox;
    if (effect === 'requestAck') return this.#advance({ type: state.hasTag('asking') ? 'receipt.due' : 'ack.wanted' });
    // The client sends again what `<resumed/>` doesn't count, so that must not be counted later.
    this.#pending.length = 0;
    this.#attach?.();
    this.#options.write(resumedXml(this.#options.session, state.context.handled));
    // The outbox hears of the loss only now, so that it has counted what was written without a socket.
    this.#advance({ type: 'stream.lost' });
    this.#advance({ type: 'stream.resumed', h: state.context.acked });
  }

  close(): void {
    this.#clock.end();
  }

  #enable(isResumable: boolean): void {
    const { session } = this.#options;
    this.#advance({ type: 'counting.begun', modulus: 2 ** 32, window: Math.floor(this.#limit / 2) });
    this.#options.write(enabledXml(isResumable ? session : undefined));
    this.#options.send({ type: isResumable ? 'resumption.enabled' : 'acks.enabled', session });
  }

  #countOf(h = ''): number {
    const { context } = this.#outbox.state;
    const count = /^\d{1,10}$/.test(h) ? this.#outbox.takeCount(Number(h), this.#uncounted) : NaN;
    if (!isWithin(context, count)) throw new RangeError(`h must be from ${context.acked} to ${context.sent}`);
    return count;
  }

  /** @param isResuming the rest is sent again, so a short count needs no cure */
  #acknowledge(h: number, isResuming = false): void {
    this.#uncounted = 0;
    for (const effect of this.#outbox.step({ type: 'ack.received', h }))
      if (!isResuming || effect.type !== 'pad') this.#perform(effect);
    // Even one that covers no message is the receipt of those from before `<enabled/>` (DESIGN D22).
    this.#options.send({ type: 'messages.received', session: this.#options.session, upTo: this.#upTo });
  }

  #enqueue(type: 'stanza.handled' | 'ack.requested'): () => void {
    const own = { isDue: false, type };
    this.#pending.push(own);
    return () => {
      own.isDue = true;
      for (let next = this.#pending[0]; next?.isDue === true; next = this.#pending[0]) {
        this.#pending.shift();
        this.#advance({ type: next.type });
      }
    };
  }

  #writeCounted(stanza: Stanza, isAnswer = false): void {
    const isFull = this.#outbox.written.length + 1 === this.#limit;
    try {
      this.#advance({ type: 'stanza.written', stanza, isAnswer });
    } finally {
      if (isFull) this.#options.onOverflow();
    }
  }

  #send({ xml, acceptedAt }: Stanza): void {
    const needsStamp = acceptedAt !== undefined && isLate(acceptedAt, this.#clock.now());
    this.#options.write(needsStamp ? withDelay(xml, this.#options.domain, acceptedAt) : xml);
  }

  #advance(event: OutboxEvent<Stanza>): void {
    for (const effect of this.#outbox.step(event)) this.#perform(effect);
  }

  #perform(effect: OutboxEffect<Stanza>): unknown {
    const { domain, session } = this.#options;
    switch (effect.type) {
      case 'send':
        return this.#send(effect.stanza);
      case 'requestAck':
        this.#watchSilence();
        return this.#options.write(requestXml);
      case 'sendAck':
        return this.#options.write(ackXml(effect.h));
      case 'settle':
        return (this.#upTo = Math.max(this.#upTo, lastNumberOf(effect.stanzas)));
      case 'pad':
        for (let index = 0; index < effect.count; index += 1) this.#writeCounted({ xml: paddingXml(domain) });
        return this.perform('requestAck');
      case 'ping':
        return this.#writeCounted({ xml: pingXml(domain, effect.id) });
      case 'read': {
        const upTo = Math.max(this.#upTo, lastNumberOf(effect.stanzas));
        if (effect.isReceipt) this.#upTo = upTo;
        return this.#options.send({ type: effect.isReceipt ? 'messages.received' : 'messages.read', session, upTo });
      }
      case 'startTimer':
        // The machine's own timer is not needed: the accounts ask for each message, and the window for the rest.
        if (effect.timer === 'ack') return;
        return this.#startTimer(defaultDelay(acknowledgedMachine, 'ackDelay'), () => this.#advance(effect.event));
      default:
        // `#countOf` has refused a wrong count, and `close` cancels the timers.
        return effect.type satisfies 'refuseCount' | 'cancelTimer';
    }
  }

  /** The client is alive. Its line may still die before it has read what is on its way, so the watch begins anew. */
  #noteHeard(): void {
    this.#clock.clearTimeout(this.#silenceTimer);
    this.#silenceTimer = undefined;
    if (this.#outbox.written.length > 0) this.#watchSilence();
  }

  /** A client may answer several requests at once, so it is given up only after a further one (RFC 6120 §4.6.1). */
  #watchSilence(): void {
    if (this.#options.onSilent === undefined) return;
    this.#silenceTimer ??= this.#startTimer(this.#silenceMs / 3, () => {
      this.#silenceTimer = undefined;
      if (!this.#outbox.hasUnread && !this.#outbox.state.hasTag('asking')) return;
      this.#silenceTimer = this.#startTimer((2 * this.#silenceMs) / 3, () => this.#options.onSilent?.());
      this.perform('requestAck');
    });
  }

  /** Nobody could catch what a socket throws within a timer, so that is reported. */
  #startTimer(delayMs: number, run: () => unknown): unknown {
    return this.#clock.setTimeout(() => {
      try {
        run();
      } catch (error) {
        report(error, undefined);
      }
    }, delayMs);
  }
}
