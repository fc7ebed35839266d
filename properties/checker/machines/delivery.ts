/** The delivery to one session, alone: when its transport takes stanzas. Spec: RFC 6120 §13.12, DESIGN D7. Not here:
 *  the stanzas themselves, which the exploration of an account follows. @module */
import { checkAlone, due } from './alone.ts';

const statements = {
  'T3 nothing stranded': 'Stanzas wait exactly while the socket is full and the route has not closed (DESIGN D7).',
  'delivery closes once': 'The delivery closes with its route, and stays closed (DESIGN D1).',
} as const;

/** The delivery to a session, alone. */
export const deliveryCheck = checkAlone<'isFull' | 'isClosed', keyof typeof statements>({
  machine: 'delivery',
  about: 'The delivery to one session, while its socket fills and drains in any order.',
  statements,
  bounds: 'one session; every event at any time',
  memory: { isFull: 0, isClosed: 0 },
  occurrences: [
    { label: 'the socket fills', event: { type: 'socket.congested' } },
    { label: 'the socket drains', event: { type: 'socket.drained' } },
    { label: 'the route closes', event: { type: 'route.closed' } },
  ],
  remember(memory, { event: { type } }) {
    if (type === 'route.closed') memory.isClosed = 1;
    memory.isFull = Number(type === 'socket.congested' && memory.isClosed === 0);
  },
  due: () => due('T3 nothing stranded'),
  tags: {
    'T3 nothing stranded': { congested: ({ isFull }) => isFull === 1 },
    'delivery closes once': { closed: ({ isClosed }) => isClosed === 1 },
  },
});
