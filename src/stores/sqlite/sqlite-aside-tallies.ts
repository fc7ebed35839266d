/** Keeps the set-aside messages of an account within their age and their limit, without counting them for each new
 *  one. Not here: how they are written and read (sqlite-aside.ts). @module */
import type { DatabaseSync, StatementSync } from 'node:sqlite';
import type { Aside } from '../../core/store/store.ts';

/** The messages that have one limit: those of rooms, or the others. */
interface Kind {
  count: number;
  /** All of them are behind this number. */
  after: number;
}

interface Tally {
  readonly others: Kind;
  readonly ofRooms: Kind;
  /** None was set aside before this time. */
  oldest: number;
}

/** So many accounts have a tally at most. */
const mostTallies = 20_000;

/** What is known of the set-aside messages of some accounts. An account without a tally is counted anew.
 *  @internal */
export class AsideTallies {
  readonly #tallies = new Map<number, Tally>();
  readonly #count: StatementSync;
  readonly #expire: StatementSync;
  readonly #findLastExcess: StatementSync;
  readonly #remove: StatementSync;

  constructor(database: DatabaseSync) {
    // A tally that is too high would cost a message. So the database itself reports each removal, whatever its cause.
    database.function('aside_removed', (account) => (this.forget(account as number), null));
    database.exec(`
      CREATE TEMP TRIGGER IF NOT EXISTS aside_removed AFTER DELETE ON aside BEGIN
        SELECT aside_removed(old.account);
      END`);
    this.#count = database.prepare(`
      SELECT count(*) AS kept, min(at) AS oldest, (
        SELECT count(*) FROM offline INDEXED BY offline_of_rooms CROSS JOIN aside USING (account, sequence)
        WHERE account = :account AND room IS NOT NULL) AS ofRooms
      FROM aside WHERE account = :account`);
    this.#expire = database.prepare(`
      DELETE FROM offline WHERE account = :account AND sequence IN (
        SELECT sequence FROM aside WHERE account = :account AND at < :since)`);
    this.#findLastExcess = database.prepare(`
      SELECT sequence FROM aside CROSS JOIN offline USING (account, sequence)
      WHERE account = ? AND sequence > ? AND (room IS NOT NULL) = ? ORDER BY aside.sequence LIMIT 1 OFFSET ? - 1`);
    this.#remove = database.prepare(`
      DELETE FROM offline WHERE account = ? AND sequence > ? AND (room IS NOT NULL) = ? AND sequence <= ?
        AND EXISTS (SELECT 1 FROM aside WHERE account = offline.account AND sequence = offline.sequence)`);
  }

  /** New messages have been set aside, behind all others of their account. */
  add(account: number, others: number, ofRooms: number, at: number): void {
    const tally = this.#tallies.get(account);
    if (tally === undefined) return;
    tally.others.count += others;
    tally.ofRooms.count += ofRooms;
    tally.oldest = Math.min(tally.oldest, at);
  }

  /** Drops the tally of an account, or all. */
  forget(account?: number): void {
    if (account === undefined) this.#tallies.clear();
    else this.#tallies.delete(account);
  }

  /** Removes what was set aside too long ago, and the oldest beyond the limit: of rooms and of others, each apart. */
  enforce(account: number, { since, limit }: Aside): void {
    let tally = this.#tallies.get(account) ?? this.#tallyOf(account);
    if (tally.oldest < since) {
      this.#expire.run({ account, since });
      tally = this.#tallyOf(account);
    }
    for (const kind of [tally.others, tally.ofRooms]) {
      if (kind.count <= limit) continue;
      const messages = [account, kind.after, Number(kind === tally.ofRooms)] as const;
      kind.after = this.#findLastExcess.get(...messages, kind.count - limit)?.['sequence'] as number;
      this.#remove.run(...messages, kind.after);
      kind.count = limit;
    }
    if (this.#tallies.size >= mostTallies) this.#tallies.clear();
    this.#tallies.set(account, tally);
  }

  #tallyOf(account: number): Tally {
    const row = this.#count.get({ account }) as { kept: number; ofRooms: number; oldest: number | null };
    const others = { count: row.kept - row.ofRooms, after: 0 };
    return { others, ofRooms: { count: row.ofRooms, after: 0 }, oldest: row.oldest ?? Infinity };
  }
}
