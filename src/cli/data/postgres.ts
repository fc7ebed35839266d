/** PostgreSQL for the server and the commands. Not here: the choice of a store (store.ts). @module */
import type { FullStore } from '../../core/store/operations.ts';
import { own } from '../../stores/sqlite/owner.ts';
import { DatabaseFailure } from '../../stores/postgres/failure.ts';
import type { PostgresStoreOptions } from '../../stores/postgres/options.ts';
import { GroupedStore } from '../../stores/postgres/store.ts';
import { databaseName } from '../../stores/postgres/url.ts';
import type { SqliteStoreOptions } from '../../stores/sqlite/sqlite-database.ts';
import type { Config } from '../config/config.ts';
import { readSecret } from './secret.ts';

/** The options for opening a database.
 *  @throws (rejects) when the file of the password can't be read */
export async function databaseOptions(
  url: string,
  { passwordFile, patienceMs }: Partial<Config['store']>,
): Promise<PostgresStoreOptions> {
  const password =
    passwordFile === undefined
      ? undefined
      : await readSecret(passwordFile).catch(({ code = 'not UTF-8' }: NodeJS.ErrnoException) => {
          throw new DatabaseFailure(
            url,
            `needs the password in ${passwordFile}, which can't be read (${code})`,
            'password',
          );
        });
  return { url, ...(password !== undefined && { password }), ...(patienceMs !== undefined && { patienceMs }) };
}

/** Opens a database, and owns the data directory while it is open: files and the secret are still there, and that is
 *  where commands find the server. */
export async function openPostgres(
  options: PostgresStoreOptions,
  directory: SqliteStoreOptions,
): Promise<FullStore & Pick<GroupedStore, 'failure' | 'domains'>> {
  const letGo = own({ ...directory, database: databaseName(options.url) });
  const store = await GroupedStore.open(options).catch((error: unknown) => {
    letGo();
    throw error;
  });
  let closed: Promise<void> | undefined;
  return {
    keepsArchives: true,
    keepsNodes: true,
    surveysKeys: true,
    keepsRecoveryNotes: true,
    failure: store.failure,
    perform: (request) => store.perform(request),
    domains: () => store.domains(),
    close: () => (closed ??= store.close().finally(letGo)),
  };
}
