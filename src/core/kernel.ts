/** The part of the core that everything else stands on: what there is (streams, accounts), the
 *  effects of the step at hand, requests to the store and the tasks that wait for them, timers, and
 *  the one place where a machine is advanced. It decides nothing. @module */
import type { Element } from 'ltx';
import type { AnyStateMachine, EventFrom, SnapshotFrom } from 'xstate';
import type { PresenceEvent } from '../../machines/presence.ts';
import type { RouteEvent } from '../../machines/route.ts';
import type { SessionEvent } from '../../machines/session.ts';
import type { StreamEvent } from '../../machines/stream.ts';
import type { BareJid, FullJid, StreamErrorContent } from '../../machines/vocabulary.ts';
import type { Wire } from '../../machines/wires.ts';
import type { Step, Stepper, TimerEvent } from '../../machines/step.ts';
import type { ArchiveIds } from './archive/ids.ts';
import { defaultDelays, defaultResumption } from './config.ts';
import type { CoreConfig, Delays, ResumptionLimits } from './config.ts';
import { Departures } from './departures.ts';
import type { Decision, Fate, Removal, Transition } from './observer.ts';
import type { Effect } from './effect.ts';
import { SharedGroups } from './groups.ts';
import { Home } from './home.ts';
import { Extensions } from './extensions.ts';
import type { Feature, Host, Question } from './feature.ts';
import type { AllOperations } from './pubsub/operations.ts';
import { Reading } from './reading.ts';
import { Recent } from './recent.ts';
import type { Farewell, Account, Resource, Stream } from './resources.ts';
import type { Jid } from './stanzas/jid.ts';
import type { Input, StreamId } from './input.ts';
import type { Credentials, StoreReply, StoreRequest } from './store.ts';
import { StoreFailure } from './task.ts';
import type { Derivation, Task } from './task.ts';
import type { Service } from './service.ts';

/** Accounts of which it is remembered when they were there last. */
const MOST_REMEMBERED = 10_000;

interface Pending {
  readonly stream: StreamId | undefined;
  replied(reply: StoreReply | Credentials): void;
  failed(): void;
}

/** A task that runs, and the last request that was made before it began. */
interface Work<R> {
  readonly task: Task<R>;
  readonly since: number;
  readonly done: (result: R) => void;
  readonly failed: () => void;
}

/** What a task yields to wait for something else than the store. */
interface Wait<R = unknown> {
  readonly op: 'task.wait';
  readonly begin: (done: (result: R) => void, failed: () => void) => void;
}

/** Whom a change of the filter can concern. */
export interface Concerned {
  /** The only contact; all of them where it is left out. */
  readonly contact?: BareJid | undefined;
  /** Addresses that lists mention: occupants of a room of which the user hears, among others. */
  readonly mentioned?: readonly string[];
}

/** How one machine's effect becomes another machine's event: what each module does with an event of
 *  its machine, wired together in server.ts so that no two modules import each other. */
export interface Wiring {
  /** False when the event means nothing in the stream's state. */
  stream(stream: Stream, event: StreamEvent | TimerEvent): boolean;
  session(resource: Resource, event: SessionEvent): void;
  route(resource: Resource, event: RouteEvent | TimerEvent): void;
  /** `stanza`: the presence that the client has sent, if it has. */
  presence(resource: Resource, event: PresenceEvent, stanza?: Element): void;
  /** The stanza at hand is done with: the next one of the stream may be processed. */
  whenIdle(stream: Stream): void;
  /** Changes what the filter depends on, and tells those for whom that makes a difference (presence/privacy-change.ts). */
  changePrivacy(account: Account, change: () => void, concerned: Concerned): void;
  /** Ends all that there is in memory of an account that is no more (sessions/expel.ts). */
  expel(account: BareJid): void;
  /** Takes a stanza for an address of the accounts' domain. */
  arrive(stanza: Element, to: Jid): Task | undefined;
  /** Sends a stanza of the server's own (routing/submit.ts). */
  submit(stanza: Element): void;
  /** Asks somebody in the server's name, or an account's (routing/questions.ts). */
  request(question: Question, answered: (result: Element | undefined, error?: Element) => void): void;
  /** Takes a stanza for an address of a domain that is not of this server. */
  transmit(stanza: Element, from: Jid, to: Jid): void;
}

