/** A store as rows. SQLite and PostgreSQL have the same tables with the same columns, so a copy keeps every number that
 *  clients know. Not here: how each reads and writes them (sqlite-tables.ts, postgres/tables.ts). @module */

/** The tables, each behind those that it refers to.
 *  @internal */
export const tables = [
  'origin',
  'retired',
  'account',
  'credentials',
  'roster',
  'document',
  'privacy',
  'idempotency',
  'conversation',
  'conversation_list',
  'missed',
  'room',
  'room_affiliation',
  'owner',
  'peer',
  'archive',
  'offline_text',
  'offline',
  'offline_exempt',
  'ledger',
  'node',
  'item',
  'note',
  'event',
  'event_batch',
] as const;

/** The tables that each database derives from the others by triggers (sqlite/schema-*.ts). They are not copied.
 *  @internal */
export const derivedTables = ['room_member', 'room_listing', 'room_count', 'account_count', 'node_person'] as const;

/** @internal */
export type Table = (typeof tables)[number];

/** @internal */
export type Row = Readonly<Record<string, string | number | null>>;

/** How many rows travel together: with the biggest stanzas that is 64 MB.
 *  @internal */
export const pageRows = 250;

/** Gives a row if the store has anything. `origin` and `retired` have their one row from the beginning, and a server
 *  without accounts leaves notes and events too.
 *  @internal */
export const anyRow = `${tables
  .filter((table) => !['origin', 'retired', 'note', 'event', 'event_batch'].includes(table))
  .map((table) => `SELECT 1 FROM ${table}`)
  .join(' UNION ALL ')} LIMIT 1`;

/** The tables of a store that nobody else has, within one transaction.
 *  @internal */
export interface Tables {
  isEmpty(): Promise<boolean>;
  /** In pages, none of which is empty. */
  read(table: Table): AsyncIterable<readonly Row[]> | Iterable<readonly Row[]>;
  clear(): Promise<void>;
  write(table: Table, rows: readonly Row[]): Promise<void>;
  commit(): Promise<void>;
  /** Undoes what is not committed, and lets go of the store. */
  close(): Promise<void>;
}

/** The rows of a store that is only read, and so may be of an earlier schema.
 *  @internal */
export interface Snapshot extends Pick<Tables, 'read'> {
  /** The pages of the table `aside`, if the schema has it (aside-migration.ts). */
  readonly aside?: AsyncIterable<readonly Row[]>;
}

/** Puts all rows of one store in the place of those of another, and commits that.
 *  @returns how many each table has
 *  @internal */
export async function copyTables(from: Pick<Tables, 'read'>, to: Tables): Promise<ReadonlyMap<Table, number>> {
  const counts = new Map<Table, number>();
  await to.clear();
  for (const table of tables) {
    for await (const rows of from.read(table)) {
      await to.write(table, rows);
      counts.set(table, (counts.get(table) ?? 0) + rows.length);
    }
  }
  await to.commit();
  return counts;
}
