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
  readonly version: 4 | 5 | undefined;
  readonly assumptions: readonly string[];
  readonly provide = newFunction(([more]) => new SourceMachine(this.config, [this.implementations, more], this));
  readonly withConfig = this.provide;
  readonly withContext = newFunction(() => this);

  /** @param given what `setup`, `createMachine` and `provide` have been given, in this order */
  constructor(
    config: unknown,
    given: readonly unknown[],
    call: Pick<SourceMachine, 'place' | 'version' | 'assumptions'>,
  ) {
    const merged = (...keys: string[]) =>
      Object.assign({}, ...given.flatMap((each) => keys.map((key) => fieldsOf(fieldsOf(each)[key])))) as never;
    this.config = config;
    this.implementations = { actions: merged('actions'), actors: merged('actors', 'services') };
    this.place = call.place;
    this.version = call.version;
    this.assumptions = call.assumptions;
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

/** The creators of actions that only XState 4 has. */
const olderCreators = {
  ...Object.fromEntries(
    ['choose', 'pure', 'respond', 'escalate', 'sendUpdate', 'start', 'stop'].map((type) => [
      type,
      newFunction(() => ({ type })),
    ]),
  ),
  send: newFunction(([event, options]) => ({ ...fieldsOf(options), type: 'xstate.send', event })),
};

const machineCreator = (given: readonly unknown[], version: 4 | 5 | undefined) =>
  newFunction(([config, more], place, assumptions = []) => {
    return new SourceMachine(config, [...given, more], { place, version, assumptions });
  });

const setupOf = (given: readonly unknown[]): object => ({
  ...Object.fromEntries(creators),
  createMachine: machineCreator(given, given.length > 0 ? 5 : undefined),
  extend: newFunction(([more]) => setupOf([...given, more])),
  createStateConfig: identity,
  createAction: identity,
});

/** The exports of the package `xstate`, in versions 4 and 5. */
export const xstateExports: object = {
  ...setupOf([]),
  setup: newFunction(setupOf),
  createActor: newFunction(([logic]) => ({ logic })),
  ...olderCreators,
  actions: { ...Object.fromEntries(creators), ...olderCreators },
  Machine: machineCreator([], 4),
  interpret: newFunction(([machine]) => ({ machine })),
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
