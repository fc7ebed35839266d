/** One resource of the composed system: its client within its bounds, the generation it has, and what an
 *  observer remembers of it. What it can do in a state depends on nothing else, so each state is
 *  numbered and its moves are worked out once. Not here: how the moves of several come together
 *  (composed.ts). @module */
import { fixedTimers } from '../../machines/resource/timers.ts';
import type { Wire } from '../../machines/wires.ts';
import { pathOf } from '../../machines/engine/states.ts';
import type { Substitutes } from './check.ts';
import { Generations, events, isWired, tablesOf } from './generation.ts';
import type { Generation, Output, Variant } from './generation.ts';
import { entryOf } from './machines/alone.ts';
import { brokenByStep } from './monitors.ts';
import type { Cause, Observed, Statement } from './monitors.ts';
import { Numbering } from './numbering.ts';
import { blankMemory, causeOf, remember } from './reader.ts';
import type { Memory } from './reader.ts';
import { nameOf } from './scope.ts';
import type { Budget, Scope } from './scope.ts';
import { answers } from './stanzas.ts';
import type { Answer, RoomStanza } from './stanzas.ts';
import { UNBOUND, takesMessages } from './states.ts';

/** What a client is to its server. */
export type Phase = 'absent' | 'open' | 'ended' | 'cut' | 'gone';

/** A state of a resource, in full. */
export interface ResourceState extends Memory {
  readonly phase: Phase;
  readonly used: Readonly<Record<Exclude<keyof Budget, 'join' | 'leave'>, number>>;
  readonly joins: readonly number[];
  readonly leaves: readonly number[];
  readonly rebinds: number;
  readonly claims: number;
  readonly checks: number;
  readonly further: number;
  /** What the client has sent and the server has not taken. */
  readonly queue: readonly string[];
  readonly generation: Generation | null;
  /** The same generation, had it sent no presence: only its machines that presence could touch. */
  readonly silent: { readonly stream: number; readonly session: number; readonly route: number; readonly isRouted: boolean } | null;
}

/** What a resource can do, or what can happen to it. */
export interface ResourceMove {
  /** By resource, in words. */
  readonly labels: readonly string[];
  readonly next: number;
  readonly sends: readonly RoomStanza[];
  /** The same for the same {@link sends}; 0 for none. */
  readonly sendsNumber: number;
  readonly shown: string;
  readonly outputs: readonly Output[];
  readonly broken: readonly Statement[];
  /** A message that the server has to decide about. */
  readonly message?: 'bare' | 'full';
  /** What is bounded for all resources together, and what is counted. */
  readonly kind?: 'drop' | 'deadline' | 'message';
  /** How often it has been taken. */
  times: number;
}

const acts = ['available', 'negative', 'unavailable'] as const;
/** The causes that have nothing to do with presence. */
const ofSession: readonly Cause[] = ['end', 'eof', 'replaced', 'resumption'];
const requestOf: Readonly<Partial<Record<Output['what'], RoomStanza['what']>>> = {
  'told available': 'join',
  'told unavailable': 'unavailable',
  ping: 'ping',
};
const NOTHING: readonly never[] = [];

/** What a scope with `further` takes from the machines' files. */
const further = [
  ...entryOf('presence').alphabet
    .filter(({ type }: Wire['event']) => !isWired('presence', type) && !fixedTimers.has(type))
    .map((event: unknown) => ({ to: 'presence', event })),
  ...fixedTimers.values(),
] as readonly Wire[];

/** All states that one resource reaches, by number; 0 is the first. Every resource of a system shares it. */
export class Resources extends Numbering<ResourceState> {
  readonly generations: Generations;
  readonly #scope: Scope;
  readonly #moves: (readonly ResourceMove[] | undefined)[] = [];
  readonly #heard = new Map<number, ResourceMove>();
  readonly #sends = new Numbering<readonly RoomStanza[]>();
  readonly #labels = new Map<string, readonly string[]>();
  readonly #observed: (Observed | undefined)[] = [];

  constructor(scope: Scope, variant: Variant, substitutes?: Substitutes) {
    super();
    this.#sends.numberOf(NOTHING);
    this.#scope = scope;
    this.generations = new Generations(scope.rooms, variant, tablesOf(substitutes), {
      keepsLeft: scope.mishaps !== undefined,
    });
    const none = Array.from({ length: scope.rooms.remote + scope.rooms.local }, () => 0);
    this.numberOf({ phase: 'absent', used: { available: 0, negative: 0, unavailable: 0, expel: 0 }, joins: none, leaves: none, rebinds: 0, claims: 0, checks: 0, further: 0, queue: [], generation: null, silent: null, ...blankMemory(none.length) });
  }

