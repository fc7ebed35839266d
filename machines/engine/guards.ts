/** Names for the guards that a transition composes itself: with `and`, `or`, `not` or `stateIn`, or with `params`.
 *  Tables, proofs and diagrams know each guard by a name. Spec: DESIGN D21. @module */
import { and, not, or } from 'xstate';
import type { AnyStateMachine } from 'xstate';
import { nodesOf } from './interpreter.ts';

/** A guard as XState keeps it, unless it is only a name. */
interface Composed {
  readonly type?: string;
  readonly params?: unknown;
  readonly check?: unknown;
  readonly guards?: readonly unknown[];
  readonly stateValue?: unknown;
}

/** A bundler may rename these functions, so each is known by its `check`. */
const operators = new Map(
  Object.entries({ and: and([]), or: or([]), not: not('') }).map(([name, guard]) => [(guard as Composed).check, name]),
);

/** Stands for a part of a guard that has no short text. */
const OMITTED = '…';

export const isInlineGuard = (guard: unknown): boolean =>
  (guard as Composed | undefined)?.type !== undefined || (guard as Composed | undefined)?.check !== undefined;

const scalarText = (value: unknown): string =>
  value === Object(value) ? OMITTED : typeof value === 'string' ? `'${value}'` : String(value);

function argumentText(value: unknown): string {
  if (value?.constructor !== Object) return scalarText(value);
  return Array.from(Object.entries(value), ([key, each]) => `${key}: ${scalarText(each)}`).join(', ');
}

/** A guard much as it is written: `and(isOwed, not(isAbove(least: 2)))`. */
export function guardText(guard: unknown): string {
  if (typeof guard === 'string') return guard;
  const { type, params, check, guards = [], stateValue } = guard as Composed;
  if (type !== undefined) return `${type}(${params === undefined ? '' : argumentText(params)})`;
  if (stateValue !== undefined) return `stateIn(${argumentText(stateValue)})`;
  const operator = operators.get(check);
  return operator === undefined ? OMITTED : `${operator}(${guards.map(guardText).join(', ')})`;
}

const known = new WeakMap<AnyStateMachine, ReadonlyMap<unknown, string>>();

/** The name of each inline guard of a machine. Two that read alike and may differ are numbered. */
export function inlineGuardsOf(machine: AnyStateMachine): ReadonlyMap<unknown, string> {
  const found = known.get(machine);
  if (found !== undefined) return found;
  const all = nodesOf(machine.root).flatMap(({ transitions, always = [] }) => [...transitions.values(), always].flat());
  const [names, counts] = [new Map<unknown, string>(), new Map<string, number>()];
  for (const guard of new Set(all.map((each): unknown => each.guard).filter(isInlineGuard))) {
    const text = guardText(guard);
    const count = text.includes(OMITTED) ? (counts.get(text) ?? 0) + 1 : 1;
    counts.set(text, count);
    names.set(guard, count === 1 ? text : `${text} #${count}`);
  }
  known.set(machine, names);
  return names;
}

/** The guards of `setup` and the inline ones, by name. */
export const guardsOf = (machine: AnyStateMachine): Readonly<Record<string, unknown>> => ({
  ...machine.implementations.guards,
  ...Object.fromEntries(Array.from(inlineGuardsOf(machine), ([guard, name]) => [name, and([guard as never])])),
});
