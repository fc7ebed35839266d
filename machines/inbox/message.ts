/** Who needs one message of an account's log. The ledger keeps these states as ranges of positions, so one event may
 *  advance many messages, whose texts need not be in memory. Spec: RFC 6121 §8.5, XEP-0198 §4, DESIGN D7, D10, D33.
 *  Not here: the ranges (needs.ts), who may take a message (choice.ts). @module */
import { setup } from 'xstate';
import { stepOf } from '../engine/step.ts';
import type { Cite } from '../engine/step.ts';

/** What happens to one message of a log. */
export type MessageEvent =
  /** A client that is available, or that the message names, has received it. */
  | { readonly type: 'copy.received' }
  /** Any other client has. */
  | { readonly type: 'copy.seen' }
  /** A client that has seen it has become available. */
  | { readonly type: 'client.available' }
  /** The line whose kernel has confirmed it was dead, or its client was deaf. */
  | { readonly type: 'receipt.withdrawn' }
  /** Its text has expired, or was erased. */
  | { readonly type: 'text.lost' }
  /** It is never stored, or the store has refused it, and no session is left that could take it. */
  | { readonly type: 'sessions.gone' }
  /** The ledger has too many ranges, and the message is the oldest that is set aside. */
  | { readonly type: 'limit.reached' };

const receipt = { spec: ['XEP-0198 §4', 'DESIGN D11'] } as const;
const aside = { spec: 'DESIGN D10' } as const;
const doubt = { spec: ['DESIGN D16', 'DESIGN D33'] } as const;
const fate = { spec: 'DESIGN D7' } as const;

/** What the ledger asks of a state. */
type MessageTag = 'open' | 'aside' | 'received';

/** The statechart; {@link stepMessage} advances it.
 *  @example
 *  import { createActor } from 'xstate';
 *  const chat = createActor(messageMachine).start();
 *  chat.send({ type: 'copy.seen' });
 *  chat.getSnapshot().value; // 'aside' */
export const messageMachine = setup({
  types: { events: {} as MessageEvent, tags: '' as MessageTag, meta: {} as Cite },
}).createMachine({
  id: 'message',
  initial: 'open',
  states: {
    open: {
      tags: 'open',
      description: 'No client has received it.',
      meta: { spec: 'RFC 6121 §8.5' },
      on: {
        'copy.received': { target: 'received', meta: receipt },
        'copy.seen': { target: 'aside', meta: aside },
        'text.lost': { target: 'lost', meta: fate },
        'sessions.gone': { target: 'returned', meta: fate },
      },
    },
    aside: {
      tags: 'aside',
      description: 'Only clients without presence have received it, so it waits for an available one.',
      meta: aside,
      on: {
        'copy.received': { target: 'received', meta: receipt },
        'client.available': { target: 'received', meta: aside },
        'limit.reached': { target: 'received', meta: aside },
        'receipt.withdrawn': { target: 'open', meta: doubt },
        'text.lost': { target: 'lost', meta: fate },
      },
    },
    received: {
      tags: 'received',
      description: 'Nobody needs it, unless its receipt is taken back. A session that it was chosen for still gets it.',
      meta: receipt,
      on: { 'receipt.withdrawn': { target: 'open', meta: doubt } },
    },
    lost: { description: 'Its text has expired, or was erased.', meta: fate, type: 'final' },
    returned: { description: 'It was bounced, or dropped by a named rule.', meta: fate, type: 'final' },
  },
});

/** Advances one message of a log by one event; performs nothing.
 *  @example
 *  const { state: received } = stepMessage(stepMessage.initial, { type: 'copy.received' });
 *  stepMessage(received, { type: 'receipt.withdrawn' }).state.value; // 'open' */
export const stepMessage = stepOf(messageMachine);
