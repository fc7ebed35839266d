/** Whether an account has missed something in one conversation, and whether a notification stands for that. Spec:
 *  XEP-0357 §7, XEP-0333 §4, XEP-0402 §3, XEP-0198 §4. Not here: how long a connected device has to acknowledge a
 *  message (notification.ts), the count of the messages and the names of the devices (src/core/modules/missed).
 *  @module */
import { setup } from 'xstate';
import { stepOf } from '../engine/step.ts';
import type { Cite } from '../engine/step.ts';

/** What happens in one conversation of an account. */
export type MissedEvent =
  /** There is a message, and no client of the account is connected to get it. */
  | { readonly type: 'message.missed' }
  /** A device with push lacks a message, which another client may have been sent. */
  | { readonly type: 'message.sent' }
  /** The last copy of a message is lost, and no client has received one. */
  | { readonly type: 'copy.lost' }
  /** A client has received the last message. */
  | { readonly type: 'message.received' }
  /** The application or a device has been told. */
  | { readonly type: 'notification.sent' }
  /** The user has read up to one of the messages. `isLast`: none is left. */
  | { readonly type: 'position.read'; readonly isLast: boolean }
  /** A client has entered the group, or has come for the messages that a device was woken for. */
  | { readonly type: 'conversation.opened' }
  | { readonly type: 'conversation.left' }
  /** The user stays a member, but wants to hear nothing. */
  | { readonly type: 'conversation.muted' }
  /** Nothing has happened for so long that the conversation is not kept. */
  | { readonly type: 'conversation.expired' };

/** The events with data, as the checks send them: one for each answer that a guard can give. */
export const missedExamples: readonly MissedEvent[] = [
  { type: 'position.read', isLast: true },
  { type: 'position.read', isLast: false },
];

const notifying = { spec: 'XEP-0357 §7' } as const;
const receipt = { spec: ['XEP-0198 §4', 'DESIGN D11'] } as const;
const loss = { spec: ['XEP-0198 §5', 'DESIGN D11'] } as const;
const reading = { spec: 'XEP-0333 §4' } as const;
const following = { spec: 'XEP-0402 §3' } as const;

const catchingUp = { target: '#missed.caughtUp', actions: 'forget' } as const;
const allRead = { ...catchingUp, guard: 'isLast', meta: reading } as const;

/** What the server asks of a state. */
type MissedTag = 'sent' | 'missed' | 'notified';

/** The statechart; {@link stepMissed} advances it.
 *  @example
 *  import { createActor } from 'xstate';
 *  const chat = createActor(missedMachine).start();
 *  for (const type of ['message.missed', 'notification.sent', 'message.missed'] as const) chat.send({ type });
 *  chat.getSnapshot().value; // { behind: 'notified' }
 *  chat.send({ type: 'position.read', isLast: true });
 *  chat.getSnapshot().value; // 'caughtUp' */
export const missedMachine = setup({
  types: { events: {} as MissedEvent, tags: '' as MissedTag, meta: {} as Cite },
  actions: {
    /** Tell the application that the user has missed something. */
    report: () => {},
    /** Wake the devices that lack the message, and for which no notification stands. */
    wake: () => {},
    /** The notifications so far stand for nothing any more. */
    withdraw: () => {},
    /** Drop all that is kept of the conversation, and with it its share of the unread count. */
    forget: () => {},
  },
  guards: { isLast: ({ event }) => event.type === 'position.read' && event.isLast },
}).createMachine({
  id: 'missed',
  initial: 'caughtUp',
  states: {
    caughtUp: {
      description: 'The user has missed nothing, and nothing is kept of the conversation.',
      meta: notifying,
      on: {
        'message.sent': { target: 'behind.sent', meta: notifying, actions: 'wake' },
        'message.missed': { target: 'behind.missed', meta: notifying, actions: ['report', 'wake'] },
        'copy.lost': { target: 'behind.missed', meta: loss, actions: 'report' },
      },
    },
    behind: {
      description: 'The conversation has messages that count as unread.',
      meta: notifying,
      initial: 'missed',
      on: {
        'message.sent': { meta: notifying, actions: 'wake' },
        'conversation.opened': { ...catchingUp, meta: notifying },
        'conversation.left': { ...catchingUp, meta: following },
        'conversation.muted': { ...catchingUp, meta: following },
        'conversation.expired': { ...catchingUp, meta: notifying },
      },
      states: {
        sent: {
          tags: 'sent',
          description: 'One client was sent the messages, and another device was woken for them.',
          meta: notifying,
          on: {
            'message.missed': { target: 'missed', meta: notifying, actions: ['withdraw', 'report', 'wake'] },
            'copy.lost': { target: 'missed', meta: loss, actions: 'report' },
            'position.read': [allRead, { meta: reading, actions: 'withdraw' }],
          },
        },
        missed: {
          tags: 'missed',
          description: 'No client has the messages, and no notification stands for them.',
          meta: notifying,
          on: {
            'message.missed': { meta: notifying, actions: ['report', 'wake'] },
            'copy.lost': { meta: loss, actions: 'report' },
            'notification.sent': { target: 'notified', meta: notifying },
            'message.received': { ...catchingUp, meta: receipt },
            'position.read': allRead,
          },
        },
        notified: {
          tags: 'notified',
          description: 'No client has the messages, and a notification for one that is still unread stands for all.',
          meta: notifying,
          on: {
            'message.missed': { meta: notifying, actions: 'wake' },
            'message.received': { ...catchingUp, meta: receipt },
            'position.read': [allRead, { target: 'missed', meta: reading, actions: 'withdraw' }],
          },
        },
      },
    },
  },
});

/** Advances one conversation of one account by one event; performs nothing.
 *  @example
 *  // A tab was closed with a message on its way.
 *  stepMissed(stepMissed.initial, { type: 'copy.lost' }).effects; // [{ type: 'report' }] */
export const stepMissed = stepOf(missedMachine);
