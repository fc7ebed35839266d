/** What the outboxes for webhooks in memory and in SQLite have in common. Not here: what their operations mean
 *  (src/core/store/event-operations.ts). @module */
import type { BareJid } from '../../machines/vocabulary.ts';
import type { EventOperations, StoredEvent } from '../core/store/event-operations.ts';
import type { OperationsOf } from './operations.ts';

/** The operations of an outbox, and what those of the archive need of it.
 *  @internal */
export interface EventOutbox {
  readonly operations: OperationsOf<'event' | 'batch'>;
  append(owner: BareJid, at: number, json: string, archived: number | null): void;
  /** Removes at most so many events and batches that are older than a time, and answers how many. */
  expire(before: number, limit: number): number;
}

/** The reply to `event.read`.
 *  @internal */
export function eventPageOf(
  oldestFirst: Iterable<StoredEvent>,
  { limit, maxLength }: EventOperations['event.read']['request'],
): readonly StoredEvent[] {
  const page: StoredEvent[] = [];
  let length = 0;
  for (const event of oldestFirst) {
    if (page.length >= limit || length >= maxLength) break;
    page.push(event);
    length += event.json.length;
  }
  return page;
}
