/** Formulas about the state of a machine. @module */
import { entryOf } from '../checker/machines/alone.ts';
import { isTagged, leavesOf } from '../checker/states.ts';
import { isOneOf } from './formula.ts';

/** That a machine is in a state of which something holds.
 *  @param variable `next.…` for the state after a step */
export function isWhere(machine: string, holds: (path: string) => boolean, variable = machine): string {
  const values = leavesOf(entryOf(machine).step.machine).filter(holds);
  return isOneOf(
    variable,
    values.map((path) => `${machine}.${path}`),
  );
}

/** That the state of a machine has one of some tags.
 *  @example
 *  isIn('route', ['takesMessages']); // '(or (= route route.open) (= route route.detached))' */
export const isIn = (machine: string, tags: readonly string[], variable = machine): string =>
  isWhere(machine, (path) => isTagged(machine, path, ...tags), variable);

/** That the state of a machine has one tag, and none of some others. */
export const isInBut = (machine: string, tag: string, others: readonly string[]): string =>
  isWhere(machine, (path) => isTagged(machine, path, tag) && !isTagged(machine, path, ...others));

/** That a machine is in one of some states, or in a state inside it. */
export const isWithin = (machine: string, states: readonly string[]): string =>
  isWhere(machine, (path) => states.some((state) => path === state || path.startsWith(`${state}.`)));
