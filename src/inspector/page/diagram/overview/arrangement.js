/** Moves states and labels of any size so that their lines are short and straight, and cross little: simulated
 *  annealing with a fixed seed. It starts from the cells of placement.js, which have no room for labels. @module */
import { seededRandom } from './annealing.js';
import { PITCH, snap } from './graph.js';

/** @import { Size } from './packing.js' */

/** A state or a label, by its centre and its half sizes. `head` is the height of an open state's title, and otherwise
 *  0. `within` are the open states that must contain it, and `mayBeWithin` those that may.
 *  @typedef {{ x: number, y: number, halfWidth: number, halfHeight: number, head: number, leastHalfWidth: number,
 *    isFirst: boolean, within: Piece[], mayBeWithin: Piece[], lines: Line[], bearings: Bearing[] }} Piece */
/** Where a state must stand from another: see `bearingOf` in grid.js.
 *  @typedef {{ other: Piece, across: number | undefined, down: number | undefined }} Bearing */
/** A straight line, which stands for the way that routing.js will find.
 *  @typedef {{ from: Piece, to: Piece, weight: number, x1: number, y1: number, x2: number, y2: number }} Line */

/** In pixels of a line's length. `overlap` is for each pixel, and reaches this value at the end. */
const costs = { bend: 40, offCentre: 12, upwards: 14, crossing: 90, throughPiece: 80, overlap: 30, disorder: 60 };
/** For each pixel: of a piece from the middle of the top, of the first state from the top, and of an open state. */
const pulls = { together: 0.04, firstUp: 1.2, border: 2 };
/** For each pixel by which two states of one row or column are out of line. */
const ALIGNMENT = 1.5;
const temperatures = { first: 130, last: 7 };
/** The borders of open states stay for this share of the moves, while the pieces find their side of them. */
const FIXED_BORDERS = 0.3;
/** In pixels; most moves are far shorter. */
const LONGEST_MOVE = 500;

/** @type {(value: number, least: number, most: number) => number} */
const clamp = (value, least, most) => Math.max(least, Math.min(most, value)) | 0;

/** @type {(from: Piece, to: Piece, weight: number) => void} */
export function connect(from, to, weight) {
  const line = { from, to, weight, x1: 0, y1: 0, x2: 0, y2: 0 };
  for (const piece of [from, to]) piece.lines.push(line);
}

/** A line ends at the centre of a piece, or at the nearest point of an open state. @param {Line} line */
function updateEnds(line) {
  const { from, to } = line;
  line.x1 = from.head ? clamp(to.x, from.x - from.halfWidth, from.x + from.halfWidth) : from.x;
  line.y1 = from.head ? clamp(to.y, from.y - from.halfHeight, from.y + from.halfHeight) : from.y;
  line.x2 = to.head ? clamp(from.x, to.x - to.halfWidth, to.x + to.halfWidth) : to.x;
  line.y2 = to.head ? clamp(from.y, to.y - to.halfHeight, to.y + to.halfHeight) : to.y;
}

/** By how many pixels two pieces fall short of a distance. @type {(a: Piece, b: Piece, gap: number) => number} */
export function overlapOf(a, b, gap) {
  if (a.head && (!b.head || b.within.includes(a))) return overlapOf(b, a, gap);
  const across = Math.abs(a.x - b.x) - b.halfWidth;
  const outside = Math.min(a.halfWidth - across, a.halfHeight + b.halfHeight - Math.abs(a.y - b.y)) + gap;
  if (!b.head || !a.mayBeWithin.includes(b)) return Math.max(0, outside);
  const down = Math.abs(a.y - b.y - b.head / 2) - b.halfHeight + b.head / 2;
  const margin = Math.min(gap, 3 * PITCH);
  const inside = Math.max(0, across + a.halfWidth + margin) + Math.max(0, down + a.halfHeight + margin);
  return a.within.includes(b) ? inside : clamp(outside, 0, inside);
}

/** @type {(line: Line, x: number, y: number) => number} */
const sideOf = ({ x1, y1, x2, y2 }, x, y) => (x2 - x1) * (y - y1) - (y2 - y1) * (x - x1);

/** @type {(a: Line, b: Line) => boolean} */
const crosses = (a, b) =>
  sideOf(a, b.x1, b.y1) * sideOf(a, b.x2, b.y2) < 0 && sideOf(b, a.x1, a.y1) * sideOf(b, a.x2, a.y2) < 0;

