/** The delivery to one resource, alone: T3 and T4 for what is held back, T1.e for the wait. Spec: RFC 6120 §10.1,
 *  XEP-0160 §2, DESIGN D7, D8, D17. Not here: the held stanzas themselves, which the schedules of the core follow.
 *  @module */
import type { DeliveryEvent } from '../../../machines/sessions/delivery.ts';
import { checkAlone, due, endOf, nothing, timesOut } from './alone.ts';
import type { Memory, Occurrence } from './alone.ts';

/** `isAsked`: the store owes a page. `isUnconfirmed`: a page is on its way. `isFull`: the socket takes no more.
 *  `isLacking`: the resource lacks a message that nobody has received, and nothing else will bring it.
 *  `isLimited`: the timer runs that limits a postponed wait. */
type Field = 'isAsked' | 'isUnconfirmed' | 'isFull' | 'isClosed' | 'isLacking' | 'isLimited' | 'offlineWait';

const WAIT_OVER = endOf('offlineWait');
const endings = [WAIT_OVER, 'limit.reached'];

const statements = {
  'T1.e bounded wait':
    'A timer runs exactly while a resource lacks a message that nobody has received. Only a request begins it anew, '
    + 'and then a limit runs that never begins anew. At the end of either the message is delivered (DESIGN D17, D19).',
  'T4 stored first':
    'Stored messages are read as soon as they are due and the socket takes them, before anything that '
    + 'was held back (RFC 6120 §10.1, DESIGN D8).',
  'one page at a time':
    'The next page is read when the one before it has arrived, or was the last and is outdated. Its '
    + 'acknowledgement is requested without delay (XEP-0160 §2).',
  'T3 released':
    'What was held back is released when stored messages end, the socket drains or the route closes ' + '(DESIGN D7).',
  'T3 nothing stranded':
    'Stanzas are held back exactly while a reply of the store, the confirmation of a page or the '
    + 'draining of the socket is pending (DESIGN D7).',
  'delivery closes once': 'Nothing is ordered for a route that has closed (DESIGN D1).',
  'what the core reads':
    'The state tells what is awaited: a page, its confirmation, the socket, the end of a wait, or nothing.',
} as const;

const isReading = ({ isAsked, isUnconfirmed }: Memory<Field>): boolean => isAsked + isUnconfirmed > 0;
const isPending = (memory: Memory<Field>): boolean => isReading(memory) || memory.isFull === 1;

const occurs = (label: string, event: DeliveryEvent, may?: Occurrence<Field>['may']): Occurrence<Field> => ({
  label,
  event,
  ...(may && { may }),
});

const [read, release] = [[['readPage']], [['releaseHeld']]];

