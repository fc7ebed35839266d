/** Generated machines are drawn completely and legibly, also with collapsed states. @module */
import { expect, test } from 'vitest';
import { collapse } from '../../../../src/machine-formats/diagram/collapse.ts';
import { crosses, layoutOf } from '../../../../src/machine-formats/diagram/layout.ts';
import type { Box } from '../../../../src/machine-formats/diagram/layout.ts';
import type { MachineModel } from '../../../../src/machine-formats/model.ts';
import { definitionOf } from '../../../../src/inspector/own/definition.ts';
import { ownMachine } from '../../../../src/inspector/own/shown.ts';
import { generated } from './generated.ts';

const overlap = (a: Box, b: Box): boolean =>
  a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;

test.each(Array.from({ length: 24 }, (_, index) => index + 1))('machine %i has no label over another', async (seed) => {
  const { config, implementations } = generated(seed);
  const whole = ownMachine('m', { definition: definitionOf(config, implementations) }).model as MachineModel;
  const model = seed % 4 === 0 ? collapse(whole, new Set(['v1', 'v1\\.2'])) : whole;
  const { states, edges, starts } = await layoutOf(model);

  const texts = [
    ...states.map((each) => ({ name: each.state.id, ...(each.hasChildren ? each.plate : each) })),
    ...edges.map(({ source, target, label }) => ({ name: `${source} → ${target}`, ...label })),
  ];
  const overlaps = texts.flatMap((a, index) =>
    texts
      .slice(index + 1)
      .filter((b) => overlap(a, b))
      .map((b) => [a.name, b.name]),
  );
  expect(overlaps).toEqual([]);
  const ways = [...edges, ...starts].map(({ points }) => points);
  expect(ways.filter((points) => points.length < 2)).toEqual([]);
  expect(states.filter(({ plate }) => ways.some((way) => crosses(way, plate))).map(({ state }) => state.id)).toEqual(
    [],
  );
  const drawn = [...states.map(({ stays }) => stays), ...edges.map(({ block }) => block)].flatMap(
    ({ labels }) => labels,
  );
  expect(new Set(drawn.map(({ transition }) => transition.id))).toEqual(new Set(model.transitions.map(({ id }) => id)));
});

test('300 states that each lead back to the first are drawn with the longest transitions listed', async () => {
  const next = (n: number) => [`s${n}`, { on: { NEXT: `s${(n + 1) % 300}`, RESET: 's0' } }];
  const config = { initial: 's0', states: Object.fromEntries(Array.from({ length: 300 }, (_, n) => next(n))) };
  const { states, edges } = await layoutOf(ownMachine('m', { definition: definitionOf(config) }).model as MachineModel);
  expect(edges.filter(({ target }) => target !== 's0')).toHaveLength(299);
  expect(edges.filter(({ target }) => target === 's0').length).toBeLessThan(50);
  expect(states[200]?.stays.labels[0]?.spans.map(({ text }) => text)).toEqual(['RESET', '→ s0']);
});
