/** The reading of one client, alone: when its messages go to other sessions too. Spec: RFC 6121 §8.5.2.1.1, DESIGN
 *  D11. Not here: the messages themselves, which the models of slow readers follow. @module */
import { checkAlone, due } from './alone.ts';

const statements = {
  'stalled for two reasons':
    'A session is stalled exactly while its transport is blocked and a message is overdue (DESIGN D11).',
} as const;

/** The stall machine, alone. */
export const stallCheck = checkAlone<'isBlocked' | 'isOverdue', keyof typeof statements>({
  machine: 'stall',
  about: 'A client without acknowledgements, while its socket blocks and other clients arrive in any order.',
  statements,
  bounds: 'one session; every event at any time',
  memory: { isBlocked: 0, isOverdue: 0 },
  occurrences: [
    { label: 'the client does not take a message', event: { type: 'socket.blocked' } },
    { label: 'the socket fills', event: { type: 'socket.congested' } },
    { label: 'the client reads', event: { type: 'socket.unblocked' } },
    { label: 'another client arrives', event: { type: 'client.arrived' } },
    { label: 'the last overdue message leaves', event: { type: 'overdue.cleared' } },
  ],
  remember(memory, { event: { type } }) {
    if (type.startsWith('socket.')) memory.isBlocked = Number(type !== 'socket.unblocked');
    else memory.isOverdue = Number(type === 'client.arrived');
  },
  due: () => due('stalled for two reasons'),
  tags: {
    'stalled for two reasons': {
      reading: ({ isBlocked, isOverdue }) => isBlocked + isOverdue === 0,
      stalled: ({ isBlocked, isOverdue }) => isBlocked + isOverdue === 2,
    },
  },
});
