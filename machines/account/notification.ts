/** When the device of one session is sent a push notification, and what bounds the long time for which such a session
 *  may be detached. Spec: XEP-0357 §7, XEP-0198 §4, §5. Not here: which messages are worth a
 *  notification, and devices without a session, which are notified at once (src/core/modules/features/push). @module */
import { assign, setup } from 'xstate';
import { hostDefaults } from '../engine/delays.ts';
import { stepOf } from '../engine/step.ts';
import type { Cite } from '../engine/step.ts';

/** What concerns the notifications of one session. */
export type NotificationEvent =
  /** A request, or a message that is worth a notification, is on its way to the session. `isUrgent`: a call. */
  | { readonly type: 'message.sent'; readonly isUrgent: boolean }
  /** The client has acknowledged one. `isLast`: no other is on its way. */
  | { readonly type: 'message.acknowledged'; readonly isLast: boolean }
  | { readonly type: 'session.detached' }
  | { readonly type: 'session.resumed' }
  /** More of what rooms say waits for the detached session than is kept. */
  | { readonly type: 'queue.overflowed' }
  /** The server has ended the session, and the device may be asleep. */
  | { readonly type: 'session.terminated' }
  /** The session has ended, or its device has no push service any more. */
  | { readonly type: 'push.ended' };

/** The events with data, as the checks send them: one for each answer that a guard can give. */
export const notificationExamples: readonly NotificationEvent[] = [
  { type: 'message.sent', isUrgent: false },
  { type: 'message.sent', isUrgent: true },
  { type: 'message.acknowledged', isLast: false },
  { type: 'message.acknowledged', isLast: true },
];

/** What is kept while the session is detached. */
export interface NotificationContext {
  /** Stanzas were discarded, so the session can't be resumed. It stays in its rooms, for the notifications. */
  readonly isOverflowed: boolean;
}

const notifying = { spec: 'XEP-0357 §7' } as const;
const calling = { spec: ['XEP-0357 §7', 'XEP-0353 §3.1'] } as const;
const acknowledging = { spec: 'XEP-0198 §4' } as const;
const resuming = { spec: 'XEP-0198 §5' } as const;

/** What the server asks of a state. */
type NotificationTag = 'expected' | 'ended';

/** The statechart; {@link stepNotification} advances it.
 *  @example
 *  import { createActor } from 'xstate';
 *  const delays = { pushDelay: 15_000, resumptionTimeout: 600_000 };
 *  const phone = createActor(notificationMachine.provide({ delays })).start();
 *  phone.send({ type: 'message.sent', isUrgent: false });
 *  phone.getSnapshot().value; // 'pending'
 *  phone.send({ type: 'message.acknowledged', isLast: true });
 *  phone.getSnapshot().value; // 'idle' */
export const notificationMachine = setup({
  types: {
    context: {} as NotificationContext,
    events: {} as NotificationEvent,
    tags: '' as NotificationTag,
    meta: {} as Cite,
  },
  actions: {
    /** Send one notification for all messages that are not acknowledged and have had none. */
    notify: () => {},
    /** Send a silent notification: without a new session the device hears nothing of its rooms. */
    wake: () => {},
    /** End the session if it keeps a message from the account's other clients. */
    reviewQueue: () => {},
    /** Discard the queued stanzas that no other client could be given. */
    discardQueue: () => {},
    noteOverflow: assign({ isOverflowed: true }),
  },
  guards: {
    isUrgent: ({ event }) => event.type === 'message.sent' && event.isUrgent,
    isLast: ({ event }) => event.type === 'message.acknowledged' && event.isLast,
  },
  delays: hostDefaults({ pushDelay: 15_000, resumptionTimeout: { asIn: 'session' } }),
}).createMachine({
  id: 'notification',
  context: { isOverflowed: false },
  initial: 'idle',
  states: {
    idle: {
      description: 'The session has a stream, and each message is acknowledged or has had its notification.',
      meta: notifying,
      on: {
        'message.sent': [
          { guard: 'isUrgent', meta: calling, actions: 'notify' },
          { target: 'pending', meta: acknowledging },
        ],
        'session.detached': { target: 'detached', meta: resuming },
        'session.terminated': { target: 'ended', meta: notifying, actions: 'wake' },
        'push.ended': { target: 'ended', meta: notifying },
      },
    },
    pending: {
      description: 'A message is not acknowledged yet: the app may be frozen, with its connection open.',
      meta: acknowledging,
      after: { pushDelay: { target: 'idle', meta: notifying, actions: 'notify' } },
      on: {
        'message.sent': { target: 'idle', guard: 'isUrgent', meta: calling, actions: 'notify' },
        'message.acknowledged': [
          { target: 'idle', guard: 'isLast', meta: acknowledging },
          { target: 'pending', reenter: true, meta: acknowledging },
        ],
        'session.detached': { target: 'detached', meta: notifying, actions: 'notify' },
        'session.terminated': { target: 'ended', meta: notifying, actions: ['notify', 'wake'] },
        'push.ended': { target: 'ended', meta: notifying, actions: 'notify' },
      },
    },
    detached: {
      description: 'The stream is lost; each message causes a notification at once.',
      meta: resuming,
      initial: 'expected',
      on: {
        'session.resumed': { target: 'idle', meta: resuming },
        'queue.overflowed': { meta: resuming, actions: ['noteOverflow', 'discardQueue'] },
        'session.terminated': { target: 'ended', meta: notifying, actions: 'wake' },
        'push.ended': { target: 'ended', meta: notifying },
      },
      states: {
        expected: {
          tags: 'expected',
          description: 'The device has just gone or been notified, and has the usual time to come back.',
          meta: resuming,
          after: { resumptionTimeout: { target: 'asleep', meta: resuming, actions: 'reviewQueue' } },
          on: { 'message.sent': { meta: notifying, actions: 'notify' } },
        },
        asleep: {
          description: 'No other client needs what is queued, so the session may last for days.',
          meta: resuming,
          on: { 'message.sent': { target: 'expected', meta: notifying, actions: 'notify' } },
        },
      },
    },
    ended: {
      tags: 'ended',
      description: 'The session causes no more notifications.',
      meta: notifying,
      type: 'final',
    },
  },
});

/** Advances the notifications of one session by one event; performs nothing.
 *  @example
 *  // The connection drops before a message is acknowledged.
 *  const { state } = stepNotification(stepNotification.initial, { type: 'message.sent', isUrgent: false });
 *  stepNotification(state, { type: 'session.detached' }).effects.some(({ type }) => type === 'notify'); // true */
export const stepNotification = stepOf(notificationMachine);
