/** One generation of a resource: the machines that it has from resource binding to its end, joined
 *  as in `stepResource`. Not here: the client and its bounds (resource.ts), rooms, other
 *  resources. @module */
import { stepDirectedPresence } from '../../machines/resource/directed-presence.ts';
import { stepPresence } from '../../machines/presence.ts';
import { dispatch, roomEvents, timers, welcomeOf } from '../../machines/resource/composition.ts';
import type { Cause, Host, OuterEffect, RoomWire } from '../../machines/resource/composition.ts';
import { expansions } from '../../machines/resource/expansions.ts';
import type { RoomOrder } from '../../machines/resource/expansions.ts';
import { stepRoute } from '../../machines/route.ts';
import { stepSession } from '../../machines/session.ts';
import { stepStream } from '../../machines/streams/stream.ts';
import type { TimerEvent } from '../../machines/engine/step.ts';
import { isOwing, stepVisit } from '../../machines/resource/visit.ts';
import type { VisitEvent } from '../../machines/resource/visit.ts';
import { wires } from '../../machines/wires.ts';
import type { Wire, Wiring } from '../../machines/wires.ts';
import { pathOf } from '../../machines/engine/states.ts';
import { stepperOf } from './check.ts';
import type { Substitutes } from './check.ts';
import { MachineTable } from './machine-table.ts';
import { answerEvents } from './stanzas.ts';
import type { Answer } from './stanzas.ts';
import { isShown, stateTagged } from './states.ts';

/** A deliberately wrong composition. */
export interface Variant {
  /** In place of `wires`. */
  readonly wiring?: Wiring;
  readonly drainRoute?: Wire;
  readonly closeRoute?: 'forgotten';
  readonly timer?: 'never' | 'kept';
  /** The event of a visit at which the client is told nothing. Of goodbyes, only one that it has not asked for. */
  readonly silentOn?: VisitEvent['type'];
  /** From whom stanzas are processed. */
  readonly processes?: 'available only';
  readonly self?: 'omitted';
  readonly directed?: 'forgotten' | 'doubled';
  readonly eligible?: 'available only' | 'draining too';
  /** Which goodbyes settle what a room owes. */
  readonly settles?: 'any goodbye' | 'the first of two';
  /** Whether a resource that is bound again knows what rooms still owe to its former session. */
  readonly former?: 'forgotten';
}

/** The numbers of the states of its machines. */
export interface Generation {
  readonly stream: number;
  readonly session: number;
  readonly presence: number;
  readonly route: number;
  /** The route is in the routing table. */
  readonly isRouted: boolean;
  /** The drain's timer runs. */
  readonly timer: boolean;
  /** By room. */
  readonly directed: readonly number[];
  /** By room; handed on to the next generation. */
  readonly visit: readonly number[];
  /** By room of this server: whether it keeps the resource among its occupants. */
  readonly occupies: readonly boolean[];
}

/** What a step puts out, in order. */
export interface Output {
  readonly what: 'self available' | 'self unavailable' | 'message' | 'welcome' | 'goodbye' | 'refusal' | 'error'
    | 'close' | 'told available' | 'told unavailable' | 'ping' | 'processed';
  readonly room?: number;
  /** `told unavailable`, because the resource is gone and not because the client says so. */
  readonly isByServer?: boolean;
}

/** Everything that the machines of a generation are told in this system: one object for each event. */
export const events = {
  streamEnded: { type: 'stream.ended' }, streamLost: { type: 'stream.lost' }, streamFailed: { type: 'stream.failed', condition: 'policy-violation' }, replaced: { type: 'route.replaced' }, stanza: { type: 'stanza.received' },
  available: { type: 'presence.available', priority: 0 }, negative: { type: 'presence.available', priority: -1 }, unavailable: { type: 'presence.unavailable' },
  ...roomEvents, check: { type: 'check.due' },
  acknowledging: { type: 'acks.enabled' }, resumable: { type: 'resumption.enabled' },
  timeout: timers.resumptionTimeout.event,
  claimed: { type: 'session.claimed' }, resumed: { type: 'session.resumed' },
} as const;

/** One step of one of its machines, as whoever watches the core sees it too. What a machine ignores is none, nor is what only it knows of. */
export interface Taken {
  readonly machine: 'stream' | 'session' | 'presence' | 'directed-presence' | 'visit' | 'route';
  readonly room?: number;
  readonly event: string;
  readonly to: unknown;
}

