/** The step from one room to many. The proofs run the composition with one room, and take all others for a count in the
 *  route. That is right if each room is treated as if it were the only one, whatever its name and its place among the
 *  others. This file compares the code with that statement. Not here: the proof for one room (resource.ts). @module */
import type { ResourceEvent, ResourceState, ResourceStep, ResourceVisit } from '../../machines/resource/api.ts';
import { dispatch } from '../../machines/resource/composition.ts';
import type { Host } from '../../machines/resource/composition.ts';
import { visitsOf } from '../../machines/resource/saved.ts';
import { initialResource, stepResource } from '../../machines/resource/step.ts';
import { fixedTimers } from '../../machines/resource/timers.ts';
import { isOwing } from '../../machines/resource/visit.ts';
import { pathOf } from '../../machines/engine/states.ts';
import { tableOf } from '../../src/machine-formats/table.ts';
import { isWired } from '../checker/generation.ts';
import { entryOf } from '../checker/machines/alone.ts';
import { isTagged } from '../checker/states.ts';

/** The most rooms with which the code is compared. */
export const MOST_ROOMS = 24;

/** The code that joins the machines of a resource. */
export const composition = { dispatch, initialResource, stepResource };
export type Composition = typeof composition;

/** A case in which a room is not treated as if it were the only one, in words; undefined if there is none. */
export const dependenceOfRooms = (code: Composition = composition): string | undefined =>
  dependenceInDispatch(code) ?? dependenceInSteps(code);

const isSame = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);
/** A state's parts in one order, since an ignored event returns the state as it was given. */
const sorted = (parts: object): unknown => Object.entries(parts).sort(([a], [b]) => (a < b ? -1 : 1));
const upTo = (length: number): number[] => Array.from({ length }, (_, index) => index);

/** Each list of effects that a transition of a resource's machines has, with its cause. */
const transitionsOf = (machine: string) =>
  Object.values(tableOf(entryOf(machine)).cells)
    .flatMap((row) => Object.entries(row))
    .flatMap(([type, branches]) =>
      branches.map((branch) => ({
        cause: { to: machine === 'directed-presence' ? 'directed' : machine, event: { type } },
        effects: branch.do.flatMap((deed) => ('effect' in deed ? { type: deed.effect, params: deed.params } : [])),
      })),
    );
type Transition = ReturnType<typeof transitionsOf>[number];

/** What `dispatch` asks of its host, in order.
 *  @param rooms how many there are
 *  @param from the room whose machine has made the transition */
function callsOf(code: Composition, { cause, effects }: Transition, rooms: number, from?: number) {
  const calls: object[] = [];
  const host: Host<number> = {
    send: (wire, effect) => calls.push({ ...wire, effect }),
    perform: (effect) => calls.push(effect),
    performInner: (effect, { room }) => calls.push({ effect, room }),
    rooms: () => upTo(rooms),
  };
  code.dispatch(host, from === undefined ? cause : { ...cause, room: from }, effects);
  return calls;
}

/** The items that are about one room or about none, with another name for that room. */
const seenBy = <Name, Item extends object>(room: Name, name: Name, items: readonly Item[]): Item[] =>
  items.flatMap((item) => {
    const about = (item as { readonly room?: Name }).room;
    return about === undefined ? item : about === room ? { ...item, room: name } : [];
  });

/** `dispatch` keeps no state, so each transition is tried by itself. The proofs call their room 0. */
function dependenceInDispatch(code: Composition): string | undefined {
  for (const machine of ['stream', 'session', 'presence', 'route', 'directed-presence', 'visit']) {
    const isOfRoom = machine === 'directed-presence' || machine === 'visit';
    for (const transition of transitionsOf(machine).filter(({ effects }) => effects.length > 0)) {
      for (const rooms of [1, 2, 3, MOST_ROOMS]) {
        const isIndependent = (room: number): boolean => {
          const calls = callsOf(code, transition, rooms, isOfRoom ? room : undefined);
          const alone = callsOf(code, transition, 1, isOfRoom ? 0 : undefined);
          const isRestAlike = isOfRoom
            ? calls.length === alone.length
            : isSame(seenBy(-1, 0, calls), callsOf(code, transition, 0));
          return isRestAlike && isSame(seenBy(room, 0, calls), alone);
        };
        const room = upTo(rooms).findIndex((each) => !isIndependent(each));
        if (room === -1) continue;
        const effects = transition.effects.map(({ type }) => type).join(', ');
        return `room ${room + 1} of ${rooms}, when dispatch gets ${effects} of the ${machine}`;
      }
    }
  }
  return undefined;
}

const ONLY = 'the only room';
const isClosed = ({ route }: ResourceState): boolean => isTagged('route', pathOf(route.value), 'closed');

