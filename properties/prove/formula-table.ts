/** A machine's table whose states needn't be known: it stands where the explorer has a table of numbers
 *  (checker/machine-table.ts), and answers with formulas. It is made from the machine's definition
 *  (src/machine-formats/table.ts). Not here: how machines work together. @module */
import type { AnyStateMachine, EventFrom, SnapshotFrom } from 'xstate';
import { machineFile } from '../../machines/catalogue.ts';
import type { CatalogueEntry } from '../../machines/catalogue.ts';
import type { Stepper, TimerEvent } from '../../machines/engine/step.ts';
import { tableOf } from '../../src/machine-formats/table.ts';
import type { Branch, Deed, Table } from '../../src/machine-formats/table.ts';
import { MachineTable } from '../checker/machine-table.ts';
import type { Cell } from '../checker/machine-table.ts';
import { leavesOf } from '../checker/states.ts';
import type { Choices } from './choices.ts';
import { eventsOf } from './events.ts';
import type { AnyEvent } from './events.ts';
import { Formula, formulaOf, mapValues, sortOf, textOf, truthOf } from './formula.ts';
import type { Given, Value } from './formula.ts';
import { UnprovableError } from './unprovable.ts';

/** A state of which not everything is known. */
interface Place {
  /** The states that it can be; fewer, the more has been asked. */
  possible: readonly string[];
  readonly context: Readonly<Record<string, Value>>;
}

/** By step function: each proof has the same machines, but for one mutant. */
const tables = new WeakMap<object, Table>();

/** Gives the proofs the table of a machine whose source is not that of its file. */
export const registerTable = (step: object, table: Table): void => void tables.set(step, table);

/** A machine whose states are formulas. Its name is that of the variable for its state; `name.key` are those of its
 *  context. */
export class FormulaTable<M extends AnyStateMachine> extends MachineTable<M> {
  readonly name: string;
  /** The paths of its innermost states, also of those to which nothing leads. */
  readonly stateNames: readonly string[];
  /** Those in which the whole machine has ended. */
  readonly finals: readonly string[];
  /** Events that together stand for all that it can be sent. */
  readonly events: readonly AnyEvent[];
  readonly #table: Table;
  readonly #choices: Choices;
  readonly #places: Place[];
  /** By the branches of a cell, which belong to one state and one event. */
  readonly #behaviours = new Map<readonly Branch[], string>();

