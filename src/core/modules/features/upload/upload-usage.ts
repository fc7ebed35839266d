/** How many bytes an account has put on the server, by the day: a document of the account, which the HTTP side writes
 *  and the core reads when somebody wants a slot. A day's bytes count for as long as its files are kept. Not here: who
 *  counts them (src/runtime/files). @module */
import { Element, parse } from 'ltx';
import { ownChildren } from '../../../stanzas/stanza.ts';
import { NS } from '../../../xml/namespaces.ts';
import { serialize } from '../../../xml/writer.ts';
import { dayMs, slotMs } from './upload-token.ts';

/** The name of the document among those of an account. */
export const usageDocument = { space: NS.upload, key: '' } as const;

/** Bytes by day, the oldest first. */
type Days = readonly (readonly [day: number, bytes: number])[];

/** How much an account may have, and for how long a file is kept. */
export interface Allowance {
  readonly accountBytes: number;
  /** Milliseconds. */
  readonly time: number;
}

/** The last day whose files are gone. */
export const lastGoneDay = (at: number, time: number): number => Math.floor((at - time) / dayMs) - 1;

function daysOf(document: string | null, at: number, time: number): Days {
  const days =
    document === null
      ? []
      : ownChildren(parse(document), 'day').map(({ attrs }) => [Number(attrs.n), Number(attrs.bytes)] as const);
  return days.filter(([day]) => day > lastGoneDay(at, time));
}

const sumOf = (days: Days): number => days.reduce((sum, [, bytes]) => sum + bytes, 0);

/** The time, in milliseconds since the epoch, from which a file fits into the quota; `at` if it fits now.
 *  @param document what is kept of the account */
export function fitsFrom(document: string | null, size: number, at: number, { accountBytes, time }: Allowance): number {
  const days = daysOf(document, at, time);
  let used = sumOf(days);
  let from = at;
  for (const [day, bytes] of days) {
    if (used + size <= accountBytes) break;
    used -= bytes;
    from = (day + 1) * dayMs + time;
  }
  return from;
}

/** The document with one file more, or less.
 *  @param size negative for one less
 *  @param day of the file's name
 *  @param deleted the id of the file, if it is deleted */
export function withFile(
  document: string | null,
  size: number,
  day: number,
  at: number,
  { time }: Allowance,
  deleted?: string,
): string {
  const days = new Map(daysOf(document, at, time));
  days.set(day, Math.max(0, (days.get(day) ?? 0) + size));
  const used = new Element('used', { xmlns: NS.upload });
  for (const [each, bytes] of [...days].sort(([one], [other]) => one - other))
    used.c('day', { n: String(each), bytes: String(bytes) });
  for (const each of deletionsOf(document, at)) used.c('deleted', each.attrs);
  if (deleted !== undefined) used.c('deleted', { id: deleted, until: String(at + slotMs) });
  return serialize(used);
}

/** A deleted file is listed until its slot has expired, which would otherwise bring it back at the same address. */
const deletionsOf = (document: string | null, at: number): readonly Element[] =>
  document === null ? [] : ownChildren(parse(document), 'deleted').filter(({ attrs }) => Number(attrs.until) >= at);

/** Whether a file has been deleted lately. */
export const isDeleted = (document: string | null, id: string, at: number): boolean =>
  deletionsOf(document, at).some(({ attrs }) => attrs.id === id);
