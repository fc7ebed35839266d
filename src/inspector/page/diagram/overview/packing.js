/** The sizes in which a box can hold the boxes inside it. These stand on a grid: a closed box takes one cell, and an
 *  open one several. Not here: which box gets which cell (placement.js). @module */
import { lineageOf, PITCH } from './graph.js';

/** @import { Box, Rectangle } from './graph.js' */

/** @typedef {{ width: number, height: number }} Size */
/** A box with its place and size in cells. @typedef {Rectangle & { box: Box, shape?: Shape }} Item */
/** One way to pack a box: its size and that of a cell in pixels, its grid, and the open boxes on that.
 *  @typedef {Size & { cell: Size, columns: number, rows: number, open: Item[] }} Shape */

/** The size of a cell on a level that has only open boxes. */
const FINE_CELL = 24;

/** Rounds up so that the middle of a box lies on the grid too. @param {number} pixels */
export const even = (pixels) => Math.ceil(pixels / (2 * PITCH)) * 2 * PITCH;

/** The height of a closed box with a name. @param {Size} name */
export const heightFor = ({ height }) => even(height + 7);

/** The size that suffices for each of the closed boxes inside a box. @param {Box} box */
export function closedSizeIn({ children }) {
  const names = children.filter(({ isOpen }) => !isOpen).map(({ name }) => name);
  return {
    width: even(Math.max(48, ...names.map(({ width }) => width + 10))),
    height: Math.max(0, ...names.map(heightFor)),
  };
}

/** The room that an open box needs for its title. @param {Box} box */
export const headOf = ({ state, title }) => (state === undefined ? 0 : Math.ceil((title.height + 5) / PITCH) * PITCH);

export class Packing {
  /** @type {Map<Box, Shape[]>} */
  #shapes = new Map();

  /** @param {Size} frame
   *  @param {number} gap the least distance between two boxes */
  constructor(frame, gap) {
    this.frame = frame;
    this.gap = gap;
  }

  /** @param {Box} box
   *  @param {boolean} isOpen */
  setOpen(box, isOpen) {
    box.isOpen = isOpen;
    for (const each of lineageOf(box)) this.#shapes.delete(each);
  }

  /** How many times a shape could be enlarged within the frame; below 1 it does not fit. @param {Size} shape */
  slackOf = ({ width, height }) => Math.min(this.frame.width / width, this.frame.height / height);

  /** The shape that fits the frame best. One that doesn't fit is too high rather than too wide. @param {Box} root */
  best(root) {
    return this.#shapesOf(root).reduce((best, each) =>
      each.width <= this.frame.width && this.slackOf(each) > this.slackOf(best) ? each : best,
    );
  }

  /** From the narrowest to the lowest, without any that another beats in both respects.
   *  @param {Box} box
   *  @returns {Shape[]} */
  #shapesOf(box) {
    const known = this.#shapes.get(box);
    if (known !== undefined) return known;
    const { gap } = this;
    const open = box.children.filter(({ isOpen }) => isOpen);
    const closed = closedSizeIn(box);
    const hasClosed = open.length < box.children.length;
    const least = hasClosed
      ? { width: closed.width + gap, height: closed.height + gap }
      : { width: FINE_CELL, height: FINE_CELL };
    const narrowest = Math.max(least.width, ...open.map((each) => (this.#shapesOf(each)[0]?.width ?? 0) + gap));
    const all = [];
    const step = open.length === 0 ? least.width : 2 * PITCH;
    for (let width = narrowest; width <= Math.max(narrowest, this.frame.width); width += step) {
      // An open box may take the whole width, leave a column free, or share the width with others.
      const limits = [width, width - least.width, ...open.slice(0, 5).map((_, index) => width / (index + 2))];
      all.push(...limits.map((limit) => this.#pack(box, open, least, width, limit)));
    }
    /** @type {Shape[]} */
    const shapes = [];
    for (const shape of all.sort((a, b) => a.width - b.width || a.height - b.height))
      if (shape.height < (shapes.at(-1)?.height ?? Infinity)) shapes.push(shape);
    this.#shapes.set(box, shapes);
    return shapes;
  }

  /** Puts each open box as high as it can go, and adds rows until the closed ones have cells too.
   *  @param {Box} box
   *  @param {Box[]} inner its open boxes
   *  @param {Size} least the smallest cell
   *  @param {number} width of the grid
   *  @param {number} limit the width that an open box should keep to
   *  @returns {Shape} */
  #pack(box, inner, least, width, limit) {
    const columns = Math.floor(width / least.width);
    const cell = { width: width / columns, height: least.height };
    const skyline = Array(columns).fill(0);
    const open = inner.map((child) => {
      const shape = this.#shapesOf(child).reduce((best, each) => (each.width + this.gap <= limit ? each : best));
      const across = Math.ceil(((shape.width + this.gap) * columns) / width);
      const item = {
        box: child,
        shape,
        x: 0,
        y: Infinity,
        width: across,
        height: Math.ceil((shape.height + this.gap) / cell.height),
      };
      for (let x = 0; x + across <= columns; x += 1) {
        if (x > 0 && skyline[x] >= skyline[x - 1]) continue;
        const y = Math.max(...skyline.slice(x, x + across));
        if (y < item.y) Object.assign(item, { x, y });
      }
      skyline.fill(item.y + item.height, item.x, item.x + across);
      return item;
    });
    const rows = Math.max(1, ...skyline, Math.ceil(cellsUsedIn(box, open) / columns));
    return {
      cell,
      columns,
      rows,
      open,
      width: Math.max(width + 2 * PITCH, box.state === undefined ? 0 : even(box.title.width + 36)),
      height: rows * cell.height + 2 * PITCH + headOf(box),
    };
  }
}

/** @type {(box: Box, open: readonly Item[]) => number} */
export const cellsUsedIn = (box, open) =>
  open.reduce((sum, { width, height }) => sum + width * height - 1, box.children.length);