/** A stream whose other end is no client. */
export interface PeerStream {
  take(input: Extract<Input, { stream: StreamId }>): void;
  /** Asks the other end for a sign of life, where it answers over this very stream. */
  ask(): void;
}

export class Kernel implements Host {
  readonly config: CoreConfig;
  readonly features: readonly Feature[];
  /** Those that are asked about stanzas. */
  readonly interceptors: readonly Feature[];
  readonly extensions: Extensions;
  /** Absent where this core is the whole server. */
  readonly home: Home | undefined;
  /** What the server has asked, by whom it has asked and the request's `id`. */
  readonly questions = new Map<string, (result: Element | undefined, error?: Element) => void>();
  readonly streams = new Map<StreamId, Stream>();
  /** The resource that each connection has bound, until `stream.lost`. A connection outlives its stream and its route
   *  while it writes, and may then give messages back (messages/congested.ts). */
  readonly sockets = new Map<StreamId, Resource>();
  readonly accounts = new Map<BareJid, Account>();
  readonly groups = new SharedGroups();
  /** What rooms owe to full JIDs, by full JID and room. */
  readonly farewells = new Map<FullJid, Map<BareJid, Farewell>>();
  /** Since when accounts have been unavailable, or have looked so, to all who may know; of those that went most lately, and as long as the server runs
   *  (RFC 6121 §4.3.2 rule 3). */
  readonly lastUnavailable = new Recent<number>(MOST_REMEMBERED);
  /** When accounts have logged in last, of those that did so most lately; for administrators (XEP-0133 §4.9). */
  readonly lastLogin = new Recent<number>(MOST_REMEMBERED);
  /** Resources whose routes drain, the oldest first (DESIGN D5). */
  readonly draining = new Set<Resource>();
  /** Sessions that may be resumed, by the name that their clients know. */
  readonly resumable = new Map<string, Resource>();
  /** Of these, the ones whose streams are lost, the first to be lost first; and the characters that wait for them. */
  readonly detached = new Set<Resource>();
  waitingLength = 0;
  readonly resumptionLimits: ResumptionLimits;
  /** Streams of other servers and of components. */
  readonly peers = new Map<StreamId, PeerStream>();
  /** Who answers for the domains of this server that have no accounts, by domain. */
  readonly services = new Map<string, Service>();
  readonly departures = new Departures();
  /** Of accounts that are away and were written to of late: to make them costs four times as much as an identifier. */
  readonly archiveIds = new Recent<ArchiveIds>(MOST_REMEMBERED);
  /** When the archives are looked through next, in milliseconds since the epoch. */
  tidyAt = 0;
  /** How many messages the store was asked to keep for who is away. */
  kept = 0;
  readonly reading = new Reading();
  /** Characters that are held back for all accounts together (messages/held.ts). */
  heldLength = 0;
  /** How many messages and stanzas that is. */
  heldCount = 0;
  /** The time of the input at hand, in milliseconds since the epoch. */
  at = 0;
  /** When the server was started. */
  startedAt: number | undefined;
  /** The effects of the step at hand, in order. */
  effects: Effect[] = [];
  /** Told of each step of each machine; costs nothing while it is not set. */
  onTransition: ((transition: Transition) => void) | undefined;
  /** Told of each decision about a message; costs nothing while it is not set. */
  onDecision: ((decision: Decision) => void) | undefined;
  /** Which clients have copies of a message, as long as somebody watches. */
  readonly copied = new WeakMap<Element, readonly string[]>();
  /** Told of the fate of each message; costs nothing while it is not set. */
  onFate: ((fate: Fate) => void) | undefined;
  /** Told what came of each removal of an account. */
  onRemoval: ((removal: Removal) => void) | undefined;
  /** The server says goodbye to its clients, and will to other servers once they have left. */
  isStopping = false;
  /** The stream that the work at hand is for, to be ended if an invariant breaks. */
  concerned: StreamId | undefined;
  #lastRequest = 0;
  #lastGeneration = 0;
  readonly #pending = new Map<number, Pending>();
  readonly #timers = new Map<string, () => void>();

