/** Lays out an overview whose arrows name their events. A label is placed like a state, and its arrows run through it.
 *  Not here: the overview without labels, which holds many more states (layout.js). @module */
import { arrange, connect, disorderOf, overlapOf } from './arrangement.js';
import { allIn, arrowsOf, lineageOf, PITCH, shownIn, snap, treeOf } from './graph.js';
import { bearingOf, hasGrid, placeOnGrid } from './grid.js';
import { labelsOf, rowsOf, sizeOfRows } from './labels.js';
import { roomIn, routeAll } from './layout.js';
import { even, headOf, Packing } from './packing.js';
import { place } from './placement.js';

/** @import { MachineSheet } from '../../../data/sheets.ts' */
/** @import { Piece } from './arrangement.js' */
/** @import { Arrow, Box, Measure, Rectangle } from './graph.js' */
/** @import { Label, Row } from './labels.js' */
/** @import { Overview } from './layout.js' */
/** @import { Size } from './packing.js' */
/** @import { Point } from './routing.js' */

/** `way` leads from the label to the target. @typedef {Label & { place: Rectangle, way: Point[] }} PlacedLabel */
/** `ways` end at the labels. `lists` name the events that stay in a state.
 *  @typedef {Overview & { labels: PlacedLabel[], lists: Map<Box, Row[]> }} LabelledOverview */
/** @typedef {ReturnType<typeof contentOf>} Content */

/** What is shown beside the events of the arrows, as far as there is room. */
const levels = [
  { hasGuards: true, hasLists: true },
  { hasGuards: true, hasLists: false },
  { hasGuards: false, hasLists: false },
];
/** Between two pieces and around all, in pixels. */
const [GAP, MARGIN] = [30, 18];
/** The share of the room that the pieces may take with their gaps. The rest is for the arrows. */
const DENSITY = 0.6;
/** A machine that needs less than this share of the room gets wider gaps. */
const ROOMY = 0.7;
/** More states and labels would block the page for seconds. */
const MOST_PIECES = 64;
const ROUNDS = 1_500;
/** A small machine is laid out several times, within the work for so many pieces, and the best result is shown. */
const PIECES_IN_ALL = 42;
const MOST_ATTEMPTS = 5;
const NAME_WIDTH = 160;
const spacing = { gap: { width: 48, height: 48 }, least: 0, isStacked: false };

/** @param {Pick<MachineSheet, 'name' | 'states' | 'transitions'>} sheet
 *  @param {Size & { mostHeight: number }} frame in pixels; the overview grows beyond `height` only if it must
 *  @param {Measure} measure
 *  @param {ReadonlyMap<string, boolean>} [choices] whether a state is open, for those that the user has decided
 *  @returns {LabelledOverview | undefined} undefined if the labels have no room */
export function layOutLabelled(sheet, frame, measure, choices = new Map()) {
  const root = treeOf(sheet, measure, NAME_WIDTH);
  for (const box of allIn(root)) box.isOpen &&= choices.get(box.id) ?? true;
  if (!root.isOpen || shownIn(root).length > MOST_PIECES) return undefined;
  const inner = (/** @type {number} */ pixels) => roomIn(pixels) + 2 * PITCH - 2 * MARGIN;
  const [width, height, mostHeight] = [inner(frame.width), inner(frame.height), inner(frame.mostHeight)];
  const contents = levels.map((level) => contentOf(root, arrowsOf(root, sheet.transitions), measure, level));
  const fitting = (/** @type {number} */ most) => contents.filter(({ area }) => area <= width * most);
  // Guards tell the arrows of one event apart, so an overview that must grow anyway keeps them.
  const content = fitting(height)[0] ?? fitting(mostHeight).find(({ lists }) => lists.size === 0);
  if (content === undefined) return undefined;
  const sizes = [...content.sizes.values()];
  if (sizes.length > MOST_PIECES || sizes.some((size) => size.width > width)) return undefined;

  const room = { width, height: Math.max(height, even(content.area / width)) };
  const gap = content.area < ROOMY * width * height ? GAP + 2 * PITCH : GAP;
  /** @type {LabelledOverview | undefined} */
  let best;
  for (let seed = 1; seed <= MOST_ATTEMPTS && (!best || seed * sizes.length <= PIECES_IN_ALL); seed += 1) {
    const pieces = piecesOf(content, room, hasGrid(sheet));
    const all = [...pieces.values()];
    if (!best) loosenRows(all, seed);
    arrange(all, room, { gap, rounds: ROUNDS, seed });
    const isApart = all.every((a) => all.every((b) => a === b || overlapOf(a, b, 2 * PITCH) === 0));
    const next = isApart && all.every((piece) => disorderOf(piece, PITCH) === 0) ? routed(content, pieces) : undefined;
    if (next && (!best || inkOf(next) < inkOf(best))) best = next;
    if (!best && seed > 2 && room.height === mostHeight) break;
    if (!best && (seed > 1 || room.height > height)) room.height = Math.min(mostHeight, even(1.25 * room.height));
  }
  return best;
}

