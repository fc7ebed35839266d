/** Makes a configuration that XState 5 accepts of one that a file has, which may be incomplete, wrong, or of XState 4.
 *  Each state and transition gets its place, and each state the parts that could not be known. @module */
import { relative } from 'node:path';
import { and, not } from 'xstate';
import { definitionLimits, DefinitionError, fieldsOf } from '../../inspector/own/definition.ts';
import { NO_STATE } from '../../machine-formats/model.ts';
import { lacksInitial, listOf, pathOf, resolveTarget } from './state-tree.ts';
import type { Fields, State } from './state-tree.ts';
import { Conditional, originOf, Unknown } from './values.ts';
import type { Place } from './values.ts';
import { keyOfVersion, signOfVersion4, upgrade } from './version4.ts';

/** The state in which a level begins whose initial state is not known. */
const UNKNOWN_STATE = '?';
/** A recursive function can nest conditions without end. */
const MOST_CONDITIONS = 5;

/** A place as people and editors read it: `src/door.ts:12`. */
export const placeText = ({ file, line }: Place): string => `${relative('.', file)}:${line}`;

/** What is known of a machine beside its configuration. */
export interface Circumstances {
  readonly place: Place;
  /** The version of XState, if the way in which the machine is made tells it. */
  readonly version: 4 | 5 | undefined;
  readonly isProjectOfVersion4: boolean;
  readonly assumptions: readonly string[];
}

export class SourceConfig {
  readonly config: Fields;
  /** What is not known of the states and transitions. Guards, actions and actors are shown by their text instead. */
  readonly unknown: Unknown[] = [];
  /** Sentences about what XState would refuse, each with its place. */
  readonly mistakes: string[] = [];
  /** Why it is read as XState 4, if it is. */
  readonly whyVersion4: string | undefined;
  readonly #states: State[] = [];
  /** A target that leads nowhere is the user's mistake, unless it may be among what is not known. */
  readonly #isWhole: boolean;