  readonly wiring: Wiring;

  constructor(config: CoreConfig, features: readonly Feature[], wiring: (kernel: Kernel) => Wiring) {
    this.config = config;
    this.home = config.home && new Home(this, config.home);
    this.startedAt = config.startedAt;
    this.resumptionLimits = { ...defaultResumption, ...config.resumption };
    this.wiring = wiring(this);
    this.features = features;
    this.interceptors = features.filter(({ stanza }) => stanza !== undefined);
    this.extensions = new Extensions(this);
  }

  /** How many timers run. */
  get timers(): number {
    return this.#timers.size;
  }

  /** How many requests to the store are not answered yet. */
  get requests(): number {
    return this.#pending.size;
  }

  /** Sends one first-level element, unless the closing tag has been sent. */
  send(stream: { readonly id: StreamId; readonly isEnded?: boolean }, xml: string): void {
    if (stream.isEnded !== true) this.effects.push({ type: 'send', stream: stream.id, xml });
  }

  submit(stanza: Element): void {
    this.wiring.submit(stanza);
  }

  request(question: Question, answered: (result: Element | undefined, error?: Element) => void): void {
    this.wiring.request(question, answered);
  }

  /** Ends a session. Its client is told why, if it is there. */
  dismiss(resource: Resource, error: StreamErrorContent): void {
    if (resource.isDetached) this.wiring.session(resource, { type: 'session.abandoned', reason: error.text ?? error.condition });
    else this.wiring.stream(resource.stream, { type: 'stream.failed', ...error });
  }

  expel(account: BareJid): void {
    this.wiring.expel(account);
  }

