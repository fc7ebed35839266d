/** The transport of one connection, alone: who is heard, and how it ends. Spec: RFC 6120 §4.4, §4.6, DESIGN D5. Not
 *  here: the stream on top of it (stream.ts). Taken for granted: input is finished only after that was
 *  ordered. @module */
import { checkAlone, due, IGNORED, nothing, timesOut } from './alone.ts';
import type { Due, Memory, Occurrence } from './alone.ts';

const initially = {
  /** The peer has sent its closing tag or hung up; it was at fault. */
  hasPeerEnded: 0,
  hasFailed: 0,
  /** The core has asked to close, or to disconnect. */
  hasSaid: 0,
  isDismissed: 0,
  /** The socket has accepted the last of the output. */
  isFlushed: 0,
  /** Input was ordered to be discarded. */
  isDiscarding: 0,
  /** 1 the socket is destroyed or closed, 2 the core has been told. */
  over: 0,
  isFinishing: 0,
  lingerTimeout: 0,
  stallTimeout: 0,
  closeTimeout: 0,
};
type Field = keyof typeof initially;

const statements = {
  'the peer is heard':
    "The core is told of the peer's closing tag and of its first fault, unless the peer has failed "
    + 'before or the server is leaving (RFC 6120 §4.4, §4.9.1.1).',
  'closing tag': 'The closing tag is sent once, when the core asks for it (RFC 6120 §4.4).',
  'hang up last':
    'The server hangs up once, when both sides are done and the socket has accepted all output; from '
    + 'when both are done, input is read and dropped (RFC 6120 §4.4, DESIGN D5).',
  'dead peers only':
    'A socket is destroyed only for a peer that has hung up with its stream open, has not answered '
    + 'before the stream ended, or has had its time (RFC 6120 §4.6).',
  'unsent stanzas':
    'When the socket is gone, its input is finished, unsent stanzas are given back, and then the core '
    + 'is told, once (RFC 6120 §4.6).',
  'bounded end': "From the end of the server's stream one timer bounds the rest, and nothing prolongs it (DESIGN D5).",
  'time to read':
    'While output is left, the time without progress is limited and begins anew with each write; the '
    + 'time to close runs only once none is left (RFC 6120 §4.4).',
  'what the connection reads': 'The connection sends until the core is done, and knows when its socket is gone.',
} as const;

type Statement = keyof typeof statements;

const isEnding = ({ hasSaid, isDismissed, over }: Memory<Field>): boolean => over === 0 && hasSaid + isDismissed > 0;
const isListening = ({ hasFailed, isDiscarding }: Memory<Field>): boolean => hasFailed + isDiscarding === 0;
const isLeaving = (memory: Memory<Field>): boolean => isEnding(memory) && memory.isDiscarding === 1;

const timer = (delay: Field, phase: string, isDue: (memory: Memory<Field>) => boolean): Occurrence<Field> => ({
  ...timesOut(delay),
  label: `${delay} is over in ${phase}`,
  may: (memory) => memory[delay] === 1 && isDue(memory),
});

const occurrences: readonly Occurrence<Field>[] = [
  { label: 'peer: </stream>', event: { type: 'peer.closed' }, may: (m) => m.hasPeerEnded === 0 && m.over < 2 },
  { label: 'peer: hangs up', event: { type: 'peer.hungUp' } },
  { label: 'peer: not well-formed', event: { type: 'peer.failed', condition: 'not-well-formed' } as { type: string } },
  { label: 'peer: does not answer', event: { type: 'peer.silent' } },
  { label: 'core: close', event: { type: 'close.requested' } },
  { label: 'core: disconnect', event: { type: 'disconnect.requested' } },
  { label: 'socket: takes some', event: { type: 'output.progressed' }, may: ({ isFlushed }) => isFlushed === 0 },
  { label: 'socket: takes the rest', event: { type: 'output.flushed' } },
  { label: 'socket: closes', event: { type: 'socket.closed' }, may: ({ isFinishing }) => isFinishing === 0 },
  { label: 'the input is finished', event: { type: 'input.finished' }, may: ({ isFinishing }) => isFinishing === 1 },
  timesOut('lingerTimeout'),
  timer('stallTimeout', 'ending.closing', (memory) => !isLeaving(memory)),
  timer('stallTimeout', 'ending.leaving', isLeaving),
  timer('closeTimeout', 'ending.closed', (memory) => !isLeaving(memory)),
  timer('closeTimeout', 'ending.lingering', isLeaving),
];

