/** The requests of one BOSH session: puts them in the order of their `rid`, answers each once, and keeps the last
 *  answers for requests that are repeated. Spec: XEP-0124 §9.2, §14. Not here: when a request is answered
 *  (machines/streams/bosh.ts), what requests and answers carry (connection.ts). @module */
import { stepBosh } from '../../../machines/streams/bosh.ts';
import type { Transition } from '../../core/kernel/observer.ts';
import type { Clock } from '../clock.ts';
import { MachineRunner } from '../connection/machine-runner.ts';
import type { OwnEffect } from '../connection/machine-runner.ts';
import { asksForSession, bodyOf, terminalOf } from './body.ts';
import type { Attributes, Head } from './body.ts';

/** How many requests a client may have open, beside one that terminates (XEP-0124 §11). */
export const maxRequests = 2;
/** How many answers are kept, beside one that is not acknowledged. */
const keptAnswers = 4;
/** How many copies of one request are held. */
const maxCopies = 3;

/** One HTTP request that has been read whole, or up to its limit. */
export interface BoshRequest {
  readonly head: Head;
  readonly payload: Buffer | 'too large' | 'malformed';
  /** Sends the HTTP response; called once. */
  readonly respond: (body: string) => void;
}

/** The connection that a session carries. */
export interface Carried {
  /** Whether it can take the payload of another request now. */
  hasRoom(): boolean;
  forwardPayload(request: BoshRequest): void;
  requestOutput(): void;
  releaseOutput(): void;
  reportLoss(): void;
  forget(): void;
  delayOf(delay: string): number;
  stepped(transition: Omit<Transition, 'of'>): void;
}

type BoshMachine = typeof stepBosh.machine;

const isPoll = ({ head, payload }: BoshRequest): boolean => payload.length === 0 && !head.isTerminate;

export class BoshSession {
  readonly #carried: Carried;
  readonly #lifecycle: MachineRunner<BoshMachine>;
  readonly #usesAcks: boolean;
  /** The client has asked for `hold` above 1, as StanzaJS does. It reads answers as they come, and throws on any
   *  element in or after one that terminates. Once it has logged in, it polls until it gets such an answer. */
  readonly #asksToHoldMore: boolean;
  #hasRestarted = false;
  /** Only a poll gets the answer that terminates, since a client that polls has read all other answers. */
  #endsAtPoll = false;
  /** The requests without an answer, each with those of its copies whose HTTP connections are open. */
  readonly #open = new Map<number, { readonly request: BoshRequest; readonly copies: Set<BoshRequest['respond']> }>();
  /** The answers that were not empty. */
  readonly #answers = new Map<number, string>();
  /** The `rid` of the last request that the machine has been told of, and of the last that was answered. */
  #received: number;
  #answered: number;
  /** The answers up to this `rid` are no longer kept. */
  #dropped: number;
  #unacknowledged: number | undefined;
  /** The attributes of the first answer, until it is sent. */
  #greeting: Attributes | undefined;
  /** What the effects of the current step work on. */
  #forwarded: BoshRequest | undefined;
  #output: readonly string[] = [];
  #last = terminalOf('item-not-found');
  #remainder: readonly string[] = [];
  #goodbyes: readonly string[] = [];

