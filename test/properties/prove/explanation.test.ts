/** The words for the failing step of a proof. Not here: real edits (faults.full.test.ts). @module */
import { expect, test } from 'vitest';
import { explanationOf } from '../../../properties/prove/explanation.ts';

const [visit, route] = ['visit: outside on room.entered → visiting', 'route: open on answer.owed → open'];
const failing = {
  part: 'preserved',
  label: 'a room answers',
  transitions: [visit, route],
  before: { visit: 'visit.outside', others: '(- 1)', 'route.owed': '3' },
  after: { visit: 'visit.visiting', others: '(- 1)', 'route.owed': '3' },
  broken: ['The route counts its rooms.'],
} as const;

test('the edited machine is named, although only another one changes its state', () => {
  expect(explanationOf(failing, 'route')).toEqual({
    machine: 'route',
    failure: `It fails when a room answers (${route}). Not so afterwards: The route counts its rooms.`,
    values: 'route.owed = 3, visit = outside → visiting, others = -1',
  });
});

test.each(['stall', undefined])('with %s saved last, no machine is blamed, and all transitions are given', (edited) => {
  const { machine, failure } = explanationOf(failing, edited);
  expect([machine, failure]).toEqual([undefined, expect.stringContaining(`(${visit}; ${route})`)]);
});
