/** Whether stanzas for one session are written at once or held back: behind its stored messages, or because
 *  its socket is full. Every way out of a state that holds back releases what was held. Stored messages go out after a
 *  wait at the latest. Spec: RFC 6120 §10.1, XEP-0160 §2, DESIGN D7, D8, D17, D19. Not here: who gets a message
 *  (whether.ts, which.ts), acknowledgements (acknowledged.ts), the held stanzas and the position in the store, which
 *  the core keeps. @module */
import { assign, setup } from 'xstate';
import { stepOf } from '../engine/step.ts';
import type { Cite } from '../engine/step.ts';

/** What concerns the delivery to one session. */
export type DeliveryEvent =
  /** The session is due to get stored messages that it has not had. */
  | { readonly type: 'messages.stored' }
  /** A page of stored messages was written, and the store has more. */
  | { readonly type: 'page.sent' }
  /** Another read is due at once: more was stored while the page was read, or the page had nothing for the session. */
  | { readonly type: 'page.outdated' }
  /** The client has acknowledged the page, or answered a ping behind it. Without XEP-0198: it has left the process. */
  | { readonly type: 'page.confirmed' }
  /** No page follows: all were written, the store has failed, or the session takes no more stored messages. */
  | { readonly type: 'reading.ended' }
  /** The socket of a client that doesn't acknowledge takes no more: it is full, or dead. */
  | { readonly type: 'socket.congested' }
  /** The socket has taken all that was written. `isBehind`: the session is due to get stored messages. */
  | { readonly type: 'socket.drained'; readonly isBehind: boolean }
  | { readonly type: 'route.closed' }
  /** The client has unacknowledged stanzas, and would be asked for them only after the usual delay. */
  | { readonly type: 'ack.delayed' }
  /** The session takes messages, and its account has an earlier one that it may be owed. */
  | { readonly type: 'messages.unreceived' }
  /** Nothing is left to wait for: the session has been offered these messages, or has opted out. */
  | { readonly type: 'wait.ended' }
  /** The client has sent a request other than a ping. */
  | { readonly type: 'request.received' }
  /** The timer of `startLimit` has run out. */
  | { readonly type: 'limit.reached' };

/** The events with data, as the checks send them: one for each answer that a guard can give. */
export const deliveryExamples: readonly DeliveryEvent[] = [
  { type: 'socket.drained', isBehind: false },
  { type: 'socket.drained', isBehind: true },
];

/** What the machine remembers while stored messages go out. */
export interface DeliveryContext {
  /** The socket has become congested meanwhile. */
  readonly isCongested: boolean;
}

const order = { spec: ['RFC 6120 §10.1', 'DESIGN D8'] } as const;
const stored = { spec: ['XEP-0160 §2', 'DESIGN D8'] } as const;
const slow = { spec: ['RFC 6120 §13.12', 'DESIGN D7'] } as const;
const fate = { spec: 'DESIGN D7' } as const;
const wait = { spec: 'DESIGN D17' } as const;
const quiet = { spec: 'DESIGN D19' } as const;

/** The transitions that `live` and `waiting` share. */
const whileWritten = {
  'messages.stored': { target: 'reading', meta: stored, actions: 'readPage' },
  'socket.congested': { target: 'congested', meta: slow },
  'route.closed': { target: 'closed', meta: { spec: 'DESIGN D1' } },
} as const;

/** The transitions that `reading` and `confirming` share. */
const whileStoredGoOut = {
  'reading.ended': [
    { target: 'congested', guard: 'isCongested', meta: slow, actions: ['noteDrained', 'releaseHeld'] },
    { target: 'live', meta: order, actions: 'releaseHeld' },
  ],
  'socket.congested': { meta: slow, actions: 'noteCongested' },
  'socket.drained': { meta: slow, actions: 'noteDrained' },
  'route.closed': { target: 'closed', meta: fate, actions: 'releaseHeld' },
} as const;

/** What the server asks of a state. */
type DeliveryTag =
  'live' | 'reading' | 'holdsBack' | 'confirming' | 'awaitsClient' | 'congested' | 'closed' | 'waiting';

/** The statechart; {@link stepDelivery} advances it.
 *  @example
 *  import { createActor } from 'xstate';
 *  const phone = createActor(deliveryMachine).start();
 *  phone.send({ type: 'socket.congested' });
 *  phone.getSnapshot().value; // 'congested'
 *  phone.send({ type: 'socket.drained', isBehind: false });
 *  phone.getSnapshot().value; // 'live' */
