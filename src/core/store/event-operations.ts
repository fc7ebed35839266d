/** The store's outbox for webhooks. Cores append events, and one sender moves them into batches, which stay
 *  until the endpoint has accepted them (decision 0049). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';

/** Events that are in no batch yet. Those of one transaction may share a row, since to write, read and delete a row
 *  for each would make chat noticeably dearer. */
export interface EventRow {
  /** Later rows have higher numbers, though with nodes a lower one may be committed later. */
  readonly number: number;
  /** The time of its first event, in milliseconds since the epoch. */
  readonly at: number;
  /** One line for each event: its owner, its number in the archive and its JSON, with tabs between them. */
  readonly lines: string;
}

/** One event, with the number and the time of its row. */
export interface StoredEvent extends Omit<EventRow, 'lines'> {
  /** The account or room that it is about, which need not be stored. */
  readonly owner: BareJid;
  /** The number of its message in the owner's archive, or 0. */
  readonly archived: number;
  /** A `ChatEvent`, with `data` as its last member. */
  readonly json: string;
}

/** An event as it is stored. Neither a JID nor compact JSON has a tab or a line feed. */
export const eventLine = (owner: BareJid, archived: number, json: string): string => `${owner}\t${archived}\t${json}\n`;

/** Reads the lines of rows. */
export function eventsOf(rows: readonly EventRow[]): readonly StoredEvent[] {
  const events: StoredEvent[] = [];
  for (const { number, at, lines } of rows) {
    let start = 0;
    const upTo = (end: string): string => lines.slice(start, (start = lines.indexOf(end, start) + 1 || Infinity) - 1);
    while (start < lines.length)
      events.push({ number, at, owner: upTo('\t') as BareJid, archived: Number(upTo('\t')), json: upTo('\n') });
  }
  return events;
}

/** The oldest rows, and whether there are others. */
export interface EventPage {
  readonly rows: readonly EventRow[];
  readonly more: boolean;
}

/** What is known of a batch without its body. */
export interface BatchSummary {
  readonly id: string;
  /** The time of its first event, in milliseconds since the epoch. */
  readonly at: number;
  readonly events: number;
  readonly bytes: number;
}

/** The events of one request. */
export interface EventBatch extends BatchSummary {
  readonly body: string;
}

/** The operations of the outbox. A store also keeps the `eventJson` of each entry that it archives,
 *  and `archive.expire` removes events and batches as it does messages. */
export interface EventOperations {
  'event.append': { request: Pick<StoredEvent, 'owner' | 'at' | 'json'>; reply: null };
  /** The oldest rows, up to the one with which they reach about `maxLength` characters. */
  'event.read': { request: { readonly maxLength: number }; reply: EventPage };
  /** Removes rows of events and batches, and adds batches, in one transaction. A batch that is there already stays. */
  'batch.replace': {
    request: {
      readonly events: readonly number[];
      readonly batches: readonly string[];
      readonly by: readonly EventBatch[];
    };
    reply: null;
  };
  /** All batches, the oldest first. */
  'batch.list': { request: object; reply: readonly BatchSummary[] };
  /** The body of a batch. */
  'batch.read': { request: { readonly id: string }; reply: string | null };
}
