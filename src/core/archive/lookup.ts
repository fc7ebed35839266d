/** Finds archived messages by the ids that clients know. An imported message keeps the id that its former server gave
 *  it, because clients continue from the last id that they have, and discard duplicates by id. Spec: XEP-0313 §4.1.3,
 *  XEP-0359 §3. Not here: this server's own ids (ids.ts). @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { StanzaError } from '../stanzas/error.ts';
import type { ArchivePage } from '../store/archive-operations.ts';
import { ask } from '../store/task.ts';
import type { Task } from '../store/task.ts';
import type { ArchiveIds } from './ids.ts';
import { notThere, parseQuery } from './query.ts';
import type { ParsedQuery, SentAt } from './query.ts';

/** The number of the imported message that had this id on its former server. */
export function* importedNumber(owner: BareJid, formerId: string): Task<number | undefined> {
  const page = yield* ask({ op: 'archive.read', owner, formerId, isLast: false, limit: 1, maxLength: 0 });
  // A store that keeps no former ids ignores the condition.
  return page?.messages.find((message) => message.formerId === formerId)?.id;
}

/** The page that a query asks for. */
export interface QueryResult {
  readonly parsed: ParsedQuery;
  readonly read: ArchivePage;
  /** How many messages match the query, on all pages. */
  readonly count: number | undefined;
}

/** Reads `<query/>`, and then its page from the store.
 *  @param pageLength characters of one page */
export function* runQuery(
  payload: Element,
  owner: BareJid,
  ids: ArchiveIds,
  pageLength: number,
  sentAt?: SentAt,
): Task<QueryResult | StanzaError> {
  const numbers = new Map<string, number | undefined>();
  const numberOf = (id: string): number => {
    if (!numbers.has(id)) numbers.set(id, ids.numberOf(id));
    return numbers.get(id) ?? 0;
  };
  const parsed = parseQuery(payload, owner, numberOf, pageLength, sentAt);
  if (parsed instanceof StanzaError) return parsed;
  const result = [...numbers.values()].includes(undefined) ? undefined : yield* resultOf(parsed);
  if (result !== undefined) return result;
  // An id of this server's own is looked up too: the account may have been exported from here, and imported again.
  let isImported = false;
  for (const [id, own] of numbers) {
    const number = yield* importedNumber(owner, id);
    if (number === undefined && own === undefined) return notThere();
    isImported ||= number !== undefined;
    numbers.set(id, number ?? own);
  }
  const again = isImported ? parseQuery(payload, owner, numberOf, pageLength, sentAt) : notThere();
  return again instanceof StanzaError ? again : ((yield* resultOf(again)) ?? notThere());
}

function* resultOf(parsed: ParsedQuery): Task<QueryResult | undefined> {
  const read = yield* ask({ op: 'archive.read', ...parsed.query });
  const whole = yield* ask({ op: 'archive.read', ...parsed.whole });
  return read === null ? undefined : { parsed, read, count: whole?.count };
}
