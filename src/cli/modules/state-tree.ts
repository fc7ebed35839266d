/** The states of a configuration before XState has accepted it, and where their targets lead. @module */
import type { Place } from './values.ts';

export type Fields = Record<string, unknown>;

export interface Transition {
  readonly config: Fields;
  readonly event: string;
  readonly place: Place;
  /** Guards for the conditions under which the source has this transition and not another. */
  readonly conditions: readonly unknown[];
}

export interface State {
  readonly key: string;
  readonly config: Fields;
  readonly place: Place;
  readonly parent: State | undefined;
  readonly children: Map<string, State>;
  /** The texts of its parts that are not known. */
  readonly unknown: string[];
  readonly transitions: Transition[];
  /** Its `on` or `after` was written as a list. */
  hasLists?: boolean;
}

export const listOf = (value: unknown): unknown[] => (value === undefined || value === null ? [] : [value].flat());

export const pathOf = ({ parent, key }: State): string[] => (parent === undefined ? [] : [...pathOf(parent), key]);

export const lacksInitial = ({ config, children }: State): boolean =>
  children.size > 0 && (config['type'] ?? 'compound') === 'compound' && !config['initial'];

const idOf = ({ config: { id }, parent }: State): string | undefined =>
  typeof id === 'string' && id !== '' ? id : parent === undefined ? '(machine)' : undefined;

/** A target that leads to a state from anywhere. */
export function absoluteTarget(state: State): string {
  const escaped = (key = ''): string => key.replaceAll(/[.\\]/g, '\\$&');
  return state.parent ? `${absoluteTarget(state.parent)}.${escaped(state.key)}` : `#${escaped(idOf(state))}`;
}

/** The state that a target means in XState 5, if any. */
export function resolveTarget(target: unknown, source: State, all: readonly State[]): State | undefined {
  if (typeof target !== 'string') return undefined;
  const keys = [...`.${target}`.matchAll(/\.((?:\\.|[^.\\])*)/gs)];
  const [first = '', ...rest] = keys.map(([, key = '']) => key.replaceAll(/\\(.)/gs, '$1'));
  const byId = (): State | undefined => all.findLast((state) => idOf(state) === first.slice(1));
  const start = first === '' ? source : first.startsWith('#') ? byId() : source.parent?.children.get(first);
  return rest.reduce((state, key) => (key === '' ? state : state?.children.get(key)), start);
}
