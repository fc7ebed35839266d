/** What a store that keeps archives must have in them, and show of them, after a history. The messages count from 1,
 *  those that are gone included; what a store's own numbers are to that, archive-numbers.ts knows. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { ArchivedMessage, ArchivePage, ArchiveQuery } from '../../../src/core/store/archive-operations.ts';
import type { History } from './history.ts';

/** A message that was archived at some time. */
export interface Archived extends ArchivedMessage {
  readonly owner: BareJid;
  /** It was removed. */
  readonly isGone: boolean;
}

/** All that was ever archived, with the text that it has or had last. Of a history in which each request to append has
 *  one entry, which is kept, and doesn't say whether it waits. */
export function archivedIn(history: History): readonly Archived[] {
  let all: readonly Archived[] = [];
  const changeWhere = (test: (message: Archived) => boolean, change: Partial<Archived>): void => {
    all = all.map((message) => (!message.isGone && test(message) ? { ...message, ...change } : message));
  };
  for (const request of history) {
    if (request.op === 'archive.append')
      all = [...all, ...request.entries.map((entry) => ({ id: all.length + 1, ...entry, isGone: false }))];
    if (request.op === 'archive.replace')
      changeWhere(({ owner, id }) => owner === request.owner && id === request.id, { xml: request.xml });
    if (request.op === 'account.remove') changeWhere(({ owner }) => owner === request.account, { isGone: true });
    if (request.op === 'room.remove') changeWhere(({ owner }) => owner === request.room, { isGone: true });
    if (request.op === 'archive.expire') {
      const old = expiring(all, request.before, request.limit);
      changeWhere((message) => old.includes(message), { isGone: true });
    }
  }
  return all;
}

/** What is to go now. */
export const expiring = (all: readonly Archived[], before: number, limit: number): readonly Archived[] =>
  all.filter(({ isGone, at }) => !isGone && at < before).slice(0, limit);

/** What a query has to be answered with. */
export function pageOf(all: readonly Archived[], query: ArchiveQuery): ArchivePage | null {
  const archive = all.filter(({ owner, isGone }) => owner === query.owner && !isGone);
  const {
    with: peer,
    start = 0,
    end = Infinity,
    after = 0,
    before = Infinity,
    ids,
    isLast,
    limit,
    maxLength,
    countTo,
  } = query;
  if (
    [query.after, query.before, ...(ids ?? [])].some(
      (number) => number !== undefined && !archive.some(({ id }) => id === number),
    )
  )
    return null;
  const found = archive.filter(
    (message) =>
      message.at >= start
      && message.at <= end
      && message.id > after
      && message.id < before
      && (ids === undefined || ids.includes(message.id))
      && (peer === undefined || message.peer === peer || message.peer.startsWith(`${peer}/`)),
  );
  const fitting = fittingOf(found, { isLast, limit, maxLength });
  const messages = fitting.map(({ id, peer: by, at, xml, sender }) => ({
    id,
    peer: by,
    at,
    xml,
    ...(sender !== undefined && { sender }),
  }));
  return {
    messages,
    more: fitting.length < found.length,
    ...(countTo !== undefined && { count: Math.min(found.length, countTo + 1) }),
  };
}

/** Those that a page has room for, from its end on. */
export function fittingOf<T extends { readonly xml: string }>(
  found: readonly T[],
  { isLast, limit, maxLength }: Pick<ArchiveQuery, 'isLast' | 'limit' | 'maxLength'>,
): readonly T[] {
  const wanted = isLast ? found.toReversed() : found;
  const fitting = wanted.filter(
    (_, index) =>
      index < limit
      && (index === 0 || wanted.slice(0, index + 1).reduce((sum, { xml }) => sum + xml.length, 0) <= maxLength),
  );
  return isLast ? fitting.toReversed() : fitting;
}
