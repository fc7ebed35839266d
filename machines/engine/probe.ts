/** A small machine with known answers. Both engines of step.ts use parts of XState that its version number doesn't
 *  cover, so each runs this machine before it is trusted with the installed version. @module */
import { assign, createMachine, stateIn } from 'xstate';
import type { AnyStateMachine, EventObject } from 'xstate';
import type { Ordered, Snapshot } from './interpreter.ts';

/** The step function of either engine. */
export type EngineStep = (
  state: Snapshot,
  event: EventObject,
) => { readonly state: Snapshot; readonly effects: readonly Ordered[]; readonly ignored: boolean };

const timer = 'xstate.after.wait.long.probe.waiting';
const events = ['go', 'go', timer];
const expected = JSON.stringify([
  [
    'waiting',
    { count: 1 },
    [
      { type: 'tell', params: 1 },
      { type: 'startTimer', params: { timer, delay: 'wait.long' } },
    ],
    false,
  ],
  ['waiting', { count: 1 }, [], true],
  ['idle', { count: 1 }, [{ type: 'cancelTimer', params: { timer } }], false],
]);

function createProbe(): AnyStateMachine {
  const tell = { type: 'tell', params: ({ context }: { context: { count: number } }) => context.count };
  const go = [{ guard: 'isWaiting' }, { guard: 'isIdle', target: 'waiting', actions: ['noteCount', tell] }];
  const states = { idle: { on: { go } }, waiting: { after: { 'wait.long': 'idle' } } };
  return createMachine(
    { id: 'probe', context: { count: 0 }, initial: 'idle', states } as never,
    {
      guards: { isWaiting: stateIn('waiting'), isIdle: stateIn('idle') },
      actions: { noteCount: assign({ count: 1 }), tell() {} },
      delays: { 'wait.long': 1 },
    } as never,
  ) as unknown as AnyStateMachine;
}

/** Runs the probe on an engine; returns what is wrong, or undefined.
 *  @param engine gives the first state and the step function of a machine */
export function faultOf(
  engine: (machine: AnyStateMachine) => readonly [Snapshot, EngineStep | undefined],
): string | undefined {
  try {
    const [initial, step] = engine(createProbe());
    if (step === undefined) return 'it refuses a plain machine';
    let state = initial;
    const answers = events.map((type) => {
      const { state: next, effects, ignored } = step(state, { type });
      state = next;
      const { value, context } = next.toJSON() as Snapshot;
      return [value, context, effects, ignored] as const;
    });
    return JSON.stringify(answers) === expected ? undefined : `a test machine answers ${JSON.stringify(answers)}`;
  } catch (error) {
    return String(error);
  }
}
