/** The archives of the store in memory. Not here: whose they may be (memory.ts), what waits for an account
 *  (memory-offline.ts). @module */
import { includes, type Ranges } from '../../../machines/inbox/ranges.ts';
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
  hasPosition?: boolean;
}

/** An archived message at its position in the owner's log. */
interface Logged {
  readonly sequence: number;
  readonly kept: Kept;
}

/** The index of the first message behind a position, in a list that is in their order.
 *  @internal */
export function indexAfter(all: readonly Pick<Logged, 'sequence'>[], position: number): number {
  let low = 0;
  for (let high = all.length; low < high;) {
    const middle = (low + high) >>> 1;
    if ((all[middle] as Logged).sequence <= position) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** All archives.
 *  @internal */
export class Archives {
  /** All messages in the order of their numbers, and the same messages by owner. */
  readonly #all = new Map<number, Kept>();
  readonly #byOwner = new Map<BareJid, Kept[]>();
  readonly #logs = new Map<BareJid, Logged[]>();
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
    this.#byOwner.getOrInsert(owner, []).push(kept);
    this.#all.set(id, kept);
    return kept;
  }

  find(owner: BareJid, id: number): Kept | undefined {
    const kept = this.#all.get(id);
    return kept?.owner === owner ? kept : undefined;
  }

  /** The messages of one archive, in the order of their numbers. */
  of(owner: BareJid): readonly Kept[] {
    return this.#byOwner.get(owner) ?? [];
  }

  /** The messages of one archive that have a position, in the order of those. */
  logOf(owner: BareJid): readonly Logged[] {
    return this.#logs.get(owner) ?? [];
  }

  /** Gives a message a position, unless it has one. */
  link(kept: Kept, sequence: number): void {
    if (kept.hasPosition || kept.isExpired) return;
    kept.hasPosition = true;
    const log = this.#logs.getOrInsert(kept.owner, []);
    log.splice(indexAfter(log, sequence), 0, { sequence, kept });
  }

  /** Takes these positions from the messages of an archive, and those of the expired ones. */
  unlink(owner: BareJid, positions: Ranges = []): void {
    const log = this.#logs.get(owner);
    if (log === undefined) return;
    for (const { sequence, kept } of log) kept.hasPosition = !kept.isExpired && !includes(positions, sequence);
    const left = log.filter(({ kept }) => kept.hasPosition);
    this.#logs.set(owner, left);
  }

  read(query: ArchiveQuery): ArchivePage | null {
    const { owner, ids, countTo } = query;
    if (numbersIn(query).some((id) => this.find(owner, id) === undefined)) return null;
    const named = ids && [...new Set(ids)].sort((a, b) => a - b).flatMap((id) => this.find(owner, id) ?? []);
    const found = (): Iterable<Kept> => matching(named ?? this.of(owner), query);
    const [messages, more] = fitting(found(), query);
    const plain = messages.map(({ id, peer: by, at, xml, sender, formerId }) => ({
      id,
      peer: by,
      at,
      xml,
      ...(sender !== undefined && { sender }),
      ...(formerId !== undefined && { formerId }),
    }));
    return {
      messages: plain,
      more,
      ...(countTo !== undefined && { count: Math.min([...found()].length, countTo + 1) }),
    };
  }

  replace(owner: BareJid, id: number, xml: string): boolean {
    const kept = this.find(owner, id);
    if (kept !== undefined) kept.xml = xml;
    return kept !== undefined;
  }

  expire(before: number, limit: number): number {
    let count = 0;
    const owners = new Set<BareJid>();
    for (const kept of this.#all.values()) {
      if (count >= limit) break;
      if (kept.at >= before) continue;
      kept.isExpired = true;
      this.#all.delete(kept.id);
      owners.add(kept.owner);
      count += 1;
    }
    for (const owner of owners) {
      const left = this.of(owner).filter(({ isExpired }) => !isExpired);
      this.#byOwner.set(owner, left);
      this.unlink(owner);
    }
    return count;
  }

  remove(owner: BareJid): void {
    for (const { id } of this.of(owner)) this.#all.delete(id);
    this.#byOwner.delete(owner);
    this.#logs.delete(owner);
  }
}

/** The messages that a query leaves, one by one from the end that it asks for, so that a page reads no further. */
function* matching(all: readonly Kept[], query: ArchiveQuery): Generator<Kept> {
  const { with: peer, formerId, isLast, after = -1, before = Infinity, start = 0, end = Infinity } = query;
  for (let count = 0; count < all.length; count += 1) {
    const message = all[isLast ? all.length - 1 - count : count] as Kept;
    const isMatch =
      message.id > after
      && message.id < before
      && message.at >= start
      && message.at <= end
      && (formerId === undefined || formerId === message.formerId)
      && (peer === undefined || peer === message.peer || peer === partsOf(message.peer)[0]);
    if (isMatch) yield message;
  }
}
