/** The reading of one account's texts, alone: how long later stanzas wait for the store. Spec: RFC 6120 §10.1, DESIGN
 *  D28. Not here: the messages themselves, which the exploration of an account follows. @module */
import { checkAlone, due, endOf, timesOut } from './alone.ts';

/** `isAsked`: the store owes an answer. `isPassed`: later stanzas pass the unread texts. */
type Field = 'isAsked' | 'isPassed' | 'readTimeout' | 'storeRetry';

const statements = {
  'bounded read':
    'Later stanzas wait for a read exactly while a timer runs. After a failure, another runs until the next try '
    + '(DESIGN D28).',
  'T3 passed messages': 'When later stanzas cease to pass, the messages that they have passed are looked for again.',
  'what the core reads': 'The state tells whether the store may be asked, owes an answer, or has failed.',
} as const;

const isIdle = ({ isAsked, isPassed }: Readonly<Record<Field, number>>): boolean => isAsked + isPassed === 0;

/** The reading of an account's texts, alone. */
export const textsCheck = checkAlone<Field, keyof typeof statements>({
  machine: 'texts',
  about: 'The reads of one account, which are answered, late or refused in any order.',
  statements,
  bounds: 'one account; one read at a time, and the store answers only when asked',
  memory: { isAsked: 0, isPassed: 0, readTimeout: 0, storeRetry: 0 },
  occurrences: [
    { label: 'a session lacks a text', event: { type: 'read.asked' }, may: isIdle },
    { label: 'the store answers', event: { type: 'read.answered' }, may: ({ isAsked }) => isAsked === 1 },
    { label: 'the store fails', event: { type: 'read.failed' }, may: ({ isAsked }) => isAsked === 1 },
    timesOut('readTimeout'),
    timesOut('storeRetry'),
  ],
  remember(memory, { event: { type } }) {
    memory.isAsked = Number(type === 'read.asked' || type === endOf('readTimeout'));
    memory.isPassed = Number(type === 'read.failed' || type === endOf('readTimeout'));
  },
  due({ event: { type } }, { isPassed }) {
    const isOver = isPassed === 1 && (type === 'read.answered' || type === endOf('storeRetry'));
    return due('T3 passed messages', ...(isOver ? ['rewind'] : []));
  },
  always: {
    'bounded read': ({ after: { isAsked, isPassed, readTimeout, storeRetry } }) =>
      readTimeout === Number(isAsked > isPassed) && storeRetry === Number(isPassed > isAsked),
  },
  tags: {
    'what the core reads': {
      idle: isIdle,
      asked: ({ isAsked }) => isAsked === 1,
      failed: ({ isPassed }) => isPassed === 1,
    },
  },
});
