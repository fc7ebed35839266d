/** Whose accounts a store has. Every account names its domain, so a store that has changed hands is noticed before
 *  somebody else registers its names. Not here: where a backup goes (src/cli/backup/domains.ts). @module */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { pathNameOf } from '../../config/config-domains.ts';
import type { Config } from '../../config/config.ts';
import { accountDomainsIn } from '../../stores/sqlite/peek.ts';
import { databaseFile } from '../../stores/sqlite/sqlite-database.ts';
import { placeOf } from './store.ts';

/** Where the first domain had its data while it was a further one. */
export const formerDataOf = ({ data, domain }: Config): string => join(data, 'domains', pathNameOf(domain));

/** Says why a store is not that of its domain, and what to do. A store whose accounts are all of a domain that is not
 *  served is taken for that of a renamed domain.
 *  @param served all domains of the server */
export async function mismatchOf(config: Config, served: readonly string[]): Promise<string | undefined> {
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
