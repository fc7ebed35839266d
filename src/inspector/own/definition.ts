/** A user's machine as JSON: XState's `MachineConfig` in which each guard, action and actor is a name. Its code and its
 *  context stay in the user's program. Runs in browsers too. Not here: the way back to a machine (machine.ts).
 *  @module */
import type { AnyStateMachine } from 'xstate';
import { ROUTE_EVENT } from '../../machine-formats/model.ts';
import { Names } from './names.ts';
import type { BuiltInAction, GuardExpression, Implementations } from './names.ts';

/** A machine without its code. */
export interface Definition {
  readonly config: Fields;
  /** The guards that `and`, `or`, `not` and `stateIn` made, by their names in `config`. */
  readonly guards?: Readonly<Record<string, GuardExpression>>;
  /** The actions that `raise` and `cancel` made, by their names in `config`. */
  readonly actions?: Readonly<Record<string, BuiltInAction>>;
}

/** A definition, or the sentence that says why there is none. */
export type Outline = { readonly definition: Definition } | { readonly problem: string };

/** Calls a function that makes a definition, and turns its failure into a problem. */
export function outlineOf(make: () => Definition): Outline {
  try {
    return { definition: make() };
  } catch (error) {
    return { problem: error instanceof Error ? error.message : String(error) };
  }
}

/** Whether some logic is a state machine. `instanceof` would miss those of another copy of XState. */
export const isMachine = (logic: unknown): logic is AnyStateMachine =>
  typeof logic === 'object' && logic !== null && 'root' in logic && 'config' in logic && 'implementations' in logic;

/** A machine can't be shown; the message is for the user. */
export class DefinitionError extends Error {}

/** The largest machine that is shown. */
export const definitionLimits = { states: 1_000, transitions: 3_000, depth: 30, characters: 2_000_000 };

type Fields = Readonly<Record<string, unknown>>;

/** An object's fields; none of anything else. */
export const fieldsOf = (value: unknown): Fields =>
  typeof value === 'object' && value !== null ? (value as Fields) : {};

/** Describes a machine.
 *  @param config of a machine, or what JSON has left of it
 *  @param implementations of that machine, if it is at hand
 *  @throws DefinitionError if the machine exceeds `definitionLimits`, or is incomplete */
export function definitionOf(config: unknown, implementations: Implementations = {}): Definition {
  const reader = new Reader(new Names(implementations));
  const definition = { config: reader.machine(config), ...reader.names.builtIns() };
  // The machine itself is not one of its states.
  checkSize('states', reader.states - 1);
  checkSize('transitions', reader.transitions);
  checkSize('characters', JSON.stringify(definition).length);
  return definition;
}

function checkSize(what: 'states' | 'transitions' | 'characters', count: number): void {
  const [has, limit] = [count, definitionLimits[what]].map((number) => number.toLocaleString('en'));
  if (count > definitionLimits[what]) {
    throw new DefinitionError(`The machine has ${has} ${what}; the inspector shows machines of up to ${limit}.`);
  }
}

const listOf = (value: unknown): readonly unknown[] => (value === undefined || value === null ? [] : [value].flat());
const textOf = (value: unknown): string | undefined => (typeof value === 'string' ? value : undefined);

/** Leaves out the fields that are undefined or empty lists. */
const present = (fields: Fields): Fields =>
  Object.fromEntries(
    Object.entries(fields).filter(([, value]) => value !== undefined && !(Array.isArray(value) && value.length === 0)),
  );

/** `@statelyai/inspect` writes these texts in place of what is nested too deeply. */
function whole(value: unknown): unknown {
  if (value !== '[Object]' && value !== '[Array]') return value;
  throw new DefinitionError(
    '@statelyai/inspect has cut this definition off. '
      + 'Raise its option serializationDepthLimit, or use waystate/reporter.',
  );
}

/** Copies the parts of one machine, and counts them. */
class Reader {
  readonly names: Names;
  states = 0;
  transitions = 0;
  /** The transitions that XState gives the machine for its states with a `route`. */
  readonly #routes: Fields[] = [];
  /** The key of the state that is being read. */
  #state = '';

