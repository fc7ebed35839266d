/** The end of one login, alone: how long messages wait, and what becomes of the early ones. Spec: RFC 3921 §3,
 *  XEP-0198 §4, DESIGN D22. Not here: the messages themselves, which the exploration of an account follows. @module */
import type { LoginEvent } from '../../../machines/sessions/login.ts';
import { checkAlone, due, timesOut } from './alone.ts';
import type { Occurrence } from './alone.ts';

/** `isWaiting`: the client may be deaf. `hasSpoken`: it has sent an element. `isUncounted`: it may yet enable
 *  acknowledgements as a part of its login. `owesAck`: it has done so behind an early message. */
type Field = 'isBound' | 'isWaiting' | 'hasSpoken' | 'isUncounted' | 'owesAck' | 'loginWait' | 'loginTimeout';

const statements = {
  'T1.e short wait':
    'Stanzas are held back exactly while a timer runs, and are released at its end or at the first element other than '
    + '`<session/>`. Only a `<session/>` that is the first element begins the wait anew (DESIGN D22).',
  'T3 early messages':
    'What was written before that `<session/>` is written again. What was written before `<enabled/>` is asked for. If '
    + 'the session ends before that write, or before an acknowledgement or closing tag, it is requeued (DESIGN D22).',
  'early messages are forgotten': 'A timer runs exactly while written messages are remembered (DESIGN D22).',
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

const hasEarly = ({ event }: Occurrence<Field>): boolean => 'hasEarly' in event && event.hasEarly === true;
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
    if (endsWait(type)) memory.isWaiting = 0;
    if (endsLogin(type)) Object.assign(memory, { isUncounted: 0, owesAck: Number(hasEarly(occurrence)) });
  },
  due(occurrence, { isWaiting, hasSpoken, isUncounted, owesAck }) {
    const { type } = occurrence.event;
    const release = isWaiting === 1 && endsWait(type) ? ['releaseHeld'] : [];
    const isUnheard = release.length > 0 && hasSpoken === 1 && (type !== 'acks.enabled' || hasEarly(occurrence));
    const request = isUncounted === 1 && hasEarly(occurrence) ? ['requestAck'] : [];
    if (type === 'session.ended' && (isUnheard || owesAck === 1))
      return due('T3 early messages', 'requeueEarly', ...release);
    if (isUnheard) return due('T3 early messages', 'writeAgain', ...release, ...request);
    return request.length > 0 ? due('T3 early messages', ...request) : due('T1.e short wait', ...release);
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
      records: ({ isUncounted, isWaiting }) => isUncounted === 1 && isWaiting === 0,
      awaitsAck: ({ owesAck }) => owesAck === 1,
      complete: ({ isUncounted, owesAck }) => isUncounted + owesAck === 0,
    },
  },
});