/** What somebody who follows a real run has seen, where the composed system leaves a choice or has none. */
export interface Surroundings {
  /** A visit stays in `left`, as in the core. Otherwise that expires at once, as in `stepResource`: only a room that
   *  ends visits by itself can tell the difference. */
  readonly keepsLeft?: boolean;
  /** Whether somebody who is told of the resource is a room, as far as the server can know. */
  readonly isRoom?: (room: number) => boolean;
  /** A room has been told something: it may answer at once. */
  readonly told?: (room: number) => void;
  /** The route has changed in the midst of a cascade, where a decision about a message may find it. */
  readonly rerouted?: () => void;
  /** Whether the client has something to acknowledge when the server stops. */
  readonly isAckOwed?: () => boolean;
}

/** The end of a drain, as the route's machine is told of it. */
export const expiry: TimerEvent = timers.drainTimeout.event;

/** Each event that a table of wires or expansions has, after the name of its machine. */
function targetsIn(table: object): readonly string[] {
  if ('perform' in table) return [];
  if (!('to' in table)) return Object.values(table).flatMap(targetsIn);
  const { to, event, after = {} } = table as Extract<RoomOrder, { to: 'visit' }>;
  return [event, ...Object.values(after)].map((each) => `${to} ${each?.type}`);
}
const wired: ReadonlySet<string> = new Set(targetsIn([wires, expansions]));

/** Whether a machine gets an event from another machine of the resource. */
export const isWired = (machine: string, type: string): boolean => wired.has(`${machine} ${type}`);

const negotiation = [{ type: 'header.received', secure: true }, { type: 'auth.requested', mechanism: 'PLAIN', permitted: true }, { type: 'sasl.succeeded' }, { type: 'header.received', secure: true }, { type: 'bind.requested' }, { type: 'bind.succeeded' }] as const;

type EventsOf<T> = T extends MachineTable<infer M> ? Parameters<MachineTable<M>['step']>[1] : never;

/** The tables of the machines that a generation has; real ones, but for what stands in for them. */
export function tablesOf(substitutes?: Substitutes) {
  return {
    stream: new MachineTable(stepperOf(substitutes, 'stream', stepStream)), session: new MachineTable(stepperOf(substitutes, 'session', stepSession)),
    presence: new MachineTable(stepperOf(substitutes, 'presence', stepPresence)), directed: new MachineTable(stepperOf(substitutes, 'directed-presence', stepDirectedPresence)),
    visit: new MachineTable(stepperOf(substitutes, 'visit', stepVisit)), route: new MachineTable(stepperOf(substitutes, 'route', stepRoute)),
  };
}
export type Tables = ReturnType<typeof tablesOf>;

/** What the client reads of each event whose stanza is passed on. */
const readAs: Readonly<Partial<Record<string, Output['what']>>> = {
  'room.entered': 'welcome',
  'room.left': 'goodbye',
  'room.refused': 'refusal',
};

/** Steps generations. Each call works on {@link at}, and appends to {@link outputs}. */
export class Generations implements Host<number> {
  readonly tables: Tables;
  readonly #variant: Variant;
  readonly #rooms: { readonly remote: number; readonly all: number };
  /** The last step of a stream's negotiation. */
  readonly #binding: Pick<ReturnType<Tables['stream']['step']>, 'next' | 'effects'>;
  readonly #surroundings: Surroundings;
  /** Whether the resource was available before the last event of its presence. */
  #wasAvailable = false;
  at!: { -readonly [K in keyof Generation]: Generation[K] extends readonly (infer T)[] ? T[] : Generation[K] };
  outputs: Output[] = [];
  taken: Taken[] = [];

