/** A BOSH session, alone: each request gets one answer, and output is released only when the client has it. Spec:
 *  XEP-0124 §8 to §14. Not here: the order of `rid`s and what the answers carry (properties/models/bosh). Taken for
 *  granted: no request follows one that terminates, and the stream closes behind all released output. @module */
import { checkAlone, due, timesOut } from './alone.ts';
import type { Due, Memory, Occurrence } from './alone.ts';

const initially = {
  /** How many requests have no answer. */
  open: 0,
  /** Output has been sent and not released. */
  isOwed: 0,
  /** No HTTP connection waits for the answer to the open request. */
  isAbandoned: 0,
  hasTerminated: 0,
  hasClosed: 0,
  /** 1 the connection is gone, 2 the session is forgotten. */
  over: 0,
  waitTimeout: 0,
  inactivityTimeout: 0,
  lingerTimeout: 0,
};
type Field = keyof typeof initially;

const statements = {
  request:
    'The payload of each request is forwarded. At most one request is held, and none while an answer may have been '
    + 'lost (XEP-0124 §8, §9.2).',
  output:
    'Output goes into the held request. What needs an acknowledgement is released by that alone (XEP-0124 §9.2, '
    + 'DESIGN D7).',
  'no output for nobody':
    'A request that has waited its time is answered empty. One that is abandoned takes no output until it is '
    + 'repeated (XEP-0124 §8, §14.3).',
  goodbyes:
    'A request that terminates is held until the stream has closed, and so is one that is kept for the goodbyes '
    + '(XEP-0124 §13, DESIGN D5).',
  end:
    'A session ends once: its requests are answered, and then the connection learns of the loss. A stream that the '
    + 'server closes waits for a request that can say so (XEP-0124 §10, §17.2).',
  'bounded time': 'Until a session is forgotten, one timer runs: the one for what it waits for (XEP-0124 §8, §10).',
  'time starts anew':
    'Each held request has its whole time, and inactivity counts from the last answer, even an empty or repeated one '
    + '(XEP-0124 §8, §10).',
  forgotten: 'A session that has ended is forgotten after its time, or when the server stops (XEP-0124 §14.3).',
  'what the connection reads': 'The connection knows whether a request can carry output (XEP-0124 §8).',
} as const;

type Statement = keyof typeof statements;

const isHolding = (memory: Memory<Field>): boolean => phaseOf(memory) === 'holding';
const mayAsk = ({ hasTerminated, over }: Memory<Field>): boolean => hasTerminated + over === 0;
const output = (needsAck: boolean) => ({ type: 'output.ready', needsAck }) as { type: string };

const occurrences: readonly Occurrence<Field>[] = [
  { label: 'client: request', event: { type: 'request.received' }, may: mayAsk },
  { label: 'client: terminate', event: { type: 'terminate.received' }, may: mayAsk },
  {
    label: 'client: terminate, and the held request is kept',
    event: { type: 'terminate.received', keepsHeld: true } as { type: string },
    may: mayAsk,
  },
  { label: 'client: abandons its request', event: { type: 'request.abandoned' }, may: ({ open }) => open > 0 },
  { label: 'client: repeats its request', event: { type: 'request.repeated' }, may: ({ open }) => open > 0 },
  { label: 'client: asks for an answer again', event: { type: 'answer.repeated' }, may: ({ over }) => over < 2 },
  { label: 'client: acknowledges', event: { type: 'answer.acknowledged' }, may: (it) => it.isOwed === 1 && mayAsk(it) },
  { label: 'server: a message', event: output(true), may: isHolding },
  { label: 'server: other output', event: output(false), may: isHolding },
  {
    label: 'server: the stream has closed',
    event: { type: 'stream.closed' },
    may: ({ isOwed, hasTerminated, hasClosed, over }) => hasClosed + over === 0 && isOwed <= hasTerminated,
  },
  { label: 'server: gives up', event: { type: 'session.failed' }, may: ({ over }) => over < 2 },
  { label: 'server: stops', event: { type: 'listener.closed' }, may: ({ over }) => over === 1 },
  timesOut('waitTimeout'),
  timesOut('lingerTimeout'),
  ...['idle', 'abandoned', 'unacknowledged', 'terminating', 'closing'].map((phase): Occurrence<Field> => ({
    ...timesOut('inactivityTimeout'),
    label: `the client is inactive (${phase})`,
    may: (memory) => memory.inactivityTimeout === 1 && phaseOf(memory) === phase,
  })),
];