  constructor(entry: CatalogueEntry, choices: Choices) {
    super(entry.step as unknown as Stepper<M>);
    this.#table = tables.get(entry.step) ?? tableOf(entry);
    tables.set(entry.step, this.#table);
    this.name = entry.name;
    this.stateNames = leavesOf(entry.step.machine);
    this.finals = this.stateNames.filter((state) => entry.step.machine.states[state]?.type === 'final');
    const alphabet = entry.alphabet as readonly AnyEvent[];
    const types = new Set([...alphabet.map(({ type }) => type), ...this.#table.events]);
    this.events = [...types].flatMap((type) => eventsOf(this.#table, alphabet, type));
    this.#choices = choices;
    this.#places = [
      { possible: [this.#table.initial], context: this.#table.context as Readonly<Record<string, Value>> },
    ];
  }

  /** Its variables with their sorts; its states are a sort of their own. */
  get variables(): Readonly<Record<string, string>> {
    const sorts = mapValues(this.#place(0).context, (value) => (typeof value === 'number' ? 'Int' : 'Bool'));
    return this.#byVariable(`${this.name}.states`, sorts);
  }

  /** Any state at all. */
  any(): number {
    const context = mapValues(
      this.#place(0).context,
      (first, key) => new Formula(`${this.name}.${key}`, sortOf(first)),
    );
    return this.#add({ possible: this.stateNames, context });
  }

  /** A state, as the values of the machine's variables. */
  read(number: number): Readonly<Record<string, string>> {
    const { possible, context } = this.#place(number);
    const state = possible.length > 1 ? this.name : `${this.name}.${possible[0]}`;
    return this.#byVariable(state, mapValues(context, textOf));
  }

  #byVariable(state: string, context: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
    const entries = Object.entries(context).map(([key, value]) => [`${this.name}.${key}`, value] as const);
    return { [this.name]: state, ...Object.fromEntries(entries) };
  }

  /** Whether a state is one of these. */
  isAmong(number: number, states: readonly string[]): boolean {
    const { possible } = this.#place(number);
    return (
      this.#narrowed(number, [
        possible.filter((state) => states.includes(state)),
        possible.filter((state) => !states.includes(state)),
      ]) === 0
    );
  }

  override state(number: number): SnapshotFrom<M> {
    const place = this.#place(number);
    this.#narrowed(
      number,
      place.possible.map((state) => [state]),
    );
    return { value: place.possible[0], context: place.context } as unknown as SnapshotFrom<M>;
  }

  override step(number: number, event: EventFrom<M> | TimerEvent): Cell<M> {
    const place = this.#place(number);
    this.#narrowed(number, [...Map.groupBy(place.possible, (state) => this.#behaviourOf(state, event.type)).values()]);
    const [state = ''] = place.possible;
    let isGuessed = false;
    const decide: Given['decide'] = (condition) => {
      isGuessed ||= condition === undefined;
      return this.#choices.decide(condition);
    };
    const stateOf = (): string => (this.state(number) as { readonly value: string }).value;
    let given: Given = { event: event as AnyEvent, context: place.context, state: stateOf, decide };
    const guards: string[] = [];
    const branch = this.#table.cells[state]?.[event.type]?.find(({ guard }) => {
      if (guard === undefined) return true;
      const holds = decide(this.#use(guard, this.#table.guards, (each) => truthOf(formulaOf(each, given), given)));
      guards.push(holds ? guard : `not ${guard}`);
      return holds;
    });
    const to = branch?.next === state ? undefined : branch?.next;
    const effects: object[] = [];
    for (const deed of branch?.do ?? []) {
      if ('effect' in deed) effects.push(effectOf(deed));
      else given = { ...given, context: this.#updated(deed.update, given) };
    }
    const isIgnored = branch === undefined;
    this.#choices.taken.push({ machine: this.name, from: place, event: event.type, guards, to, isIgnored, isGuessed });
    const { context } = given;
    const isSame = to === undefined && context === place.context;
    return {
      next: isSame ? number : this.#add({ possible: to === undefined ? place.possible : [to], context }),
      effects: effects as Cell<M>['effects'],
      ignored: branch === undefined,
    };
  }

  #updated(name: string, given: Given): Place['context'] {
    const { context: first } = this.#place(0);
    const changes = this.#use(name, this.#table.updates, (update) =>
      mapValues(update, (expression, key): Value => {
        if (!(key in first))
          throw new UnprovableError(`it sets ${key}, which has no first value in the context; add one`);
        const value = formulaOf(expression, given);
        const sort = sortOf(first[key]);
        if (sortOf(value) === sort) return value;
        if (sort === 'Object') return new Formula('true', sort);
        throw new UnprovableError(`it may set ${key} to what is no ${typeof first[key]}; give it a default with ??`);
      }),
    );
    return { ...given.context, ...changes };
  }

  /** Works with a guard or an update, and names it in an error. */
  #use<T, R>(name: string, all: Readonly<Record<string, T>>, work: (definition: T) => R): R {
    try {
      if (all[name] === undefined) throw new UnprovableError('it has no expression; declare it in setup');
      return work(all[name]);
    } catch (error) {
      if (!(error instanceof UnprovableError)) throw error;
      throw new UnprovableError(`${machineFile(this.name)}: the proofs can't follow ${name}, since ${error.message}.`);
    }
  }

  /** States in which an event does the same are one way, and have the same text here; those that it leaves as they are
   *  may differ. */
  #behaviourOf(state: string, type: string): string {
    const branches = this.#table.cells[state]?.[type];
    if (branches === undefined) return '[]';
    return this.#behaviours.getOrInsertComputed(branches, () =>
      JSON.stringify(branches.map((branch) => ({ ...branch, next: branch.next === state ? '' : branch.next }))),
    );
  }

  /** The same state with another value of one field. */
  with(number: number, key: string, value: Value): number {
    const { possible, context } = this.#place(number);
    return this.#add({ possible, context: { ...context, [key]: value } });
  }

  /** Forgets the states of the last way. */
  forget(known: number): void {
    this.#places.length = known;
  }

  get known(): number {
    return this.#places.length;
  }

  /** Finds out in which of some sets a state is. */
  #narrowed(number: number, sets: readonly (readonly string[])[]): number {
    const place = this.#place(number);
    if (place.possible.length === 1) return sets.findIndex(({ length }) => length === 1);
    const names = sets.map((states) => states.map((state) => `${this.name}.${state}`));
    const { values, set } = this.#choices.among(this.name, names);
    place.possible = values.map((value) => value.slice(this.name.length + 1));
    return set;
  }

  #place(number: number): Place {
    const place = this.#places[number];
    if (place === undefined) throw new RangeError(`no state ${number} of ${this.name}`);
    return place;
  }

  #add(place: Place): number {
    return this.#places.push(place) - 1;
  }
}

/** Parameters that depend on the state are left out: nobody who wires machines together looks at them. */
function effectOf({ effect, params }: Extract<Deed, { effect: string }>): object {
  const fixed = Object.entries(params ?? {}).filter(([, value]) => typeof value !== 'object');
  return { type: effect, ...(fixed.length > 0 && { params: Object.fromEntries(fixed) }) };
}
