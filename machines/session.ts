/** The session of one connected resource: from resource binding to the end of the resource, over one
 *  stream or, where it is resumable, over several. Spec: RFC 6120 §7, XEP-0198 §5.
 *  Not here: the resource's presence (presence.ts), its route (route.ts), acknowledgements. @module */
import { assign, setup } from 'xstate';
import { hostDefaults } from './engine/delays.ts';
import { stepOf } from './engine/step.ts';
import type { Cite } from './engine/step.ts';

/** What concerns a session, whatever stream it has. */
export type SessionEvent =
  /** The stream ends in order. That is by the client's closing tag, a shutdown, or a stream error. */
  | { readonly type: 'stream.ended' }
  /** The connection is dead. */
  | { readonly type: 'stream.lost' }
  /** Another login has taken the same address. Its stream has bound the same full JID. */
  | { readonly type: 'resource.replaced' }
  /** The client acknowledges what it gets from now on. A host must send this, before `resumption.enabled`: only then
   *  does the end of the session give back what the client has not received. */
  | { readonly type: 'acks.enabled' }
  /** The client may come back after a lost connection. */
  | { readonly type: 'resumption.enabled' }
  /** The server stops, and the client will ask for its session afterwards. */
  | { readonly type: 'session.suspended' }
  /** Another stream may have the session, and gets it once what has begun on the old one is done. */
  | { readonly type: 'session.claimed' }
  /** The client has come back on a new stream. */
  | { readonly type: 'session.resumed' }
  /** Nobody will come back: somebody has ended it who is not the client. What the client has not acknowledged goes
   *  elsewhere before others are told. `reason` is for whoever watches. */
  | { readonly type: 'session.abandoned'; readonly reason?: string };

/** What is kept of the client's acknowledgements. */
export interface SessionContext {
  /** The client acknowledges stanzas. What it has not acknowledged goes elsewhere before others are told of its end. */
  readonly isAcknowledged?: boolean;
  /** The server has ended the stream, and still listens for an acknowledgement. */
  readonly isSuspended?: boolean;
}

const closing = ['endPresence', 'closeRoute'] as const;
const retiring = ['retireRoute', ...closing] as const;
const draining = ['endPresence', 'drainRoute'] as const;
const ending = { spec: ['RFC 6121 §4.5.2', 'DESIGN D5'] } as const;
const leaving = { spec: ['XEP-0198 §5', 'DESIGN D5'] } as const;
const replacing = { spec: 'RFC 6120 §7.7.2.2' } as const;
const abandoning = { spec: ['XEP-0198 §5', 'DESIGN D6'] } as const;
const embedded = { isForEmbedding: true } as const;

/** What the server asks of a state. */
type SessionTag = 'connected' | 'resumable' | 'detached' | 'returning' | 'ended';

/** The statechart; {@link stepSession} advances it.
 *  @example
 *  import { createActor } from 'xstate';
 *  const session = createActor(sessionMachine).start();
 *  session.send({ type: 'stream.ended' });
 *  session.getSnapshot().status; // 'done' */
