/** The removal of an account, alone: it deletes the account only behind all contacts and rooms, and a stored one is
 *  never given up. Spec: XEP-0077 §3.2. Not here: the work itself (../../models/authority/removal.ts). @module */
import type { RemovalEvent } from '../../../machines/account/removal.ts';
import { checkAlone, due } from './alone.ts';
import type { Memory, Occurrence } from './alone.ts';

/** `work`: the place in {@link works} of what was ordered last, while an attempt runs. */
type Field = 'work' | 'isPausing' | 'isSuspended' | 'isRemoved';

const works = ['', 'storeRemoval', 'fenceAccount', 'leaveContacts', 'leaveRooms', 'deleteAccount', 'finishRemoval'];

const statements = {
  'one removal': 'The first request ends the sessions and is stored. A request during an attempt changes nothing.',
  'the account goes last':
    'The account is fenced, leaves all contacts, then all rooms, and is then deleted. A home that opens meanwhile lets '
    + 'that begin again (XEP-0077 §3.2).',
  'it yields': 'A pause follows each batch but the last. A stop in a pause ends the attempt, and answers who waits.',
  'it goes on':
    'A stored removal is tried again after a failure and after a restart, once the store has confirmed that the '
    + 'account is the same. Only one that is not stored is given up.',
  'what the core reads': 'The account is leaving from the first step on, unless the removal is given up.',
} as const;

type Condition = (memory: Memory<Field>) => boolean;

const occurrence = (label: string, event: RemovalEvent, may: Condition): Occurrence<Field> => ({ label, event, may });

const isRegistered: Condition = ({ work, isSuspended, isRemoved }) => work + isSuspended + isRemoved === 0;
const isAtWork: Condition = ({ work, isPausing }) => work > 0 && isPausing === 0;
const isWaiting: Condition = ({ isPausing, isSuspended }) => isPausing + isSuspended > 0;
const isAt =
  (...names: string[]): Condition =>
  (memory) =>
    isAtWork(memory) && names.includes(works[memory.work] ?? '');

/** The removal of an account, alone. */
export const removalCheck = checkAlone<Field, keyof typeof statements>({
  machine: 'removal',
  about: 'One account, the requests for its removal, the answers of the store, a stop, and homes that open.',
  statements,
  bounds: 'one account, with any number of requests, batches and failures',
  memory: { work: 0, isPausing: 0, isSuspended: 0, isRemoved: 0 },
  occurrences: [
    occurrence('somebody asks', { type: 'removal.requested' }, () => true),
    occurrence('a start finds the removal', { type: 'removal.recovered' }, isRegistered),
    occurrence('the work is done', { type: 'work.done' }, isAtWork),
    occurrence('a stored removal fails', { type: 'work.failed', isStored: true }, isAtWork),
    occurrence('a removal fails that is not stored', { type: 'work.failed', isStored: false }, isAtWork),
    occurrence('a batch is done', { type: 'batch.done' }, isAt('leaveContacts', 'leaveRooms')),
    occurrence('the pause ends', { type: 'pause.ended' }, isWaiting),
    occurrence('the core stops', { type: 'stop.requested' }, isWaiting),
    occurrence('a home has opened', { type: 'home.opened' }, isAt('leaveRooms', 'deleteAccount')),
    occurrence('the account is gone', { type: 'account.gone' }, isAt('storeRemoval')),
  ],
  remember(memory, { event }, orders) {
    const last = orders.at(-1) ?? 'nothing';
    const work = works.indexOf(last === 'checkRemoval' ? 'storeRemoval' : last);
    const idle = { work: 0, isPausing: 0, isSuspended: 0 };
    if (last === 'finishRemoval') Object.assign(memory, idle, { isRemoved: 1 });
    else if (work > 0) Object.assign(memory, idle, { work });
    else if (last === 'scheduleBatch') memory.isPausing = 1;
    else if (orders.includes('restoreAccount')) Object.assign(memory, idle);
    else if (event.type !== 'removal.requested') Object.assign(memory, idle, { isSuspended: 1 });
  },
  due(seen, before) {
    const event = seen.event as RemovalEvent;
    if (before.isSuspended === 1)
      return event.type === 'stop.requested' ? due('it yields') : due('it goes on', 'checkRemoval');
    switch (event.type) {
      case 'removal.requested':
        return due('one removal', ...(isRegistered(before) ? ['endSessions', 'storeRemoval'] : []));
      case 'removal.recovered':
        return due('it goes on', 'endSessions', 'scheduleRetry');
      case 'work.done':
        return due('the account goes last', works[before.work + 1] ?? '');
      case 'home.opened':
        return due('the account goes last', 'fenceAccount');
      case 'batch.done':
        return due('it yields', 'scheduleBatch');
      case 'pause.ended':
        return due('it yields', works[before.work] ?? '');
      case 'stop.requested':
        return due('it yields', 'refuseWaiting', 'endSessions');
      case 'account.gone':
        return due('it goes on', 'finishRemoval');
      case 'work.failed':
        return event.isStored
          ? due('it goes on', 'scheduleRetry', 'reportFailure', 'refuseWaiting', 'endSessions')
          : due('it goes on', 'restoreAccount', 'reportFailure', 'refuseWaiting');
    }
  },
  tags: {
    'what the core reads': {
      leaving: ({ work, isSuspended, isRemoved }) => work + isSuspended + isRemoved > 0,
      suspended: ({ isSuspended }) => isSuspended === 1,
      removed: ({ isRemoved }) => isRemoved === 1,
    },
  },
});
