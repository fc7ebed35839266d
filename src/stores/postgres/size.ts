/** The space that a store takes in PostgreSQL. @module */
import { derivedTables, tables } from '../tables.ts';
import { Connection } from './connection.ts';
import type { PostgresStoreOptions } from './options.ts';

const silenceMs = 3_000;

/** The bytes of the store's tables and their indexes; the database may have others. It asks over a connection of its
 *  own, so no request of the store waits for it.
 *  @throws (rejects) when the database can't be reached
 *  @internal */
export async function postgresBytes(options: PostgresStoreOptions): Promise<number> {
  const connection = await Connection.openPlain(options, 'waystate size', silenceMs);
  try {
    const [row] = await connection.withTimeout(
      connection.rows<{ bytes: number }>(
        "SELECT coalesce(sum(pg_total_relation_size(to_regclass('waystate.' || name))), 0)::int8 AS bytes"
          + ' FROM unnest($1::text[]) name',
        [...tables, ...derivedTables],
      ),
    );
    return row?.bytes ?? 0;
  } finally {
    await connection.close();
  }
}
