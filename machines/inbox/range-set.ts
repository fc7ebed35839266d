/** A set of positive whole numbers that is changed in place. Time and memory grow with its ranges, and not with its
 *  members. @module */
import type { Ranges } from './ranges.ts';

export class RangeSet {
  /** Ascending. A number is a member if an odd count of these is below it. */
  #bounds: number[] = [];
  #size = 0;

  /** @param ranges in any order; they may overlap */
  constructor(ranges: Ranges = []) {
    for (const { after, upTo } of ranges) this.addRange(after, upTo);
  }

  /** All whole numbers up to a number, which need not be whole. */
  static upTo(number: number): RangeSet {
    return new RangeSet([{ after: 0, upTo: Math.floor(number) }]);
  }

  get size(): number {
    return this.#size;
  }

  /** 0 for an empty set. */
  get last(): number {
    return this.#bounds.at(-1) ?? 0;
  }

  get ranges(): Ranges {
    const bounds = this.#bounds;
    const rangeAt = (index: number) => ({ after: bounds[2 * index] as number, upTo: bounds[2 * index + 1] as number });
    return Array.from({ length: bounds.length / 2 }, (_, index) => rangeAt(index));
  }

  has(number: number): boolean {
    return this.#countBelow(number) % 2 === 1;
  }

  /** The lowest member above a whole number; Infinity if there is none. */
  firstAfter(number: number): number {
    const index = this.#countBelow(number + 1);
    return index % 2 === 1 ? number + 1 : (this.#bounds[index] ?? Infinity) + 1;
  }

  /** The last of the numbers from this one on that are all members, or all not. */
  endOfRun(number: number): number {
    return this.#bounds[this.#countBelow(number)] ?? Infinity;
  }

  add(number: number): void {
    this.#assign(number - 1, number, 1);
  }

  delete(number: number): void {
    if (this.#size > 0) this.#assign(number - 1, number, 0);
  }

  addRange(after: number, upTo: number): void {
    if (after < upTo) this.#assign(after, upTo, 1);
  }

  deleteUpTo(upTo: number): void {
    if (this.#size > 0 && upTo > 0) this.#assign(0, Math.min(upTo, this.last), 0);
  }

  union(other: RangeSet): RangeSet {
    return this.#combine(other, (isOwn, isOther) => isOwn || isOther);
  }

  intersection(other: RangeSet): RangeSet {
    return this.#combine(other, (isOwn, isOther) => isOwn && isOther);
  }

  difference(other: RangeSet): RangeSet {
    return this.#combine(other, (isOwn, isOther) => isOwn && !isOther);
  }

  *[Symbol.iterator](): Generator<number, void> {
    for (let number = this.firstAfter(0); number < Infinity; number = this.firstAfter(number)) yield number;
  }

  #countBelow(number: number): number {
    const bounds = this.#bounds;
    let low = 0;
    for (let high = bounds.length; low < high;) {
      const middle = (low + high) >>> 1;
      if ((bounds[middle] as number) < number) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** @param parity 1 makes the numbers members, and 0 takes them out */
  #assign(after: number, upTo: number, parity: 0 | 1): void {
    const bounds = this.#bounds;
    const start = this.#countBelow(after);
    let end = start;
    let from = after;
    for (; end < bounds.length && (bounds[end] as number) <= upTo; end += 1) {
      this.#size += (parity - (end % 2)) * ((bounds[end] as number) - from);
      from = bounds[end] as number;
    }
    this.#size += (parity - (end % 2)) * (upTo - from);
    const opens = start % 2 !== parity;
    const closes = end % 2 !== parity;
    // Most changes move one bound: the last of a range for a new message, or the first for a receipt.
    if (opens !== closes && end === start + 1) bounds[start] = opens ? after : upTo;
    else if (opens && closes) bounds.splice(start, end - start, after, upTo);
    else if (opens || closes) bounds.splice(start, end - start, opens ? after : upTo);
    else if (end > start) bounds.splice(start, end - start);
  }

  #combine(other: RangeSet, isMember: (isOwn: boolean, isOther: boolean) => boolean): RangeSet {
    const [own, others, result] = [this.#bounds, other.#bounds, new RangeSet()];
    const bounds = result.#bounds;
    for (let [i, j] = [0, 0]; i < own.length || j < others.length;) {
      const bound = Math.min(own[i] ?? Infinity, others[j] ?? Infinity);
      if (own[i] === bound) i += 1;
      if (others[j] === bound) j += 1;
      if (isMember(i % 2 === 1, j % 2 === 1) === (bounds.length % 2 === 1)) continue;
      result.#size += bounds.length % 2 === 1 ? bound : -bound;
      bounds.push(bound);
    }
    return result;
  }
}
