/** One message of an inbox, alone: whatever its copies and the store do, it is never nowhere. Spec: DESIGN D7, D10,
 *  D11. Not here: the order of several messages, which the schedules of the core follow. @module */
import type { InboxEvent } from '../../../machines/messages/inbox.ts';
import { checkAlone, nothing } from './alone.ts';
import type { Memory, Occurrence } from './alone.ts';

/** `isNew`: it is being decided about. `isHeld`: it waits for its first turn. `isDue`: it waits for another.
 *  `isAsked`: the store owes a reply. `isSeen`: a client without presence has it. `isWritten`: a transport has
 *  had a copy since the last decision. `end`: an index of `ends`. */
type Field = 'isNew' | 'isHeld' | 'isDue' | 'isAsked' | 'copies' | 'isSeen' | 'isWritten' | 'end';

const MOST_COPIES = 3;
const ends = ['owed', 'received', 'stored', 'aside', 'returned'];

const statements = {
  'T3 never nowhere':
    'A message whose last copy is lost takes another turn, and is decided about again in it (XEP-0198 §5, DESIGN D11).',
  'T3.aside':
    'A message that only clients without available presence have received is set aside with its last copy '
    + '(DESIGN D10).',
  'follows the sessions': 'While nobody has received it, a message is offered to each session that is chosen later.',
  'T3 leaves by receipt or return':
    'A message leaves the inbox exactly when a client has received it, the store has confirmed it, or it is returned '
    + '(DESIGN D7).',
  'what the core reads':
    'The state tells whether a message is new, waits for a turn or the store, or has copies, and how far these are.',
} as const;

type May = Occurrence<Field>['may'] & {};
const occurs = (label: string, type: InboxEvent['type'], may: May): Occurrence<Field> => ({
  label,
  event: { type },
  may: (memory) => memory.end === 0 && may(memory),
});

const isUndecided: May = ({ isNew, isHeld }) => isNew + isHeld > 0;
const isSent: May = ({ copies }) => copies > 0;

function endOf(type: string, { copies, isSeen }: Memory<Field>): string {
  if (type === 'copy.received' || type === 'client.available') return 'received';
  if (type === 'store.confirmed') return 'stored';
  if (type === 'message.refused') return 'returned';
  return isSeen === 1 && copies === 0 ? 'aside' : 'owed';
}

/** One message of an inbox, alone. */
export const inboxCheck = checkAlone<Field, keyof typeof statements>({
  machine: 'inbox',
  about: 'One message, while sessions get, receive and lose copies of it and the store answers, in any order.',
  statements,
  bounds: `one message, with at most ${MOST_COPIES} copies at a time`,
  memory: { isNew: 1, isHeld: 0, isDue: 0, isAsked: 0, copies: 0, isSeen: 0, isWritten: 0, end: 0 },
  occurrences: [
    occurs('it has to wait', 'message.held', ({ isNew }) => isNew === 1),
    occurs('its next turn comes', 'turn.begun', ({ isDue }) => isDue === 1),
    occurs('it is bounced or dropped', 'message.refused', isUndecided),
    occurs('the store is asked', 'store.asked', isUndecided),
    occurs('the store has it', 'store.confirmed', ({ isAsked }) => isAsked === 1),
    occurs('the store refuses it', 'store.refused', ({ isAsked }) => isAsked === 1),
    occurs('a session gets a copy', 'copy.sent', (of) => isUndecided(of) || (isSent(of) && of.copies < MOST_COPIES)),
    occurs('a copy is written to a socket', 'copy.written', isSent),
    occurs('a client receives its copy', 'copy.received', isSent),
    occurs('a client without presence receives its copy', 'copy.seen', isSent),
    occurs('a copy is lost, or a socket gives one back', 'copy.lost', (of) => isSent(of) || of.isNew === 1),
    occurs('another session would be chosen', 'sessions.changed', isSent),
    occurs('it has moved with a receipt', 'receipt.restored', (of) => isSent(of) && of.isSeen + of.isWritten === 0),
    occurs('a client that has seen it becomes available', 'client.available', ({ isSeen }) => isSeen === 1),
    occurs('the only client that has seen it fails its login', 'receipt.withdrawn', ({ isSeen }) => isSeen === 1),
  ],
  remember(memory, { event: { type } }, orders) {
    memory.isNew = Number(type === 'store.refused' || orders.includes('decideAgain'));
    memory.isHeld = Number(type === 'message.held');
    memory.isAsked = Number(type === 'store.asked');
    if (type === 'turn.begun' || orders.includes('requeue')) memory.isDue = Number(type !== 'turn.begun');
    if (type === 'copy.written') memory.isWritten = 1;
    else if (type.startsWith('copy.')) memory.copies = Math.max(0, memory.copies + (type === 'copy.sent' ? 1 : -1));
    if (type === 'copy.seen' || type === 'receipt.restored') memory.isSeen = 1;
    if (type === 'receipt.withdrawn') memory.isSeen = 0;
    memory.end = ends.indexOf(endOf(type, memory));
    if (memory.end !== 0) Object.assign(memory, { isDue: 0, copies: 0, isSeen: 0 });
    if (memory.copies === 0 || memory.isSeen === 1) memory.isWritten = 0;
  },
  due({ event: { type } }, { copies, isSeen }) {
    const isLast = (type === 'copy.lost' || type === 'copy.seen') && copies <= 1;
    if (isLast && (isSeen === 1 || type === 'copy.seen')) return { statement: 'T3.aside', oneOf: [['setAside']] };
    if (isLast) return { statement: 'T3 never nowhere', oneOf: [['requeue']] };
    if (type === 'sessions.changed' || type === 'receipt.withdrawn')
      return { statement: 'follows the sessions', oneOf: [['requeue']] };
    if (type !== 'turn.begun') return { statement: 'T3 never nowhere', oneOf: nothing };
    return copies > 0
      ? { statement: 'follows the sessions', oneOf: [['offer']] }
      : { statement: 'T3 never nowhere', oneOf: [['decideAgain']] };
  },
  tags: {
    'T3 leaves by receipt or return': {
      received: ({ end }) => ends[end] === 'received',
      stored: ({ end }) => ends[end] === 'stored',
      reachedClient: ({ end }) => ends[end] === 'received' || ends[end] === 'aside',
      returned: ({ end }) => ends[end] === 'returned',
      written: ({ isWritten }) => isWritten === 1,
    },
    'what the core reads': {
      accepted: ({ isNew }) => isNew === 1,
      awaitsTurn: ({ end, isNew, isAsked, copies }) => end + isNew + isAsked + copies === 0,
      hasCopies: ({ end, copies }) => end === 0 && copies > 0,
      seen: ({ isSeen }) => isSeen === 1,
      lost: ({ copies, isDue }) => copies === 0 && isDue === 1,
      storing: ({ isAsked }) => isAsked === 1,
    },
  },
});
