/** Which steps of two traces belong together: the shortest way from one list to the other (Myers, 1986), and what is
 *  left over side by side. Data in, data out. @module */

/** Steps counted from 1; 0 where there is none on that side. `isSame` rows have both.
 *  @typedef {{ readonly isSame: boolean, readonly left: number, readonly right: number }} Pair */

/** Beyond so many differences steps are laid side by side by their numbers: nobody reads on from there. */
const mostChanges = 800;

/** Aligns two lists of steps.
 *  @param {readonly string[]} left
 *  @param {readonly string[]} right
 *  @returns {readonly Pair[]} */
export function align(left, right) {
  let start = 0;
  while (start < left.length && start < right.length && left[start] === right[start]) start += 1;
  let end = 0;
  while (
    end < left.length - start
    && end < right.length - start
    && left[left.length - 1 - end] === right[right.length - 1 - end]
  )
    end += 1;
  const middle = common(left.slice(start, left.length - end), right.slice(start, right.length - end)).map(
    ([a, b]) => /** @type {const} */ ([a + start, b + start]),
  );
  const same = [
    ...Array.from({ length: start }, (_, index) => /** @type {const} */ ([index, index])),
    ...middle,
    ...Array.from(
      { length: end },
      (_, index) => /** @type {const} */ ([left.length - end + index, right.length - end + index]),
    ),
  ];
  /** @type {Pair[]} */
  const pairs = [];
  let [a, b] = [0, 0];
  for (const [nextA, nextB] of [...same, /** @type {const} */ ([left.length, right.length])]) {
    for (; a < nextA || b < nextB; a += a < nextA ? 1 : 0, b += b < nextB ? 1 : 0)
      pairs.push({ isSame: false, left: a < nextA ? a + 1 : 0, right: b < nextB ? b + 1 : 0 });
    if (nextA < left.length || nextB < right.length) pairs.push({ isSame: true, left: a + 1, right: b + 1 });
    [a, b] = [nextA + 1, nextB + 1];
  }
  return pairs;
}

/** The indices of the steps that both lists have, in order.
 *  @param {readonly string[]} left
 *  @param {readonly string[]} right
 *  @returns {readonly (readonly [number, number])[]} */
function common(left, right) {
  /** How far each diagonal has come after so many changes. @type {Map<number, number>[]} */
  const reached = [];
  let front = new Map([[1, 0]]);
  for (let changes = 0; changes <= Math.min(mostChanges, left.length + right.length); changes += 1) {
    reached.push(front);
    const next = new Map();
    for (let diagonal = -changes; diagonal <= changes; diagonal += 2) {
      let x = startOf(front, diagonal, changes);
      while (x < left.length && x - diagonal < right.length && left[x] === right[x - diagonal]) x += 1;
      next.set(diagonal, x);
      if (x >= left.length && x - diagonal >= right.length) return wayBack(reached, left.length, right.length);
    }
    front = next;
  }
  return left.flatMap((each, index) => (each === right[index] ? [/** @type {const} */ ([index, index])] : []));
}

/** Where a diagonal begins: a step further from that of its neighbours which has come further.
 *  @param {ReadonlyMap<number, number>} front
 *  @param {number} diagonal
 *  @param {number} changes */
function startOf(front, diagonal, changes) {
  const [below, above] = [front.get(diagonal - 1) ?? -1, front.get(diagonal + 1) ?? -1];
  return diagonal === -changes || (diagonal !== changes && below < above) ? above : below + 1;
}

/** @param {readonly ReadonlyMap<number, number>[]} reached
 *  @param {number} x
 *  @param {number} y */
function wayBack(reached, x, y) {
  /** @type {(readonly [number, number])[]} */
  const same = [];
  for (let changes = reached.length - 1; changes >= 0; changes -= 1) {
    const front = reached[changes] ?? new Map();
    const diagonal = x - y;
    const start = startOf(front, diagonal, changes);
    while (x > start && x > 0 && y > 0) same.push([--x, --y]);
    // The change itself: one step of the left, or of the right.
    if (changes > 0)
      [x, y] =
        (front.get(diagonal + 1) ?? -1) === start ? [start, start - diagonal - 1] : [start - 1, start - diagonal];
  }
  return same.reverse();
}
