/** Holds a migration back while a long transaction, such as that of `pg_dump`, has locks on the store's tables. An
 *  `ALTER TABLE` would wait for it, and PostgreSQL would queue all queries of the running nodes behind that. Not here:
 *  the migration (migrate.ts). @module */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Connection } from './connection.ts';
import { versionOf } from './migrate.ts';
import type { DatabaseOptions } from './options.ts';
import { migrations } from './schema.ts';

/** A transaction that has its locks at two looks counts as long. Those of a server take milliseconds. */
const lookMs = 500;

interface Holder {
  readonly transaction: string;
  /** Null for a prepared transaction. */
  readonly pid: number | null;
  readonly application: string | null;
}

/** Autovacuum has no user, and gives way by itself. */
const holders = `
  SELECT DISTINCT virtualtransaction AS transaction, pid, application_name AS application
  FROM pg_locks JOIN pg_class ON pg_class.oid = relation LEFT JOIN pg_stat_activity USING (pid)
  WHERE granted AND relnamespace = to_regnamespace('waystate')
    AND database = (SELECT oid FROM pg_database WHERE datname = current_database())
    AND (pid IS NULL OR (pid <> pg_backend_pid() AND usesysid IS NOT NULL))`;

/** Returns at once if no table has to be migrated. Otherwise it waits without a limit, and logs for whom.
 *  @throws (rejects) DatabaseFailure, as {@link versionOf} does
 *  @internal */
export async function awaitLongTransactions(connection: Connection, { url, log }: DatabaseOptions): Promise<void> {
  const named = new Set<string>();
  let before: readonly Holder[] | undefined;
  while (![0, migrations.length].includes(await connection.withTimeout(versionOf(connection, url)))) {
    // Within a transaction, PostgreSQL would go on showing the sessions of the first look.
    await connection.withTimeout(connection.run('SELECT pg_stat_clear_snapshot()'));
    const found = await connection.withTimeout(connection.rows<Holder>(holders));
    const long = found.filter(({ transaction }) => before?.some((each) => each.transaction === transaction) ?? true);
    if (long.length === 0) return;
    for (const { transaction, pid, application } of before === undefined ? [] : long) {
      if (!named.has(transaction))
        log?.warn({ application, backendPid: pid }, 'waiting to upgrade the tables until a long transaction ends');
      named.add(transaction);
    }
    before = found;
    await sleep(lookMs);
  }
}