/** The delivery to a resource, alone. */
export const deliveryCheck = checkAlone<Field, keyof typeof statements>({
  machine: 'delivery',
  about: 'The delivery to one resource, while its store is read and its socket fills and drains in any order.',
  statements,
  bounds: 'one resource; the store answers only when asked, and only a page that was sent is confirmed',
  memory: { isAsked: 0, isUnconfirmed: 0, isFull: 0, isClosed: 0, isLacking: 0, isLimited: 0, offlineWait: 0 },
  occurrences: [
    occurs('stored messages are due', { type: 'messages.stored' }),
    occurs('a page is sent, and more follow', { type: 'page.sent' }, ({ isAsked }) => isAsked === 1),
    occurs('the last page is outdated', { type: 'page.outdated' }, ({ isAsked }) => isAsked === 1),
    occurs('the page arrives', { type: 'page.confirmed' }, ({ isUnconfirmed }) => isUnconfirmed === 1),
    occurs('the request for an acknowledgement is put off', { type: 'ack.delayed' }),
    occurs('no page follows', { type: 'reading.ended' }),
    occurs('the socket fills', { type: 'socket.congested' }),
    occurs('the socket drains', { type: 'socket.drained', isBehind: false }),
    occurs('the socket drains, and stored messages are due', { type: 'socket.drained', isBehind: true }),
    occurs('the route closes', { type: 'route.closed' }),
    occurs('an earlier message is unreceived', { type: 'messages.unreceived' }),
    occurs('nothing is left to wait for', { type: 'wait.ended' }),
    occurs('the client sends a request', { type: 'request.received' }),
    occurs('the wait reaches its limit', { type: 'limit.reached' }, ({ isLimited }) => isLimited === 1),
    { ...timesOut('offlineWait'), may: ({ offlineWait, isLimited }) => offlineWait > isLimited },
    { ...timesOut('offlineWait'), label: 'the client has been quiet', may: ({ isLimited }) => isLimited === 1 },
  ],
  remember(memory, { event: { type } }, orders) {
    if (memory.isClosed === 1) return;
    if (type.startsWith('page.') || type === 'reading.ended') {
      Object.assign(memory, { isAsked: 0, isUnconfirmed: type === 'page.sent' ? 1 : 0 });
    }
    if (type.startsWith('socket.')) memory.isFull = type === 'socket.congested' ? 1 : 0;
    if (orders.includes('readPage')) memory.isAsked = 1;
    if (type === 'route.closed') Object.assign(memory, { isAsked: 0, isUnconfirmed: 0, isFull: 0, isClosed: 1 });
    if (type === 'messages.unreceived') memory.isLacking = 1;
    if (isPending(memory) || ['wait.ended', ...endings, 'route.closed'].includes(type)) memory.isLacking = 0;
    if (orders.includes('startLimit')) memory.isLimited = 1;
    if (orders.includes('cancelLimit') || type === 'limit.reached') memory.isLimited = 0;
  },
  due(occurrence, before) {
    if (before.isClosed === 1) return { statement: 'delivery closes once', oneOf: nothing };
    const cancel = before.isLimited === 1 ? ['cancelLimit'] : [];
    if (occurrence.event.type === WAIT_OVER)
      return { statement: 'T1.e bounded wait', oneOf: [[...cancel, 'deliverUnreceived']] };
    const event = occurrence.event as DeliveryEvent;
    switch (event.type) {
      case 'messages.unreceived':
        return { statement: 'T1.e bounded wait', oneOf: nothing };
      case 'wait.ended':
        return due('T1.e bounded wait', ...cancel);
      case 'request.received':
        return due('T1.e bounded wait', ...(before.isLacking > before.isLimited ? ['startLimit'] : []));
      case 'limit.reached':
        return { statement: 'T1.e bounded wait', oneOf: [['deliverUnreceived']] };
      case 'messages.stored':
        return { statement: 'T4 stored first', oneOf: isPending(before) ? nothing : [[...cancel, 'readPage']] };
      case 'page.outdated':
      case 'page.confirmed':
        return { statement: 'one page at a time', oneOf: read };
      case 'ack.delayed':
        return { statement: 'one page at a time', oneOf: before.isUnconfirmed === 1 ? [['requestAck']] : nothing };
      case 'page.sent':
        return { statement: 'one page at a time', oneOf: nothing };
      case 'reading.ended':
        return { statement: 'T3 released', oneOf: isReading(before) ? release : nothing };
      case 'route.closed':
        return due('T3 released', ...(isPending(before) ? ['releaseHeld'] : cancel));
      case 'socket.congested':
        return due('T3 released', ...cancel);
      case 'socket.drained':
        if (before.isFull === 0 || isReading(before)) return { statement: 'T4 stored first', oneOf: nothing };
        if (event.isBehind) return { statement: 'T4 stored first', oneOf: read };
        return { statement: 'T3 released', oneOf: release };
    }
  },
  always: {
    'T1.e bounded wait': ({ before, after, started, occurrence }) =>
      after.offlineWait === after.isLacking
      && started.includes('offlineWait')
        === after.isLacking > (occurrence.event.type === 'request.received' ? 0 : before.isLacking),
  },
  tags: {
    'T3 nothing stranded': {
      holdsBack: isPending,
    },
    'what the core reads': {
      live: (memory) => !isPending(memory) && memory.isLacking + memory.isClosed === 0,
      waiting: ({ isLacking }) => isLacking === 1,
      reading: ({ isAsked }) => isAsked === 1,
      confirming: ({ isUnconfirmed }) => isUnconfirmed === 1,
      congested: (memory) => memory.isFull === 1 && !isReading(memory),
      awaitsClient: (memory) => isPending(memory) && memory.isAsked === 0,
      closed: ({ isClosed }) => isClosed === 1,
    },
  },
});