  /** Remembers for a while that an account is no more. */
  noteDeparture(account: BareJid): void {
    const timer = `departed ${account}`;
    this.departures.note(account, this.#lastRequest);
    this.cancelTimer(timer);
    this.startTimer(timer, 'requestTimeout', () => this.departures.forget(account));
  }

  /** Whether an address is in a room that the resource has come to in this session. */
  isInRoom({ jid }: Resource, { bare }: Jid): boolean {
    return (this.farewells.get(jid)?.get(bare)?.state.context.visits ?? 0) > 0;
  }

  /** Carries one machine's effect over to the machine of the same resource for which it is an event. */
  carry({ to, event }: Wire, resource: Resource): void {
    switch (to) {
      case 'stream':
        this.wiring.stream(resource.stream, event);
        break;
      case 'session':
        return this.wiring.session(resource, event);
      case 'presence':
        return this.wiring.presence(resource, event);
      case 'route':
        return this.wiring.route(resource, event);
    }
  }

  /** Advances one machine by one event, in sight of whoever watches. */
  transit<M extends AnyStateMachine>(machine: string, of: string, step: Stepper<M>, state: SnapshotFrom<M>, event: EventFrom<M> | TimerEvent): Step<M> {
    const result = step(state, event);
    if (this.onTransition !== undefined) {
      const value = (snapshot: SnapshotFrom<M>): unknown => (snapshot as { value: unknown }).value;
      this.onTransition({ machine, of, event, from: value(state), to: value(result.state), effects: result.effects, ignored: result.ignored });
    }
    return result;
  }

  /** A number for a new binding of a full JID (DESIGN D1). */
  nextGeneration(): number {
    this.#lastGeneration += 1;
    return this.#lastGeneration;
  }

  /** Asks the store, and goes on with its reply.
   *  @param after ask only once all that was sent over this stream has left the process */
  ask<O extends keyof AllOperations>(
    request: { readonly op: O } & AllOperations[O]['request'],
    replied: (reply: AllOperations[O]['reply']) => void,
    failed: () => void,
    after?: StreamId,
  ): void {
    const number = this.#await({ stream: this.concerned, replied: replied as Pending['replied'], failed });
    const operation = request as unknown as StoreRequest;
    this.effects.push(after === undefined ? { type: 'store', request: number, operation } : { type: 'store', request: number, operation, after });
  }

  /** Runs a task to its end, waiting for the store as often as it asks. */
  run<R>(task: Task<R>, done: (result: R) => void = () => {}, failed: () => void = () => {}): void {
    this.#resume({ task, since: this.#lastRequest, done, failed }, () => task.next());
  }

  /** Runs tasks side by side, inside a task, until all have ended.
   *  @throws StoreFailure when one has failed */
  *all<R>(tasks: readonly Task<R>[]): Task<readonly R[]> {
    return tasks.length === 0 ? [] : yield* this.until<readonly R[]>((done, failed) => this.#runAll(tasks, done, failed));
  }

  /** Waits, inside a task, until one of two functions is called. */
  *until<R = void>(begin: Wait<R>['begin']): Task<R> {
    return (yield ({ op: 'task.wait', begin } satisfies Wait<R> as unknown as StoreRequest)) as R;
  }

  /** Goes on where a reply was awaited. */
  settle(request: number, reply: StoreReply | Credentials): void {
    this.#take(request)?.replied(reply);
  }

  /** Goes on where a reply was awaited and will not come. */
  fail(request: number): void {
    this.#take(request)?.failed();
  }

  /** Starts a timer for a machine's delay; for another time where that is agreed with a client. */
  startTimer(timer: string, delay: string, fired: () => void, delayMs = this.config.delays[delay as keyof Delays] ?? defaultDelays[delay as keyof Delays]): void {
    this.#timers.set(timer, fired);
    this.effects.push({ type: 'startTimer', timer, delayMs });
  }

  cancelTimer(timer: string): void {
    if (this.#timers.delete(timer)) this.effects.push({ type: 'cancelTimer', timer });
  }

  /** A timer has run out; one that was cancelled meanwhile means nothing. */
  fire(timer: string): void {
    const fired = this.#timers.get(timer);
    this.#timers.delete(timer);
    fired?.();
  }

  #resume<R>(work: Work<R>, advance: () => IteratorResult<StoreRequest | Derivation | Wait, R>): void {
    const { task, done, failed } = work;
    let next: IteratorResult<StoreRequest | Derivation | Wait, R>;
    try {
      next = advance();
    } catch (error) {
      // Whoever waits for the task is told in either case; only a failure of the store ends here.
      failed();
      if (error instanceof StoreFailure) return;
      throw error;
    }
    if (next.done === true) return done(next.value);
    const replied = (reply: StoreReply | Credentials): void => this.#resume(work, () => task.next(reply));
    const refused = (): void => this.#resume(work, () => task.throw(new StoreFailure()));
    if (next.value.op === 'credentials.derive') this.#derive(next.value.password, replied, refused);
    else if (next.value.op === 'task.wait') next.value.begin((result) => replied(result as StoreReply), refused);
    else if (this.departures.isOutdated(next.value, work.since)) refused();
    else this.ask(next.value, replied, refused);
  }

  #runAll<R>(tasks: readonly Task<R>[], done: (results: readonly R[]) => void, failed: () => void): void {
    const results: R[] = [];
    let [left, hasFailed] = [tasks.length, false];
    const end = (isDone: boolean): void => {
      hasFailed ||= !isDone;
      if ((left -= 1) > 0) return;
      if (hasFailed) failed();
      else done(results);
    };
    tasks.forEach((task, index) => this.run(task, (result) => {
      results[index] = result;
      end(true);
    }, () => end(false)));
  }

  #derive(password: string, replied: (credentials: Credentials) => void, failed: () => void): void {
    const number = this.#await({ stream: this.concerned, replied: replied as Pending['replied'], failed });
    this.effects.push({ type: 'deriveCredentials', request: number, password });
  }

  #await(pending: Pending): number {
    this.#lastRequest += 1;
    this.#pending.set(this.#lastRequest, pending);
    return this.#lastRequest;
  }

  #take(request: number): Pending | undefined {
    const pending = this.#pending.get(request);
    this.#pending.delete(request);
    this.concerned = pending?.stream;
    return pending;
  }
}
