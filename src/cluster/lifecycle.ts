/** The life of one home on its node. One whose lease is over is dropped in any state. Not here: what each state lets through (tenant.ts). @module */
import { assign, setup } from 'xstate';
import { stepOf } from '../../machines/step.ts';

export interface HomeEvent {
  /** `settled`: the state's work is done. */
  readonly type: 'settled' | 'drain.requested' | 'move.requested' | 'close.requested';
}

const close = [{ target: 'settling', guard: 'isMoving', actions: 'comeToRest' }, { target: 'closing', actions: 'finish' }] as const;

export const homeMachine = setup({
  types: { context: {} as { readonly isMoving: boolean }, events: {} as HomeEvent },
  actions: {
    /** Does what has waited. */
    serve: () => {},
    sendClientsAway: () => {},
    finish: () => {},
    /** Ends the streams of clients, and keeps the sessions that can be resumed. */
    part: () => {},
    comeToRest: () => {},
    /** Writes sessions and rooms down for the next home. */
    pack: () => {},
    noteMoving: assign({ isMoving: true }),
  },
  guards: { isMoving: ({ context }) => context.isMoving },
}).createMachine({
  id: 'home',
  context: { isMoving: false },
  initial: 'opening',
  states: {
    opening: {
      description: 'It settles what the former home has left. Clients and errands wait.',
      on: { settled: { target: 'serving', actions: 'serve' }, 'drain.requested': 'closing', 'move.requested': 'closing', 'close.requested': 'closing' },
    },
    serving: {
      description: 'It takes clients and errands.',
      on: {
        'drain.requested': { target: 'draining', actions: 'sendClientsAway' },
        'move.requested': { target: 'draining', actions: ['noteMoving', 'part'] },
        'close.requested': close,
      },
    },
    draining: {
      description: 'Its clients leave, and new ones wait for the next home. It takes errands, such as the last words of rooms.',
      on: { settled: 'drained', 'close.requested': close },
    },
    drained: {
      description: 'No client is left and, unless it moves, all that it has asked is answered. It takes errands.',
      on: { 'close.requested': close },
    },
    settling: {
      description: 'It moves, and ends what it has begun. Of new errands it takes those that a move may be waiting for.',
      on: { settled: { target: 'packing', actions: 'pack' } },
    },
    packing: {
      description: 'Its sessions and rooms are being written down. It does nothing else any more, so what is written stays true.',
      on: { settled: 'closed' },
    },
    closing: {
      description: 'It ends what it has begun. New errands stay with those who ask, for the next home.',
      on: { settled: 'closed' },
    },
    closed: { description: 'The shard can be given up.', type: 'final' },
  },
});

export const stepHome = stepOf(homeMachine);

export type HomeState = typeof stepHome.initial.value;
