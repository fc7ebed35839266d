/** The stored messages that are set aside, as SQL statements. Not here: those that wait (sqlite-offline.ts). @module */
import type { DatabaseSync } from 'node:sqlite';
import type { Ranges } from '../../../machines/messages/ranges.ts';
import type { Aside, OfflinePage } from '../../core/store/store.ts';
import { namesOf } from '../operations.ts';

/** Finds the messages that a read for a resource leaves out. It reads no message's text.
 *  @internal */
export function skipOperation(database: DatabaseSync) {
  // The search in the text is the quick one, and may also match across two names.
  const findHad = database.prepare(`
    SELECT sequence FROM aside WHERE account = :id AND sequence > :after AND instr(had, json_quote(:resource))
      AND EXISTS (SELECT 1 FROM json_each(had) WHERE value = :resource)
    ORDER BY sequence DESC LIMIT 1`);
  const findStart = database.prepare(`
    SELECT max(sequence) AS start FROM aside WHERE account = :id AND sequence > :after AND sequence <= coalesce((
      SELECT sequence FROM offline WHERE account = :id AND sequence > :after AND sequence <= :upTo
        AND NOT EXISTS (SELECT 1 FROM aside WHERE account = :id AND sequence = offline.sequence)
      ORDER BY sequence LIMIT 1), :upTo)`);
  return (id: number, after: number, resource: string): Pick<OfflinePage, 'start' | 'lastHad'> => {
    const lastHad = (findHad.get({ id, after, resource }) as { sequence: number } | undefined)?.sequence;
    const upTo = lastHad ?? Number.MAX_SAFE_INTEGER;
    const { start } = findStart.get({ id, after, upTo }) as { start: number | null };
    return { ...(start !== null && { start }), ...(lastHad !== undefined && { lastHad }) };
  };
}

/** Sets messages aside, and forgets what is too old or too much of it; answers how many of them had waited.
 *  @internal */
export function asideOperation(database: DatabaseSync): (account: number, ranges: Ranges, aside: Aside) => number {
  const read = database.prepare(`
    SELECT sequence, aside.at, had, shared, (SELECT expiry_at >= 0 FROM offline_text WHERE id = shared) AS lasts
    FROM offline LEFT JOIN aside USING (account, sequence) WHERE account = ? AND sequence > ? AND sequence <= ?`);
  const forget = database.prepare('DELETE FROM offline WHERE account = ? AND sequence = ?');
  const nameRoom = database.prepare(
    'UPDATE offline SET room = (SELECT room FROM offline_text WHERE id = shared) WHERE account = ? AND sequence = ?',
  );
  const write = database.prepare(
    'INSERT INTO aside (account, sequence, at, had) VALUES (?, ?, ?, ?) ON CONFLICT DO UPDATE SET had = excluded.had',
  );
  const tidy = tidyOperation(database);
  return (account, ranges, { had, at, since, limit }) => {
    const rows = ranges.flatMap(({ after, upTo }) => read.all(account, after, upTo)) as unknown as readonly {
      readonly sequence: number;
      readonly at: number | null;
      readonly had: string | null;
      readonly shared: number | null;
      readonly lasts: number | null;
    }[];
    for (const row of rows) {
      if (row.shared !== null && row.lasts !== 1) {
        forget.run(account, row.sequence);
        continue;
      }
      if (row.shared !== null && row.had === null) nameRoom.run(account, row.sequence);
      const before = row.had === null ? [] : (JSON.parse(row.had) as string[]);
      if (row.had === null || had.some((name) => !before.includes(name)))
        write.run(account, row.sequence, row.at ?? at, JSON.stringify(namesOf(before, had)));
    }
    tidy(account, since, limit);
    return rows.filter((row) => row.had === null).length;
  };
}

/** Forgets what was set aside too long ago, and the oldest beyond the limit: of rooms and of others, each apart. */
function tidyOperation(database: DatabaseSync): (account: number, since: number, limit: number) => void {
  const aside = 'FROM aside WHERE account = :account';
  const ofRooms = 'FROM offline INDEXED BY offline_of_rooms WHERE account = :account AND room IS NOT NULL';
  const forgetting = (rows: string) =>
    database.prepare(`DELETE FROM offline WHERE account = :account AND sequence IN (SELECT sequence ${rows})`);
  const trimming = (rows: string) => forgetting(`${rows} ORDER BY sequence DESC LIMIT -1 OFFSET :limit`);
  const expire = forgetting(`${aside} AND at < :since`);
  const count = database.prepare(`
    SELECT (SELECT count(*) ${aside}) AS kept, (SELECT count(*) ${ofRooms}) AS rooms, offline_waiting AS waiting
    FROM account WHERE id = :account`);
  const [trimAll, trimRooms] = [trimming(aside), trimming(ofRooms)];
  const trimApart = ['INTERSECT', 'EXCEPT'].map((operator) =>
    trimming(`${aside} ${operator} SELECT sequence ${ofRooms}`),
  );
  return (account, since, limit) => {
    expire.run({ account, since });
    const { kept, rooms, waiting } = count.get({ account }) as Record<'kept' | 'rooms' | 'waiting', number>;
    if (kept <= limit) return;
    if (rooms === 0) trimAll.run({ account, limit });
    // This runs for each event of a subscriber without presence. While nothing waits, all rows are set aside.
    else if (waiting === 0 && kept - rooms <= limit) trimRooms.run({ account, limit });
    else for (const trim of trimApart) trim.run({ account, limit });
  };
}
