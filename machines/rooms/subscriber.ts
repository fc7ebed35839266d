/** One user's subscription to one room (MUC/Sub). It lasts as long as her right to enter, and no event of a session or
 *  of presence reaches it. Spec: XEP-0045 §7.2, §8.2, §10.2. Not here: who may enter (core), her visits (occupant.ts),
 *  what becomes of each message (../inbox/message.ts). @module */
import { setup } from 'xstate';
import { stepOf } from '../engine/step.ts';
import type { Cite } from '../engine/step.ts';

/** What happens between a user and a room. */
export type SubscriberEvent =
  /** `admitted`: she could enter the room with the request's nick and password. */
  | { readonly type: 'subscription.requested'; readonly admitted: boolean }
  /** She has unsubscribed, a moderator has removed her, or her account is gone. */
  | { readonly type: 'subscription.cancelled' }
  /** Her affiliation or the room's configuration has changed. `admitted`: she could still enter. */
  | { readonly type: 'access.changed'; readonly admitted: boolean };

/** The events with data, as the checks send them: one for each answer that a guard can give. */
export const subscriberExamples: readonly SubscriberEvent[] = [
  { type: 'subscription.requested', admitted: true },
  { type: 'subscription.requested', admitted: false },
  { type: 'access.changed', admitted: true },
  { type: 'access.changed', admitted: false },
];

const entering = { spec: 'XEP-0045 §7.2' } as const;

/** What the server asks of a state. */
type SubscriberTag = 'subscribed';

/** The statechart; {@link stepSubscriber} advances it.
 *  @example
 *  import { createActor } from 'xstate';
 *  const juliet = createActor(subscriberMachine).start();
 *  juliet.send({ type: 'subscription.requested', admitted: true });
 *  juliet.getSnapshot().value; // 'subscribed'
 *  juliet.send({ type: 'access.changed', admitted: false });
 *  juliet.getSnapshot().value; // 'none' */
export const subscriberMachine = setup({
  types: { events: {} as SubscriberEvent, tags: '' as SubscriberTag, meta: {} as Cite },
  actions: {
    /** Store the request's nick and nodes with the room. */
    keepSubscription: () => {},
    /** Remove the subscription from the stored room. */
    forgetSubscription: () => {},
    /** Answer the request with an error. */
    refuseSubscription: () => {},
  },
  guards: {
    isAdmitted: ({ event }) => event.type === 'subscription.requested' && event.admitted,
    isShutOut: ({ event }) => event.type === 'access.changed' && !event.admitted,
  },
}).createMachine({
  id: 'subscriber',
  initial: 'none',
  states: {
    none: {
      description: 'The user gets the messages of the room only while she is in it.',
      meta: entering,
      on: {
        'subscription.requested': [
          { target: 'subscribed', guard: 'isAdmitted', meta: entering, actions: 'keepSubscription' },
          { meta: entering, actions: 'refuseSubscription' },
        ],
      },
    },
    subscribed: {
      tags: 'subscribed',
      description: 'The messages of the room go to her inbox, and she may speak without entering.',
      meta: entering,
      on: {
        'subscription.requested': [
          { guard: 'isAdmitted', meta: entering, actions: 'keepSubscription' },
          { meta: entering, actions: 'refuseSubscription' },
        ],
        'subscription.cancelled': {
          target: 'none',
          meta: { spec: ['XEP-0045 §7.14', 'XEP-0045 §8.2'] },
          actions: 'forgetSubscription',
        },
        'access.changed': [
          {
            target: 'none',
            guard: 'isShutOut',
            meta: { spec: ['XEP-0045 §9.1', 'XEP-0045 §9.4', 'XEP-0045 §10.2'] },
            actions: 'forgetSubscription',
          },
          { meta: entering },
        ],
      },
    },
  },
});

/** Advances one subscription to a room by one event; performs nothing.
 *  @example
 *  const { state } = stepSubscriber(stepSubscriber.initial, { type: 'subscription.requested', admitted: true });
 *  stepSubscriber(state, { type: 'access.changed', admitted: false }).effects; // [{ type: 'forgetSubscription' }] */
export const stepSubscriber = stepOf(subscriberMachine);
