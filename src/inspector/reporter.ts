/** `waystate/reporter`: reports the XState actors of a program to `waystate inspect --listen`. For Node, browsers and
 *  React Native. It extends the messages of `@statelyai/inspect`, whose client drops actors at the start, doesn't
 *  reconnect, and loses errors, maps, sets and combined guards. @module waystate/reporter */
import type { AnyActorLogic, AnyActorRef, InspectionEvent } from 'xstate';
import { transitionId } from '../machine-formats/model.ts';
import { bounded } from './data/bounded.ts';
import { SentEvents } from './data/sent-events.ts';
import { definitionOf, fieldsOf, isMachine, outlineOf } from './own/definition.ts';

/** Where a reporter connects. */
export interface ReporterOptions {
  /** The address that `waystate inspect --listen` prints; `ws://localhost:8080` unless given. */
  readonly url?: string;
}

/** A connection to the inspector. */
export interface Reporter {
  /** The option `inspect` of `createActor`. It never throws. */
  readonly inspect: (event: InspectionEvent) => void;
  /** Closes the connection, which otherwise keeps a Node process running, and reports no more. */
  readonly stop: () => void;
}

/** What an actor has beside what its interface says. */
type Actor = AnyActorRef & {
  readonly logic?: AnyActorLogic;
  readonly _parent?: Actor;
  /** 0 until it is started, 2 when it is stopped. */
  readonly _processingStatus?: number;
};

/** Steps are skipped while more than this many characters wait to be sent. */
const mostWaiting = 16_000_000;
const retryMs = 1_000;

/** Connects to the inspector, and again each second after a failure. Each new connection first reports the current
 *  state of every actor, so the inspector may start later than the program, or restart.
 *  @throws Error if the URL is invalid
 *  @example
 *  import { createActor } from 'xstate';
 *  // In place of `waystate inspect --listen`.
 *  const inspector = await startInspector({ actors: new Reported() });
 *  const { inspect, stop } = createReporter({ url: `ws://${new URL(inspector.address).host}` });
 *  createActor(routeMachine, { inspect }).start().getSnapshot().value; // 'open'
 *  stop();
 *  await inspector.stop(); */
export function createReporter({ url = 'ws://localhost:8080' }: ReporterOptions = {}): Reporter {
  const connection = new Connection(url);
  return { inspect: (event) => harmless(() => connection.note(event)), stop: () => connection.stop() };
}

class Connection {
  readonly #url: string;
  /** The actors that have not ended, by session id; parents come before their children. */
  readonly #actors = new Map<string, WeakRef<Actor>>();
  /** The transitions of the step that each actor is in. */
  readonly #transitions = new WeakMap<object, string[]>();
  /** Each sender is named by its session id. */
  readonly #sent = new SentEvents<string | undefined>();
  #socket: WebSocket;
  /** The messages of the time before the first attempt to connect has ended. */
  #early: string[] | undefined = [];
  #earlyLength = 0;
  /** Whether the inspector has got every message since it was last told the state of all actors. */
  #isCurrent = false;
  #skipped = 0;
  #pruneAt = 1_000;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #isStopped = false;

  constructor(url: string) {
    this.#url = url;
    this.#socket = this.#connect();
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
    this.#socket.close();
  }

