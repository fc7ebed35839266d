/** An account's log of which nothing is known, in the shape of machines/inbox/state.ts, and the real rules that run on
 *  it. Names and senders are numbers here, since the rules only compare them. Not here: what must hold (claims.ts).
 *  @module */
import type { AnyStateMachine } from 'xstate';
import type { Stepper } from '../../../machines/engine/step.ts';
import { stepMessage } from '../../../machines/inbox/message.ts';
import { stepReader } from '../../../machines/inbox/reader.ts';
import type { ReadSource } from '../../../src/machine-formats/source/modules.ts';
import type { Substitutes } from '../../checker/check.ts';
import { List, Lookup, Members, Positions } from './collections.ts';
import { Execution, textOf } from './execution.ts';
import type { Truth } from './execution.ts';
import { Interpreter } from './interpreter.ts';
import type { Callable } from './interpreter.ts';

/** The code that a proof is about. */
export interface LogSource {
  readonly read: ReadSource;
  /** Wrong machines. */
  readonly substitutes?: Substitutes | undefined;
}

/** The sessions of the account. One that drains stands for one that is absent. */
export const SESSIONS = ['desk', 'phone', 'script'] as const;

/** The messages that may be in memory, in the order of their positions. The proofs are about the second. */
const MESSAGES = ['earlier', 'message', 'later'] as const;

/** The functions that `settle` calls, and that the proofs don't run. */
const LEFT_OUT = ['offer', 'endWaitForUnread', 'pump', 'collect', 'rewind', 'removeCopy', 'setAside', 'noteChanged'];

type Step = Stepper<AnyStateMachine>;

const byName = <T>(names: readonly string[], valueOf: (name: string) => T): Record<string, T> =>
  Object.fromEntries(names.map((name) => [name, valueOf(name)]));
const texts = (...names: readonly string[]) => byName(names, (name) => name);

/** The states of a bound reader, each as it is once its timer has run out. */
function statesAfterWaits(step: Step): Record<string, unknown> {
  const events = (step.machine.events as readonly string[]).map((type) => ({ type }));
  const bound = step(step.initial, { type: 'session.bound' }).state;
  const states = new Map([[String(bound.value), bound]]);
  for (const from of states.values())
    for (const { state } of events.map((event) => step(from, event))) states.getOrInsert(String(state.value), state);
  const timers = events.filter(({ type }) => type.startsWith('xstate.after'));
  const waited = [...states].map(([name, from]) => [name, timers.reduce((at, timer) => step(at, timer).state, from)]);
  return Object.fromEntries(waited) as Record<string, unknown>;
}

export type AnyReader = AnyLog['readers'][number];
export type AnyEntry = AnyLog['entries'][number];

export class AnyLog {
  readonly run = new Execution();
  readonly readers;
  readonly entries;
  readonly inbox;
  /** Any event of the machine `message`. */
  readonly event: unknown;
  readonly #interpreter: Interpreter;
  readonly #positions = byName(MESSAGES, (name) => this.run.number(`${name}.position`));