export const deliveryMachine = setup({
  types: { context: {} as DeliveryContext, events: {} as DeliveryEvent, tags: '' as DeliveryTag, meta: {} as Cite },
  actions: {
    /** Ask the store for the next page of messages. */
    readPage: () => {},
    /** Decide about the held stanzas, in their order; what must still wait keeps its place. */
    releaseHeld: () => {},
    /** Ask the client for an acknowledgement at once. */
    requestAck: () => {},
    /** Send the session what is stored, and then what else no client has received, as before a live message. */
    deliverUnreceived: () => {},
    /** Start a timer of nine times `offlineWait`, so that a busy client can't postpone its messages for ever. */
    startLimit: () => {},
    /** Forget that timer. */
    cancelLimit: () => {},
    noteCongested: assign({ isCongested: true }),
    noteDrained: assign({ isCongested: false }),
  },
  guards: {
    isCongested: ({ context }) => context.isCongested,
    isBehind: ({ event }) => event.type === 'socket.drained' && event.isBehind,
  },
  delays: { offlineWait: 3_000 },
}).createMachine({
  id: 'delivery',
  context: { isCongested: false },
  initial: 'live',
  states: {
    live: {
      tags: 'live',
      description: 'Stanzas for the session are written at once.',
      meta: { spec: 'RFC 6121 §8.5.3.1' },
      on: { ...whileWritten, 'messages.unreceived': { target: 'waiting', meta: wait } },
    },
    waiting: {
      tags: 'waiting',
      description: 'Earlier messages wait while the client logs in, opts out or leaves. Nothing is held back.',
      meta: wait,
      on: {
        ...whileWritten,
        'wait.ended': { target: 'live', meta: wait },
        'request.received': { target: 'postponed', meta: quiet, actions: 'startLimit' },
      },
      after: { offlineWait: { target: 'live', meta: wait, actions: 'deliverUnreceived' } },
    },
    postponed: {
      tags: 'waiting',
      description: 'The client sends requests, and each starts the wait anew, up to a limit. Nothing is held back.',
      meta: quiet,
      on: {
        'messages.stored': { target: 'reading', meta: stored, actions: ['cancelLimit', 'readPage'] },
        'socket.congested': { target: 'congested', meta: slow, actions: 'cancelLimit' },
        'route.closed': { target: 'closed', meta: { spec: 'DESIGN D1' }, actions: 'cancelLimit' },
        'wait.ended': { target: 'live', meta: wait, actions: 'cancelLimit' },
        'request.received': { target: 'postponed', reenter: true, meta: quiet },
        'limit.reached': { target: 'live', meta: quiet, actions: 'deliverUnreceived' },
      },
      after: { offlineWait: { target: 'live', meta: quiet, actions: ['cancelLimit', 'deliverUnreceived'] } },
    },
    reading: {
      tags: ['reading', 'holdsBack'],
      description: 'The store is asked for a page of messages; newer stanzas are held back.',
      meta: stored,
      on: {
        'page.sent': { target: 'confirming', meta: stored },
        'page.outdated': { meta: order, actions: 'readPage' },
        ...whileStoredGoOut,
      },
    },
    confirming: {
      tags: ['confirming', 'holdsBack', 'awaitsClient'],
      description: 'A page is on its way, and the next one is read when it has arrived; newer stanzas are held back.',
      meta: stored,
      on: {
        'ack.delayed': { meta: { spec: ['XEP-0198 §4', 'DESIGN D8'] }, actions: 'requestAck' },
        'page.confirmed': { target: 'reading', meta: stored, actions: 'readPage' },
        ...whileStoredGoOut,
      },
    },
    congested: {
      tags: ['congested', 'holdsBack', 'awaitsClient'],
      description: 'The socket takes no more; stanzas are held back in the core, where they outlive the connection.',
      meta: slow,
      on: {
        'socket.drained': [
          { target: 'reading', guard: 'isBehind', meta: stored, actions: 'readPage' },
          { target: 'live', meta: order, actions: 'releaseHeld' },
        ],
        'route.closed': { target: 'closed', meta: fate, actions: 'releaseHeld' },
      },
    },
    closed: {
      tags: 'closed',
      description: 'The route has closed, and nothing is held back for it any more.',
      meta: fate,
      type: 'final',
    },
  },
});

/** Advances the delivery to one session by one event; performs nothing.
 *  @example
 *  // The route of a slow client closes: what was held back for it goes elsewhere.
 *  const { state: congested } = stepDelivery(stepDelivery.initial, { type: 'socket.congested' });
 *  stepDelivery(congested, { type: 'route.closed' }).effects; // [{ type: 'releaseHeld' }] */
export const stepDelivery = stepOf(deliveryMachine);
