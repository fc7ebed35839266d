/** Where the domains of a server are in a backup. As in a data directory, each further domain is in `domains/NAME`, and
 *  that folder is a whole backup too. Not here: what the backup of one domain has (contents.ts). @module */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Config } from '../../config/config.ts';
import { chosenOrAll, furtherDataIn, furtherIn, type Domains } from '../domains.ts';
import { incompleteEntry } from './contents.ts';

/** Names the domain of a backup that a server with several has made, so that no restore gives it to a sibling. */
const domainEntry = 'DOMAIN';

/** A domain, and the folder of its backup. */
export interface BackupPart {
  readonly config: Config;
  readonly folder: string;
  /** The name to write into the folder. */
  readonly domain?: string;
}

interface Plan {
  readonly parts: readonly BackupPart[];
  /** About the domains that are left out. */
  readonly warnings: readonly string[];
}

export const writeDomain = (folder: string, domain: string): void =>
  writeFileSync(join(folder, domainEntry), `${domain}\n`, { mode: 0o600, flush: true });

function domainIn(folder: string): string | undefined {
  const file = join(folder, domainEntry);
  return existsSync(file) ? readFileSync(file, 'utf8').trim() : undefined;
}

/** What a new backup is made of. */
export function backupPartsOf(domains: Domains, backup: string): Plan {
  const { all, chosen, isFirstNamed } = domains;
  const [first] = all;
  // A domain that has been added to the file, and was never started, must not cost the others their backup.
  const unused =
    chosen === undefined ? all.slice(1).filter(({ data }) => !existsSync(data) || readdirSync(data).length === 0) : [];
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

/** What a restore replaces, and with what.
 *  @throws Error of one sentence when the backup doesn't fit the domains */
export function restorePartsOf(domains: Domains, backup: string): Plan {
  const { all, chosen, isFirstNamed } = domains;
  const [first] = all;
  if (existsSync(join(backup, incompleteEntry))) throw new Error(`The backup in ${backup} was never finished.`);
  const [top, further] = [domainIn(backup), furtherIn(backup)];
  const has = `The backup has ${[top ?? 'a first domain', ...further.map(({ domain }) => domain)].join(', ')}`;
  // A server for one of the further domains takes its own part, and so that domain moves out.
  const one = chosen ?? (all.length === 1 && isFirstNamed && named(further, first.domain) ? first : undefined);
  if (one !== undefined) {
    const folder = named(further, one.domain)?.data;
    const isOwn = top === undefined ? one === first || further.length === 0 : top === one.domain;
    if (folder === undefined && !isOwn) throw new Error(`${has}, and not ${one.domain}.`);
    return { parts: [{ config: one, folder: folder ?? backup }], warnings: [] };
  }
  const parts = [{ config: named(all, top) ?? first, folder: backup }];
  if (top !== undefined && isFirstNamed && !named(all, top)) throw new Error(`${has}, and not ${first.domain}.`);
  for (const { domain, data: folder } of further) {
    // Without a configuration, the backup says which domains there are.
    const isFree = !isFirstNamed && first.store.url === undefined;
    const config =
      named(all, domain) ?? (isFree ? { ...first, domain, data: furtherDataIn(first.data, domain) } : null);
    if (config === null)
      throw new Error(`${has}, but ${domain} is not configured: add it to domains, or choose one with --domain.`);
    parts.push({ config, folder });
  }
  const kept = all.filter((config) => !parts.some((part) => part.config === config));
  const warnings = kept.map(({ data }) => `Note: the backup has nothing for ${data}, which stays as it is.`);
  return { parts, warnings };
}

const named = (configs: readonly Config[], name: string | undefined): Config | undefined =>
  configs.find(({ domain }) => domain === name);
