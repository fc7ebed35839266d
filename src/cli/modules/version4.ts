/** Recognises a configuration of XState 4, and rewrites it as the one of XState 5 that behaves the same. @module */
import { and, cancel, raise, stateIn } from 'xstate';
import { fieldsOf } from '../../inspector/own/definition.ts';
import { absoluteTarget, lacksInitial, listOf, pathOf, resolveTarget } from './state-tree.ts';
import type { Fields, State } from './state-tree.ts';
import { Unknown } from './values.ts';

/** The keys that only one version has. */
const keys = {
  4: {
    state: ['onEntry', 'onExit', 'activities', 'parallel', 'delimiter', 'predictableActionArguments', 'tsTypes'],
    transition: ['cond', 'in', 'internal'],
  },
  5: { state: ['types', 'output'], transition: ['guard', 'reenter'] },
};

/** The first key in a machine that only the given version has. */
export function keyOfVersion(version: 4 | 5, states: readonly State[]): string | undefined {
  const { state, transition } = keys[version];
  return (
    transition.find((key) => states.some(({ transitions }) => transitions.some(({ config }) => key in config)))
    ?? state.find((key) => states.some(({ config }) => key in config))
  );
}

/** What a machine has that only XState 4 accepts. */
export function signOfVersion4(states: readonly State[]): string | undefined {
  const key = keyOfVersion(4, states);
  if (key !== undefined) return `the key "${key}"`;
  if (states.some(({ hasLists }) => hasLists)) return 'a list for "on" or "after"';
  if (states.some(({ config }) => '' in fieldsOf(config['on']))) return 'the empty event';
  if (states.some((state) => lacksInitial(state) && state.unknown.length === 0)) return 'states without "initial"';
  const [root] = states;
  const targets = root?.transitions.flatMap(({ config }) => listOf(config['target'])) ?? [];
  const isBare = (target: unknown) => typeof target === 'string' && root?.children.has(target.split('.')[0] ?? '');
  return targets.some(isBare) ? 'a target of its own without a dot' : undefined;
}

/** Rewrites the states of a machine in place.
 *  @param states the root first */
export function upgrade(states: readonly State[]): void {
  const root = states[0]?.config ?? {};
  const delimiter = typeof root['delimiter'] === 'string' ? root['delimiter'] : '.';
  const key = root['key'] ?? root['id'] ?? '(machine)';
  const ids = new Map(states.map((state) => [state.config['id'] ?? [key, ...pathOf(state)].join(delimiter), state]));

  const find = (target: unknown, source: State): State | undefined => {
    if (typeof target !== 'string') return undefined;
    const [first = '', ...rest] = target.split(delimiter);
    const level = source.parent ?? source;
    const start = first === '' ? source : first.startsWith('#') ? ids.get(first.slice(1)) : level.children.get(first);
    const byId = target.startsWith('#') ? ids.get(target.slice(1)) : undefined;
    return byId ?? rest.reduce((state, each) => (each === '' ? state : state?.children.get(each)), start);
  };
  const rewritten = (target: unknown, source: State): unknown => {
    const found = find(target, source);
    return found === undefined || found === resolveTarget(target, source, states) ? target : absoluteTarget(found);
  };
  /** Without an id, `in` is relative to the state two levels up. */
  const guardIn = (value: unknown, source: State): unknown => {
    if (value instanceof Unknown) return `in ${value.type}`;
    if (typeof value === 'string' && value.startsWith('#')) return stateIn(rewritten(value, source) as string);
    const above = pathOf(source).slice(0, -2);
    if (typeof value === 'string') return stateIn([...above, ...value.split(delimiter)].join('.'));
    return stateIn(above.reduceRight((inner, each) => ({ [each]: inner }), value) as never);
  };

  for (const state of states) {
    upgradeState(state.config);
    state.config['target'] = rewritten(state.config['target'], state);
    for (const { config } of state.transitions) {
      const { cond, in: within, internal } = config;
      const targets = listOf(config['target']);
      const guards = [...(cond ? [guardOf(cond)] : []), ...(within ? [guardIn(within, state)] : [])];
      const isInternal = internal ?? targets.some((each) => typeof each === 'string' && each.startsWith(delimiter));
      config['guard'] = guards.length > 1 ? and(guards as never[]) : guards[0];
      config['reenter'] = !isInternal && targets.some((target) => isWithin(find(target, state), state));
      config['target'] = targets.map((target) => rewritten(target, state));
      config['actions'] = listOf(config['actions']).map(upgradeAction);
    }
  }
}

const isWithin = (state: State | undefined, outer: State): boolean =>
  state !== undefined && (state === outer || isWithin(state.parent, outer));

function upgradeState(config: Fields): void {
  const { '': eventless, ...on } = fieldsOf(config['on']);
  const activities = listOf(config['activities']).map((src) => ({ src }));
  if (config['parallel'] === true) config['type'] ??= 'parallel';
  config['on'] = on;
  config['always'] = [...listOf(eventless), ...listOf(config['always'])];
  config['entry'] = listOf(config['entry'] ?? config['onEntry']).map(upgradeAction);
  config['exit'] = listOf(config['exit'] ?? config['onExit']).map(upgradeAction);
  config['invoke'] = [...listOf(config['invoke']), ...activities].map((invoke) => {
    const { src } = fieldsOf(invoke);
    const name = typeof src === 'function' ? src.name.replace(/^src$/, '') : fieldsOf(src)['type'];
    return { ...fieldsOf(invoke), src: 'config' in fieldsOf(src) ? src : name || src };
  });
}

/** The parameters of a guard stand beside its `type`. */
function guardOf(cond: unknown): unknown {
  if (typeof cond !== 'object' || cond instanceof Unknown) return cond;
  const { type, ...params } = fieldsOf(cond);
  return { type, params };
}

/** An action that sends its own machine a fixed event, or cancels one, in the form that Play follows. */
export function upgradeAction(action: unknown): unknown {
  const { type, event, to, delay, id, sendId } = Object(action) as Fields;
  if (type === 'xstate.cancel' && typeof sendId === 'string') return cancel(sendId);
  if (type === 'xstate.send' && to !== undefined) return { type: 'sendTo' };
  const name = typeof event === 'string' ? event : fieldsOf(event)['type'];
  if ((type !== 'xstate.raise' && type !== 'xstate.send') || typeof name !== 'string') return action;
  return raise({ type: name }, (delay === undefined ? {} : { delay, id: id ?? name }) as never);
}
