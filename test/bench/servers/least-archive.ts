/** The archive of the least server: a row for each owner, one index to find an owner's rows by, and a commit that is on
 *  disk before anybody gets the message. It commits as often as Waystate does, but in the server's only thread.
 *  @module */
import type { DatabaseSync, StatementSync } from 'node:sqlite';
import { commitIntervalMs } from '../../../src/stores/pace.ts';

interface Message {
  readonly owners: readonly string[];
  readonly xml: string;
  readonly deliver: () => void;
}

export class LeastArchive {
  readonly #database: DatabaseSync;
  readonly #insert: StatementSync;
  #waiting: Message[] = [];
  #dueAt = 0;

  constructor(database: DatabaseSync) {
    database.exec(`
      PRAGMA cache_size = -8000; PRAGMA wal_autocheckpoint = 4000;
      CREATE TABLE IF NOT EXISTS archive (id INTEGER PRIMARY KEY, owner TEXT, xml TEXT);
      CREATE INDEX IF NOT EXISTS of_owner ON archive (owner)`);
    this.#database = database;
    this.#insert = database.prepare('INSERT INTO archive (owner, xml) VALUES (?, ?)');
  }

  append(owners: readonly string[], xml: string, deliver: () => void): void {
    if (this.#waiting.push({ owners, xml, deliver }) > 1) return;
    const restMs = this.#dueAt - performance.now();
    if (restMs > 0) setTimeout(() => this.#commit(), restMs);
    else setImmediate(() => this.#commit());
  }

  has(owner: string): boolean {
    return this.#database.prepare('SELECT 1 FROM archive WHERE owner = ?').get(owner) !== undefined;
  }

  #commit(): void {
    const messages = this.#waiting;
    this.#waiting = [];
    this.#dueAt = performance.now() + commitIntervalMs(messages.length);
    this.#database.exec('BEGIN');
    for (const { owners, xml } of messages) for (const owner of owners) this.#insert.run(owner, xml);
    this.#database.exec('COMMIT');
    for (const { deliver } of messages) deliver();
  }
}
