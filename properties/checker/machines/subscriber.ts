/** A subscription to a room, alone: it needs the right to enter, and ends with that right. Spec: XEP-0045 §7.2. Not
 *  here: who has that right (src/core/modules/rooms). @module */
import type { SubscriberEvent } from '../../../machines/rooms/subscriber.ts';
import { checkAlone, due } from './alone.ts';

const statements = {
  'only who may enter': 'A request is stored if its user may enter, and is refused otherwise (XEP-0045 §7.2).',
  'it ends with the right': 'A subscription ends when it is cancelled or its user is shut out, and only then.',
  'what the core reads': 'The state tells whether the room has stored a subscription.',
} as const;

const events: Readonly<Record<string, SubscriberEvent>> = {
  'she subscribes': { type: 'subscription.requested', admitted: true },
  'she subscribes without the right': { type: 'subscription.requested', admitted: false },
  'she unsubscribes': { type: 'subscription.cancelled' },
  'she keeps her right': { type: 'access.changed', admitted: true },
  'she loses her right': { type: 'access.changed', admitted: false },
};

/** A subscription to a room, alone. */
export const subscriberCheck = checkAlone<'isStored', keyof typeof statements>({
  machine: 'subscriber',
  about: 'One user, her requests to one room, and the changes of her right to enter it.',
  statements,
  bounds: 'one user, who may subscribe and lose her right any number of times',
  memory: { isStored: 0 },
  occurrences: Object.entries(events).map(([label, event]) => ({ label, event, may: () => true })),
  remember(memory, _, orders) {
    if (orders.includes('keepSubscription')) memory.isStored = 1;
    if (orders.includes('forgetSubscription')) memory.isStored = 0;
  },
  due(seen, { isStored }) {
    const event = seen.event as SubscriberEvent;
    if (event.type === 'subscription.requested')
      return due('only who may enter', event.admitted ? 'keepSubscription' : 'refuseSubscription');
    const ends = isStored === 1 && (event.type === 'subscription.cancelled' || !event.admitted);
    return due('it ends with the right', ...(ends ? ['forgetSubscription'] : []));
  },
  tags: {
    'what the core reads': {
      subscribed: ({ isStored }) => isStored === 1,
    },
  },
});
