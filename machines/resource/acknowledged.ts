/** What two ends of a stream know of each other's stanzas: how many were sent and have arrived, and how many were
 *  handled. The machine knows numbers only; who has the stanzas keeps those that nobody has acknowledged yet, in their
 *  order. One stream of a client has one, and so has a link to another server. Spec: XEP-0198 §4, §5. Not here: who may
 *  resume a stream (session.ts), what becomes of stanzas that were never acknowledged (core). @module */
import { assign, setup } from 'xstate';
import { hostDefaults } from '../engine/delays.ts';
import { stepOf } from '../engine/step.ts';
import type { Cite } from '../engine/step.ts';

/** What concerns the counts. */
export type AcknowledgedEvent =
  /** Both ends have agreed to count, from here on: up to `modulus` - 1, which is followed by 0 (2^32 in XEP-0198 §4).
   *  When `window` stanzas are not acknowledged, the other end is asked at once. */
  | { readonly type: 'counting.begun'; readonly modulus: number; readonly window: number }
  /** `hasMore`: it belongs to a batch, which a request at the end of the window would cut in two. */
  | { readonly type: 'stanza.written'; readonly hasMore?: boolean }
  /** This end answers for a stanza that has come: it need not be sent again. */
  | { readonly type: 'stanza.handled' }
  /** `<r/>` */
  | { readonly type: 'ack.requested' }
  /** `<a/>`, with the number of stanzas that the other end has handled. */
  | { readonly type: 'ack.received'; readonly h: number }
  /** Whoever has the stream wants to know whether the other end is there. */
  | { readonly type: 'ack.wanted' }
  | { readonly type: 'stream.lost' }
  /** Another stream has taken the place of the lost one; the host has checked `h` against what was sent. */
  | { readonly type: 'stream.resumed'; readonly h: number }
  /** Nobody will acknowledge anything any more. */
  | { readonly type: 'queue.released' }
  /** What was written last comes again unless it is acknowledged before the stream ends. The other end is asked at
   *  once, also beside an open request, since it may leave before it reads again. */
  | { readonly type: 'receipt.due' };

/** The events with data, as the checks send them: one for each answer that a guard can give. */
export const acknowledgedExamples: readonly AcknowledgedEvent[] = [
  { type: 'counting.begun', modulus: 3, window: 2 },
  { type: 'ack.received', h: 0 },
  { type: 'ack.received', h: 1 },
  { type: 'ack.received', h: 2 },
  { type: 'stream.resumed', h: 0 },
  { type: 'stream.resumed', h: 1 },
  { type: 'stanza.written' },
  { type: 'stanza.written', hasMore: true },
];

/** The counts. All of them begin at 0. */
export interface AcknowledgedContext {
  readonly range: { readonly modulus: number; readonly window: number } | null;
  /** Stanzas that were written. */
  readonly sent: number;
  /** Of these, the ones that the other end has handled. */
  readonly acked: number;
  /** What `sent` was when the other end was last asked. */
  readonly asked: number;
  /** Stanzas of the other end that were handled here. */
  readonly handled: number;
}

/** Whether the other end can have handled `h` stanzas: no more than were written, and a count ends before the modulus
 *  (XEP-0198 §4).
 *  @example
 *  const counts = {
 *    ...stepAcknowledged.initial.context,
 *    range: { modulus: 2 ** 32, window: 10 },
 *    sent: 1,
 *    acked: 2 ** 32 - 1,
 *  };
 *  // After the highest count comes 0.
 *  isWithin(counts, 0); // true
 *  isWithin(counts, 2); // false */
export const isWithin = (counts: AcknowledgedContext, h: number): boolean =>
  h < (counts.range?.modulus ?? 0) && after(counts, h) <= after(counts, counts.sent);

/** How far a count is beyond what the other end has handled. */
const after = ({ acked, range }: AcknowledgedContext, count: number): number =>
  count < acked ? count - acked + (range?.modulus ?? 0) : count - acked;
const following = ({ range }: AcknowledgedContext, count: number): number =>
  count + 1 === range?.modulus ? 0 : count + 1;
const forgotten = ({
  context,
  event,
}: {
  readonly context: AcknowledgedContext;
  readonly event: AcknowledgedEvent;
}): { count: number } => ({ count: after(context, 'h' in event ? event.h : context.acked) });

/** What the server asks of a state. */
type AcknowledgedTag = 'off' | 'due' | 'asking' | 'waiting' | 'released';

