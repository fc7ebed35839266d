/** One resource of which nothing is known, and everything that can happen to it: its client, the rooms that it is in,
 *  other rooms in any number, failures, and whoever takes its name. The machines are joined by the code that joins them
 *  for the explorer (checker/generation.ts). What it comes to is given as formulas. Not here: what must hold of it
 *  (theorems.ts). @module */
import type { Cause as Trigger, OuterEffect } from '../../machines/resource/composition.ts';
import { wires } from '../../machines/wires.ts';
import type { Substitutes } from '../checker/check.ts';
import { Generations, events, expiry, isWired } from '../checker/generation.ts';
import type { Generation, Tables, Variant } from '../checker/generation.ts';
import { entryOf } from '../checker/machines/alone.ts';
import { isAvailable, isTagged, timerEvent } from '../checker/states.ts';
import { Choices } from './choices.ts';
import type { Taken } from './choices.ts';
import { variablesIn } from './events.ts';
import type { AnyEvent } from './events.ts';
import { Formula, mapValues, plus, textOf } from './formula.ts';
import type { Value } from './formula.ts';
import { FormulaTable } from './formula-table.ts';
import { partly } from './partly.ts';

/** Why something happens, as far as a theorem asks. */
export const causes = ['stanza', 'lost', 'replaced', 'suspension', 'deadline', 'welcome', 'goodbye', 'other'] as const;
export type Cause = (typeof causes)[number];

/** What a theorem can ask of a step's output. */
export const sayings = ['welcome', 'goodbye', 'refusal', 'unavailable', 'processed', 'redistributed'] as const;

/** Which room is looked at. */
export type Room = 'none' | 'remote' | 'local';

/** One thing that can happen. */
type Happening = readonly [label: string, cause: Cause, happen: () => void];

/** One way in which it can go. */
export interface Way {
  readonly label: string;
  readonly cause: Cause;
  /** When it goes so. */
  readonly conditions: readonly string[];
  /** By variable, its value afterwards; what isn't there is as before. */
  readonly next: Readonly<Record<string, string>>;
  readonly taken: readonly Taken[];
  readonly said: readonly string[];
  /** False when the formulas don't say all that happens: such a way must be impossible. */
  readonly isFollowed: boolean;
}

/** What is remembered beside the machines' states, with its value when a resource is bound. */
const ofSession = {
  /** How many other rooms owe a goodbye. */
  others: 0,
  /** The last that the client has read of its place in the room is a welcome. */
  believes: false,
  /** That of the client's last available presence. */
  priority: 0,
  /** The client has asked to acknowledge stanzas. */
  acknowledges: false,
};
const remembered = {
  ...ofSession,
  /** The route is in the routing table. */
  routed: true,
  /** The timer of the drain runs. */
  timer: false,
  /** A room of this server has the resource among its occupants. */
  inside: false,
  /** The visit has got an event for each presence that went to the room, and for each new binding. */
  informed: true,
};
type Remembered = keyof typeof remembered;

const sorts = mapValues<unknown, 'Int' | 'Bool'>(remembered, (first) => (typeof first === 'number' ? 'Int' : 'Bool'));
const anything = mapValues(sorts, (sort, name) => new Formula(name, sort)) as Readonly<Record<Remembered, Value>>;

/** In words, by type; other events are called by their type. */
const words: Readonly<Partial<Record<string, string>>> = {
  'presence.available': 'available presence with any priority',
  'presence.unavailable': 'unavailable presence',
  'presence.invisible': 'a request to be invisible',
  'presence.visible': 'a request to be visible',
};
const streamless = ['detached', 'returning'];

/** When an event of the session can come from outside, and what it means. */
const ofSessionEvents: readonly (readonly [type: string, label: string, cause: Cause, states: readonly string[]])[] = [
  ['session.suspended', 'the server stops, and the client will come back', 'suspension', ['resumable']],
  ['session.claimed', 'another stream asks for the session', 'other', ['resumable', ...streamless]],
  ['stream.lost', 'the stream that asked for the session is lost', 'other', ['returning']],
  [events.timeout.type, 'the time to come back is over', 'lost', ['detached']],
  ['session.abandoned', 'nobody will come for the session', 'lost', streamless],
];