/** What is ordered when both sides turn out to be done. */
function leavingOf(memory: Memory<Field>): string[] {
  if (memory.over > 0 || memory.isDiscarding === 1) return [];
  return memory.isFlushed === 1 ? ['discardInput', 'hangUp'] : ['discardInput'];
}

function dutyOf({ event: { type } }: Occurrence<Field>, memory: Memory<Field>): Due<Statement> {
  const { over, hasPeerEnded, isFlushed } = memory;
  const isOpen = over === 0 && !isEnding(memory);
  const heard = (order: string): string[] => (isListening(memory) ? [order] : []);
  if (over === 2) return due('unsent stanzas');
  switch (type) {
    case 'peer.closed':
      return due('the peer is heard', ...(isOpen ? [] : leavingOf(memory)), ...heard('reportEnd'));
    case 'peer.failed':
      return due('the peer is heard', ...heard('reportFault not-well-formed'));
    case 'peer.hungUp':
      if (!isOpen) return due('hang up last', ...leavingOf(memory));
      return due('dead peers only', ...(hasPeerEnded === 0 && isListening(memory) ? ['destroy'] : []));
    case 'peer.silent':
      return { statement: 'dead peers only', oneOf: [isOpen ? ['destroy'] : [IGNORED]] };
    case 'close.requested':
      if (!isOpen) return due('closing tag');
      return due('closing tag', ...(hasPeerEnded === 1 ? leavingOf(memory) : []), 'sendClosingTag');
    case 'disconnect.requested':
      return due('hang up last', ...leavingOf(memory));
    case 'output.progressed':
      return { statement: 'time to read', oneOf: isEnding(memory) ? [[]] : nothing };
    case 'output.flushed':
      return due('hang up last', ...(isLeaving(memory) && isFlushed === 0 ? ['hangUp'] : []));
    case 'socket.closed':
      return due('unsent stanzas', 'finishInput');
    case 'input.finished':
      return due('unsent stanzas', 'returnUnsent', 'reportLoss');
    default:
      return due('dead peers only', 'destroy');
  }
}

/** The transport of one connection, alone. */
export const transportCheck = checkAlone<Field, Statement>({
  machine: 'transport',
  about: 'The transport of one connection, from its first byte until the core has been told that it is gone.',
  statements,
  bounds: 'one connection; whatever the peer, the core and the socket may do, at any time',
  memory: initially,
  occurrences,
  remember(memory, { event: { type } }, orders) {
    if (type === 'peer.closed' || type === 'peer.hungUp') memory.hasPeerEnded = 1;
    if (type === 'peer.failed') memory.hasFailed = 1;
    if (type === 'output.flushed' && isEnding(memory)) memory.isFlushed = 1;
    if (type === 'close.requested') memory.hasSaid = 1;
    if (type === 'disconnect.requested') memory.isDismissed = 1;
    if (orders.includes('discardInput')) memory.isDiscarding = 1;
    if (orders.includes('destroy') || orders.includes('finishInput')) memory.over = 1;
    if (orders.includes('finishInput')) memory.isFinishing = 1;
    if (orders.includes('reportLoss')) memory.over = 2;
    // Only the input matters from here on.
    if (memory.over > 0) memory.hasSaid = memory.isDismissed = memory.isFlushed = 0;
  },
  due: dutyOf,
  always: {
    'bounded end': ({ before, after, started }) =>
      after.lingerTimeout === Number(isEnding(after)) && !(isEnding(before) && started.includes('lingerTimeout')),
    'time to read': ({ before, after, occurrence, started }) =>
      after.stallTimeout === Number(isEnding(after) && after.isFlushed === 0)
      && after.closeTimeout === Number(isEnding(after) && after.isFlushed === 1)
      && (occurrence.event.type !== 'output.progressed' || !isEnding(before) || started.includes('stallTimeout')),
    'what the connection reads': ({ after, reads }) => after.over > 0 || (reads === 'listens') === isListening(after),
  },
  tags: {
    'what the connection reads': {
      sending: (memory) => memory.over === 0 && !isEnding(memory),
      discarding: isLeaving,
      gone: ({ over }) => over > 0,
      lost: ({ over }) => over === 2,
    },
  },
  reads: (state) => (!state.hasTag('gone') && (state.context as { isListening: boolean }).isListening ? 'listens' : ''),
  isIgnoringSeen: ({ event }) => event.type === 'peer.silent',
});
