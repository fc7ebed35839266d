/** Sets of the numbers of a log, as ascending ranges. A member's cursor is such a set: mostly one range, and more if
 *  she has left and joined again, or has had no space for a while. @module */
import type { HubLogRange } from './capabilities.ts';

export type Ranges = readonly HubLogRange[];

export const sizeOf = (ranges: Ranges): number => ranges.reduce((sum, [first, last]) => sum + last - first + 1, 0);

export const includes = (ranges: Ranges, number: number): boolean =>
  ranges.some(([first, last]) => first <= number && number <= last);

export const above = (number: number): HubLogRange => [number + 1, Number.MAX_SAFE_INTEGER];

export function* numbersOf(ranges: Ranges): Generator<number> {
  for (const [first, last] of ranges) for (let number = first; number <= last; number++) yield number;
}

/** Adds a range that is above all the others. */
export function extended(ranges: Ranges, added: HubLogRange): Ranges {
  const highest = ranges.at(-1);
  return highest?.[1] === added[0] - 1 ? ranges.with(-1, [highest[0], added[1]]) : [...ranges, added];
}

export function without(ranges: Ranges, number: number): Ranges {
  const rest: HubLogRange[] = [];
  for (const [first, last] of ranges) {
    if (first < number) rest.push([first, Math.min(last, number - 1)]);
    if (last > number) rest.push([Math.max(first, number + 1), last]);
  }
  return rest;
}

/** The positive numbers that are in none of these ranges, which may overlap and have any order. */
function complementOf(ranges: Ranges): Ranges {
  const gaps: HubLogRange[] = [];
  let next = 1;
  for (const [first, last] of ranges.toSorted(([a], [b]) => a - b)) {
    if (first > next) gaps.push([next, first - 1]);
    next = Math.max(next, last + 1);
  }
  return next > Number.MAX_SAFE_INTEGER ? gaps : [...gaps, above(next - 1)];
}

/** The numbers of `ranges` that are not `excluded`. Both may overlap and have any order. */
export const differenceOf = (ranges: Ranges, excluded: Ranges): Ranges =>
  complementOf([...complementOf(ranges), ...excluded]);

export const unionOf = (ranges: Ranges): Ranges => differenceOf(ranges, []);
