/** One conversation of one account, alone: what nobody receives is reported, unless a notification stands for it, and
 *  nothing is kept once the user has caught up. Spec: XEP-0357 §7, THEOREMS T16. Not here: which devices are woken, and
 *  the count (src/core/modules/missed). @module */
import type { MissedEvent } from '../../../machines/account/missed.ts';
import { checkAlone, due } from './alone.ts';
import type { Memory, Occurrence } from './alone.ts';

type Field = 'isUnread' | 'isUnreceived' | 'stands';

const statements = {
  'T16 told':
    'A message that no client gets, or whose copies are lost, is reported, unless a notification for an unread '
    + 'message that no client has received stands for it. Each new message wakes the devices that lack one.',
  'T16 used up': 'A notification stands no more for what the user has read, nor for more than a client has had.',
  'nothing is kept': 'A conversation is forgotten when all is received or read, or the user opens, leaves or mutes it.',
  'what the core reads': 'The state tells whether something is unread, and whether a notification stands.',
} as const;

const occurrence = (
  label: string,
  event: MissedEvent,
  may: (memory: Memory<Field>) => boolean = ({ isUnread }) => isUnread === 1,
): Occurrence<Field> => ({ label, event, may });

const always = (): boolean => true;
const isUnreceived = (memory: Memory<Field>): boolean => memory.isUnreceived === 1;

const endsIt = (event: MissedEvent): boolean =>
  event.type === 'position.read' ? event.isLast : /^conversation|received$/.test(event.type);

/** One conversation of one account, alone. */
export const missedCheck = checkAlone<Field, keyof typeof statements>({
  machine: 'missed',
  about: 'One conversation, its messages and their receipts, and what its user reads, opens, leaves and mutes.',
  statements,
  bounds: 'one account and one conversation, with any number of messages',
  memory: { isUnread: 0, isUnreceived: 0, stands: 0 },
  occurrences: [
    occurrence('no client is there for a message', { type: 'message.missed' }, always),
    occurrence('one client is sent a message that a device lacks', { type: 'message.sent' }, always),
    occurrence('the last copy of a message is lost', { type: 'copy.lost' }, always),
    occurrence('a client receives the last message', { type: 'message.received' }, isUnreceived),
    occurrence('somebody is told', { type: 'notification.sent' }, (each) => each.isUnreceived > each.stands),
    occurrence('she reads all', { type: 'position.read', isLast: true }),
    occurrence('she reads some', { type: 'position.read', isLast: false }),
    occurrence('she opens the conversation', { type: 'conversation.opened' }),
    occurrence('she leaves it', { type: 'conversation.left' }),
    occurrence('she mutes it', { type: 'conversation.muted' }),
    occurrence('it expires', { type: 'conversation.expired' }),
  ],
  remember(memory, seen) {
    const event = seen.event as MissedEvent;
    memory.isUnread = Number(!endsIt(event));
    if (event.type === 'message.missed' || event.type === 'copy.lost') memory.isUnreceived = 1;
    if (event.type === 'notification.sent') memory.stands = 1;
    if (event.type === 'position.read' || endsIt(event)) memory.stands = 0;
    if (endsIt(event)) memory.isUnreceived = 0;
  },
  due(seen, { isUnread, isUnreceived: isMissed, stands }) {
    const event = seen.event as MissedEvent;
    const report = stands === 1 ? [] : ['report'];
    const isOnlySent = isUnread > isMissed;
    if (endsIt(event)) return due('nothing is kept', 'forget');
    if (event.type === 'position.read') return due('T16 used up', ...(isOnlySent || stands === 1 ? ['withdraw'] : []));
    if (event.type === 'message.missed' && isOnlySent) return due('T16 used up', 'withdraw', 'report', 'wake');
    if (event.type === 'message.missed') return due('T16 told', ...report, 'wake');
    if (event.type === 'copy.lost') return due('T16 told', ...report);
    return due('T16 told', ...(event.type === 'message.sent' ? ['wake'] : []));
  },
  tags: {
    'what the core reads': {
      sent: ({ isUnread, isUnreceived }) => isUnread === 1 && isUnreceived === 0,
      missed: ({ isUnreceived, stands }) => isUnreceived === 1 && stands === 0,
      notified: ({ stands }) => stands === 1,
    },
  },
});