/** What is to be placed, with the sizes of the closed states and the labels, and the area that they need.
 *  @param {Box} root
 *  @param {readonly Arrow[]} all
 *  @param {Measure} measure
 *  @param {(typeof levels)[number]} level */
function contentOf(root, all, measure, { hasGuards, hasLists }) {
  const stays = all.filter(({ source, target }) => source === target);
  const arrows = all.filter(({ source, target }) => source !== target);
  const listed = stays.filter(({ source }) => hasLists && !source.isOpen);
  const lists = new Map(listed.map(({ source, transitions }) => [source, rowsOf(transitions, false)]));
  const labels = labelsOf(arrows, hasGuards);
  /** @type {Map<Box | Label, Size>} */
  const sizes = new Map();
  for (const box of shownIn(root).filter(({ isOpen }) => !isOpen)) {
    const { width, height } = sizeOfRows(lists.get(box) ?? [], measure);
    sizes.set(box, {
      width: even(Math.max(48, box.name.width, width) + 16),
      height: even(box.name.height + height + 14),
    });
  }
  for (const label of labels) {
    const { width, height } = sizeOfRows(label.rows, measure);
    sizes.set(label, { width: even(width + 4), height: even(height + 2) });
  }
  const area = [...sizes.values()].reduce((sum, { width, height }) => sum + (width + GAP) * (height + GAP), 0);
  return { root, arrows, stays, lists, labels, sizes, area: area / DENSITY };
}

/** The pieces at their first places: the states as without labels, spread over the room, and each label at its target.
 *  @type {(content: Content, room: Size, isOnGrid: boolean) => Map<Box | Label, Piece>} */
function piecesOf({ root, arrows, labels, sizes }, room, isOnGrid) {
  const places = isOnGrid ? placeOnGrid(root, spacing) : place(root, arrows, new Packing(room, 4 * PITCH));
  const whole = /** @type {Rectangle} */ (places.get(root));
  /** @type {Map<Box | Label, Piece>} */
  const pieces = new Map();
  /** @type {(pixels: number, extent: keyof Size) => number} */
  const spread = (pixels, extent) => snap((pixels * room[extent]) / whole[extent]);
  const piecesFor = (/** @type {Box[]} */ boxes) => boxes.flatMap((box) => pieces.get(box) ?? []);
  /** @type {(part: Box | Label, at: Box, within: Box[], mayBeWithin: Box[]) => Piece} */
  const add = (part, at, within, mayBeWithin) => {
    const [{ x, y, width, height }, size] = [places.get(at) ?? whole, sizes.get(part)];
    const piece = {
      x: spread(x - whole.x + width / 2, 'width'),
      y: spread(y - whole.y + height / 2, 'height'),
      halfWidth: size ? size.width / 2 : spread(width / 2, 'width'),
      halfHeight: size ? size.height / 2 : spread(height / 2, 'height'),
      head: size ? 0 : headOf(at),
      leastHalfWidth: size ? 0 : even(at.title.width + 36) / 2,
      isFirst: part === at && !at.isOpen && lineageOf(at).every((box) => box === root || box.state?.isInitial),
      within: piecesFor(within),
      mayBeWithin: piecesFor(mayBeWithin),
      lines: [],
      bearings: [],
    };
    pieces.set(part, piece);
    return piece;
  };
  for (const box of shownIn(root)) if (box.state) add(box, box, lineageOf(box.parent), lineageOf(box.parent));
  if (isOnGrid) addBearings(root, pieces);
  for (const label of labels) {
    const [sources, target] = [label.arrows.map(({ source }) => source), targetOf(label)];
    const ends = [...sources, target];
    const within = lineageOf(target).filter((box) => ends.every((end) => lineageOf(end).includes(box)));
    const passed = ends.flatMap(lineageOf).filter((box) => !lineageOf(box).some((each) => ends.includes(each)));
    const piece = add(label, target, within, [...new Set([...within, ...passed])]);
    // The arrows into one label share their way, so each of many counts less.
    for (const source of piecesFor(sources)) connect(source, piece, sources.length ** -0.5);
    for (const end of piecesFor([target])) connect(piece, end, 1);
  }
  return pieces;
}

