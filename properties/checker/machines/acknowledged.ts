/** The counts of two ends of a stream, alone: T9.a, and of T9.b and T9.d what the counts have to do with them. The
 *  other end may say any number, and the counts begin anew after a few stanzas. Spec: XEP-0198 §4, §5, §6. Not here:
 *  the stanzas themselves (core), who may resume (session.ts). Taken for granted: nothing is written while there is no
 *  stream, and fewer stanzas wait than can be counted. @module */
import { isWithin } from '../../../machines/resource/acknowledged.ts';
import type { AcknowledgedContext } from '../../../machines/resource/acknowledged.ts';
import { checkAlone, due, nothing, timesOut } from './alone.ts';
import type { Due, Memory, Occurrence } from './alone.ts';

/** `acked`: the last count that the other end has said; `left`: stanzas that were written behind it; `isNew`: one of
 *  them was written since the other end was last asked; `isAsked`: it has not answered yet. */
type Field = 'hasBegun' | 'isLost' | 'isOver' | 'acked' | 'left' | 'handled' | 'isNew' | 'isAsked' | 'ackDelay';

const statements = {
  'T9.a prefix':
    'What is acknowledged is a prefix of what was written: '
    + 'as many of the oldest are forgotten as the other end has handled since it last said so (XEP-0198 §4).',
  'T9.a too high': 'A count beyond what was written is refused, and nothing is forgotten for it (XEP-0198 §6).',
  'T9.b resumed': 'Over another stream all that is left is sent again, once, and asked for (XEP-0198 §5).',
  'T9.d dealt out':
    'What nobody will acknowledge is dealt out, once; '
    + 'nothing is ordered before the counts begin, and nothing afterwards (XEP-0198 §3, §5).',
  answers:
    'Whoever asks is told how many of its stanzas were handled, over whatever streams they came (XEP-0198 §4, §5).',
  'one question':
    'The other end is asked when a few stanzas have come together, after a moment, '
    + 'or when somebody wants to know, and for none of these twice without an answer (XEP-0198 §4).',
  'at once': 'A receipt that is due is asked for at once (XEP-0198 §4).',
  'a moment':
    'The moment before it is asked runs exactly while something new was written and nobody has asked (XEP-0198 §4).',
  'what the core reads':
    'Whether stanzas are counted, a count is due or asked for, or the stream is lost; how many stanzas were handled, '
    + 'and with which counts the other end may come back (XEP-0198 §5).',
} as const;

const MODULUS = 5;
const WINDOW = 3;
const counts = Array.from({ length: MODULUS }, (_, h) => h);

/** How many stanzas the other end has handled since it last said so, if this is its count. */
const newlyHandled = ({ acked }: Memory<Field>, h: number): number => (h + MODULUS - acked) % MODULUS;
const isTrue = (memory: Memory<Field>, h: number): boolean => h < MODULUS && newlyHandled(memory, h) <= memory.left;
const isCounting = ({ hasBegun, isOver }: Memory<Field>): boolean => hasBegun === 1 && isOver === 0;
const hOf = ({ event }: Occurrence<Field>): number => ('h' in event ? Number(event.h) : 0);

/** While both ends count, over a stream that lives. */
function counting(occurrence: Occurrence<Field>, before: Memory<Field>): Due<keyof typeof statements> {
  const h = hOf(occurrence);
  switch (occurrence.event.type) {
    case 'receipt.due':
      return before.isNew + before.isAsked > 0 ? due('at once', 'requestAck') : due('at once');
    case 'ack.received':
      return isTrue(before, h)
        ? due('T9.a prefix', `forget ${newlyHandled(before, h)}`)
        : due('T9.a too high', `refuseCount ${h} ${(before.acked + before.left) % MODULUS}`);
    case 'ack.requested':
      return due('answers', `sendAck ${before.handled}`);
    case 'ack.wanted':
      return { statement: 'one question', oneOf: before.isAsked === 1 ? nothing : [['requestAck']] };
    case 'stanza.written':
      if ('hasMore' in occurrence.event) return due('one question');
      return {
        statement: 'one question',
        oneOf: before.isNew === 1 && before.isAsked === 0 && before.left + 1 >= WINDOW ? [['requestAck']] : nothing,
      };
    case 'xstate.after.ackDelay':
      return due('one question', 'requestAck');
    case 'queue.released':
      return due('T9.d dealt out', 'dealOut');
    default:
      return due('answers');
  }
}

/** While the stream is lost. */
function waiting(occurrence: Occurrence<Field>, before: Memory<Field>): Due<keyof typeof statements> {
  const count = newlyHandled(before, hOf(occurrence));
  switch (occurrence.event.type) {
    case 'stream.resumed':
      return due('T9.b resumed', `forget ${count}`, ...(count < before.left ? ['resend', 'requestAck'] : []));
    case 'queue.released':
      return due('T9.d dealt out', 'dealOut');
    default:
      return due('T9.b resumed');
  }
}

