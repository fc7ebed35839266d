/** What code outside a machine may know of its states: their paths, for people and files, and their tags, for
 *  decisions. A snapshot has `hasTag` itself; this is for states that are kept as data. Spec: DESIGN D21. @module */
import type { AnyStateMachine, StateValue, TagsFrom } from 'xstate';
import type { Snapshot } from './interpreter.ts';

/** The path of a state, such as `opening.connecting`; no machine is in two states at once. */
export function pathOf(value: unknown): string {
  if (typeof value !== 'object' || value === null) return String(value);
  const [[name, inner] = ['', '']] = Object.entries(value) as [string, unknown][];
  return `${name}.${pathOf(inner)}`;
}

/** The value that XState has for a path, which may be given as its names. */
export const valueOf = (path: string | readonly string[]): StateValue =>
  ((typeof path === 'string' ? path.split('.') : path) as readonly StateValue[]).reduceRight((inner, name) => ({
    [name as string]: inner,
  }));

const snapshots = new WeakMap<AnyStateMachine, Map<string, Snapshot>>();

/** XState's snapshot of a state, without a context. It is cached, because resolving one costs more than a whole step.
 *  @param value a state's value or path; a parent stands for its initial child
 *  @throws Error if the machine has no such state */
export function snapshotAt(machine: AnyStateMachine, value: unknown): Snapshot {
  const path = typeof value === 'string' ? value : pathOf(value);
  const known = snapshots.get(machine)?.get(path);
  if (known !== undefined) return known;
  const snapshot = machine.resolveState({ value: valueOf(path), context: {} } as never);
  snapshots.set(machine, (snapshots.get(machine) ?? new Map<string, Snapshot>()).set(path, snapshot));
  return snapshot;
}

/** Whether a state, or one around it, has a tag.
 *  @throws Error if the machine has no such state */
export const hasTag = <M extends AnyStateMachine>(
  machine: M,
  { value }: { readonly value: unknown },
  tag: TagsFrom<M>,
): boolean => snapshotAt(machine, value).tags.has(tag);
