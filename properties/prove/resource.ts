/** One resource of which nothing is known, and everything that can happen to it: its client, the rooms that it is in,
 *  other rooms in any number, failures, and whoever takes its name. The machines are joined by the code that joins them
 *  for the explorer (checker/generation.ts). What it comes to is given as formulas. Not here: what must hold of it
 *  (theorems.ts). @module */
import { wires } from '../../machines/wires.ts';
import type { Substitutes } from '../checker/check.ts';
import { Generations, events } from '../checker/generation.ts';
import type { Generation, Output, Tables, Variant } from '../checker/generation.ts';
import { entryOf } from '../checker/machines/alone.ts';
import type { Answer } from '../checker/stanzas.ts';
import { availableStates } from '../checker/view.ts';
import { Choices } from './choices.ts';
import { Formula, all, choice, mapValues, not, plus, textOf } from './formula.ts';
import type { Value } from './formula.ts';
import { FormulaTable } from './formula-table.ts';
import { constantsOf, partly } from './partly.ts';

/** Why something happens, as far as a theorem asks. */
export type Cause = 'stanza' | 'lost' | 'replaced' | 'deadline' | 'goodbye' | 'other';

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
  readonly outputs: readonly Output[];
  /** False when the formulas don't say all that happens: such a way must be impossible. */
  readonly isFollowed: boolean;
}

/** What is remembered beside the machines' states: whether the route is in the routing table and its timer runs; what
 *  other rooms owe; and, of one room, as anybody would count who reads along: the visits that this session and former
 *  ones have begun and not heard the end of, whether the room has been told last that the resource is there, and
 *  whether the room has it among its occupants. */
const remembered = {
  routed: 'Bool',
  timer: 'Bool',
  others: 'Int',
  visits: 'Int',
  formerly: 'Int',
  there: 'Bool',
  inside: 'Bool',
} as const;
type Remembered = keyof typeof remembered;

const anything = (): Record<Remembered, Value> =>
  Object.fromEntries(Object.keys(remembered).map((name) => [name, new Formula(name)])) as Record<Remembered, Value>;

