/** The home of a shard, alone: it serves only after recovery, hands its state over only at rest, and closes last.
 *  Spec: DESIGN D13. Not here: several homes and their failures (properties/simulator/cluster). @module */
import { checkAlone, nothing } from './alone.ts';
import type { Memory } from './alone.ts';

/** `awaited`: the work that was ordered last and is not done yet, one of {@link work}. */
type Field = 'awaited' | 'isLeaving' | 'isMoving' | 'isClosing' | 'isLast';

const work = { none: 0, recovery: 1, drain: 2, rest: 3, handoff: 4, end: 5 } as const;

const statements = {
  'recovery first': 'A home serves once it has recovered. Asked to leave before that, it never serves (DESIGN D13).',
  'clients leave once': "At the first request to leave, a stop ends the clients' sessions and a move keeps them.",
  'one way to close': 'Asked to close, a home that moves comes to rest, and any other finishes; either once.',
  'handoff at rest':
    'The handoff state is written once, when a home that moves has come to rest, and at no other time.',
  'what the node reads': 'The state tells which work is awaited, and is `closed` only when none is left.',
} as const;

const isServing = ({ awaited, isLeaving }: Memory<Field>): boolean => awaited === work.none && isLeaving === 0;

/** The home of a shard, alone. */
export const homeCheck = checkAlone<Field, keyof typeof statements>({
  machine: 'home',
  about: "The home of one shard, its node's requests to stop, move and close, and the end of each piece of work.",
  statements,
  bounds: 'one home; every event at any time, repeated and contradictory requests among them',
  memory: { awaited: work.recovery, isLeaving: 0, isMoving: 0, isClosing: 0, isLast: 0 },
  occurrences: [
    { label: 'the work is done', event: { type: 'work.done' } },
    { label: 'the server stops', event: { type: 'drain.requested' } },
    { label: 'the shard is to move', event: { type: 'move.requested' } },
    { label: 'the last shard is to move', event: { type: 'move.requested', isLast: true } as { type: string } },
    { label: 'the home is to close', event: { type: 'close.requested' } },
  ],
  remember(memory, { event: { type, ...fields } }) {
    if (type === 'work.done') memory.awaited = memory.awaited === work.rest ? work.handoff : work.none;
    else if (memory.isClosing === 0 && (type === 'close.requested' || memory.awaited === work.recovery)) {
      Object.assign(memory, { awaited: memory.isMoving === 1 ? work.rest : work.end, isLeaving: 1, isClosing: 1 });
    } else if (isServing(memory)) {
      Object.assign(memory, { awaited: work.drain, isLeaving: 1, isMoving: Number(type === 'move.requested') });
      memory.isLast = Number('isLast' in fields);
    }
  },
  due({ event: { type } }, before) {
    const { awaited, isMoving, isClosing } = before;
    if (awaited === work.recovery) {
      return { statement: 'recovery first', oneOf: type === 'work.done' ? [['serve']] : nothing };
    }
    if (type === 'work.done') {
      return { statement: 'handoff at rest', oneOf: awaited === work.rest ? [['writeHandoffState']] : nothing };
    }
    if (type === 'close.requested') {
      const order = isMoving === 1 ? 'quiesce' : 'finish';
      return { statement: 'one way to close', oneOf: isClosing === 0 ? [[order]] : nothing };
    }
    const order = type === 'move.requested' ? 'detachClients' : 'shutDownStreams';
    return { statement: 'clients leave once', oneOf: isServing(before) ? [[order]] : nothing };
  },
  always: { 'what the node reads': ({ after, reads }) => (reads === 'last') === (after.isLast === 1) },
  tags: {
    'what the node reads': {
      opening: ({ awaited }) => awaited === work.recovery,
      serving: isServing,
      draining: ({ awaited }) => awaited === work.drain,
      settling: ({ awaited }) => awaited === work.rest,
      packing: ({ awaited }) => awaited === work.handoff,
      closing: ({ awaited }) => awaited === work.end,
      closed: ({ awaited, isClosing }) => awaited === work.none && isClosing === 1,
    },
  },
  reads: ({ context }) => ((context as { isLast?: boolean }).isLast ? 'last' : ''),
});