  /** Everything that it can do by itself. */
  moves(number: number): readonly ResourceMove[] {
    return (this.#moves[number] ??= this.#movesOf(this.state(number)));
  }

  /** A room's answer comes for it. */
  hears(number: number, answer: RoomStanza<Answer>): ResourceMove {
    const { room, generation, what } = answer;
    const key = ((number * 8 + room) * 8 + generation) * 8 + answers.indexOf(what);
    let move = this.#heard.get(key);
    if (move === undefined) {
      const state = this.state(number);
      const cause = causeOf(answer, state, state.rebinds);
      // The core takes the answer to a check only while it could ask again.
      const isDropped = cause === 'check' && !this.#isChecked(state, room);
      move = this.#step(state, state, '', cause, (it) => isDropped || it.hear(room, what));
      this.#heard.set(key, move);
    }
    return move;
  }

  /** Every move that has been worked out. */
  known(): readonly ResourceMove[] {
    return [...this.#moves.flatMap((moves) => moves ?? []), ...this.#heard.values()];
  }

  observed(number: number): Observed {
    return (this.#observed[number] ??= this.#observe(this.state(number)));
  }

  #movesOf(state: ResourceState): ResourceMove[] {
    const { phase, rebinds, queue, generation } = state;
    const moves: ResourceMove[] = [];
    if (phase === 'absent' || (generation !== null && rebinds < this.#scope.rebinds)) moves.push(this.#connect(state));
    if (phase === 'open') for (const item of this.#items(state)) moves.push(this.#say(state, item));
    if (queue.length > 0) moves.push(this.#take({ ...state, queue: queue.slice(1) }, state, queue[0] ?? '', `server takes their ${queue[0]}`));
    if (generation === null) return moves.filter((move) => move.next !== -1);
    const { tables } = this.generations;
    if (phase === 'open' && state.used.expel < this.#scope.budget.expel) moves.push(this.#step(use(state, 'expel'), state, 'server ends their stream', 'end', (it) => it.stream(events.streamFailed)));
    if ((phase === 'open' || phase === 'ended') && !tables.stream.state(generation.stream).hasTag('closed'))
      moves.push({ ...this.#still({ ...state, phase: 'cut' }, 'they are cut off'), kind: 'drop' });
    if (phase === 'cut' && queue.length === 0) moves.push(this.#step({ ...state, phase: 'gone' }, state, 'server learns that they are cut off', 'eof', (it) => it.stream(events.streamLost)));
    if (generation.timer) moves.push({ ...this.#step(state, state, 'their drain times out', 'deadline', () => this.generations.expire()), kind: 'deadline' });
    if (state.checks < (this.#scope.mishaps?.checks ?? 0)) moves.push(...this.#checks(state));
    if (state.further < (this.#scope.further ?? 0)) moves.push(...this.#further(state, generation));
    if (this.#scope.claims !== undefined) moves.push(...this.#resumptions(state, generation, this.#scope.claims));
    return moves.filter((move) => move.next !== -1);
  }

  /** An open client sends any presence, or a timer goes off for which its machine has a transition now. */
  #further(state: ResourceState, generation: Generation): ResourceMove[] {
    const sent = { ...state, further: state.further + 1 };
    return further.flatMap((wire) => {
      const { to, event: { type, ...fields } } = wire;
      if (fixedTimers.has(type)) {
        const { ignored } = this.generations.tables[to].step(generation[to], wire.event as never);
        return ignored ? [] : this.#step(sent, state, `their timer ${type} goes off`, 'timer', (it) => it.carry(wire));
      }
      if (state.phase !== 'open') return [];
      const label = [`they: ${type}`, ...Object.entries(fields).map((field) => field.join(' '))].join(', ');
      return this.#step(sent, state, label, 'stanza', (it) => it.processes(true) && it.carry(wire));
    });
  }

  /** The server asks a remote room whether the resource is still in it (T17). */
  #checks(state: ResourceState): ResourceMove[] {
    const asking = { ...state, checks: state.checks + 1 };
    const rooms = Array.from({ length: this.#scope.rooms.remote }, (_, room) => room);
    return rooms.filter((room) => this.#isChecked(state, room)).map((room) =>
      this.#step(asking, state, `server checks their place in room ${room + 1}`, 'check', (it) => {
        it.visit(room, events.check);
      }));
  }

  /** The core checks the rooms that owe a goodbye to a session that lasts. */
  #isChecked({ generation }: ResourceState, room: number): boolean {
    if (generation === null || this.generations.isIn('session', generation.session, 'ended')) return false;
    return this.generations.tables.visit.state(generation.visit[room] ?? 0).context.visits > 0;
  }

  /** What a client does to be able to come back, and how it comes back or doesn't (XEP-0198 §3, §5). */
  #resumptions(state: ResourceState, { session }: Generation, most: number): ResourceMove[] {
    const { context } = this.generations.tables.session.state(session);
    const isIn = (...states: readonly string[]): boolean => this.generations.isIn('session', session, ...states);
    const moves: ResourceMove[] = [];
    const tell = (sent: ResourceState, label: string, ...told: Parameters<Generations['session']>[0][]): void => {
      moves.push(this.#step(sent, state, label, 'resumption', (it) => told.forEach((event) => it.session(event))));
    };
    if (state.phase === 'open' && isIn('connected') && context.isAcknowledged !== true) {
      tell(state, 'they: enable acknowledgements', events.acknowledging);
      tell(state, 'they: enable resumption', events.acknowledging, events.resumable);
    }
    if (isIn('resumable', 'detached') && state.claims < most) {
      tell({ ...state, phase: 'gone', claims: state.claims + 1 }, 'a stream claims their session', events.claimed);
    }
    if (isIn('detached')) tell(state, 'their time to resume is over', events.timeout);
    if (isIn('returning')) {
      tell(state, 'the stream that claims their session is lost', events.streamLost);
      const back: ResourceState = { ...state, phase: 'open' };
      moves.push(this.#step(back, state, 'their session is resumed', 'resumption', (it) => it.resume()));
    }
    return moves;
  }

  /** What an open client may send. */
  #items({ used, joins, leaves }: ResourceState): string[] {
    const { budget } = this.#scope;
    return [
      ...acts.filter((act) => used[act] < budget[act]),
      ...joins.flatMap((times, room) => (times < budget.join ? [`join ${room + 1}`] : [])),
      ...leaves.flatMap((times, room) => (times < budget.leave ? [`leave ${room + 1}`] : [])),
      ...(this.#scope.messages > 0 ? ['message to bare JID', 'message to full JID'] : []),
      '</stream>',
    ];
  }

  #connect(state: ResourceState): ResourceMove {
    const { generation, rebinds } = state;
    const again: ResourceState = { ...state, phase: 'open', rebinds: generation === null ? rebinds : rebinds + 1, ...blankMemory(state.told.length) };
    if (generation === null && this.#scope.queue > 0) return this.#still({ ...again, queue: ['bind'] }, 'they connect');
    const bound: ResourceState = { ...again, generation: this.generations.bind(), silent: { stream: this.generations.bind().stream, session: 0, route: 0, isRouted: true } };
    if (generation === null) return this.#still(bound, 'they connect');
    const ending = this.#step(state, state, 'they connect again', 'replaced', (it) => it.route(events.replaced));
    const ended = this.state(ending.next).generation ?? generation;
    return { ...ending, next: this.numberOf({ ...bound, generation: this.generations.bind(ended) }) };
  }

  #say(state: ResourceState, item: string): ResourceMove {
    const [act = '', room = '1'] = item.split(' ');
    const index = Number(room) - 1;
    const sent: ResourceState = act === '</stream>' ? { ...state, phase: 'ended' }
      : act === 'join' ? { ...state, joins: state.joins.with(index, (state.joins[index] ?? 0) + 1) }
        : act === 'leave' ? { ...state, leaves: state.leaves.with(index, (state.leaves[index] ?? 0) + 1) }
          : act === 'message' ? state : use(state, act as 'available');
    const said = this.#scope.queue === 0 ? this.#take(sent, state, item, `they: ${item}`)
      : sent.queue.length < this.#scope.queue ? this.#still({ ...sent, queue: [...sent.queue, item] }, `they: ${item}`) : { ...this.#still(state, ''), next: -1 };
    return act === 'message' ? { ...said, kind: 'message' } : said;
  }

  /** The server takes a stanza. */
  #take(sent: ResourceState, before: ResourceState, item: string, label: string): ResourceMove {
    const { generations } = this;
    if (item === 'bind') return this.#still({ ...sent, generation: generations.bind(), silent: { stream: generations.bind().stream, session: 0, route: 0, isRouted: true } }, label);
    if (item === '</stream>') return this.#step(sent, before, label, 'end', (it) => it.stream(events.streamEnded));
    const [act = '', room = '1'] = item.split(' ');
    const index = Number(room) - 1;
    const ordered = ({ available: 'self available', negative: 'self available', unavailable: 'self unavailable', join: 'told available', leave: 'told unavailable' } as const)[act];
    const move = this.#step(sent, before, label, 'stanza', () => {
      if (!generations.processes(act in events)) return;
      if (act === 'join' || act === 'leave') generations.directed(index, act === 'join' ? events.told : events.untold);
      else if (act !== 'message') generations.presence(events[act as 'available']);
    }, ordered);
    return act === 'message' && move.outputs.some(({ what }) => what === 'processed') ? { ...move, message: item === 'message to full JID' ? 'full' : 'bare' } : move;
  }

  /** A step in which the server has no part. */
  #still(next: ResourceState, label: string): ResourceMove {
    return { labels: this.#labelled(label), next: this.numberOf(next), sends: NOTHING, sendsNumber: 0, shown: '', outputs: NOTHING, broken: NOTHING, times: 0 };
  }

  #labelled(label: string): readonly string[] {
    let labels = this.#labels.get(label);
    if (labels === undefined) {
      labels = Array.from({ length: this.#scope.users * this.#scope.resourcesPerUser }, (_, resource) => {
        const name = nameOf(this.#scope, resource);
        return label.replace('they connect', `${name} connects`).replace('they are', `${name} is`).replace('they:', `${name}:`).replace('their', `${name}'s`);
      });
      this.#labels.set(label, labels);
    }
    return labels;
  }

  /** A step of the server: {@link act} works on the generation, and for some causes on the one without presence too. */
  #step(sent: ResourceState, before: ResourceState, label: string, cause: Cause, act: (it: Generations) => void, ordered?: Output['what']): ResourceMove {
    const { generation, silent } = sent;
    if (generation === null || silent === null) return this.#still(sent, label);
    const { generations } = this;
    let without = silent;
    if (ofSession.includes(cause)) {
      generations.begin({ ...generations.bind(), ...silent });
      act(generations);
      const { stream, session, route, isRouted } = generations.at;
      without = { stream, session, route, isRouted };
    }
    generations.begin(generation);
    act(generations);
    const { at, outputs } = generations;
    const sends = outputs.flatMap(({ what: output, room = Infinity }): RoomStanza[] => {
      const what = requestOf[output];
      return what !== undefined && room < this.#scope.rooms.remote ? [{ room, generation: sent.rebinds, what }] : [];
    });
    const after: ResourceState = { ...sent, generation: at, silent: without, ...remember(sent, outputs, cause) };
    // What a client believes matters only while it has a route.
    const next = this.numberOf(at.isRouted ? after : { ...after, believes: after.believes.map(() => false) });
    const broken = brokenByStep(this.#observe(before), this.#observe(after), outputs, cause, ordered);
    const shown = outputs.filter(({ what }) => what !== 'processed').map(({ what, room }) => (room === undefined ? what : `${what} ${room + 1}`)).join(', ');
    return { labels: this.#labelled(label), next, sends, sendsNumber: this.#sends.numberOf(sends), shown, outputs, broken, times: 0 };
  }

  #observe({ phase, generation, silent, told, isThere, believes }: ResourceState): Observed {
    const { tables } = this.generations;
    const isLive = phase !== 'gone';
    if (generation === null || silent === null) {
      const states = { stream: UNBOUND, session: UNBOUND, presence: UNBOUND, route: UNBOUND };
      const route = { isRouted: false, hasTimer: false, isEligibleWithoutPresence: false };
      return { isLive, ...states, ...route, told, isThere, believes };
    }
    return {
      isLive,
      stream: pathOf(tables.stream.state(generation.stream).value),
      session: pathOf(tables.session.state(generation.session).value),
      presence: pathOf(tables.presence.state(generation.presence).value),
      route: pathOf(tables.route.state(generation.route).value),
      isRouted: generation.isRouted,
      hasTimer: generation.timer,
      told,
      isThere,
      believes,
      isEligibleWithoutPresence: silent.isRouted && takesMessages(pathOf(tables.route.state(silent.route).value)),
    };
  }
}

function use(state: ResourceState, what: keyof ResourceState['used']): ResourceState {
  return { ...state, used: { ...state.used, [what]: state.used[what] + 1 } };
}
