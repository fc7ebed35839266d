/** Chooses the requests of a store's next transaction, so that who has asked for much waits behind itself, and not in
 *  front of others. Each batch has all requests of every account that has few waiting: so a quiet user's message is in
 *  the commit after the one that is under way. The other accounts take turns in what room is left. The requests of one
 *  account or room keep their order (core/store/store.ts). Accounts that log in while the store is behind share one
 *  allowance, or thousands of them would all be quiet, and established sessions would wait for their huge batches.
 *  Not here: who carries a batch out (sqlite/batched-store.ts, postgres/store.ts). @module */
import type { ArchiveEntry } from '../core/store/archive-operations.ts';
import type { StoreRequest } from '../core/store/store.ts';
import { accountsIn } from '../core/store/shared-operations.ts';

/** The owner of the list of rooms. It is first read amid the logins after a start; without an owner it would pull all
 *  their requests into one batch. */
const roomList = 'list of rooms';

const textsOf = ({ room }: { readonly room?: string | undefined }): string => `texts of ${room}`;

/** The accounts and rooms whose data a request reads or changes; the first is the one whose turn it takes. Undefined
 *  where that may be anybody's: such a request overtakes nothing, and nothing overtakes it.
 *  @internal */
export function ownersOf(request: StoreRequest): readonly string[] | undefined {
  if ('listing' in request) return [request.record.room, roomList];
  const sharing = ownersOfShared(request);
  if (sharing !== undefined) return sharing;
  switch (request.op) {
    case 'archive.append':
      return ownersOfEntries(request.entries);
    case 'inbox.save':
      // An erasure must find the shared texts that an earlier save brings.
      return [
        request.account,
        ...new Set(request.texts.flatMap((text) => ('shared' in text ? textsOf(text.shared) : []))),
      ];
    case 'item.last':
      return request.reader === undefined ? request.owners : [request.reader, ...request.owners];
    case 'room.remove':
      return [request.room, roomList];
    case 'archive.expire':
      // It may come a little earlier or later. As a barrier it would pull all that waits into its batch.
      return ['expiry'];
    case 'account.remove':
      // It also changes what the nodes of others say of the account.
      return undefined;
    default:
      // A home holds its requests to others back until its notes are durable, so notes have turns of their own.
      if ('shard' in request && 'owner' in request) return [`notes of ${request.owner}`, request.owner];
      if ('account' in request) return [request.account];
      if ('room' in request) return [request.room];
      if ('owner' in request) return [request.owner];
      if (/^room\./.test(request.op)) return [roomList];
      return /^(event|batch)\./.test(request.op) ? ['the sender of webhooks'] : undefined;
  }
}

/** A room's texts are an owner of their own, or the room's next message would pull all its events into one batch. An
 *  event for one account takes her turn, as any message does. */
function ownersOfShared(request: {
  readonly op: string;
  readonly room?: string | undefined;
}): readonly string[] | undefined {
  if (request.op === 'missed.writeAll') return accountsIn(request);
  if (request.op !== 'offline.share' && request.op !== 'text.find' && request.op !== 'text.replace') return undefined;
  const [texts, accounts] = [textsOf(request), accountsIn(request) ?? []];
  return accounts.length === 1 ? [...accounts, texts] : [texts].concat(accounts);
}

/** Of two entries the first is the sender's. A single one may be the recipient's or a room's, whose turn others could
 *  use up: it takes the turn of its conversation. */
function ownersOfEntries(entries: readonly ArchiveEntry[]): readonly string[] {
  const [first] = entries;
  const isSingle = first !== undefined && entries.length === 1;
  return isSingle ? [`${first.owner} ${first.peer}`, first.owner] : entries.map(({ owner }) => owner);
}

/** What a request shows of the account whose turn it takes.
 *  @internal */
export type Activity = 'login' | 'chat';

/** A login that a directory checks reads no credentials, but its first session reads the roster.
 *  @internal */