/** The events that an act of its own stands for below. Any other that no wire carries may come at any time. */
const placed: ReadonlySet<string> = new Set([
  ...ofSessionEvents.map(([type]) => `session ${type}`),
  ...[events.acknowledging, events.resumable, events.resumed].map(({ type }) => `session ${type}`),
  ...[events.replaced.type, expiry.type, 'route.displaced'].map((type) => `route ${type}`),
  ...[events.entered.type, events.rebound.type, 'room.left', 'room.refused'].map((type) => `visit ${type}`),
]);

/** A resource and its surroundings. */
export class AnyResource extends Generations {
  readonly #choices: Choices;
  readonly #tables: readonly FormulaTable<never>[];
  readonly #known: readonly number[];
  readonly #room: Room;
  readonly #isPresenceRead: boolean;
  #memory: Record<Remembered, Value>;
  #isRedistributed = false;
  /** The last event of presence has ended the directed presence. */
  #isGone = false;
  /** Whether the formulas say all that has happened. */
  #isFollowed = true;

  /** @param invariant what is known of the resource before anything happens
   *  @param room the one that is looked at: one of this server answers at once; without it, every room is one of the
   *  others */
  constructor(invariant: string, room: Room, variant: Variant = {}, substitutes?: Substitutes) {
    const choices = new Choices(partly(invariant));
    const table = (name: string): FormulaTable<never> => new FormulaTable<never>(entryOf(name, substitutes), choices);
    const tables = {
      stream: table('stream'),
      session: table('session'),
      presence: table('presence'),
      directed: table('directed-presence'),
      visit: table('visit'),
      route: table('route'),
    };
    super(
      { remote: room === 'remote' ? 1 : 0, local: room === 'local' ? 1 : 0 },
      variant,
      tables as unknown as Tables,
      { keepsLeft: true },
    );
    this.#choices = choices;
    this.#isPresenceRead = variant.processes !== undefined || variant.directed !== undefined;
    this.#room = room;
    this.#tables = Object.values(tables);
    this.#known = this.#tables.map(({ known }) => known);
    this.#memory = { ...anything };
  }

