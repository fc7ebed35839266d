/** What the stores that keep archives have in common. The number of a message is its time, in 1024ths of a millisecond:
 *  order, pages, times and age are one comparison, and it stays below 2^53 until the year 2248. Not here: where
 *  messages are kept (memory-archive.ts, sqlite-archive.ts). @module */
import type { ArchiveQuery } from '../core/store/archive-operations.ts';

/** The archive numbers per millisecond; further messages take numbers of the next one. */
const perMillisecond = 1024;

/** The number of a message, by its time and the last number: it grows, also when the clock has gone back.
 *  @internal */
export const numberAt = (at: number, last: number): number => Math.max(last + 1, at * perMillisecond);

/** The time of a number.
 *  @internal */
export const timeOf = (id: number): number => Math.floor(id / perMillisecond);

/** The first number that a message of this time or a later one can have.
 *  @internal */
export const firstAt = (at: number): number =>
  Math.min(Math.max(0, Math.ceil(at) * perMillisecond), Number.MAX_SAFE_INTEGER);

/** The first and the last number that a query leaves.
 *  @internal */
export function rangeOf({
  start = 0,
  end = Infinity,
  after = -1,
  before = Infinity,
}: ArchiveQuery): readonly [first: number, last: number] {
  return [Math.max(after + 1, firstAt(start)), Math.min(before, firstAt(Math.floor(end) + 1)) - 1];
}

/** The numbers that the archive must have for a query to mean something.
 *  @internal */
export const numbersIn = ({ after, before, ids = [] }: ArchiveQuery): readonly number[] => [
  ...new Set([after, before, ...ids].filter((id) => id !== undefined)),
];

/** The bare address, and the resource where there is one.
 *  @internal */
export function partsOf(peer: string): readonly [bare: string, resource: string | null] {
  const slash = peer.indexOf('/');
  return slash < 0 ? [peer, null] : [peer.slice(0, slash), peer.slice(slash + 1)];
}
