/** One machine alone among everything that may happen to it: the surroundings do whatever is possible, in
 *  any order, and an observer who sees only what happens and what is ordered remembers what matters. What
 *  must hold is said of that memory, never of the machine's own states. Not here: machines that work
 *  together (system.ts), what must hold of each machine (a file for each). @module */
import type { AnyStateMachine, SnapshotFrom } from 'xstate';
import { catalogue } from '../../../machines/catalogue.ts';
import type { CatalogueEntry } from '../../../machines/catalogue.ts';
import { delaysIn, runsIn } from '../../../machines/engine/delays.ts';
import type { Delay } from '../../../machines/engine/delays.ts';
import { pathOf } from '../../../machines/engine/states.ts';
import type { Stepper } from '../../../machines/engine/step.ts';
import type { Transition } from '../../../src/core/kernel/observer.ts';
import type { Check, Substitutes } from '../check.ts';
import { pinnedOf } from '../counts.ts';
import { movesOf } from '../explore.ts';
import type { Move, System } from '../explore.ts';
import { MachineTable } from '../machine-table.ts';

/** What an observer remembers: small numbers by name. A name that is also a delay's tells whether that
 *  timer runs, and is kept by {@link Alone}. */
export type Memory<F extends string> = Readonly<Record<F, number>>;

/** Something that may happen to the machine. */
export interface Occurrence<F extends string> {
  readonly label: string;
  readonly event: { readonly type: string };
  /** Whether it may happen now; where this is missing, it always may. */
  may?(memory: Memory<F>): boolean;
}

/** What stands for the orders of a step in which the event meant nothing to the machine. */
export const IGNORED = 'ignored';

/** One step, as it was seen. */
export interface Seen<F extends string> {
  readonly occurrence: Occurrence<F>;
  readonly before: Memory<F>;
  readonly after: Memory<F>;
  /** What was ordered, timers apart: each effect's type and the values of its parameters. */
  readonly orders: readonly string[];
  /** The delays whose timers were started, anew or for the first time. */
  readonly started: readonly string[];
  /** What the core reads of the machine's state afterwards, besides its tags. */
  readonly reads: string;
}

/** What must come of an occurrence, and the statement that says so. */
export interface Due<S extends string> {
  readonly statement: S;
  readonly oneOf: readonly (readonly string[])[];
}

/** That nothing must come of it. */
export const nothing: readonly (readonly string[])[] = [[], [IGNORED]];

/** That exactly these orders must come of it; without any, {@link nothing}. */
export function due<S extends string>(statement: S, ...orders: string[]): Due<S> {
  return { statement, oneOf: orders.length === 0 ? nothing : [orders] };
}

/** A machine, its surroundings and its observer. */
export interface Setting<F extends string, S extends string> {
  /** The machine's name in the catalogue. */
  readonly machine: string;
  readonly about: string;
  /** What must hold, in words. */
  readonly statements: Readonly<Record<S, string>>;
  /** In words: what the surroundings may do. */
  readonly bounds: string;
  /** What is remembered at the beginning. */
  readonly memory: Memory<F>;
  readonly occurrences: readonly Occurrence<F>[];
  /** Brings the memory up to date. */
  remember(memory: Record<F, number>, occurrence: Occurrence<F>, orders: readonly string[]): void;
  /** What is due, where it depends on the occurrence and on what was before. */
  due(occurrence: Occurrence<F>, before: Memory<F>): Due<S>;
  /** What must hold of every step, whatever is due. */
  readonly always?: Readonly<Partial<Record<S, (seen: Seen<F>) => boolean>>>;
  /** When the state must have each tag, by the statement that says so; undefined allows both. */
  readonly tags?: Readonly<Partial<Record<S, Readonly<Record<string, (memory: Memory<F>) => boolean | undefined>>>>>;
  /** What the core reads of a state besides its tags. The name is withheld, since no verdict may depend on it. */
  reads?(state: { readonly context: unknown; readonly status: string; hasTag(tag: string): boolean }): string;
  /** To whom an order goes, where it is not the only one to whom orders go: what goes to different
   *  ones in one step has no order that anyone can see. */
  partyOf?(order: string): string;
  /** Whether somebody acts upon it when the machine ignores an event. */
  isIgnoringSeen?(occurrence: Occurrence<F>, before: Memory<F>): boolean;
}

/** The entry of a machine in the catalogue, with its substitute where there is one.
 *  @throws RangeError when there is none */
export function entryOf(name: string, substitutes?: Substitutes): CatalogueEntry {
  const entry = catalogue.find((each) => each.name === name);
  if (entry === undefined) throw new RangeError(`no machine ${name}`);
  return { ...entry, step: substitutes?.[name] ?? entry.step };
}

/** The type of the event that ends a delay, in whichever state its timer runs. */
export const endOf = <D extends string>(delay: D) => `xstate.after.${delay}` as const;

/** The occurrence of a timer's end; the timer must run. */
export function timesOut<F extends string>(delay: F): Occurrence<F> {
  return { label: `${delay} is over`, event: { type: endOf(delay) }, may: (memory) => memory[delay] === 1 };
}

