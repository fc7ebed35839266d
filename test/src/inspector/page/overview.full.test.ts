/** The layout of overviews: they fit their frames at a legible size, and their arrows say only what is true. @module */
import { describe, expect, test } from 'vitest';
import { lifecycles } from '../../../../src/inspector/data/groups.ts';
import { sheets } from '../../../../src/inspector/data/sheets.ts';
import type { MachineSheet } from '../../../../src/inspector/data/sheets.ts';
import { withAnyState } from '../../../../src/inspector/page/diagram/overview/any-state.js';
import { lineageOf, PITCH } from '../../../../src/inspector/page/diagram/overview/graph.js';
import type { Arrow, Rectangle } from '../../../../src/inspector/page/diagram/overview/graph.js';
import { layOutLabelled } from '../../../../src/inspector/page/diagram/overview/labelled.js';
import type { LabelledOverview } from '../../../../src/inspector/page/diagram/overview/labelled.js';
import { layOut, LEAST_SCALE } from '../../../../src/inspector/page/diagram/overview/layout.js';
import type { Overview } from '../../../../src/inspector/page/diagram/overview/layout.js';
import * as applications from '../own/applications.ts';
import { generated } from '../own/generated.ts';
import { formsOf, workflow } from '../own/workflow.ts';
import { misplacedIn } from './misplaced.ts';

const [desktop, phone] = [
  { width: 1400, height: 650 },
  { width: 360, height: 500 },
];
const measure = (text: string): number => 7.5 * text.length;
const overlap = (a: Rectangle, b: Rectangle): boolean =>
  a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;
const holds = (a: Rectangle, b: Rectangle): boolean =>
  a.x <= b.x && a.y <= b.y && b.x + b.width <= a.x + a.width && b.y + b.height <= a.y + a.height;

function faultsOf({ places, ways }: Overview): string[] {
  const faults = [];
  for (const [box, place] of places) {
    const text = box.isOpen ? box.title : box.name;
    if (box.state && (text.width > place.width || text.height > place.height)) faults.push(`${box.id} is too small`);
    for (const [other, there] of places) {
      if (other === box.parent && !holds(there, place)) faults.push(`${box.id} is outside its parent`);
      if (other !== box && other.parent === box.parent && overlap(place, there)) faults.push(`${box.id} is covered`);
    }
  }
  const targets = new Map<string, string>();
  for (const [{ source, target }, points] of ways) {
    const name = `${source.id} → ${target.id}`;
    for (const [box, point] of [
      [source, points[0]],
      [target, points.at(-1)],
    ] as const) {
      const [place, end] = [places.get(box), { ...point, width: 0, height: 0 }] as [Rectangle, Rectangle];
      if (!holds(place, end) || overlap(place, end)) faults.push(`${name} misses the border of ${box.id}`);
    }
    const around = [...lineageOf(source.parent), ...lineageOf(target.parent)];
    points.slice(1).forEach((to, index) => {
      const from = points[index] ?? to;
      const [x, y] = [Math.min(from.x, to.x), Math.min(from.y, to.y)];
      const [width, height] = [Math.abs(from.x - to.x), Math.abs(from.y - to.y)];
      for (const [box, place] of places) {
        const closed = box.isOpen ? { ...place, width: box.title.width, height: box.title.height } : place;
        const isBarred = box.state !== undefined && overlap(closed, { x, y, width, height });
        if (isBarred || (box === source && !around.includes(box) && overlap(place, { x, y, width, height })))
          faults.push(`${name} runs through ${box.id}`);
      }
      for (let step = PITCH / 2; step < width + height; step += PITCH) {
        const key = width === 0 ? `${x} ${y + step}` : `${x + step} ${y}`;
        if ((targets.get(key) ?? target.id) !== target.id) faults.push(`${name} shares its way with another target`);
        targets.set(key, target.id);
      }
    });
  }
  return faults;
}

/** A user's machine has no given rows and columns. */
function expectInPlace(sheet: MachineSheet, { places }: Overview): void {
  if (sheets.get(sheet.name) !== sheet) return;
  expect(misplacedIn(sheet, new Map([...places].map(([{ id }, place]) => [id, place])))).toEqual({
    rows: [],
    columns: [],
  });
}

const machines: (readonly [string, MachineSheet])[] = [
  ...sheets,
  ...Object.entries(applications).map(([name, { config }]) => [name, formsOf(config).sheet] as const),
  ['50 states in groups', workflow(50, 10).sheet],
];

describe.each([desktop, phone])('in $width pixels', (frame) => {
  test.each(machines)('%s fits, with all its arrows', (_, sheet) => {
    const overview = layOut(sheet, frame, measure);
    expectInPlace(sheet, overview);
    expect([faultsOf(overview), overview.omitted.length]).toEqual([[], 0]);
    expect(Math.min(frame.width / overview.width, frame.height / overview.height)).toBeGreaterThanOrEqual(LEAST_SCALE);
  });
});

