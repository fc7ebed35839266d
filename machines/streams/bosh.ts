/** One BOSH session: which request carries the server's output, when that output counts as received, and how the
 *  session ends. Spec: XEP-0124 §8 to §14, XEP-0206. Not here: the connection on top of it, for which it stands in for
 *  a socket (transport.ts); the order of requests and the lengths of the delays (src/runtime/bosh). @module */
import { setup } from 'xstate';
import { hostDefaults } from '../engine/delays.ts';
import { stepOf } from '../engine/step.ts';
import type { Cite } from '../engine/step.ts';

/** What the client and the connection have to say to a BOSH session. */
export type BoshEvent =
  /** The request with the next `rid` has come. */
  | { readonly type: 'request.received' }
  /** The same with `type='terminate'`. `keepsHeld`: a held request is to carry the goodbyes, so it stays held. */
  | { readonly type: 'terminate.received'; readonly keepsHeld?: boolean }
  /** Every HTTP connection of the held request has closed. */
  | { readonly type: 'request.abandoned' }
  /** The request that has no answer yet has come again. */
  | { readonly type: 'request.repeated' }
  /** A request that has its answer has come again, and has got that answer once more. */
  | { readonly type: 'answer.repeated' }
  /** Output waits. `needsAck`: it is to be given back unless the client shows that it has read it. */
  | { readonly type: 'output.ready'; readonly needsAck: boolean }
  /** A later request shows that the client has read the answer. */
  | { readonly type: 'answer.acknowledged' }
  /** The stream has ended, and only the last answer is left to send. */
  | { readonly type: 'stream.closed' }
  /** The server has given the connection up, or the client has sent a `rid` outside the window. */
  | { readonly type: 'session.failed' }
  /** The server takes no more requests. */
  | { readonly type: 'listener.closed' };

/** The events with data, as the checks send them: one for each answer that a guard can give. */
export const boshExamples: readonly BoshEvent[] = [
  { type: 'output.ready', needsAck: true },
  { type: 'output.ready', needsAck: false },
  { type: 'terminate.received' },
  { type: 'terminate.received', keepsHeld: true },
];

const sending = { spec: 'XEP-0124 §8' } as const;
const acknowledging = { spec: 'XEP-0124 §9.2' } as const;
const inactivity = { spec: 'XEP-0124 §10' } as const;
const terminating = { spec: 'XEP-0124 §13' } as const;
const repeating = { spec: 'XEP-0124 §14.3' } as const;
const failing = { spec: 'XEP-0124 §17.2' } as const;

const end = { target: '#bosh.ended', actions: ['answerLast', 'reportLoss'] } as const;
const endWithRequest = { ...end, meta: failing, actions: ['forwardPayload', ...end.actions] } as const;
const expire = { inactivityTimeout: { ...end, meta: inactivity } } as const;
/** Inactivity counts from the last answer, so a state that answers enters itself again. */
const restartTimer = { reenter: true, meta: inactivity } as const;
const terminate = { target: 'terminating', meta: terminating, actions: ['forwardPayload', 'requestOutput'] } as const;
const terminateBehind = { ...terminate, actions: ['answerEmpty', ...terminate.actions] } as const;

/** What the server asks of a state. */
type BoshTag = 'holding' | 'takesOutput' | 'abandoned' | 'terminating' | 'ended';

/** The statechart; {@link stepBosh} advances it.
 *  @example
 *  import { createActor } from 'xstate';
 *  const delays = { waitTimeout: 45_000, inactivityTimeout: 90_000, lingerTimeout: 60_000 };
 *  const session = createActor(boshMachine.provide({ delays })).start();
 *  session.send({ type: 'request.received' });
 *  session.send({ type: 'output.ready', needsAck: true });
 *  session.getSnapshot().value; // { open: 'unacknowledged' }
 *  session.stop(); */