  /** @throws DefinitionError if it has too many states */
  constructor(config: unknown, circumstances: Circumstances) {
    const { place, assumptions } = circumstances;
    this.config = this.#state(config, '', place, undefined).config;
    this.config['meta'] = { ...fieldsOf(this.config['meta']), assumptions };
    this.whyVersion4 = whyVersion4(this.#states, circumstances);
    if (this.whyVersion4 !== undefined) upgrade(this.#states);
    const hasUnknownId = this.#states.some((state) => state.config['id'] instanceof Unknown);
    this.#isWhole = this.unknown.length === 0 && assumptions.length === 0 && !hasUnknownId;
    for (const state of this.#states) {
      this.#mendInitial(state);
      this.#mendTransitions(state);
    }
  }

  /** The fields of an object that are known. */
  #known(value: unknown, state: State): Fields {
    const gaps = value instanceof Unknown ? [value] : (originOf(value)?.gaps ?? []);
    const isNoted = (text: string, at: State | undefined): boolean =>
      at !== undefined && (at.unknown.includes(text) || isNoted(text, at.parent));
    this.unknown.push(...gaps);
    for (const { text } of gaps) if (!isNoted(text, state)) state.unknown.push(text);
    return value instanceof Unknown ? {} : { ...fieldsOf(value) };
  }

  #state(value: unknown, key: string, place: Place, parent: State | undefined): State {
    if (this.#states.length > definitionLimits.states)
      throw new DefinitionError(`The machine has more than ${definitionLimits.states.toLocaleString('en')} states.`);
    const state: State = { key, config: {}, place, parent, children: new Map(), unknown: [], transitions: [] };
    this.#states.push(state);
    const { config } = state;
    Object.assign(config, this.#known(value, state));
    const at = (object: unknown, key: string): Place => originOf(object)?.keys.get(key) ?? place;
    const mapped = (object: unknown, copy: (each: unknown, place: Place, key: string) => unknown): Fields =>
      Object.fromEntries(
        Object.entries(this.#known(object, state)).map(([key, each]) => [key, copy(each, at(object, key), key)]),
      );
    const withTransitions = (copy: Fields, original: unknown, keys: readonly string[]): Fields => {
      for (const key of keys) copy[key] = this.#transitions(copy[key], key, at(original, key), state);
      return copy;
    };
    for (const key of ['type', 'initial', 'target'])
      if (config[key] instanceof Unknown) config[key] = void this.#known(config[key], state);
    state.hasLists = Array.isArray(config['on']) || Array.isArray(config['after']);
    config['on'] = mapped(keyed(config['on'], 'event'), (each, where, event) => {
      return this.#transitions(each ?? {}, event || 'always', where, state);
    });
    config['after'] = mapped(keyed(config['after'], 'delay'), (each, where, delay) => {
      return this.#transitions(each, `after ${delay}`, where, state);
    });
    withTransitions(config, value, ['always', 'onDone']);
    config['invoke'] = listOf(config['invoke']).map((each) => {
      // XState 4 takes a machine in place of `{ src: machine }`.
      if ('config' in fieldsOf(each)) return { src: each };
      return withTransitions(this.#known(each, state), each, ['onDone', 'onError', 'onSnapshot']);
    });
    config['states'] = mapped(config['states'], (each, where, key) => {
      return state.children.set(key, this.#state(each, key, where, state)).get(key)?.config;
    });
    config['meta'] = { spec: fieldsOf(config['meta'])['spec'], place: placeText(place), unknown: state.unknown };
    return state;
  }

  #transitions(value: unknown, event: string, outer: Place, state: State, conditions: unknown[] = []): Fields[] {
    return listOf(value).flatMap((each) => {
      const isTarget = typeof each === 'string' || each instanceof Unknown || '__xstatenode' in fieldsOf(each);
      const transition: Fields = isTarget ? { target: each } : this.#known(each, state);
      const place = Array.isArray(value) ? (originOf(each)?.place ?? outer) : outer;
      const { target } = transition;
      if (target instanceof Conditional && conditions.length < MOST_CONDITIONS) {
        this.#known(target.test, state);
        return target.branches().flatMap((branch, index) => {
          const all = [...conditions, index === 0 ? target.test.type : not(target.test.type as never)];
          return this.#transitions(isTarget ? branch : { ...transition, target: branch }, event, place, state, all);
        });
      }
      const targets = listOf(target)
        .filter((one) => one !== '')
        .map(targetText);
      this.unknown.push(...targets.filter((one) => one instanceof Unknown));
      const meta = { spec: fieldsOf(transition['meta'])['spec'], place: placeText(place) };
      const config = { ...transition, target: targets, meta };
      state.transitions.push({ config, event, place, conditions });
      return config;
    });
  }

  #noteMistake(state: State, text: string, place = state.place): void {
    const meta = state.config['meta'] as Fields;
    meta['mistakes'] = [...listOf(meta['mistakes']), text];
    this.mistakes.push(`in ${pathOf(state).join('.') || 'the machine'}, ${text} (${placeText(place)})`);
  }

  #mendInitial(state: State): void {
    const { config, children, unknown } = state;
    const initial = fieldsOf(config['initial'])['target'] ?? config['initial'];
    const beginAt = (key: string, child: Fields): void =>
      void Object.assign(config, { initial: key, states: { [key]: child, ...fieldsOf(config['states']) } });
    if (config['type'] === 'parallel' || (this.#isWhole && children.size === 0)) return void delete config['initial'];
    if (initial ? children.has(String(initial)) : !lacksInitial(state)) return;
    if (initial ? !this.#isWhole : unknown.length > 0)
      return beginAt(typeof initial === 'string' ? initial : UNKNOWN_STATE, {
        meta: { unknown: ['the initial state'] },
      });
    if (initial) this.#noteMistake(state, `the initial state "${String(initial)}" does not exist`);
    else if (this.whyVersion4 === undefined) this.#noteMistake(state, '"initial" is missing');
    beginAt(NO_STATE, {});
  }

  #mendTransitions(state: State): void {
    /** Takes the targets that lead nowhere out of a configuration, and gives their texts. */
    const dropMissing = (config: Fields, event: string, place: Place): string[] => {
      const targets = listOf(config['target']);
      const missing = targets.filter((target) => resolveTarget(target, state, this.#states) === undefined);
      const texts = missing.map((target) => (target instanceof Unknown ? target.text : String(target)));
      config['target'] = targets.filter((target) => !missing.includes(target));
      for (const text of texts) {
        if (this.#isWhole) this.#noteMistake(state, `${event} leads nowhere: there is no state "${text}"`, place);
        else state.unknown.push(`the target ${text}`);
      }
      return texts.map((text) => `→ ${text} (${this.#isWhole ? 'no such state' : '?'})`);
    };
    if (listOf(state.config['target']).some((target) => typeof target === 'string'))
      dropMissing(state.config, 'the default', state.place);
    for (const { config, event, place, conditions } of state.transitions) {
      config['actions'] = [...dropMissing(config, event, place), ...listOf(config['actions'])];
      const foreign = (this.whyVersion4 === undefined ? ['cond', 'in'] : []).find((key) => config[key]);
      if (foreign) this.#noteMistake(state, `${event} has "${foreign}", which is no guard in XState 5`, place);
      const guards = [...conditions, ...listOf(config['guard'])];
      config['guard'] = guards.length > 1 ? and(guards as never[]) : guards[0];
    }
  }
}

/** A project may have both versions, or none installed, so the machine's own keys count most. */
function whyVersion4(states: readonly State[], { version, isProjectOfVersion4 }: Circumstances): string | undefined {
  if (version === 4) return 'that version makes it';
  if (version === 5) return undefined;
  const hasKeyOf5 = keyOfVersion(5, states) !== undefined;
  if (isProjectOfVersion4 && (!hasKeyOf5 || keyOfVersion(4, states) !== undefined)) return 'the project uses it';
  const sign = hasKeyOf5 ? undefined : signOfVersion4(states);
  return sign && `it has ${sign}`;
}

/** XState 4 also takes `on` and `after` as lists of transitions, each with its `event` or `delay`. */
function keyed(value: unknown, field: string): unknown {
  if (!Array.isArray(value)) return value;
  return Object.groupBy(value as unknown[], (each, index) => {
    const key = each instanceof Unknown ? each : fieldsOf(each)[field];
    return typeof key === 'function' ? `computed delay ${index + 1}` : key instanceof Unknown ? key.type : String(key);
  });
}

/** A target may be a state node. */
const targetText = (target: unknown): unknown =>
  'machine' in fieldsOf(target) ? `#${String(fieldsOf(target)['id'])}` : target;

/** Copies some keys of `meta` from a configuration of the source to a definition's, state by state. What only running
 *  has made gets those of the state around it. */
export function copyMeta(target: unknown, source: unknown, keys: readonly string[], outer: unknown = {}): void {
  const [to, from] = [target as Fields, fieldsOf(source)];
  const meta = { place: fieldsOf(outer)['place'], ...fieldsOf(from['meta']) };
  const copied = keys.map((key) => [key, fieldsOf(meta)[key]] as const).filter(([, each]) => listOf(each).length > 0);
  to['meta'] = { ...fieldsOf(to['meta']), ...Object.fromEntries(copied) };
  const copyAll = (targets: unknown, sources: unknown): void =>
    listOf(targets).forEach((each, index) => copyMeta(each, listOf(sources)[index], keys, meta));
  for (const key of ['always', 'onDone', 'onError', 'onSnapshot', 'invoke']) copyAll(to[key], from[key]);
  for (const key of ['on', 'after', 'states'])
    for (const [name, each] of Object.entries(fieldsOf(to[key]))) copyAll(each, fieldsOf(from[key])[name]);
}
