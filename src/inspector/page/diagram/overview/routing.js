/** Finds ways at right angles between placed boxes, by A* on a grid. Ways cross each other and borders only straight
 *  on. They share a stretch only if they have the same target, so following a line never leads to a wrong state.
 *  @module */
import { lineageOf, PITCH } from './graph.js';
import { headOf } from './packing.js';

/** @import { Arrow, Box, Rectangle } from './graph.js' */
/** @typedef {{ x: number, y: number }} Point */

/** In steps on the grid. `beside` is for each step next to a parallel line. */
const costs = { bend: 7, crossing: 9, beside: 1 };
/** The search ends after so many steps for all arrows together, so that a dense machine can't block the page. */
const MOST_STEPS = 3_000_000;
/** Which lines pass through a point of the grid, as bits. */
const [HORIZONTAL, VERTICAL, BOTH] = [1, 2, 3];
/** Directions are numbered clockwise from the right. @param {number} direction */
const axisOf = (direction) => (direction % 2 === 0 ? HORIZONTAL : VERTICAL);

export class Router {
  #places;
  #columns;
  /** How the index of a point changes with a step in each direction. */
  #offsets;
  #lines;
  /** For each point the number of the innermost box that has it, border included; 0 outside the root. */
  #owners;
  /** @type {Map<Box, number>} */
  #numbers = new Map();
  /** For each target, the rest of the way from each point at which another way may join.
   *  @type {Map<string, Map<number, () => number[]>>} */
  #trunks = new Map();
  /** For each point and direction: the search that has last reached it, at what cost, and from where. */
  #reached;
  #searches = 0;
  #steps = 0;

  /** @param {ReadonlyMap<Box, Rectangle>} places each box before those inside it
   *  @param {{ width: number, height: number }} size of the picture */
  constructor(places, { width, height }) {
    this.#places = places;
    this.#columns = width / PITCH + 1;
    this.#offsets = [1, this.#columns, -1, -this.#columns];
    const points = this.#columns * (height / PITCH + 1);
    this.#lines = new Uint8Array(points);
    this.#owners = new Uint16Array(points);
    const table = () => new Int32Array(4 * points);
    this.#reached = { by: table(), cost: table(), from: table() };
    for (const [box, place] of places) this.#addBox(box, place);
  }

  /** Whether the search has used up its steps. */
  get isExhausted() {
    return this.#steps > MOST_STEPS;
  }

