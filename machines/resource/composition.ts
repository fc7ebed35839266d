/** How the machines of one resource are joined: which effects become events of other machines, which leave them, and in
 *  what order. A resource's step (run.ts), the hub, the explorer and the proofs all run this function. They differ in
 *  how they keep states: as snapshots, numbers or formulas. Spec: DESIGN D1, D4, D5, D6, D18.
 *  Not here: the tables that it runs (../wires.ts, expansions.ts). @module */
import type { EventObject, StateValue } from 'xstate';
import { timers } from './timers.ts';
import { hasTag } from '../engine/states.ts';
import type { DirectedPresenceEvent } from './directed-presence.ts';
import type { Ordered } from '../engine/interpreter.ts';
import { stepPresence } from '../presence.ts';
import { stepRoute } from '../route.ts';
import { stepSession } from '../session.ts';
import type { VisitEvent } from './visit.ts';
import { newRoute, wires } from '../wires.ts';
import type { Wire, Wiring } from '../wires.ts';
import type { ResourceEffect } from './api.ts';
import { expansions, roomEvents } from './expansions.ts';
import type { Expansions, Order, Performance, RoomOrder } from './expansions.ts';

export { roomEvents, timers };

/** An event for one of the two machines that a resource has for each room. */
export type RoomWire<Room> =
  | { readonly to: 'directed'; readonly event: DirectedPresenceEvent; readonly room: Room }
  | { readonly to: 'visit'; readonly event: VisitEvent; readonly room: Room };

type RoomEffect = Extract<ResourceEffect, { room: string }>;

/** A `ResourceEffect` whose room may be named by something else than a string. */
export type OuterEffect<Room> =
  Exclude<ResourceEffect, RoomEffect> | { readonly type: RoomEffect['type']; readonly room: Room };

/** An event that a machine has taken. */
export interface Cause<Room> {
  readonly to: string;
  readonly event: EventObject;
  readonly room?: Room;
}

/** Keeps the states of a resource's machines. */
export interface Host<Room = never> {
  /** `wires`, unless the host shows what other wires would do. */
  readonly wiring?: Wiring | undefined;
  /** Steps a machine, keeps its state, and passes its effects to {@link dispatch}.
   *  @param effect the one that the wire carries */
  send(wire: Wire | RoomWire<Room>, effect: string): void;
  /** Takes an effect that leaves the machines. They are in the middle of the step, and may be sent events. */
  perform?(effect: OuterEffect<Room>, cause: Cause<Room>): void;
  /** Takes each other effect, before its wire if it has one. Only a host with streams or checks has work to do here. */
  performInner?(effect: string, cause: Cause<Room>): void;
  /** Gives the resource a new route, unless it has one. Only a wrong wiring asks for that. */
  openRoute?(): void;
  /** Those who have been sent directed presence. */
  rooms?(): Iterable<Room>;
  /** The rooms of which there is a visit; `rooms()` unless the host tells rooms from their occupants' addresses. */
  visits?(): Iterable<Room>;
  /** For such a host: the room that presence to an address concerns, if any. */
  roomAt?(address: Room): Room | undefined;
  /** For such a host: the addresses at which a room has been told of the resource. */
  addressesIn?(room: Room): Iterable<Room>;
}

/** The machines of a resource that has just been bound. */
export const initialStates = { session: stepSession.initial, presence: stepPresence.initial, route: stepRoute.initial };

/** What a room's welcome is to its visit: the event of the first rule whose machines have the named tags. */
export const welcomes: readonly {
  readonly if?: { readonly session?: 'ended'; readonly directed?: 'told' };
  readonly event: VisitEvent;
}[] = [
  { if: { session: 'ended' }, event: roomEvents.enteredLate },
  { if: { directed: 'told' }, event: roomEvents.entered },
  { event: roomEvents.enteredUntold },
];

/** A room's welcome, as the event of its visit.
 *  @param session the state of the session machine
 *  @param isTold the directed presence of the room, or of one of its addresses, is `told` */
export function welcomeOf(session: StateValue, isTold: boolean): VisitEvent {
  for (const { if: states, event } of welcomes) {
    const fits = states?.session === undefined || hasTag(stepSession.machine, { value: session }, states.session);
    if (fits && (isTold || states?.directed === undefined)) return event;
  }
  throw new Error('The last rule for a welcome must have no condition.');
}

/** Carries out the effects of one machine's transition, depth first: all that follows from one precedes the next. An
 *  effect does its own work before its wire carries it on. */
export function dispatch<Room>(host: Host<Room>, cause: Cause<Room>, effects: readonly Ordered[]): void {
  for (const effect of effects) {
    if (cause.to === 'stream' || !expand(host, cause, effect)) host.performInner?.(effect.type, cause);
    const wire = wireOf(host.wiring ?? wires, cause.to, effect);
    if (wire === newRoute) host.openRoute?.();
    else if (wire !== undefined) host.send(wire as Wire, effect.type);
  }
}

export function wireOf(wiring: Wiring, machine: string, { type, params }: Ordered): unknown {
  const wire = wiring[machine]?.[type];
  if (wire === undefined || 'to' in wire) return wire;
  return wire[(params as { readonly event: string }).event];
}

const keys = ['perform', 'to', 'event', 'after', 'room', 'timer', 'delayMs'] as const;

/** A table in which all orders have the same keys, since V8 reads objects of many shapes at half the speed. */
function uniform(table: Expansions): ReadonlyMap<string, readonly Order[]> {
  const filled = (order: Order) => Object.fromEntries(keys.map((key) => [key, order[key as keyof Order]]));
  return new Map(Object.entries(table).map(([type, orders = []]) => [type, orders.map(filled) as unknown as Order[]]));
}

const ofAny = uniform(expansions.any);
const ofRoute = uniform({ ...expansions.any, ...expansions.route });

/** Carries out the parts of an effect.
 *  @returns false for one that stays among the machines */
function expand<Room>(host: Host<Room>, cause: Cause<Room>, { type, params }: Ordered): boolean {
  const table = cause.to === 'route' ? ofRoute : ofAny;
  const timer = (params as { readonly timer?: string } | undefined)?.timer;
  const orders = (timer === undefined ? undefined : table.get(`${type} ${timer}`)) ?? table.get(type);
  if (orders === undefined) return false;
  for (const order of orders) {
    if (order.perform !== undefined) host.perform?.(effectOf(order, cause), cause);
    else tell(host, cause, order, type);
  }
  return true;
}

function effectOf<Room>({ perform: type, room, timer, delayMs }: Performance, cause: Cause<Room>): OuterEffect<Room> {
  if (room !== undefined) return { type, room: cause.room } as OuterEffect<Room>;
  if (delayMs !== undefined) return { type, timer, delayMs } as OuterEffect<Room>;
  return (timer === undefined ? { type } : { type, timer }) as OuterEffect<Room>;
}

function tell<Room>(host: Host<Room>, cause: Cause<Room>, order: RoomOrder, effect: string): void {
  const same = cause.room as Room;
  if (order.to === 'directed') {
    const addresses = order.room === 'each' ? host.rooms?.() : (host.addressesIn?.(same) ?? [same]);
    for (const room of addresses ?? []) host.send({ to: 'directed', event: order.event, room }, effect);
    return;
  }
  const event = order.after?.[cause.event.type] ?? order.event;
  if (order.room === 'each') {
    for (const room of host.visits?.() ?? host.rooms?.() ?? []) host.send({ to: 'visit', event, room }, effect);
    return;
  }
  const room = host.roomAt === undefined ? same : host.roomAt(same);
  if (room !== undefined) host.send({ to: 'visit', event, room }, effect);
}
