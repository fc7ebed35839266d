/** Chooses the requests of a store's next transaction, so that who has asked for much waits behind itself, and not in
 *  front of others. Each batch has the oldest request of every account that waits: so a quiet user's message is in the
 *  commit after the one that is under way. The requests of one account or room keep their order (core/store/store.ts).
 *  Not here: who carries a batch out (sqlite/batched-store.ts, postgres/store.ts). @module */
import type { ArchiveEntry } from '../core/store/archive-operations.ts';
import type { AnyRequest } from '../core/store/operations.ts';

/** The accounts and rooms whose data a request reads or changes; the first is the one whose turn it takes. Undefined
 *  where that may be anybody's: such a request overtakes nothing, and nothing overtakes it.
 *  @internal */
export function ownersOf(request: AnyRequest): readonly string[] | undefined {
  switch (request.op) {
    case 'archive.append':
      return ownersOfEntries(request.entries);
    case 'item.last':
      return request.reader === undefined ? request.owners : [request.reader, ...request.owners];
    case 'room.write':
      return [request.record.room];
    case 'account.remove':
      // It also changes what the nodes of others say of the account.
      return undefined;
    default:
      if ('account' in request) return [request.account];
      if ('room' in request) return [request.room];
      return 'owner' in request ? [request.owner] : undefined;
  }
}

/** Of two entries the first is the sender's. A single one may be the recipient's or a room's, whose turn others could
 *  use up: it takes the turn of its conversation. */
function ownersOfEntries(entries: readonly ArchiveEntry[]): readonly string[] {
  const [first] = entries;
  const isSingle = first !== undefined && entries.length === 1;
  return isSingle ? [`${first.owner} ${first.peer}`, first.owner] : entries.map(({ owner }) => owner);
}

/** A batch is filled up to so many requests, which bounds the time of a transaction. It has more only where more
 *  accounts wait, or where the oldest request of one has to follow others.
 *  @internal */
export const batchSize = 256;

/** The most accounts that have their turn in one batch. */
const turnLimit = 4_096;

interface Entry<Item> {
  readonly item: Item;
  readonly number: number;
  readonly owners: readonly string[];
  /** The entries that this one must not overtake; undefined once it is in a batch. */
  behind: Entry<Item>[] | undefined;
  /** The next entry that takes a turn of the same account. */
  next: Entry<Item> | undefined;
}

/** The entries that take the turns of one account, as a list. */
interface Line<Item> {
  first: Entry<Item> | undefined;
  last: Entry<Item>;
}

/** The requests that wait for a store.
 *  @internal */
export class FairBatches<Item> {
  readonly #ownersOf: (item: Item) => readonly string[] | undefined;
  /** The items since the last batch. While all fit into one batch, none needs an entry. */
  #added: Item[] = [];
  /** The line whose turn is next comes first. */
  readonly #lines = new Map<string, Line<Item>>();
  /** The newest waiting entry of each owner, since the barrier. */
  readonly #newest = new Map<string, Entry<Item>>();
  /** The newest waiting entry that has no owners. */
  #barrier: Entry<Item> | undefined;
  #entries = 0;
  #numbers = 0;

  constructor(owners: (item: Item) => readonly string[] | undefined) {
    this.#ownersOf = owners;
  }

  get size(): number {
    return this.#entries + this.#added.length;
  }

  add(item: Item): void {
    this.#added.push(item);
  }

  /** Takes the next batch out, in the order in which its items were added.
   *  @param size how far it is filled; with `Infinity` it has all items */
  take(size = batchSize): Item[] {
    const added = this.#added;
    this.#added = [];
    if (this.#entries === 0 && added.length <= size) return added;
    for (const item of added) this.#enter(item);
    const batch: Entry<Item>[] = [];
    let turns = Math.min(this.#lines.size, turnLimit);
    // A line that is set again comes again in this loop, after all others.
    for (const [account, line] of this.#lines) {
      if (turns-- <= 0 && batch.length >= size) break;
      this.#lines.delete(account);
      const oldest = waitingIn(line);
      if (oldest !== undefined) this.#move(oldest, batch);
      if (waitingIn(line) !== undefined) this.#lines.set(account, line);
    }
    this.#entries -= batch.length;
    if (this.#entries === 0) this.#lines.clear();
    return batch.sort((a, b) => a.number - b.number).map(({ item }) => item);
  }

  #enter(item: Item): void {
    const owners = this.#ownersOf(item) ?? [];
    const behind = owners.length === 0 ? [...this.#newest.values()] : [];
    const entry: Entry<Item> = { item, number: this.#numbers++, owners, behind, next: undefined };
    if (this.#barrier !== undefined) behind.push(this.#barrier);
    for (const owner of owners) {
      const before = this.#newest.get(owner);
      if (before !== undefined) behind.push(before);
      this.#newest.set(owner, entry);
    }
    if (owners.length === 0) {
      this.#newest.clear();
      this.#barrier = entry;
    }
    const [account = ''] = owners;
    const line = this.#lines.get(account);
    if (line === undefined) this.#lines.set(account, { first: entry, last: entry });
    else line.last = line.last.next = entry;
    this.#entries += 1;
  }

  /** Moves an entry into a batch, and with it all that it must not overtake. */
  #move(first: Entry<Item>, batch: Entry<Item>[]): void {
    const due = [first];
    for (let entry = due.pop(); entry !== undefined; entry = due.pop()) {
      if (entry.behind === undefined) continue;
      for (const before of entry.behind) due.push(before);
      entry.behind = undefined;
      batch.push(entry);
      for (const owner of entry.owners) if (this.#newest.get(owner) === entry) this.#newest.delete(owner);
      if (this.#barrier === entry) this.#barrier = undefined;
    }
  }
}

/** The oldest entry of a line that is in no batch yet. */
function waitingIn<Item>(line: Line<Item>): Entry<Item> | undefined {
  while (line.first !== undefined && line.first.behind === undefined) line.first = line.first.next;
  return line.first;
}
