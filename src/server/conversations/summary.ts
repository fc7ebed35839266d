/** The last message of a conversation, and how many messages its reader has not read. Her read position only moves
 *  forward, a marker for an unknown message is ignored, and her own messages mark nothing. Spec: XEP-0333 §5,
 *  XEP-0490 §5.1. Not here: where summaries are kept (rows.ts, cache.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { ArchiveIds } from '../../core/archive/ids.ts';
import { mostScanned, type Entry } from './entries.ts';

/** Counting stops at so many unread messages. */
export const mostUnread = 1_000;

/** A conversation as it was when the entry `upTo` was its newest. Entries are named by their archive numbers. */
export interface Summary {
  readonly upTo: number;
  /** The oldest entry that is counted or shown. The summary is void once that has expired. */
  readonly oldest: number;
  /** The time of that entry. Summaries in a document (cache.ts) lack it. */
  readonly since?: number | undefined;
  /** The entry up to which she has read; 0 if none is known. */
  readonly readUpTo: number;
  /** The read position of XEP-0490 that is taken into account. */
  readonly displayed?: string | undefined;
  readonly unread: number;
  /** There may be more unread messages than were counted. */
  readonly isCapped: boolean;
  /** The last message with its time, and its newest correction. */
  readonly last?: { readonly id: number; readonly at: number; readonly correction?: number | undefined } | undefined;
}

/** Whose summary is wanted, and what is known before the archive is read. */
export interface Reading {
  readonly reader: BareJid;
  readonly ids: ArchiveIds;
  /** The stanza id that her clients have published as their read position. */
  readonly displayed: string | undefined;
  /** An earlier summary that is not void. */
  readonly known: Summary | undefined;
}

/** What newer entries say about older ones that have yet to be read. */
class References {
  readonly #reading: Reading;
  /** A stanza id is kept as its number, so that nobody can imitate it with an id of their own (XEP-0333 §4.3). */
  readonly #markers = new Set<number | string>();
  /** By the number of a message: that of its newest correction. */
  readonly #edits = new Map<number, number | 'retracted'>();

  constructor(reading: Reading) {
    this.#reading = reading;
  }

  get hasMarkers(): boolean {
    return this.#markers.size > 0;
  }

  get hasEdits(): boolean {
    return this.#edits.size > 0;
  }

  addMarker(id: string): void {
    this.#markers.add(this.#reading.ids.numberOf(id) ?? id);
  }

  /** Clients count their ids alike, and receipts repeat them, so such an id only names a text of somebody else. */
  isMarked({ archived: { id, formerId }, author, kind, names }: Entry): boolean {
    const isText = author !== this.#reading.reader && kind !== 'other' && kind !== 'marker';
    return [id, formerId ?? id, ...(isText ? names : [])].some((name) => this.#markers.has(name));
  }

  /** Notes what an entry says about older ones.
   *  @returns what newer ones have made of it */
  take({ archived: { id }, author, kind, target, edited }: Entry): number | 'retracted' | undefined {
    if (kind === 'marker' && author === this.#reading.reader) this.addMarker(target);
    const edit = this.#edits.get(id);
    this.#edits.delete(id);
    if (edited === undefined) return edit;
    const original = edited.original.id;
    if (kind === 'retraction' || edit === 'retracted') this.#edits.set(original, 'retracted');
    else if (!this.#edits.has(original)) this.#edits.set(original, edit ?? id);
    return edit;
  }
}

/** Reads back to her read position, or only to the known summary if nothing newer refers to the entries of that.
 *  @param entries the newest first */
export async function summarize(entries: AsyncIterable<Entry>, reading: Reading): Promise<Summary> {
  const { reader, displayed, known } = reading;
  const references = new References(reading);
  if (displayed !== undefined && displayed !== known?.displayed) references.addMarker(displayed);
  let [upTo, oldest, unread, scanned, readUpTo] = [0, 0, 0, 0, known?.readUpTo ?? 0];
  let [isCapped, last]: [boolean, Summary['last']] = [false, undefined];
  let since: number | undefined;
  for await (const entry of entries) {
    const { id, at } = entry.archived;
    if (upTo === 0) [upTo, oldest, since] = [id, id, at];
    if (id === known?.upTo && id > readUpTo && !references.hasMarkers && !references.hasEdits) {
      [unread, last, oldest, since] = [unread + known.unread, last ?? known.last, known.oldest, known.since];
      isCapped = known.isCapped || unread > mostUnread;
      break;
    }
    if (references.isMarked(entry)) readUpTo = Math.max(readUpTo, id);
    const edit = references.take(entry);
    if (entry.kind === 'message' && edit !== 'retracted') {
      const isUnread = id > readUpTo && entry.author !== reader;
      if (isUnread) unread += 1;
      if (isUnread || last === undefined) [oldest, since] = [id, at];
      last ??= { id, at, correction: edit };
    }
    if (id <= readUpTo && last !== undefined) break;
    isCapped = unread > mostUnread || (scanned += 1) > mostScanned;
    if (isCapped) break;
  }
  return { upTo, oldest, since, readUpTo, displayed, unread: Math.min(unread, mostUnread), isCapped, last };
}
