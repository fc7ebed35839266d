/** A machine's table whose states needn't be known: it stands where the explorer has a table of numbers
 *  (checker/machine-table.ts), and answers with formulas. It is made from the machine's definition
 *  (src/machine-formats/table.ts). Not here: how machines work together. @module */
import type { AnyStateMachine, EventFrom, SnapshotFrom } from 'xstate';
import type { CatalogueEntry } from '../../machines/catalogue.ts';
import type { Stepper, TimerEvent } from '../../machines/step.ts';
import type { Expression } from '../../src/machine-formats/expression.ts';
import { tableOf } from '../../src/machine-formats/table.ts';
import type { Branch, Deed, Table } from '../../src/machine-formats/table.ts';
import { MachineTable } from '../checker/machine-table.ts';
import type { Cell } from '../checker/machine-table.ts';
import type { Choices } from './choices.ts';
import { Formula, formulaOf, isOneOf, mapValues, not, textOf } from './formula.ts';
import type { Value } from './formula.ts';

/** A state of which not everything is known. */
interface Place {
  /** The states that it can be; fewer, the more has been asked. */
  possible: readonly string[];
  readonly context: Readonly<Record<string, Value>>;
}

/** By step function: each proof has the same machines, but for one mutant. */
const tables = new WeakMap<object, Table>();

/** A machine whose states are formulas. Its name is that of the variable for its state; `name.key` are those of its
 *  context. */
export class FormulaTable<M extends AnyStateMachine> extends MachineTable<M> {
  readonly name: string;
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
    this.#choices = choices;
    this.#places = [
      { possible: [this.#table.initial], context: this.#table.context as Readonly<Record<string, Value>> },
    ];
  }

  get stateNames(): readonly string[] {
    return Object.keys(this.#table.states);
  }

  /** Its variables with their sorts; its states are a sort of their own. */
  get variables(): Readonly<Record<string, string>> {
    const sorts = mapValues(this.#place(0).context, (value) => (typeof value === 'number' ? 'Int' : 'Bool'));
    return this.#byVariable(`${this.name}.states`, sorts);
  }

  /** Any state at all.
   *  @param constants the variables whose values are known */
  any(constants?: ReadonlyMap<string, Value>): number {
    const valueOf = (variable: string): Value => constants?.get(variable) ?? new Formula(variable);
    const context = mapValues(this.#place(0).context, (_, key) => valueOf(`${this.name}.${key}`));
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
    for (const { guard, do: deeds, next } of this.#table.cells[state]?.[event.type] ?? []) {
      const given = { event: event as Readonly<Record<string, unknown>>, context: place.context, state };
      const holds = guard === undefined ? true : formulaOf(this.#table.guards[guard] ?? null, given);
      const isOpen = holds instanceof Formula;
      if (isOpen ? this.#choices.which([holds, not(holds)]) !== 0 : !holds) continue;
      let { context } = place;
      const effects: object[] = [];
      for (const deed of deeds) {
        const valueOf = (expression: Expression): Value => whole(formulaOf(expression, { ...given, context }));
        if ('update' in deed) context = { ...context, ...mapValues(this.#table.updates[deed.update] ?? {}, valueOf) };
        else effects.push(effectOf(deed));
      }
      return {
        next:
          context === place.context && next === state
            ? number
            : this.#add({ possible: next === state ? place.possible : [next], context }),
        effects: effects as Cell<M>['effects'],
        ignored: false,
      };
    }
    return { next: number, effects: [], ignored: true };
  }

  /** States in which an event does the same are one way, and have the same text here; those that it leaves as they are
   *  may differ. */
  #behaviourOf(state: string, type: string): string {
    const branches = this.#table.cells[state]?.[type];
    if (branches === undefined) return '[]';
    const behaviour =
      this.#behaviours.get(branches)
      ?? JSON.stringify(branches.map((branch) => ({ ...branch, next: branch.next === state ? '' : branch.next })));
    this.#behaviours.set(branches, behaviour);
    return behaviour;
  }

  /** The state after the same event has come any number of times, and at least once; undefined where it does more than
   *  count down.
   *  @param times how many times */
  repeated(number: number, event: EventFrom<M> | TimerEvent, times: Formula): number | undefined {
    const { next, effects } = this.step(number, event);
    const [{ possible, context }, after] = [this.#place(number), this.#place(next)];
    if (next === number) return number;
    if (effects.length > 0 || after.possible !== possible) return undefined;
    const downBy = (key: string, by: Formula | number): Value =>
      formulaOf(
        { max: [0, { '-': [{ var: `context.${key}` }, { var: 'event.by' }] }] },
        { event: { by }, context, state: '' },
      );
    const changed = Object.keys(context).filter(
      (key) => textOf(context[key] ?? null) !== textOf(after.context[key] ?? null),
    );
    if (changed.some((key) => textOf(downBy(key, 1)) !== textOf(after.context[key] ?? null))) return undefined;
    return this.#add({
      possible,
      context: { ...context, ...Object.fromEntries(changed.map((key) => [key, downBy(key, times)])) },
    });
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

/** That a machine is in one of some states.
 *  @example
 *  isIn('route', ['open', 'detached']); // '(or (= route route.open) (= route route.detached))' */
export function isIn(machine: string, states: readonly string[]): string {
  const values = states.map((state) => `${machine}.${state}`);
  return isOneOf(machine, values);
}

/** An object is kept as whether it is there. */
const whole = (value: unknown): Value =>
  typeof value === 'object' && value !== null && !(value instanceof Formula) ? true : (value as Value);

/** Parameters that depend on the state are left out: nobody who wires machines together looks at them. */
function effectOf({ effect, params }: Extract<Deed, { effect: string }>): object {
  const fixed = Object.entries(params ?? {}).filter(([, value]) => typeof value !== 'object');
  return { type: effect, ...(fixed.length > 0 && { params: Object.fromEntries(fixed) }) };
}
