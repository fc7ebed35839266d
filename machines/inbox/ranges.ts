/** Sets of sequence numbers, as ranges. Usually a session has received one unbroken run of stored messages. @module */

/** The stored messages whose `sequence` is above `after`, and at most `upTo`. */
export interface SequenceRange {
  readonly after: number;
  readonly upTo: number;
}

/** In ascending order; none is empty, and no two touch. */
export type Ranges = readonly SequenceRange[];

/** The set of all numbers from 1 to `upTo`. */
export const prefix = (upTo: number): Ranges => (upTo > 0 ? [{ after: 0, upTo }] : []);

/** The highest number of a set; 0 for an empty one. */
export const lastOf = (ranges: Ranges): number => ranges.at(-1)?.upTo ?? 0;

export function includes(ranges: Ranges, sequence: number): boolean {
  let [low, high] = [0, ranges.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((ranges[middle]?.upTo ?? 0) < sequence) low = middle + 1;
    else high = middle;
  }
  return (ranges[low]?.after ?? sequence) < sequence;
}

/** The set of the numbers in some ranges, which may be in any order, overlap or be empty. */
export function union(ranges: readonly SequenceRange[]): Ranges {
  const merged: { after: number; upTo: number }[] = [];
  for (const { after, upTo } of ranges.toSorted((a, b) => a.after - b.after)) {
    const last = merged.at(-1);
    if (last !== undefined && after <= last.upTo) last.upTo = Math.max(last.upTo, upTo);
    else if (after < upTo) merged.push({ after, upTo });
  }
  return merged;
}

/** The set of some numbers. */
export const rangesOf = (positions: readonly number[]): Ranges =>
  union(positions.map((upTo) => ({ after: upTo - 1, upTo })));

export function intersection(first: Ranges, second: Ranges): Ranges {
  const common = [];
  for (let [i, j] = [0, 0]; ;) {
    const [a, b] = [first[i], second[j]];
    if (a === undefined || b === undefined) return common;
    const [after, upTo] = [Math.max(a.after, b.after), Math.min(a.upTo, b.upTo)];
    if (after < upTo) common.push({ after, upTo });
    if (a.upTo < b.upTo) i += 1;
    else j += 1;
  }
}
