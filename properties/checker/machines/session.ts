/** The session of one connected resource, alone: what T9 can say of it without its queue, and in which
 *  order it ends. Spec: RFC 6120 §7, RFC 6121 §4.5.2, XEP-0198 §5. Not here: acknowledgements and the
 *  queue itself; what the route does with it (route.ts). @module */
import { checkAlone, nothing, timesOut } from './alone.ts';

/** `isClaimed`: another stream is to have the session, and has not got it yet. */
type Field = 'hasStream' | 'isResumable' | 'isClaimed' | 'isAcknowledged' | 'isSuspended' | 'hasEnded' | 'resumptionTimeout';

const statements = {
  'T9 detached': 'A lost stream detaches the route where resumption was enabled, and ends the session where it was not (XEP-0198 §5).',
  'T9.e claimed': 'Whoever claims a session that may be resumed takes it from the stream that has it, if one does, and is the only one who is about to have it (XEP-0198 §5).',
  'T9 resumed': 'A session that is resumed attaches its route, once, and only after its stream was lost or taken (XEP-0198 §5).',
  'T9 expiry': 'When the time for resumption is over, the session ends: its presence first, then its route (XEP-0198 §5).',
  'T9.d abandoned': 'A session to which nobody will come back deals out what was not received before others are told, and then closes its route (XEP-0198 §5, DESIGN D6).',
  'T9.d unacknowledged': 'What a client that acknowledges has not acknowledged goes elsewhere before others are told that it is gone, and right after the drain has begun if its stream ends in order (XEP-0198 §5, DESIGN D6).',
  'T9 suspended': 'When the server stops, a session that may be resumed asks for a last acknowledgement before its stream ends (XEP-0198 §5).',
  'T9 timer': 'The time for resumption runs exactly while the session has no stream and nobody claims it (XEP-0198 §5).',
  'session ends in order': 'A stream that ends in order ends the presence first, and then drains the route (RFC 6121 §4.5.2, DESIGN D5).',
  'session gives way': 'A session whose full JID is bound anew ends at once, with a stream or without: its presence first, then its route (RFC 6120 §7.7.2.2).',
  'session ends once': 'Nothing is ordered for a session that has ended (RFC 6121 §4.5.2).',
  'what the core reads':
    'The state tells whether the session has a stream, may be resumed, is claimed, or has ended (XEP-0198 §5).',
} as const;

const end = ['endPresence', 'closeRoute'];
const abandoned = ['retireRoute', ...end];

/** The session, alone. */
export const sessionCheck = checkAlone<Field, keyof typeof statements>({
  machine: 'session',
  about: 'The session of one connected resource, its stream lost, claimed, resumed, replaced and ended in any order.',
  statements,
  bounds: 'one session; every event at any time',
  memory: { hasStream: 1, isResumable: 0, isClaimed: 0, isAcknowledged: 0, isSuspended: 0, hasEnded: 0, resumptionTimeout: 0 },
  occurrences: [
    { label: 'the stream ends', event: { type: 'stream.ended' } },
    { label: 'the stream is lost', event: { type: 'stream.lost' } },
    { label: 'the full JID is bound anew', event: { type: 'resource.replaced' } },
    { label: 'acknowledgements are enabled', event: { type: 'acks.enabled' } },
    { label: 'the server stops', event: { type: 'session.suspended' } },
    { label: 'resumption is enabled', event: { type: 'resumption.enabled' } },
    { label: 'another stream claims the session', event: { type: 'session.claimed' } },
    { label: 'the session is resumed', event: { type: 'session.resumed' } },
    { label: 'nobody will come back', event: { type: 'session.abandoned' } },
    timesOut('resumptionTimeout'),
  ],
  remember(memory, { event }, orders) {
    if (memory.hasEnded === 1) return;
    if (event.type === 'resumption.enabled' && memory.hasStream === 1) memory.isResumable = 1;
    if (event.type === 'acks.enabled' && memory.isResumable === 0) memory.isAcknowledged = 1;
    if (orders.includes('suspendStream')) memory.isSuspended = 1;
    if (event.type === 'session.claimed' && memory.isResumable === 1) memory.isClaimed = 1;
    if (event.type === 'stream.lost' || event.type === 'session.resumed') memory.isClaimed = 0;
    if (orders.includes('detachRoute')) memory.hasStream = 0;
    if (orders.includes('attachRoute')) memory.hasStream = 1;
    if (orders.includes('endPresence') || orders.includes('closeRoute') || orders.includes('drainRoute')) memory.hasEnded = 1;
  },
  due({ event }, { hasStream, isResumable, isClaimed, isAcknowledged, isSuspended, hasEnded }) {
    if (hasEnded === 1) return { statement: 'session ends once', oneOf: nothing };
    if (isAcknowledged === 1) {
      const statement = 'T9.d unacknowledged';
      const isLost = event.type === 'stream.lost' && isResumable === 0;
      const isOver = isLost || event.type === 'resource.replaced' || event.type.startsWith('xstate.after.');
      if (isOver) return { statement, oneOf: [abandoned] };
      const isDone = event.type === 'stream.ended' && hasStream === 1 && isSuspended === 0;
      if (isDone) return { statement, oneOf: [['endPresence', 'drainRoute', 'releaseQueue']] };
    }
    switch (event.type) {
      case 'session.suspended': return { statement: 'T9 suspended', oneOf: hasStream === 1 && isResumable === 1 ? [['awaitAck', 'suspendStream']] : nothing };
      case 'stream.ended': return { statement: 'session ends in order', oneOf: hasStream === 1 ? [['endPresence', 'drainRoute']] : nothing };
      case 'stream.lost': return { statement: 'T9 detached', oneOf: hasStream === 0 ? nothing : isResumable === 1 ? [['detachRoute']] : [end] };
      case 'resource.replaced': return { statement: 'session gives way', oneOf: [isClaimed === 1 ? abandoned : end] };
      case 'session.claimed': return { statement: 'T9.e claimed', oneOf: hasStream === 1 && isResumable === 1 ? [['takeStream', 'detachRoute']] : nothing };
      case 'session.resumed': return { statement: 'T9 resumed', oneOf: hasStream === 0 ? [['attachRoute']] : nothing };
      case 'session.abandoned': return { statement: 'T9.d abandoned', oneOf: [abandoned] };
      case 'acks.enabled': case 'resumption.enabled': return { statement: 'session ends once', oneOf: nothing };
      default: return { statement: 'T9 expiry', oneOf: [end] };
    }
  },
  always: {
    'T9 timer': ({ after }) => after.resumptionTimeout === 1 - Math.max(after.hasStream, after.isClaimed, after.hasEnded),
  },
  tags: {
    'what the core reads': {
      connected: ({ isResumable, hasEnded }) => isResumable + hasEnded === 0,
      resumable: ({ isResumable, hasStream, hasEnded }) => isResumable === 1 && hasStream === 1 && hasEnded === 0,
      detached: ({ hasStream, isClaimed, hasEnded }) => hasStream + isClaimed + hasEnded === 0,
      returning: ({ isClaimed, hasEnded }) => isClaimed === 1 && hasEnded === 0,
      ended: ({ hasEnded }) => hasEnded === 1,
    },
  },
});