  /** Every variable with its sort. */
  get variables(): Readonly<Record<string, string>> {
    return Object.assign({}, ...this.#tables.map(({ variables }) => variables), sorts) as Record<string, string>;
  }

  /** What events bring along, with its sort. */
  get inputs(): Readonly<Record<string, string>> {
    const ofOthers = { 'others.goodbyes': 'Int', 'others.earlier': 'Int', 'others.any': 'Int' };
    return { ...variablesIn(this.#tables.flatMap((table) => table.events)), ...ofOthers };
  }

  /** By machine, the names of its states. */
  get states(): Readonly<Record<string, readonly string[]>> {
    return Object.fromEntries(this.#tables.map(({ name, stateNames }) => [name, stateNames]));
  }

  /** The values of all variables once a resource is bound for the first time. */
  first(): Readonly<Record<string, string>> {
    const [way] = [
      ...this.#choices.everyWay(() => {
        this.#start();
        this.#memory = { ...remembered };
        this.#become(this.bind());
        return this.#now();
      }),
    ];
    return way?.result ?? {};
  }

  /** Everything that can happen, in every way. */
  *ways(): Generator<Way> {
    for (const [label, cause, happen] of [...(this.#room === 'none' ? [] : this.#ofRoom()), ...this.#ofAny()]) {
      const ways = this.#choices.everyWay(() => {
        this.#start();
        happen();
        this.#readAlong();
        this.#isFollowed &&= this.#endsPresenceWithSession();
        const said: string[] = this.outputs.map(({ what }) => what.replace('self ', ''));
        if (this.#isRedistributed) said.push('redistributed');
        const next = Object.fromEntries(Object.entries(this.#now()).filter(([name, value]) => name !== value));
        return { next, said, isFollowed: this.#isFollowed };
      });
      for (const { result, ...way } of ways) yield { label, cause, ...way, ...result };
    }
  }

  /** What happens whether or not a room is looked at. */
  #ofAny(): readonly Happening[] {
    // By a join, or because the room shows the resource in: also while the stream is lost.
    const owe = this.#whileLasting(() => this.#other(1));
    const stall = this.#onlyIn('stream', ['bound'], () => this.stream({ type: 'reader.stuck' }));
    const settleNothing = (): void => {
      this.#choices.assume(new Formula('(= route.owed 0)'));
      this.carry(wires.visit.settleAnswer);
    };
    const acknowledge = (): void => {
      if (this.isIn('session', this.at.session, 'connected')) this.#memory.acknowledges = true;
      this.session(events.acknowledging);
    };
    return [
      ...this.#further('presence'),
      ...this.#further('session'),
      ...this.#further('route'),
      ...ofSessionEvents.flatMap(([type, label, cause, states]) =>
        this.#eventsOf('session', type).map((event): Happening => [
          label,
          cause,
          this.#onlyIn('session', states, () => this.session(event)),
        ]),
      ),
      this.#stanza('a request to acknowledge stanzas', acknowledge),
      this.#stanza('a request to be able to resume', () => this.session(events.resumable)),
      this.#stanza('anything else', () => {}),
      ['the client closes its stream', 'other', () => this.stream(events.streamEnded)],
      ['the connection is lost', 'lost', () => this.stream(events.streamLost)],
      ['the client does not read', 'lost', stall],
      ['the server ends the stream', 'other', () => this.stream(events.streamFailed)],
      ['another client takes the place of this one', 'replaced', () => this.#replace()],
      ['the time to close is over', 'other', () => this.stream(timerEvent('stream', 'closeTimeout'))],
      ['another stream gets the session', 'other', this.#onlyIn('session', ['returning'], () => this.resume())],
      ['the drain times out', 'deadline', () => this.expire()],
      ['more routes drain than may', 'deadline', () => this.route({ type: 'route.displaced' })],
      ['another room comes to owe a goodbye', 'other', owe],
      ['another room says goodbye', 'other', () => this.#other(-1)],
      ['an answer comes while none is owed', 'other', settleNothing],
      ['the full JID is bound anew', 'replaced', () => this.#rebind()],
    ];
  }

  /** What happens between the resource and the room that is looked at. The room may say anything at any time. */
  #ofRoom(): readonly Happening[] {
    const refusals = this.#eventsOf('visit', 'room.refused');
    return [
      this.#stanza('available presence to the room', () => this.directed(0, events.told)),
      this.#stanza('unavailable presence to the room', () => this.directed(0, events.untold)),
      ['the room shows the resource in', 'welcome', () => this.hear(0, 'welcome')],
      ['the room says goodbye', 'goodbye', () => this.hear(0, 'goodbye')],
      ...refusals.map((event): Happening => ['presence comes back as an error', 'goodbye', () => this.visit(0, event)]),
      ...this.#further('visit'),
    ];
  }

  /** The events of a machine that neither a wire nor another act brings. A timer may go off whenever it runs. */
  #further(machine: 'session' | 'presence' | 'route' | 'visit'): readonly Happening[] {
    return this.#tableOf(machine)
      .events.filter(({ type }) => !placed.has(`${machine} ${type}`) && !isWired(machine, type))
      .map((event) => {
        const send = (): void => (machine === 'visit' ? this.visit(0, event as never) : this[machine](event as never));
        const stanza = words[event.type];
        const act = machine === 'presence' ? this.#whileLasting(send) : send;
        if (stanza === undefined) return [`the ${machine} gets ${event.type}`, 'other', act];
        return this.#stanza(stanza, send, event.type.endsWith('available'));
      });
  }

  #eventsOf(machine: keyof Tables, type: string): readonly never[] {
    return this.#tableOf(machine).events.filter((event) => event.type === type) as never[];
  }

  #stanza(label: string, act: () => void, isPresence = false): Happening {
    return [`the client sends ${label}`, 'stanza', () => void (this.processes(isPresence) && act())];
  }

  /** A new binding follows, and the formulas have one only after a session has ended. */
  #replace(): void {
    this.route(events.replaced);
    this.#isFollowed &&= this.isIn('session', this.at.session, 'ended');
  }

  #rebind(): void {
    this.#choices.assume(this.isIn('session', this.at.session, 'ended'));
    this.#become(this.bind(this.at));
    Object.assign(this.#memory, ofSession);
    if (!this.#choices.taken.some(({ event }) => event === events.rebound.type)) this.#memory.informed = false;
  }

  override expire(): void {
    this.#choices.assume(this.#memory.timer);
    super.expire();
  }

  /** Only some wrong servers act upon it. */
  override isAvailable(): boolean {
    const table = this.#tableOf('presence');
    return this.#isPresenceRead && table.isAmong(this.at.presence, table.stateNames.filter(isAvailable));
  }

  override isIn(machine: keyof Tables, number: number, ...tags: readonly string[]): boolean {
    const table = this.#tableOf(machine);
    return table.isAmong(
      number,
      table.stateNames.filter((path) => isTagged(table.name, path, ...tags)),
    );
  }

  override isOwing(room: number): boolean {
    const { 'visit.visits': visits, 'visit.former': former } = this.#tableOf('visit').read(this.at.visit[room] ?? 0);
    return this.#choices.decide(new Formula(`(> (+ ${visits} ${former}) 0)`));
  }

  /** Nobody follows: to name a state would mean to look at each. */
  override note(): void {}

  override presence(event: Parameters<Generations['presence']>[0]): void {
    if (event.type === 'presence.available') this.#memory.priority = (event as AnyEvent)['priority'] ?? 0;
    this.#isGone = false;
    super.presence(event);
    if (this.#isGone as boolean) this.#othersAtOnce();
  }

  override session(event: Parameters<Generations['session']>[0]): void {
    super.session(this.#withAnyFields('session', event));
  }

  override route(event: Parameters<Generations['route']>[0]): void {
    super.route(this.#withAnyFields('route', event));
  }

  /** A wire carries its event as it is. One from outside may have any of the fields that its machine reads. */
  #withAnyFields<Event extends { readonly type: string }>(machine: 'session' | 'route', event: Event): Event {
    const all: readonly Event[] = this.#eventsOf(machine, event.type);
    if (isWired(machine, event.type) || all.includes(event)) return event;
    return all.find((each) => each === all.at(-1) || this.#choices.decide()) ?? event;
  }

  override perform(effect: OuterEffect<number>, trigger: Trigger<number>): void {
    this.#isRedistributed ||= effect.type === 'redistributeQueue';
    this.#isGone ||= effect.type === 'endDirected';
    super.perform(effect, trigger);
  }

  /** Takes down what the client has read in this step, and whether the visit knows what the room was told. */
  #readAlong(): void {
    for (const { what } of this.outputs)
      if (what === 'welcome' || what === 'goodbye') this.#memory.believes = what === 'welcome';
    const told = this.outputs.flatMap(({ what }) =>
      what.startsWith('told ') ? what.replace('told ', 'directed.') : [],
    );
    const known = this.#choices.taken.flatMap(({ machine, event }) =>
      machine === 'visit' && event.startsWith('directed.') ? event : [],
    );
    if (told.join() !== known.join()) this.#memory.informed = false;
  }

  /** Another room comes to owe a goodbye, or says it. That it orders exactly this is what the proof shows of the room
   *  that it looks at. */
  #other(more: 1 | -1): void {
    const { others } = this.#memory;
    if (more === -1) this.#choices.assume(new Formula(`(> ${textOf(others)} 0)`));
    this.#memory.others = plus(others, more);
    this.carry(wires.visit[more === 1 ? 'oweAnswer' : 'settleAnswer']);
  }

  /** The resource is gone, and any number of other rooms of this server say goodbye at once. The route takes any one of
   *  these goodbyes. If that counts down by one, all do; otherwise the count may be anything afterwards. */
  #othersAtOnce(): void {
    const others = textOf(this.#memory.others);
    if (this.#choices.decide(new Formula('(= others.goodbyes 0)'))) return;
    this.#choices.assume(new Formula(`(and (< (- 1) others.earlier others.goodbyes) (<= others.goodbyes ${others}))`));
    this.#memory.others = new Formula(`(- ${others} others.goodbyes)`, 'Int');
    if (!(this.at.isRouted as boolean)) return;
    const table = this.#tableOf('route');
    const owed = table.read(this.at.route)['route.owed'];
    const from = table.with(this.at.route, 'owed', new Formula(`(- ${owed} others.earlier)`, 'Int'));
    const { next, effects } = table.step(from, wires.visit.settleAnswer.event as never);
    const [before, { 'route.owed': after, ...rest }] = [table.read(from), table.read(next)];
    this.#isFollowed &&= effects.length === 0 && Object.entries(rest).every(([name, value]) => before[name] === value);
    const count = `(ite (= ${after} (- ${owed} others.earlier 1)) (- ${owed} others.goodbyes) others.any)`;
    this.at.route = table.with(next, 'owed', new Formula(count, 'Int'));
  }

  /** Begins a way: nothing is known. */
  #start(): void {
    this.#tables.forEach((table, index) => table.forget(this.#known[index] ?? 1));
    this.#memory = { ...anything };
    this.#isRedistributed = false;
    this.#isFollowed = true;
    const [stream = 0, session = 0, presence = 0, directed = 0, visit = 0, route = 0] = this.#tables.map((table) =>
      table.any(),
    );
    this.outputs = [];
    this.at = Object.defineProperties(
      { stream, session, presence, route, ...this.#rooms(directed, visit) },
      { isRouted: this.#bit('routed'), timer: this.#bit('timer') },
    ) as unknown as AnyResource['at'];
  }

  #rooms(directed: number, visit: number): Pick<AnyResource['at'], 'directed' | 'visit' | 'occupies'> {
    if (this.#room === 'none') return { directed: [], visit: [], occupies: [] };
    return { directed: [directed], visit: [visit], occupies: Object.defineProperty([], 0, this.#bit('inside')) };
  }

  /** Something that is true or false, found out when it is asked for. */
  #bit(name: Remembered): PropertyDescriptor {
    return {
      enumerable: true,
      configurable: true,
      get: () => {
        const value = this.#memory[name];
        if (!(value instanceof Formula)) return value;
        // It is the one from before the step, unless something was worked out since.
        return (this.#memory[name] =
          value.text === name
            ? this.#choices.among(name, [['true'], ['false']]).set === 0
            : this.#choices.decide(value));
      },
      set: (value: boolean) => {
        this.#memory[name] = value;
      },
    };
  }

  #become({ stream, session, presence, route, directed, visit, isRouted, timer }: Generation): void {
    Object.assign(this.at, { stream, session, presence, route, directed, visit, isRouted, timer });
  }

  /** The values of all variables. */
  #now(): Readonly<Record<string, string>> {
    const {
      stream,
      session,
      presence,
      directed: [directed],
      visit: [visit],
      route,
    } = this.at;
    const numbers = [stream, session, presence, directed, visit, route];
    return Object.assign(
      {},
      ...this.#tables.map((table, index) => (numbers[index] === undefined ? {} : table.read(numbers[index]))),
      mapValues(this.#memory, textOf),
    ) as Record<string, string>;
  }

  /** An act that is possible only until the session ends. */
  #whileLasting(act: () => void): () => void {
    return () => (this.isIn('session', this.at.session, 'ended') ? this.#choices.assume(false) : act());
  }

  /** Presence gets no events after its session. That is right if a step that ends the session leaves it in a final
   *  state, which takes none. */
  #endsPresenceWithSession(): boolean {
    const table = this.#tableOf('presence');
    const isEnd = ({ machine, to }: Taken): boolean =>
      machine === 'session' && to !== undefined && isTagged(machine, to, 'ended');
    return !this.#choices.taken.some(isEnd) || table.isAmong(this.at.presence, table.finals);
  }

  /** An act that is possible only while a machine is in one of some states. */
  #onlyIn(machine: 'stream' | 'session', states: readonly string[], act: () => void): () => void {
    return () => (this.isIn(machine, this.at[machine], ...states) ? act() : this.#choices.assume(false));
  }

  #tableOf(machine: keyof Tables): FormulaTable<never> {
    return this.tables[machine] as unknown as FormulaTable<never>;
  }
}
