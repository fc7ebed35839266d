/** The compiled table does what XState's interpreter does, in every state that can be reached. @module */
import { setup } from 'xstate';
import { describe, expect, test } from 'vitest';
import { catalogue } from '../../machines/catalogue.ts';
import { compile } from '../../machines/engine/compiled.ts';
import { interpreted, stepOf } from '../../machines/engine/step.ts';

/** Contexts that count have no last state; so many show every cell with every answer of its guards. */
const most = 400;

describe('machines: the compiled table', () => {
  test.each(catalogue)(
    '$name: the same next state, context and effects as the interpreter, for every event in every state',
    ({ step, alphabet }) => {
      const slow = interpreted(step.machine);
      const seen = new Map([[JSON.stringify(step.initial), step.initial]]);
      expect(compile(step.machine, step.initial)).toBeDefined();
      expect([step.initial.toJSON(), step.initialEffects]).toEqual([slow.initial.toJSON(), slow.initialEffects]);
      for (const state of seen.values()) {
        for (const event of [...alphabet, { type: 'xstate.after.nothing' as const }]) {
          const fast = step(state, event);
          const expected = slow(state, event);
          expect([event, fast.state.toJSON(), fast.effects, fast.ignored]).toEqual([
            event,
            expected.state.toJSON(),
            expected.effects,
            expected.ignored,
          ]);
          if (seen.size < most && !seen.has(JSON.stringify(fast.state)))
            seen.set(JSON.stringify(fast.state), fast.state);
        }
      }
    },
  );

  test('a state that was put together elsewhere is taken as well', () => {
    const { step } = catalogue.find(({ name }) => name === 'stream')!;
    const state = step.machine.resolveState({
      value: { negotiating: 'binding' },
      context: step.initial.context,
    } as never);
    expect(step(state, { type: 'bind.succeeded' }).state.value).toBe('bound');
  });

  test('what is more than a tree of states is left to the interpreter', () => {
    const machine = setup({
      types: { events: {} as { type: 'day.broke' } },
      actions: { ring: () => {} },
    }).createMachine({
      initial: 'dark',
      states: { dark: { on: { 'day.broke': 'light' } }, light: { entry: 'ring' } },
    });
    const step = stepOf(machine);
    expect(compile(machine as never, step.initial as never)).toBeUndefined();
    expect(step(step.initial, { type: 'day.broke' }).effects).toEqual([{ type: 'ring' }]);
  });
});
