/** Holds an export between reading and writing, in a temporary SQLite database. So the whole export is checked before
 *  the store changes, its parts may come in any order, and memory stays bounded. SQLite unlinks the file at once, so
 *  it is gone however the process ends. @module */
import { DatabaseSync } from 'node:sqlite';
import type { StatementSync } from 'node:sqlite';
import type { BareJid } from '../../machines/vocabulary.ts';
import type { Subscription } from '../core/state/privacy-list.ts';
import type { ArchiveEntry } from '../core/store/archive-operations.ts';
import type { ItemRecord, NodeAffiliation, NodeRecord } from '../core/store/node-operations.ts';
import type { RoomRecord, RosterRecord, ScramKeys } from '../core/store/store.ts';

/** The kinds of parts that an account or a room has, and their values. A comment names the key of a kind that has
 *  one. */
export interface Parts {
  account: true;
  /** By the name of the account, as the export has it. */
  spelling: true;
  disabled: true;
  password: string;
  /** By mechanism. */
  keys: ScramKeys;
  /** Why the password in the export can't be used. */
  locked: string;
  /** By address. */
  contact: Pick<RosterRecord, 'name' | 'groups' | 'approved'> & { subscription: Subscription; isAsked: boolean };
  /** By the address that asks. */
  request: string;
  vcard: string;
  /** The display name. */
  name: string;
  /** By namespace and name, as in the store. */
  private: string;
  privacy: string;
  /** By former id, or by a number. */
  offline: { at: number; xml: string; formerId: string | undefined };
  /** By name. */
  node: NodeRecord['options'];
  /** By address, in the scope of a node. */
  affiliation: NodeAffiliation;
  subscription: true;
  /** By id, in the scope of a node. */
  item: Omit<ItemRecord, 'id'>;
  room: Omit<RoomRecord, 'vcard'>;
  /** What a format keeps until it knows the owner. */
  deferred: unknown;
}

/** Which of an owner's parts of one kind is meant. */
export interface PartName {
  readonly scope?: string;
  readonly key?: string;
  /** Parts are read by this number, and then in the order in which they were put. */
  readonly rank?: number;
}

/** The parts and the archived messages of an export. */
export class Staging {
  readonly #database = new DatabaseSync('');
  readonly #statements = new Map<string, StatementSync>();

  constructor() {
    // The transaction is never committed, since the database ends with the process.
    this.#database.exec(`
      PRAGMA journal_mode = OFF;
      PRAGMA cache_size = -16384;
      CREATE TABLE part (kind, owner, scope, key, rank, value, UNIQUE (kind, owner, scope, key));
      CREATE TABLE message (owner, former_id, rank, entry, UNIQUE (owner, former_id));
      BEGIN`);
  }

  /** Keeps a part, in the place of one with the same name. */
  put<K extends keyof Parts>(kind: K, owner: string, value: Parts[K], name: PartName = {}): void {
    const { scope = '', key = '', rank = 0 } = name;
    const insert = this.#prepared('INSERT OR REPLACE INTO part VALUES (?, ?, ?, ?, ?, ?)');
    insert.run(kind, owner, scope, key, rank, JSON.stringify(value));
  }

  /** Keeps a part unless there is one with the same name. */
  putDefault<K extends keyof Parts>(kind: K, owner: string, value: Parts[K], name: PartName = {}): void {
    if (this.get(kind, owner, name) === undefined) this.put(kind, owner, value, name);
  }

  get<K extends keyof Parts>(kind: K, owner: string, { scope = '', key = '' }: PartName = {}): Parts[K] | undefined {
    const select = this.#prepared('SELECT value FROM part WHERE kind = ? AND owner = ? AND scope = ? AND key = ?');
    const row = select.get(kind, owner, scope, key);
    return row && (JSON.parse(row['value'] as string) as Parts[K]);
  }

  /** Whether an owner has any part of one kind. */
  has(kind: keyof Parts, owner: string, scope = ''): boolean {
    const select = this.#prepared('SELECT 1 FROM part WHERE kind = ? AND owner = ? AND scope = ? LIMIT 1');
    return select.get(kind, owner, scope) !== undefined;
  }

  remove(kind: keyof Parts, owner: string, { scope = '', key = '' }: PartName = {}): void {
    this.#prepared('DELETE FROM part WHERE kind = ? AND owner = ? AND scope = ? AND key = ?').run(
      kind,
      owner,
      scope,
      key,
    );
  }

  /** An owner's parts of one kind. Loops may be nested only for different kinds. */
  *all<K extends keyof Parts>(kind: K, owner: string, scope = ''): Generator<[key: string, value: Parts[K]]> {
    const select = this.#prepared(
      `SELECT key, value FROM part WHERE kind = '${kind}' AND owner = ? AND scope = ? ORDER BY rank, rowid`,
    );
    for (const { key, value } of select.iterate(owner, scope))
      yield [key as string, JSON.parse(value as string) as Parts[K]];
  }

  /** The accounts and rooms that have a part of one of these kinds, sorted. */
  owners(...kinds: readonly (keyof Parts)[]): BareJid[] {
    return this.#prepared('SELECT DISTINCT owner FROM part WHERE kind IN (SELECT value FROM json_each(?)) ORDER BY 1')
      .all(JSON.stringify(kinds))
      .map(({ owner }) => owner as BareJid);
  }

  /** @param rank the message's place among those of all archives: a time in milliseconds
   *  @returns false when the archive has a message with this former id already */
  addMessage(entry: ArchiveEntry, rank: number): boolean {
    const insert = this.#prepared('INSERT OR IGNORE INTO message VALUES (?, ?, ?, ?)');
    return insert.run(entry.owner, entry.formerId ?? null, rank, JSON.stringify(entry)).changes === 1;
  }

  /** Sorts the messages, after the last was added. */
  sortMessages(): void {
    this.#database.exec('CREATE INDEX message_rank ON message (rank)');
  }

  countMessages(): number {
    return this.#prepared('SELECT count(*) AS count FROM message').get()?.['count'] as number;
  }

  /** The messages of all archives, oldest first: a store numbers them by time, across archives. */
  *messages(): Generator<ArchiveEntry> {
    for (const { entry } of this.#prepared('SELECT entry FROM message ORDER BY rank, rowid').iterate())
      yield JSON.parse(entry as string) as ArchiveEntry;
  }

  close(): void {
    this.#database.close();
  }

  #prepared(sql: string): StatementSync {
    return this.#statements.getOrInsertComputed(sql, () => this.#database.prepare(sql));
  }
}
