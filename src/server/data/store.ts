/** Opens the store of a configuration. A thread or a database does that, so a start begins with it and loads the server
 *  meanwhile. @module */
import type { Store } from '../../core/store/store.ts';
import type { Log } from '../../runtime/log.ts';
import { domainsIn, type KeptDomain } from '../../stores/sqlite/domains.ts';
import { memoryStore } from '../../stores/memory/memory.ts';
import { databaseName } from '../../stores/postgres/url.ts';
import { sqliteStore } from '../../stores/sqlite/sqlite.ts';
import { readOnlyFileIn } from '../../stores/sqlite/write-watch.ts';
import type { Config } from '../../config/config.ts';

/** A store that may fail as a whole. One that is not in the data directory says itself which domains it has. */
export type OpenedStore = Store & {
  readonly failure?: Promise<Error>;
  domains?(): Promise<readonly KeptDomain[]>;
  /** Why the store can't write at the moment, in one sentence; undefined while it can. */
  problem?(): Promise<string | undefined>;
};

/** A server waits for a database that is away, and refuses a store that is read-only; a command does neither.
 *  @param exclusive `briefly` for a command, which others wait for
 *  @param stop ends a server's wait
 *  @throws (rejects) when the store can't be read, or another server has it */
export async function openStore(
  { memory, data, store }: Config,
  log: Log,
  exclusive: true | 'briefly' = true,
  stop?: AbortSignal,
): Promise<OpenedStore> {
  if (memory) return memoryStore();
  if (store.url === undefined) {
    const problem = exclusive === true ? readOnlyFileIn(data) : undefined;
    if (problem !== undefined) throw new Error(problem);
    return sqliteStore({ directory: data, synchronous: store.synchronous, exclusive });
  }
  // Loaded only here: the module brings the PostgreSQL driver with it.
  const { databaseOptions, openPostgres } = await import('./postgres.ts');
  return openPostgres(await databaseOptions(store.url, store, log), { directory: data, exclusive }, stop);
}

/** The domains that a store has anything of. */
export const domainsOf = async (store: OpenedStore, data: string): Promise<readonly KeptDomain[]> =>
  store.domains?.() ?? domainsIn(data);

/** Where the store is, for a message. */
export const placeOf = ({ data, store: { url } }: Config): string =>
  url === undefined ? data : `the ${databaseName(url)}`;