test.each(Array.from({ length: 20 }, (_, n) => n + 1))('machine %i has each transition on its arrow', (seed) => {
  const { sheet } = formsOf(generated(seed).config);
  const overview = layOut(
    sheet,
    seed % 2 ? desktop : phone,
    measure,
    new Map(sheet.states.map(({ path }) => [path, true])),
  );
  const arrows = [...overview.ways.keys(), ...overview.stays];
  const drawn = arrows.flatMap(({ source, target, transitions }) =>
    transitions.map(({ id }) => `${id} ${source.id} ${target.id}`),
  );
  const wanted = sheet.transitions.flatMap(({ id, source, target = source, moreTargets = [] }) =>
    [target, ...moreTargets].map((to) => `${id} ${source} ${to}`),
  );
  expect([faultsOf(overview), new Set(drawn)]).toEqual([[], new Set(wanted)]);
  expect(new Set(arrows.map(({ source, target }) => `${source.id} ${target.id}`)).size).toBe(arrows.length);
});

/** Makes each label a box in which its arrows end, and from which one leads on, so that `faultsOf` judges it too. */
function withLabelsAsBoxes(overview: LabelledOverview): Overview {
  const [places, ways] = [new Map(overview.places), new Map()];
  for (const [index, { arrows, place, way }] of overview.labels.entries()) {
    const { target } = arrows[0] as Arrow;
    const [parent] = [...overview.places].findLast(([box, outer]) => box.isOpen && holds(outer, place)) ?? [];
    const box = { ...target, id: `label ${index}`, parent, isOpen: false, name: { lines: [], width: 0, height: 0 } };
    places.set(box, place);
    for (const arrow of arrows) ways.set({ ...arrow, target: box }, overview.ways.get(arrow));
    for (const arrow of arrows) ways.set({ source: box, target: arrow.target }, way);
  }
  return { ...overview, places, ways };
}

test.each([
  ...[...sheets].map(([name, sheet]) => [name, 900, sheet] as const),
  ...machines.filter(([name]) => lifecycles.includes(name)).map(([name, sheet]) => [name, 360, sheet] as const),
  ...[1, 2, 3].map((seed) => [`machine ${seed}`, 1400, formsOf(generated(seed).config).sheet] as const),
])('%s in %i pixels names the event of each arrow, and nothing lies on a label', (_, width, sheet) => {
  const frame = { width, height: 620, mostHeight: Infinity };
  const overview = layOutLabelled(withAnyState(sheet), frame, measure) as LabelledOverview;
  expectInPlace(sheet, overview);
  expect(faultsOf(withLabelsAsBoxes(overview))).toEqual([]);
  expect(overview.width * LEAST_SCALE).toBeLessThanOrEqual(width);
  const moving = sheet.transitions.filter(({ source, target = source }) => target !== source);
  const named = overview.labels.flatMap(({ rows }) => rows.flatMap(({ ids }) => ids));
  expect(new Set(named)).toEqual(new Set(moving.map(({ id }) => id)));
  // A shared label would otherwise claim an event for a state that doesn't have it.
  for (const { arrows, rows } of overview.labels)
    for (const { ids } of rows)
      expect(arrows.filter(({ transitions }) => !transitions.some(({ id }) => ids.includes(id)))).toEqual([]);
});

test('an arrow begins at "any state" only if no state lacks its event', () => {
  const sheet = sheets.get('presence') as MachineSheet;
  const lacking = { ...sheet, transitions: sheet.transitions.filter(({ id }) => id !== 'hidden/session.ended/0') };
  expect(withAnyState(sheet).states).toHaveLength(sheet.states.length + 1);
  expect(withAnyState(lacking)).toBe(lacking);
});

test('50 states on one level all fit a desktop, and on a phone grow only downwards', () => {
  const [wide, narrow] = [layOut(workflow(50).sheet, desktop, measure), layOut(workflow(50).sheet, phone, measure)];
  expect([wide.places.size, wide.omitted.length, narrow.omitted.length]).toEqual([51, 0, 0]);
  expect(wide.height * LEAST_SCALE).toBeLessThanOrEqual(desktop.height);
  expect(narrow.width * LEAST_SCALE).toBeLessThanOrEqual(phone.width);
});

test('arrows without room are counted, and never drawn on others', () => {
  const names = Array.from({ length: 30 }, (_, n) => `s${n}`);
  const on = Object.fromEntries(names.map((name) => [name, name]));
  const { sheet } = formsOf({ initial: 's0', states: Object.fromEntries(names.map((name) => [name, { on }])) });
  const overview = layOut(sheet, phone, measure);
  expect(overview.omitted.length).toBeGreaterThan(0);
  expect([faultsOf(overview), overview.ways.size + overview.omitted.length]).toEqual([[], 30 * 29]);
});

test('a machine without states is one box', () => {
  const overview = layOut(formsOf({ on: { PING: {} } }).sheet, phone, measure);
  expect([faultsOf(overview), overview.places.size, overview.stays.length]).toEqual([[], 1, 1]);
});
