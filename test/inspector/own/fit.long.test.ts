/** Machines of applications fill a desktop's frame legibly, and a phone's as well as they can. @module */
import { expect, test } from 'vitest';
import { fittedLayoutOf, isConnected } from '../../../src/machine-formats/diagram/fit.ts';
import { definitionOf } from '../../../src/inspector/own/definition.ts';
import { ownMachine } from '../../../src/inspector/own/shown.ts';
import * as applications from './applications.ts';

const frame = { width: 1400, height: 650 };
const modelOf = (name: keyof typeof applications) =>
  ownMachine(name, { definition: definitionOf(applications[name].config) }).model as never;

test.each(['player', 'pipeline', 'workspace'] as const)(
  '%s is legible in the frame, with whole edges',
  async (name) => {
    const layout = await fittedLayoutOf(modelOf(name), frame);
    expect(Math.min(frame.width / layout.width, frame.height / layout.height)).toBeGreaterThanOrEqual(0.55);
    expect(isConnected(layout)).toBe(true);
    expect(layout.states.some(({ state }) => state.marks?.includes('collapsed'))).toBe(name === 'workspace');
  },
);

test('six regions stand in rows that use the width', async () => {
  const { states, width, height } = await fittedLayoutOf(modelOf('dashboard'), frame);
  const rows = new Set(states.filter(({ state }) => state.marks?.includes('region')).map(({ y }) => y));
  expect([rows.size > 1 && rows.size < 6, width > height]).toEqual([true, true]);
});
