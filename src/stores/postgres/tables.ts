/** The PostgreSQL store as rows. Not here: what is done with them (../tables.ts). @module */
import { anyRow, pageRows, tables } from '../tables.ts';
import type { Row, Tables } from '../tables.ts';
import { Claim } from './claim.ts';
import { failureOf } from './failure.ts';
import type { PostgresStoreOptions } from './options.ts';

/** SQL that sets each sequence above the ids of copied rows. A restart, unlike `setval` alone, is undone with its
 *  transaction. */
const countOn = Object.entries({ account: 'id', owner: 'id', peer: 'id', node: 'id', item: 'number' })
  .map(
    ([table, column]) =>
      `ALTER TABLE ${table} ALTER ${column} RESTART; `
      + `SELECT setval(pg_get_serial_sequence('${table}', '${column}'), max(${column})) FROM ${table};`,
  )
  .join('');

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
  await claim.begin().catch(explain);
  return {
    isEmpty: async () => (await rowsOf(anyRow)).length === 0,
    async *read(table) {
      await run(`DECLARE pages NO SCROLL CURSOR FOR SELECT * FROM ${table}`);
      const next = (): Promise<Row[]> => rowsOf(`FETCH ${pageRows} FROM pages`);
      for (let rows = await next(); rows.length > 0; rows = await next()) yield rows;
      await run('CLOSE pages');
    },
    clear: () => run(`TRUNCATE ${tables.join()}`),
    async write(table, rows) {
      // By name, so that a column which is missing here is an error and not a loss.
      const columns = Object.keys(rows[0] ?? {}).join();
      await rowsOf(
        `INSERT INTO ${table} (${columns}) SELECT ${columns} FROM json_populate_recordset(NULL::${table}, $1)`,
        JSON.stringify(rows),
      );
    },
    commit: () => run(`${countOn} ANALYZE ${tables.join()}; COMMIT`),
    close: () => connection.close(),
  };
}