function phaseOf(memory: Memory<Field>): string {
  if (memory.over > 0) return memory.over === 1 ? 'ended' : 'forgotten';
  if (memory.hasTerminated === 1) return 'terminating';
  if (memory.hasClosed === 1) return 'closing';
  if (memory.isAbandoned === 1) return 'abandoned';
  return memory.isOwed === 1 ? 'unacknowledged' : memory.open === 1 ? 'holding' : 'idle';
}

const ending = ['answerLast', 'reportLoss'];

function dutyOf({ label, event: { type } }: Occurrence<Field>, before: Memory<Field>): Due<Statement> {
  const { open, isOwed, isAbandoned, hasClosed, over } = before;
  if (type === 'answer.repeated') return due('output');
  if (over > 0) return type === 'session.failed' ? due('end') : due('forgotten', 'forget');
  if (type.endsWith('.received') && hasClosed === 1) return due('end', 'forwardPayload', ...ending);
  switch (type) {
    case 'request.received':
      if (isAbandoned === 1) return due('request', 'answerEmpty', 'forwardPayload', 'requestOutput');
      if (open + isOwed > 0) return due('request', 'answerEmpty', 'forwardPayload');
      return due('request', 'forwardPayload', 'requestOutput');
    case 'terminate.received':
      if (label.endsWith('kept') && isHolding(before)) return due('goodbyes', 'forwardPayload', 'requestOutput');
      return due('goodbyes', ...(open === 1 ? ['answerEmpty'] : []), 'forwardPayload', 'requestOutput');
    case 'output.ready':
      return due('output', 'answerOutput', ...(label.endsWith('message') ? [] : ['releaseOutput']));
    case 'answer.acknowledged':
      return due('output', 'releaseOutput');
    case 'request.abandoned':
      return due('no output for nobody');
    case 'request.repeated':
      if (hasClosed === 1) return due('end', ...ending);
      return isAbandoned === 1 ? due('no output for nobody', 'requestOutput') : due('no output for nobody');
    case 'xstate.after.waitTimeout':
      return due('no output for nobody', 'answerEmpty');
    case 'stream.closed':
      return open > isAbandoned ? due('end', ...ending) : due('end');
    default:
      return due('end', ...ending);
  }
}

/** A BOSH session, alone. */
export const boshCheck = checkAlone<Field, Statement>({
  machine: 'bosh',
  about: 'One BOSH session, from its first request until it is forgotten.',
  statements,
  bounds: 'one session; requests in the order of their rid, at any time',
  memory: initially,
  occurrences,
  remember(memory, { event: { type } }, orders) {
    if (type === 'request.abandoned' && isHolding(memory)) memory.isAbandoned = 1;
    if (type.endsWith('.received') || type === 'request.repeated') memory.isAbandoned = 0;
    if (type.endsWith('.received')) memory.open += 1;
    if (type === 'terminate.received') memory.hasTerminated = 1;
    if (type === 'stream.closed') memory.hasClosed = 1;
    if (orders.includes('answerEmpty') || orders.includes('answerOutput')) memory.open -= 1;
    if (orders.includes('answerOutput')) memory.isOwed = 1;
    if (orders.includes('releaseOutput')) memory.isOwed = 0;
    if (orders.includes('answerLast')) memory.open = 0;
    if (orders.includes('reportLoss')) memory.over = 1;
    if (orders.includes('forget')) memory.over = 2;
  },
  due: dutyOf,
  always: {
    'bounded time': ({ after }) =>
      after.waitTimeout === Number(isHolding(after))
      && after.inactivityTimeout === Number(after.over === 0 && !isHolding(after))
      && after.lingerTimeout === Number(after.over === 1),
    'time starts anew': ({ occurrence: { event }, after, started }) => {
      const isAwaited = mayAsk(after) && after.hasClosed === 0 && !isHolding(after);
      if (event.type === 'answer.repeated') return started.join() === (isAwaited ? 'inactivityTimeout' : '');
      if (event.type !== 'request.received' || after.over > 0) return true;
      return started.join() === (isHolding(after) ? 'waitTimeout' : 'inactivityTimeout');
    },
    'what the connection reads': ({ after, reads }) => (reads === 'done') === (after.over === 2),
  },
  reads: ({ status }) => status,
  tags: {
    'what the connection reads': {
      holding: isHolding,
      takesOutput: (memory) => ['idle', 'holding', 'abandoned'].includes(phaseOf(memory)),
      abandoned: (memory) => phaseOf(memory) === 'abandoned',
      terminating: (memory) => phaseOf(memory) === 'terminating',
      ended: ({ over }) => over > 0,
    },
  },
});
