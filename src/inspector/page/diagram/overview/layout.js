/** Lays out the overview of a machine for a frame. The size of the text is given, and the layout adapts: it collapses
 *  states, and at worst grows downwards. ELK, which lays out the details, can't keep to a width, and takes longer to
 *  load than this takes to run. Not here: the overview with labels (labelled.js). @module */
import { allIn, arrowsOf, FONT_SIZE, lineageOf, PITCH, shownIn, treeOf } from './graph.js';
import { hasGrid, placeOnGrid } from './grid.js';
import { Packing } from './packing.js';
import { place } from './placement.js';
import { Router } from './routing.js';

/** @import { MachineSheet } from '../../../data/sheets.ts' */
/** @import { Arrow, Box, Measure, Rectangle } from './graph.js' */
/** @import { Size } from './packing.js' */
/** @import { Point } from './routing.js' */

/** `stays` lead from a box to itself; `omitted` are the arrows for which there was no room.
 *  @typedef {Size & {
 *    places: Map<Box, Rectangle>, ways: Map<Arrow, Point[]>, stays: Arrow[], omitted: Arrow[],
 *  }} Overview */

/** At this scale names have 11 pixels, with a margin for rounding. */
export const LEAST_SCALE = 11.1 / FONT_SIZE;
/** The distances between boxes that are tried, until all arrows have room. */
const gaps = [24, 36, 60];
/** The widths at which names are broken, tried until all states fit. */
const nameWidths = [110, 86, 62, 146];
/** An overview of fewer states says nothing, so it is rather scrolled. One of more is no overview. */
const shown = { least: 6, most: 150 };
/** Once so many states have found no room to open, the frame is full. */
const MOST_REFUSALS = 8;

/** The length that a layout may use of a frame's side. @param {number} pixels */
export const roomIn = (pixels) => (Math.floor(pixels / LEAST_SCALE / PITCH) - 2) * PITCH;

/** @param {Pick<MachineSheet, 'name' | 'states' | 'transitions'>} sheet
 *  @param {Size} frame in pixels
 *  @param {Measure} measure
 *  @param {ReadonlyMap<string, boolean>} [choices] whether a state is open, for those that the user has decided
 *  @returns {Overview} */
export function layOut(sheet, frame, measure, choices = new Map()) {
  const room = { width: roomIn(frame.width), height: roomIn(frame.height) };
  /** @type {Overview[]} */
  const tried = [];
  for (const gap of gaps) {
    const { root, places } = (hasGrid(sheet) ? onGrid : packed)(sheet, room, gap, measure, choices);
    const all = arrowsOf(root, sheet.transitions);
    const arrows = all.filter(({ source, target }) => source !== target);
    const { width = 0, height = 0 } = places.get(root) ?? {};
    const size = { width: width + 2 * PITCH, height: height + 2 * PITCH };
    const { isExhausted, ...routed } = routeAll(arrows, places, size);
    tried.push({ ...size, places, ...routed, stays: all.filter(({ source, target }) => source === target) });
    if (routed.omitted.length === 0 || isExhausted) break;
  }
  return tried.reduce((best, each) => (each.omitted.length < best.omitted.length ? each : best));
}

/** @typedef {(sheet: Parameters<typeof layOut>[0], room: Size, gap: number, measure: Measure,
 *    choices: ReadonlyMap<string, boolean>) => { root: Box, places: Map<Box, Rectangle> }} Placer */

/** Takes the most generous spacing that fits, and else the one that exceeds the frame least. @type {Placer} */
function onGrid(sheet, room, gap, measure, choices) {
  const spacings = [
    { gap: { width: gap + 36, height: gap + 12 }, least: 36, isStacked: false },
    { gap: { width: gap + 36, height: gap }, least: 36, isStacked: false },
    ...[false, true].flatMap((isStacked) =>
      [36, 0].map((least) => ({ gap: { width: gap, height: gap }, least, isStacked })),
    ),
  ];
  const tried = nameWidths.flatMap((nameWidth) => {
    const root = treeOf(sheet, measure, nameWidth);
    for (const box of allIn(root)) box.isOpen &&= choices.get(box.id) ?? true;
    return spacings.map((spacing) => {
      const places = placeOnGrid(root, spacing);
      const { width = 0, height = 0 } = places.get(root) ?? {};
      const [across, down] = [Math.max(0, width - room.width), Math.max(0, height - room.height)];
      return { root, places, across, down, stacked: Number(spacing.isStacked) };
    });
  });
  return tried.reduce((a, b) => ((a.across - b.across || a.stacked - b.stacked || a.down - b.down) > 0 ? b : a));
}

