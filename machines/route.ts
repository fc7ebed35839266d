/** The life of a route: from resource binding until whoever it leads to has been told that it left.
 *  Spec: RFC 6120 §4.4, DESIGN D1, D5, D6. Presence is no event here: it never opens or closes a
 *  route. Not here: the route's generation, which the core keeps with it; who is eligible
 *  (whether.ts). @module */
import { assign, setup } from 'xstate';
import { hostDefaults } from './engine/delays.ts';
import { stepOf } from './engine/step.ts';
import type { Cite } from './engine/step.ts';

/** What concerns a route; presence is not among it. */
export type RouteEvent =
  /** The session has ended in order. The route takes no new messages, only what is owed. */
  | { readonly type: 'drain.begun' }
  /** An answer is owed, such as a room's goodbye. */
  | { readonly type: 'answer.owed' }
  /** An owed answer has come, such as a room's goodbye. */
  | { readonly type: 'answer.settled' }
  /** Nothing can be delivered any more. The transport is dead, or the full JID has a new route. */
  | { readonly type: 'route.abandoned' }
  /** Another stream binds the full JID. The route can't wait for its rooms, and its client may still read. */
  | { readonly type: 'route.replaced' }
  /** More routes are draining than may; this one is the oldest. */
  | { readonly type: 'route.displaced' }
  /** Nobody will come back for what was queued: it goes elsewhere, while others still believe in the resource. */
  | { readonly type: 'route.retired' }
  /** The client has lost its connection, and may come back. */
  | { readonly type: 'session.detached' }
  /** The client has come back. */
  | { readonly type: 'session.attached' };

/** What is kept of the answers, and of a successor. */
export interface RouteContext {
  /** Answers that are owed to the route. */
  readonly owed: number;
  /** Another stream binds the full JID, and this route's client is told what it is owed before the route closes. */
  readonly isReplaced?: boolean;
}

const replacing = { spec: ['RFC 6120 §7.7.2.2', 'DESIGN D5'] } as const;

/** What the server asks of a state. With `takesMessages` the resource is eligible for new messages. */
type RouteTag = 'open' | 'draining' | 'detached' | 'retired' | 'closed' | 'takesMessages';

/** The statechart; {@link stepRoute} advances it.
 *  @example
 *  import { createActor } from 'xstate';
 *  const balcony = createActor(routeMachine.provide({ delays: { drainTimeout: 5_000 } })).start();
 *  balcony.send({ type: 'answer.owed' });
 *  balcony.send({ type: 'drain.begun' });
 *  balcony.getSnapshot().value; // 'draining'
 *  balcony.send({ type: 'answer.settled' });
 *  balcony.getSnapshot().value; // 'closed' */
