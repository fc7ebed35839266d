/** Where the states and arrows of a compact diagram lie; numbers only. The states have fixed places, so that they stay
 *  where a reader has learnt them. The arrows come from the machine's definition. @module */

/** @import { MachineSheet } from '../../data/sheets.ts' */
/** @typedef {{ readonly x: number, readonly y: number }} Point */
/** The centre and size of a state, and the lines of its name.
 *  @typedef {Point & { readonly width: number, readonly height: number, readonly lines: readonly string[] }} Box */
/** All transitions from some states to another.
 *  @typedef {{ readonly sources: readonly string[], readonly target: string, readonly path: string,
 *    readonly middle: Point }} Edge */

/** By machine and state: from left to right and from top to bottom, each from 0 to 1.
 *  @type {Readonly<Record<string, Readonly<Record<string, readonly [number, number]>>>>} */
export const places = {
  session: { connected: [0, 0], resumable: [1, 0], detached: [0.66, 0.71], returning: [1, 1], ended: [0, 1] },
  presence: {
    connected: [0.07, 0],
    available: [0.07, 0.33],
    availableNegative: [0.07, 0.68],
    hidden: [0.93, 0],
    invisible: [0.93, 0.33],
    invisibleNegative: [0.93, 0.68],
    ended: [0.5, 1],
  },
  route: { open: [0.4, 0], draining: [0, 0.5], detached: [1, 0.3], retired: [1, 0.7], closed: [0.4, 1] },
};

/** In pixels. Below the width `column` the states stand in one column. */
export const sizes = { height: 250, column: 205, box: 76, line: 12, padding: 11, margin: 8, top: 22, bottom: 14 };

/** Lays a machine out.
 *  @param {MachineSheet} sheet
 *  @param {number} width in pixels
 *  @returns {{ boxes: ReadonlyMap<string, Box>, edges: readonly Edge[], groupHeight: number | undefined }}
 *  `groupHeight`: of a border around the states that have one arrow in common */
export function layoutOf({ name, states, transitions }, width) {
  // A state that was just added to a machine has no place, and would lie on another.
  const isColumn = width < sizes.column || states.some(({ path }) => places[name]?.[path] === undefined);
  const boxes = new Map(
    states.map(({ path }, index) => {
      const [across, down] = (isColumn ? undefined : places[name]?.[path]) ?? [0.5, index / (states.length - 1)];
      const lines = path.split(/(?=[A-Z])/);
      const x = sizes.margin + sizes.box / 2 + across * (width - sizes.box - 2 * sizes.margin);
      const y = sizes.top + down * (sizes.height - sizes.top - sizes.bottom);
      const padding = isColumn && lines.length > 1 ? 4 : sizes.padding;
      return [path, { x, y, width: sizes.box, height: lines.length * sizes.line + padding, lines }];
    }),
  );
  const edges = [...boxes].flatMap(([source, from]) =>
    [...boxes]
      .filter(
        ([target]) => target !== source && transitions.some((each) => each.source === source && each.target === target),
      )
      .map(([target, to]) => {
        const path = pathBetween(from, to, boxes, width);
        return { sources: [source], target, path, middle: middleOf(from, to, boxes) };
      }),
  );
  // Every state of presence leads to its end, and six arrows would cross all others.
  const end = name === 'presence' && !isColumn ? boxes.get('ended') : undefined;
  if (end === undefined) return { boxes, edges, groupHeight: undefined };
  const tip = { x: end.x, y: end.y - end.height / 2 - 2 };
  const start = { x: end.x, y: tip.y - 24 };
  const sources = edges.filter(({ target }) => target === 'ended').flatMap((edge) => edge.sources);
  const merged = { sources, target: 'ended', path: line(start, tip), middle: { x: start.x, y: start.y - 1 } };
  return { boxes, edges: [...edges.filter(({ target }) => target !== 'ended'), merged], groupHeight: start.y };
}

/** An arrow as the data of an SVG path: straight, or around the states that stand between its ends.
 *  @param {Box} from
 *  @param {Box} to
 *  @param {ReadonlyMap<string, Box>} boxes
 *  @param {number} width */
export function pathBetween(from, to, boxes, width) {
  const between = [...boxes.values()].filter(({ x, y }) => x === from.x && x === to.x && (y - from.y) * (y - to.y) < 0);
  if (between.length === 0) return line(borderOf(from, to), borderOf(to, from));
  const side = Math.sign(from.x === width / 2 || width < sizes.column ? to.y - from.y : from.x - width / 2);
  const x = from.x + side * (from.width / 2 + 1);
  const room = (side > 0 ? width - x : x) - 3;
  const outer = x + side * Math.min(room, 9 + 5 * between.length);
  const down = Math.sign(to.y - from.y) * 8;
  const corners = `Q${outer} ${from.y} ${outer} ${from.y + down}V${to.y - down}Q${outer} ${to.y} ${x} ${to.y}`;
  return `M${x} ${from.y}${corners}${head({ x: outer, y: to.y }, { x, y: to.y })}`;
}

/** Where the event of an arrow stands: as near to its middle as the states allow.
 *  @param {Box} from
 *  @param {Box} to
 *  @param {ReadonlyMap<string, Box>} boxes
 *  @returns {Point} */
export function middleOf(from, to, boxes) {
  const along = (/** @type {number} */ share) => ({
    x: from.x + (to.x - from.x) * share,
    y: from.y + (to.y - from.y) * share,
  });
  const isFree = (/** @type {Point} */ { x, y }) =>
    [...boxes.values()].every((box) => Math.abs(box.y - y) > (box.height + 16) / 2 || Math.abs(box.x - x) > 100);
  // Between two states of one row the name has room only below them.
  return [0.5, 0.6, 0.4, 0.7, 0.3, 0.8].map(along).find(isFree) ?? { x: along(0.5).x, y: along(0.5).y + 26 };
}

/** The centre and size of the name of an event, which stays within the diagram.
 *  @param {Point} middle
 *  @param {string} name
 *  @param {number} width of the diagram */
export function labelPlace({ x, y }, name, width) {
  const half = Math.min(width, name.length * 6.7 + 8) / 2;
  return { x: Math.max(half, Math.min(width - half, x)), y, width: 2 * half, height: 16 };
}

/** Where the line from a box's centre to a point leaves the box.
 *  @param {Box} box
 *  @param {Point} towards */
function borderOf({ x, y, width, height }, towards) {
  const [dx, dy] = [towards.x - x, towards.y - y];
  const share = Math.min((width / 2 + 2) / Math.abs(dx), (height / 2 + 2) / Math.abs(dy));
  return { x: x + dx * share, y: y + dy * share };
}

/** @type {(from: Point, to: Point) => string} */
const line = (from, to) => `M${from.x} ${from.y}L${to.x} ${to.y}${head(from, to)}`;

/** @param {Point} from
 *  @param {Point} tip */
function head(from, tip) {
  const angle = Math.atan2(from.y - tip.y, from.x - tip.x);
  const [left, right] = [angle - 0.5, angle + 0.5].map((a) => `${tip.x + 6 * Math.cos(a)} ${tip.y + 6 * Math.sin(a)}`);
  return `M${left}L${tip.x} ${tip.y}L${right}`;
}