export function activityOf({ op }: StoreRequest): Activity | undefined {
  if (op === 'credentials.read' || op === 'roster.read') return 'login';
  return op === 'archive.append' ? 'chat' : undefined;
}

/** A write for so many accounts, or of so many texts, takes about as long as an ordinary request. */
const accountsPerRequest = 16;

/** For how many ordinary requests one counts in a batch.
 *  @internal */
export const weightOf = (request: StoreRequest): number =>
  Math.ceil(((request.op === 'inbox.save' ? request.texts : accountsIn(request))?.length || 1) / accountsPerRequest);

/** The most accounts that are remembered to log in, since a stranger can try any number of names. */
const mostLogins = 100_000;

/** A batch is filled up to so many requests, which bounds the time of a transaction. It has more only where quiet
 *  accounts have more, or have to follow more.
 *  @internal */
export const batchSize = 256;

/** The sizes that decide a batch, in requests. With small ones a simulation reaches in a few requests what takes
 *  hundreds otherwise.
 *  @internal */
export interface BatchLimits {
  readonly batchSize: number;
  /** An account with up to so many waiting requests is quiet. */
  readonly quietLength: number;
  /** From so many requests on, quiet accounts have to wait for the next batch too. */
  readonly quietLimit: number;
  /** The most requests of a busy account in one turn. Neighbours in an archive share the pages of its indexes, and
   *  their recipient gets them in one write, so short turns would make each message dearer. */
  readonly turnLength: number;
}

/** @internal */
export const batchLimits: BatchLimits = { batchSize, quietLength: 8, quietLimit: 4_096, turnLength: 64 };

interface Entry<Item> {
  /** Undefined once its batch is taken. */
  item: Item | undefined;
  readonly number: number;
  readonly weight: number;
  readonly owners: readonly string[];
  /** The entries that this one must not overtake; undefined once it is in a batch. */
  behind: (Entry<Item> | undefined)[] | undefined;
  readonly line: Line<Item>;
  /** The next entry that takes a turn of the same account. */
  next: Entry<Item> | undefined;
}

/** The entries that take the turns of one account, as a list. */
interface Line<Item> {
  first: Entry<Item> | undefined;
  last: Entry<Item> | undefined;
  /** The weight of those that are in no batch yet. */
  length: number;
}

/** A dead entry in V8's old generation keeps all behind it alive until the next full collection. So that their requests
 *  can still die young, an entry lets go of its item. */
function takeItem<Item>(entry: Entry<Item>): Item {
  const item = entry.item as Item;
  entry.item = undefined;
  return item;
}

/** Unlinks the first entries of a line as far as they are in a batch. Another line's turn may have taken them there,
 *  and under overload they would pile up until this line's own. */
function dropMoved<Item>(line: Line<Item>): void {
  for (let entry = line.first; entry !== undefined && entry.behind === undefined; entry = line.first) {
    line.first = entry.next;
    entry.next = undefined;
  }
}

/** The entries of a transaction, and their weight. */
interface Batch<Item> {
  readonly entries: Entry<Item>[];
  length: number;
}

/** The requests that wait for a store.
 *  @internal */
export class FairBatches<Item> {
  readonly #ownersOf: (item: Item) => readonly string[] | undefined;
  readonly #activityOf: ((item: Item) => Activity | undefined) | undefined;
  readonly #weightOf: (item: Item) => number;
  readonly #limits: BatchLimits;
  /** The accounts that have begun a login since the store fell behind, and have sent no message after that. */
  readonly #loggingIn = new Set<string>();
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

  constructor(
    owners: (item: Item) => readonly string[] | undefined,
    limits = batchLimits,
    activity?: (item: Item) => Activity | undefined,
    weight: (item: Item) => number = () => 1,
  ) {
    this.#weightOf = weight;
    this.#activityOf = activity;
    this.#ownersOf = owners;
    this.#limits = limits;
  }

  get size(): number {
    return this.#entries + this.#added.length;
  }

  add(item: Item): void {
    this.#added.push(item);
  }

