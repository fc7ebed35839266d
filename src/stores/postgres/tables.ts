/** The PostgreSQL store as rows. Not here: what is done with them (../tables.ts). @module */
import { anyRow, derivedTables, pageRows, tables } from '../tables.ts';
import type { Row, Snapshot, Tables } from '../tables.ts';
import { Claim } from './claim.ts';
import { Connection } from './connection.ts';
import { DatabaseFailure, failureOf } from './failure.ts';
import { versionOf } from './migrate.ts';
import type { PostgresStoreOptions } from './options.ts';

/** SQL that sets each sequence above the ids of copied rows. A restart, unlike `setval` alone, is undone with its
 *  transaction. */
const countOn = Object.entries({
  account: 'id',
  owner: 'id',
  peer: 'id',
  node: 'id',
  item: 'number',
  event: 'number',
  room_affiliation: 'number',
  offline_text: 'id',
})
  .map(
    ([table, column]) =>
      `ALTER TABLE ${table} ALTER ${column} RESTART; `
      + `SELECT setval(pg_get_serial_sequence('${table}', '${column}'), max(${column})) FROM ${table};`,
  )
  .join('');

/** Rooms are indexed at the end: each change of a count within one transaction would be slower than the one before. */
const finish = `
  ${countOn} SELECT index_rooms(); ALTER TABLE room ENABLE TRIGGER index_room;
  ANALYZE ${[...tables, ...derivedTables].join()}`;

/** The tables in a database.
 *  @throws (rejects) DatabaseFailure, as all that is done with them does
 *  @internal */
export async function postgresTables(
  options: PostgresStoreOptions,
  wanted: { readonly mustExist: boolean },
): Promise<Tables> {
  const claim = await Claim.take(options, wanted);
  const { connection } = claim;
  const explain = (error: unknown): never => {
    connection.destroy();
    throw failureOf(options.url, error);
  };
  const run = (script: string): Promise<void> => connection.run(script).catch(explain);
  const rowsOf = (text: string, ...values: unknown[]): Promise<Row[]> =>
    connection.rows<Row>(text, ...values).catch(explain);
  await claim.beginLong().catch(explain);
  return {
    isEmpty: async () => (await rowsOf(anyRow)).length === 0,
    read: (table) => pagesOf(table, rowsOf),
    clear: () => run(`TRUNCATE ${[...tables, ...derivedTables].join()}; ALTER TABLE room DISABLE TRIGGER index_room`),
    async write(table, rows) {
      // By name, so that a column which is missing here is an error and not a loss.
      const columns = Object.keys(rows[0] ?? {}).join();
      await rowsOf(
        `INSERT INTO ${table} (${columns}) SELECT ${columns} FROM json_populate_recordset(NULL::${table}, $1)`,
        JSON.stringify(rows),
      );
    },
    commit: () => run(finish).then(() => connection.end('COMMIT').catch(explain)),
    close: () => claim.close(),
  };
}

/** The tables as they are at one moment, beside a running server or on a standby. It takes no ownership and changes
 *  nothing, so an older schema stays as it is: the tables that it lacks are empty.
 *  @throws (rejects) DatabaseFailure, as reading does
 *  @internal */
export async function postgresSnapshot(options: PostgresStoreOptions): Promise<Snapshot & Pick<Tables, 'close'>> {
  const connection = await Connection.openPlain(options, 'waystate snapshot');
  const explain = (error: unknown): never => {
    connection.destroy();
    throw failureOf(options.url, error);
  };
  const present = await beginSnapshot(connection, options.url).catch(explain);
  const pages = (table: string) => pagesOf(table, (text) => connection.rows<Row>(text).catch(explain));
  return {
    read: (table) => (present.includes(table) ? pages(table) : []),
    ...(present.includes('aside') && { aside: pages('aside') }),
    close: () => connection.close(),
  };
}

/** @returns the tables that the database has */
async function beginSnapshot(connection: Connection, url: string): Promise<readonly string[]> {
  if ((await versionOf(connection, url)) === 0) throw new DatabaseFailure(url, 'has no store', 'address');
  const found = await connection.rows<{ name: string }>(
    "SELECT name FROM unnest($1::text[]) AS name WHERE to_regclass('waystate.' || name) IS NOT NULL",
    [...tables, 'aside'],
  );
  const present = found.map(({ name }) => name);
  // The locks come before the snapshot, since a table that is truncated after it would look empty.
  await connection.begin('ISOLATION LEVEL REPEATABLE READ READ ONLY');
  await connection.run(`SET LOCAL search_path = waystate; LOCK ${present.join()} IN ACCESS SHARE MODE`);
  return present;
}

async function* pagesOf(table: string, rowsOf: (text: string) => Promise<Row[]>): AsyncGenerator<readonly Row[]> {
  await rowsOf(`DECLARE pages NO SCROLL CURSOR FOR SELECT * FROM ${table}`);
  const next = (): Promise<Row[]> => rowsOf(`FETCH ${pageRows} FROM pages`);
  for (let rows = await next(); rows.length > 0; rows = await next()) yield rows;
  await rowsOf('CLOSE pages');
}