  constructor(names: Names) {
    this.names = names;
  }

  machine(config: unknown): Fields {
    const root = this.#stateOf(config, 0, '');
    return this.#routes.length === 0 ? root : { ...root, on: { ...fieldsOf(root['on']), [ROUTE_EVENT]: this.#routes } };
  }

  #stateOf(config: unknown, depth: number, key: string): Fields {
    if (depth > definitionLimits.depth) {
      throw new DefinitionError(`The machine's states are nested more than ${definitionLimits.depth} levels deep.`);
    }
    this.states += 1;
    const { id, type, history, target, initial, entry, exit, invoke, on, after, always, onDone, states } = fieldsOf(
      whole(config),
    );
    const first = fieldsOf(initial);
    this.#state = key;
    const { route } = fieldsOf(config);
    if (route && typeof id === 'string' && depth > 0) this.#addRoute(route, id);
    return present({
      id: textOf(id),
      type: textOf(type),
      history: history === true ? 'shallow' : textOf(history),
      target: this.#targets(target),
      ...this.#documentation(config),
      initial:
        textOf(whole(initial)) ?? (initial && { target: first['target'], actions: this.#actions(first['actions']) }),
      entry: this.#actions(entry),
      exit: this.#actions(exit),
      invoke: listOf(invoke).map((each) => this.#invoke(each)),
      on: this.#each(on, (each, event) => this.#transitions(each ?? {}, event)),
      after: this.#each(after, (each, delay) => this.#transitions(each, `after ${delay}`)),
      always: this.#transitions(always, 'always'),
      onDone: this.#transitions(onDone, 'done'),
      states: this.#each(states, (each, name) => this.#stateOf(each, depth + 1, name)),
    });
  }

  #addRoute(route: unknown, id: string): void {
    const [transition = {}] = this.#transitions({ ...fieldsOf(route), target: `#${id}` }, 'route');
    const guards = [`to ${id}`, ...listOf(transition['guard'])];
    this.#routes.push({ ...transition, guard: guards.join(' and ') });
  }

  #each(map: unknown, copy: (value: unknown, key: string) => unknown): Fields | undefined {
    const entries = Object.entries(fieldsOf(whole(map)));
    return entries.length === 0
      ? undefined
      : Object.fromEntries(entries.map(([key, value]) => [key, copy(value, key)]));
  }

  #transitions(config: unknown, event: string): readonly Fields[] {
    const use = this.#state === '' ? event : `${event} in ${this.#state}`;
    return listOf(config).map((each) => {
      this.transitions += 1;
      const { target, guard, actions, reenter } =
        typeof each === 'string' ? ({ target: each } as Fields) : fieldsOf(each);
      return present({
        target: this.#targets(target),
        guard: guard === undefined ? undefined : this.names.guard(whole(guard), use),
        actions: this.#actions(actions),
        reenter: reenter === true ? true : undefined,
        ...this.#documentation(each),
      });
    });
  }

  /** A target may be a state node of another part of the machine, and an empty one is none. */
  #targets(target: unknown): readonly string[] {
    const targets = listOf(target).map((each) => textOf(whole(each)) ?? `#${String(fieldsOf(each)['id'])}`);
    return targets.filter((each) => each !== '');
  }

  #actions(actions: unknown): readonly string[] {
    return listOf(actions).map((action) => this.names.action(whole(action)));
  }

  #invoke(config: unknown): Fields {
    const { id, src, onDone, onError, onSnapshot } = fieldsOf(whole(config));
    return present({
      id: textOf(id),
      src: this.names.actor(src),
      onDone: this.#transitions(onDone, 'done'),
      onError: this.#transitions(onError, 'error'),
      onSnapshot: this.#transitions(onSnapshot, 'snapshot'),
    });
  }

  /** Of `meta`, only the sections that Waystate's machines cite: the rest may be any data. */
  #documentation(config: unknown): Fields {
    const { description, meta } = fieldsOf(config);
    const spec = listOf(fieldsOf(meta)['spec']).filter((each) => typeof each === 'string' && !each.startsWith('['));
    return { description: textOf(description), meta: spec.length === 0 ? undefined : { spec } };
  }
}
