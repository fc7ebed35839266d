/** One session as a receiver of its user's messages: which of the earlier ones it is to get. Spec: RFC 6121 §8.5,
 *  XEP-0160 §2, XEP-0013 §2.2, DESIGN D10, D19. Not here: when they are written (delivery.ts), who gets a new message
 *  (whether.ts, which.ts), the session's positions (offline/cursor.ts). @module */
import { setup } from 'xstate';
import { stepOf } from '../engine/step.ts';
import type { Cite } from '../engine/step.ts';

/** What makes a session a receiver. Later releases may add events, so a `switch` needs a `default`. */
export type ReceiverEvent =
  /** The session is about to get a message for its full JID, or a carbon of one. */
  | { readonly type: 'session.addressed' }
  /** The session is about to get a message for the user, or its wait for stored messages is over. */
  | { readonly type: 'session.chosen' }
  /** Its client has become available, with a priority that is not negative. */
  | { readonly type: 'client.available' }
  /** Its client has asked for the stored messages, or for their number or headers. */
  | { readonly type: 'fetch.requested' };

const full = { spec: 'RFC 6121 §8.5.3.1' } as const;
const once = { spec: ['RFC 6121 §8.5.2.1.1', 'DESIGN D19'] } as const;
const all = { spec: ['XEP-0160 §2', 'DESIGN D10', 'DESIGN D19'] } as const;
const fetched = { spec: 'XEP-0013 §2.2' } as const;

const join = ['recordPosition', 'offerUnreceived'] as const;
const onAvailable = ['claimKept', ...join] as const;

/** The transitions that `bound` and `addressed` share. */
const beforeJoining = {
  'session.chosen': { target: 'joined', meta: once, actions: join },
  'client.available': { target: 'available', meta: all, actions: onAvailable },
  'fetch.requested': { target: 'fetching', meta: fetched, actions: join },
} as const;

/** What the server asks of a state. */
type ReceiverTag = 'bound' | 'available' | 'joined' | 'fetching';

/** The statechart; {@link stepReceiver} advances it.
 *  @example
 *  import { createActor } from 'xstate';
 *  const bot = createActor(receiverMachine).start();
 *  bot.send({ type: 'session.chosen' });
 *  bot.getSnapshot().value; // 'joined' */
export const receiverMachine = setup({
  types: { events: {} as ReceiverEvent, tags: '' as ReceiverTag, meta: {} as Cite },
  actions: {
    /** Remember the inbox's last position. The session may take over earlier messages of one that is detached. */
    recordPosition: () => {},
    /** Choose again for each message of which other sessions have copies. */
    offerUnreceived: () => {},
    /** Count what the session has had as received, and read again the stored messages that it has passed over. */
    claimKept: () => {},
  },
}).createMachine({
  id: 'receiver',
  initial: 'bound',
  states: {
    bound: {
      tags: 'bound',
      description: 'The session has had no message, and has been offered no earlier one.',
      meta: { spec: 'RFC 6120 §7.1' },
      on: { ...beforeJoining, 'session.addressed': { target: 'addressed', meta: full, actions: 'offerUnreceived' } },
    },
    addressed: {
      description: 'It has had messages for its full JID only, and gets none that name another session.',
      meta: full,
      on: beforeJoining,
    },
    joined: {
      tags: 'joined',
      description: 'Without presence, it gets what no client has received, and what follows the last that it has had.',
      meta: once,
      on: {
        'client.available': { target: 'available', meta: all, actions: onAvailable },
        'fetch.requested': { target: 'fetching', meta: fetched },
      },
    },
    available: {
      tags: ['available', 'joined'],
      description: 'It is or has been available, and gets all that it has not had.',
      meta: all,
      on: {
        'client.available': { meta: all, actions: onAvailable },
        'fetch.requested': { target: 'fetching', meta: fetched },
      },
    },
    fetching: {
      tags: ['fetching', 'joined'],
      description: 'Its client asks for stored messages. Its presence brings only set-aside ones not yet shown.',
      meta: fetched,
      on: { 'client.available': { meta: fetched, actions: onAvailable } },
    },
  },
});

/** Advances one session as a receiver by one event; performs nothing.
 *  @example
 *  stepReceiver(stepReceiver.initial, { type: 'session.addressed' }).effects; // [{ type: 'offerUnreceived' }] */
export const stepReceiver = stepOf(receiverMachine);
