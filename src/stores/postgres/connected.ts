/** The first work on a new connection, which takes locks and commits. A commit waits for ever where a synchronous
 *  standby is missing. PostgreSQL says nothing then, and keeps the locks even after the client has gone, so a second
 *  connection finds the cause and ends the wait. @module */
import { Connection } from './connection.ts';
import { DatabaseFailure, failureOf } from './failure.ts';
import type { DatabaseOptions } from './options.ts';

/** How often slow work is looked into. */
const lookMs = 2_000;
const awaitsStandby = 'waits for a synchronous standby that does not answer (synchronous_standby_names)';
const stuck = "FROM pg_stat_activity WHERE application_name = $1 AND wait_event = 'SyncRep'";

/** Does something with a new connection, which stays open unless that fails.
 *  @param name the `application_name` of the connection, which nobody else uses
 *  @throws (rejects) DatabaseFailure
 *  @internal */
export async function connected<T>(
  options: DatabaseOptions,
  name: string,
  work: (connection: Connection) => Promise<T>,
): Promise<T> {
  const { url, log } = options;
  const connection = await Connection.open(options, name).catch((error: unknown) => {
    throw failureOf(url, error);
  });
  const standbyFailure = new DatabaseFailure(url, awaitsStandby, 'address');
  const finds = (query: string): Promise<boolean> =>
    connection.withSibling(async (sibling) => (await sibling.rows(query, name)).length > 0).catch(() => false);
  const look = async (): Promise<void> => {
    if (!(await finds(`SELECT ${stuck}`))) return;
    clearInterval(watch);
    log?.warn({ reason: standbyFailure.message }, 'waiting for the database');
  };
  const watch = setInterval(() => void look(), lookMs);
  try {
    return await work(connection).finally(() => clearInterval(watch));
  } catch (error) {
    await connection.close();
    const wasStuck = connection.wasCut && (await finds(`SELECT pg_terminate_backend(pid) ${stuck}`));
    throw wasStuck ? standbyFailure : failureOf(url, error);
  }
}
