/** One session as a reader of its account's log: whether it takes earlier messages, beside those that it was chosen
 *  for. Presence ends the wait early, and is never needed to end it. Spec: XEP-0160 §2, XEP-0013 §2.2, DESIGN D5, D17,
 *  D19, D33. Not here: which earlier messages it may take (choice.ts). @module */
import { setup } from 'xstate';
import { stepOf } from '../engine/step.ts';
import type { Cite } from '../engine/step.ts';

/** What changes how a session reads its log. */
export type ReaderEvent =
  | { readonly type: 'session.bound' }
  /** Its client has become available, with a priority that is not negative. */
  | { readonly type: 'client.available' }
  /** A message has come that it was chosen for, or may take. */
  | { readonly type: 'message.due' }
  /** Its client has sent a request other than a ping, so it may still be logging in. */
  | { readonly type: 'request.received' }
  /** The timer of `startLimit` has run out. */
  | { readonly type: 'limit.reached' }
  /** Unavailable presence has ended its opt-out, as it does just before a logout. */
  | { readonly type: 'optOut.ended' }
  /** Its client has asked for the stored messages, or for their number or headers. */
  | { readonly type: 'fetch.requested' }
  | { readonly type: 'session.ended' };

const wait = { spec: 'DESIGN D17' } as const;
const quiet = { spec: 'DESIGN D19' } as const;
const stored = { spec: ['XEP-0160 §2', 'DESIGN D17'] } as const;
const fetched = { spec: 'XEP-0013 §2.2' } as const;
const drain = { spec: 'DESIGN D5' } as const;

const onEnd = { 'session.ended': { target: 'ended', meta: drain } } as const;

/** What the writer asks of a state. */
type ReaderTag = 'waiting' | 'takesEarlier' | 'fetching' | 'ended';

/** The statechart; {@link stepReader} advances it.
 *  @example
 *  import { createActor } from 'xstate';
 *  const script = createActor(readerMachine).start();
 *  script.send({ type: 'session.bound' });
 *  script.send({ type: 'message.due' });
 *  script.getSnapshot().value; // 'reading' */
export const readerMachine = setup({
  types: { events: {} as ReaderEvent, tags: '' as ReaderTag, meta: {} as Cite },
  actions: {
    /** Start a timer of nine times `offlineWait`, so that a busy client can't postpone its messages for ever. */
    startLimit: () => {},
    /** Forget that timer. */
    cancelLimit: () => {},
  },
  delays: { offlineWait: 3_000 },
}).createMachine({
  id: 'reader',
  initial: 'unbound',
  states: {
    unbound: {
      description: 'The session has no route yet.',
      meta: wait,
      on: { 'session.bound': { target: 'waiting', meta: wait } },
    },
    waiting: {
      tags: 'waiting',
      description: 'Earlier messages wait while the client logs in, opts out or leaves. Presence and iq pass them.',
      meta: wait,
      on: {
        ...onEnd,
        'client.available': { target: 'reading', meta: stored },
        'message.due': { target: 'reading', meta: wait },
        'request.received': { target: 'postponed', meta: quiet, actions: 'startLimit' },
        'fetch.requested': { target: 'fetching', meta: fetched },
      },
      after: { offlineWait: { target: 'reading', meta: wait } },
    },
    postponed: {
      tags: 'waiting',
      description: 'The client sends requests, and each starts the wait anew, up to a limit.',
      meta: quiet,
      on: {
        'session.ended': { target: 'ended', meta: drain, actions: 'cancelLimit' },
        'client.available': { target: 'reading', meta: stored, actions: 'cancelLimit' },
        'message.due': { target: 'reading', meta: wait, actions: 'cancelLimit' },
        'request.received': { target: 'postponed', reenter: true, meta: quiet },
        'fetch.requested': { target: 'fetching', meta: fetched, actions: 'cancelLimit' },
        'limit.reached': { target: 'reading', meta: quiet },
      },
      after: { offlineWait: { target: 'reading', meta: quiet, actions: 'cancelLimit' } },
    },
    reading: {
      tags: 'takesEarlier',
      description: 'The session gets each message that it may take, in the order of the log.',
      meta: stored,
      on: {
        ...onEnd,
        'optOut.ended': { target: 'waiting', meta: wait },
        'fetch.requested': { target: 'fetching', meta: fetched },
      },
    },
    fetching: {
      tags: ['takesEarlier', 'fetching'],
      description: 'Its client asks for the stored messages, so no session is sent them unasked.',
      meta: fetched,
      on: onEnd,
    },
    ended: {
      tags: 'ended',
      description: 'The session gets only presence and iq, so that no goodbye waits. Its socket may still confirm.',
      meta: drain,
      type: 'final',
    },
  },
});

/** Advances one session as a reader by one event; performs nothing.
 *  @example
 *  const { state: waiting } = stepReader(stepReader.initial, { type: 'session.bound' });
 *  stepReader(waiting, { type: 'client.available' }).state.hasTag('takesEarlier'); // true */
export const stepReader = stepOf(readerMachine);