/** The statechart; {@link stepAcknowledged} advances it.
 *  @example
 *  import { createActor } from 'xstate';
 *  const counts = createActor(acknowledgedMachine.provide({ delays: { ackDelay: 1_000 } })).start();
 *  counts.send({ type: 'counting.begun', modulus: 2 ** 32, window: 10 });
 *  counts.send({ type: 'stanza.written' });
 *  counts.send({ type: 'ack.wanted' });
 *  counts.getSnapshot().value; // 'asking'
 *  counts.send({ type: 'ack.received', h: 1 });
 *  counts.getSnapshot().value; // 'counting' */
export const acknowledgedMachine = setup({
  types: {
    context: {} as AcknowledgedContext,
    events: {} as AcknowledgedEvent,
    tags: '' as AcknowledgedTag,
    meta: {} as Cite,
  },
  actions: {
    /** Send `<r/>`. */
    requestAck: () => {},
    /** Send `<a/>`. */
    sendAck: (() => {}) as (_: unknown, params: { h: number }) => void,
    /** So many of the oldest stanzas have arrived. */
    forget: (() => {}) as (_: unknown, params: { count: number }) => void,
    /** The other end has handled more than was sent: the stream can't go on (XEP-0198 §6). */
    refuseCount: (() => {}) as (_: unknown, params: { h: number; sent: number }) => void,
    /** Send all stanzas that are left once more, in their order. */
    resend: () => {},
    /** Decide what becomes of the stanzas that are left. */
    dealOut: () => {},
    noteRange: assign({
      range: ({ context, event }) =>
        event.type === 'counting.begun' ? { modulus: event.modulus, window: event.window } : context.range,
    }),
    noteWritten: assign({ sent: ({ context }) => following(context, context.sent) }),
    noteHandled: assign({ handled: ({ context }) => following(context, context.handled) }),
    noteAcked: assign({ acked: ({ context, event }) => ('h' in event ? event.h : context.acked) }),
    noteAsked: assign({ asked: ({ context }) => context.sent }),
  },
  guards: {
    isTooHigh: ({ context, event }) => event.type === 'ack.received' && !isWithin(context, event.h),
    isLong: ({ context, event }) =>
      !('hasMore' in event && event.hasMore) && after(context, context.sent) + 1 >= (context.range?.window ?? 0),
    /** Nothing was written behind the question, or that has arrived too. */
    isAnswered: ({ context, event }) => context.sent === context.asked || ('h' in event && event.h === context.sent),
    isAll: ({ context, event }) => 'h' in event && event.h === context.sent,
  },
  delays: hostDefaults({ ackDelay: 1_000 }),
}).createMachine({
  id: 'acknowledged',
  context: { range: null, sent: 0, acked: 0, asked: 0, handled: 0 },
  initial: 'off',
  states: {
    off: {
      tags: 'off',
      description: 'Nothing is counted.',
      meta: { spec: 'XEP-0198 §3' },
      on: { 'counting.begun': { target: 'counting', meta: { spec: 'XEP-0198 §4' }, actions: 'noteRange' } },
    },
    counting: {
      description: 'Nothing was written since the other end was last asked.',
      meta: { spec: 'XEP-0198 §4' },
      on: {
        'stanza.written': { target: 'due', meta: { spec: 'XEP-0198 §4' }, actions: 'noteWritten' },
        'stanza.handled': { meta: { spec: 'XEP-0198 §4' }, actions: 'noteHandled' },
        'ack.requested': {
          meta: { spec: 'XEP-0198 §4' },
          actions: { type: 'sendAck', params: ({ context }) => ({ h: context.handled }) },
        },
        'ack.received': [
          {
            guard: 'isTooHigh',
            meta: { spec: 'XEP-0198 §6' },
            actions: { type: 'refuseCount', params: ({ context, event }) => ({ h: event.h, sent: context.sent }) },
          },
          { meta: { spec: 'XEP-0198 §4' }, actions: [{ type: 'forget', params: forgotten }, 'noteAcked'] },
        ],
        'ack.wanted': { target: 'asking', meta: { spec: 'XEP-0198 §4' }, actions: ['requestAck', 'noteAsked'] },
        'stream.lost': { target: 'waiting', meta: { spec: 'XEP-0198 §5' } },
        'queue.released': { target: 'released', meta: { spec: 'XEP-0198 §5' }, actions: 'dealOut' },
      },
    },
    due: {
      tags: 'due',
      description: 'Something was written; the other end will be asked when more has come together, or after a moment.',
      meta: { spec: 'XEP-0198 §4' },
      after: { ackDelay: { target: 'asking', meta: { spec: 'XEP-0198 §4' }, actions: ['requestAck', 'noteAsked'] } },
      on: {
        'stanza.written': [
          {
            target: 'asking',
            guard: 'isLong',
            meta: { spec: 'XEP-0198 §4' },
            actions: ['noteWritten', 'requestAck', 'noteAsked'],
          },
          { meta: { spec: 'XEP-0198 §4' }, actions: 'noteWritten' },
        ],
        'stanza.handled': { meta: { spec: 'XEP-0198 §4' }, actions: 'noteHandled' },
        'ack.requested': {
          meta: { spec: 'XEP-0198 §4' },
          actions: { type: 'sendAck', params: ({ context }) => ({ h: context.handled }) },
        },
        'ack.received': [
          {
            guard: 'isTooHigh',
            meta: { spec: 'XEP-0198 §6' },
            actions: { type: 'refuseCount', params: ({ context, event }) => ({ h: event.h, sent: context.sent }) },
          },
          {
            target: 'counting',
            guard: 'isAll',
            meta: { spec: 'XEP-0198 §4' },
            actions: [{ type: 'forget', params: forgotten }, 'noteAcked'],
          },
          { meta: { spec: 'XEP-0198 §4' }, actions: [{ type: 'forget', params: forgotten }, 'noteAcked'] },
        ],
        'ack.wanted': { target: 'asking', meta: { spec: 'XEP-0198 §4' }, actions: ['requestAck', 'noteAsked'] },
        'receipt.due': { target: 'asking', meta: { spec: 'XEP-0198 §4' }, actions: ['requestAck', 'noteAsked'] },
        'stream.lost': { target: 'waiting', meta: { spec: 'XEP-0198 §5' } },
        'queue.released': { target: 'released', meta: { spec: 'XEP-0198 §5' }, actions: 'dealOut' },
      },
    },
    asking: {
      tags: 'asking',
      description: 'The other end was asked and has not answered; it is asked again only for a receipt that is due.',
      meta: { spec: 'XEP-0198 §4' },
      on: {
        'stanza.written': { meta: { spec: 'XEP-0198 §4' }, actions: 'noteWritten' },
        'stanza.handled': { meta: { spec: 'XEP-0198 §4' }, actions: 'noteHandled' },
        'ack.requested': {
          meta: { spec: 'XEP-0198 §4' },
          actions: { type: 'sendAck', params: ({ context }) => ({ h: context.handled }) },
        },
        'ack.received': [
          {
            guard: 'isTooHigh',
            meta: { spec: 'XEP-0198 §6' },
            actions: { type: 'refuseCount', params: ({ context, event }) => ({ h: event.h, sent: context.sent }) },
          },
          // Whoever miscounts is not asked again and again: only once there is something new.
          {
            target: 'counting',
            guard: 'isAnswered',
            meta: { spec: 'XEP-0198 §4' },
            actions: [{ type: 'forget', params: forgotten }, 'noteAcked'],
          },
          {
            target: 'due',
            meta: { spec: 'XEP-0198 §4' },
            actions: [{ type: 'forget', params: forgotten }, 'noteAcked'],
          },
        ],
        'receipt.due': { meta: { spec: 'XEP-0198 §4' }, actions: ['requestAck', 'noteAsked'] },
        'stream.lost': { target: 'waiting', meta: { spec: 'XEP-0198 §5' } },
        'queue.released': { target: 'released', meta: { spec: 'XEP-0198 §5' }, actions: 'dealOut' },
      },
    },
    waiting: {
      tags: 'waiting',
      description:
        'The stream is lost. What was written is kept for another one; '
        + 'what comes is not counted before it is written there.',
      meta: { spec: 'XEP-0198 §5' },
      on: {
        'stanza.handled': { meta: { spec: 'XEP-0198 §5' }, actions: 'noteHandled' },
        'stream.resumed': [
          {
            target: 'counting',
            guard: 'isAll',
            meta: { spec: 'XEP-0198 §5' },
            actions: [{ type: 'forget', params: forgotten }, 'noteAcked'],
          },
          {
            target: 'asking',
            meta: { spec: 'XEP-0198 §5' },
            actions: [{ type: 'forget', params: forgotten }, 'noteAcked', 'resend', 'requestAck', 'noteAsked'],
          },
        ],
        'queue.released': { target: 'released', meta: { spec: 'XEP-0198 §5' }, actions: 'dealOut' },
      },
    },
    released: {
      tags: 'released',
      description: 'Nothing is acknowledged any more, and nothing is left to be.',
      meta: { spec: 'XEP-0198 §5' },
      type: 'final',
    },
  },
});

/** Advances the counts by one event; performs nothing.
 *  @example
 *  const { state } = stepAcknowledged(stepAcknowledged.initial, {
 *    type: 'counting.begun',
 *    modulus: 2 ** 32,
 *    window: 10,
 *  });
 *  const handled = stepAcknowledged(state, { type: 'stanza.handled' });
 *  stepAcknowledged(handled.state, { type: 'ack.requested' }).effects; // [{ type: 'sendAck', params: { h: 1 } }] */
export const stepAcknowledged = stepOf(acknowledgedMachine);
