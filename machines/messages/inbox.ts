/** One message in the inbox of an account: from its acceptance until a client or the store has it, or it is returned.
 *  Sessions have only copies of it, and losing a copy never loses the message. Spec: RFC 6121 §8.5, XEP-0198 §4, §5,
 *  XEP-0160 §2, DESIGN D7, D10, D11. Not here: who gets a copy (whether.ts, which.ts), when a session may be written to
 *  (delivery.ts), the order of the messages (account-inbox.ts). @module */
import { assign, setup } from 'xstate';
import { stepOf } from '../engine/step.ts';
import type { Cite } from '../engine/step.ts';

/** What happens to one message for an account. */
export type InboxEvent =
  /** The decision must wait: an earlier message of its sender waits, or all its sessions are held back. */
  | { readonly type: 'message.held' }
  /** No earlier message of its sender waits any more. */
  | { readonly type: 'turn.begun' }
  /** Its sender gets an error, or a rule drops it. */
  | { readonly type: 'message.refused' }
  | { readonly type: 'store.asked' }
  | { readonly type: 'store.confirmed' }
  | { readonly type: 'store.refused' }
  /** A session is given the message, or a carbon of it. */
  | { readonly type: 'copy.sent' }
  /** The client has acknowledged its copy; if it doesn't acknowledge, its transport has confirmed the copy. */
  | { readonly type: 'copy.received' }
  /** A client without available presence has received its copy. An available client will still get the message. For a
   *  message that is never stored, it is any receipt while a recipient's login may still fail. */
  | { readonly type: 'copy.seen' }
  /** A session has ended without acknowledging its copy, or its connection has died without confirming it. */
  | { readonly type: 'copy.lost' }
  /** A session that lacks the message would be chosen for it now. */
  | { readonly type: 'sessions.changed' }
  /** The message has come from another core, where a client without available presence had received it. */
  | { readonly type: 'receipt.restored' }
  /** A client that has seen the message has become available. */
  | { readonly type: 'client.available' }
  /** A copy is in the transport of a client that doesn't acknowledge. */
  | { readonly type: 'copy.written' }
  /** The only client that has seen the message has ended during its login, so it may have missed it. */
  | { readonly type: 'receipt.withdrawn' };

/** The count of the message's copies. */
export interface InboxContext {
  /** How many are neither received nor lost. */
  readonly copies: number;
}

const order = { spec: 'RFC 6120 §10.1' } as const;
const fate = { spec: 'DESIGN D7' } as const;
const offline = { spec: 'XEP-0160 §2' } as const;
const receipt = { spec: ['XEP-0198 §4', 'DESIGN D11'] } as const;
const loss = { spec: ['XEP-0198 §5', 'DESIGN D11'] } as const;
const choice = { spec: ['RFC 6121 §8.5.2.1.1', 'XEP-0198 §5'] } as const;
const aside = { spec: 'DESIGN D10' } as const;
const login = { spec: 'DESIGN D22' } as const;

/** The outcomes of a decision. */
const decided = {
  'copy.sent': { target: 'sent', meta: receipt, actions: 'noteSent' },
  'store.asked': { target: 'storing', meta: offline },
  'message.refused': { target: 'returned', meta: fate },
} as const;

/** The transitions that `sent`, `written` and `seen` share. */
const whileSent = {
  'copy.sent': { meta: receipt, actions: 'noteSent' },
  'copy.written': { meta: receipt },
  'copy.received': { target: 'received', meta: receipt },
  'sessions.changed': { meta: choice, actions: 'requeue' },
  'turn.begun': { meta: choice, actions: 'offer' },
} as const;

/** The transitions that `sent` and `written` share. */
const whileUnreceived = {
  ...whileSent,
  'copy.seen': [
    { target: 'aside', guard: 'isLast', meta: aside, actions: ['noteSettled', 'setAside'] },
    { target: 'seen', meta: aside, actions: 'noteSettled' },
  ],
  'copy.lost': [
    { target: 'lost', guard: 'isLast', meta: loss, actions: ['noteSettled', 'requeue'] },
    { meta: loss, actions: 'noteSettled' },
  ],
} as const;

/** What the server asks of a state. */
type InboxTag =
  | 'accepted'
  | 'hasCopies'
  | 'written'
  | 'seen'
  | 'lost'
  | 'awaitsTurn'
  | 'storing'
  | 'received'
  | 'stored'
  | 'reachedClient'
  | 'returned';

