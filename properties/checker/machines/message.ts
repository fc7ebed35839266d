/** One message of a log, alone: who needs it after any receipts and losses. Spec: DESIGN D7, D10, D33. Not here: who
 *  gets it, and in which order, which the exploration of an account follows. @module */
import { checkAlone, due } from './alone.ts';

/** `isSeen`: a client without presence has it. `isGone`: its text is lost, or it was returned. */
type Field = 'isSeen' | 'isReceived' | 'isGone';

const statements = {
  'T3 open until received':
    'A message is open exactly while no receipt stands, unless its text is lost or it was returned (DESIGN D7, D33).',
  'T3.aside':
    'A message that only clients without presence have received is set aside, and is never returned. It waits until an '
    + 'available client has it, its text is lost, or the ledger has no room (DESIGN D10).',
} as const;

/** One message of a log, alone. */
export const messageCheck = checkAlone<Field, keyof typeof statements>({
  machine: 'message',
  about: 'One message, while clients receive it, receipts are taken back and its text is lost, in any order.',
  statements,
  bounds: 'one message; every event at any time',
  memory: { isSeen: 0, isReceived: 0, isGone: 0 },
  occurrences: [
    { label: 'an available client receives it', event: { type: 'copy.received' } },
    { label: 'a client without presence receives it', event: { type: 'copy.seen' } },
    { label: 'the clients that have seen it become available', event: { type: 'client.available' } },
    { label: 'its receipts are taken back', event: { type: 'receipt.withdrawn' } },
    { label: 'its text is lost', event: { type: 'text.lost' } },
    { label: 'no session is left that could take it', event: { type: 'sessions.gone' } },
    { label: 'the ledger has no room', event: { type: 'limit.reached' } },
  ],
  remember(memory, { event: { type } }) {
    const { isSeen, isReceived, isGone } = memory;
    const endsAside = isSeen === 1 && (type === 'client.available' || type === 'limit.reached');
    if (isGone === 1) return;
    if (type === 'receipt.withdrawn') Object.assign(memory, { isSeen: 0, isReceived: 0 });
    else if (isReceived === 1) return;
    else if (type === 'copy.received' || endsAside) Object.assign(memory, { isSeen: 0, isReceived: 1 });
    else if (type === 'copy.seen') memory.isSeen = 1;
    else if (type === 'text.lost' || (type === 'sessions.gone' && isSeen === 0))
      Object.assign(memory, { isSeen: 0, isGone: 1 });
  },
  due: () => due('T3 open until received'),
  tags: {
    'T3 open until received': {
      open: ({ isSeen, isReceived, isGone }) => isSeen + isReceived + isGone === 0,
      received: ({ isReceived }) => isReceived === 1,
    },
    'T3.aside': { aside: ({ isSeen }) => isSeen === 1 },
  },
});