  constructor({ read, substitutes = {} }: LogSource) {
    const { run } = this;
    const machines = { message: stepMessage, reader: stepReader, ...substitutes };
    const { message, reader } = machines as unknown as Record<'message' | 'reader', Step>;
    const step = (state: unknown, event: unknown): unknown =>
      run.cases(state, (from) => run.cases(event, (each) => message(from as never, each as never)));
    const watched = Object.values(this.#positions);
    this.#interpreter = new Interpreter(run, read, {
      memoized: (each: unknown) => each,
      stepMessage: Object.assign(step, { initial: message.initial as unknown }),
      PositionQueue: () => ({}),
      RangeSet: (ranges: unknown) => (ranges === undefined ? new Positions(run, watched, () => false) : run.fail()),
    });
    this.event = run.oneOf(
      'event',
      byName(message.machine.events as readonly string[], (type) => ({ type })),
    );
    this.readers = SESSIONS.map((name) => this.#reader(name, statesAfterWaits(reader)));
    this.entries = MESSAGES.map((name) => this.#entry(name));
    this.inbox = this.#inbox();
    for (const each of this.readers) each.inbox = this.inbox;
  }

  /** Runs a function of a file in machines/inbox. */
  call(file: string, name: string, ...args: readonly unknown[]): unknown {
    return (this.#interpreter.valueOf(`machines/inbox/${file}`, name) as Callable)(...args);
  }

  /** Runs one turn of `settle`, without its changes to the ledger's sets. The choice doesn't read those, and they may
   *  be anything already.
   *  @param given stands for some of its file's functions */
  settle(given: Readonly<Record<string, unknown>> = {}): void {
    for (const [name, value] of Object.entries({ ...byName(LEFT_OUT, () => () => {}), ...given }))
      this.#interpreter.replace('machines/inbox/settle.ts', name, value);
    this.inbox.needs.advanceAll = () => this.anyPositions('moved');
    this.call('settle.ts', 'settle', this.inbox);
  }

  /** Whether a session's privacy list, if it has one, admits a message. */
  admits({ name }: AnyReader, entry: AnyEntry): Truth {
    return this.run.implies(this.run.flag(`${name}.hasList`), this.run.flag(`${name}.admits.${entry.name}`));
  }

  anyPositions(name: string): Positions {
    const isMember = this.#anyFunction(name, this.#positions, (label) => this.run.flag(label));
    return new Positions(this.run, Object.values(this.#positions), (at) => this.run.truthOf(isMember(at)));
  }

  /** A function with a variable of its own for each key, unless that equals one of the known keys before it. */
  #anyFunction(name: string, keys: Readonly<Record<string, unknown>>, valueOf: (label: string) => unknown) {
    const { run } = this;
    const known = Object.entries(keys).map(([label, key]) => ({ key, value: valueOf(`${name}.${label}`) }));
    const valueAt = (asked: unknown, [first, ...rest] = known): unknown => {
      if (first === undefined) return valueOf(`${name}.${textOf(asked)}`);
      const isSame = run.equal(asked, first.key);
      return isSame === true ? first.value : run.merge(isSame, first.value, valueAt(asked, rest));
    };
    return (key: unknown): unknown => run.cases(key, (asked) => valueAt(asked));
  }

  #optional(name: string, value: unknown): unknown {
    return this.run.merge(this.run.flag(`${name}.isThere`), value, undefined);
  }

  #reader(name: string, states: Readonly<Record<string, unknown>>) {
    const [flag, number] = [this.#flagOf(name), this.#numberOf(name)];
    const senders = byName(MESSAGES, (message) => this.run.number(`${message}.sender`));
    const horizonOf = (label: string): unknown => this.#optional(label, this.run.number(label));
    const horizons = new Lookup(this.run, this.#anyFunction(`${name}.horizons`, senders, horizonOf));
    const session = {
      name,
      resourcepart: number('resourcepart'),
      jid: number('jid'),
      isDraining: flag('isDraining'),
      hasOptedOut: flag('hasOptedOut'),
      isAvailable: flag('isAvailable'),
      priority: number('priority'),
      isDetached: flag('isDetached'),
      isStalled: flag('isStalled'),
      hasCarbons: flag('hasCarbons'),
    };
    return {
      name,
      session,
      inbox: {},
      state: this.run.oneOf(`${name}.state`, states),
      horizon: number('horizon'),
      horizons: this.#optional(`${name}.horizons`, horizons),
      furthest: number('furthest'),
      since: number('since'),
      place: number('place'),
      hidden: this.anyPositions(`${name}.hidden`),
      shown: this.anyPositions(`${name}.shown`),
      // Only the writer reads these two.
      untested: { addRange: () => {} },
      offered: {},
    };
  }

  #entry(name: string) {
    const [{ run }, flag, number] = [this, this.#flagOf(name), this.#numberOf(name)];
    const [position, sender] = [number('position'), number('sender')];
    const copies = this.readers.map((reader) => {
      const label = `${name}.copy.${reader.name}`;
      const reason = run.oneOf(label, texts('named', 'chosen', 'copied', 'earlier'));
      const stage = run.oneOf(label, texts('confirmed', 'held', 'queued', 'sent'));
      return { isPresent: run.flag(label), value: { reader, position, reason, stage } };
    });
    return {
      name,
      isInMemory: flag('isInMemory'),
      position,
      sender,
      senders: new List(run, [{ isPresent: true, value: sender }]),
      address: this.#optional(`${name}.address`, number('address')),
      isArchived: flag('isArchived'),
      traits: {
        routingType: run.oneOf(`${name}.type`, texts('normal', 'headline', 'groupchat', 'error', 'chat')),
        hasCarbons: flag('hasCarbons'),
        room: run.oneOf(`${name}.room`, { ...texts('event', 'invitation'), none: undefined }),
      },
      copies: new List(run, copies),
    };
  }

  #inbox() {
    const { run, readers, entries } = this;
    const anyOf = (all: readonly { readonly name: string }[], flag: string): List =>
      new List(
        run,
        all.map((value) => ({ isPresent: run.flag(`${value.name}.${flag}`), value })),
      );
    const inMemory = (): List => anyOf(entries, 'isInMemory');
    const names = Object.fromEntries(readers.map(({ name, session }) => [name, session.resourcepart]));
    const filterOf = ({ name }: AnyReader['session']): unknown => {
      const admits = (asked: unknown): Truth =>
        run.or(...entries.map((entry) => run.and(run.equal(asked, entry), run.flag(`${name}.admits.${entry.name}`))));
      return run.merge(run.flag(`${name}.hasList`), admits, undefined);
    };
    const needs = {
      head: run.number('head') as unknown,
      open: this.anyPositions('open') as unknown,
      aside: this.anyPositions('aside') as unknown,
      '#passing': new Members(
        run,
        this.#anyFunction('passing', this.#positions, (label) => run.flag(label)),
      ),
      had: new Lookup(
        run,
        this.#anyFunction('had', names, (label) => this.#optional(label, this.anyPositions(label))),
      ),
      ofRooms: { event: this.anyPositions('events') },
    };
    const methods = this.#interpreter.valueOf('machines/inbox/needs.ts', 'Needs');
    return {
      needs: Object.assign(needs, methods as Record<'advance' | 'advanceAll' | 'append', Callable>),
      ports: { filterOf: (session: unknown) => run.cases(session, (each) => filterOf(each as AnyReader['session'])) },
      storedUpTo: run.number('storedUpTo'),
      readers: new List(
        run,
        readers.map((value) => ({ isPresent: true, value })),
      ),
      eligible: anyOf(readers, 'wasEligible') as unknown,
      chosen: anyOf(readers, 'wasChosen') as unknown,
      entries: {
        values: inMemory,
        get: (position: unknown) =>
          inMemory()
            .filter((it) => run.equal((it as AnyEntry).position, position))
            .at(0),
      },
      isChoiceDue: run.flag('isChoiceDue') as Truth,
      toOffer: anyOf(entries, 'isOffered'),
      toCollect: new List(run),
    };
  }

  #flagOf(owner: string) {
    return (name: string) => this.run.flag(`${owner}.${name}`);
  }

  #numberOf(owner: string) {
    return (name: string) => this.run.number(`${owner}.${name}`);
  }
}