/** @type {(line: Line, piece: Piece) => boolean} */
function runsThrough(line, piece) {
  const { x, y, halfWidth, halfHeight } = piece;
  const width = Math.abs(line.x2 - line.x1);
  const height = Math.abs(line.y2 - line.y1);
  return (
    Math.abs(line.y1 + line.y2 - 2 * y) < height + 2 * halfHeight
    && Math.abs(line.x1 + line.x2 - 2 * x) < width + 2 * halfWidth
    && piece !== line.from
    && piece !== line.to
    && Math.abs(sideOf(line, x, y)) < width * halfHeight + height * halfWidth
    && !(piece.head && (line.from.mayBeWithin.includes(piece) || line.to.mayBeWithin.includes(piece)))
  );
}

/** @param {Line} line */
function lengthOf({ from, to, x1, y1, x2, y2 }) {
  const across = Math.abs(from.x - to.x) - from.halfWidth - to.halfWidth;
  const down = Math.abs(from.y - to.y) - from.halfHeight - to.halfHeight;
  const shape = x1 === x2 || y1 === y2 ? 0 : Math.min(across, down) < -2 * PITCH ? costs.offCentre : costs.bend;
  return Math.max(0, across) + Math.max(0, down) + shape + (y2 < y1 ? costs.upwards : 0);
}

/** By how many pixels a state is on the wrong side of others, or nearer to that than `margin`.
 *  @type {(piece: Piece, margin: number) => number} */
export function disorderOf({ x, y, bearings }, margin) {
  let pixels = 0;
  for (const { other, across, down } of bearings) {
    if (across) pixels += Math.max(0, margin - across * (x - other.x));
    if (down) pixels += Math.max(0, margin - down * (y - other.y));
  }
  return pixels;
}

/** @param {Piece} piece */
function misalignmentOf({ x, y, bearings }) {
  let pixels = 0;
  for (const { other, across, down } of bearings) {
    if (across === 0) pixels += Math.abs(x - other.x);
    if (down === 0) pixels += 2 * Math.abs(y - other.y);
  }
  return pixels;
}

/** Pushes together the parts of a picture that have drifted apart, as those without a line between them do.
 *  @type {(pieces: readonly Piece[], at: 'x' | 'y', half: 'halfWidth' | 'halfHeight', gap: number) => void} */
function closeEmptyBands(pieces, at, half, gap) {
  let [end, shift] = [-gap, 0];
  for (const piece of pieces.toSorted((a, b) => a[at] - a[half] - b[at] + b[half])) {
    shift = Math.max(shift, piece[at] - piece[half] - end - gap);
    piece[at] -= shift;
    end = Math.max(end, piece[at] + piece[half]);
  }
}

/** Changes the places of the pieces, and the sizes of the open states.
 *  @param {readonly Piece[]} pieces
 *  @param {Size} room
 *  @param {{ gap: number, rounds: number, seed: number }} settings `gap`: the distance between pieces, in pixels.
 *  A round tries one move for each piece. */
