/** The functions of XState and of JavaScript that a source may call while it is read. They only build data. @module */
import * as xstate from 'xstate';
import { fieldsOf } from '../../inspector/own/definition.ts';
import { callOf, newFunction, newObject, originOf, spread } from './values.ts';
import type { Place } from './values.ts';

/** What `createMachine` is given, and where. */
export class SourceMachine {
  readonly config: unknown;
  readonly implementations: Readonly<Record<'actions' | 'actors', Readonly<Record<string, unknown>>>>;
  readonly place: Place;
  readonly provide = newFunction(([more]) => new SourceMachine(this.config, [this.implementations, more], this.place));

  /** @param given what `setup`, `createMachine` and `provide` have been given, in this order */
  constructor(config: unknown, given: readonly unknown[], place: Place) {
    const merged = (key: string) => Object.assign({}, ...given.map((each) => fieldsOf(fieldsOf(each)[key]))) as never;
    this.config = config;
    this.implementations = { actions: merged('actions'), actors: merged('actors') };
    this.place = place;
  }
}

/** XState's own functions keep their arguments for later, and call none of them. */
const creators = [
  ...['assign', 'raise', 'cancel', 'sendTo', 'sendParent', 'forwardTo', 'emit', 'log', 'enqueueActions'],
  ...['spawnChild', 'stopChild', 'and', 'or', 'not', 'stateIn'],
  ...['fromPromise', 'fromCallback', 'fromObservable', 'fromEventObservable', 'fromTransition'],
].map((name) => {
  const create = fieldsOf(xstate)[name] as (...args: readonly unknown[]) => unknown;
  const takesList = name === 'and' || name === 'or';
  return [name, newFunction((args) => (takesList && !Array.isArray(args[0]) ? undefined : create(...args)))] as const;
});

const identity = newFunction(([value]) => value);

const setupOf = (given: readonly unknown[]): object => ({
  ...Object.fromEntries(creators),
  createMachine: newFunction(([config, more], place) => new SourceMachine(config, [...given, more], place)),
  extend: newFunction(([more]) => setupOf([...given, more])),
  createStateConfig: identity,
  createAction: identity,
});

/** The exports of the package `xstate`. */
export const xstateExports: object = {
  ...setupOf([]),
  setup: newFunction(setupOf),
  createActor: newFunction(([logic]) => ({ logic })),
};

/** Only of an object that is known whole. */
const listing = (list: (object: object) => unknown[]) =>
  newFunction(([object]) => (originOf(object)?.gaps.length === 0 ? list(object as object) : undefined));

const objectFunctions = {
  freeze: identity,
  keys: listing(Object.keys),
  values: listing(Object.values),
  entries: listing(Object.entries),
  fromEntries: newFunction(([entries], place) => {
    if (!Array.isArray(entries)) return undefined;
    const made = newObject(place);
    for (const entry of entries as unknown[]) {
      const [key, value] = Array.isArray(entry) ? (entry as unknown[]) : [entry];
      spread(typeof key === 'string' || typeof key === 'number' ? { [key]: value } : key, made);
    }
    return made[0];
  }),
};

/** The names that need no declaration. */
export const globals = new Map<string, () => unknown>([
  ['undefined', () => undefined],
  ['Object', () => objectFunctions],
]);

/** The one method that is known: `map` of a list. */
export function methodOf(object: object, key: string): unknown {
  if (!Array.isArray(object) || key !== 'map') return undefined;
  return newFunction(([mapper], place) => {
    const results = object.map((each, index) => callOf(mapper)?.([each, index, object], place));
    return results.includes(undefined) ? undefined : results;
  });
}
