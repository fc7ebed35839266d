/** The end of a core, alone: its links outlive its clients, and the first request decides whether sessions are kept.
 *  Spec: DESIGN D5, XEP-0198 §5. Not here: the order in which a home asks (home.ts). @module */
import { checkAlone, nothing } from './alone.ts';
import type { Memory } from './alone.ts';

type Field = 'isStopping' | 'isMoving' | 'isClosing' | 'isClosed';

const statements = {
  'clients leave': 'A stop ends the sessions; a restart and a move keep them (RFC 6120 §4.9.3.20, XEP-0198 §5).',
  'links close last':
    'The links close when the core is to close and its clients have left, and at each later request (DESIGN D5).',
  'what the core reads': 'The state tells whether sessions go to the next core, and whether the links are closed.',
} as const;

const orderOf: Readonly<Record<string, string>> = {
  'stop.requested': 'shutDownStreams',
  'restart.requested': 'detachClients',
  'move.requested': 'detachClients',
  'close.requested': 'disconnectClients',
};

const isServing = ({ isStopping, isMoving }: Memory<Field>): boolean => isStopping + isMoving === 0;

/** The end of a core, alone. */
export const shutdownCheck = checkAlone<Field, keyof typeof statements>({
  machine: 'shutdown',
  about: 'One core, the requests to stop, restart, move and close, and the moment at which no client is left.',
  statements,
  bounds: 'one core, which ends in one way; requests to stop, restart and close may be repeated',
  memory: { isStopping: 0, isMoving: 0, isClosing: 0, isClosed: 0 },
  occurrences: [
    { label: 'the core is to stop', event: { type: 'stop.requested' }, may: ({ isMoving }) => isMoving === 0 },
    {
      label: 'the core is to restart',
      event: { type: 'restart.requested' },
      may: ({ isStopping, isMoving, isClosing }) => isStopping === 0 && isMoving === isClosing,
    },
    { label: 'the home is to move', event: { type: 'move.requested' }, may: isServing },
    { label: 'the home is to close', event: { type: 'close.requested' }, may: ({ isMoving }) => isMoving === 1 },
    { label: 'no client is left', event: { type: 'clients.left' } },
  ],
  remember(memory, { event: { type } }) {
    if (type === 'clients.left') memory.isClosed = memory.isClosing;
    else {
      memory[type === 'stop.requested' ? 'isStopping' : 'isMoving'] = 1;
      memory.isClosing = Number(type !== 'move.requested');
    }
  },
  due({ event: { type } }, { isClosing, isClosed }) {
    const order = orderOf[type];
    if (order === undefined) {
      return { statement: 'links close last', oneOf: isClosing > isClosed ? [['closeLinks']] : nothing };
    }
    if (isClosed === 1) return { statement: 'links close last', oneOf: [[order, 'closeLinks']] };
    return { statement: 'clients leave', oneOf: [[order]] };
  },
  tags: {
    'what the core reads': {
      serving: ({ isStopping, isMoving }) => isStopping + isMoving === 0,
      stopping: ({ isStopping, isClosed }) => isStopping === 1 && isClosed === 0,
      moving: ({ isMoving }) => isMoving === 1,
      closed: ({ isClosed }) => isClosed === 1,
    },
  },
});
