/** The machines under an XState whose internals have changed: they fall back to the interpreter, or refuse to
 *  load. @module */
import { afterEach, expect, test, vi } from 'vitest';
import * as xstate from 'xstate';

afterEach(() => {
  vi.doUnmock('xstate');
  vi.restoreAllMocks();
  vi.resetModules();
});

/** Loads the route machine, and counts how often a step that was taken before calls XState's interpreter. */
async function loadRoute(changed: object) {
  vi.doMock('xstate', () => ({ ...xstate, ...changed }));
  const { stepRoute } = await import('../../machines/route.ts');
  stepRoute(stepRoute.initial, { type: 'answer.owed' });
  const transition = vi.spyOn(stepRoute.machine, 'transition');
  const { state } = stepRoute(stepRoute.initial, { type: 'answer.owed' });
  return { owed: state.context.owed, interpreted: transition.mock.calls.length };
}

/** An `assign` that works in XState, but has something else in the property that the compiled table reads. */
const assignWith = (assignment: unknown) => (values: never) => {
  const real = xstate.assign(values) as unknown as { resolve: (...given: unknown[]) => unknown };
  const resolve = (...given: unknown[]) => real.resolve(...given.slice(0, 4), real);
  return Object.assign(() => {}, real, { assignment, resolve });
};

test('probe: the installed XState is used through the compiled table', async () => {
  expect(await loadRoute({})).toEqual({ owed: 1, interpreted: 0 });
});

test('probe: if assign keeps its values elsewhere, the interpreter takes over', async () => {
  expect(await loadRoute({ assign: assignWith(undefined) })).toEqual({ owed: 1, interpreted: 1 });
});

test('probe: if the table would answer wrongly, the interpreter takes over', async () => {
  expect(await loadRoute({ assign: assignWith({}) })).toEqual({ owed: 1, interpreted: 1 });
});

test.each([
  ['a method is gone', 'getTransitionData', () => (undefined as never as () => never)()],
  ['actions are reported in another way', 'transition', (state: unknown) => state],
] as const)('probe: if %s, loading fails and says what to install', async (_what, method, changed) => {
  vi.spyOn(xstate.StateMachine.prototype, method).mockImplementation(changed as never);
  await expect(loadRoute({})).rejects.toThrow(/can't use the installed version of XState.*npm install xstate@5\.33/);
});
