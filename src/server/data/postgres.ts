/** PostgreSQL for the server and the commands. Not here: the choice of a store (store.ts). @module */
import type { Store } from '../../core/store/store.ts';
import { markBuiltIn } from '../../core/store/contract.ts';
import type { Log } from '../../runtime/log.ts';
import { own } from '../../stores/sqlite/owner.ts';
import { DatabaseFailure } from '../../stores/postgres/failure.ts';
import type { PostgresStoreOptions } from '../../stores/postgres/options.ts';
import { GroupedStore } from '../../stores/postgres/store.ts';
import { databaseName } from '../../stores/postgres/url.ts';
import type { SqliteStoreOptions } from '../../stores/sqlite/sqlite-database.ts';
import type { Config } from '../../config/config.ts';
import { awaitDatabase } from './await-database.ts';
import { readSecret } from '../../config/secret.ts';

/** The options for opening a database.
 *  @throws (rejects) when the file of the password can't be read */
export async function databaseOptions(
  url: string,
  { passwordFile, patienceMs }: Partial<Config['store']>,
  log?: Log,
): Promise<PostgresStoreOptions> {
  return {
    url,
    ...(passwordFile !== undefined && { getPassword: await passwordReader(url, passwordFile, log) }),
    ...(patienceMs !== undefined && { patienceMs }),
    ...(log && { log }),
  };
}

/** Reads the file for each connection, so that the password can be rotated. While a tool replaces the file, it may be
 *  missing or empty; then the last password is used. */
async function passwordReader(url: string, file: string, log: Log | undefined): Promise<() => Promise<string>> {
  let last = await readSecret(file).catch(({ code = 'not UTF-8' }: NodeJS.ErrnoException) => {
    throw new DatabaseFailure(url, `needs the password in ${file}, which can't be read (${code})`, 'password');
  });
  let hasWarned = false;
  return async () => {
    const password = await readSecret(file).catch(() => '');
    const isLost = password === '' && last !== '';
    if (isLost && !hasWarned) log?.warn({ file }, "store.passwordFile can't be read; the last password stays in use");
    hasWarned = isLost;
    return (last = password || last);
  };
}

type OpenedDatabase = Store & Pick<GroupedStore, 'failure' | 'domains' | 'problem'>;

/** Opens a database, and owns the data directory while it is open: files and the secret are still there, and that is
 *  where commands find the server. */
export async function openPostgres(
  options: PostgresStoreOptions,
  directory: SqliteStoreOptions,
  stop?: AbortSignal,
): Promise<OpenedDatabase> {
  const letGo = own({ ...directory, database: databaseName(options.url) });
  const open = (given: PostgresStoreOptions): Promise<GroupedStore> => GroupedStore.open(given);
  const opening = directory.exclusive === true ? awaitDatabase(options, stop, open) : open(options);
  const store = await opening.catch((error: unknown) => {
    letGo();
    throw error;
  });
  let closed: Promise<void> | undefined;
  return markBuiltIn<OpenedDatabase>({
    failure: store.failure,
    perform: (request) => store.perform(request),
    domains: () => store.domains(),
    problem: () => store.problem(),
    close: () => (closed ??= store.close().finally(letGo)),
  });
}
