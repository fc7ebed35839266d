/** The overview of a machine as SVG in plain data, with the classes and ids of the detailed drawing, so that a page
 *  styles, lights and walks both alike. It needs no browser, so the manual's pictures are made of it too. @module */
import { eventName, isAutomatic } from '../../shared/sheets.js';
import { ANY_STATE, withAnyState } from './any-state.js';
import { wayOf } from './way.js';
import { allIn, LINE_HEIGHT } from './graph.js';
import { layOutLabelled } from './labelled.js';
import { layOut } from './layout.js';
import { headOf } from './packing.js';

/** @import { MachineSheet, TransitionSheet } from '../../../data/sheets.ts' */
/** @import { Arrow, Box, Measure, Rectangle } from './graph.js' */
/** @import { LabelledOverview, PlacedLabel } from './labelled.js' */
/** @import { Row } from './labels.js' */
/** @import { Overview } from './layout.js' */
/** @import { Point } from './routing.js' */

/** An element of SVG. A string among its children is text.
 *  @typedef {{ name: string, attributes: Record<string, string | number>, children: (Shape | string)[] }} Shape */

/** @type {(name: string, attributes: Shape['attributes'], ...all: (Shape | string | false | undefined)[]) => Shape} */
const shape = (name, attributes, ...all) => ({ name, attributes, children: all.flatMap((child) => child || []) });

/** A transition on one line: `EVENT [guard] / action → target`. @param {TransitionSheet} transition */
export const transitionText = ({ event, branch, guard, effects, target }) =>
  [
    eventName(event),
    branch,
    guard && `[${guard}]`,
    effects.length > 0 && `/ ${effects.join(', ')}`,
    target && `→ ${target}`,
  ]
    .filter(Boolean)
    .join(' ');

/** A machine with its events, or without them where they have no room.
 *  @param {MachineSheet} sheet
 *  @param {Parameters<typeof layOutLabelled>[1]} frame
 *  @param {Measure} measure
 *  @param {ReadonlyMap<string, boolean>} [choices] as for `layOut` */
export function shapeOfOverview(sheet, frame, measure, choices) {
  const labelled = layOutLabelled(withAnyState(sheet), frame, measure, choices);
  return shapeOfLayout(sheet, labelled ?? layOut(sheet, frame, measure, choices));
}

/** @param {MachineSheet} sheet
 *  @param {Overview & Partial<LabelledOverview>} layout */