  note(event: InspectionEvent): void {
    if (this.#isStopped) return;
    const actor = event.actorRef as Actor;
    if (event.type === '@xstate.actor') {
      this.#actors.set(actor.sessionId, new WeakRef(actor));
      if (this.#actors.size > this.#pruneAt) this.#prune();
      this.#send(() => announcementOf(actor));
    } else if (event.type === '@xstate.event') {
      this.#sent.add(actor, event.event, event.sourceRef?.sessionId);
      // XState reports no snapshot of a step that throws.
      queueMicrotask(() => harmless(() => statusOf(actor) === 'error' && this.#step(actor, event.event)));
    } else if (event.type === '@xstate.microstep') {
      this.#transitions.set(actor, [...(this.#transitions.get(actor) ?? []), ...event._transitions.map(transitionId)]);
    } else if (event.type === '@xstate.snapshot') this.#step(actor, event.event);
  }

  #step(actor: Actor, event: { readonly type: string }): void {
    const { sessionId } = actor;
    if (!this.#actors.has(sessionId)) return;
    const transitions = isMachine(actor.logic) ? (this.#transitions.get(actor) ?? []) : undefined;
    this.#transitions.delete(actor);
    const sent = this.#sent.take(actor, event);
    const step = () => ({
      type: '@xstate.snapshot',
      sessionId,
      event: bounded(event),
      sourceId: sent?.sender,
      order: sent?.order,
      snapshot: snapshotOf(actor),
      transitions,
    });
    const isSent = this.#send(step);
    // An end that was skipped on an open connection is reported when the connection has caught up.
    if (statusOf(actor) !== 'active' && (isSent || (!this.#isOpen && this.#early === undefined)))
      this.#actors.delete(sessionId);
  }

  get #isOpen(): boolean {
    return this.#socket.readyState === WebSocket.OPEN;
  }

  /** @returns whether the message is on its way */
  #send(make: () => object): boolean {
    if (this.#early !== undefined && this.#earlyLength <= mostWaiting) {
      const text = JSON.stringify(make());
      this.#early.push(text);
      this.#earlyLength += text.length;
      return true;
    }
    if (this.#isCurrent && this.#socket.bufferedAmount > mostWaiting) {
      this.#isCurrent = false;
      this.#later(() => this.#catchUp());
    }
    if (this.#isCurrent) this.#socket.send(JSON.stringify(make()));
    else if (this.#isOpen || this.#early !== undefined) this.#skipped += 1;
    return this.#isCurrent;
  }

  #connect(): WebSocket {
    const socket = new WebSocket(this.#url);
    socket.onopen = () => this.#catchUp();
    // Some versions of Node fire only `error` when a connection is refused.
    socket.onclose = socket.onerror = () => {
      socket.onclose = socket.onerror = () => {};
      this.#early = undefined;
      this.#isCurrent = false;
      if (!this.#isStopped) this.#later(() => (this.#socket = this.#connect()));
    };
    return socket;
  }

  /** Sends what has waited, and then the state of every actor unless that told everything. */
  #catchUp(): void {
    if (this.#socket.bufferedAmount > 0) return this.#later(() => this.#catchUp());
    const isComplete = this.#early !== undefined && this.#skipped === 0;
    this.#socket.send(JSON.stringify({ type: '@waystate.reporter', dropped: this.#skipped }));
    for (const text of this.#early ?? []) this.#socket.send(text);
    this.#prune();
    for (const [sessionId, reference] of isComplete ? [] : this.#actors) {
      const actor = reference.deref();
      if (actor !== undefined) harmless(() => this.#socket.send(JSON.stringify(announcementOf(actor))));
      if (actor === undefined || statusOf(actor) !== 'active') this.#actors.delete(sessionId);
    }
    this.#early = undefined;
    this.#skipped = 0;
    this.#isCurrent = true;
  }

  /** Forgets the actors of whose end XState says nothing: those that were collected, or stopped before their start. */
  #prune(): void {
    for (const [sessionId, reference] of this.#actors) {
      const actor = reference.deref();
      const isGone = actor === undefined || (actor._processingStatus === 2 && statusOf(actor) === 'active');
      if (isGone) this.#actors.delete(sessionId);
    }
    this.#pruneAt = 2 * this.#actors.size + 1_000;
  }

  #later(act: () => void): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(act, retryMs);
    // A program must be able to end while no inspector is there.
    (this.#timer as { unref?: () => void }).unref?.();
  }
}

/** The text of each machine's outline, by its config. */
const outlines = new WeakMap<object, string>();

function announcementOf(actor: Actor): object {
  const { logic, id, sessionId, src } = actor;
  const kind = isMachine(logic) ? logic.id : src;
  const name = id === sessionId && typeof kind === 'string' ? `${kind} ${id}` : id;
  const isStarted = actor._processingStatus !== 0;
  const fields = { type: '@xstate.actor', sessionId, parentId: actor._parent?.sessionId, name, isStarted };
  const announcement = { ...fields, snapshot: snapshotOf(actor) };
  if (!isMachine(logic)) return announcement;
  const config = logic.config as object;
  const make = () => definitionOf(config, logic.implementations);
  const outline = outlines.get(config) ?? JSON.stringify({ id: logic.id, ...outlineOf(make) });
  outlines.set(config, outline);
  return { ...announcement, outline };
}

/** XState announces an actor before it has a snapshot. */
const fieldsOfSnapshot = (actor: Actor): Readonly<Record<string, unknown>> =>
  fieldsOf((actor as { readonly _snapshot?: unknown })._snapshot);

const statusOf = (actor: Actor): unknown => fieldsOfSnapshot(actor)['status'];

function snapshotOf(actor: Actor): object {
  const { status, value, context, output, error } = fieldsOfSnapshot(actor);
  return { status, value, ...(bounded({ context, output, error }) as object) };
}

/** A fault of the reporter must not become one of the actor that it reports. */
function harmless(act: () => unknown): void {
  try {
    act();
  } catch {
    // The next step of the actor is reported again.
  }
}
