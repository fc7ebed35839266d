/** The messages that a client without acknowledgements was written since shortly before its last sign of life. Its line
 *  may be dead, and the log keeps no text of them, so they are kept here to be opened again. Spec: RFC 6120 §4.6,
 *  DESIGN D16, D33. Not here: what a reopening does (machines/inbox/receipts.ts). @module */
import { reopen } from '../../../machines/inbox/receipts.ts';
import type { Entry, Reader } from '../../../machines/inbox/state.ts';
import { delayOf, noteUnsaved } from '../../../machines/inbox/steps.ts';
import { defaultQueueLimits } from '../../../machines/resource/counts.ts';

const MARGIN_MS = delayOf('margin', undefined) as number;

export class ConfirmedTexts {
  readonly #reader: Reader;
  /** The oldest first. */
  readonly #texts = new Map<Entry, { readonly at: number; readonly length: number }>();
  #length = 0;

  constructor(reader: Reader) {
    this.#reader = reader;
  }

  /** Beyond the characters that a client may leave unacknowledged, the oldest count as received. */
  add(entry: Entry, at: number, length: number): void {
    this.#delete(entry);
    this.#texts.set(entry, { at, length });
    this.#length += length;
    this.#reader.recent.add(entry.position);
    this.#trustWhile(() => this.#length > defaultQueueLimits.queue);
  }

  /** The client has sent an element, which may have crossed what is younger than the margin. */
  noteSignOfLife(now: number): void {
    this.#trustWhile((at) => at <= now - MARGIN_MS);
  }

  /** Takes their receipts back, within a step in which the session takes no more messages. */
  reopen(): void {
    const { inbox, recent } = this.#reader;
    for (const entry of this.#texts.keys()) {
      const present = inbox.entries.getOrInsert(entry.position, entry);
      present.address = undefined;
      recent.add(entry.position);
      noteUnsaved(inbox, present);
    }
    reopen(this.#reader);
    this.#trustWhile(() => true);
  }

  #trustWhile(isTrusted: (at: number) => boolean): void {
    for (const [entry, { at }] of this.#texts) {
      if (!isTrusted(at)) return;
      this.#delete(entry);
      // A login has doubts of its own.
      if (this.#reader.login === undefined) this.#reader.recent.delete(entry.position);
    }
  }

  #delete(entry: Entry): void {
    this.#length -= this.#texts.get(entry)?.length ?? 0;
    this.#texts.delete(entry);
  }
}
