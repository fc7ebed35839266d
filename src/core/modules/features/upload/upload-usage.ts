/** How many bytes an account has put on the server, by the day: a document of the account, which the HTTP side writes
 *  and the core reads when somebody wants a slot. A day's bytes count for as long as its files are kept. An upload
 *  that is under way has a reservation, which lapses if its process dies. Not here: who counts them
 *  (src/runtime/files). @module */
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

const entriesOf = (document: string | null, name: string): readonly Element[] =>
  document === null ? [] : ownChildren(parse(document), name);

const lastingIn = (document: string | null, name: 'reserved' | 'deleted', at: number): readonly Element[] =>
  entriesOf(document, name).filter(({ attrs }) => Number(attrs.until) >= at);

const daysOf = (entries: readonly Element[], at: number, time: number): Days =>
  entries
    .map(({ attrs }) => [Number(attrs.n), Number(attrs.bytes)] as const)
    .filter(([day]) => day > lastGoneDay(at, time))
    .sort(([one], [other]) => one - other);

const sumOf = (days: Days): number => days.reduce((sum, [, bytes]) => sum + bytes, 0);

/** The time, in milliseconds since the epoch, from which a file fits into the quota; `at` if it fits now.
 *  @param document what is kept of the account */
export function fitsFrom(document: string | null, size: number, at: number, { accountBytes, time }: Allowance): number {
  const days = daysOf([...entriesOf(document, 'day'), ...lastingIn(document, 'reserved', at)], at, time);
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
  const days = new Map(daysOf(entriesOf(document, 'day'), at, time));
  days.set(day, Math.max(0, (days.get(day) ?? 0) + size));
  const used = new Element('used', { xmlns: NS.upload });
  for (const [each, bytes] of [...days].sort(([one], [other]) => one - other))
    used.c('day', { n: String(each), bytes: String(bytes) });
  for (const name of ['reserved', 'deleted'] as const)
    for (const each of lastingIn(document, name, at)) used.c(name, each.attrs);
  // A deleted file is listed until its slot has expired, which would otherwise bring it back at the same address.
  if (deleted !== undefined) used.c('deleted', { id: deleted, until: String(at + slotMs) });
  return serialize(used);
}

/** The document with the reservation of an upload made, renewed or ended.
 *  @param until when it lapses, in milliseconds since the epoch; undefined ends it */
export function withReservation(
  document: string | null,
  { id, size, day }: { readonly id: string; readonly size: number; readonly day: number },
  at: number,
  until?: number,
): string {
  const used = new Element('used', { xmlns: NS.upload });
  const others = lastingIn(document, 'reserved', at).filter(({ attrs }) => attrs.id !== id);
  for (const { name, attrs } of [...entriesOf(document, 'day'), ...others, ...lastingIn(document, 'deleted', at)])
    used.c(name, attrs);
  if (until !== undefined) used.c('reserved', { id, n: String(day), bytes: String(size), until: String(until) });
  return serialize(used);
}

/** How many uploads are under way. */
export const countReservations = (document: string, at: number): number => lastingIn(document, 'reserved', at).length;

/** Whether a file has been deleted lately. */
export const isDeleted = (document: string | null, id: string, at: number): boolean =>
  lastingIn(document, 'deleted', at).some(({ attrs }) => attrs.id === id);
