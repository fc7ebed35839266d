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
import { wires } from '../wires.ts';
import type { ResourceEffect, ResourceState, ResourceTransition } from './api.ts';
import { dispatch } from './composition.ts';
import type { Host } from './composition.ts';

export type MachineName = ResourceTransition['machine'];
type RoomState = ResourceState['rooms'][number];

export interface AnyPlainState {
  readonly value: string;
  readonly context: unknown;
}

export const steppers = {
  session: stepSession,
  presence: stepPresence,
  route: stepRoute,
  directed: stepDirectedPresence,
  farewell: stepFarewell,
} as unknown as Readonly<Record<MachineName, Stepper<AnyStateMachine>>>;

export const plain = <S extends AnyPlainState>({ value, context }: S): Pick<S, 'value' | 'context'> => ({
  value,
  context,
});

/** The machines of a room that has been told nothing. */
export const initialRoom = { directed: plain(stepDirectedPresence.initial), farewell: plain(stepFarewell.initial) };

/** XState's snapshots by machine and state, because resolving one costs more than a whole step. */
const resolved = new Map<string, Snapshot>();

/** @throws Error if the machine has no such state */
export function snapshotOf(machine: MachineName, { value, context }: AnyPlainState): Snapshot {
  const key = `${machine} ${value}`;
  const snapshot = resolved.get(key) ?? steppers[machine].machine.resolveState({ value, context } as never);
  resolved.set(key, snapshot);
  return { ...snapshot, context };
}

export class Draft implements Host<string> {
  readonly effects: ResourceEffect[] = [];
  readonly transitions: ResourceTransition[] = [];
  readonly #machines: Omit<ResourceState, 'rooms'>;
  readonly #rooms: Map<string, RoomState>;

  constructor({ session, presence, route, rooms }: ResourceState) {
    this.#machines = { session, presence, route };
    this.#rooms = new Map(rooms.map((each) => [each.room, { ...each }]));
  }

  /** The state so far. A room that owes nothing knows that the resource is not in it, and is forgotten. */
  get state(): ResourceState {
    return { ...this.#machines, rooms: [...this.#rooms.values()].filter(({ farewell }) => farewell.value !== 'none') };
  }

  room(room: string): RoomState {
    const state = this.#rooms.get(room) ?? { room, ...initialRoom };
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
    this.transitions.push({ machine, ...(room !== undefined && { room }), event, from: before.value, to: after.value });
    dispatch(this, wire, effects);
  }

  perform(effect: ResourceEffect): void {
    this.effects.push(effect);
  }

  rooms(): Iterable<string> {
    return this.#rooms.keys();
  }

  owesGoodbye(room: string): boolean {
    return this.room(room).farewell.context.visits > 0;
  }

  /** The embedding server has its own streams, so this takes the wires that a bound or draining stream would take. */
  #sendToStream({ type }: EventObject): void {
    if (type !== 'stream.lost' && type !== 'resource.replaced') return;
    this.send(this.#machines.session.value === 'ended' ? wires.stream.abandonRoute : wires.stream.endSession[type]);
  }
}