export const routeMachine = setup({
  types: { context: {} as RouteContext, events: {} as RouteEvent, tags: '' as RouteTag, meta: {} as Cite },
  actions: {
    /** Take the route out of the routing table: nothing is delivered to it any more. */
    closeRoute: () => {},
    /** Say goodbye in the name of each room that still owes its last word. */
    speakForRooms: () => {},
    /** Send what was queued while there was no stream. */
    deliverQueue: () => {},
    /** Decide about what was queued as if it had just come: for other resources, or for the store. */
    redistributeQueue: () => {},
    /** Send the presence that is held back, so that a room's last word does not overtake it. */
    flushPresence: () => {},
    /** Tell the stream that another one has the full JID. */
    replaceStream: () => {},
    /** Tell the session, which has no stream, that another one has the full JID. */
    replaceSession: () => {},
    noteOwed: assign({ owed: ({ context }) => context.owed + 1 }),
    noteSettled: assign({ owed: ({ context }) => Math.max(0, context.owed - 1) }),
    noteReplaced: assign({ isReplaced: true }),
  },
  guards: {
    isOwed: ({ context }) => context.owed > 0,
    isLast: ({ context }) => context.owed <= 1,
    isReplaced: ({ context }) => context.isReplaced === true,
  },
  delays: hostDefaults({ drainTimeout: 5_000 }),
}).createMachine({
  id: 'route',
  context: { owed: 0, isReplaced: false },
  initial: 'open',
  states: {
    open: {
      tags: ['open', 'takesMessages'],
      description: 'The server delivers to this client, whatever its presence. '
        + 'Stanzas to the full JID are delivered; the resource is eligible for messages to the bare JID.',
      meta: { spec: ['RFC 6121 §8.5.3.1', 'DESIGN D1'] },
      on: {
        'answer.owed': { meta: { spec: 'XEP-0045 §7.14' }, actions: 'noteOwed' },
        'answer.settled': { meta: { spec: 'XEP-0045 §7.14' }, actions: 'noteSettled' },
        'drain.begun': [
          { target: 'draining', guard: 'isOwed', meta: { spec: 'DESIGN D5' } },
          { target: 'closed', meta: { spec: ['RFC 6120 §4.4', 'DESIGN D5'] }, actions: 'closeRoute' },
        ],
        'route.replaced': { meta: replacing, actions: ['noteReplaced', 'replaceStream'] },
        'route.abandoned': [
          { target: 'closed', guard: 'isReplaced', meta: replacing,
            actions: ['flushPresence', 'speakForRooms', 'closeRoute'] },
          { target: 'closed', meta: { spec: ['RFC 6120 §4.6', 'DESIGN D5'] }, actions: 'closeRoute' },
        ],
        'session.detached': { target: 'detached', meta: { spec: 'DESIGN D6' } },
        'route.retired': [
          { target: 'retired', guard: 'isReplaced', meta: replacing, actions: ['flushPresence', 'redistributeQueue'] },
          { target: 'retired', meta: { spec: ['XEP-0198 §5', 'DESIGN D6'] }, actions: 'redistributeQueue' },
        ],
      },
    },
    draining: {
      tags: 'draining',
      description: 'The session is over; answers that are owed are still delivered, and nothing else.',
      meta: { spec: ['RFC 6120 §4.4', 'DESIGN D5'] },
      after: { drainTimeout: { target: 'closed', meta: { spec: 'DESIGN D5' }, actions: ['speakForRooms', 'closeRoute'] } },
      on: {
        'answer.settled': [
          { target: 'closed', guard: 'isLast', meta: { spec: ['XEP-0045 §7.14', 'DESIGN D5'] }, actions: ['noteSettled', 'closeRoute'] },
          { meta: { spec: 'DESIGN D5' }, actions: 'noteSettled' },
        ],
        'route.replaced': { meta: replacing, actions: ['speakForRooms', 'replaceStream'] },
        'route.abandoned': { target: 'closed', meta: { spec: 'DESIGN D5' }, actions: 'closeRoute' },
        'route.displaced': { target: 'closed', meta: { spec: 'DESIGN D5' }, actions: ['speakForRooms', 'closeRoute'] },
      },
    },
    detached: {
      tags: ['detached', 'takesMessages'],
      description: 'The stream is lost and may be resumed; what arrives is queued.',
      meta: { spec: ['XEP-0198 §5', 'DESIGN D6'] },
      on: {
        'answer.owed': { meta: { spec: 'XEP-0045 §7.14' }, actions: 'noteOwed' },
        'answer.settled': { meta: { spec: 'XEP-0045 §7.14' }, actions: 'noteSettled' },
        'session.attached': { target: 'open', meta: { spec: 'XEP-0198 §5' }, actions: 'deliverQueue' },
        'route.replaced': { meta: replacing, actions: 'replaceSession' },
        'route.abandoned': { target: 'closed', meta: { spec: 'DESIGN D6', isForEmbedding: true },
          actions: ['redistributeQueue', 'closeRoute'] },
        'route.retired': { target: 'retired', meta: { spec: ['XEP-0198 §5', 'DESIGN D6'] }, actions: 'redistributeQueue' },
      },
    },
    retired: {
      tags: 'retired',
      description: 'Nothing is delivered any more; the resource is about to be said to be gone.',
      meta: { spec: 'DESIGN D6' },
      on: {
        'route.abandoned': [
          { target: 'closed', guard: 'isReplaced', meta: replacing, actions: ['speakForRooms', 'closeRoute'] },
          { target: 'closed', meta: { spec: 'DESIGN D6' }, actions: 'closeRoute' },
        ],
      },
    },
    closed: {
      tags: 'closed',
      description: 'Nothing reaches the client any more. The route has left the routing table.',
      meta: { spec: 'DESIGN D1' },
      type: 'final',
    },
  },
});

/** Advances a route by one event; performs nothing.
 *  @example
 *  // A room owes Juliet its last word when she closes the stream: the route waits for it.
 *  const { state: owed } = stepRoute(stepRoute.initial, { type: 'answer.owed' });
 *  const { state: draining } = stepRoute(owed, { type: 'drain.begun' });
 *  draining.value; // 'draining'
 *  stepRoute(draining, { type: 'answer.settled' }).effects.at(-1); // { type: 'closeRoute' } */
export const stepRoute = stepOf(routeMachine);
