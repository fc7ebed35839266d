/** Moves boxes on a grid so that those with arrows between them become neighbours, by simulated annealing. The random
 *  numbers have a fixed seed, so a machine always looks the same. A layered layout such as ELK's would fit the page's
 *  frame only by shrinking the text. @module */

/** @import { Rectangle } from './graph.js' */

/** What draws two items together. An end that is no item stays where it is.
 *  @typedef {{ from: Rectangle, to: Rectangle, weight: number }} Link */

/** In cells of distance: for an arrow that must bend, and for one that runs up or to the left. */
const penalties = { bend: 0.8, backwards: 0.25 };

/** Gives a source of numbers from 0 to 1. @param {number} seed */
export const seededRandom = (seed) => () => (seed = (Math.imul(seed, 1_664_525) + 1_013_904_223) >>> 0) / 2 ** 32;

/** @param {Link} link */
function costOf({ from, to, weight }) {
  const across = Math.max(0, to.x - from.x - from.width + 1, from.x - to.x - to.width + 1);
  const down = Math.max(0, to.y - from.y - from.height + 1, from.y - to.y - to.height + 1);
  const isBackwards = down > 0 ? to.y < from.y : to.x < from.x;
  return weight * (across + down + (across + down > 1 ? penalties.bend : 0) + (isBackwards ? penalties.backwards : 0));
}

/** @param {readonly Link[]} links */
function sumOf(links) {
  let sum = 0;
  for (const link of links) sum += costOf(link);
  return sum;
}

/** The indices of the cells that a rectangle covers.
 *  @param {Rectangle} rectangle
 *  @param {number} columns */
export function cellsOf({ x, y, width, height }, columns) {
  const cells = [];
  for (let row = y; row < y + height; row += 1)
    for (let column = x; column < x + width; column += 1) cells.push(row * columns + column);
  return cells;
}

/** Changes the places of the items, unless it finds none that are better.
 *  @param {readonly Rectangle[]} items in cells, without overlaps
 *  @param {readonly Link[]} links
 *  @param {{ columns: number, rows: number }} grid
 *  @param {number} moves how many to try */
export function anneal(items, links, { columns, rows }, moves) {
  const linksOf = new Map(items.map((item) => [item, links.filter(({ from, to }) => from === item || to === item)]));
  /** @type {(Rectangle | undefined)[]} */
  const occupants = Array(columns * rows).fill(undefined);
  for (const item of items) for (const cell of cellsOf(item, columns)) occupants[cell] = item;
  const random = seededRandom(1);
  const cellOf = (/** @type {Rectangle} */ { x, y }) => y * columns + x;
  /** Puts items on cells, and gives the change of the cost.
   *  @type {(moved: readonly Rectangle[], cells: readonly number[]) => number} */
  const put = (moved, cells) =>
    moved.reduce((change, item, index) => {
      const own = linksOf.get(item) ?? [];
      const before = sumOf(own);
      item.x = (cells[index] ?? 0) % columns;
      item.y = Math.floor((cells[index] ?? 0) / columns);
      return change + sumOf(own) - before;
    }, 0);

  let cost = 0;
  let best = { cost, cells: items.map(cellOf) };
  for (let move = 0; move < moves; move += 1) {
    const item = /** @type {Rectangle} */ (items[Math.floor(random() * items.length)]);
    const { width, height } = item;
    const place = {
      x: Math.floor(random() * (columns - width + 1)),
      y: Math.floor(random() * (rows - height + 1)),
      width,
      height,
    };
    const moved = displacedBy(item, cellsOf(place, columns), occupants);
    if (moved === undefined) continue;
    const [left, taken] = [cellsOf(item, columns), cellsOf(place, columns)];
    const before = moved.map(cellOf);
    const change = put(moved, [cellOf(place), ...left.filter((cell) => !taken.includes(cell))]);
    const temperature = 1.2 * 0.05 ** (move / moves);
    if (random() > Math.exp(-change / temperature)) {
      put(moved, before);
      continue;
    }
    for (const cell of left) occupants[cell] = undefined;
    for (const each of moved) for (const cell of cellsOf(each, columns)) occupants[cell] = each;
    cost += change;
    if (cost < best.cost - 1e-6) best = { cost, cells: items.map(cellOf) };
  }
  put(items, best.cells);
}

/** An item, and those that must make way for it. Undefined if one of them takes more than a cell.
 *  @param {Rectangle} item
 *  @param {readonly number[]} cells
 *  @param {readonly (Rectangle | undefined)[]} occupants */
function displacedBy(item, cells, occupants) {
  const moved = [item];
  for (const cell of cells) {
    const other = occupants[cell];
    if (other === undefined || other === item) continue;
    if (other.width * other.height > 1) return undefined;
    moved.push(other);
  }
  return moved;
}