export function arrange(pieces, room, { gap, rounds, seed }) {
  const lines = [...new Set(pieces.flatMap((piece) => piece.lines))];
  const random = seededRandom(seed);
  /** @type {<T>(list: readonly T[]) => T | undefined} */
  const pick = (list) => list[Math.floor(random() * list.length)];
  const offset = (/** @type {number} */ most) => snap((2 * random() - 1) * most);
  let [temperature, overlapCost] = [0, 0];
  for (const piece of pieces) put(piece, piece);
  for (let progress = 0; progress < 1; progress += 1 / rounds) {
    temperature = temperatures.first * (temperatures.last / temperatures.first) ** progress;
    overlapCost = costs.overlap * (0.1 + 0.9 * progress ** 2);
    for (const piece of pieces) {
      if (!piece.head) move(piece);
      else if (progress > FIXED_BORDERS) moveBorder(piece);
    }
  }
  closeEmptyBands(pieces, 'x', 'halfWidth', gap);
  closeEmptyBands(pieces, 'y', 'halfHeight', gap);

  /** @typedef {Pick<Piece, 'x' | 'y' | 'halfWidth' | 'halfHeight'>} Place */
  /** @type {(piece: Piece, x?: number, y?: number) => Place} */
  function placeOf(piece, x = piece.x, y = piece.y) {
    return { x, y, halfWidth: piece.halfWidth, halfHeight: piece.halfHeight };
  }

  /** The borders come to lie on the grid. @type {(piece: Piece, place: Place) => void} */
  function put(piece, { x, y, halfWidth, halfHeight }) {
    piece.halfWidth = clamp(halfWidth, piece.leastHalfWidth, room.width / 2);
    piece.halfHeight = clamp(halfHeight, piece.head, room.height / 2);
    piece.x = clamp(snap(x - piece.halfWidth) + piece.halfWidth, piece.halfWidth, room.width - piece.halfWidth);
    piece.y = clamp(snap(y - piece.halfHeight) + piece.halfHeight, piece.halfHeight, room.height - piece.halfHeight);
    for (const line of piece.lines) updateEnds(line);
  }

  /** @param {Piece} piece */
  function move(piece) {
    const kind = random();
    const reach = PITCH + LONGEST_MOVE * random() * random() * random();
    const { from = piece, to = piece } = pick(piece.lines) ?? {};
    const neighbour = from === piece ? to : from;
    const other = /** @type {Piece} */ (pick(pieces));
    const x = offset(reach);
    const y = offset(reach);
    if (kind < 0.15) attempt([piece], (each) => placeOf(each, neighbour.x, each.y + y));
    else if (kind < 0.3) attempt([piece], (each) => placeOf(each, each.x + x, neighbour.y));
    else if (kind < 0.45 && piece.bearings.length > 0) moveLine(piece, x);
    else if (kind < 0.45 && !other.head) {
      attempt([piece, other], (each) => placeOf(each, piece.x + other.x - each.x, piece.y + other.y - each.y));
    } else {
      const moved = kind < 0.55 && !neighbour.head ? [piece, neighbour] : [piece];
      attempt(moved, (each) => placeOf(each, each.x + x, each.y + y));
    }
  }

  /** Moves a state with its whole row or column. @type {(piece: Piece, pixels: number) => void} */
  function moveLine(piece, pixels) {
    const isRow = random() < 0.5;
    const inLine = piece.bearings.flatMap(({ other, across, down }) => ((isRow ? down : across) === 0 ? other : []));
    const [x, y] = isRow ? [0, pixels] : [pixels, 0];
    attempt([piece, ...inLine], (each) => placeOf(each, each.x + x, each.y + y));
  }

  /** @param {Piece} piece */
  function moveBorder(piece) {
    const [place, half, side] = [placeOf(piece), offset(4 * PITCH) / 2, random() < 0.5 ? -1 : 1];
    const isAcross = random() < 0.5;
    place[isAcross ? 'x' : 'y'] += side * half;
    place[isAcross ? 'halfWidth' : 'halfHeight'] += half;
    const isTooSmall = place.halfWidth < piece.leastHalfWidth || place.halfHeight < piece.head;
    if (!isTooSmall) attempt([piece], () => place);
  }

  /** Makes a move, and takes it back if it costs more than the temperature allows.
   *  @type {(moved: readonly Piece[], next: (piece: Piece) => Place) => void} */
  function attempt(moved, next) {
    const before = moved.map((piece) => placeOf(piece));
    const after = moved.map(next);
    let allowance = distanceCostOf(moved) - temperature * Math.log(random());
    putAll(moved, after);
    allowance -= distanceCostOf(moved);
    // Crossings take long to count, and hardly ever outweigh so much.
    if (allowance < -costs.crossing) return putAll(moved, before);
    allowance -= crossingCostOf(moved);
    if (allowance >= 0) return;
    putAll(moved, before);
    if (allowance + crossingCostOf(moved) >= 0) putAll(moved, after);
  }

  /** @type {(moved: readonly Piece[], places: readonly Place[]) => void} */
  function putAll(moved, places) {
    moved.forEach((piece, index) => put(piece, places[index] ?? piece));
  }

  /** @param {readonly Piece[]} moved */
  function distanceCostOf(moved) {
    let cost = 0;
    for (const piece of moved) {
      cost += pulls.together * (Math.abs(piece.x - room.width / 2) + piece.y);
      cost += costs.disorder * disorderOf(piece, gap) + ALIGNMENT * misalignmentOf(piece);
      if (piece.isFirst) cost += pulls.firstUp * piece.y;
      if (piece.head) cost += pulls.border * (piece.halfWidth + piece.halfHeight);
      for (const other of pieces) {
        const isNear =
          piece.head || other.head || Math.abs(piece.y - other.y) < piece.halfHeight + other.halfHeight + gap;
        if (isNear && other !== piece) cost += overlapCost * overlapOf(piece, other, gap);
      }
      for (const line of piece.lines) cost += line.weight * lengthOf(line);
    }
    return cost;
  }

  /** @param {readonly Piece[]} moved */
  function crossingCostOf(moved) {
    let cost = 0;
    for (const piece of moved) {
      for (const line of lines) if (runsThrough(line, piece)) cost += line.weight * costs.throughPiece;
      for (const line of piece.lines) {
        for (const other of lines) if (crosses(line, other)) cost += line.weight * other.weight * costs.crossing;
        for (const other of pieces) if (runsThrough(line, other)) cost += line.weight * costs.throughPiece;
      }
    }
    return cost;
  }
}