  /** Takes the next batch out, in the order in which its items were added.
   *  @param size how far it is filled; with `Infinity` it has all items */
  take(size = this.#limits.batchSize): Item[] {
    const added = this.#added;
    this.#added = [];
    if (this.#entries === 0 && added.reduce((sum, item) => sum + this.#weightOf(item), 0) <= size) {
      if (this.#loggingIn.size > 0) this.#loggingIn.clear();
      return added;
    }
    for (const item of added) this.#enter(item);
    const { quietLength, quietLimit, turnLength } = this.#limits;
    const batch: Batch<Item> = { entries: [], length: 0 };
    let loginRoom = size / 2;
    for (const [account, line] of this.#lines) {
      if (batch.length >= quietLimit) break;
      if (line.length > quietLength) continue;
      if (this.#loggingIn.has(account)) {
        if (loginRoom <= 0) continue;
        loginRoom -= line.length;
      }
      this.#serve(line, Infinity, batch);
      this.#lines.delete(account);
    }
    // However many quiet accounts there are, one busy account has its turn. A line that is set again comes again in
    // this loop, after all others.
    const room = Math.max(size, batch.length + 1);
    for (const [account, line] of this.#lines) {
      if (batch.length >= room) break;
      if (size < Infinity && line.length <= quietLength && this.#loggingIn.has(account)) continue;
      this.#serve(line, Math.min(room, batch.length + turnLength), batch);
      this.#lines.delete(account);
      if (line.length > 0) this.#lines.set(account, line);
    }
    this.#entries -= batch.entries.length;
    if (this.#entries === 0) this.#lines.clear();
    return batch.entries.sort((a, b) => a.number - b.number).map(takeItem);
  }

  #enter(item: Item): void {
    const owners = this.#ownersOf(item) ?? [];
    // An array that is pushed to reserves room for 17, which the collector would copy for each waiting request.
    const ahead = owners.length === 0 ? [...this.#newest.values()] : owners.map((owner) => this.#newest.get(owner));
    // The subscribers of a room are mostly behind one and the same request.
    const behind = owners.length > accountsPerRequest ? [...new Set(ahead)] : ahead;
    const [account = ''] = owners;
    const activity = this.#activityOf?.(item);
    if (activity === 'chat') this.#loggingIn.delete(account);
    else if (activity === 'login' && this.#loggingIn.size < mostLogins) this.#loggingIn.add(account);
    const line = this.#lines.get(account) ?? { first: undefined, last: undefined, length: 0 };
    const weight = this.#weightOf(item);
    const entry: Entry<Item> = { item, number: this.#numbers++, weight, owners, behind, line, next: undefined };
    if (this.#barrier !== undefined) behind.push(this.#barrier);
    for (const owner of owners) this.#newest.set(owner, entry);
    if (owners.length === 0) {
      this.#newest.clear();
      this.#barrier = entry;
    }
    if (line.last === undefined) this.#lines.set(account, line);
    else line.last.next = entry;
    line.first ??= entry;
    line.last = entry;
    line.length += weight;
    this.#entries += 1;
  }

  /** Moves the entries of a line into a batch, until that has so many. */
  #serve(line: Line<Item>, until: number, batch: Batch<Item>): void {
    while (line.first !== undefined && batch.length < until) this.#move(line.first, batch);
  }

  /** Moves an entry into a batch, and with it all that it must not overtake. */
  #move(first: Entry<Item>, batch: Batch<Item>): void {
    const due = [first];
    for (let entry = due.pop(); entry !== undefined; entry = due.pop()) {
      if (entry.behind === undefined) continue;
      for (const before of entry.behind) if (before?.behind !== undefined) due.push(before);
      entry.behind = undefined;
      entry.line.length -= entry.weight;
      batch.length += entry.weight;
      batch.entries.push(entry);
      for (const owner of entry.owners) if (this.#newest.get(owner) === entry) this.#newest.delete(owner);
      if (this.#barrier === entry) this.#barrier = undefined;
      dropMoved(entry.line);
    }
  }
}
