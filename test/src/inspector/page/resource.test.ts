/** The three compact diagrams as data: what they say, and which wires they claim. No browser. @module */
import { describe, expect, test } from 'vitest';
import { eventMeanings } from '../../../../src/inspector/data/meanings.ts';
import { sheets } from '../../../../src/inspector/data/sheets.ts';
import type { MachineSheet } from '../../../../src/inspector/data/sheets.ts';
import { firedWires, routeMovedByPresence } from '../../../../src/inspector/page/resource/fired.js';
import { answerOf } from '../../../../src/inspector/page/resource/questions.js';

test.each([
  ['session', { connected: 'yes', resumable: 'yes', detached: 'cut off', returning: 'cut off', ended: 'no' }],
  ['presence', { connected: 'no', available: 'yes', availableNegative: 'yes', hidden: 'no', invisible: 'unseen' }],
  ['route', { open: 'yes', draining: 'by rooms', detached: 'later', retired: 'no', closed: 'no' }],
])('the tags of %s answer its question', (name, answers) => {
  const sheet = sheets.get(name) as MachineSheet;
  for (const [path, answer] of Object.entries(answers)) expect(answerOf(sheet, path), path).toBe(answer);
});

test('an event means the first sentence of its own comment', () => {
  const source = `/** The events. */ type Event =
    | { readonly type: 'a' }
    /** It has
     *  rung. Twice. */
    | { readonly type: 'b'; readonly times: number }
    | { readonly type: 'c' };`;
  expect(eventMeanings(source)).toEqual({ b: 'It has rung.' });
});

describe('a trace of the explorer has only states', () => {
  const move = (machine: string, from: string, to: string) => ({
    machine,
    from,
    to,
    event: { type: 'a1 acts' },
    effects: [],
    ignored: false,
  });
  const ending = [move('session', 'connected', 'ended'), move('presence', 'available', 'ended')];

  test.each([
    ['draining', ['endPresence', 'drainRoute']],
    ['closed', ['endPresence']],
  ])('a route that is %s: a wire is claimed only if no other fits', (state, effects) => {
    const moves = [...ending, move('route', 'open', state)];
    expect(firedWires(moves, sheets).map(({ effect }) => effect)).toEqual(effects);
    expect(routeMovedByPresence(moves, sheets)).toBeUndefined();
  });
});