export const sessionMachine = setup({
  types: { context: {} as SessionContext, events: {} as SessionEvent, tags: '' as SessionTag, meta: {} as Cite },
  actions: {
    /** The resource is unavailable: whoever saw it is told. */
    endPresence: () => {},
    /** Give the route nothing new; what is owed to it is still delivered. */
    drainRoute: () => {},
    /** Close the route at once. */
    closeRoute: () => {},
    /** Keep the route while its stream may be resumed; what arrives is queued. */
    detachRoute: () => {},
    /** Give the route the stream that has been resumed. */
    attachRoute: () => {},
    /** The old stream has lost its session: it ends, and nothing of that concerns the session. */
    takeStream: () => {},
    /** Give the route nothing new, and decide about what it has not delivered. */
    retireRoute: () => {},
    /** The client acknowledges nothing more: decide about what it has not acknowledged. */
    releaseQueue: () => {},
    /** Ask the client to acknowledge what is on its way; the route waits for that as for a room's goodbye. */
    awaitAck: () => {},
    /** End the stream without an error, at which the client would forget its session. */
    suspendStream: () => {},
    noteAcknowledged: assign({ isAcknowledged: true }),
    noteSuspended: assign({ isSuspended: true }),
  },
  guards: {
    isAcknowledged: ({ context }) => context.isAcknowledged === true,
    isPastLastAck: ({ context }) => context.isAcknowledged === true && context.isSuspended !== true,
  },
  delays: hostDefaults({ resumptionTimeout: 600_000 }),
}).createMachine({
  id: 'session',
  context: { isAcknowledged: false, isSuspended: false },
  initial: 'connected',
  states: {
    connected: {
      tags: 'connected',
      description: 'The client is logged in; its session ends with its stream.',
      meta: { spec: 'RFC 6120 §7.1' },
      on: {
        'acks.enabled': { meta: { spec: 'XEP-0198 §3' }, actions: 'noteAcknowledged' },
        'resumption.enabled': { target: 'resumable', meta: { spec: 'XEP-0198 §3' } },
        'stream.ended': [
          { target: 'ended', guard: 'isAcknowledged', meta: leaving, actions: [...draining, 'releaseQueue'] },
          { target: 'ended', meta: ending, actions: draining },
        ],
        'stream.lost': [
          { target: 'ended', guard: 'isAcknowledged', meta: abandoning, actions: retiring },
          { target: 'ended', meta: { spec: 'RFC 6121 §4.5.2' }, actions: closing },
        ],
        'resource.replaced': [
          { target: 'ended', guard: 'isAcknowledged', meta: replacing, actions: retiring },
          { target: 'ended', meta: replacing, actions: closing },
        ],
        'session.abandoned': { target: 'ended', meta: { ...abandoning, ...embedded }, actions: retiring },
      },
    },
    resumable: {
      tags: 'resumable',
      description: 'The client is logged in; it may lose its stream and come back.',
      meta: { spec: 'XEP-0198 §5' },
      on: {
        'stream.ended': [
          { target: 'ended', guard: 'isPastLastAck', meta: leaving, actions: [...draining, 'releaseQueue'] },
          { target: 'ended', meta: leaving, actions: draining },
        ],
        'session.suspended': { meta: leaving, actions: ['noteSuspended', 'awaitAck', 'suspendStream'] },
        'stream.lost': { target: 'detached', meta: { spec: ['XEP-0198 §5', 'DESIGN D6'] }, actions: 'detachRoute' },
        'session.claimed': { target: 'returning', meta: { spec: 'XEP-0198 §5' }, actions: ['takeStream', 'detachRoute'] },
        'resource.replaced': [
          { target: 'ended', guard: 'isAcknowledged', meta: replacing, actions: retiring },
          { target: 'ended', meta: { ...replacing, ...embedded }, actions: closing },
        ],
        'session.abandoned': { target: 'ended', meta: { ...abandoning, ...embedded }, actions: retiring },
      },
    },
    detached: {
      tags: 'detached',
      description: 'The stream is lost, and nobody is told yet: the client may resume.',
      meta: { spec: ['XEP-0198 §5', 'DESIGN D6'] },
      after: {
        resumptionTimeout: [
          { target: 'ended', guard: 'isAcknowledged', meta: abandoning, actions: retiring },
          { target: 'ended', meta: { ...abandoning, ...embedded }, actions: closing },
        ],
      },
      on: {
        'session.claimed': { target: 'returning', meta: { spec: 'XEP-0198 §5' } },
        'session.resumed': { target: 'resumable', meta: { spec: 'XEP-0198 §5', ...embedded }, actions: 'attachRoute' },
        'resource.replaced': [
          { target: 'ended', guard: 'isAcknowledged', meta: replacing, actions: retiring },
          { target: 'ended', meta: { ...replacing, ...embedded }, actions: closing },
        ],
        'session.abandoned': { target: 'ended', meta: abandoning, actions: retiring },
      },
    },
    returning: {
      tags: 'returning',
      description: 'Another stream is about to have the session; what has begun on the old one is finished first.',
      meta: { spec: 'XEP-0198 §5' },
      on: {
        'stream.lost': { target: 'detached', meta: { spec: 'XEP-0198 §5' } },
        'session.resumed': { target: 'resumable', meta: { spec: 'XEP-0198 §5' }, actions: 'attachRoute' },
        'resource.replaced': { target: 'ended', meta: replacing, actions: retiring },
        'session.abandoned': { target: 'ended', meta: abandoning, actions: retiring },
      },
    },
    ended: {
      tags: 'ended',
      description: 'The client is no longer logged in; its route may still be draining.',
      meta: { spec: 'RFC 6121 §4.5.2' },
      type: 'final',
    },
  },
});

/** Advances a session by one event; performs nothing.
 *  @example
 *  // In order: the route drains. The transport is dead: there is nothing to wait for.
 *  stepSession(stepSession.initial, { type: 'stream.ended' }).effects; // [{ type: 'endPresence' }, { type: 'drainRoute' }]
 *  stepSession(stepSession.initial, { type: 'stream.lost' }).effects; // [{ type: 'endPresence' }, { type: 'closeRoute' }] */
export const stepSession = stepOf(sessionMachine);
