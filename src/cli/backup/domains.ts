/** Where the domains of a server are in a backup. As in a data directory, each further domain is in `domains/NAME`, and
 *  that folder is a whole backup too. Not here: what the backup of one domain has (contents.ts), where a
 *  restore puts it (restore-plan.ts). @module */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Config } from '../../config/config.ts';
import { chosenOrAll, furtherDataIn, furtherIn, type Domains } from '../domains.ts';

/** Names the domain of a backup that a server with several has made, so that no restore gives it to a sibling. */
const domainEntry = 'DOMAIN';

/** A domain, and the folder of its backup. */
export interface BackupPart {
  readonly config: Config;
  readonly folder: string;
  /** The name to write into the folder. */
  readonly domain?: string;
}

export interface Plan {
  readonly parts: readonly BackupPart[];
  /** About the domains that are left out. */
  readonly warnings: readonly string[];
}

export const writeDomain = (folder: string, domain: string): void =>
  writeFileSync(join(folder, domainEntry), `${domain}\n`, { mode: 0o600, flush: true });

export function domainIn(folder: string): string | undefined {
  const file = join(folder, domainEntry);
  return existsSync(file) ? readFileSync(file, 'utf8').trim() : undefined;
}

/** A folder that can't be read is not empty: its backup fails, and says why. */
function isEmpty(folder: string): boolean {
  try {
    return readdirSync(folder).length === 0;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ENOENT';
  }
}

/** What a new backup is made of. */
export function backupPartsOf(domains: Domains, backup: string): Plan {
  const { all, chosen, isFirstNamed } = domains;
  const [first] = all;
  // A domain that has been added to the file, and was never started, must not cost the others their backup.
  const unused = chosen === undefined ? all.slice(1).filter(({ data }) => isEmpty(data)) : [];
  const former = chosen === undefined ? furtherIn(first.data).filter((each) => !named(all, each.domain)) : [];
  const parts = chosenOrAll(domains)
    .filter((config) => !unused.includes(config))
    .map((config) => ({
      config,
      folder: config === (chosen ?? first) ? backup : furtherDataIn(backup, config.domain),
      ...(all.length > 1 && (config !== first || isFirstNamed) && { domain: config.domain }),
    }));
  const warnings = [
    ...unused.map(({ domain, data }) => `Warning: ${domain} is not in the backup, since ${data} has nothing.`),
    ...former.map(({ domain, data }) => `Warning: ${data} is not in the backup, since ${domain} is not configured.`),
  ];
  return { parts, warnings };
}

export const named = (configs: readonly Config[], name: string | undefined): Config | undefined =>
  configs.find(({ domain }) => domain === name);
