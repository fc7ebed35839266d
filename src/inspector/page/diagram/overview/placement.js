/** Gives each box of a packed machine its rectangle, from the outside inwards. @module */
import { anneal, cellsOf } from './annealing.js';
import { lineageOf, PITCH, shownIn, snap } from './graph.js';
import { cellsUsedIn, closedSizeIn, headOf, heightFor } from './packing.js';

/** @import { Link } from './annealing.js' */
/** @import { Arrow, Box, Rectangle } from './graph.js' */
/** @import { Item, Packing, Shape, Size } from './packing.js' */

/** How many moves the annealing tries. */
const moves = { perBox: 1_200, inAll: 60_000 };
/** Where the frame has room, a cell grows by up to this factor. */
const STRETCH = 1.6;

/** @param {Box} root
 *  @param {readonly Arrow[]} arrows
 *  @param {Packing} packing
 *  @returns {Map<Box, Rectangle>} each box before those inside it */
export function place(root, arrows, packing) {
  const { frame, gap } = packing;
  const shape = packing.best(root);
  const whole = {
    x: PITCH,
    y: PITCH,
    width: Math.max(frame.width, shape.width),
    height: Math.max(frame.height, shape.height),
  };
  const places = new Map([[root, whole]]);
  const movesPerBox = Math.min(moves.perBox, moves.inAll / shownIn(root).length);
  fill(root, shape, whole);
  return places;

  /** @type {(box: Box, shape: Shape, outer: Rectangle) => void} */
  function fill(box, shape, outer) {
    const head = headOf(box);
    const room = {
      x: outer.x + PITCH,
      y: outer.y + PITCH + head,
      width: outer.width - 2 * PITCH,
      height: outer.height - 2 * PITCH - head,
    };
    const grid = gridOf(box, shape, room);
    const items = itemsOf(box, shape, grid);
    // On the fine grid of open boxes alone, hardly any move is possible.
    if (items.length > shape.open.length) anneal(items, linksOf(items, grid, room), grid, movesPerBox * items.length);
    const [columns, rows] = [compact(items, 'x', 'width'), compact(items, 'y', 'height')];
    if (box === root) {
      room.width = Math.min(room.width, snap(Math.max(STRETCH * columns * shape.cell.width, box.title.width + 24)));
      room.height = Math.min(room.height, snap(STRETCH * rows * shape.cell.height));
      Object.assign(outer, { width: room.width + 2 * PITCH, height: room.height + 2 * PITCH + head });
    }
    const closedWidth = closedSizeIn(box).width;
    const cell = { width: room.width / columns, height: room.height / rows };
    // A higher box has room for more arrows at its sides.
    const leastHeight = cell.height >= 36 + gap ? 36 : 0;
    for (const item of items) {
      const closed = { width: closedWidth, height: Math.max(leastHeight, heightFor(item.box.name)) };
      /** @type {(at: 'x' | 'y', extent: keyof Size) => [number, number]} */
      const span = (at, extent) => {
        const [start, length] = [room[at] + item[at] * cell[extent], item[extent] * cell[extent]];
        const spare = Math.min(3 * PITCH, cell[extent] - shape.cell[extent]);
        const margin = (item.shape ? gap + spare : length - closed[extent]) / 2;
        return [snap(start + margin), snap(start + length - margin) - snap(start + margin)];
      };
      const [[x, width], [y, height]] = [span('x', 'width'), span('y', 'height')];
      places.set(item.box, { x, y, width, height });
    }
    for (const item of items) if (item.shape) fill(item.box, item.shape, places.get(item.box) ?? outer);
  }

  /** The arrows of one level. One that leaves the level draws its item towards the other end.
   *  @type {(items: Item[], grid: Grid, room: Rectangle) => Link[]} */
  function linksOf(items, { columns, rows }, room) {
    const holders = new Map(items.flatMap((item) => shownIn(item.box).map((box) => [box, item])));
    const outside = (/** @type {Box} */ box) => {
      const { x, y, width, height } =
        lineageOf(box)
          .map((each) => places.get(each))
          .find(Boolean) ?? room;
      const [across, down] = [columns / room.width, rows / room.height];
      return { x: (x - room.x) * across, y: (y - room.y) * down, width: width * across, height: height * down };
    };
    const own = arrows.filter(({ source, target }) => holders.get(source) !== holders.get(target));
    // Arrows to one state share their way, so each of many counts less.
    const links = [...Map.groupBy(own, ({ target }) => target).values()].flatMap((group) =>
      group.map(({ source, target }) => ({
        from: holders.get(source) ?? outside(source),
        to: holders.get(target) ?? outside(target),
        weight: Math.min(1, (3 / group.length) ** 3) * (holders.has(source) && holders.has(target) ? 1 : 0.5),
      })),
    );
    const corner = { x: -1, y: -1, width: 1, height: 1 };
    return [...links, ...items.map((to) => ({ from: corner, to, weight: to.box.state?.isInitial ? 1.5 : 0.004 }))];
  }
}

/** @typedef {{ columns: number, rows: number }} Grid */

/** The grid of a shape, with spare columns and rows as far as they leave wide gaps.
 *  @type {(box: Box, shape: Shape, room: Size) => Grid} */
function gridOf(box, { columns, rows, cell, open }, room) {
  while (columns * rows < 2 * cellsUsedIn(box, open) + 8) {
    const [across, down] = [room.width / (columns + 1) - cell.width, room.height / (rows + 1) - cell.height];
    if (Math.max(across, down) < 3 * PITCH) break;
    if (across > down) columns += 1;
    else rows += 1;
  }
  return { columns, rows };
}

/** The first places: the closed boxes fill the free cells in rows of alternating direction, which suits a chain.
 *  @type {(box: Box, shape: Shape, grid: Grid) => Item[]} */
function itemsOf({ children }, { open }, { columns, rows }) {
  const taken = new Set(open.flatMap((item) => cellsOf(item, columns)));
  const free = Array.from({ length: columns * rows }, (_, index) => {
    const [x, y] = [index % columns, Math.floor(index / columns)];
    return { x: y % 2 === 0 ? x : columns - 1 - x, y };
  }).filter(({ x, y }) => !taken.has(y * columns + x));
  return children.map((box) => ({
    box,
    x: 0,
    y: 0,
    width: 1,
    height: 1,
    ...(open.find((item) => item.box === box) ?? free.shift()),
  }));
}

/** Takes out the empty columns or rows, and gives the number of the others.
 *  @type {(items: Item[], at: 'x' | 'y', extent: keyof Size) => number} */
function compact(items, at, extent) {
  const all = items.flatMap((item) => Array.from({ length: item[extent] }, (_, index) => item[at] + index));
  const used = [...new Set(all)].sort((a, b) => a - b);
  for (const item of items) item[at] = used.indexOf(item[at]);
  return Math.max(1, used.length);
}
