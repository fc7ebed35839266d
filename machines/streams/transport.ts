/** The transport under one stream, from the first byte until the socket is gone: which side has finished, and how long
 *  the server goes on writing to a peer that reads slowly. Spec: RFC 6120 §4.4, §4.6. Not here: the stream on top of
 *  it (stream.ts, link.ts, peer.ts, component.ts), sockets and the lengths of the delays (src/runtime). @module */
import { assign, setup } from 'xstate';
import { hostDefaults } from '../engine/delays.ts';
import { stepOf } from '../engine/step.ts';
import type { Cite } from '../engine/step.ts';
import type { StreamErrorCondition } from '../vocabulary.ts';

/** What the peer, the core and the socket have to say to a transport. */
export type TransportEvent =
  /** The peer's closing tag has been read. */
  | { readonly type: 'peer.closed' }
  /** The peer has ended its half of the connection, and all that it sent before has been processed. */
  | { readonly type: 'peer.hungUp' }
  /** The peer has broken a rule or exceeded a limit. */
  | { readonly type: 'peer.failed'; readonly condition: StreamErrorCondition; readonly text?: string }
  /** The peer was asked for a sign of life and has given none in time. */
  | { readonly type: 'peer.silent' }
  /** The core closes the stream. */
  | { readonly type: 'close.requested' }
  /** The core is done with the connection. */
  | { readonly type: 'disconnect.requested' }
  /** The socket has accepted more of the output, and some is left. */
  | { readonly type: 'output.progressed' }
  /** The socket has accepted all of the output that it ever will. */
  | { readonly type: 'output.flushed' }
  | { readonly type: 'socket.closed' }
  /** All that was read before the socket closed has been processed. */
  | { readonly type: 'input.finished' };

/** The events with data, as the checks send them: one for each answer that a guard can give. */
export const transportExamples: readonly TransportEvent[] = [
  { type: 'peer.failed', condition: 'not-well-formed' },
  { type: 'peer.failed', condition: 'not-well-formed', text: 'at line 1' },
];

/** What is kept of the input. */
export interface TransportContext {
  /** Whether the core is told what the peer sends: not after a fault, and not once the server is leaving. */
  readonly isListening: boolean;
}

const closing = { spec: 'RFC 6120 §4.4' } as const;
const silence = { spec: 'RFC 6120 §4.6' } as const;

const faultOf = ({ event }: { event: TransportEvent }): { condition: StreamErrorCondition; text?: string } =>
  event.type === 'peer.failed'
    ? { condition: event.condition, ...(event.text !== undefined && { text: event.text }) }
    : { condition: 'undefined-condition' };

const onFault = {
  guard: 'isListening',
  meta: { spec: 'RFC 6120 §4.9.1.1' },
  actions: ['noteDeaf', { type: 'reportFault', params: faultOf }],
} as const;
const onSocketClosed = { target: '#transport.gone', meta: silence, actions: 'finishInput' } as const;
const giveUp = { target: '#transport.gone', meta: silence, actions: 'destroy' } as const;
const leave = { target: '#transport.ending.leaving', meta: closing, actions: ['noteDeaf', 'discardInput'] } as const;
const linger = { target: 'lingering', meta: closing, actions: ['noteDeaf', 'discardInput', 'hangUp'] } as const;

/** What the server asks of a state. */
type TransportTag = 'lost' | 'gone' | 'sending' | 'discarding';

/** The statechart; {@link stepTransport} advances it.
 *  @example
 *  import { createActor } from 'xstate';
 *  const delays = { lingerTimeout: 60_000, stallTimeout: 20_000, closeTimeout: 2_000 };
 *  const transport = createActor(transportMachine.provide({ delays })).start();
 *  transport.send({ type: 'peer.closed' });
 *  transport.send({ type: 'close.requested' });
 *  transport.getSnapshot().value; // { ending: 'leaving' }
 *  transport.stop(); */
