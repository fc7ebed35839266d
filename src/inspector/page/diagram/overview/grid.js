/** Places the states of Waystate's machines in their given rows and columns (machine-formats/diagram/places.ts).
 *  Not here: a user's machine, whose arrangement is computed (placement.js). @module */
import { lineageOf, PITCH, snap } from './graph.js';
import { closedSizeIn, even, headOf, heightFor } from './packing.js';

/** @import { Box, Rectangle } from './graph.js' */
/** @import { Size } from './packing.js' */

/** `gap` and `least`, the height of a state, are in pixels. `isStacked`: for a narrow frame, all states stand in one
 *  column, in reading order. @typedef {{ gap: Size, least: number, isStacked: boolean }} Spacing */

const cellOf = (/** @type {Box} */ { state }) => state?.cell ?? { row: 0, column: 0 };

/** @param {{ readonly states: readonly { readonly cell?: unknown }[] }} sheet */
export const hasGrid = ({ states }) => states[0]?.cell !== undefined;

/** The size of an open box, and the rectangles inside it from its corner.
 *  @type {(box: Box, spacing: Spacing) => Size & { inside: [Box, Rectangle][] }} */
function gridOf(box, spacing) {
  const { gap, least, isStacked } = spacing;
  const closed = closedSizeIn(box).width;
  const items = box.children
    .map((child) => {
      const size = { width: closed, height: Math.max(least, heightFor(child.name)), inside: [] };
      return { child, ...cellOf(child), ...(child.isOpen ? gridOf(child, spacing) : size) };
    })
    .sort((a, b) => a.row - b.row || a.column - b.column);
  // "Any state" stands beside the final states, which stay last in a stack.
  if (isStacked) items.sort((a, b) => Number(a.child.state?.isFinal) - Number(b.child.state?.isFinal));
  const rows = isStacked
    ? items.map((item) => [{ ...item, column: 0 }])
    : [...Map.groupBy(items, ({ row }) => row).values()];
  // An open state that is alone in its row spans the columns.
  const inColumns = rows.filter((row) => row.length > 1 || !row[0]?.child.isOpen).flat();
  const widths = Array.from({ length: Math.max(0, ...inColumns.map(({ column }) => column + 1)) }, (_, index) =>
    Math.max(0, ...inColumns.flatMap(({ column, width }) => (column === index ? width + gap.width : []))),
  );
  const leftOf = (/** @type {number} */ column) => widths.slice(0, column).reduce((sum, each) => sum + each, 0);
  const title = box.state ? even(box.title.width + 24) : 0;
  const whole = Math.max(title, leftOf(Infinity), ...items.map(({ width }) => width + gap.width));
  /** @type {[Box, Rectangle][]} */
  const inside = [];
  let top = PITCH + headOf(box);
  for (const row of rows) {
    const rowHeight = Math.max(...row.map(({ height }) => height)) + gap.height;
    for (const item of row) {
      const { child, column, width, height } = item;
      const shift = inColumns.includes(item) ? leftOf(column) + leftOf(column + 1) - leftOf(Infinity) : 0;
      const [x, y] = [PITCH + snap((whole + shift - width) / 2), top + snap((rowHeight - height) / 2)];
      inside.push([child, { x, y, width, height }], ...moved(item.inside, x, y));
    }
    top += rowHeight;
  }
  return { width: whole + 2 * PITCH, height: top + PITCH, inside };
}

/** @type {(places: readonly [Box, Rectangle][], x: number, y: number) => [Box, Rectangle][]} */
const moved = (places, x, y) => places.map(([box, place]) => [box, { ...place, x: place.x + x, y: place.y + y }]);

/** @type {(root: Box, spacing: Spacing) => Map<Box, Rectangle>} each box before those inside it */
export function placeOnGrid(root, spacing) {
  const { inside, ...size } = gridOf(root, spacing);
  return new Map(moved([[root, { x: 0, y: 0, ...size }], ...inside], PITCH, PITCH));
}

/** Where one closed state stands from another, on each axis: -1 before it, 1 behind it, 0 in line with it, and
 *  undefined where the grid leaves it open.
 *  @type {(box: Box, other: Box) => { across: number | undefined, down: number | undefined }} */
export function bearingOf(box, other) {
  /** @type {(from: Box, to: Box) => Box} */
  const siblingOf = (from, to) => lineageOf(from).findLast((each) => !lineageOf(to).includes(each)) ?? from;
  const [a, b] = [cellOf(siblingOf(box, other)), cellOf(siblingOf(other, box))];
  const [across, down] = [Math.sign(a.column - b.column), Math.sign(a.row - b.row)];
  if (box.parent === other.parent) return { across, down };
  return down === 0 ? { across, down: undefined } : { across: undefined, down };
}