/** @type {Placer} */
function packed(sheet, room, gap, measure, choices) {
  const { root, packing } = pack(sheet, room, gap, measure, choices);
  const arrows = arrowsOf(root, sheet.transitions).filter(({ source, target }) => source !== target);
  return { root, places: place(root, arrows, packing) };
}

/** Chooses the width of names with which the most states fit.
 *  @param {Pick<MachineSheet, 'name' | 'states'>} sheet
 *  @param {Size} room
 *  @param {number} gap
 *  @param {Measure} measure
 *  @param {ReadonlyMap<string, boolean>} choices */
function pack(sheet, room, gap, measure, choices) {
  const tried = [];
  for (const width of sheet.states.length > shown.most ? nameWidths.slice(1, 2) : nameWidths) {
    const [root, packing] = [treeOf(sheet, measure, width), new Packing(room, gap)];
    openWhatFits(root, packing, choices);
    const shape = packing.best(root);
    const slack = packing.slackOf(shape);
    const score = slack >= 1 ? shownIn(root).length : slack - Math.max(0, shape.width - room.width);
    tried.push({ root, packing, score });
    if (score === allIn(root).length) break;
  }
  return tried.reduce((best, each) => (each.score > best.score ? each : best));
}

/** Opens all states if they fit, and else the outer and the small ones first.
 *  @type {(root: Box, packing: Packing, choices: ReadonlyMap<string, boolean>) => void} */
function openWhatFits(root, packing, choices) {
  const fits = () => shownIn(root).length <= shown.most && packing.slackOf(packing.best(root)) >= 1;
  const parents = allIn(root).filter((box) => box !== root && box.children.length > 0);
  for (const box of parents) packing.setOpen(box, choices.get(box.id) ?? true);
  if (fits()) return;
  const undecided = parents.filter(({ id }) => !choices.has(id));
  for (const box of undecided) packing.setOpen(box, false);
  undecided.sort((a, b) => lineageOf(a).length - lineageOf(b).length || a.children.length - b.children.length);
  let refusals = 0;
  for (const box of undecided) {
    const before = shownIn(root);
    if (!before.includes(box)) continue;
    packing.setOpen(box, true);
    const isNeeded = before.length < shown.least && packing.best(root).width <= packing.frame.width;
    if (isNeeded || fits()) continue;
    packing.setOpen(box, false);
    if ((refusals += 1) === MOST_REFUSALS) return;
  }
}

/** Routes the short arrows first, so that they are straight. Those that find no room go first in another round.
 *  @param {readonly Arrow[]} arrows
 *  @param {ReadonlyMap<Box, Rectangle>} places
 *  @param {Size} size */
export function routeAll(arrows, places, size) {
  const lengthOf = (/** @type {Arrow} */ { source, target }) => {
    const [a, b] = /** @type {[Rectangle, Rectangle]} */ ([places.get(source), places.get(target)]);
    return Math.abs(a.x + a.width / 2 - b.x - b.width / 2) + Math.abs(a.y + a.height / 2 - b.y - b.height / 2);
  };
  let order = arrows.toSorted((a, b) => lengthOf(a) - lengthOf(b));
  for (let round = 1; ; round += 1) {
    const router = new Router(places, size);
    /** @type {Overview['ways']} */
    const ways = new Map();
    for (const arrow of order) {
      const way = router.route(arrow);
      if (way !== undefined) ways.set(arrow, way);
    }
    const omitted = order.filter((arrow) => !ways.has(arrow));
    const { isExhausted } = router;
    const isHopeless = isExhausted || round === 3 || omitted.length > 5;
    if (omitted.length === 0 || isHopeless) return { ways, omitted, isExhausted };
    order = [...omitted, ...ways.keys()];
  }
}
