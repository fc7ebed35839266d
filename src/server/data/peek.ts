/** Reads from the store of a configuration what decides whether a server starts. It migrates nothing and takes no lock,
 *  so `waystate check` can do the same beside a server. @module */
import type { Config } from '../../config/config.ts';
import { ServerList, unbounded } from '../../core/store/server-list.ts';
import type { Store } from '../../core/store/store.ts';
import { listIdsIn } from '../../stores/sqlite/peek.ts';

/** The ids in one of the server's lists, the oldest first.
 *  @param opened the store, if the caller has opened it
 *  @throws (rejects) when the store can't be read */
export async function peekList(config: Config, node: string, opened?: Store): Promise<readonly string[]> {
  const { data, domain, store } = config;
  if (opened !== undefined) return (await new ServerList(opened, domain, node, unbounded).read()).map(({ id }) => id);
  if (store.url === undefined) return listIdsIn(data, domain, node);
  const [{ databaseOptions }, { listIdsAt }] = await postgresModules();
  return listIdsAt(await databaseOptions(store.url, store), domain, node);
}

/** Whether the store is in PostgreSQL, and has an archived message.
 *  @throws (rejects) when the store can't be read */
export async function peekArchives({ store }: Config): Promise<boolean> {
  if (store.url === undefined) return false;
  const [{ databaseOptions }, { hasArchivesAt }] = await postgresModules();
  return hasArchivesAt(await databaseOptions(store.url, store));
}

/** These modules are loaded late, because they bring the PostgreSQL driver with them. */
const postgresModules = () => Promise.all([import('./postgres.ts'), import('../../stores/postgres/diagnostics.ts')]);