/** @type {(root: Box, pieces: ReadonlyMap<Box | Label, Piece>) => void} */
function addBearings(root, pieces) {
  const closed = shownIn(root).filter(({ isOpen }) => !isOpen);
  for (const box of closed) {
    for (const each of closed.filter((other) => other !== box))
      pieces.get(box)?.bearings.push({ other: /** @type {Piece} */ (pieces.get(each)), ...bearingOf(box, each) });
  }
}

/** After two attempts have failed, the states of a row may stand at different heights, as a narrow room needs.
 *  @type {(pieces: readonly Piece[], attempt: number) => void} */
function loosenRows(pieces, attempt) {
  if (attempt > 2) for (const bearing of pieces.flatMap(({ bearings }) => bearings)) bearing.down ||= undefined;
}

const targetOf = (/** @type {Label} */ { arrows }) => /** @type {Arrow} */ (arrows[0]).target;

/** Cuts the picture to its pieces, and finds the ways. Undefined if one has no room.
 *  @type {(content: Content, pieces: ReadonlyMap<Box | Label, Piece>) => LabelledOverview | undefined} */
function routed({ root, labels, stays, lists }, pieces) {
  const all = [...pieces.values()];
  const left = Math.min(...all.map(({ x, halfWidth }) => x - halfWidth)) - MARGIN;
  const top = Math.min(...all.map(({ y, halfHeight }) => y - halfHeight)) - MARGIN;
  const width = Math.max(...all.map(({ x, halfWidth }) => x + halfWidth)) + MARGIN - left;
  const height = Math.max(...all.map(({ y, halfHeight }) => y + halfHeight)) + MARGIN - top;
  const placeOf = (/** @type {Box | Label} */ part) => {
    const piece = pieces.get(part);
    if (piece === undefined) return { x: PITCH, y: PITCH, width: width - 2 * PITCH, height: height - 2 * PITCH };
    const { x, y, halfWidth, halfHeight } = piece;
    return { x: x - halfWidth - left, y: y - halfHeight - top, width: 2 * halfWidth, height: 2 * halfHeight };
  };
  const places = new Map(shownIn(root).map((box) => [box, placeOf(box)]));
  const obstacles = new Map(places);
  const parts = labels.map((label, index) => {
    const place = placeOf(label);
    const [parent] = [...places].findLast(([, outer]) => contains(outer, place)) ?? [];
    const box = { ...root, id: `(label ${index})`, state: undefined, parent, children: [], isOpen: false };
    obstacles.set(box, place);
    const entries = new Map(label.arrows.map((arrow) => [arrow, { ...arrow, target: box }]));
    return { label, place, entries, exit: { source: box, target: targetOf(label), transitions: [] } };
  });
  const halves = parts.flatMap(({ entries, exit }) => [exit, ...entries.values()]);
  const { ways, omitted } = routeAll(halves, obstacles, { width, height });
  if (omitted.length > 0) return undefined;
  return {
    width,
    height,
    places,
    stays,
    lists,
    omitted,
    ways: new Map(parts.flatMap(({ entries }) => [...entries]).map(([arrow, entry]) => [arrow, ways.get(entry) ?? []])),
    labels: parts.map(({ label, place, exit }) => ({ ...label, place, way: ways.get(exit) ?? [] })),
  };
}

/** @type {(outer: Rectangle, point: Point) => boolean} */
const contains = (outer, { x, y }) =>
  x > outer.x && x < outer.x + outer.width && y > outer.y && y < outer.y + outer.height;

/** The length of all ways, and a gap's length for each corner. @param {LabelledOverview} overview */
function inkOf({ ways, labels }) {
  const stretches = [...ways.values(), ...labels.map(({ way }) => way)].flatMap((way) =>
    way.slice(1).map(({ x, y }, index) => Math.hypot(x - (way[index]?.x ?? x), y - (way[index]?.y ?? y))),
  );
  return stretches.reduce((sum, length) => sum + length + GAP, 0);
}
