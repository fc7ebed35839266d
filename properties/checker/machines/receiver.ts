/** One session as a receiver, alone: when it is offered earlier messages, and which. Spec: XEP-0013 §2.2, DESIGN D10,
 *  D19. Not here: the messages themselves, which the exploration of an account follows. @module */
import { checkAlone, due } from './alone.ts';

type Field = 'wasAddressed' | 'hasJoined' | 'wasAvailable' | 'hasFetched';

const statements = {
  'joins without presence':
    'Earlier messages are offered before the first one for the full JID, and before the first one for the user or a '
    + 'fetch. Later messages cause no further offer (DESIGN D19).',
  'T3.aside': 'A session claims the kept messages each time that it becomes available, and only then (DESIGN D10).',
  'what the core reads':
    'A session that has fetched stays so. Any other counts as available from its first available presence on, and as '
    + 'joined from its first message for the user (XEP-0013 §2.2, DESIGN D19).',
} as const;

const join = ['recordPosition', 'offerUnreceived'];

/** The receiver machine, alone. */
export const receiverCheck = checkAlone<Field, keyof typeof statements>({
  machine: 'receiver',
  about: 'One session, which gets messages, becomes available and fetches in any order.',
  statements,
  bounds: 'one session; every event at any time',
  memory: { wasAddressed: 0, hasJoined: 0, wasAvailable: 0, hasFetched: 0 },
  occurrences: [
    { label: 'a message names the session', event: { type: 'session.addressed' } },
    { label: 'it is chosen for a message', event: { type: 'session.chosen' } },
    { label: 'its client becomes available', event: { type: 'client.available' } },
    { label: 'its client asks for stored messages', event: { type: 'fetch.requested' } },
  ],
  remember(memory, { event: { type } }) {
    memory[type === 'session.addressed' ? 'wasAddressed' : 'hasJoined'] = 1;
    if (type === 'client.available') memory.wasAvailable = 1;
    if (type === 'fetch.requested') memory.hasFetched = 1;
  },
  due({ event: { type } }, { wasAddressed, hasJoined }) {
    if (type === 'client.available') return due('T3.aside', 'claimKept', ...join);
    if (hasJoined === 1) return due('joins without presence');
    if (type !== 'session.addressed') return due('joins without presence', ...join);
    return due('joins without presence', ...(wasAddressed === 1 ? [] : ['offerUnreceived']));
  },
  tags: {
    'what the core reads': {
      bound: ({ wasAddressed, hasJoined }) => wasAddressed + hasJoined === 0,
      joined: ({ hasJoined }) => hasJoined === 1,
      available: ({ wasAvailable, hasFetched }) => wasAvailable === 1 && hasFetched === 0,
      fetching: ({ hasFetched }) => hasFetched === 1,
    },
  },
});