export const transportMachine = setup({
  types: { context: {} as TransportContext, events: {} as TransportEvent, tags: '' as TransportTag, meta: {} as Cite },
  actions: {
    /** Queue the closing tag behind all other output. */
    sendClosingTag: () => {},
    /** Tell the core that the peer has closed its stream. */
    reportEnd: () => {},
    /** Tell the core that the peer is at fault. */
    reportFault: (() => {}) as (_: unknown, params: { condition: StreamErrorCondition; text?: string }) => void,
    /** Read on and drop what is read: input that is left unread would reset the connection. */
    discardInput: () => {},
    /** End the server's half of the connection. */
    hangUp: () => {},
    /** Close the socket at once. */
    destroy: () => {},
    /** Process what was read before the socket closed. */
    finishInput: () => {},
    /** Give the core back the stanzas that have not left the process. */
    returnUnsent: () => {},
    /** Tell the core that the connection is gone. */
    reportLoss: () => {},
    noteDeaf: assign({ isListening: () => false }),
  },
  guards: { isListening: ({ context }) => context.isListening },
  delays: hostDefaults({ lingerTimeout: 60_000, stallTimeout: 20_000, closeTimeout: { asIn: 'stream' } }),
}).createMachine({
  id: 'transport',
  context: { isListening: true },
  initial: 'open',
  states: {
    open: {
      tags: 'sending',
      description: 'Both sides may send.',
      meta: { spec: 'RFC 6120 §4.2' },
      on: {
        'peer.closed': [
          { target: 'halfClosed', guard: 'isListening', meta: closing, actions: 'reportEnd' },
          { target: 'halfClosed', meta: closing },
        ],
        // A peer at fault may still read its stream error; any other that hangs up with its stream open is dead.
        'peer.hungUp': [
          { ...giveUp, guard: 'isListening' },
          { target: 'halfClosed', meta: closing },
        ],
        'peer.failed': onFault,
        'peer.silent': giveUp,
        'close.requested': { target: 'ending', meta: closing, actions: 'sendClosingTag' },
        'disconnect.requested': leave,
        'socket.closed': onSocketClosed,
      },
    },
    halfClosed: {
      tags: 'sending',
      description: 'The peer has finished sending; the server still sends the answers that it owes.',
      meta: { spec: ['RFC 6120 §4.4', 'DESIGN D5'] },
      on: {
        'peer.failed': onFault,
        'peer.silent': giveUp,
        'close.requested': { ...leave, actions: ['noteDeaf', 'discardInput', 'sendClosingTag'] },
        'disconnect.requested': leave,
        'socket.closed': onSocketClosed,
      },
    },
    ending: {
      description: 'The server has finished sending; the peer has a bounded time to read it all.',
      meta: { spec: ['RFC 6120 §4.4', 'DESIGN D5'] },
      initial: 'closing',
      after: { lingerTimeout: giveUp },
      on: { 'socket.closed': onSocketClosed },
      states: {
        closing: {
          description: 'The closing tag waits in the process behind other output; the peer may still send.',
          meta: closing,
          after: { stallTimeout: giveUp },
          on: {
            'output.progressed': { target: 'closing', reenter: true, meta: closing },
            'output.flushed': { target: 'closed', meta: closing },
            'peer.closed': [{ ...leave, guard: 'isListening', actions: [...leave.actions, 'reportEnd'] }, leave],
            'peer.hungUp': leave,
            'peer.failed': onFault,
            'disconnect.requested': leave,
          },
        },
        closed: {
          description: "The socket has accepted the closing tag; the peer's own is awaited.",
          meta: closing,
          after: { closeTimeout: giveUp },
          on: {
            'peer.closed': [{ ...linger, guard: 'isListening', actions: [...linger.actions, 'reportEnd'] }, linger],
            'peer.hungUp': linger,
            'peer.failed': onFault,
            'disconnect.requested': linger,
          },
        },
        leaving: {
          tags: 'discarding',
          description: 'Nothing more is expected of the peer, and output still waits in the process.',
          meta: closing,
          after: { stallTimeout: giveUp },
          on: {
            'output.progressed': { target: 'leaving', reenter: true, meta: closing },
            'output.flushed': { target: 'lingering', meta: closing, actions: 'hangUp' },
          },
        },
        lingering: {
          tags: 'discarding',
          description: 'The server has hung up; the socket stays open while the peer reads what the kernel has.',
          meta: closing,
          after: { closeTimeout: giveUp },
        },
      },
    },
    gone: {
      tags: 'gone',
      description: 'Nothing can be written any more; what was read before is still processed.',
      meta: silence,
      on: {
        'peer.closed': { guard: 'isListening', meta: closing, actions: 'reportEnd' },
        'peer.failed': onFault,
        'socket.closed': { meta: silence, actions: 'finishInput' },
        'input.finished': { target: 'lost', meta: silence, actions: ['returnUnsent', 'reportLoss'] },
      },
    },
    lost: {
      tags: ['lost', 'gone'],
      description: 'The core has been told that the connection is gone.',
      meta: silence,
      type: 'final',
    },
  },
});

/** Advances a transport by one event; performs nothing.
 *  @example
 *  const { state } = stepTransport(stepTransport.initial, { type: 'socket.closed' });
 *  stepTransport(state, { type: 'input.finished' }).effects; // [{ type: 'returnUnsent' }, { type: 'reportLoss' }] */
export const stepTransport = stepOf(transportMachine);