/** Instead of a state's number: the machine is about to begin. */
const NOT_BEGUN = 0xffff;

const delayOf = (timer: string): string => timer.split('.')[2] ?? timer;

interface Effect {
  readonly type: string;
  readonly params?: Readonly<Record<string, unknown>>;
}

interface TagRule<F extends string, S extends string> {
  readonly statement: S;
  readonly tag: string;
  isDue(memory: Memory<F>): boolean | undefined;
}

/** The check of a machine alone.
 *  @example
 *  explore(checkAlone(setting).scopes[0].system()).broken.size // 0 */
export function checkAlone<F extends string, S extends string>(setting: Setting<F, S>): Check {
  const { machine, about, statements, bounds } = setting;
  const pinned = pinnedOf(`${machine} alone`, `${machine}, any order of events`);
  return {
    name: `${machine} alone`, about, statements, machines: [machine],
    scopes: [{ name: `${machine}, any order of events`, bounds, pinned, run: 'test', system: (substitutes) => new Alone(setting, entryOf(machine, substitutes).step) }],
  };
}

/** The system. Its bytes are the number of the machine's state, then the memory. */
export class Alone<F extends string, S extends string> implements System {
  readonly initial: Uint8Array;
  /** How often each occurrence has happened, by its label. */
  readonly seen = new Map<string, number>();
  readonly #setting: Setting<F, S>;
  readonly #table: MachineTable<AnyStateMachine>;
  readonly #fields: readonly F[];
  readonly #rules: readonly [S, (seen: Seen<F>) => boolean][];
  readonly #initialEffects: readonly Effect[];
  readonly #delays: readonly Delay[];
  readonly #tags: readonly TagRule<F, S>[];

