/** What the checks ask of a state, by its path. They ask for tags, so a new or nested state needs no entry. @module */
import type { AnyStateMachine } from 'xstate';
import { catalogue } from '../../machines/catalogue.ts';
import { delaysIn } from '../../machines/engine/delays.ts';
import { snapshotAt } from '../../machines/engine/states.ts';
import type { TimerEvent } from '../../machines/engine/step.ts';
import { nodesOf } from '../../machines/engine/interpreter.ts';

/** The paths of a machine's innermost states, such as `visiting.present`. */
export const leavesOf = ({ root }: AnyStateMachine): readonly string[] =>
  nodesOf(root).flatMap(({ path, states }) => (Object.keys(states).length === 0 ? path.join('.') : []));

const machines = new Map(catalogue.map(({ name, step }) => [name, step.machine]));

function machineNamed(name: string): AnyStateMachine {
  const machine = machines.get(name);
  if (machine === undefined) throw new RangeError(`no machine ${name}`);
  return machine;
}

/** In place of a path: the resource is not bound. */
export const UNBOUND = 'none';

/** Whether a state has one of some tags.
 *  @param name the machine's, in the catalogue */
export function isTagged(name: string, path: string, ...tags: readonly string[]): boolean {
  const machine = machineNamed(name);
  return path !== UNBOUND && tags.some((tag) => snapshotAt(machine, path).tags.has(tag));
}

/** The path of the first state that has a tag.
 *  @throws RangeError if none has it */
export function stateTagged(name: string, tag: string): string {
  const path = leavesOf(machineNamed(name)).find((each) => isTagged(name, each, tag));
  if (path === undefined) throw new RangeError(`No state of ${name} has the tag ${tag}.`);
  return path;
}

/** The event that ends a delay of a machine, whatever the state of its timer is called.
 *  @param name the machine's, in the catalogue
 *  @returns an event that the machine ignores, if it has no such delay */
export function timerEvent(name: string, delay: string): TimerEvent {
  const found = delaysIn(machineNamed(name)).find((each) => each.name === delay);
  return found?.event ?? { type: `xstate.after.${delay}` };
}

/** Whether the client has said that it is available, to whomever. */
export const isAvailable = (presence: string): boolean => isTagged('presence', presence, 'available');
export const isNegative = (presence: string): boolean => isTagged('presence', presence, 'optedOut');
export const isInvisible = (presence: string): boolean => isTagged('presence', presence, 'invisible');
/** Whether subscribers have been told that the resource is available. */
export const isShown = (presence: string): boolean => isAvailable(presence) && !isInvisible(presence);
export const takesMessages = (route: string): boolean => isTagged('route', route, 'takesMessages');
