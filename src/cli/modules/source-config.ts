/** Makes a configuration that XState accepts of one that was read from a source. Each state and transition gets its
 *  place, and each state the parts that could not be known. @module */
import { relative } from 'node:path';
import { definitionLimits, DefinitionError, fieldsOf } from '../../inspector/own/definition.ts';
import { originOf, Unknown } from './values.ts';
import type { Place } from './values.ts';

type Fields = Record<string, unknown>;

/** The state in which a level begins whose initial state is not known. */
const UNKNOWN_STATE = '?';

/** A place as people and editors read it: `src/door.ts:12`. */
export const placeText = ({ file, line }: Place): string => `${relative('.', file)}:${line}`;

const listOf = (value: unknown): unknown[] => (value === undefined || value === null ? [] : [value].flat());

interface State {
  readonly config: Fields;
  readonly parent: State | undefined;
  readonly children: Map<string, State>;
  /** The texts of its parts that are not known. */
  readonly unknown: string[];
  readonly transitions: Fields[];
}

export class SourceConfig {
  readonly config: Fields;
  /** What is not known of the states and transitions. Guards, actions and actors are shown by their text instead. */
  readonly unknown: Unknown[] = [];
  readonly #states: State[] = [];

  /** @throws DefinitionError if it has too many states */
  constructor(config: unknown, place: Place) {
    const root = this.#state(config, place, undefined);
    this.config = root.config;
    // A target that leads nowhere is the user's mistake, unless it may be among what is not known.
    if (this.unknown.length > 0) for (const state of this.#states) this.#dropMissing(state);
  }

  /** The fields of an object that are known. */
  #known(value: unknown, { unknown }: State): Fields {
    const gaps = value instanceof Unknown ? [value] : (originOf(value)?.gaps ?? []);
    this.unknown.push(...gaps);
    unknown.push(...gaps.map(({ text }) => text));
    return value instanceof Unknown ? {} : { ...fieldsOf(value) };
  }

  #state(value: unknown, place: Place, parent: State | undefined): State {
    if (this.#states.length > definitionLimits.states)
      throw new DefinitionError(`The machine has more than ${definitionLimits.states.toLocaleString('en')} states.`);
    const state: State = { config: {}, parent, children: new Map(), unknown: [], transitions: [] };
    this.#states.push(state);
    const { config } = state;
    Object.assign(config, this.#known(value, state));
    const at = (object: unknown, key: string): Place => originOf(object)?.keys.get(key) ?? place;
    const mapped = (object: unknown, copy: (each: unknown, place: Place, key: string) => unknown): Fields =>
      Object.fromEntries(
        Object.entries(this.#known(object, state)).map(([key, each]) => [key, copy(each, at(object, key), key)]),
      );
    const withTransitions = (copy: Fields, original: unknown, keys: readonly string[]): Fields => {
      for (const key of keys) copy[key] = this.#transitions(copy[key], at(original, key), state);
      return copy;
    };
    for (const key of ['type', 'initial', 'target'])
      if (config[key] instanceof Unknown) config[key] = void this.#known(config[key], state);
    for (const key of ['on', 'after'])
      config[key] = mapped(config[key], (each, where) => this.#transitions(each ?? {}, where, state));
    withTransitions(config, value, ['always', 'onDone']);
    config['invoke'] = listOf(config['invoke']).map((each) => {
      return withTransitions(this.#known(each, state), each, ['onDone', 'onError', 'onSnapshot']);
    });
    config['states'] = mapped(config['states'], (each, where, key) => {
      return state.children.set(key, this.#state(each, where, state)).get(key)?.config;
    });
    config['meta'] = { spec: fieldsOf(config['meta'])['spec'], place: placeText(place), unknown: state.unknown };
    return state;
  }

  #transitions(value: unknown, place: Place, state: State): Fields[] {
    return listOf(value).map((each) => {
      const isTarget = typeof each === 'string' || each instanceof Unknown;
      const transition = isTarget ? { target: each } : this.#known(each, state);
      const targets = listOf(transition.target);
      this.unknown.push(...targets.filter((target) => target instanceof Unknown));
      const where = Array.isArray(value) ? (originOf(each)?.place ?? place) : place;
      const meta = { spec: fieldsOf(fieldsOf(transition)['meta'])['spec'], place: placeText(where) };
      state.transitions.push({ ...transition, target: targets, meta });
      return state.transitions.at(-1) as Fields;
    });
  }

  #dropMissing(state: State): void {
    const { config, children } = state;
    const initial = fieldsOf(config['initial'])['target'] ?? config['initial'];
    const needsInitial = config['type'] !== 'parallel' && (children.size > 0 || initial !== undefined);
    if (needsInitial && !children.has(String(initial))) {
      const name = typeof initial === 'string' ? initial : UNKNOWN_STATE;
      config['initial'] = name;
      config['states'] = { [name]: { meta: { unknown: ['the initial state'] } }, ...fieldsOf(config['states']) };
    }
    for (const transition of state.transitions) {
      const targets = transition['target'] as unknown[];
      const missing = targets.filter((target) => typeof target !== 'string' || !this.#exists(target, state));
      const shown = missing.map((target) => `→ ${target instanceof Unknown ? target.text : String(target)} (?)`);
      transition['target'] = targets.filter((target) => !missing.includes(target));
      transition['actions'] = [...shown, ...listOf(transition['actions'])];
    }
  }

  #exists(target: string, source: State): boolean {
    const [first = '', ...rest] = target.split(/(?<!\\)\./).map((key) => key.replaceAll('\\.', '.'));
    const byId = (): State | undefined => this.#states.find(({ config }) => `#${String(config['id'])}` === first);
    const start = first === '' ? source : first.startsWith('#') ? byId() : source.parent?.children.get(first);
    return rest.reduce((state, key) => state?.children.get(key), start) !== undefined;
  }
}

/** Copies some keys of `meta` from a configuration of the source to a definition's, state by state. What only running
 *  has made gets those of the state around it. */
export function copyMeta(target: unknown, source: unknown, keys: readonly string[], outer: unknown = {}): void {
  const [to, from] = [target as Fields, fieldsOf(source)];
  const meta = from['meta'] ?? { place: fieldsOf(outer)['place'] };
  const copied = keys.map((key) => [key, fieldsOf(meta)[key]] as const).filter(([, each]) => listOf(each).length > 0);
  to['meta'] = { ...fieldsOf(to['meta']), ...Object.fromEntries(copied) };
  const copyAll = (targets: unknown, sources: unknown): void =>
    listOf(targets).forEach((each, index) => copyMeta(each, listOf(sources)[index], keys, meta));
  for (const key of ['always', 'onDone', 'onError', 'onSnapshot', 'invoke']) copyAll(to[key], from[key]);
  for (const key of ['on', 'after', 'states'])
    for (const [name, each] of Object.entries(fieldsOf(to[key]))) copyAll(each, fieldsOf(from[key])[name]);
}
