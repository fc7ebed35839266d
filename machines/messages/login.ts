/** The end of one client's login. Some libraries give no stanza to their program until their own negotiation is over,
 *  and a client with acknowledgements counts nothing before `<enabled/>`. A message that is written meanwhile is
 *  *early*. Spec: RFC 6120 §7, RFC 3921 §3, XEP-0198 §3, DESIGN D22. Not here: the early messages themselves
 *  (early.ts), the wait for stored ones (delivery.ts). @module */
import { setup } from 'xstate';
import { stepOf } from '../engine/step.ts';
import type { Cite } from '../engine/step.ts';

/** What shows how far a login has come. Later releases may add events, so a `switch` needs a `default`. */
export type LoginEvent =
  /** The client has bound its resource by an iq. Bind 2 and a resumption end a login themselves. */
  | { readonly type: 'resource.bound' }
  /** The client has sent `<session/>`. */
  | { readonly type: 'session.requested' }
  /** The client has sent presence, to all or to a room. */
  | { readonly type: 'presence.received' }
  /** The client was sent `<enabled/>`. `hasEarly`: a message was written before that. */
  | { readonly type: 'acks.enabled'; readonly hasEarly: boolean }
  /** The client has sent any other first-level element. */
  | { readonly type: 'element.received' }
  /** The client has sent a count that covers every early message which was written again. */
  | { readonly type: 'ack.received' }
  /** The client has sent its closing tag. */
  | { readonly type: 'close.received' }
  | { readonly type: 'session.ended' };

/** The events with data, as the checks send them: one for each answer that a guard can give. */
export const loginExamples: readonly LoginEvent[] = [
  { type: 'acks.enabled', hasEarly: false },
  { type: 'acks.enabled', hasEarly: true },
];

const wait = { spec: ['RFC 6120 §7.1', 'DESIGN D22'] } as const;
const session = { spec: ['RFC 6121 §1.4', 'DESIGN D22'] } as const;
const receipt = { spec: ['XEP-0198 §4', 'DESIGN D22'] } as const;
const loss = { spec: ['DESIGN D16', 'DESIGN D22'] } as const;

const again = ['writeAgain', 'releaseHeld'] as const;

/** The transitions that `silent` and `listening` share. */
const whileWritten = {
  'presence.received': { target: 'complete', meta: wait },
  'acks.enabled': [
    { target: 'unacknowledged', guard: 'hasEarly', meta: receipt, actions: 'requestAck' },
    { target: 'complete', meta: receipt },
  ],
  'session.ended': { target: 'complete', meta: wait },
} as const;

/** What the server asks of a state. */
type LoginTag = 'complete' | 'holdsBack' | 'awaitsElement' | 'records' | 'awaitsAck';

/** The statechart; {@link stepLogin} advances it.
 *  @example
 *  import { createActor } from 'xstate';
 *  const page = createActor(loginMachine).start();
 *  page.send({ type: 'resource.bound' });
 *  page.send({ type: 'session.requested' });
 *  page.getSnapshot().value; // 'establishing'
 *  page.send({ type: 'presence.received' });
 *  page.getSnapshot().value; // 'complete' */
export const loginMachine = setup({
  types: { events: {} as LoginEvent, tags: '' as LoginTag, meta: {} as Cite },
  actions: {
    /** Send what was held back, behind the stored messages that are due. */
    releaseHeld: () => {},
    /** Write the early messages once more, in their order. */
    writeAgain: () => {},
    /** Ask the client for an acknowledgement at once. */
    requestAck: () => {},
    /** Put the early messages back into the inbox, as messages that nobody has received. */
    requeueEarly: () => {},
  },
  guards: { hasEarly: ({ event }) => event.type === 'acks.enabled' && event.hasEarly },
  // `loginWait` is the longest wait. A host waits for two of the client's round trips, if they take less.
  delays: { loginWait: 3_000, loginTimeout: 30_000 },
}).createMachine({
  id: 'login',
  initial: 'complete',
  states: {
    complete: {
      tags: 'complete',
      description: 'No login is under way: nothing is held back, and no early message is remembered.',
      meta: wait,
      on: { 'resource.bound': { target: 'bound', meta: wait } },
    },
    bound: {
      tags: ['holdsBack', 'awaitsElement'],
      description: 'Stanzas are held back until the client sends its next element, or has had the time for that.',
      meta: wait,
      on: {
        'session.requested': { target: 'establishing', meta: session },
        'element.received': { target: 'listening', meta: wait, actions: 'releaseHeld' },
        'presence.received': { target: 'complete', meta: wait, actions: 'releaseHeld' },
        'acks.enabled': { target: 'complete', meta: receipt, actions: 'releaseHeld' },
        'session.ended': { target: 'complete', meta: loss, actions: 'releaseHeld' },
      },
      after: { loginWait: { target: 'silent', meta: wait, actions: 'releaseHeld' } },
    },
    silent: {
      tags: ['records', 'awaitsElement'],
      description: 'The client says nothing, and gets messages like any other. They are remembered as early.',
      meta: wait,
      on: {
        ...whileWritten,
        'session.requested': { target: 'establishing', meta: session },
        'element.received': { target: 'listening', meta: wait },
      },
      after: { loginTimeout: { target: 'complete', meta: wait } },
    },
    establishing: {
      tags: ['holdsBack', 'awaitsElement'],
      description: 'The client has asked for a session, so it has not heard the early messages. The wait begins anew.',
      meta: session,
      on: {
        'element.received': { target: 'listening', meta: session, actions: again },
        'presence.received': { target: 'complete', meta: session, actions: again },
        'acks.enabled': [
          { target: 'unacknowledged', guard: 'hasEarly', meta: receipt, actions: [...again, 'requestAck'] },
          { target: 'complete', meta: receipt, actions: 'releaseHeld' },
        ],
        'session.ended': { target: 'complete', meta: loss, actions: ['requeueEarly', 'releaseHeld'] },
      },
      after: { loginWait: { target: 'listening', meta: session, actions: again } },
    },
    listening: {
      tags: 'records',
      description: 'The client hears its messages. They are remembered as early, since it may yet begin to count.',
      meta: receipt,
      on: whileWritten,
      after: { loginTimeout: { target: 'complete', meta: wait } },
    },
    unacknowledged: {
      tags: 'awaitsAck',
      description: 'The early messages have their receipt with the first acknowledgement, or the closing tag.',
      meta: receipt,
      on: {
        'ack.received': { target: 'complete', meta: receipt },
        'close.received': { target: 'complete', meta: receipt },
        'session.ended': { target: 'complete', meta: loss, actions: 'requeueEarly' },
      },
    },
  },
});

/** Advances the login of one client by one event; performs nothing.
 *  @example
 *  const { state: bound } = stepLogin(stepLogin.initial, { type: 'resource.bound' });
 *  stepLogin(bound, { type: 'presence.received' }).effects.at(-1); // { type: 'releaseHeld' } */
export const stepLogin = stepOf(loginMachine);
