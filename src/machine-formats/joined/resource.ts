/** Test vectors of `initialResource` and `stepResource`, for whoever builds them a second time.
 *  docs/reference/export.md describes the format. @module */
import { catalogue } from '../../../machines/catalogue.ts';
import { routeMachine } from '../../../machines/route.ts';
import { fixedTimers } from '../../../machines/resource/timers.ts';
import { hasTag, pathOf } from '../../../machines/engine/states.ts';
import type { ResourceEffect, ResourceEvent, ResourceState } from '../../../machines/resource/api.ts';
import type { AnyPlainState } from '../../../machines/resource/saved.ts';
import { MOST_ANSWERED, entries } from '../../../machines/resource/rules.ts';
import { initialResource, stepResource, takeEvent } from '../../../machines/resource/step.ts';
import type { Table } from '../table.ts';
import { branchOf, resourceTables } from './composition.ts';
import { SEED, coveringHistories, randomHistories, vectorText } from './histories.ts';
import type { Scope, System } from './histories.ts';

/** An event, or the binding of a new resource to the full JID of a closed one. */
export type ResourceInput = ResourceEvent | 'rebind';

export interface ResourceVector {
  readonly event?: ResourceEvent;
  readonly rebind?: true;
  readonly ignored?: true;
  readonly effects: readonly ResourceEffect[];
  /** The parts of the state that the step has changed. */
  readonly changed?: object;
}

export interface ResourceTrace {
  readonly trace: string;
  readonly steps: readonly ResourceVector[];
}

const inRoom = (room: string): readonly ResourceEvent[] => [
  { type: 'directed.available', room },
  { type: 'room.entered', room },
  { type: 'directed.unavailable', room },
  { type: 'room.left', room },
  { type: 'room.refused', room },
  { type: 'room.refused', room, isByRoom: true },
  { type: 'room.refused', room, isInDoubt: true },
];
const ofPresence: readonly ResourceEvent[] = [
  { type: 'presence.available' },
  ...[-200, 200, 1.5].map((priority) => ({ type: 'presence.available', priority }) as const),
  ...(catalogue.find(({ name }) => name === 'presence')?.alphabet as readonly ResourceEvent[]).filter(
    // Those above stand for the examples that have only a priority.
    (event) => Object.hasOwn(entries, event.type) && Object.keys(event).join() !== 'type,priority',
  ),
  ...[...fixedTimers.values()].map(({ timer }) => ({ type: 'timer.expired', timer }) as const),
];
const ofEnd: readonly ResourceInput[] = [
  { type: 'stream.ended' },
  { type: 'stream.lost' },
  { type: 'timer.expired', timer: 'drainTimeout' },
  'rebind',
];
const ofSession: readonly ResourceInput[] = [
  { type: 'acks.enabled' },
  { type: 'resumption.enabled' },
  { type: 'session.resumed' },
  { type: 'resource.replaced' },
  { type: 'timer.expired', timer: 'resumptionTimeout' },
  ...ofEnd,
];

/** Every input, with two rooms. */
export const resourceInputs = [...ofPresence, ...inRoom('garden'), ...inRoom('hall'), ...ofSession];

/** @param most how many answers one room may owe */
const scopeOf = (inputs: readonly ResourceInput[], most: number): Scope<ResourceState, ResourceInput> => ({
  inputs: () => inputs,
  keyOf(state) {
    const counts = state.visits.map(({ visit: { context } }) => context.visits + context.former + context.requests);
    return counts.some((count) => count > most) ? undefined : JSON.stringify(state);
  },
});

const scopes = [
  scopeOf([...ofPresence, ...inRoom('garden').slice(0, 3), { type: 'stream.ended' }], 1),
  scopeOf([...inRoom('garden'), { type: 'presence.unavailable' }, ...ofEnd], 3),
  scopeOf([...inRoom('garden').slice(0, 4), ...ofSession], 1),
  scopeOf([...inRoom('garden').slice(0, 4), ...inRoom('hall').slice(0, 1), { type: 'stream.ended' }], 1),
];

