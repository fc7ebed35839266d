/** Whether a session's transport takes more stanzas. While it doesn't, they wait in the account's log, where they
 *  outlive the connection. Spec: RFC 6120 §13.12, DESIGN D7. Not here: which stanzas are due (../inbox/),
 *  acknowledgements (../resource/acknowledged.ts). @module */
import { setup } from 'xstate';
import { stepOf } from '../engine/step.ts';
import type { Cite } from '../engine/step.ts';

/** What concerns the delivery to one session. */
export type DeliveryEvent =
  /** The socket of a client that doesn't acknowledge is full or dead, or the window of one that does is full. */
  | { readonly type: 'socket.congested' }
  /** The socket or the window has room again. */
  | { readonly type: 'socket.drained' }
  | { readonly type: 'route.closed' };

const slow = { spec: ['RFC 6120 §13.12', 'DESIGN D7'] } as const;
const end = { spec: ['DESIGN D1', 'DESIGN D7'] } as const;

const onClose = { 'route.closed': { target: 'closed', meta: end } } as const;

/** The statechart; {@link stepDelivery} advances it.
 *  @example
 *  import { createActor } from 'xstate';
 *  const phone = createActor(deliveryMachine).start();
 *  phone.send({ type: 'socket.congested' });
 *  phone.getSnapshot().value; // 'congested'
 *  phone.send({ type: 'socket.drained' });
 *  phone.getSnapshot().value; // 'live' */
export const deliveryMachine = setup({
  types: { events: {} as DeliveryEvent, tags: '' as 'congested' | 'closed', meta: {} as Cite },
}).createMachine({
  id: 'delivery',
  initial: 'live',
  states: {
    live: {
      description: 'Stanzas for the session are written when they are due.',
      meta: { spec: 'RFC 6121 §8.5.3.1' },
      on: { ...onClose, 'socket.congested': { target: 'congested', meta: slow } },
    },
    congested: {
      tags: 'congested',
      description: 'The transport takes no more, so stanzas wait in the log.',
      meta: slow,
      on: { ...onClose, 'socket.drained': { target: 'live', meta: slow } },
    },
    closed: {
      tags: 'closed',
      description: 'The route has closed, and no stanza waits for it any more.',
      meta: end,
      type: 'final',
    },
  },
});

/** Advances the delivery to one session by one event; performs nothing.
 *  @example
 *  stepDelivery(stepDelivery.initial, { type: 'socket.congested' }).state.hasTag('congested'); // true */
export const stepDelivery = stepOf(deliveryMachine);