  constructor(setting: Setting<F, S>, step: Stepper<AnyStateMachine>) {
    this.#setting = setting;
    this.#table = new MachineTable(step);
    this.#fields = Object.keys(setting.memory) as F[];
    this.#rules = Object.entries(setting.always ?? {}) as [S, (seen: Seen<F>) => boolean][];
    this.#initialEffects = step.initialEffects as readonly Effect[];
    this.#delays = delaysIn(step.machine);
    this.#tags = (Object.keys(setting.tags ?? {}) as S[]).flatMap((statement) =>
      Object.entries(setting.tags?.[statement] ?? {}).map(([tag, isDue]) => ({ statement, tag, isDue })));
    this.initial = this.#encode(NOT_BEGUN, setting.memory);
  }

  /** When it begins it has not done anything yet. */
  did(before: Uint8Array, label: string): readonly Transition[] {
    const number = numberIn(before);
    const occurrence = this.#setting.occurrences.find((each) => each.label === label);
    if (number === NOT_BEGUN || occurrence === undefined) return [];
    return [this.#table.transition(this.#setting.machine, 'somebody', number, this.#eventOf(number, occurrence))];
  }

  begun(before: Uint8Array): ReturnType<NonNullable<System['begun']>> {
    if (numberIn(before) !== NOT_BEGUN) return [];
    return [{ machine: this.#setting.machine, of: 'somebody', state: this.#table.state(0).value }];
  }

  due(before: Uint8Array, label: string, about?: string): ReturnType<NonNullable<System['due']>> {
    const after = movesOf(this, before).find((move) => move.label === label)?.state ?? before;
    const wrong = this.#wrongTags(numberIn(after), this.#memoryIn(after)).find(({ statement }) => statement === about);
    if (wrong !== undefined) {
      const { value, tags } = this.#table.state(numberIn(after));
      const demand = tags.has(wrong.tag) ? 'must not have' : 'must have';
      return { statement: wrong.statement, words: `The state ${pathOf(value)} ${demand} the tag ${wrong.tag} here.` };
    }
    const occurrence = this.#setting.occurrences.find((each) => each.label === label);
    if (numberIn(before) === NOT_BEGUN || occurrence === undefined) return undefined;
    const { statement, oneOf } = this.#setting.due(occurrence, this.#memoryIn(before));
    const orders = new Set(oneOf.map((each) => (each.length === 0 || each[0] === IGNORED ? 'nothing' : each.join(', '))));
    return { statement, words: `What must be ordered: ${[...orders].join('; or else ')}.` };
  }

  moves(state: Uint8Array, visit: (move: Move) => void): void {
    const number = numberIn(state);
    const before = this.#memoryIn(state);
    if (number === NOT_BEGUN) return visit(this.#begin(before));
    for (const occurrence of this.#setting.occurrences) if (occurrence.may?.(before) ?? true) visit(this.#move(number, before, occurrence));
  }

  /** Something may always happen to a machine that is alone. */
  atRest(): readonly string[] {
    return [];
  }

  /** The machine begins: nothing is due, and what must always hold must hold now. */
  #begin(before: Memory<F>): Move {
    const after: Record<F, number> = { ...before };
    this.#keepTimers(after, this.#initialEffects);
    const occurrence = { label: 'the machine begins', event: { type: '' } };
    const started = startedBy(this.#initialEffects);
    const seen: Seen<F> = { occurrence, before, after, orders: [], started, reads: this.#readsOf(0) };
    const [shown, broken] = [this.#shown(seen, 0, this.#initialEffects), this.#brokenAlways(seen, 0)];
    return { label: occurrence.label, state: this.#encode(0, after), shown, broken };
  }

  #memoryIn(state: Uint8Array): Record<F, number> {
    return Object.fromEntries(this.#fields.map((field, index) => [field, state[index + 2] ?? 0])) as Record<F, number>;
  }

  #readsOf(number: number): string {
    return this.#setting.reads?.(this.#table.state(number) as SnapshotFrom<AnyStateMachine>) ?? '';
  }

  /** XState names a timer's event after its state, so the event is looked up among the timers that run. */
  #eventOf(number: number, { event }: Occurrence<F>): { readonly type: string } {
    const state = this.#table.state(number);
    const isEnded = (delay: Delay): boolean => endOf(delay.name) === event.type && runsIn(state.machine, delay, state);
    return event.type.startsWith('xstate.after.') ? this.#delays.find(isEnded)?.event ?? event : event;
  }

  #wrongTags(number: number, memory: Memory<F>): readonly TagRule<F, S>[] {
    const { tags } = this.#table.state(number);
    return this.#tags.filter(({ tag, isDue }) => isDue(memory) === !tags.has(tag));
  }

  #move(number: number, before: Memory<F>, occurrence: Occurrence<F>): Move {
    const { next, effects, ignored } = this.#table.step(number, this.#eventOf(number, occurrence));
    this.seen.set(occurrence.label, (this.seen.get(occurrence.label) ?? 0) + 1);
    const orders = ignored ? [IGNORED] : (effects as readonly Effect[]).filter(({ type }) => !type.endsWith('Timer')).map(nameOf);
    const after: Record<F, number> = { ...before };
    const ended = delayOf(occurrence.event.type) as F;
    if (occurrence.event.type.startsWith('xstate.after.')) after[ended] = 0;
    this.#keepTimers(after, effects as readonly Effect[]);
    this.#setting.remember(after, occurrence, orders);
    const started = startedBy(effects as readonly Effect[]);
    const seen: Seen<F> = { occurrence, before, after, orders, started, reads: this.#readsOf(next) };
    const [shown, broken] = [this.#shown(seen, next, effects as readonly Effect[]), this.#broken(seen, next)];
    return { label: occurrence.label, state: this.#encode(next, after), shown, broken };
  }

  #broken(seen: Seen<F>, next: number): readonly string[] {
    const broken = this.#brokenAlways(seen, next);
    const { statement, oneOf } = this.#setting.due(seen.occurrence, seen.before);
    const isDone = oneOf.some((orders) => orders.length === seen.orders.length && orders.every((order, index) => order === seen.orders[index]));
    return isDone || broken.includes(statement) ? broken : [...broken, statement];
  }

  #brokenAlways(seen: Seen<F>, next: number): readonly S[] {
    const broken = this.#rules.filter(([, holds]) => !holds(seen)).map(([name]) => name);
    return [...new Set([...broken, ...this.#wrongTags(next, seen.after).map(({ statement }) => statement)])];
  }

  #shown({ occurrence, before, orders, reads }: Seen<F>, next: number, effects: readonly Effect[]): string {
    const { partyOf, isIgnoringSeen } = this.#setting;
    const isSilent = orders[0] === IGNORED && isIgnoringSeen?.(occurrence, before) !== true;
    const party = (order: string): string => partyOf?.(order) ?? '';
    const said = isSilent ? [] : orders;
    const byParty = [...new Set(said.map(party))].sort().map((name) => `${name}: ${said.filter((order) => party(order) === name).join(', ')}`);
    const timers = effects.filter(({ type }) => type.endsWith('Timer')).map(nameOf);
    const tags = [...this.#table.state(next).tags].sort().join(', ');
    return [...byParty, ...timers, tags, reads].filter((part) => part !== '').join('; ');
  }

  #keepTimers(memory: Record<F, number>, effects: readonly Effect[]): void {
    for (const { type, params } of effects) {
      if (type === 'startTimer' || type === 'cancelTimer') memory[delayOf(String(params?.timer)) as F] = type === 'startTimer' ? 1 : 0;
    }
  }

  #encode(number: number, memory: Memory<F>): Uint8Array {
    return Uint8Array.of(number >> 8, number & 255, ...this.#fields.map((field) => memory[field]));
  }
}

const numberIn = (state: Uint8Array): number => (state[0] ?? 0) * 256 + (state[1] ?? 0);

const startedBy = (effects: readonly Effect[]): readonly string[] =>
  effects.flatMap(({ type, params }) => (type === 'startTimer' ? [delayOf(String(params?.timer))] : []));

function nameOf({ type, params }: Effect): string {
  return params === undefined ? type : [type, ...Object.values(params)].join(' ');
}
