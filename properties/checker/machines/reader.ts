/** One session as a reader of its log, alone: how long earlier messages wait. Spec: XEP-0160 §2, XEP-0013 §2.2, DESIGN
 *  D17, D19. Not here: the messages themselves, which the exploration of an account follows. @module */
import type { ReaderEvent } from '../../../machines/inbox/reader.ts';
import { checkAlone, due, timesOut } from './alone.ts';
import type { Occurrence } from './alone.ts';

/** `isLimited`: the timer runs that limits a postponed wait. */
type Field = 'isBound' | 'isWaiting' | 'isLimited' | 'isFetching' | 'hasEnded' | 'offlineWait';

const statements = {
  'T1.e bounded wait':
    'Earlier messages wait after a login or an opt-out, exactly while a timer runs, which only a request begins anew. '
    + 'Presence, a due message or a fetch ends the wait sooner (DESIGN D17).',
  'T1.e limit':
    'The first request of a wait starts a limit, which never begins anew, and ends with that wait (DESIGN D19).',
  'what the core reads': 'A session that has fetched stays so until it ends, and one that has ended stays so.',
} as const;

const occurs = (label: string, type: ReaderEvent['type']): Occurrence<Field> => ({
  label,
  event: { type },
  may: ({ isBound }) => isBound === Number(type !== 'session.bound'),
});

const endsWait = (type: string): boolean => !['session.bound', 'request.received', 'optOut.ended'].includes(type);

/** The reader machine, alone. */
export const readerCheck = checkAlone<Field, keyof typeof statements>({
  machine: 'reader',
  about: 'One session, which sends presence and requests, gets messages, fetches and ends in any order.',
  statements,
  bounds: 'one session; every event at any time after its binding',
  memory: { isBound: 0, isWaiting: 0, isLimited: 0, isFetching: 0, hasEnded: 0, offlineWait: 0 },
  occurrences: [
    occurs('the session is bound', 'session.bound'),
    occurs('its client becomes available', 'client.available'),
    occurs('a message is due to it', 'message.due'),
    occurs('its client sends a request', 'request.received'),
    occurs('its opt-out ends', 'optOut.ended'),
    occurs('its client asks for stored messages', 'fetch.requested'),
    occurs('the session ends', 'session.ended'),
    { ...occurs('the wait reaches its limit', 'limit.reached'), may: ({ isLimited }) => isLimited === 1 },
    timesOut('offlineWait'),
  ],
  remember(memory, { event: { type } }, orders) {
    if (orders.includes('startLimit')) memory.isLimited = 1;
    if (orders.includes('cancelLimit') || type === 'limit.reached') memory.isLimited = 0;
    if (memory.hasEnded === 1) return;
    if (type === 'fetch.requested') memory.isFetching = 1;
    if (type === 'session.ended') Object.assign(memory, { isFetching: 0, hasEnded: 1 });
    if (type !== 'request.received') memory.isWaiting = Number(!endsWait(type) && memory.isFetching === 0);
    memory.isBound = 1;
  },
  due({ event: { type } }, { isWaiting, isLimited }) {
    if (type === 'request.received' && isWaiting > isLimited) return due('T1.e limit', 'startLimit');
    const isCancelled = isLimited === 1 && endsWait(type) && type !== 'limit.reached';
    return due('T1.e limit', ...(isCancelled ? ['cancelLimit'] : []));
  },
  always: {
    'T1.e bounded wait': ({ before, after, started, occurrence }) =>
      after.offlineWait === after.isWaiting
      && started.includes('offlineWait')
        === after.isWaiting > (occurrence.event.type === 'request.received' ? 0 : before.isWaiting),
  },
  tags: {
    'T1.e bounded wait': {
      waiting: ({ isWaiting }) => isWaiting === 1,
      takesEarlier: ({ isBound, isWaiting, hasEnded }) => isBound === 1 && isWaiting + hasEnded === 0,
    },
    'what the core reads': { fetching: ({ isFetching }) => isFetching === 1, ended: ({ hasEnded }) => hasEnded === 1 },
  },
});