  /** Finds a way, and keeps later ones off it.
   *  @param {Arrow} arrow
   *  @returns {Point[] | undefined} its ends and corners; undefined if there is no room for it */
  route(arrow) {
    const key = `${lineageOf(arrow.source).includes(arrow.target)} ${arrow.target.id}`;
    const trunk = this.#trunks.get(key) ?? new Map();
    this.#trunks.set(key, trunk);
    const own = this.isExhausted ? undefined : this.#search(arrow, trunk);
    if (own === undefined) return undefined;
    /** @type {number[]} */
    const way = [...own, ...(trunk.get(own.at(-1))?.() ?? [])];
    own.forEach((point, index) => {
      for (const other of [way[index - 1], way[index + 1]])
        if (other !== undefined) this.#mark(point, Math.abs(other - point) === 1 ? HORIZONTAL : VERTICAL);
      // A way that joins right beside a box would seem to end there.
      if (index > 1 && index < way.length - 2) trunk.set(point, () => way.slice(index + 1));
    });
    return way
      .filter((point, index) => (way[index - 1] ?? NaN) + (way[index + 1] ?? NaN) !== 2 * point)
      .map((point) => ({ x: (point % this.#columns) * PITCH, y: Math.floor(point / this.#columns) * PITCH }));
  }

  /** @type {(point: number, lines: number) => void} */
  #mark = (point, lines) => void (this.#lines[point] = (this.#lines[point] ?? 0) | lines);

  /** @param {Rectangle} rectangle */
  #pointsIn({ x, y, width, height }) {
    const points = [];
    for (let row = y; row <= y + height; row += PITCH)
      for (let column = x; column <= x + width; column += PITCH) points.push((row * this.#columns + column) / PITCH);
    return points;
  }

  /** The points of a box's sides, in the order of the directions. @param {Box} box */
  #sidesOf(box) {
    const { x, y, width, height } = /** @type {Rectangle} */ (this.#places.get(box));
    const [left, top] = [
      { x, y, width: 0, height },
      { x, y, width, height: 0 },
    ];
    return [{ ...left, x: x + width }, { ...top, y: y + height }, left, top].map((side) => this.#pointsIn(side));
  }

  /** @param {Box} box
   *  @param {Rectangle} place */
  #addBox(box, place) {
    const { x, y, width } = place;
    this.#numbers.set(box, this.#numbers.size + 1);
    for (const point of this.#pointsIn(place)) this.#owners[point] = this.#numbers.size;
    if (box.state === undefined && box.parent === undefined) return;
    this.#sidesOf(box).forEach((side, direction) => side.forEach((point) => this.#mark(point, axisOf(direction + 1))));
    const title = box.isOpen && { x, y, width: box.title.width + 2 * PITCH, height: headOf(box) };
    const dot = box.state?.isInitial && { x: x - PITCH, y: y - PITCH, width: 0, height: 2 * PITCH };
    const button = box.children.length > 0 && { x: x + width - PITCH, y, width: PITCH, height: PITCH };
    for (const part of [title, dot, button])
      if (part) for (const point of this.#pointsIn(part)) this.#mark(point, BOTH);
  }

  /** Where a way may pass the border of a box, as point and direction in one number, each with its cost.
   *  @param {Box} box
   *  @param {boolean} isInwards */
  #portsOf(box, isInwards) {
    /** @type {Map<number, number>} */
    const ports = new Map();
    this.#sidesOf(box).forEach((side, outwards) =>
      side.forEach((point, index) => {
        const offCentre = Math.ceil((box.isOpen ? 0.02 : 1.1) * Math.abs(index - (side.length - 1) / 2));
        if (this.#lines[point] !== BOTH) ports.set(4 * point + (isInwards ? outwards ^ 2 : outwards), offCentre);
      }),
    );
    return ports;
  }

  /** Gives the number of steps from a point to the border of a box. @param {Box} box */
  #distanceTo(box) {
    const { x, y, width, height } = /** @type {Rectangle} */ (this.#places.get(box));
    return (/** @type {number} */ point) => {
      const across = Math.abs((point % this.#columns) * PITCH - x - width / 2) - width / 2;
      const down = Math.abs(Math.floor(point / this.#columns) * PITCH - y - height / 2) - height / 2;
      return (across > 0 && down > 0 ? across + down : Math.abs(Math.max(across, down))) / PITCH;
    };
  }

  /** @param {Arrow} arrow
   *  @param {ReadonlyMap<number, unknown>} trunk
   *  @returns {number[] | undefined} the points up to the target or to the trunk */
  #search({ source, target }, trunk) {
    const [lines, offsets, reached, search] = [this.#lines, this.#offsets, this.#reached, (this.#searches += 1)];
    const [aroundSource, aroundTarget] = [lineageOf(source.parent), lineageOf(target.parent)];
    const common = lineageOf(source).find((box) => lineageOf(target).includes(box));
    const mayEnter = new Uint8Array(this.#numbers.size + 1);
    for (const box of [...aroundSource, ...aroundTarget])
      mayEnter[this.#numbers.get(box) ?? 0] = Number(!lineageOf(common?.parent).includes(box));
    const ends = this.#portsOf(target, common !== target);
    const distance = this.#distanceTo(target);
    /** What is still to be tried, by its estimated cost. A way that is complete is negative. @type {number[][]} */
    const buckets = [];
    let lowest = 0;
    /** @type {(node: number, from: number, cost: number, rest: number, isEnd?: boolean) => void} */
    const reach = (node, from, cost, rest, isEnd) => {
      if (reached.by[node] === search && (reached.cost[node] ?? 0) <= cost) return;
      reached.by[node] = search;
      reached.cost[node] = cost;
      reached.from[node] = from;
      (buckets[Math.max(lowest, cost + rest)] ??= []).push(isEnd ? -node : node);
    };
    for (const [node, cost] of this.#portsOf(source, common === source)) reach(node, 0, cost, distance(node >> 2));

    while (lowest < buckets.length) {
      const node = buckets[lowest]?.pop();
      if (node === undefined) {
        lowest += 1;
        continue;
      }
      if (node < 0) return this.#wayTo(-node);
      this.#steps += 1;
      for (let direction = 0; direction < 4; direction += 1) {
        const isBend = direction !== node % 4;
        if (isBend && (lines[node >> 2] !== 0 || (direction ^ 2) === node % 4)) continue;
        const point = (node >> 2) + (offsets[direction] ?? 0);
        const next = 4 * point + direction;
        const there = lines[point] ?? BOTH;
        const axis = axisOf(direction);
        if (there & axis) continue;
        const side = offsets[direction ^ 1] ?? 0;
        const isBeside = ((lines[point + side] ?? 0) | (lines[point - side] ?? 0)) & axis;
        const cost = (reached.cost[node] ?? 0) + 1 + (isBend ? costs.bend : 0) + (isBeside ? costs.beside : 0);
        // An arrowhead looks best after a straight stretch.
        if (there && ends.has(next)) reach(next, node, cost + (isBend ? 2 * costs.bend : 0), ends.get(next) ?? 0, true);
        else if (!mayEnter[this.#owners[point] ?? 0]) continue;
        else if (there && trunk.has(point)) reach(next, node, cost + costs.bend, distance(point) >> 1, true);
        else reach(next, node, cost + (there ? costs.crossing : 0), distance(point));
      }
    }
    return undefined;
  }

  /** @param {number} end */
  #wayTo(end) {
    const points = [];
    for (let node = end; node !== 0; node = this.#reached.from[node] ?? 0) points.push(node >> 2);
    return points.reverse();
  }
}
