/** The rule for the hooks of extensions (DESIGN D26): what each may return, whether the server can wait for it, and
 *  what stands in for any other result. Not here: how the core waits (promised.ts), who applies the rule to plugins and
 *  programs (src/server/plugins/guard.ts). @module */
import type { Element } from 'ltx';
import { StanzaError } from '../stanzas/error.ts';
import { StoreFailure } from '../store/task.ts';
import type { EnteringStanza } from './feature.ts';

/** A kind of result: its test, which also gets the hook's arguments, and its name in a sentence. */
type Kind = readonly [is: (value: unknown, args: readonly unknown[]) => boolean, name: string];

export interface HookRule {
  /** What it may return; where it may wait, also what its task or promise may end with. */
  readonly result: Kind;
  /** What the server can wait for: a task, or a task and a promise. */
  readonly waitsFor?: 'task' | 'promise';
  /** It returns `undefined` at once for a case that is not its own, and else a task or a promise. */
  readonly isDeferred?: true;
  /** Gives the result in place of one that is wrong, thrown or late. Without it, the failure is thrown on. */
  readonly refuse?: () => unknown;
}

/** A filter that fails lets nothing through, and the sender may try again. */
const unchecked = new StanzaError('internal-server-error', 'The server could not check this.', undefined, 'wait');
export const unanswered = new StanzaError('internal-server-error', undefined, undefined, 'wait');

type Members = Readonly<Record<string, unknown>>;
type Test = (value: unknown) => boolean;

export const isPromise = (value: unknown): value is Promise<unknown> =>
  typeof (value as Members | null | undefined)?.['then'] === 'function';

const isText: Test = (value) => typeof value === 'string';
const isBoolean: Test = (value) => typeof value === 'boolean';
const isNothing: Test = (value) => value === undefined || value === null;
const isObject = (value: unknown): value is Members => typeof value === 'object' && value !== null;
const isIterable: Test = (value) => isObject(value) && Symbol.iterator in value;
function listOf(test: Test): Test {
  return (value) => Array.isArray(value) && value.every(test);
}
function optional(test: Test): Test {
  return (value) => value === undefined || test(value);
}
function objectWith(tests: Readonly<Record<string, Test>>): Test {
  return (value) => isObject(value) && Object.entries(tests).every(([name, test]) => test(value[name]));
}

/** By its shape, since a program may have a copy of ltx of its own. A child that is no text can't be written. */
function isElement(value: unknown): value is Element {
  if (!isObject(value) || typeof value['getChild'] !== 'function' || !isText(value['name'])) return false;
  const { children } = value;
  return Array.isArray(children) && children.every((child) => isText(child) || isElement(child));
}

function isVerdict(value: unknown, [, entering]: readonly unknown[]): boolean {
  if (value === null || value instanceof StanzaError) return true;
  const { stanza } = entering as EnteringStanza;
  const passed = value === undefined ? stanza : value;
  return isElement(passed) && passed.name === stanza.name;
}

const isAnswer: Test = (value) => value === null || value instanceof StanzaError || isElement(value);
const areFields = listOf(objectWith({ var: isText, values: optional(listOf(isText)) }));
const isForm = objectWith({ title: optional(isText), instructions: optional(isText), fields: areFields });
const isInfoForm = objectWith({
  type: isText,
  fields: (value) => isObject(value) && Object.values(value).every(listOf(isText)),
});

const resultMembers = {
  note: optional(isText),
  isWarning: () => true,
  fields: optional(areFields),
  elements: optional(listOf(isElement)),
  afterwards: optional((value) => typeof value === 'function'),
};

/** Each member of a result is optional, so an `Error` or a backend's `{ ok: false }` would count as success. */
function isCommandResult(value: unknown): boolean {
  if (value instanceof StanzaError) return true;
  if (!isObject(value) || value instanceof Error) return false;
  const isEmpty = Object.getPrototypeOf(value) === Object.prototype && Object.keys(value).length === 0;
  const isMeant = isEmpty || Object.keys(resultMembers).some((name) => name in value);
  return isMeant && objectWith(resultMembers)(value);
}

const anything: Kind = [() => true, 'anything'];
const answer: Kind = [isAnswer, 'an Element, null or a StanzaError'];

const answering: HookRule = { result: answer, waitsFor: 'promise', refuse: () => unanswered };

/** Whoever runs the task takes this as a store that has failed: nothing counts as done, and it can be tried again. */
function failTask(): never {
  throw new StoreFailure('an extension has failed');
}

/** The hooks whose results the server uses. All others are only told something. */
export const hookRules = {
  stanza: {
    result: [isVerdict, 'undefined, null, a StanzaError or an Element of the same kind'],
    waitsFor: 'promise',
    refuse: () => unchecked,
  },
  answer: answering,
  discover: { ...answering, result: [optional(isAnswer), 'undefined, an Element, null or a StanzaError'] },
  mayRun: { result: [isBoolean, 'true or false'], waitsFor: 'promise', refuse: () => false },
  form: {
    ...answering,
    result: [(value) => value instanceof StanzaError || optional(isForm)(value), 'an object with fields'],
  },
  run: { ...answering, result: [isCommandResult, 'a StanzaError, or an object such as { note }'] },
  document: { ...answering, isDeferred: true },
  vcard: { ...answering, isDeferred: true },
  beforeAuthentication: { ...answering, isDeferred: true },
  forget: { result: anything, waitsFor: 'promise', isDeferred: true, refuse: failTask },
  subscribing: { result: anything, waitsFor: 'task', isDeferred: true, refuse: failTask },
  complete: { result: anything, waitsFor: 'task', isDeferred: true, refuse: () => undefined },
  isWrite: { result: [optional(isBoolean), 'true or false'], refuse: () => false },
  offer: { result: [(value) => isNothing(value) || isText(value), 'a string'], refuse: () => '' },
  serverForms: {
    result: [(value) => isNothing(value) || listOf(isInfoForm)(value), 'a list of forms'],
    refuse: () => [],
  },
  places: { result: [(value) => isNothing(value) || isIterable(value), 'an iterable'], refuse: () => [] },
  service: {
    result: [
      optional(objectWith({ domain: isText, receive: (value) => typeof value === 'function' })),
      'an object with domain and receive',
    ],
  },
} as const satisfies Readonly<Record<string, HookRule>>;

export type RuledHook = keyof typeof hookRules;

/** The error for a result that a hook may not give. It names only the type, since the value may be a user's text. */
export function wrongResult(hook: string, expected: string, value: unknown): TypeError {
  if (isPromise(value))
    return new TypeError(`${hook} must return ${expected}: the server can't wait here, so it must not be async`);
  const kind = isObject(value) ? (value.constructor?.name ?? 'Object') : typeof value;
  return new TypeError(`${hook} must return ${expected}; its result is of type ${value === null ? 'null' : kind}`);
}

/** The final result of a hook.
 *  @throws TypeError if the hook may not give it */
export function checked<R>(hook: RuledHook, value: R, args: readonly unknown[]): R {
  const [is, name]: Kind = hookRules[hook].result;
  if (isPromise(value) || !is(value, args)) throw wrongResult(hook, name, value);
  return value;
}
