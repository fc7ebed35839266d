/** The paths of an arrow in an overview: right angles with round corners, and a head. @module */

/** @typedef {import('./routing.js').Point} Point */

/** @param {readonly Point[]} points at least two, each level with the one before or straight above or below it
 *  @param {number} size of the head, and the radius of the corners, in pixels */
export function wayOf(points, size) {
  /** @type {(from: Point, to: Point) => string} */
  const near = (from, to) => {
    const step = (/** @type {number} */ length) => Math.max(-size, Math.min(size, length / 2));
    return `${from.x + step(to.x - from.x)} ${from.y + step(to.y - from.y)}`;
  };
  const [before, end] = /** @type {[Point, Point]} */ (points.slice(-2));
  const [x, y] = [Math.sign(before.x - end.x) * size, Math.sign(before.y - end.y) * size];
  const parts = points.map((point, index) => {
    const [last, next] = [points[index - 1], points[index + 1]];
    if (last === undefined) return `M${point.x} ${point.y}`;
    return `L${near(point, last)}${next === undefined ? '' : `Q${point.x} ${point.y} ${near(point, next)}`}`;
  });
  return { way: parts.join(''), head: `M${end.x} ${end.y}l${x + y / 2} ${y + x / 2}l${-y} ${-x}Z` };
}
