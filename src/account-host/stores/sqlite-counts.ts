/** How many messages each user has in the table of `sqliteAccountsStore`, without reading them. Triggers keep the
 *  counts, so they are right whoever writes: another process, or the embedder. @module */
import type { SqliteConnection } from './sqlite-driver.ts';

function schemaOf(stored: string): string {
  const counts = `${stored}_counts`;
  const add = `INSERT INTO ${counts} VALUES (new.user, new.had IS NULL, new.had IS NOT NULL)
    ON CONFLICT (user) DO UPDATE SET waiting = waiting + excluded.waiting, aside = aside + excluded.aside;`;
  // The name of a removed user must not stay.
  const subtract = `UPDATE ${counts} SET waiting = waiting - (old.had IS NULL), aside = aside - (old.had IS NOT NULL)
    WHERE user = old.user;
    DELETE FROM ${counts} WHERE user = old.user AND waiting + aside = 0;`;
  return `
    CREATE INDEX IF NOT EXISTS ${stored}_aside ON ${stored} (user) WHERE had IS NOT NULL;
    CREATE TABLE IF NOT EXISTS ${counts} (user PRIMARY KEY, waiting, aside) WITHOUT ROWID;
    DELETE FROM ${counts};
    INSERT INTO ${counts} SELECT user, count(*) - count(had), count(had) FROM ${stored} GROUP BY user;
    CREATE TRIGGER ${stored}_inserted AFTER INSERT ON ${stored} BEGIN ${add} END;
    CREATE TRIGGER ${stored}_updated AFTER UPDATE OF user, had ON ${stored} BEGIN ${subtract} ${add} END;
    CREATE TRIGGER ${stored}_deleted AFTER DELETE ON ${stored} BEGIN ${subtract} END`;
}

export type Counts = ReturnType<typeof countsIn>;

/** Counts the messages of a table that has no triggers yet. Call it within a transaction. */
export function countsIn(database: SqliteConnection, stored: string) {
  const triggers = database.prepare(`SELECT 1 FROM sqlite_master WHERE type = 'trigger' AND name = ?`);
  if (triggers.all(`${stored}_inserted`).length === 0) database.exec(schemaOf(stored));
  const read = database.prepare(`SELECT waiting, aside FROM ${stored}_counts WHERE user = ?`);
  const removeOldest = database.prepare(`DELETE FROM ${stored} WHERE sequence IN (SELECT sequence
    FROM ${stored} INDEXED BY ${stored}_aside WHERE user = ? AND had IS NOT NULL ORDER BY sequence LIMIT ? + 0)`);
  const countOf = (user: string, kind: 'waiting' | 'aside'): number =>
    Number((read.all(user)[0] as Record<string, number | bigint> | undefined)?.[kind] ?? 0);
  return {
    waitingOf: (user: string): number => countOf(user, 'waiting'),
    /** Leaves the newest `limit` of the messages that are set aside. */
    trim(user: string, limit: number): void {
      const excess = countOf(user, 'aside') - limit;
      if (excess > 0) removeOldest.run(user, excess);
    },
  };
}
