/** A resource's plain state while one step changes it, with the effects and transitions so far. Not here: which machine
 *  hears of an event first (step.ts), and what follows in the others (composition.ts). @module */
import type { AnyStateMachine, EventObject } from 'xstate';
import { stepDirectedPresence } from '../directed-presence.ts';
import { stepFarewell } from '../farewell.ts';
import type { Snapshot } from '../interpreter.ts';
import { stepPresence } from '../presence.ts';
import { stepRoute } from '../route.ts';
import { stepSession } from '../session.ts';
import type { Stepper } from '../step.ts';
import { isOwing, phaseOf, stepVisit } from '../visit.ts';
import { wires } from '../wires.ts';
import type { ResourceEffect, ResourceState, ResourceVisit } from './api.ts';
import { dispatch } from './composition.ts';
import type { Host } from './composition.ts';
import { farewellOf, visitOf } from './farewell-view.ts';

export const steppers = {
  session: stepSession,
  presence: stepPresence,
  route: stepRoute,
  directed: stepDirectedPresence,
  visit: stepVisit,
  farewell: stepFarewell,
} as const satisfies Record<string, object> as unknown as Readonly<Record<MachineName, Stepper<AnyStateMachine>>>;

export type MachineName = 'session' | 'presence' | 'route' | 'directed' | 'visit' | 'farewell';

export interface AnyPlainState {
  readonly value: unknown;
  readonly context: unknown;
}

/** One machine's part in a step. */
export interface Taken {
  readonly machine: MachineName;
  readonly room?: string;
  readonly event: EventObject;
  readonly before: AnyPlainState;
  readonly after: AnyPlainState;
}

/** The format of the states that this release makes. */
export const VERSION = 2;

/** How many rooms are remembered that owe nothing, and may still repeat an answer which the client has had. */
const MOST_ANSWERED = 100;

export const plain = <S extends AnyPlainState>({ value, context }: S): Pick<S, 'value' | 'context'> => ({
  value,
  context,
});

/** The machines of a room that has been told nothing. */
export const initialRoom = { directed: plain(stepDirectedPresence.initial), visit: plain(stepVisit.initial) };

/** The visits of a state of any version. */
export const visitsOf = ({ visits, rooms }: ResourceState): readonly ResourceVisit[] =>
  visits ?? rooms.map(({ room, directed, farewell }) => ({ room, directed, visit: visitOf(farewell) }));

/** XState's snapshots by machine and state, because resolving one costs more than a whole step. */
const resolved = new Map<string, Snapshot>();

/** @throws Error if the machine has no such state */
export function snapshotOf(machine: MachineName, { value, context }: AnyPlainState): Snapshot {
  const key = `${machine} ${typeof value === 'string' ? value : JSON.stringify(value)}`;
  const snapshot = resolved.get(key) ?? steppers[machine].machine.resolveState({ value, context } as never);
  resolved.set(key, snapshot);
  return { ...snapshot, context };
}

export class Draft implements Host<string> {
  readonly effects: ResourceEffect[] = [];
  readonly taken: Taken[] = [];
  readonly #machines: Pick<ResourceState, 'session' | 'presence' | 'route'>;
  readonly #rooms: Map<string, ResourceVisit>;
  readonly #wasClosed: boolean;

  constructor(state: ResourceState) {
    const { session, presence, route } = state;
    this.#machines = { session, presence, route };
    this.#rooms = new Map(visitsOf(state).map((each) => [each.room, { ...each }]));
    this.#wasClosed = route.value === 'closed';
  }

  /** The state so far. A step has no clock, so a room is forgotten as soon as its visit has ended. */
  get state(): ResourceState {
    const all = [...this.#rooms.values()];
    const owing = all.filter(({ visit }) => isOwing(visit));
    const answered = all.filter(({ visit }) => phaseOf(visit) === 'inDoubt' || phaseOf(visit) === 'spokenFor');
    return {
      version: VERSION,
      ...this.#machines,
      visits: [...owing, ...answered.slice(-MOST_ANSWERED)],
      rooms: owing.map(({ room, directed, visit }) => ({ room, directed, farewell: farewellOf(visit) })),
    };
  }

  /** @param directed what a room counts as having been told, if nothing is known of it */
  room(room: string, directed = initialRoom.directed): ResourceVisit {
    const state = this.#rooms.get(room) ?? { room, directed, visit: initialRoom.visit };
    this.#rooms.set(room, state);
    return state;
  }

  send(wire: { readonly to: MachineName | 'stream'; readonly event: EventObject; readonly room?: string }): void {
    const { to: machine, event, room } = wire;
    if (machine === 'stream') return this.#sendToStream(event);
    const states = (room === undefined ? this.#machines : this.room(room)) as Partial<Record<MachineName, unknown>>;
    const before = states[machine] as AnyPlainState;
    const { state, effects, ignored } = steppers[machine](snapshotOf(machine, before), event);
    if (ignored) return;
    const after = (states[machine] = plain(state as AnyPlainState));
    this.taken.push({ machine, ...(room !== undefined && { room }), event, before, after });
    dispatch(this, wire, effects);
  }

  perform(effect: ResourceEffect): void {
    const isForClient = effect.type === 'deliverAnswer' || effect.type === 'speakForRoom';
    if (!isForClient || !this.#wasClosed) this.effects.push(effect);
  }

  rooms(): Iterable<string> {
    return this.#rooms.keys();
  }

  /** The embedding server has its own streams, so this takes the wires that a bound or draining stream would take. */
  #sendToStream({ type }: EventObject): void {
    if (type !== 'stream.lost' && type !== 'resource.replaced') return;
    this.send(this.#machines.session.value === 'ended' ? wires.stream.abandonRoute : wires.stream.endSession[type]);
  }
}
