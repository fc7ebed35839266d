/** Which domains a store has anything of, and how much. A server serves one of them; the others are those that it
 *  served before. Not here: how accounts get to another domain (move.ts). @module */
import { DatabaseSync } from 'node:sqlite';
import { databaseFile, defaultPatienceMs, wait } from './sqlite-database.ts';

/** The numbers of accounts and rooms of one domain.
 *  @internal */
export interface KeptDomain {
  readonly domain: string;
  readonly accounts: number;
  readonly rooms: number;
}

const counted = `
  WITH kept (domain, accounts, rooms) AS (
    SELECT domain, count, 0 FROM account_count WHERE count > 0
    UNION ALL SELECT domain, 0, rooms FROM room_count WHERE creator = '')
  SELECT domain, sum(accounts) AS accounts, sum(rooms) AS rooms FROM kept GROUP BY domain ORDER BY domain`;

/** The domains of a store that has been opened before, and so is of the present schema.
 *  @internal */
export function domainsIn(directory: string): readonly KeptDomain[] {
  const database = new DatabaseSync(databaseFile(directory));
  try {
    wait(database, defaultPatienceMs);
    return database
      .prepare(counted)
      .all()
      .map((row) => ({ ...row }) as unknown as KeptDomain);
  } finally {
    database.close();
  }
}
