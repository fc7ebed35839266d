/** A route alone, from resource binding to its close: T2.e, T3 for its queue, T8. Spec: RFC 6120 §4.4,
 *  XEP-0198 §5, DESIGN D1, D5, D6. Not here: the session that orders it about (session.ts). @module */
import { checkAlone, nothing, timesOut } from './alone.ts';
import type { Memory } from './alone.ts';

/** `owed` counts answers; the others say what has been made of the route. */
type Field = 'owed' | 'isDraining' | 'isDetached' | 'isRetired' | 'isReplaced' | 'isClosed' | 'drainTimeout';

const statements = {
  'T2.c drain': 'A route whose session has ended in order stays until the last answer that it is owed, and no longer (RFC 6120 §4.4, DESIGN D5).',
  'T2.e deadline': 'When the drain\'s time is over, or the route must make room, the rooms\' words are said for them, and the route closes (DESIGN D5).',
  'T2.e timer': 'The drain\'s time runs exactly while the route drains (DESIGN D5).',
  'T3 queue': 'What was queued for a detached route is delivered when the session is resumed, or goes elsewhere before the route closes: one of them, once (XEP-0198 §5, DESIGN D6).',
  'T9.d retired': 'A route to which nobody will come back lets go of what was not received, while others still believe in it, and takes nothing more (XEP-0198 §5, DESIGN D6).',
  'T2.c replaced': 'A route whose full JID is bound anew tells its stream, or its session if it has none. A client that may still read gets the presence that was held back, and then its rooms\' last words (RFC 6120 §7.7.2.2, DESIGN D5).',
  'T8 abandoned': 'A route to which nothing can be delivered any more closes at once (DESIGN D5).',
  'T1 takes messages': 'A route takes new messages while its session lasts, with a stream or without, and no longer (DESIGN D1, D5, D6).',
  'route closes once': 'A route leaves the routing table once, last of all, and nothing is ordered for it afterwards (DESIGN D1).',
  'what the core reads':
    'The state tells whether the route is open, detached, retired, draining or closed (DESIGN D1, D5, D6).',
} as const;

const isOpen = ({ isDraining, isDetached, isRetired, isClosed }: Memory<Field>): boolean => isDraining + isDetached + isRetired + isClosed === 0;
const lasts = ({ isDraining, isRetired, isClosed }: Memory<Field>): boolean => isDraining + isRetired + isClosed === 0;

/** A route, alone. */
export const routeCheck = checkAlone<Field, keyof typeof statements>({
  machine: 'route',
  about: 'The route to one resource, detached, attached, retired, drained, replaced, displaced and abandoned in any order.',
  statements,
  bounds: 'one route; at most 3 answers owed at a time; the session drains and detaches only a route that is open',
  memory: { owed: 0, isDraining: 0, isDetached: 0, isRetired: 0, isReplaced: 0, isClosed: 0, drainTimeout: 0 },
  occurrences: [
    { label: 'an answer is owed', event: { type: 'answer.owed' }, may: (memory) => lasts(memory) && memory.owed < 3 },
    { label: 'an answer comes', event: { type: 'answer.settled' } },
    { label: 'the session ends', event: { type: 'drain.begun' }, may: isOpen },
    { label: 'the route is abandoned', event: { type: 'route.abandoned' } },
    { label: 'the full JID is bound anew', event: { type: 'route.replaced' } },
    { label: 'the route must make room', event: { type: 'route.displaced' } },
    { label: 'the stream is lost', event: { type: 'session.detached' }, may: isOpen },
    { label: 'nobody will come back', event: { type: 'route.retired' }, may: lasts },
    { label: 'the session is resumed', event: { type: 'session.attached' }, may: (memory) => memory.isDetached === 1 },
    timesOut('drainTimeout'),
  ],
  remember(memory, { event }, orders) {
    if (memory.isClosed === 1) return;
    if (event.type === 'answer.owed') memory.owed += 1;
    if (event.type === 'answer.settled') memory.owed = Math.max(0, memory.owed - 1);
    if (event.type === 'route.replaced' && isOpen(memory)) memory.isReplaced = 1;
    if (event.type === 'drain.begun') memory.isDraining = 1;
    if (event.type === 'session.detached') memory.isDetached = 1;
    if (event.type === 'session.attached' || event.type === 'route.abandoned' || event.type === 'route.retired') memory.isDetached = 0;
    if (event.type === 'route.retired') Object.assign(memory, { isRetired: 1, owed: 0 });
    if (!orders.includes('closeRoute')) return;
    memory.isClosed = 1;
    memory.isDraining = 0;
    memory.isRetired = 0;
    memory.isReplaced = 0;
    memory.owed = 0;
  },
  due({ event }, before) {
    const { owed, isDraining, isDetached, isRetired, isReplaced, isClosed } = before;
    if (isClosed === 1) return { statement: 'route closes once', oneOf: nothing };
    const replaced = (...orders: string[]) => ({ statement: 'T2.c replaced', oneOf: [orders] }) as const;
    if (isReplaced === 1 && isDraining + isDetached === 0) {
      const flush = isRetired === 1 ? [] : ['flushPresence'];
      if (event.type === 'route.abandoned') return replaced(...flush, 'speakForRooms', 'closeRoute');
      if (event.type === 'route.retired') return replaced(...flush, 'redistributeQueue');
    }
    switch (event.type) {
      case 'route.replaced':
        if (isRetired === 1) return { statement: 'T9.d retired', oneOf: nothing };
        if (isDraining === 1) return replaced('speakForRooms', 'replaceStream');
        return replaced(isDetached === 1 ? 'replaceSession' : 'replaceStream');
      case 'drain.begun': return { statement: 'T2.c drain', oneOf: owed === 0 ? [['closeRoute']] : nothing };
      case 'answer.settled': return { statement: 'T2.c drain', oneOf: isDraining === 1 && owed === 1 ? [['closeRoute']] : nothing };
      case 'route.abandoned': return isDetached === 1 ? { statement: 'T3 queue', oneOf: [['redistributeQueue', 'closeRoute']] } : { statement: 'T8 abandoned', oneOf: [['closeRoute']] };
      case 'route.retired': return { statement: 'T9.d retired', oneOf: [['redistributeQueue']] };
      case 'session.attached': return { statement: 'T3 queue', oneOf: [['deliverQueue']] };
      case 'answer.owed': case 'session.detached': return { statement: 'T3 queue', oneOf: nothing };
      default: return { statement: 'T2.e deadline', oneOf: isDraining === 1 ? [['speakForRooms', 'closeRoute']] : nothing };
    }
  },
  always: {
    'T2.e timer': ({ after }) => after.drainTimeout === after.isDraining,
  },
  tags: {
    'T1 takes messages': {
      takesMessages: lasts,
    },
    'what the core reads': {
      open: isOpen,
      detached: ({ isDetached }) => isDetached === 1,
      retired: ({ isRetired }) => isRetired === 1,
      draining: ({ isDraining }) => isDraining === 1,
      closed: ({ isClosed }) => isClosed === 1,
    },
  },
});
