/** What the outboxes for webhooks in memory and in SQLite have in common. Not here: what their operations mean
 *  (src/core/store/event-operations.ts). @module */
import type { BareJid } from '../../machines/vocabulary.ts';
import type { EventPage, EventRow } from '../core/store/event-operations.ts';
import type { OperationsOf } from './operations.ts';

/** The operations of an outbox, and what those of the archive need of it.
 *  @internal */
export interface EventOutbox {
  readonly operations: OperationsOf<'event' | 'batch'>;
  append(owner: BareJid, at: number, json: string, archived: number): void;
  /** Removes at most so many rows and batches that are older than a time, and answers how many. */
  expire(before: number, limit: number): number;
}

/** The reply to `event.read`.
 *  @internal */
export function eventPageOf(oldestFirst: Iterable<EventRow>, maxLength: number): EventPage {
  const rows: EventRow[] = [];
  let length = 0;
  for (const row of oldestFirst) {
    if (length >= maxLength) return { rows, more: true };
    rows.push(row);
    length += row.lines.length;
  }
  return { rows, more: false };
}
