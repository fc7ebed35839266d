/** The three compact diagrams as data: what they draw, and which wires they claim. No browser. @module */
import { describe, expect, test } from 'vitest';
import { sheets } from '../../../src/inspector/data/sheets.ts';
import type { MachineSheet } from '../../../src/inspector/data/sheets.ts';
import { firedWires, routeMovedByPresence } from '../../../src/inspector/page/resource/fired.js';
import { layoutOf, places, sizes } from '../../../src/inspector/page/resource/layout.js';

describe.each(Object.keys(places))('%s', (name) => {
  const sheet = sheets.get(name) as MachineSheet;

  test('each state has a place', () => {
    expect(new Set(Object.keys(places[name] ?? {}))).toEqual(new Set(sheet.states.map(({ path }) => path)));
  });

  test.each([110, sizes.column, 300])(
    'at %i pixels the arrows are those of the definition, and no states overlap',
    (width) => {
      const { boxes, edges } = layoutOf(sheet, width);
      const drawn = edges.flatMap(({ sources, target }) => sources.map((source) => `${source} ${target}`));
      const defined = sheet.transitions.flatMap(({ source, target }) => (target ? [`${source} ${target}`] : []));
      expect(new Set(drawn)).toEqual(new Set(defined));
      // An arrow from the border stands for every state inside it.
      for (const { sources } of edges) expect([1, boxes.size - 1]).toContain(sources.length);
      const all = [...boxes.values()];
      for (const a of all) {
        expect(
          all.filter((b) => Math.abs(a.x - b.x) < a.width && Math.abs(a.y - b.y) < (a.height + b.height) / 2),
        ).toEqual([a]);
      }
    },
  );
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
