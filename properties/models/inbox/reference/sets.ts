/** Sets as plain arrays. The reference is written to be read, and recomputes all that it needs. @module */

export const minus = <T>(a: readonly T[], b: readonly T[]): T[] => a.filter((each) => !b.includes(each));

export const common = <T>(a: readonly T[], b: readonly T[]): T[] => a.filter((each) => b.includes(each));

/** Sorted. */
export const union = (a: readonly number[], b: readonly number[]): number[] =>
  [...new Set([...a, ...b])].sort((x, y) => x - y);

export const gapsIn = (set: readonly number[]): number =>
  set.filter((p, index) => index > 0 && p - 1 !== set[index - 1]).length;
