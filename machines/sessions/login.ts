/** The end of one client's login. Some libraries give no stanza to their program until their own negotiation is over,
 *  and a client with acknowledgements counts nothing before `<enabled/>`. A message that is written meanwhile is
 *  *early*. Spec: RFC 6120 §7, RFC 3921 §3, XEP-0198 §3, DESIGN D22. Not here: the receipts of early messages
 *  (../inbox/receipts.ts), the wait for stored ones (../inbox/reader.ts). @module */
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
  /** The client has sent its first count, which covers all that came before `<enabled/>`. */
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

const trusted = { target: 'complete', actions: 'endDoubt' } as const;
const deaf = { target: 'establishing', meta: session, actions: 'writeAgain' } as const;

/** The transitions of all states before `<enable/>`. The end of the line decides about a session that has ended. */
const beforeCounts = {
  'presence.received': { ...trusted, meta: wait },
  'acks.enabled': [
    { target: 'unacknowledged', guard: 'hasEarly', meta: receipt, actions: 'requestAck' },
    { ...trusted, meta: receipt },
  ],
  'session.ended': { target: 'complete', meta: loss },
} as const;

/** What the server asks of a state. */
type LoginTag = 'complete' | 'holdsBack' | 'awaitsElement' | 'listening' | 'awaitsAck';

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
    /** Take back the receipts of the early messages, and queue these once more. */
    writeAgain: () => {},
    /** Ask the client for an acknowledgement at once. */
    requestAck: () => {},
    /** Treat the early messages like any others that the kernel has confirmed. */
    endDoubt: () => {},
    /** Count the early messages as received for certain. */
    confirmEarly: () => {},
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
        ...beforeCounts,
        'acks.enabled': { ...trusted, meta: receipt },
        'session.requested': deaf,
        'element.received': { target: 'listening', meta: wait },
      },
      after: { loginWait: { target: 'silent', meta: wait } },
    },
    silent: {
      tags: 'awaitsElement',
      description: 'The client says nothing, and gets messages like any other. They are remembered as early.',
      meta: wait,
      on: { ...beforeCounts, 'session.requested': deaf, 'element.received': { target: 'listening', meta: wait } },
      after: { loginTimeout: { ...trusted, meta: wait } },
    },
    establishing: {
      tags: ['holdsBack', 'awaitsElement'],
      description: 'The client has asked for a session, so it has not heard the early messages. The wait begins anew.',
      meta: session,
      on: {
        ...beforeCounts,
        'acks.enabled': { ...trusted, meta: receipt },
        'element.received': { target: 'listening', meta: session },
      },
      after: { loginWait: { target: 'listening', meta: session } },
    },
    listening: {
      tags: 'listening',
      description: 'The client hears its messages. They are remembered as early, since it may yet begin to count.',
      meta: receipt,
      on: beforeCounts,
      after: { loginTimeout: { ...trusted, meta: wait } },
    },
    unacknowledged: {
      tags: 'awaitsAck',
      description: 'The early messages have their receipt with the first acknowledgement, or the closing tag.',
      meta: receipt,
      on: {
        'ack.received': { target: 'complete', meta: receipt, actions: 'confirmEarly' },
        'close.received': { target: 'complete', meta: receipt, actions: 'confirmEarly' },
        'session.ended': { target: 'complete', meta: loss },
      },
    },
  },
});

/** Advances the login of one client by one event; performs nothing.
 *  @example
 *  const { state: bound } = stepLogin(stepLogin.initial, { type: 'resource.bound' });
 *  stepLogin(bound, { type: 'presence.received' }).effects.at(-1); // { type: 'endDoubt' } */
export const stepLogin = stepOf(loginMachine);
