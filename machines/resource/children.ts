/** The children of a resource's actor: an actor for each machine, which repeats that machine's transitions and performs
 *  nothing. An inspector for XState knows only actors, and draws these. @module */
import { createActor } from 'xstate';
import type { AnyActorRef, AnyActorScope } from 'xstate';
import type { ResourceState, ResourceTimer, ResourceTransition } from './api.ts';
import { snapshotOf, steppers } from './draft.ts';
import type { AnyPlainState, MachineName } from './draft.ts';

interface Family {
  readonly scope: AnyActorScope;
  /** By id. Changed in place, since XState starts an actor after it has made its first snapshot. */
  readonly children: Record<string, AnyActorRef>;
  readonly delaysMs: Readonly<Record<ResourceTimer, number>>;
}

const idOf = (machine: MachineName, room?: string): string => (room === undefined ? machine : `${machine}:${room}`);

function machinesOf(state: ResourceState): readonly (readonly [id: string, MachineName, AnyPlainState])[] {
  return [
    ...(['session', 'presence', 'route'] as const).map((name) => [name, name, state[name]] as const),
    ...state.rooms.flatMap((each) =>
      (['directed', 'farewell'] as const).map((name) => [idOf(name, each.room), name, each[name]] as const),
    ),
  ];
}

function startChild(family: Family, id: string, name: MachineName, state?: AnyPlainState): AnyActorRef {
  const machine = steppers[name].machine.provide({ delays: family.delaysMs });
  const snapshot = state && machine.getPersistedSnapshot(snapshotOf(name, state));
  const child = createActor(machine, { id, parent: family.scope.self, ...(snapshot && { snapshot }) });
  family.children[id] = child;
  return child.start();
}

export function startChildren(family: Family, state: ResourceState): void {
  for (const machine of machinesOf(state)) startChild(family, ...machine);
}

/** Repeats the transitions of a step, and drops the children of the rooms that `state` no longer has. */
export function updateChildren(family: Family, transitions: readonly ResourceTransition[], state: ResourceState): void {
  const { children } = family;
  for (const { machine, room, event } of transitions) {
    const id = idOf(machine, room);
    const child = children[id] ?? startChild(family, id, machine);
    child.send(event);
    // The parent has the timers.
    child.system.scheduler.cancelAll(child);
  }
  const kept = new Set(machinesOf(state).map(([id]) => id));
  for (const [id, child] of Object.entries(children)) {
    if (!kept.has(id) || state.route.value === 'closed') family.scope.stopChild(child);
    if (!kept.has(id)) delete children[id];
  }
}