const ofResource: readonly ResourceEvent[] = [
  ...(entryOf('presence').alphabet as readonly ResourceEvent[])
    .filter(({ type }) => !isWired('presence', type) && !fixedTimers.has(type))
    // A third priority would only add states.
    .map((event) => ('priority' in event ? { ...event, priority: Math.min(0, event.priority) } : event)),
  { type: 'stream.ended' },
  { type: 'stream.lost' },
  { type: 'resource.replaced' },
  { type: 'acks.enabled' },
  { type: 'resumption.enabled' },
  { type: 'session.resumed' },
  ...[...fixedTimers.values()].map(({ timer }) => ({ type: 'timer.expired', timer }) as const),
  { type: 'timer.expired', timer: 'drainTimeout' },
  { type: 'timer.expired', timer: 'resumptionTimeout' },
];
const ofRoom = ['directed.available', 'directed.unavailable', 'room.entered', 'room.refused', 'room.left'] as const;

/** A resource with these rooms, whose route counts those that owe a goodbye. */
function withRooms({ route, ...state }: ResourceState, all: readonly ResourceVisit[]): ResourceState {
  const owed = all.filter(({ visit }) => visit.context.visits > 0).length;
  const owing = all.filter(({ visit }) => isOwing(visit));
  return {
    ...state,
    route: { ...route, context: { ...route.context, owed } },
    visits: [...owing, ...all.filter((each) => !owing.includes(each))],
  };
}

/** The states of a resource with one room, to which at most one visit is open. */
function statesWithOneRoom(code: Composition): ResourceState[] {
  const states = new Map<string, ResourceState>();
  const reach = (state: ResourceState): void => {
    const { visits = 0, former = 0, requests = 0 } = visitsOf(state)[0]?.visit.context ?? {};
    // Numbers count by their sign, so that a machine with a counter has an end here too.
    const key = JSON.stringify(withRooms(state, visitsOf(state)), (_, value: unknown) =>
      typeof value === 'number' ? Math.sign(value) : value,
    );
    if (visits + former + requests <= 1) states.set(key, state);
  };
  reach(code.initialResource());
  for (const state of states.values()) {
    if (isClosed(state)) reach(code.initialResource(state));
    for (const event of [...ofResource, ...ofRoom.map((type) => ({ type, room: ONLY }))])
      reach(code.stepResource(state, event).state);
  }
  return [...states.values()];
}

/** A resource as the proofs see it: with one of its rooms, and the others only in the route's count. */
const only = (room: string, state: ResourceState): ResourceState => ({
  ...state,
  visits: seenBy(room, ONLY, visitsOf(state)),
});

/** What happens to a resource and makes a room fare otherwise than alone.
 *  @param steps those from the state, by {@link ofResource} */
function dependentEvent(code: Composition, state: ResourceState, steps: ResourceStep[], room: string) {
  const alone = only(room, state);
  const isAlike = (step: ResourceStep, event: ResourceEvent): boolean => {
    const expected = code.stepResource(alone, event);
    const actual = [only(room, step.state), seenBy(room, ONLY, step.effects)];
    return isSame(actual.map(sorted), [expected.state, expected.effects].map(sorted));
  };
  const othersIn = (items: readonly object[]) => items.filter((item) => 'room' in item && item.room !== room);
  const isBoundAlike = (): boolean => isSame(only(room, code.initialResource(state)), code.initialResource(alone));
  if (isClosed(state) && !isBoundAlike()) return 'a new binding';
  return (
    ofResource.find((event, index) => !isAlike(steps[index] as ResourceStep, event))?.type
    ?? ofRoom.find((type) => {
      const step = code.stepResource(state, { type, room });
      const others = othersIn([...visitsOf(step.state), ...step.effects]);
      return !isAlike(step, { type, room: ONLY }) || !isSame(others, othersIn(visitsOf(state)));
    })
  );
}

/** `stepResource` keeps the rooms by name. Each state of session, presence and route gets rooms in each state that a
 *  single room can have there, and one more room that is new. */
function dependenceInSteps(code: Composition): string | undefined {
  const groups = Map.groupBy(statesWithOneRoom(code), (state) => JSON.stringify(withRooms(state, [])));
  for (const group of groups.values()) {
    const kinds = group.flatMap(visitsOf);
    for (const size of [2, MOST_ROOMS]) {
      const rooms = upTo(size).flatMap((at) =>
        seenBy(ONLY, `room ${at + 1}`, kinds.slice(at % kinds.length).slice(0, 1)),
      );
      const state = withRooms(group[0] as ResourceState, rooms);
      const steps = ofResource.map((event) => code.stepResource(state, event));
      for (const room of [...rooms.map((each) => each.room), 'a new room']) {
        const event = dependentEvent(code, state, steps, room);
        if (event === undefined) continue;
        const machines = (['session', 'presence', 'route'] as const)
          .map((name) => `${name} ${pathOf(state[name].value)}`)
          .join(', ');
        return `${room} of ${rooms.length}, on ${event} (${machines})`;
      }
    }
  }
  return undefined;
}