export const boshMachine = setup({
  types: { events: {} as BoshEvent, tags: '' as BoshTag, meta: {} as Cite },
  actions: {
    /** Hand the content of the newest request to the stream. */
    forwardPayload: () => {},
    /** Have the connection offer what waits, at the end of this turn. */
    requestOutput: () => {},
    /** Answer the oldest request with an empty body. */
    answerEmpty: () => {},
    /** Answer the held request with the output, and keep a copy in case the request is repeated. */
    answerOutput: () => {},
    /** Tell the connection that the output has left. */
    releaseOutput: () => {},
    /** Answer every open request, and every later one, with `type='terminate'`. One that was kept for the goodbyes
     *  gets those instead. */
    answerLast: () => {},
    /** Tell the connection that it is gone. It gives the core back all output that was not released. */
    reportLoss: () => {},
    /** Forget the session and its answers. */
    forget: () => {},
  },
  guards: {
    needsAck: ({ event }) => event.type === 'output.ready' && event.needsAck,
    keepsHeld: ({ event }) => event.type === 'terminate.received' && event.keepsHeld === true,
  },
  // The server pings a WebSocket after `waitTimeout` too, and gives any silent peer `inactivityTimeout`.
  delays: hostDefaults({ waitTimeout: 45_000, inactivityTimeout: 90_000, lingerTimeout: { asIn: 'transport' } }),
}).createMachine({
  id: 'bosh',
  initial: 'open',
  states: {
    open: {
      description: 'The session carries a stream.',
      meta: { spec: 'XEP-0124 §7.2' },
      initial: 'idle',
      on: { 'session.failed': { ...end, meta: failing } },
      states: {
        idle: {
          tags: 'takesOutput',
          description: 'No request is held, so output waits in the connection.',
          meta: inactivity,
          after: expire,
          on: {
            'request.received': { target: 'holding', meta: sending, actions: ['forwardPayload', 'requestOutput'] },
            'answer.repeated': { target: 'idle', ...restartTimer },
            'terminate.received': terminate,
            'stream.closed': { target: 'closing', meta: failing },
          },
        },
        holding: {
          tags: ['holding', 'takesOutput'],
          description: 'One request is held until there is output for it.',
          meta: sending,
          after: { waitTimeout: { target: 'idle', meta: sending, actions: 'answerEmpty' } },
          on: {
            'request.received': {
              target: 'holding',
              reenter: true,
              meta: sending,
              actions: ['answerEmpty', 'forwardPayload'],
            },
            'terminate.received': [{ ...terminate, guard: 'keepsHeld' }, terminateBehind],
            'request.abandoned': { target: 'abandoned', meta: repeating },
            'output.ready': [
              { target: 'unacknowledged', guard: 'needsAck', meta: acknowledging, actions: 'answerOutput' },
              { target: 'idle', meta: sending, actions: ['answerOutput', 'releaseOutput'] },
            ],
            'stream.closed': { ...end, meta: failing },
          },
        },
        abandoned: {
          tags: ['abandoned', 'takesOutput'],
          description: 'Nobody would read the answer to the held request, so output waits in the connection.',
          meta: repeating,
          after: expire,
          on: {
            'request.repeated': { target: 'holding', meta: repeating, actions: 'requestOutput' },
            'request.received': {
              target: 'holding',
              meta: sending,
              actions: ['answerEmpty', 'forwardPayload', 'requestOutput'],
            },
            'answer.repeated': { target: 'abandoned', ...restartTimer },
            'terminate.received': terminateBehind,
            'stream.closed': { target: 'closing', meta: failing },
          },
        },
        unacknowledged: {
          description: 'An answer may have been lost. No output overtakes it, and no request is held.',
          meta: { spec: ['XEP-0124 §9.2', 'DESIGN D7'] },
          after: expire,
          on: {
            'answer.acknowledged': { target: 'idle', meta: acknowledging, actions: 'releaseOutput' },
            // The empty answer makes the client send another request, which can acknowledge.
            'request.received': {
              target: 'unacknowledged',
              ...restartTimer,
              actions: ['answerEmpty', 'forwardPayload'],
            },
            'answer.repeated': { target: 'unacknowledged', ...restartTimer },
            'terminate.received': terminate,
          },
        },
        terminating: {
          tags: 'terminating',
          description: "The client has ended its stream; its requests are held until the server's goodbyes are there.",
          meta: { spec: ['XEP-0124 §13', 'DESIGN D5'] },
          after: expire,
          on: { 'stream.closed': { ...end, meta: terminating } },
        },
        closing: {
          description: 'The server has ended its stream, and needs one more request to say so.',
          meta: failing,
          after: expire,
          on: {
            'request.received': endWithRequest,
            'terminate.received': endWithRequest,
            'request.repeated': { ...end, meta: repeating },
          },
        },
      },
    },
    ended: {
      tags: 'ended',
      description: 'The connection is gone. The answers are kept for a client that repeats a request.',
      meta: repeating,
      after: { lingerTimeout: { target: 'forgotten', meta: repeating, actions: 'forget' } },
      on: { 'listener.closed': { target: 'forgotten', meta: failing, actions: 'forget' } },
    },
    forgotten: {
      tags: 'ended',
      description: 'A request with this `sid` gets `item-not-found`.',
      meta: failing,
      type: 'final',
    },
  },
});

/** Advances a BOSH session by one event; performs nothing.
 *  @example
 *  const { state } = stepBosh(stepBosh.initial, { type: 'request.received' });
 *  stepBosh(state, { type: 'request.abandoned' }).state.value; // { open: 'abandoned' } */
export const stepBosh = stepOf(boshMachine);
