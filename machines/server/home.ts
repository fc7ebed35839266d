/** The life of one home, the core that serves a shard of a cluster: it recovers, serves, and then stops or moves. A
 *  home whose lease ends is dropped in any state. Spec: DESIGN D13. Not here: what each state lets through, and when
 *  its work is done (src/cluster/node/hosted-core.ts). @module */
import { assign, setup } from 'xstate';
import { stepOf } from '../engine/step.ts';
import type { Cite } from '../engine/step.ts';

/** What a node tells one of its homes. */
export type HomeEvent =
  /** The work of the present state is done. */
  | { readonly type: 'work.done' }
  /** The whole server stops: the clients are to leave. */
  | { readonly type: 'drain.requested' }
  /** The shard goes to another node: the clients are to resume their sessions there. With `isLast` the whole server
   *  stops, and they resume after its next start. */
  | { readonly type: 'move.requested'; readonly isLast?: boolean }
  /** The home is to end, so that the shard can be given up. */
  | { readonly type: 'close.requested' };

/** The events with data, as the checks send them: one for each answer that a guard can give. */
export const homeExamples: readonly HomeEvent[] = [
  { type: 'move.requested' },
  { type: 'move.requested', isLast: true },
];

/** What a home remembers. */
export interface HomeContext {
  /** Another home will take over the sessions and rooms. */
  readonly isMoving: boolean;
  /** No home has a successor before the next start, so nothing may wait for one. */
  readonly isLast?: true;
}

const meta = { spec: 'DESIGN D13' } as const;

const close = [
  { target: 'settling', guard: 'isMoving', meta, actions: 'quiesce' },
  { target: 'closing', meta, actions: 'finish' },
] as const;

/** What the server asks of a state. */
type HomeTag = 'opening' | 'serving' | 'draining' | 'settling' | 'packing' | 'closing' | 'closed';

/** The statechart; {@link stepHome} advances it.
 *  @example
 *  import { createActor } from 'xstate';
 *  const home = createActor(homeMachine).start();
 *  home.send({ type: 'work.done' });
 *  home.getSnapshot().value; // 'serving' */
export const homeMachine = setup({
  types: { context: {} as HomeContext, events: {} as HomeEvent, tags: '' as HomeTag, meta: {} as Cite },
  actions: {
    /** Takes the clients and requests that came during recovery. */
    serve: () => {},
    /** Ends every client's stream in order, with `system-shutdown`. */
    shutDownStreams: () => {},
    /** Ends the streams that are left, and notes which messages clients have received. */
    finish: () => {},
    /** Ends every client's stream, and keeps the sessions that can be resumed. */
    detachClients: () => {},
    /** Ends the streams of other servers and components, and tells the other homes that this one moves. */
    quiesce: () => {},
    /** Stores the sessions and rooms for the next home. */
    writeHandoffState: () => {},
    noteMoving: assign({ isMoving: true }),
    noteLast: assign({ isLast: true }),
  },
  guards: {
    isMoving: ({ context }) => context.isMoving,
    isLast: ({ event }) => event.type === 'move.requested' && event.isLast === true,
  },
}).createMachine({
  id: 'home',
  context: { isMoving: false },
  initial: 'opening',
  states: {
    opening: {
      tags: 'opening',
      description: 'The home recovers what the former one has left. Clients and requests wait.',
      meta,
      on: {
        'work.done': { target: 'serving', meta, actions: 'serve' },
        'drain.requested': { target: 'closing', meta },
        'move.requested': { target: 'closing', meta },
        'close.requested': { target: 'closing', meta },
      },
    },
    serving: {
      tags: 'serving',
      description: 'The home takes clients, and requests from other homes.',
      meta,
      on: {
        'drain.requested': { target: 'draining', meta, actions: 'shutDownStreams' },
        'move.requested': [
          { target: 'draining', guard: 'isLast', meta, actions: ['noteMoving', 'noteLast', 'detachClients'] },
          { target: 'draining', meta, actions: ['noteMoving', 'detachClients'] },
        ],
        'close.requested': { target: 'closing', meta, actions: 'finish' },
      },
    },
    draining: {
      tags: 'draining',
      description: 'Clients leave; new ones wait for the next home. Requests are taken, such as the goodbyes of rooms.',
      meta,
      on: { 'work.done': { target: 'drained', meta }, 'close.requested': close },
    },
    drained: {
      description: 'No client is left and, unless the home moves, its own requests are answered. Requests are taken.',
      meta,
      on: { 'close.requested': close },
    },
    settling: {
      tags: 'settling',
      description: 'The home moves, and ends what it has begun. It takes only the requests that a move may wait for.',
      meta,
      on: { 'work.done': { target: 'packing', meta, actions: 'writeHandoffState' } },
    },
    packing: {
      tags: 'packing',
      description: 'The sessions and rooms are being stored. The home does nothing else, so what is stored stays true.',
      meta,
      on: { 'work.done': { target: 'closed', meta } },
    },
    closing: {
      tags: 'closing',
      description: 'The home ends what it has begun. New requests stay with their senders, for the next home.',
      meta,
      on: { 'work.done': { target: 'closed', meta } },
    },
    closed: {
      tags: 'closed',
      description: 'The shard can be given up.',
      meta,
      type: 'final',
    },
  },
});

/** Advances one home by one event; performs nothing.
 *  @example
 *  const { state: serving } = stepHome(stepHome.initial, { type: 'work.done' });
 *  stepHome(serving, { type: 'move.requested' }).effects; // [{ type: 'detachClients' }] */
export const stepHome = stepOf(homeMachine);

/** The name of a state, as `waystate status` shows it. */
export type HomeState = typeof stepHome.initial.value;
