/** A machine compiled to a table, cell by cell as they are needed: each is flattened once (engine/flat.ts), and what
 *  XState did there is done again without it, at a thirtieth of the cost. Held to the
 *  interpreter, state by state, by test/machines/compiled.test.ts. Not here: machines that are more than a tree of
 *  states with named guards and actions; the interpreter takes those. @module */
import type { AnyStateMachine, AnyStateNode, EventObject, StateValue } from 'xstate';
import { ALWAYS, ComputedParams, cycleOf, flatten } from './flat.ts';
import { guardsOf, isInlineGuard } from './guards.ts';
import { nodesOf, surroundings } from './interpreter.ts';
import type { Ordered, Snapshot } from './interpreter.ts';
import type { EngineStep } from './probe.ts';

interface Given {
  readonly context: unknown;
  readonly event: EventObject;
}
/** One of XState's own, such as `stateIn`, also looks at the state. */
type Guard = ((given: Given) => boolean) & {
  readonly check?: (state: Snapshot, given: Given, guard: Guard) => boolean;
};
type Params = (given: Given) => unknown;
/** Gives a context, or new values of it. */
type Assign = (given: Given, params: unknown) => object;

/** An action as XState keeps it: new values all at once, or one by one. */
interface Action {
  readonly assignment?: Assign | Readonly<Record<string, unknown>>;
  readonly resolve?: unknown;
}

/** One thing that a branch does, in its order. */
interface Deed {
  /** Gives the whole next context. */
  readonly assign: Assign | undefined;
  /** Works the parameters out, where they are not fixed. */
  readonly params: Params | undefined;
  readonly effect: Ordered;
}

interface Branch {
  readonly guard: Guard | undefined;
  /** Those that depend on the context or the event. */
  readonly deeds: readonly Deed[];
  /** All effects in their order, without the parameters that are worked out. */
  readonly effects: readonly Ordered[];
  readonly next: Place;
}

/** One state, without regard to the context. */
interface Place {
  readonly snapshot: Snapshot;
  readonly cells: Map<string, readonly Branch[]>;
}

const NONE: readonly never[] = [];

/** A step that gives what the interpreter gives; undefined for a machine that can't be compiled.
 *  @param initial the state in which the machine begins */
export function compile(machine: AnyStateMachine, initial: Snapshot): EngineStep | undefined {
  const nodes = nodesOf(machine.root);
  if (initial.status === 'error' || !hasPlainImplementations(machine) || !nodes.every(isPlain)) return undefined;
  const flat = flatten(machine);
  if (machine.root.always !== undefined || cycleOf(machine, flat) !== undefined) return undefined;
  const guards = guardsOf(machine) as Readonly<Record<string, Guard>>;
  const actions = machine.implementations.actions as Readonly<Record<string, Action>>;

  const events: ReadonlySet<string> = new Set(machine.events);
  const places = new Map<string, Place>();
  /** The same by the value itself, which states that were made here share. */
  const known = new Map<unknown, Place>();

  const placeOf = (value: Snapshot['value'], snapshot?: Snapshot): Place => {
    const found = known.get(value) ?? places.get(JSON.stringify(value));
    if (found !== undefined) return found;
    const place = {
      snapshot: snapshot ?? machine.resolveState({ value, context: initial.context } as never),
      cells: new Map<string, readonly Branch[]>(),
    };
    places.set(JSON.stringify(value), place);
    known.set(place.snapshot.value, place);
    return place;
  };

  const branchesOf = ({ snapshot }: Place, type: string): readonly Branch[] =>
    flat(snapshot.value as StateValue, type).map((branch) => {
      const deeds = branch.actions.map((action) => deedOf(action, actions));
      return {
        guard: branch.guard === undefined ? undefined : guards[branch.guard],
        deeds: deeds.filter(({ assign, params }) => (assign ?? params) !== undefined),
        effects: deeds.flatMap(({ assign, effect }) => (assign === undefined ? [effect] : [])),
        next: placeOf(branch.next),
      };
    });

  placeOf(initial.value, initial);
  const take = (state: Snapshot, event: EventObject, type: string): ReturnType<EngineStep> => {
    const place = known.get(state.value) ?? placeOf(state.value);
    let branches = place.cells.get(type);
    if (branches === undefined) {
      if (!events.has(type) && type !== ALWAYS) return { state, effects: NONE, ignored: true };
      branches = branchesOf(place, type);
      place.cells.set(type, branches);
    }
    for (const { guard, deeds, effects: fixed, next } of branches) {
      let context: unknown = state.context;
      if (guard !== undefined && !holds(guard, state, event)) continue;
      const effects = fixed.slice();
      for (const { assign, params, effect } of deeds) {
        const given = { context, event, self: surroundings.self, system: surroundings.system };
        const worked = params === undefined ? effect.params : params(given);
        if (assign !== undefined) context = assign(given, worked);
        else if (worked !== undefined) effects[fixed.indexOf(effect)] = { type: effect.type, params: worked };
      }
      const { snapshot } = next;
      return {
        state:
          next === place && context === state.context
            ? state
            : context === snapshot.context
              ? snapshot
              : { ...snapshot, context },
        effects,
        ignored: false,
      };
    }
    return { state, effects: NONE, ignored: true };
  };
  if (nodes.every(({ always }) => always === undefined)) return (state, event) => take(state, event, event.type);
  return (state, event) => {
    let step = take(state, event, event.type);
    while (!step.ignored) {
      const next = take(step.state, event, ALWAYS);
      if (next.ignored) break;
      step = { ...next, effects: [...step.effects, ...next.effects] };
    }
    return step;
  };
}

