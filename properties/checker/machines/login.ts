/** The end of one login, alone: how long messages wait, and what becomes of the early ones. Spec: RFC 3921 §3,
 *  XEP-0198 §4, DESIGN D22. Not here: the messages themselves, which the exploration of an account follows. @module */
import type { LoginEvent } from '../../../machines/sessions/login.ts';
import { checkAlone, due, timesOut } from './alone.ts';
import type { Memory, Occurrence } from './alone.ts';

/** `isWaiting`: the client may be deaf. `hasSpoken`: it has sent an element. `isUncounted`: it may yet enable
 *  acknowledgements as a part of its login. `owesAck`: it has done so behind an early message. */
type Field = 'isBound' | 'isWaiting' | 'hasSpoken' | 'isUncounted' | 'owesAck' | 'loginWait' | 'loginTimeout';

const statements = {
  'T1.e short wait':
    'Stanzas are held back exactly while a timer runs: until its end, or the first element other than `<session/>`. '
    + 'Only a `<session/>` that is the first element begins the wait anew (DESIGN D22).',
  'T3 early messages':
    'What was written before that `<session/>` is written again. What was written before `<enabled/>` is asked for, '
    + 'and is certain with an acknowledgement or the closing tag. The end of a session ends no doubt (DESIGN D22).',
  'early messages are forgotten':
    'A timer runs exactly while written messages are in doubt. Its end, presence or `<enabled/>` ends the doubt '
    + '(DESIGN D22).',
} as const;

const occurs = (label: string, event: LoginEvent, may?: Occurrence<Field>['may']): Occurrence<Field> => ({
  label,
  event,
  ...(may && { may }),
});

const expires = (delay: Field, hasSpoken: number): Occurrence<Field> => ({
  ...timesOut(delay),
  label: `${delay} is over ${hasSpoken === 1 ? 'after' : 'without'} an element`,
  may: (memory) => memory[delay] === 1 && memory.hasSpoken === hasSpoken,
});

/** During a wait no message counts as written, since `<session/>` has queued all again. */
const isAskedFor = ({ event }: Occurrence<Field>, { isWaiting }: Memory<Field>): boolean =>
  'hasEarly' in event && event.hasEarly === true && isWaiting === 0;
const endsLogin = (type: string): boolean => /presence.received|acks.enabled|session.ended|loginTimeout/.test(type);
const endsWait = (type: string): boolean => endsLogin(type) || /element.received|loginWait/.test(type);

/** The login machine, alone. */
export const loginCheck = checkAlone<Field, keyof typeof statements>({
  machine: 'login',
  about: 'One client, which asks for a session, enables acknowledgements, says nothing and leaves in any order.',
  statements,
  bounds: 'one binding; no message is written before the first wait has ended',
  memory: { isBound: 0, isWaiting: 0, hasSpoken: 0, isUncounted: 0, owesAck: 0, loginWait: 0, loginTimeout: 0 },
  occurrences: [
    occurs('the client binds by an iq', { type: 'resource.bound' }, ({ isBound }) => isBound === 0),
    occurs('it asks for a session', { type: 'session.requested' }),
    occurs('it sends presence', { type: 'presence.received' }),
    occurs('it sends another element', { type: 'element.received' }),
    occurs('it enables acknowledgements', { type: 'acks.enabled', hasEarly: false }),
    occurs(
      'it enables them behind a message',
      { type: 'acks.enabled', hasEarly: true },
      ({ isWaiting, hasSpoken }) => isWaiting <= hasSpoken,
    ),
    occurs('it acknowledges', { type: 'ack.received' }),
    occurs('it sends its closing tag', { type: 'close.received' }),
    occurs('the session ends', { type: 'session.ended' }),
    expires('loginWait', 0),
    expires('loginWait', 1),
    expires('loginTimeout', 0),
    expires('loginTimeout', 1),
  ],
  remember(memory, occurrence) {
    const { type } = occurrence.event;
    if (type === 'resource.bound') Object.assign(memory, { isBound: 1, isWaiting: 1, isUncounted: 1 });
    if (['ack.received', 'close.received', 'session.ended'].includes(type)) memory.owesAck = 0;
    if (memory.isUncounted === 0) return;
    if (type === 'session.requested' && memory.hasSpoken === 0) memory.isWaiting = 1;
    if (type === 'session.requested' || type === 'element.received') memory.hasSpoken = 1;
    if (endsLogin(type)) Object.assign(memory, { isUncounted: 0, owesAck: Number(isAskedFor(occurrence, memory)) });
    if (endsWait(type)) memory.isWaiting = 0;
  },
  due(occurrence, before) {
    const [{ type }, { hasSpoken, isUncounted, owesAck }] = [occurrence.event, before];
    if (owesAck === 1 && /ack.received|close.received/.test(type)) return due('T3 early messages', 'confirmEarly');
    if (isUncounted === 0 || type === 'session.ended') return due('T3 early messages');
    if (type === 'session.requested' && hasSpoken === 0) return due('T3 early messages', 'writeAgain');
    if (isAskedFor(occurrence, before)) return due('T3 early messages', 'requestAck');
    return endsLogin(type) ? due('early messages are forgotten', 'endDoubt') : due('T1.e short wait');
  },
  always: {
    'T1.e short wait': ({ before, after, started }) =>
      after.loginWait === after.isWaiting
      && started.includes('loginWait')
        === (after.isWaiting === 1 && after.isBound + after.hasSpoken > before.isBound + before.hasSpoken),
    'early messages are forgotten': ({ after }) => after.loginTimeout === after.isUncounted - after.isWaiting,
  },
  tags: {
    'T1.e short wait': {
      holdsBack: ({ isWaiting }) => isWaiting === 1,
      awaitsElement: ({ isUncounted, isWaiting, hasSpoken }) =>
        isUncounted === 1 && (isWaiting === 1 || hasSpoken === 0),
    },
    'T3 early messages': {
      listening: ({ isUncounted, isWaiting, hasSpoken }) => isUncounted === 1 && isWaiting === 0 && hasSpoken === 1,
      awaitsAck: ({ owesAck }) => owesAck === 1,
      complete: ({ isUncounted, owesAck }) => isUncounted + owesAck === 0,
    },
  },
});
