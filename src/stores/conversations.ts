/** What the stores have in common for the operations in core/store/conversation-operations.ts. @module */
import type { BareJid } from '../../machines/vocabulary.ts';
import type { ConversationFacts } from '../core/store/conversation-operations.ts';
import type { NodeOperations } from '../core/store/node-operations.ts';
import { NS } from '../core/xml/namespaces.ts';
import { timeOfSql } from './archive.ts';

/** A read position has some 200 characters. No limit on items bounds the rows, so a much longer one is not kept.
 *  @internal */
export const longestPosition = 4_096;

/** The conversation in which an item is the read position (XEP-0490 §4.1); undefined for any other item.
 *  @internal */
export const positionAddressOf = ({ node, item }: NodeOperations['item.write']['request']): BareJid | undefined =>
  node === NS.displayed && item.xml.length <= longestPosition
    ? (item.id.toLowerCase().normalize('NFC') as BareJid)
    : undefined;

/** Completes facts by their version.
 *  @internal */
export function withVersion(facts: Omit<ConversationFacts, 'version'>): ConversationFacts {
  const { record, first, last, position } = facts;
  return { ...facts, version: JSON.stringify([record, first, last, position]) };
}

/** The time of the oldest message of all archives. A row that depends on an earlier one is stale.
 *  @internal */
export const oldestTimeSql = `
  SELECT min(at) AS at FROM (
    SELECT ${timeOfSql('min(id)')} AS at FROM archive
    UNION ALL SELECT min(accepted) FROM archive WHERE accepted IS NOT NULL
    UNION ALL SELECT ${Number.MAX_SAFE_INTEGER}) AS times`;

/** How many of the messages that wait for an account with a text of their own don't count against its limit.
 *  @internal */
export const exemptSql = (account: string): string =>
  `coalesce((SELECT total FROM offline_exempt WHERE account = ${account} ORDER BY sequence DESC LIMIT 1), 0)`;
