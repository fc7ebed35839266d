/** The wires between the machines of one resource: which effect of one machine is which event of
 *  another. The server, embedding programs and all checks run this table. Presence has no wire: it never opens or
 *  closes a route. Not here: who follows the wires, and effects that leave the machines (resource/composition.ts).
 *  @module */
import type { NotificationEvent } from './account/notification.ts';
import type { PresenceEvent } from './presence.ts';
import type { RouteEvent } from './route.ts';
import type { SessionEvent } from './session.ts';
import type { StreamEvent } from './streams/stream.ts';

/** An event and the machine that it is for. */
export type Wire =
  | { readonly to: 'stream'; readonly event: StreamEvent }
  | { readonly to: 'session'; readonly event: SessionEvent }
  | { readonly to: 'presence'; readonly event: PresenceEvent }
  | { readonly to: 'route'; readonly event: RouteEvent };

/** In place of a wire: the resource gets a new route. A right wiring has none, since a route begins with its session. */
export const newRoute = { to: 'route', event: { type: 'xstate.init' } } as const;

type Target = Wire | typeof newRoute;

/** Wires by machine and effect, as in {@link wires}. */
export type Wiring = Readonly<
  Partial<Record<string, Readonly<Partial<Record<string, Target | Readonly<Record<string, Target>>>>>>>
>;

/** By machine and effect. What `endSession` is to the session depends on how the stream ended, so its
 *  parameter names the event.
 *  @example
 *  wires.session.drainRoute; // { to: 'route', event: { type: 'drain.begun' } }
 *  wires.stream.endSession['stream.lost']; // { to: 'session', event: { type: 'stream.lost' } } */
export const wires = {
  stream: {
    endSession: {
      'stream.ended': { to: 'session', event: { type: 'stream.ended' } },
      'stream.lost': { to: 'session', event: { type: 'stream.lost' } },
      'resource.replaced': { to: 'session', event: { type: 'resource.replaced' } },
    },
    abandonRoute: { to: 'route', event: { type: 'route.abandoned' } },
  },
  session: {
    endPresence: { to: 'presence', event: { type: 'session.ended' } },
    drainRoute: { to: 'route', event: { type: 'drain.begun' } },
    closeRoute: { to: 'route', event: { type: 'route.abandoned' } },
    detachRoute: { to: 'route', event: { type: 'session.detached' } },
    attachRoute: { to: 'route', event: { type: 'session.attached' } },
    takeStream: { to: 'stream', event: { type: 'session.taken' } },
    retireRoute: { to: 'route', event: { type: 'route.retired' } },
    suspendStream: { to: 'stream', event: { type: 'stream.suspended' } },
  },
  visit: {
    oweAnswer: { to: 'route', event: { type: 'answer.owed' } },
    settleAnswer: { to: 'route', event: { type: 'answer.settled' } },
  },
  route: {
    closeRoute: { to: 'stream', event: { type: 'route.closed' } },
    replaceStream: { to: 'stream', event: { type: 'resource.replaced' } },
    replaceSession: { to: 'session', event: { type: 'resource.replaced' } },
  },
} as const satisfies Wiring;

/** What the notification machine of a session is told, by the tag that the session gains. It is told before the
 *  session's effects are carried out, so that all that is not acknowledged causes one notification together. */
export const notificationWires: Readonly<Partial<Record<string, NotificationEvent>>> = {
  resumable: { type: 'session.resumed' },
  detached: { type: 'session.detached' },
  ended: { type: 'push.ended' },
};