/** A resource and its surroundings. */
export class AnyResource extends Generations {
  readonly #choices: Choices;
  readonly #tables: readonly FormulaTable<never>[];
  readonly #known: readonly number[];
  /** What the invariant fixes; guards about that have only one way. */
  readonly #constants: ReadonlyMap<string, Value>;
  readonly #room: Room;
  readonly #isPresenceRead: boolean;
  #memory: Record<Remembered, Value>;
  #counted = 0;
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
    this.#constants = constantsOf(invariant);
    this.#room = room;
    this.#tables = Object.values(tables);
    this.#known = this.#tables.map(({ known }) => known);
    this.#memory = anything();
  }

  /** Every variable with its sort. */
  get variables(): Readonly<Record<string, string>> {
    return Object.assign({}, ...this.#tables.map(({ variables }) => variables), remembered) as Record<string, string>;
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
        this.#become(this.bind());
        Object.assign(this.#memory, { others: 0, visits: 0, formerly: 0, there: false, inside: false });
        return this.#now();
      }),
    ];
    return way?.result ?? {};
  }

  /** Everything that can happen, in every way. */
  *ways(): Generator<Way> {
    for (const [label, cause, happen] of [...this.#ofAny(), ...(this.#room === 'none' ? [] : this.#ofRoom())]) {
      const ways = this.#choices.everyWay(() => {
        this.#start();
        happen();
        this.#count();
        const next = Object.fromEntries(Object.entries(this.#now()).filter(([name, value]) => name !== value));
        return { next, outputs: this.outputs, isFollowed: this.#isFollowed };
      });
      for (const { conditions, result } of ways) yield { label, cause, conditions, ...result };
    }
  }

  /** What happens whether or not a room is looked at. */
  #ofAny(): readonly Happening[] {
    const session = (event: Parameters<AnyResource['session']>[0], ...states: readonly string[]): (() => void) =>
      this.#onlyIn('session', states, () => this.session(event));
    const streamless = ['detached', 'returning'];
    // By a join, or because the room shows the resource in: also while the stream is lost.
    const owe = this.#onlyIn('session', ['connected', 'resumable', ...streamless], () => this.#other(1));
    const stall = this.#onlyIn('stream', ['bound'], () => this.stream({ type: 'reader.stuck' }));
    const priority = new Formula('event.priority') as unknown as number;
    const probe = new Formula('event.probe') as unknown as boolean;
    return [
      this.#stanza(
        'available presence with any priority',
        () => this.presence({ type: 'presence.available', priority }),
        true,
      ),
      this.#stanza('unavailable presence', () => this.presence(events.unavailable), true),
      this.#stanza('a request to be invisible', () => this.presence({ type: 'presence.invisible', probe })),
      this.#stanza('a request to be visible', () => this.presence({ type: 'presence.visible' })),
      this.#stanza('a request to acknowledge stanzas', () => this.session(events.acknowledging)),
      this.#stanza('a request to be able to resume', () => this.session(events.resumable)),
      this.#stanza('anything else', () => {}),
      ['the client closes its stream', 'other', () => this.stream(events.streamEnded)],
      ['the connection is lost', 'lost', () => this.stream(events.streamLost)],
      ['the client does not read', 'lost', stall],
      ['the server ends the stream', 'other', () => this.stream(events.streamFailed)],
      ['the server stops, and the client will come back', 'other', session({ type: 'session.suspended' }, 'resumable')],
      ['another client takes the place of this one', 'replaced', () => this.route(events.replaced)],
      ['the time to close is over', 'other', () => this.stream({ type: 'xstate.after.closeTimeout.stream.closing' })],
      ['another stream asks for the session', 'other', session(events.claimed, 'resumable', ...streamless)],
      ['the stream that asked for the session is lost', 'other', session(events.streamLost, 'returning')],
      ['the time to come back is over', 'lost', session(events.timeout, 'detached')],
      ['nobody will come for the session', 'lost', session({ type: 'session.abandoned' }, ...streamless)],
      ['another stream gets the session', 'other', this.#onlyIn('session', ['returning'], () => this.resume())],
      ['the drain times out', 'deadline', () => this.expire()],
      ['more routes drain than may', 'deadline', () => this.route({ type: 'route.displaced' })],
      ['another room comes to owe a goodbye', 'other', owe],
      ['another room says goodbye', 'other', () => this.#other(-1)],
      ['the full JID is bound anew', 'replaced', () => this.#rebind()],
    ];
  }

  /** What happens between the resource and the room that is looked at. */
  #ofRoom(): readonly Happening[] {
    const ask = (): void => {
      // A second request before the answer to the first is what `assumed.joins` leaves out.
      const { there, inside } = this.#memory;
      this.#choices.assume(not(all([there, not(inside)])));
      this.directed(0, events.told);
    };
    const forget = (): void => {
      this.#choices.assume(this.isIn('visit', this.at.visit[0] ?? 0, 'outside.left'));
      this.visit(0, events.expired);
    };
    return [
      this.#stanza('available presence to the room', ask),
      this.#stanza('unavailable presence to the room', () => this.directed(0, events.untold)),
      ['the room shows the resource in', 'other', () => this.#answer(false, true, 'welcome')],
      ['the room does not let the resource in', 'goodbye', () => this.#answer(false, false, 'refusal')],
      ['the room says goodbye', 'goodbye', () => this.#answer(true, false, 'goodbye')],
      ['a visit that has ended is forgotten', 'other', forget],
    ];
  }

  #stanza(label: string, act: () => void, isPresence = false): Happening {
    return [`the client sends ${label}`, 'stanza', () => void (this.processes(isPresence) && act())];
  }

  #rebind(): void {
    this.route(events.replaced);
    this.#count();
    const formerly = new Formula(`(+ ${textOf(this.#memory.formerly)} ${textOf(this.#memory.visits)})`);
    this.#become(this.bind(this.at));
    Object.assign(this.#memory, { others: 0, visits: 0, formerly, there: false });
  }

  override expire(): void {
    this.#choices.assume(this.#memory.timer);
    super.expire();
  }

  /** Only some wrong servers act upon it. */
  override isAvailable(): boolean {
    return this.#isPresenceRead && this.#tableOf('presence').isAmong(this.at.presence, availableStates);
  }

  override isIn(machine: keyof Tables, number: number, state: string): boolean {
    return this.#tableOf(machine).isAmong(number, [state]);
  }

  override isOwing(room: number): boolean {
    const { 'visit.visits': visits, 'visit.former': former } = this.#tableOf('visit').read(this.at.visit[room] ?? 0);
    const owes = new Formula(`(> (+ ${visits} ${former}) 0)`);
    return this.#choices.which([owes, not(owes)]) === 0;
  }

  /** Nobody follows: to name a state would mean to look at each. */
  override note(): void {}

  override presence(event: Parameters<Generations['presence']>[0]): void {
    super.presence(event);
    if (event.type !== 'presence.available') this.#othersAtOnce();
  }

  override hear(room: number, answer: Answer): void {
    this.#count();
    if (answer !== 'welcome') this.#end();
    super.hear(room, answer);
  }

  /** A visit has ended: the oldest that has not, since a room answers in order. */
  #end(): void {
    const { visits, formerly, there } = this.#memory;
    const isFormer = new Formula(`(> ${textOf(formerly)} 0)`);
    const left = choice(isFormer, visits, plus(visits, -1));
    Object.assign(this.#memory, {
      formerly: choice(isFormer, plus(formerly, -1), formerly),
      visits: left,
      there: all([there, new Formula(`(> ${textOf(left)} 0)`)]),
    });
  }

  /** Takes down what the room has been told since the last time. */
  #count(): void {
    for (const { what } of this.outputs.slice(this.#counted)) {
      const { visits, there } = this.#memory;
      if (what === 'told available')
        Object.assign(this.#memory, { visits: choice(there, visits, plus(visits, 1)), there: true });
      else if (what === 'told unavailable') this.#memory.there = false;
    }
    this.#counted = this.outputs.length;
  }

  /** The room answers: a request to enter with a welcome or a refusal, and an occupant with a goodbye. */
  #answer(isInside: boolean, willBe: boolean, answer: Answer): void {
    const { inside, visits, formerly } = this.#memory;
    this.#choices.assume(
      isInside ? inside : all([not(inside), new Formula(`(> (+ ${textOf(visits)} ${textOf(formerly)}) 0)`)]),
    );
    this.#memory.inside = willBe;
    this.hear(0, answer);
  }

  /** Another room comes to owe a goodbye, or says it. That it orders exactly this is what the proof shows of the room
   *  that it looks at. */
  #other(more: 1 | -1): void {
    const { others } = this.#memory;
    if (more === -1) this.#choices.assume(new Formula(`(> ${textOf(others)} 0)`));
    this.#memory.others = plus(others, more);
    this.carry(wires.visit[more === 1 ? 'oweAnswer' : 'settleAnswer']);
  }

  /** The resource is gone, and any number of other rooms of this server say goodbye at once. */
  #othersAtOnce(): void {
    const { others } = this.#memory;
    const goodbyes = new Formula('event.goodbyes');
    if (
      this.#choices.which([
        new Formula(`(= ${goodbyes.text} 0)`),
        new Formula(`(and (> ${goodbyes.text} 0) (<= ${goodbyes.text} ${textOf(others)}))`),
      ]) === 0
    )
      return;
    this.#memory.others = new Formula(`(- ${textOf(others)} ${goodbyes.text})`);
    if (!(this.at.isRouted as boolean)) return;
    const route = this.#tableOf('route').repeated(this.at.route, wires.visit.settleAnswer.event as never, goodbyes);
    if (route === undefined) this.#isFollowed = false;
    else this.at.route = route;
  }

  /** Begins a way: nothing is known. */
  #start(): void {
    this.#tables.forEach((table, index) => table.forget(this.#known[index] ?? 1));
    this.#memory = anything();
    this.#counted = 0;
    this.#isFollowed = true;
    const [stream = 0, session = 0, presence = 0, directed = 0, visit = 0, route = 0] = this.#tables.map((table) =>
      table.any(this.#constants),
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
            : this.#choices.which([value, not(value)]) === 0);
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

  /** An act that is possible only while a machine is in one of some states. */
  #onlyIn(machine: 'stream' | 'session', states: readonly string[], act: () => void): () => void {
    return () => (this.#tableOf(machine).isAmong(this.at[machine], states) ? act() : this.#choices.assume(false));
  }

  #tableOf(machine: keyof Tables): FormulaTable<never> {
    return this.tables[machine] as unknown as FormulaTable<never>;
  }
}