export function shapeOfLayout(sheet, { width, height, places, ways, stays, omitted, labels, lists }) {
  const name = sheet.name.replace(/^own\//, '');
  const attributes = {
    class: 'machine overview',
    'data-machine': name,
    'data-omitted': omitted.length,
    width,
    height,
    viewBox: `0 0 ${width} ${height}`,
    role: 'graphics-document document',
    'aria-roledescription': 'state diagram',
    'aria-label': `Overview of ${name}`,
  };
  const states = [...places].map(([box, place]) =>
    stateOf(
      box,
      place,
      stays.find(({ source }) => source === box),
      lists?.get(box),
    ),
  );
  const edges =
    labels?.map((label) => labelOf(label, ways)) ?? [...ways].map(([arrow, points]) => edgeOf(arrow, wayOf(points, 6)));
  return shape('svg', attributes, shape('rect', { class: 'paper', width, height }), ...states, ...edges);
}

/** @type {(box: Box, place: Rectangle, stay: Arrow | undefined, list?: Row[]) => Shape | undefined} */
function stateOf(box, place, stay, list) {
  const { id, state, isOpen, children } = box;
  if (state === undefined) return undefined;
  const { x, y, width, height } = place;
  const isCollapsed = !isOpen && children.length > 0;
  const kind = children.length > 0 ? 'compound' : state.isFinal ? 'final' : 'atomic';
  const classes = ['state', kind, state.isInitial && 'initial', isCollapsed && 'collapsed', ...(state.marks ?? [])];
  const text = isOpen ? box.title : box.name;
  const head = isOpen ? headOf(box) + 1 : list ? text.height + 9 : height;
  const [left, top] = isOpen ? [x + 8, y + 3] : [x + width / 2, y + (head - text.height) / 2];
  const lines = text.lines.map((line, index) => shape('tspan', { x: left, y: top + 10.5 + index * LINE_HEIGHT }, line));
  if (id === ANY_STATE) return shape('text', { class: 'guard any-state', 'text-anchor': 'middle' }, ...lines);
  const about = [id, state.description, isCollapsed && `${allIn(box).length - 1} inside`].filter(Boolean).join(': ');
  return shape(
    'g',
    { class: classes.filter(Boolean).join(' '), 'data-state': id },
    shape('title', {}, about),
    shape('rect', { class: 'box', ...place, rx: 6 }),
    shape('rect', { class: 'tint', ...place, height: head, rx: 6 }),
    state.isFinal
      && shape('rect', { class: 'inner', x: x + 2.5, y: y + 2.5, width: width - 5, height: height - 5, rx: 4 }),
    shape('text', { class: 'name', 'text-anchor': isOpen ? 'start' : 'middle' }, ...lines),
    ...textsOf(list ?? [], { x, y: y + head, width, height: height - head }),
    state.isInitial
      && shape(
        'g',
        { class: 'start', 'data-start': id },
        shape('circle', { class: 'dot', cx: x - 8, cy: y - 3, r: 3.2 }),
        shape('path', { class: 'way', d: `M${x - 8} ${y}q0 7 4 7` }),
        shape('path', { class: 'dot', d: `M${x} ${y + 7}l-5 -3v6Z` }),
      ),
    stay
      && edgeOf(stay, {
        way: `M${x + width} ${y + height - 5}a4.5 4.5 0 1 1 -4 7`,
        head: `M${x + width - 5} ${y + height - 1}l-1.6 5.2l5.2 -1.6Z`,
      }),
  );
}

/** Centres rows in a rectangle. A click on one chooses the transitions that it names (walkable.js).
 *  @type {(rows: readonly Row[], place: Rectangle) => Shape[]} */
function textsOf(rows, { x, y, width, height }) {
  const top = y + (height - rows.length * LINE_HEIGHT) / 2 + 10;
  return rows.map(({ text, kind, ids }, index) => {
    const place = { x: x + width / 2, y: top + index * LINE_HEIGHT, 'text-anchor': 'middle' };
    return shape('text', { class: kind, 'data-names': JSON.stringify(ids), ...place }, text);
  });
}

/** A label with the arrows that run through it.
 *  @type {(label: PlacedLabel, ways: ReadonlyMap<Arrow, Point[]>) => Shape} */
function labelOf({ arrows, rows, place, way }, ways) {
  const exit = wayOf(way, 8);
  const edges = arrows.map((arrow) => {
    const entry = wayOf(ways.get(arrow) ?? [], 5);
    return edgeOf(arrow, { way: entry.way + exit.way, head: entry.head + exit.head });
  });
  const plate = shape('rect', { class: 'plate', ...place, rx: 4 });
  return shape('g', { class: 'labelled' }, ...edges, plate, ...textsOf(rows, place));
}

/** The transitions of an arrow lie on each other. The first takes the pointer, and its tooltip names them all.
 *  @type {(arrow: Arrow, paths: { way: string, head: string }) => Shape} */
function edgeOf({ source, target, transitions }, { way, head }) {
  const texts = transitions.map((each) => `${each.source}: ${transitionText(each)}`);
  return shape(
    'g',
    { class: transitions.every(isAutomatic) ? 'edge automatic' : 'edge', 'data-from': source.id, 'data-to': target.id },
    shape('path', { class: 'way', d: way }),
    shape('path', { class: 'head', d: head }),
    ...transitions.map(({ id }, index) =>
      shape(
        'g',
        { class: 'transition', 'data-transition': id },
        shape('title', {}, index === 0 ? texts.join('\n') : texts[index]),
        shape('path', { class: 'hit', d: way + head }),
      ),
    ),
  );
}