  /** @param first the head of the request that creates the session; {@link receive} gets that request next */
  constructor(carried: Carried, first: Head, greeting: Attributes, clock: Clock) {
    this.#carried = carried;
    this.#usesAcks = first.ack === 1;
    this.#asksToHoldMore = (first.hold ?? 1) > 1;
    this.#received = this.#answered = this.#dropped = first.rid - 1;
    this.#greeting = greeting;
    this.#lifecycle = new MachineRunner(
      stepBosh,
      {
        perform: (effect) => this.#perform(effect),
        delayOf: (delay) => carried.delayOf(delay),
        stepped: (transition) => carried.stepped(transition),
      },
      clock,
    );
  }

  get state(): typeof stepBosh.initial {
    return this.#lifecycle.state;
  }

  get hasEnded(): boolean {
    return this.state.hasTag('ended');
  }

  /** Whether the answer that terminates must have no element, and must not overtake one. */
  get needsEmptyEnd(): boolean {
    return this.#asksToHoldMore && this.#hasRestarted;
  }

  receive(request: BoshRequest): void {
    const { rid, isTerminate, isRestart } = request.head;
    this.#hasRestarted ||= isRestart;
    // The session goes on: this may be a late copy of a request whose answer the client has long had.
    if (rid <= this.#dropped) return request.respond(terminalOf('item-not-found'));
    if (rid <= this.#answered) return this.#answerAgain(request);
    if (this.hasEnded) return request.respond(this.#endsAtPoll && !isPoll(request) ? bodyOf() : this.#last);
    if (this.#open.has(rid)) return this.#repeat(request);
    this.#open.set(rid, { request, copies: new Set([request.respond]) });
    if (rid > this.#received + maxRequests + Number(isTerminate)) return this.fail(terminalOf('item-not-found'));
    if (this.#unacknowledged !== undefined && this.#lastReadBefore(request) >= this.#unacknowledged)
      this.#lifecycle.advance({ type: 'answer.acknowledged' });
    this.proceed();
  }

  /** The HTTP connection of a request has closed. */
  abandon({ head: { rid }, respond }: BoshRequest): void {
    if (this.#open.get(rid)?.copies.delete(respond) === true) this.#reportAbandoned();
  }

  /** Tells the machine of the requests that are next in order, as far as the connection has room for them. */
  proceed(): void {
    while (this.#carried.hasRoom() && !this.state.hasTag('terminating')) {
      const next = this.#open.get(this.#received + 1)?.request;
      if (next === undefined) return;
      this.#received += 1;
      this.#forwarded = next;
      this.#lifecycle.advance(
        next.head.isTerminate ? { type: 'terminate.received', keepsHeld: true } : { type: 'request.received' },
      );
      this.#reportAbandoned();
    }
  }

  /** Answers the held request.
   *  @param mustArrive the output is released only when the client has shown that it has read it */
  send(output: readonly string[], mustArrive: boolean): void {
    this.#output = output;
    // Until they are logged in, clients without `ack` send no request that only acknowledges.
    this.#lifecycle.advance({ type: 'output.ready', needsAck: mustArrive || this.#usesAcks });
  }

  /** Ends the session with the held request, or with the next.
   *  @param remainder what a repeated request still gets of an answer that is not acknowledged */
  close(last: string, remainder: readonly string[] = []): void {
    this.#last = last;
    this.#remainder = remainder;
    this.#lifecycle.advance({ type: 'stream.closed' });
  }

  /** Ends a session that the client has terminated. Clients skip the elements in an answer that terminates, so the
   *  goodbyes go into the answer before it, if the client waits for one.
   *  @param lastOf makes the answer that terminates
   *  @param remainder as for {@link close} */
  closeWith(
    goodbyes: readonly string[],
    lastOf: (elements: readonly string[]) => string,
    remainder: readonly string[],
  ): void {
    this.#endsAtPoll = this.needsEmptyEnd;
    const isApart = this.#isHeldAwaited || this.needsEmptyEnd;
    if (isApart) this.#goodbyes = goodbyes;
    this.close(lastOf(isApart ? [] : goodbyes), remainder);
  }

  /** Whether the client still waits for the request before its last. */
  get #isHeldAwaited(): boolean {
    return (this.#open.get(this.#received - 1)?.copies.size ?? 0) > 0;
  }

  /** Ends the session at once.
   *  @param remainder as for {@link close} */
  fail(last: string, remainder: readonly string[] = []): void {
    if (this.hasEnded) return;
    this.#last = last;
    this.#remainder = remainder;
    this.#lifecycle.advance({ type: 'session.failed' });
  }

  /** No request can come any more. */
  stop(): void {
    this.fail(terminalOf('system-shutdown'));
    this.#lifecycle.advance({ type: 'listener.closed' });
  }

  /** The last answer that the client had read when it sent a request. Without `ack` that follows from the rules for
   *  clients: one other request may be open, but none when a client polls (XEP-0124 §10, §11). A client that terminates
   *  reads its answers in order, and can repeat the request for one that it lacks (§14.2, §14.3). */
  #lastReadBefore({ head, payload }: BoshRequest): number {
    const { rid, ack, isTerminate, isRestart } = head;
    if (this.#usesAcks) return ack ?? rid - 1;
    if (typeof payload === 'string' || isRestart) return rid - maxRequests;
    // A message can come with the result of binding. A client that then asks for a session (RFC 3921 §3) has read that
    // result, and would not poll if it got an empty answer.
    const isAlone = payload.length === 0 || asksForSession(head, payload);
    return isAlone || isTerminate ? rid - 1 : rid - maxRequests;
  }

  #answerAgain({ head: { rid }, respond }: BoshRequest): void {
    respond(this.#answers.get(rid) ?? bodyOf());
    this.#lifecycle.advance({ type: 'answer.repeated' });
  }

  /** Nothing shows which copy the client waits for, so each gets the answer. XEP-0124 §14.3 would give the older one
   *  `type='error'`, which Strophe.js takes for an answer. */
  #repeat({ head: { rid }, respond }: BoshRequest): void {
    const copies = this.#open.get(rid)?.copies.add(respond) ?? new Set();
    for (const oldest of [...copies].slice(0, -maxCopies)) {
      copies.delete(oldest);
      oldest(bodyOf({ type: 'error' }));
    }
    if (rid === this.#received) this.#lifecycle.advance({ type: 'request.repeated' });
  }

  #reportAbandoned(): void {
    if (this.#open.get(this.#received)?.copies.size === 0) this.#lifecycle.advance({ type: 'request.abandoned' });
  }

  #perform({ type }: OwnEffect<BoshMachine>): void {
    switch (type) {
      case 'forwardPayload':
        return this.#forward();
      case 'answerEmpty':
        return this.#answer([]);
      case 'answerOutput':
        this.#unacknowledged = this.#answered + 1;
        this.#answer(this.#output);
        this.#output = [];
        return;
      case 'releaseOutput':
        this.#unacknowledged = undefined;
        return this.#carried.releaseOutput();
      case 'answerLast':
        return this.#answerLast();
      default:
        return this.#carried[type]();
    }
  }

  #answerLast(): void {
    // The core is about to get these messages back, so the client must not get them as well.
    if (this.#unacknowledged !== undefined)
      this.#answers.set(this.#unacknowledged, this.#remainder.length === 0 ? this.#last : bodyOf({}, this.#remainder));
    const hasGoodbyes = this.#goodbyes.length > 0;
    const isKept = this.#open.has(this.#received - 1) && this.#open.get(this.#received)?.request.head.isTerminate;
    if (isKept === true && !(hasGoodbyes && this.#isHeldAwaited)) this.#answer([]);
    if (hasGoodbyes) this.#answer(this.#goodbyes);
    for (const rid of [...this.#open.keys()]) this.#respond(rid, this.#endsAtPoll ? bodyOf() : this.#last);
  }

  #forward(): void {
    const request = this.#forwarded;
    this.#forwarded = undefined;
    if (request !== undefined) this.#carried.forwardPayload(request);
  }

  #answer(elements: readonly string[]): void {
    const rid = (this.#answered += 1);
    const body = bodyOf(this.#greeting, elements);
    if (elements.length > 0 || this.#greeting !== undefined) this.#answers.set(rid, body);
    this.#greeting = undefined;
    this.#dropped = Math.max(this.#dropped, Math.min(rid - keptAnswers, (this.#unacknowledged ?? Infinity) - 1));
    for (const kept of this.#answers.keys()) if (kept <= this.#dropped) this.#answers.delete(kept);
    this.#respond(rid, body);
  }

  #respond(rid: number, body: string): void {
    for (const respond of this.#open.get(rid)?.copies ?? []) respond(body);
    this.#open.delete(rid);
  }
}
