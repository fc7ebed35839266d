/** What each effect of a resource's machines means for the client, for others and for each room. This is data, so that
 *  `waystate export` can write it. Not here: who carries it out (composition.ts), the wires (../wires.ts). @module */
import { fixedTimers } from './timers.ts';
import type { DirectedPresenceEvent } from './directed-presence.ts';
import type { VisitEvent } from './visit.ts';
import type { ResourceEffect, ResourceTimer } from './api.ts';

/** What a room's machines are sent. Each event is one object, because the explorer caches steps by identity. */
export const roomEvents = {
  told: { type: 'directed.available' },
  untold: { type: 'directed.unavailable' },
  heard: { type: 'resource.available' },
  gone: { type: 'resource.unavailable', broadcast: false },
  known: { type: 'resource.unavailable', broadcast: true },
  entered: { type: 'room.entered' },
  enteredUntold: { type: 'room.entered', isUntold: true },
  enteredLate: { type: 'room.entered', isLate: true },
  overdue: { type: 'wait.ended' },
  closed: { type: 'route.closed' },
  rebound: { type: 'session.replaced' },
  expired: { type: 'visit.expired' },
} as const;

/** An effect that leaves the machines. With `room`, it names the room whose machine has ordered it. */
export interface Performance {
  readonly perform: ResourceEffect['type'];
  readonly room?: 'same';
  readonly timer?: ResourceTimer;
  readonly delayMs?: number;
}

/** An event for a machine of each room, or of the room whose machine has ordered the effect. */
export type RoomOrder = { readonly perform?: never; readonly room: 'same' | 'each' } & (
  | { readonly to: 'directed'; readonly event: DirectedPresenceEvent }
  | {
      readonly to: 'visit';
      readonly event: VisitEvent;
      /** Other events, by the type of the event that has caused the effect. */
      readonly after?: Readonly<Partial<Record<string, VisitEvent>>>;
    }
);

/** One part of an effect. */
export type Order = Performance | RoomOrder;

/** The parts of each effect, in order. */
export type Expansions = Readonly<Partial<Record<string, readonly Order[]>>>;

const { told, untold, heard, gone, overdue, closed } = roomEvents;
const tellVisit = { to: 'visit', event: untold, after: { [told.type]: told }, room: 'same' } as const;

/** An entry for an effect with its timer goes before that for the effect alone. */
const ofFixedTimers: Expansions = Object.fromEntries(
  [...fixedTimers.values()].flatMap(({ timer, delayMs }): [string, Order[]][] => [
    [`startTimer ${timer}`, [{ perform: 'startTimer', timer, delayMs }]],
    [`cancelTimer ${timer}`, [{ perform: 'cancelTimer', timer }]],
  ]),
);

/** The effects without a wire or an expansion. Only the core has work to do for them. */
export const innerEffects: readonly string[] = ['awaitAck', 'flushPresence', 'sendPing', 'sendLookup'];

/** `any` holds for each machine but the stream; `route` goes before it. Other effects stay among the machines. */
export const expansions: { readonly any: Expansions; readonly route: Expansions } = {
  any: {
    broadcastAvailable: [
      { perform: 'echoAvailable' },
      { perform: 'broadcastAvailable' },
      { to: 'directed', event: heard, room: 'each' },
    ],
    broadcastUnavailable: [{ perform: 'echoUnavailable' }, { perform: 'broadcastUnavailable' }],
    echoUnavailable: [{ perform: 'echoUnavailable' }],
    endDirected: [{ perform: 'endDirected' }, { to: 'directed', event: gone, room: 'each' }],
    sendProbes: [{ perform: 'sendProbes' }],
    deliverRequests: [{ perform: 'deliverRequests' }],
    deliverOffline: [{ perform: 'deliverOffline' }],
    routePresence: [tellVisit, { perform: 'routePresence', room: 'same' }],
    sendUnavailable: [tellVisit, { perform: 'sendUnavailable', room: 'same' }],
    leaveRoom: [{ to: 'directed', event: gone, room: 'same' }],
    deliverAnswer: [{ perform: 'deliverAnswer', room: 'same' }],
    speakForRoom: [{ perform: 'speakForRoom', room: 'same' }],
    speakForRooms: [{ to: 'visit', event: overdue, room: 'each' }],
    deliverQueue: [{ perform: 'deliverQueue' }],
    redistributeQueue: [{ perform: 'redistributeQueue' }],
    releaseQueue: [{ perform: 'redistributeQueue' }],
    startTimer: [{ perform: 'startTimer', timer: 'resumptionTimeout' }],
    cancelTimer: [{ perform: 'cancelTimer', timer: 'resumptionTimeout' }],
    ...ofFixedTimers,
  },
  route: {
    // The session's effect of this name is only a wire.
    closeRoute: [{ to: 'visit', event: closed, room: 'each' }, { perform: 'closeRoute' }],
    startTimer: [{ perform: 'startTimer', timer: 'drainTimeout' }],
    cancelTimer: [{ perform: 'cancelTimer', timer: 'drainTimeout' }],
  },
};