  constructor(rooms: { readonly remote: number; readonly local: number }, variant: Variant, tables: Tables = tablesOf(), surroundings: Surroundings = {}) {
    this.#surroundings = surroundings;
    this.tables = tables;
    this.#variant = variant;
    this.#rooms = { remote: rooms.remote, all: rooms.remote + rooms.local };
    this.#binding = negotiation.reduce<ReturnType<Tables['stream']['step']>>(
      ({ next }, event) => tables.stream.step(next, event),
      { next: 0, effects: [], ignored: false },
    );
  }

  get wiring(): Wiring {
    return this.#variant.wiring ?? wires;
  }

  /** A resource that has just been bound; the way there is the same for all.
   *  @param former the generation that had the full JID before, if there was one */
  bind(former?: Generation): Generation {
    const { all } = this.#rooms;
    const directed = Array.from({ length: all }, () => 0);
    const visit = former === undefined || this.#variant.former === 'forgotten' ? directed : former.visit.map((state) => this.tables.visit.step(state, events.rebound).next);
    const { at, outputs, taken } = this;
    const { next: stream, effects } = this.#binding;
    const occupies = former?.occupies ?? directed.map(() => false);
    this.begin({ stream, session: 0, presence: 0, route: 0, isRouted: true, timer: false, directed, visit, occupies });
    dispatch(this, { to: 'stream', event: negotiation[5] }, effects);
    const bound = this.at;
    // A proof binds in the midst of a step.
    Object.assign(this, { at, outputs, taken });
    return bound;
  }

  /** Begins a step. */
  begin(from: Generation): void {
    this.at = { ...from, directed: [...from.directed], visit: [...from.visit], occupies: [...from.occupies] };
    this.outputs = [];
    this.taken = [];
  }

  stream(event: EventsOf<Tables['stream']>): void {
    const { next, effects, ignored } = this.tables.stream.step(this.at.stream, event);
    this.at.stream = next;
    if (!ignored) this.note({ machine: 'stream', event: event.type }, this.tables.stream, next);
    dispatch(this, { to: 'stream', event }, effects);
  }

  /** Whether the stream hands on a stanza that has come.
   *  @param isPresence it is presence to nobody in particular */
  processes(isPresence: boolean): boolean {
    const { next, effects } = this.tables.stream.step(this.at.stream, events.stanza);
    this.at.stream = next;
    const processes = effects.some(({ type }) => type === 'processStanza') && (this.#variant.processes !== 'available only' || isPresence || this.isAvailable());
    if (processes) this.outputs.push({ what: 'processed' });
    return processes;
  }

  presence(event: EventsOf<Tables['presence']>): void {
    this.#wasAvailable = this.isAvailable();
    const { next, effects, ignored } = this.tables.presence.step(this.at.presence, event);
    this.at.presence = next;
    if (!ignored) this.note({ machine: 'presence', event: event.type }, this.tables.presence, next);
    dispatch(this, { to: 'presence', event }, effects);
  }

  /** What the resource tells a room, or what becomes of the resource. */
  directed(room: number, event: EventsOf<Tables['directed']>): void {
    const { next, effects } = this.tables.directed.step(this.at.directed[room] ?? 0, event);
    if (this.#variant.directed !== 'doubled' || event !== events.gone) this.at.directed[room] = next;
    if (effects.length > 0) this.note({ machine: 'directed-presence', room, event: event.type }, this.tables.directed, next);
    dispatch(this, { to: 'directed', event, room }, effects);
  }

  /** A room of this server answers at once. */
  #answerAtOnce(room: number, isAvailable: boolean): void {
    if (!isAvailable && this.at.occupies[room] !== true) return;
    this.at.occupies[room] = isAvailable;
    this.hear(room, isAvailable ? 'welcome' : 'goodbye');
  }

  /** What comes back from a room. */
  hear(room: number, answer: Answer): void {
    this.visit(room, answer === 'welcome' ? this.#welcomeOf(room) : answerEvents[answer]);
    const { settles } = this.#variant;
    if (answer !== 'goodbye' || settles === undefined) return;
    const times = settles === 'the first of two' ? this.#rooms.all : Number(this.isOwing(room));
    for (let each = 0; each < times; each += 1) this.carry(wires.visit.settleAnswer);
  }

  #welcomeOf(room: number): VisitEvent {
    const session = stateTagged('session', this.isIn('session', this.at.session, 'ended') ? 'ended' : 'connected');
    return welcomeOf(session, this.isIn('directed', this.at.directed[room] ?? 0, 'told'));
  }

  /** Whether the state of a machine has one of some tags. */
  isIn(machine: keyof Tables, number: number, ...tags: readonly string[]): boolean {
    return tags.some((tag) => this.tables[machine].state(number).tags.has(tag));
  }

  /** Whether a room owes a goodbye to any session of the full JID. */
  isOwing(room: number): boolean {
    return isOwing(this.tables.visit.state(this.at.visit[room] ?? 0));
  }

  /** What the resource knows of a room changes. */
  visit(room: number, event: EventsOf<Tables['visit']>): void {
    const table = this.tables.visit;
    const { next, effects, ignored } = table.step(this.at.visit[room] ?? 0, event);
    const isOver = this.#surroundings.keepsLeft !== true && table.state(next).hasTag('left');
    this.at.visit[room] = isOver ? table.step(next, events.expired).next : next;
    if (!ignored) this.note({ machine: 'visit', room, event: event.type }, table, next);
    dispatch(this, { to: 'visit', event, room }, effects);
  }

  /** Keeps a step for whoever follows a real run. */
  note(taken: Omit<Taken, 'to'>, table: { state(number: number): { readonly value: unknown } }, next: number): void {
    this.taken.push({ ...taken, to: table.state(next).value });
  }

  /** The stream that has claimed the session gets it. */
  resume(): void {
    this.at.stream = this.#binding.next;
    this.session(events.resumed);
  }

  /** Lets the drain time out. */
  expire(): void {
    this.at.timer = false;
    this.route(expiry);
  }

  isAvailable(): boolean {
    return isShown(pathOf(this.tables.presence.state(this.at.presence).value));
  }

  put(what: Output['what'], room?: number): void {
    if (this.at.isRouted) this.outputs.push(room === undefined ? { what } : { what, room });
  }

  /** Hands an event to the machine that it is for. */
  carry({ to, event }: Wire): void {
    if (to === 'stream') return this.stream(event);
    if (to === 'presence') return this.presence(event);
    if (to === 'route') return this.route(event);
    this.session(event);
  }

  session(event: EventsOf<Tables['session']>): void {
    const { next, effects, ignored } = this.tables.session.step(this.at.session, event);
    this.at.session = next;
    if (!ignored) this.note({ machine: 'session', event: event.type }, this.tables.session, next);
    dispatch(this, { to: 'session', event }, effects);
  }

  route(event: EventsOf<Tables['route']>): void {
    if (!this.at.isRouted) return;
    const { next, effects, ignored } = this.tables.route.step(this.at.route, event);
    this.at.route = next;
    if (!ignored) this.note({ machine: 'route', event: event.type }, this.tables.route, next);
    this.#surroundings.rerouted?.();
    dispatch(this, { to: 'route', event }, effects);
  }

  /** Follows a wire of the composition, unless the variant has cut or moved it. */
  send(wire: Wire | RoomWire<number>, effect: string): void {
    const { directed, closeRoute, drainRoute } = this.#variant;
    if (effect === 'endDirected' && directed === 'forgotten' && !this.#wasAvailable) return;
    if (effect === 'closeRoute' && wire.to === 'route' && closeRoute === 'forgotten') return;
    if (wire.to === 'directed') this.directed(wire.room, wire.event);
    else if (wire.to !== 'visit') this.carry((effect === 'drainRoute' && drainRoute) || wire);
    else this.visit(wire.room, wire.event);
  }

  perform(effect: OuterEffect<number>, { event }: Cause<number>): void {
    const { type } = effect;
    const { self, timer } = this.#variant;
    if (type === 'echoAvailable') this.put('self available');
    else if (type === 'routePresence' || type === 'sendUnavailable') {
      const { room } = effect;
      const isAvailable = type === 'routePresence' && event === events.told;
      const what = isAvailable ? 'told available' : 'told unavailable';
      this.outputs.push({ what, room, ...(type === 'sendUnavailable' && { isByServer: true }) });
      if (room >= this.#rooms.remote) this.#answerAtOnce(room, isAvailable);
      this.#surroundings.told?.(room);
    } else if (type === 'echoUnavailable' && self !== 'omitted') this.put('self unavailable');
    else if (type === 'speakForRoom' && !this.#isSilent(event, effect.room)) this.put('goodbye', effect.room);
    else if (type === 'deliverAnswer' && !this.#isSilent(event, effect.room))
      this.put(readAs[event.type] ?? 'error', effect.room);
    else if (type === 'startTimer' && effect.timer === 'drainTimeout' && timer !== 'never') this.at.timer = true;
    else if (type === 'cancelTimer' && effect.timer === 'drainTimeout') this.at.timer &&= timer === 'kept';
    else if (type === 'closeRoute') this.at.isRouted = false;
  }

  #isSilent({ type }: Cause<number>['event'], room: number): boolean {
    if (type !== this.#variant.silentOn) return false;
    return type !== 'room.left' || this.isIn('directed', this.at.directed[room] ?? 0, 'told');
  }

  performInner(effect: string, { room = 0 }: Cause<number>): void {
    if (effect === 'closeStream') this.outputs.push({ what: 'close' });
    else if (effect === 'sendStreamError') this.outputs.push({ what: 'error' });
    else if (effect === 'sendPing') this.outputs.push({ what: 'ping', room });
    else if (effect === 'awaitAck' && this.#surroundings.isAckOwed?.() === true) this.carry(wires.visit.oweAnswer);
  }

  rooms(): Iterable<number> {
    return this.at.visit.keys();
  }

  roomAt(room: number): number | undefined {
    return this.#surroundings.isRoom?.(room) === false ? undefined : room;
  }

  openRoute(): void {
    if (!this.at.isRouted) Object.assign(this.at, { route: 0, isRouted: true });
  }
}