function holds(guard: Guard, state: Snapshot, event: EventObject): boolean {
  const given = { context: state.context as unknown, event };
  return guard.check === undefined ? guard(given) : guard.check(state, given, guard);
}

/** Whether a cell can record all that the machine's guards, actions and delays do. */
function hasPlainImplementations({ implementations: { guards, actions, delays, actors } }: AnyStateMachine): boolean {
  return (
    Object.values(guards).every((guard) => typeof guard === 'function')
    && Object.values(actions as Record<string, Action>).every(({ resolve, assignment }) => !resolve || assignment)
    && Object.values(delays).every((delay) => typeof delay === 'number')
    && Object.keys(actors).length === 0
  );
}

/** Whether an event takes at most one transition in a state, with a guard and actions that have names. */
function isPlain({ config, type, initial, after, always = [], transitions, machine }: AnyStateNode): boolean {
  const { entry, exit, invoke, output } = config;
  const isNamed = (action: unknown): boolean => typeof action !== 'function';
  const hasName = (guard: unknown): boolean => guard === undefined || typeof guard === 'string' || isInlineGuard(guard);
  return (
    type !== 'parallel'
    && type !== 'history'
    && [entry, exit, invoke, output].every((part) => part === undefined)
    && (type !== 'compound' || initial.actions.length === 0)
    // XState takes a transition at once if its delay has no value.
    && after.every(({ delay }) => typeof delay === 'number' || String(delay) in machine.implementations.delays)
    && [...transitions.keys()].every((event) => !event.includes('*') && !event.startsWith('xstate.done.'))
    && [...transitions.values(), always].flat().every(({ guard, actions }) => hasName(guard) && actions.every(isNamed))
  );
}

function deedOf({ type, params }: Ordered, actions: Readonly<Record<string, Action>>): Deed {
  const assignment = actions[type]?.assignment;
  const isComputed = params instanceof ComputedParams;
  return {
    assign: typeof assignment === 'object' ? oneByOne(assignment) : assignment && allAtOnce(assignment),
    params: isComputed ? params.compute : undefined,
    effect: isComputed || params === undefined ? { type } : { type, params },
  };
}

const allAtOnce =
  (assignment: Assign): Assign =>
  (given, params) => ({ ...(given.context as object), ...assignment(given, params) });

function oneByOne(assignment: Readonly<Record<string, unknown>>): Assign {
  const names = Object.keys(assignment);
  return (given, params) => {
    const values: Record<string, unknown> = { ...(given.context as object) };
    for (const name of names) {
      const value = assignment[name];
      values[name] = typeof value === 'function' ? (value as Assign)(given, params) : value;
    }
    return values;
  };
}
