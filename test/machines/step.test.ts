/** `stepOf` on machines of other people: it does what an XState actor does, and names timers so that a loop can run
 *  them. @module */
import { describe, expect, test } from 'vitest';
import { SimulatedClock, and, assign, cancel, createActor, createMachine, enqueueActions, not, raise } from 'xstate';
import type { AnyStateMachine } from 'xstate';
import { stepOf } from '../../machines/engine/step.ts';

const effectsOf = (machine: AnyStateMachine, ...types: string[]) => {
  const step = stepOf(machine);
  let state = step.initial;
  return types.flatMap((type) => {
    const taken = step(state, { type });
    state = taken.state;
    return taken.effects;
  });
};
const chart = (config: object, implementations: object = {}) =>
  createMachine({ id: 'm', initial: 'a', ...config } as never, implementations as never) as unknown as AnyStateMachine;

describe('stepOf: timers', () => {
  test.each([
    ['raise', raise({ type: 'next' })],
    ['raise inside enqueueActions', enqueueActions(({ enqueue }) => enqueue.raise({ type: 'next' }))],
  ])('an immediate %s is taken within the step, and starts no timer', (_name, actions) => {
    const step = stepOf(chart({ states: { a: { on: { go: { actions }, next: 'b' } }, b: {} } }));
    expect(step(step.initial, { type: 'go' })).toMatchObject({ state: { value: 'b' }, effects: [] });
  });

  test.each(['drain.long', 'drain', '1.5', '500'])('the delay %s keeps its name in both engines', (delay) => {
    for (const more of [{}, { entry: [] }]) {
      const states = { a: { on: { go: 'b' } }, b: { id: 'with.dots', after: { [delay]: 'a' }, ...more } };
      const machine = chart({ states }, { delays: { 'drain.long': 9, drain: 1 } });
      const timer = `xstate.after.${delay}.with.dots`;
      expect(effectsOf(machine, 'go', timer)).toEqual([
        { type: 'startTimer', params: { timer, delay } },
        { type: 'cancelTimer', params: { timer } },
      ]);
    }
  });

  test('a delayed raise has its milliseconds, its whole event, and the id by which it is cancelled', () => {
    const on = {
      go: { actions: raise({ type: 'retry.now', attempt: 2 } as never, { delay: 'backoff', id: 'retry' } as never) },
      stop: { actions: cancel('retry') },
    };
    expect(effectsOf(chart({ states: { a: { on } } }, { delays: { backoff: 250 } }), 'go', 'stop')).toEqual([
      {
        type: 'startTimer',
        params: { timer: 'retry.now', delay: '250', id: 'retry', event: { type: 'retry.now', attempt: 2 } },
      },
      { type: 'cancelTimer', params: { timer: 'retry' } },
    ]);
  });
});

describe('stepOf: the same states and actions as an actor', () => {
  const inner = stepOf(chart({ states: { a: { entry: 'inner', on: { go: { actions: 'inner' } } } } }));
  const date = new Date(0);
  const toB = (b: object) => ({ states: { a: { on: { go: 'b' } }, b, c: {} } });
  const onGo = (go: object) => ({ states: { a: { on: { go } }, b: {} } });

  test.each<[string, object, { guards?: object; delays?: object }?]>([
    [
      'a delay that reads the context',
      { context: { wait: { ms: 5 } }, ...toB({ after: { wait: 'c' } }) },
      {
        delays: { wait: ({ context }: { context: { wait: { ms: number } } }) => context.wait.ms },
      },
    ],
    ['a delay without a value', toB({ after: { wait: [{ guard: 'no', target: 'a' }, { target: 'c' }] } })],
    [
      'a state named context',
      {
        states: {
          a: { on: { go: 'context' } },
          context: {
            always: [
              { guard: 'no', target: 'a' },
              { guard: 'yes', target: 'b' },
            ],
          },
          b: {},
        },
      },
    ],
    [
      'an event named params',
      { states: { a: { on: { go: 'b' } }, b: { on: { params: { guard: () => true, target: 'a' } } } } },
    ],
    ['a guard that is the name of another', onGo({ guard: 'alias', target: 'b' }), { guards: { alias: 'yes' } }],
    ['a guard made of others', onGo({ guard: 'both', target: 'b' }), { guards: { both: and(['yes', not('no')]) } }],
    ['parameters that are no plain object', onGo({ actions: { type: 'tell', params: { date } } })],
    ['an output', { output: { code: 1 }, ...toB({ type: 'final' }) }],
    [
      'an event for a machine that is done',
      { on: { params: { target: '.a', actions: 'tell' } }, ...toB({ type: 'final' }) },
    ],
    [
      'a done event under its own name',
      {
        states: {
          a: {
            initial: 'x',
            states: { x: { on: { go: 'y' } }, y: { type: 'final' } },
            on: {
              'xstate.done.state.m.a': [
                { guard: 'no', target: 'c' },
                { guard: 'yes', target: 'b' },
              ],
            },
          },
          b: {},
          c: {},
        },
      },
    ],
    [
      'an assign that steps another machine',
      onGo({
        actions: [
          'tell',
          assign(() => ({
            inner: inner(inner.initial, { type: 'go' }).effects.length,
          })),
          'tell',
        ],
      }),
    ],
  ])('%s', (_name, config, { guards = {}, delays = {} } = {}) => {
    const told: object[] = [];
    const machine = chart(config, {
      guards: { yes: () => true, no: () => false, ...guards },
      actions: { tell: (_: unknown, params: unknown) => void told.push({ type: 'tell', params }) },
      delays,
    });
    const actor = createActor(machine, { clock: new SimulatedClock() }).start();
    const step = stepOf(machine);
    let state = step.initial;
    for (const type of ['go', 'params']) {
      if (actor.getSnapshot().status === 'active') actor.send({ type });
      const taken = step(state, { type });
      state = taken.state;
      const { value, context, status, output } = actor.getSnapshot();
      expect(state).toMatchObject({ value, context, status, output });
      expect(taken.effects.filter((effect: { type: string }) => !effect.type.endsWith('Timer'))).toEqual(
        told.splice(0),
      );
    }
  });
});
