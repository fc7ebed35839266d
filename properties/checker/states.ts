/** What the checks ask of a state, by its path. They ask for tags, so a new or nested state needs no entry. @module */
import type { AnyStateMachine } from 'xstate';
import { catalogue } from '../../machines/catalogue.ts';
import { snapshotAt } from '../../machines/engine/states.ts';
import { nodesOf } from '../../machines/engine/interpreter.ts';

/** The paths of a machine's innermost states, such as `visiting.present`. */
export const leavesOf = ({ root }: AnyStateMachine): readonly string[] =>
  nodesOf(root).flatMap(({ path, states }) => (Object.keys(states).length === 0 ? path.join('.') : []));

const machines = new Map(catalogue.map(({ name, step }) => [name, step.machine]));

/** In place of a path: the resource is not bound. */
export const UNBOUND = 'none';

/** Whether a state has one of some tags.
 *  @param name the machine's, in the catalogue */
export function isTagged(name: string, path: string, ...tags: readonly string[]): boolean {
  const machine = machines.get(name);
  if (machine === undefined) throw new RangeError(`no machine ${name}`);
  return path !== UNBOUND && tags.some((tag) => snapshotAt(machine, path).tags.has(tag));
}

/** Whether the client has said that it is available, to whomever. */
export const isAvailable = (presence: string): boolean => isTagged('presence', presence, 'available');
export const isNegative = (presence: string): boolean => isTagged('presence', presence, 'optedOut');
export const isInvisible = (presence: string): boolean => isTagged('presence', presence, 'invisible');
/** Whether subscribers have been told that the resource is available. */
export const isShown = (presence: string): boolean => isAvailable(presence) && !isInvisible(presence);
export const takesMessages = (route: string): boolean => isTagged('route', route, 'takesMessages');
