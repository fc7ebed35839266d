/** The archives of the store in memory. Not here: whose they may be, and what waits for an account (memory.ts).
 *  @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { ArchivedMessage, ArchiveEntry, ArchivePage, ArchiveQuery } from '../../core/store/archive-operations.ts';
import { numberAt, numbersIn, ownTime, partsOf, timeOf } from '../archive.ts';
import { fitting } from '../operations.ts';

/** One archived message. The offline queue shares this object, and with it the text.
 *  @internal */
export interface Kept extends ArchivedMessage {
  readonly owner: BareJid;
  xml: string;
  /** Whether the message has expired from the archive. */
  isExpired: boolean;
}

/** All archives.
 *  @internal */
export class Archives {
  /** All messages in the order of their numbers, and the same messages by owner. */
  readonly #all = new Map<number, Kept>();
  readonly #byOwner = new Map<BareJid, Map<number, Kept>>();
  #last = 0;

  append({ owner, peer, at, xml, sender, formerId }: Omit<ArchiveEntry, 'offline'>): Kept {
    const id = (this.#last = numberAt(at, this.#last));
    const kept = {
      id,
      owner,
      peer,
      at: ownTime(id, at) ?? timeOf(id),
      xml,
      ...(sender !== undefined && { sender }),
      ...(formerId !== undefined && { formerId }),
      isExpired: false,
    };
    const archive = this.#byOwner.get(owner) ?? new Map<number, Kept>();
    this.#byOwner.set(owner, archive.set(id, kept));
    this.#all.set(id, kept);
    return kept;
  }

  find(owner: BareJid, id: number): Kept | undefined {
    return this.#byOwner.get(owner)?.get(id);
  }

  read(query: ArchiveQuery): ArchivePage | null {
    const { owner, with: peer, ids, countTo, isLast } = query;
    if (numbersIn(query).some((id) => this.find(owner, id) === undefined)) return null;
    const { after = -1, before = Infinity, start = 0, end = Infinity } = query;
    const found = [...(this.#byOwner.get(owner)?.values() ?? [])].filter(
      (message) =>
        message.id > after
        && message.id < before
        && message.at >= start
        && message.at <= end
        && (query.formerId === undefined || query.formerId === message.formerId)
        && (ids?.includes(message.id) ?? true)
        && (peer === undefined || peer === message.peer || peer === partsOf(message.peer)[0]),
    );
    const [messages, more] = fitting(isLast ? found.toReversed() : found, query);
    const plain = messages.map(({ id, peer: by, at, xml, sender, formerId }) => ({
      id,
      peer: by,
      at,
      xml,
      ...(sender !== undefined && { sender }),
      ...(formerId !== undefined && { formerId }),
    }));
    return { messages: plain, more, ...(countTo !== undefined && { count: Math.min(found.length, countTo + 1) }) };
  }

  replace(owner: BareJid, id: number, xml: string): boolean {
    const kept = this.find(owner, id);
    if (kept !== undefined) kept.xml = xml;
    return kept !== undefined;
  }

  expire(before: number, limit: number): number {
    let count = 0;
    for (const kept of this.#all.values()) {
      if (count >= limit) break;
      if (kept.at >= before) continue;
      kept.isExpired = true;
      this.#all.delete(kept.id);
      this.#byOwner.get(kept.owner)?.delete(kept.id);
      count += 1;
    }
    return count;
  }

  remove(owner: BareJid): void {
    for (const id of this.#byOwner.get(owner)?.keys() ?? []) this.#all.delete(id);
    this.#byOwner.delete(owner);
  }
}
