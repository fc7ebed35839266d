/** Whether a client without acknowledgements has stopped reading. It is stalled when its transport is blocked with a
 *  message that is overdue, since another client of the account has come. Neither fact is enough alone. Spec: RFC 6121
 *  §8.5.2.1.1, RFC 6120 §13.12, DESIGN D11; decision 0045. Not here: who gets its messages then (which.ts), the
 *  unconfirmed messages and their numbers (socket-queue.ts). @module */
import { setup } from 'xstate';
import { stepOf } from '../engine/step.ts';
import type { Cite } from '../engine/step.ts';

/** What tells whether a client reads. Later releases may add events, so a `switch` needs a `default`. */
export type StallEvent =
  /** The transport reports that the client doesn't take the oldest unconfirmed message. */
  | { readonly type: 'socket.blocked' }
  /** The socket is full, and the transport won't report a blocked message: it has none, or it confirms nothing. */
  | { readonly type: 'socket.congested' }
  /** The transport has confirmed messages, has given them back, or has drained. */
  | { readonly type: 'socket.unblocked' }
  /** Another client has bound a resource or become available. The unconfirmed messages and the next are overdue. */
  | { readonly type: 'client.arrived' }
  /** No overdue message is left. */
  | { readonly type: 'overdue.cleared' };

const slow = { spec: 'RFC 6120 §13.12' } as const;
const receipt = { spec: 'DESIGN D11' } as const;
const choice = { spec: ['RFC 6121 §8.5.2.1.1', 'DESIGN D11'] } as const;

/** What the server asks of a state. */
type StallTag = 'reading' | 'stalled';

/** The statechart; {@link stepStall} advances it.
 *  @example
 *  import { createActor } from 'xstate';
 *  const tab = createActor(stallMachine).start();
 *  tab.send({ type: 'socket.blocked' });
 *  tab.send({ type: 'client.arrived' });
 *  tab.getSnapshot().value; // 'stalled' */
export const stallMachine = setup({
  types: { events: {} as StallEvent, tags: '' as StallTag, meta: {} as Cite },
}).createMachine({
  id: 'stall',
  initial: 'reading',
  states: {
    reading: {
      tags: 'reading',
      description: 'The client takes what is written to it.',
      meta: receipt,
      on: {
        'socket.blocked': { target: 'blocked', meta: slow },
        'socket.congested': { target: 'blocked', meta: slow },
        'client.arrived': { target: 'overdue', meta: choice },
      },
    },
    blocked: {
      description: 'The client takes nothing at the moment, and its messages wait for it.',
      meta: slow,
      on: {
        'socket.unblocked': { target: 'reading', meta: receipt },
        'client.arrived': { target: 'stalled', meta: choice },
      },
    },
    overdue: {
      description: 'Another client has come, and this one has yet to show that it still reads.',
      meta: choice,
      on: {
        'socket.blocked': { target: 'stalled', meta: choice },
        'socket.congested': { target: 'stalled', meta: choice },
        'overdue.cleared': { target: 'reading', meta: receipt },
      },
    },
    stalled: {
      tags: 'stalled',
      description: 'The client does not take an overdue message. It counts as away, so other sessions are chosen too.',
      meta: choice,
      on: {
        'socket.unblocked': { target: 'overdue', meta: receipt },
        'overdue.cleared': { target: 'blocked', meta: receipt },
      },
    },
  },
});

/** Advances what is known of one client's reading by one event; performs nothing.
 *  @example
 *  // A second tab has logged in, and the first one doesn't take its next message.
 *  const { state: overdue } = stepStall(stepStall.initial, { type: 'client.arrived' });
 *  stepStall(overdue, { type: 'socket.blocked' }).state.value; // 'stalled' */
export const stepStall = stepOf(stallMachine);