/** A step shows the branches that it takes, and what its event does in a state of session and route. */
export function resourceSystem(): System<ResourceState, ResourceInput> {
  const tables: Readonly<Record<string, Table>> = resourceTables();
  return {
    initial: initialResource(),
    step(before, input) {
      if (input === 'rebind') {
        if (!hasTag(routeMachine, before.route, 'closed')) return undefined;
        return { state: initialResource(before), marks: before.visits.map(({ visit }) => pathOf(visit.value)) };
      }
      const { state, taken } = takeEvent(before, input);
      const branches = taken.map(({ machine, event, before: { value, context } }) =>
        branchOf(tables[machine] as Table, { event, state: pathOf(value), context: context as object }),
      );
      const place = JSON.stringify([before.session.value, before.route.value, { ...input, room: undefined }]);
      return { state, marks: [place, ...branches] };
    },
  };
}

const shownMachine = ({ value, context }: AnyPlainState): object => ({ state: pathOf(value), context });

/** A state with the names that the tables have. */
const shown = (state: ResourceState): Readonly<Record<string, unknown>> => ({
  session: shownMachine(state.session),
  presence: shownMachine(state.presence),
  route: shownMachine(state.route),
  rooms: state.visits.map(({ room, directed, visit }) => ({
    room,
    directed: shownMachine(directed),
    visit: shownMachine(visit),
  })),
});

function changes(before: ResourceState, after: ResourceState): object {
  const old = shown(before);
  const isNew = ([part, value]: [string, unknown]): boolean => JSON.stringify(value) !== JSON.stringify(old[part]);
  return Object.fromEntries(Object.entries(shown(after)).filter(isNew));
}

/** @param hasStates whether the steps say how the state changes */
function traceOf(trace: string, history: readonly ResourceInput[], hasStates = true): ResourceTrace {
  let state = initialResource();
  const steps = history.map((input): ResourceVector => {
    const before = state;
    const step =
      input === 'rebind'
        ? { state: initialResource(before), effects: [], ignored: false }
        : stepResource(before, input);
    state = step.state;
    return {
      ...(input === 'rebind' ? { rebind: true } : { event: input }),
      ...(step.ignored && { ignored: true }),
      effects: step.effects,
      ...(hasStates && { changed: changes(before, state) }),
    };
  });
  return { trace, steps };
}

/** One room too many has had its answer from the server. Only the first is forgotten, so its goodbye is passed on. */
function tooManyRooms(): readonly ResourceInput[] {
  const rooms = Array.from({ length: MOST_ANSWERED + 1 }, (_, index) => `room ${index + 1}`);
  const timedOut = (room: string): readonly ResourceEvent[] => [
    { type: 'directed.available', room },
    { type: 'room.refused', room, isInDoubt: true },
  ];
  return [...rooms.flatMap(timedOut), ...rooms.slice(0, 2).map((room) => ({ type: 'room.left', room }) as const)];
}

export function resourceTraces(): readonly ResourceTrace[] {
  const system = resourceSystem();
  // A session that ends at every fifth step would not come far.
  const often = [...resourceInputs, ...resourceInputs.filter((input) => input !== 'rebind' && 'room' in input)];
  const inputsOf = ({ route }: ResourceState) => (hasTag(routeMachine, route, 'closed') ? ofEnd : often);
  return [
    ...coveringHistories(system, scopes).map((history, index) => traceOf(`cover ${index + 1}`, history)),
    ...randomHistories(system, inputsOf, { count: 6, length: 50 }).map((history, index) =>
      traceOf(`random ${index + 1}`, history),
    ),
    traceOf('too many rooms', tooManyRooms(), false),
  ];
}

/** What `resource.golden.jsonl` holds. */
export const resourceVectors = (): string =>
  vectorText({ of: 'stepResource', seed: SEED, initial: shown(initialResource()) }, resourceTraces());
