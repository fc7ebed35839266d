/** The default of a history state. XState keeps it as text, and looks it up only when it is needed. @module */
import type { AnyStateNode } from 'xstate';
import { nodesOf } from '../../machines/engine/interpreter.ts';

/** The states that a history state names as its default, without those that don't exist; none for any other state. */
export function historyTargetsOf({ type, parent, config, machine }: AnyStateNode): readonly AnyStateNode[] {
  if (type !== 'history' || parent === undefined) return [];
  return ([config.target ?? []].flat() as string[]).flatMap((target) => {
    const keys = target.split(/(?<!\\)\./).map((key) => key.replaceAll(/\\(.)/gs, '$1'));
    let state: AnyStateNode | undefined = parent;
    // XState stops at an empty key, so `.fast` means the parent, unlike in a transition.
    for (const key of keys.includes('') ? keys.slice(0, keys.indexOf('')) : keys) {
      state = key.startsWith('#') ? nodesOf(machine.root).findLast(({ id }) => `#${id}` === key) : state?.states[key];
    }
    return state ?? [];
  });
}
