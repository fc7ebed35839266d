/** How the machines of one resource are joined: which effects become events of other machines, which leave them, and in
 *  what order. The core, `stepResource`, the hub, the explorer and the proofs all run this function. They differ in how
 *  they keep states: as snapshots, JSON, numbers or formulas. Spec: DESIGN D1, D4, D5, D6, D18. @module */
import type { EventObject } from 'xstate';
import type { DirectedPresenceEvent } from '../directed-presence.ts';
import type { Ordered } from '../interpreter.ts';
import { stepPresence } from '../presence.ts';
import { stepRoute } from '../route.ts';
import { resumptionTimeout, stepSession } from '../session.ts';
import type { VisitEvent } from '../visit.ts';
import { newRoute, wires } from '../wires.ts';
import type { Wire, Wiring } from '../wires.ts';
import type { ResourceEffect } from './api.ts';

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
  /** An effect has ended the session, so the effects behind it are out of date. */
  readonly isSuperseded?: boolean;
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

/** The machine and the event of each timer. */
export const timers = {
  drainTimeout: { to: 'route', event: { type: 'xstate.after.drainTimeout.route.draining' } },
  resumptionTimeout: { to: 'session', event: resumptionTimeout },
} as const;

/** What a room's machines are sent. Each event is one object, because the explorer caches steps by identity. */
export const roomEvents = {
  told: { type: 'directed.available' },
  untold: { type: 'directed.unavailable' },
  heard: { type: 'resource.available' },
  gone: { type: 'resource.unavailable', broadcast: false },
  entered: { type: 'room.entered' },
  enteredUntold: { type: 'room.entered', isUntold: true },
  enteredLate: { type: 'room.entered', isLate: true },
  overdue: { type: 'wait.ended' },
  closed: { type: 'route.closed' },
  rebound: { type: 'session.replaced' },
  expired: { type: 'visit.expired' },
} as const;

/** A room's welcome, as the event of its visit.
 *  @param session the state of the session machine
 *  @param isTold the directed presence of the room, or of one of its addresses, is `told` */
export const welcomeOf = (session: string, isTold: boolean): VisitEvent =>
  session === 'ended' ? roomEvents.enteredLate : isTold ? roomEvents.entered : roomEvents.enteredUntold;

/** Carries out the effects of one machine's transition, depth first: all that follows from one precedes the next. An
 *  effect does its own work before its wire carries it on. */
export function dispatch<Room>(host: Host<Room>, cause: Cause<Room>, effects: readonly Ordered[]): void {
  for (const effect of effects) {
    if (host.isSuperseded === true) return;
    if (cause.to === 'stream' || !expand(host, cause, effect.type)) host.performInner?.(effect.type, cause);
    const wire = wireOf(host.wiring ?? wires, cause.to, effect);
    if (wire === newRoute) host.openRoute?.();
    else if (wire !== undefined) host.send(wire as Wire, effect.type);
  }
}

function wireOf(wiring: Wiring, machine: string, { type, params }: Ordered): unknown {
  const wire = wiring[machine]?.[type];
  if (wire === undefined || 'to' in wire) return wire;
  return wire[(params as { readonly event: string }).event];
}

/** Spells out what an effect means for the client, for others and for each room.
 *  @returns false for one that stays among the machines */
function expand<Room>(host: Host<Room>, cause: Cause<Room>, type: string): boolean {
  const room = cause.room as Room;
  switch (type) {
    case 'broadcastAvailable':
      host.perform?.({ type: 'echoAvailable' }, cause);
      if (host.isSuperseded !== true) host.perform?.({ type }, cause);
      if (host.isSuperseded !== true) tellEach(host, host.rooms?.(), roomEvents.heard, type);
      return true;
    case 'broadcastUnavailable':
      host.perform?.({ type: 'echoUnavailable' }, cause);
      break;
    case 'endDirected':
      host.perform?.({ type }, cause);
      tellEach(host, host.rooms?.(), roomEvents.gone, type);
      return true;
    case 'leaveRoom':
      tellEach(host, host.addressesIn?.(room) ?? [room], roomEvents.gone, type);
      return true;
    case 'routePresence':
    case 'sendUnavailable': {
      const event = cause.event.type === roomEvents.told.type ? roomEvents.told : roomEvents.untold;
      const visited = host.roomAt === undefined ? room : host.roomAt(room);
      // The visit is first, because a room may answer at once.
      if (visited !== undefined) host.send({ to: 'visit', event, room: visited }, type);
      host.perform?.({ type, room }, cause);
      return true;
    }
    case 'deliverAnswer':
    case 'speakForRoom':
      host.perform?.({ type, room }, cause);
      return true;
    case 'speakForRooms':
      tellVisits(host, roomEvents.overdue, type);
      return true;
    case 'closeRoute':
      // The session's effect of this name is only a wire.
      if (cause.to !== 'route') return false;
      tellVisits(host, roomEvents.closed, type);
      break;
    case 'startTimer':
    case 'cancelTimer':
      host.perform?.({ type, timer: cause.to === 'route' ? 'drainTimeout' : 'resumptionTimeout' }, cause);
      return true;
    case 'releaseQueue':
      host.perform?.({ type: 'redistributeQueue' }, cause);
      return true;
    case 'echoUnavailable':
    case 'sendProbes':
    case 'deliverRequests':
    case 'deliverOffline':
    case 'deliverQueue':
    case 'redistributeQueue':
      break;
    default:
      return false;
  }
  host.perform?.({ type }, cause);
  return true;
}

function tellEach<Room>(
  host: Host<Room>,
  rooms: Iterable<Room> | undefined,
  event: DirectedPresenceEvent,
  effect: string,
): void {
  for (const room of rooms ?? []) host.send({ to: 'directed', event, room }, effect);
}

function tellVisits<Room>(host: Host<Room>, event: VisitEvent, effect: string): void {
  for (const room of host.visits?.() ?? host.rooms?.() ?? []) host.send({ to: 'visit', event, room }, effect);
}
