/** Whose accounts a store has. Every account names its domain, so a store that has changed hands is noticed before
 *  somebody else registers its names. Not here: where a backup goes (src/cli/backup/domains.ts). @module */
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathNameOf } from '../../config/config-domains.ts';
import type { Config } from '../../config/config.ts';
import { databaseName } from '../../stores/postgres/url.ts';
import { accountDomainsIn } from '../../stores/sqlite/peek.ts';
import { databaseFile } from '../../stores/sqlite/sqlite-database.ts';
import { domainsOf, placeOf, type OpenedStore } from './store.ts';

/** Where the first domain had its data while it was a further one. */
export const formerDataOf = ({ data, domain }: Config): string => join(data, 'domains', pathNameOf(domain));

/** An empty file, which says that a server has used this data directory with PostgreSQL. */
const databaseNoteIn = (data: string): string => join(data, 'uses-postgres');

/** Notes that a server has its store in PostgreSQL, if it has. Without that key it would serve an empty store, or one
 *  with the accounts and passwords of the day of the copy. */
export async function noteDatabase({ data, store }: Config): Promise<void> {
  if (store.url !== undefined) await writeFile(databaseNoteIn(data), '', { mode: 0o600 });
}

/** Says why a server must not start on a store, and what to do. A store whose accounts are all of another domain
 *  shows a wrong or missing configuration, whose terms of expiry would delete that domain's messages and files.
 *  @param served all domains of the server
 *  @param opened the store, if the caller has opened it */
export async function refusalToServe(
  config: Config,
  served: readonly string[],
  opened?: OpenedStore,
): Promise<string | undefined> {
  const { domain, data, memory, nodes, store } = config;
  const mismatch = await mismatchOf(config, served);
  if (memory || mismatch !== undefined) return mismatch;
  if (store.url === undefined && existsSync(databaseNoteIn(data)))
    return (
      `The server of ${data} has its store in PostgreSQL, and the key store is missing. Name its configuration with `
      + `--config. If you have gone back to SQLite, delete ${databaseNoteIn(data)}.`
    );
  // A node's store answers only while the node has a lease.
  const kept =
    opened === undefined || nodes !== undefined
      ? await peekDomains(config)
      : (await domainsOf(opened, data)).filter(({ accounts }) => accounts > 0).map((each) => each.domain);
  const [owner] = kept;
  if (owner === undefined || kept.includes(domain)) return undefined;
  return (
    `The store in ${placeOf(config)} has the accounts of ${owner}, and none of ${domain}. Name the configuration of `
    + `${owner} with --config, or use another store. To rename the domain: waystate account move ${owner} ${domain}`
  );
}

/** Says why a store is not that of its domain, and what to do. A command may use a store whose accounts are all of a
 *  domain that is not served, as that of a renamed domain.
 *  @param served all domains of the server */
export const mismatchOf = async (config: Config, served: readonly string[]): Promise<string | undefined> =>
  (await uncopiedStoreOf(config)) ?? swappedStoreOf(config, served);

/** An empty database would have the names of all accounts free, and takes no copy once it has been used. */
async function uncopiedStoreOf(config: Config): Promise<string | undefined> {
  const { data, domain, memory, store } = config;
  if (memory || store.url === undefined || !existsSync(databaseFile(data))) return undefined;
  // A database that can't be read is not known to be empty. Whoever opens it reports why.
  if ((await readDomains(config).catch(() => undefined))?.length !== 0) return undefined;
  const { url, ...embedded } = store;
  if (!(await peekDomains({ ...config, store: embedded })).includes(domain)) return undefined;
  return (
    `The accounts of ${domain} are in ${databaseFile(data)}, and the ${databaseName(url)} has none. `
    + 'Bring them over with "waystate store copy". To begin without them, move that file away.'
  );
}

async function swappedStoreOf(config: Config, served: readonly string[]): Promise<string | undefined> {
  const { domain, memory, store } = config;
  const former = formerDataOf(config);
  const hasFormer = store.url === undefined && existsSync(databaseFile(former));
  if (memory || (served.length < 2 && !hasFormer)) return undefined;
  const kept = await peekDomains(config);
  if (kept.includes(domain)) return undefined;
  const isMoved = hasFormer && (await peekDomains({ ...config, data: former })).includes(domain);
  const owner = kept.find((each) => isMoved || served.includes(each));
  if (owner === undefined) return undefined;
  return (
    `The store in ${placeOf(config)} has the accounts of ${owner}, and none of ${domain}`
    + `${isMoved ? `, whose store is in ${former}` : ''}. Go back to the former configuration. To change which domain `
    + 'is the first, run "waystate store backup DIR" with that one, and "waystate store restore DIR" with the new one. '
    + `If a restore has put these accounts there, restore the backup of ${domain} with --domain ${domain}.`
  );
}

/** The domains of which a store has accounts. It migrates nothing and takes no lock, so it can run beside a server. A
 *  store that can't be read has none: whoever opens it reports why. */
export const peekDomains = (config: Config): Promise<readonly string[]> => readDomains(config).catch(() => []);

async function readDomains({ data, store }: Config): Promise<readonly string[]> {
  if (store.url === undefined) return accountDomainsIn(data);
  // Loaded only here: the modules bring the PostgreSQL driver with them.
  const { databaseOptions } = await import('./postgres.ts');
  const { accountDomainsAt } = await import('../../stores/postgres/diagnostics.ts');
  return accountDomainsAt(await databaseOptions(store.url, store));
}
