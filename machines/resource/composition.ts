/** How the machines of one resource are joined: which effects become events of other machines, which leave them, and in
 *  what order. `stepResource`, the hub, Play, the explorer and the proofs all run this function. They differ in how
 *  they keep states: as JSON, snapshots, numbers or formulas. Spec: DESIGN D1, D4, D5, D6. @module */
import type { EventObject } from 'xstate';
import type { DirectedPresenceEvent } from '../directed-presence.ts';
import type { FarewellEvent } from '../farewell.ts';
import type { Ordered } from '../interpreter.ts';
import { resumptionTimeout } from '../session.ts';
import { wires } from '../wires.ts';
import type { Wire } from '../wires.ts';
import type { ResourceEffect } from './api.ts';

/** An event for one of the two machines that a resource has for each room. */
export type RoomWire<Room> =
  | { readonly to: 'directed'; readonly event: DirectedPresenceEvent; readonly room: Room }
  | { readonly to: 'farewell'; readonly event: FarewellEvent; readonly room: Room };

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
  /** Steps a machine, keeps its state, and passes its effects to {@link dispatch}.
   *  @param effect the one that the wire carries */
  send(wire: Wire | RoomWire<Room>, effect: string): void;
  /** Takes an effect that leaves the machines. They are in the middle of the step, and may be sent events. */
  perform?(effect: OuterEffect<Room>, cause: Cause<Room>): void;
  /** Takes the other effects without a wire: the stream's, `awaitAck` and `flushPresence`. */
  performOnStream?(effect: string): void;
  rooms?(): Iterable<Room>;
  /** Whether a room owes its goodbye to this session, and not only to a former one. */
  owesGoodbye?(room: Room): boolean;
}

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
  rebound: { type: 'session.replaced' },
} as const;

/** Carries out the effects of one machine's transition, depth first: all that follows from one precedes the next. */
export function dispatch<Room>(host: Host<Room>, cause: Cause<Room>, effects: readonly Ordered[]): void {
  for (const effect of effects) {
    const wire = wireOf(cause.to, effect);
    // The route leaves the routing table before its stream hears of that.
    if (cause.to === 'route' && effect.type === 'closeRoute') host.perform?.({ type: 'closeRoute' }, cause);
    if (wire !== undefined) host.send(wire, effect.type);
    else if (cause.to === 'stream') host.performOnStream?.(effect.type);
    else expand(host, cause, effect.type);
  }
}

function wireOf(machine: string, { type, params }: Ordered): Wire | undefined {
  const { endSession } = wires.stream;
  if (type === 'endSession') return endSession[(params as { readonly event: keyof typeof endSession }).event];
  return (wires as unknown as Partial<Record<string, Record<string, Wire>>>)[machine]?.[type];
}

/** Spells out what an effect without a wire means for the client, for others and for each room. */
function expand<Room>(host: Host<Room>, cause: Cause<Room>, type: string): void {
  const perform = (effect: OuterEffect<Room>): void => host.perform?.(effect, cause);
  const tellRooms = (event: DirectedPresenceEvent): void => {
    for (const room of host.rooms?.() ?? []) host.send({ to: 'directed', event, room }, type);
  };
  switch (type) {
    case 'broadcastAvailable':
      perform({ type: 'echoAvailable' });
      perform({ type });
      return tellRooms(roomEvents.heard);
    case 'broadcastUnavailable':
      perform({ type: 'echoUnavailable' });
      return perform({ type });
    case 'endDirected':
      perform({ type });
      return tellRooms(roomEvents.gone);
    case 'routePresence':
    case 'sendUnavailable': {
      const room = cause.room as Room;
      const isAvailable = type === 'routePresence' && cause.event.type === roomEvents.told.type;
      // The farewell is first, because a room may answer at once.
      host.send({ to: 'farewell', event: isAvailable ? roomEvents.told : roomEvents.untold, room }, type);
      return perform({ type, room });
    }
    case 'speakForRooms':
      for (const room of host.rooms?.() ?? []) if (host.owesGoodbye?.(room)) perform({ type: 'speakForRoom', room });
      return;
    case 'startTimer':
    case 'cancelTimer':
      return perform({ type, timer: cause.to === 'route' ? 'drainTimeout' : 'resumptionTimeout' });
    case 'releaseQueue':
    case 'redistributeQueue':
      return perform({ type: 'redistributeQueue' });
    case 'echoUnavailable':
    case 'sendProbes':
    case 'deliverRequests':
    case 'deliverOffline':
    case 'deliverQueue':
      return perform({ type });
    default:
      return host.performOnStream?.(type);
  }
}