/** The statechart; {@link stepInbox} advances it.
 *  @example
 *  import { createActor } from 'xstate';
 *  // The phone and the desk get it, the phone's session ends, and the desk acknowledges.
 *  const message = createActor(inboxMachine).start();
 *  for (const type of ['copy.sent', 'copy.sent', 'copy.lost', 'copy.received'] as const) message.send({ type });
 *  message.getSnapshot().value; // 'received' */
export const inboxMachine = setup({
  types: { context: {} as InboxContext, events: {} as InboxEvent, tags: '' as InboxTag, meta: {} as Cite },
  actions: {
    /** Give the message another turn, at its position. */
    requeue: () => {},
    /** Decide about the message as if it had just come, and stamp it with its time. */
    decideAgain: () => {},
    /** Give a stamped copy to each session that is chosen now, and lacks one. */
    offer: () => {},
    /** Set the message aside for the first client that becomes available. */
    setAside: () => {},
    noteSent: assign({ copies: ({ context }) => context.copies + 1 }),
    noteSettled: assign({ copies: ({ context }) => context.copies - 1 }),
  },
  guards: { isLast: ({ context }) => context.copies <= 1 },
}).createMachine({
  id: 'inbox',
  context: { copies: 0 },
  initial: 'accepted',
  states: {
    accepted: {
      tags: 'accepted',
      description: 'The message has its position; the archive takes it, or it is being decided about.',
      meta: order,
      on: {
        ...decided,
        'message.held': { target: 'queued', meta: order },
        'copy.lost': { target: 'lost', meta: fate, actions: 'requeue' },
      },
    },
    queued: {
      tags: 'awaitsTurn',
      description: 'The message waits for its turn, or for a session that can be written to.',
      meta: order,
      on: decided,
    },
    sent: {
      tags: 'hasCopies',
      description: 'Sessions have copies, and no client has received one.',
      meta: receipt,
      on: {
        ...whileUnreceived,
        'copy.written': { target: 'written', meta: receipt },
        'receipt.restored': { target: 'seen', meta: aside },
      },
    },
    written: {
      tags: ['written', 'hasCopies'],
      description: 'A copy has been written to a socket or a BOSH session, and no copy is confirmed.',
      meta: receipt,
      on: whileUnreceived,
    },
    seen: {
      tags: ['seen', 'hasCopies'],
      description: 'Only clients without available presence have received it, and other sessions have copies.',
      meta: aside,
      on: {
        ...whileSent,
        'client.available': { target: 'received', meta: aside },
        'receipt.withdrawn': { target: 'sent', meta: login, actions: 'requeue' },
        'copy.seen': [
          { target: 'aside', guard: 'isLast', meta: aside, actions: ['noteSettled', 'setAside'] },
          { meta: aside, actions: 'noteSettled' },
        ],
        'copy.lost': [
          { target: 'aside', guard: 'isLast', meta: aside, actions: ['noteSettled', 'setAside'] },
          { meta: loss, actions: 'noteSettled' },
        ],
      },
    },
    lost: {
      tags: ['lost', 'awaitsTurn'],
      description: 'All its copies are lost, and the message waits for another turn.',
      meta: loss,
      on: { 'turn.begun': { target: 'accepted', meta: loss, actions: 'decideAgain' } },
    },
    storing: {
      tags: 'storing',
      description: 'No session takes it, and the store is asked to keep it.',
      meta: offline,
      on: {
        'store.confirmed': { target: 'stored', meta: offline },
        'store.refused': { target: 'accepted', meta: fate },
      },
    },
    received: {
      tags: ['received', 'reachedClient'],
      description: 'A client has it; other copies need no receipt.',
      meta: receipt,
      type: 'final',
    },
    stored: {
      tags: 'stored',
      description: 'The store has it until a client has received it.',
      meta: offline,
      type: 'final',
    },
    aside: {
      tags: 'reachedClient',
      description: 'A client has it, and the store keeps it for an available one.',
      meta: aside,
      type: 'final',
    },
    returned: {
      tags: 'returned',
      description: 'It was bounced, or dropped by a named rule.',
      meta: fate,
      type: 'final',
    },
  },
});

/** Advances one message of an inbox by one event; performs nothing.
 *  @example
 *  // The only session with a copy ends.
 *  const { state: sent } = stepInbox(stepInbox.initial, { type: 'copy.sent' });
 *  stepInbox(sent, { type: 'copy.lost' }).effects; // [{ type: 'requeue' }] */
export const stepInbox = stepOf(inboxMachine);