/** The counts, alone. */
export const acknowledgedCheck = checkAlone<Field, keyof typeof statements>({
  machine: 'acknowledged',
  about:
    'The counts of two ends of a stream: stanzas written, handled and acknowledged, '
    + 'rightly or not, the stream lost and resumed, in any order.',
  statements,
  bounds: `one stream at a time; counts that begin anew after ${MODULUS} stanzas; the other end may say any of them`,
  memory: {
    hasBegun: 0,
    isLost: 0,
    isOver: 0,
    acked: 0,
    left: 0,
    handled: 0,
    isNew: 0,
    isAsked: 0,
    ackDelay: 0,
  },
  occurrences: [
    {
      label: 'counting begins',
      event: { type: 'counting.begun', modulus: MODULUS, window: WINDOW } as { type: string },
    },
    {
      label: 'a stanza is written',
      event: { type: 'stanza.written' },
      may: ({ left, isLost }) => isLost === 0 && left < MODULUS - 1,
    },
    {
      label: 'a stanza of a batch is written',
      event: { type: 'stanza.written', hasMore: true } as { type: string },
      may: ({ left, isLost }) => isLost === 0 && left < MODULUS - 1,
    },
    { label: 'a receipt is due', event: { type: 'receipt.due' } },
    { label: 'a stanza is handled', event: { type: 'stanza.handled' } },
    { label: 'the other end asks', event: { type: 'ack.requested' } },
    { label: 'somebody wants to know', event: { type: 'ack.wanted' } },
    ...[...counts, MODULUS].map((h) => ({
      label: `the other end says ${h}`,
      event: { type: 'ack.received', h } as { type: string },
    })),
    { label: 'the stream is lost', event: { type: 'stream.lost' } },
    ...counts.map((h) => ({
      label: `another stream comes with ${h}`,
      event: { type: 'stream.resumed', h } as { type: string },
      may: (memory: Memory<Field>) => memory.isLost === 1 && isTrue(memory, h),
    })),
    { label: 'nobody will come', event: { type: 'queue.released' } },
    timesOut('ackDelay'),
  ],
  remember(memory, occurrence, orders) {
    const {
      event: { type },
    } = occurrence;
    const h = hOf(occurrence);
    if (memory.hasBegun === 0) memory.hasBegun = type === 'counting.begun' ? 1 : 0;
    else if (memory.isOver === 1) return;
    else if (type === 'stanza.written') Object.assign(memory, { left: memory.left + 1, isNew: 1 });
    else if (type === 'stanza.handled') memory.handled = (memory.handled + 1) % MODULUS;
    else if (type === 'stream.lost') Object.assign(memory, { isLost: 1, isAsked: 0, isNew: 0 });
    else if (type === 'queue.released') Object.assign(memory, { isOver: 1, isLost: 0, left: 0, isAsked: 0, isNew: 0 });
    else if (type === 'stream.resumed' || (type === 'ack.received' && memory.isLost === 0 && isTrue(memory, h))) {
      const left = memory.left - newlyHandled(memory, h);
      Object.assign(memory, { acked: h, left, isAsked: 0, isLost: 0, isNew: left === 0 ? 0 : memory.isNew });
    }
    if (orders.includes('requestAck')) Object.assign(memory, { isAsked: 1, isNew: 0 });
  },
  due(occurrence, before) {
    if (!isCounting(before)) return due('T9.d dealt out');
    return before.isLost === 1 ? waiting(occurrence, before) : counting(occurrence, before);
  },
  always: {
    'a moment': ({ after }) => after.ackDelay === (after.isNew === 1 && after.isAsked === 0 ? 1 : 0),
    'what the core reads': ({ after, reads }) =>
      reads === readingOf(after.handled, isCounting(after) ? counts.filter((h) => isTrue(after, h)) : []),
  },
  tags: {
    'what the core reads': {
      off: ({ hasBegun }) => hasBegun === 0,
      due: ({ isNew, isAsked }) => isNew === 1 && isAsked === 0,
      asking: ({ isAsked }) => isAsked === 1,
      waiting: ({ isLost }) => isLost === 1,
      released: ({ isOver }) => isOver === 1,
    },
  },
  reads(state) {
    const context = state.context as AcknowledgedContext;
    return readingOf(context.handled, state.hasTag('released') ? [] : counts.filter((h) => isWithin(context, h)));
  },
});

const readingOf = (handled: number, within: readonly number[]): string =>
  `${handled} handled, may say ${within.join(' ')}`;
