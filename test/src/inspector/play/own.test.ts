/** A machine of the embedding program, as the inspector's page plays it without its code. @module */
import { expect, test } from 'vitest';
import { playableOf } from '../../../../src/inspector/play/own.ts';

test('play: a state with a named delay waits for its timer', () => {
  const states = { open: { on: { go: 'draining' } }, draining: { after: { 'drain.long': 'closed' } }, closed: {} };
  const { step } = playableOf({ name: 'door', config: { id: 'door', initial: 'open', states } });
  const { state, effects } = step(step.initial, { type: 'go' });
  const timer = 'xstate.after.drain.long.door.draining';
  expect([state.value, effects]).toEqual([
    'draining',
    [{ type: 'startTimer', params: { timer, delay: 'drain.long' } }],
  ]);
  expect(step(state, { type: timer }).state.value).toBe('closed');
});
