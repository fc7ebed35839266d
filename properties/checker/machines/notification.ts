/** The notifications of one session, alone. Spec: XEP-0357 §7, XEP-0198 §5. Not here: which messages are worth one,
 *  which the simulation judges. @module */
import type { NotificationContext, NotificationEvent } from '../../../machines/account/notification.ts';
import { checkAlone, nothing, timesOut } from './alone.ts';
import type { Occurrence } from './alone.ts';

/** `due`: messages that are neither acknowledged nor notified. `isUnreviewed`: the session has been detached, or was
 *  sent a message while detached, since its queue was last reviewed. */
type Field = 'due' | 'isDetached' | 'isUnreviewed' | 'isOverflowed' | 'isEnded' | 'pushDelay' | 'resumptionTimeout';

const statements = {
  'T16 notified':
    'A notification is sent for a call, for a message to a detached session, and for unacknowledged messages when '
    + 'their time is over or the session loses its stream or ends; and at no other time (XEP-0357 §7).',
  'T16 woken': 'The device is woken when the server ends its session, and not when its client does (XEP-0357 §7).',
  'T16 soon':
    'A timer runs exactly while a message is neither acknowledged nor notified. It begins anew when the client '
    + 'acknowledges one, and not when another is sent (XEP-0198 §4).',
  'T16 reviewed':
    'The queue of a detached session is reviewed within the usual time of resumption after each message '
    + '(XEP-0198 §5, DESIGN D6).',
  'T16 overflow': 'A queue that overflows is discarded, and the session is marked until its end (XEP-0198 §5).',
} as const;

const occurs = (label: string, event: NotificationEvent, may: NonNullable<Occurrence<Field>['may']>) => ({
  label,
  event,
  may: ((memory) => memory.isEnded === 0 && may(memory)) satisfies Occurrence<Field>['may'],
});

const notify = [['notify']];

/** The notifications of a session, alone. */
export const notificationCheck = checkAlone<Field, keyof typeof statements>({
  machine: 'notification',
  about: 'The notifications of one session, while messages come and its client acknowledges, freezes or goes.',
  statements,
  bounds: 'one session, and up to two unacknowledged messages; a session whose queue has overflowed is not resumed',
  memory: { due: 0, isDetached: 0, isUnreviewed: 0, isOverflowed: 0, isEnded: 0, pushDelay: 0, resumptionTimeout: 0 },
  occurrences: [
    occurs('a message is sent', { type: 'message.sent', isUrgent: false }, ({ due }) => due < 2),
    occurs('a call is sent', { type: 'message.sent', isUrgent: true }, () => true),
    occurs('one of two is acknowledged', { type: 'message.acknowledged', isLast: false }, ({ due }) => due === 2),
    occurs('the last is acknowledged', { type: 'message.acknowledged', isLast: true }, ({ due }) => due === 1),
    occurs('the stream is lost', { type: 'session.detached' }, ({ isDetached }) => isDetached === 0),
    occurs('the client resumes', { type: 'session.resumed' }, (memory) => memory.isDetached > memory.isOverflowed),
    occurs('the queue overflows', { type: 'queue.overflowed' }, (memory) => memory.isDetached > memory.isOverflowed),
    occurs('the session ends', { type: 'push.ended' }, () => true),
    occurs('the server ends the session', { type: 'session.terminated' }, () => true),
    timesOut('pushDelay'),
    timesOut('resumptionTimeout'),
  ],
  remember(memory, { event: { type } }, orders) {
    if (type === 'message.sent') memory.due += 1;
    if (type === 'message.acknowledged') memory.due -= 1;
    if (orders.includes('notify')) memory.due = 0;
    if (type === 'session.detached') memory.isDetached = 1;
    const isEnd = type === 'push.ended' || type === 'session.terminated';
    if (type === 'session.resumed' || isEnd) Object.assign(memory, { isDetached: 0, isUnreviewed: 0 });
    if (type === 'session.detached' || type === 'message.sent') memory.isUnreviewed = memory.isDetached;
    if (orders.includes('reviewQueue')) memory.isUnreviewed = 0;
    if (type === 'queue.overflowed') memory.isOverflowed = 1;
    if (isEnd) memory.isEnded = 1;
  },
  due({ event }, { due, isDetached }) {
    const { type } = event;
    if (type === 'queue.overflowed') return { statement: 'T16 overflow', oneOf: [['discardQueue']] };
    if (type.includes('resumptionTimeout')) return { statement: 'T16 reviewed', oneOf: [['reviewQueue']] };
    if (type === 'session.terminated')
      return { statement: 'T16 woken', oneOf: [due > 0 ? ['notify', 'wake'] : ['wake']] };
    const isAtOnce = 'isUrgent' in event && (event.isUrgent === true || isDetached === 1);
    const isLastChance = due > 0 && (type === 'session.detached' || type === 'push.ended' || type.includes('Delay'));
    return { statement: 'T16 notified', oneOf: isAtOnce || isLastChance ? notify : nothing };
  },
  always: {
    'T16 soon': ({ before, after, started }) =>
      after.pushDelay === Math.min(after.due, 1)
      && started.includes('pushDelay') === (after.due === 1 && before.due !== 1),
    'T16 reviewed': ({ after }) => after.resumptionTimeout === after.isUnreviewed,
    'T16 overflow': ({ after, reads }) => reads.includes('overflowed') === (after.isOverflowed === 1),
  },
  tags: {
    'T16 notified': {
      ended: ({ isEnded }) => isEnded === 1,
    },
    'T16 reviewed': {
      expected: ({ isUnreviewed }) => isUnreviewed === 1,
    },
  },
  reads: ({ context }) => ((context as NotificationContext).isOverflowed ? 'overflowed' : 'whole'),
});
