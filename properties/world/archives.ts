/** The archives of a simulated store: a list. Spec: src/core/store/archive-operations.ts. Not here: what waits for an
 *  account (contents.ts). @module */
import type { BareJid } from '../../machines/vocabulary.ts';
import type {
  ArchivedMessage,
  ArchiveEntry,
  ArchivePage,
  ArchiveQuery,
} from '../../src/core/store/archive-operations.ts';

type Kept = ArchivedMessage & Pick<ArchiveEntry, 'owner'>;

/** All archives of a store. */
export class Archives {
  #all: Kept[] = [];
  #last = 0;

  append({ owner, peer, at, xml, sender }: ArchiveEntry): ArchivedMessage {
    const kept = { id: (this.#last += 1), owner, peer, at, xml, ...(sender !== undefined && { sender }) };
    this.#all.push(kept);
    return kept;
  }

  /** One archive, oldest first. */
  of(owner: BareJid): readonly ArchivedMessage[] {
    return this.#all.filter((message) => message.owner === owner);
  }

  find(owner: BareJid, id: number): ArchivedMessage | undefined {
    return this.#all.find((message) => message.owner === owner && message.id === id);
  }

  read(query: ArchiveQuery): ArchivePage | null {
    const {
      owner,
      with: peer,
      start = -Infinity,
      end = Infinity,
      after = -Infinity,
      before = Infinity,
      ids,
      isLast,
      limit,
      maxLength,
      countTo,
    } = query;
    if (
      [query.after, query.before, ...(ids ?? [])].some((id) => id !== undefined && this.find(owner, id) === undefined)
    )
      return null;
    const isWith = (other: string): boolean => peer === undefined || other === peer || other.startsWith(`${peer}/`);
    const found = this.of(owner).filter(
      ({ id, at, peer: other }) =>
        id > after && id < before && at >= start && at <= end && (ids?.includes(id) ?? true) && isWith(other),
    );
    let length = 0;
    const fits = ({ xml }: ArchivedMessage, index: number): boolean =>
      index < limit && ((length += xml.length) <= maxLength || index === 0);
    const wanted = isLast ? found.toReversed() : found;
    const tooMany = wanted.findIndex((message, index) => !fits(message, index));
    const page = wanted.slice(0, tooMany < 0 ? undefined : tooMany);
    return {
      messages: isLast ? page.reverse() : page,
      more: tooMany >= 0,
      ...(countTo !== undefined && { count: Math.min(found.length, countTo + 1) }),
    };
  }

  replace(owner: BareJid, id: number, xml: string): boolean {
    const isThere = this.find(owner, id) !== undefined;
    if (isThere) this.#all = this.#all.map((message) => (message.id === id ? { ...message, xml } : message));
    return isThere;
  }

  expire(before: number, limit: number): number {
    const old = new Set(this.#all.filter(({ at }) => at < before).slice(0, limit));
    this.#all = this.#all.filter((message) => !old.has(message));
    return old.size;
  }
}
