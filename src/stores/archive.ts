/** What the stores that keep archives have in common. The number of a message is its time, in 1024ths of a millisecond:
 *  order, pages, times and age are one comparison, and it stays below 2^53 until the year 2248. Numbers never go back,
 *  so after a clock was set back they are ahead of the time: such a message keeps its time beside its number. Not here:
 *  where messages are kept (memory-archive.ts, sqlite-archive.ts). @module */
import type { ArchiveQuery } from '../core/store/archive-operations.ts';

/** The archive numbers per millisecond; further messages take numbers of the next one. */
const perMillisecond = 1024;

/** The number of a message, by its time and the last number: it grows, also when the clock has gone back.
 *  @internal */
export const numberAt = (at: number, last: number): number => Math.max(last + 1, at * perMillisecond);

/** The time of a number.
 *  @internal */
export const timeOf = (id: number): number => Math.floor(id / perMillisecond);

/** By how many milliseconds a number may be ahead of its message's time, and still stand for it. Times then grow with
 *  the numbers also where the processes of a cluster write a little out of order: clients catch up by time.
 *  @internal */
export const toleranceMs = 5_000;

/** The time to keep beside a number; null where the number tells it. It is never later than the number's.
 *  @internal */
export const ownTime = (id: number, at: number): number | null =>
  timeOf(id) - at > toleranceMs ? Math.floor(at) : null;

/** The time of a row's number, and the time of its message, in SQL.
 *  @internal */
export const timeOfSql = (id: string): string => `${id} / ${perMillisecond}`;
/** @internal */
export const messageTimeSql = `coalesce(accepted, ${timeOfSql('id')})`;

/** The first and the last millisecond of a query; undefined when it asks for no time.
 *  @internal */
export function periodOf({ start, end }: ArchiveQuery): readonly [start: number, end: number] | undefined {
  if (start === undefined && end === undefined) return undefined;
  const bounded = (at: number): number => Math.min(Math.max(at, -1), Number.MAX_SAFE_INTEGER);
  return [bounded(Math.ceil(start ?? 0)), bounded(Math.floor(end ?? Infinity))];
}

/** The first number that a message of this time or a later one can have.
 *  @internal */
export const firstAt = (at: number): number =>
  Math.min(Math.max(0, Math.ceil(at) * perMillisecond), Number.MAX_SAFE_INTEGER);

/** The first and the last number that a query leaves. Messages with a time of their own may come after the last.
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
