/** The life of one home on its node. One whose lease is over is dropped in any state. Not here: what each state lets through (tenant.ts). @module */
import { setup } from 'xstate';
import { stepOf } from '../../machines/step.ts';

export interface HomeEvent {
  /** `settled`: the state's work is done. */
  readonly type: 'settled' | 'drain.requested' | 'close.requested';
}

export const homeMachine = setup({
  types: { events: {} as HomeEvent },
  actions: {
    /** Does what has waited. */
    serve: () => {},
    sendClientsAway: () => {},
    finish: () => {},
  },
}).createMachine({
  id: 'home',
  initial: 'opening',
  states: {
    opening: {
      description: 'It settles what the former home has left. Clients and errands wait.',
      on: { settled: { target: 'serving', actions: 'serve' }, 'drain.requested': 'closing', 'close.requested': 'closing' },
    },
    serving: {
      description: 'It takes clients and errands.',
      on: { 'drain.requested': { target: 'draining', actions: 'sendClientsAway' }, 'close.requested': { target: 'closing', actions: 'finish' } },
    },
    draining: {
      description: 'Its clients leave, and new ones wait for the next home. It takes errands, such as the last words of rooms.',
      on: { settled: 'drained', 'close.requested': { target: 'closing', actions: 'finish' } },
    },
    drained: {
      description: 'No client is left, and all that it has asked is answered. It takes errands.',
      on: { 'close.requested': { target: 'closing', actions: 'finish' } },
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
