/** Which store each part of a backup replaces. Its accounts say whose it is, so that no domain gets another's. Not
 *  here: where the parts are (domains.ts). @module */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Config } from '../../config/config.ts';
import { formerDataOf, peekDomains } from '../../server/data/ownership.ts';
import { databaseFile } from '../../stores/sqlite/sqlite-database.ts';
import { furtherDataIn, furtherIn, type Domains } from '../domains.ts';
import { checksumsEntry, databaseEntry, incompleteEntry } from './contents.ts';
import { domainsInDatabase } from './database.ts';
import { domainIn, named, type Plan } from './domains.ts';

/** The backup of one domain. */
interface Part {
  readonly folder: string;
  readonly isTop: boolean;
  /** Whose it is; undefined where it has no name, and no account of a served domain. */
  readonly owner: string | undefined;
  /** The domains of which it has accounts. */
  readonly kept: readonly string[];
}

/** What a restore replaces, and with what.
 *  @throws (rejects) Error of one sentence when the backup doesn't fit the domains */
export async function restorePartsOf(domains: Domains, backup: string): Promise<Plan> {
  const { all, chosen, isFirstNamed } = domains;
  const [first] = all;
  if (existsSync(join(backup, incompleteEntry))) throw new Error(`The backup in ${backup} was never finished.`);
  const served = all.slice(isFirstNamed ? 0 : 1);
  const found = await partsIn(backup, served, chosen);
  const has = `The backup has ${found.map(({ owner, kept }) => owner ?? kept[0] ?? 'a first domain').join(', ')}`;
  const twice = found.find(({ owner }, index) => found.findIndex((part) => part.owner === owner) < index);
  if (twice !== undefined && (chosen === undefined || chosen.domain === twice.owner))
    throw new Error(`${has}: name one of its folders instead, such as ${twice.folder}.`);
  // A server for one of the further domains takes its own part, and so that domain moves out.
  const movesOut =
    all.length === 1 && isFirstNamed && found.some(({ owner, isTop }) => !isTop && owner === first.domain);
  const one = chosen ?? (movesOut ? first : undefined);
  if (one !== undefined) {
    const part =
      found.find(({ owner }) => owner === one.domain)
      ?? found.find(({ owner }) => owner === undefined && (one === first || found.length === 1));
    if (part !== undefined) return { parts: [{ config: one, folder: part.folder }], warnings: notesOn(part, one) };
    const isServed = found.length === 1 && named(all, found[0]?.owner) !== undefined;
    throw new Error(`${has}, and not ${one.domain}.${isServed ? ' To restore that one, leave --domain out.' : ''}`);
  }
  // A stranger's backup may be of the first domain under its former name. But an entry may as well have been forgotten.
  const isFirstTaken =
    found.some(({ owner }) => owner === first.domain)
    || (all.length > 1 && found.length === 1 && (await peekDomains(first)).includes(first.domain));
  const targetOf = ({ owner, isTop, kept }: Part): Config => {
    const [own, name] = [named(served, owner), owner ?? kept[0]];
    if (own !== undefined) return own;
    if (isTop && (!isFirstNamed || name === undefined || (owner === undefined && !isFirstTaken))) return first;
    // Without a configuration, the backup says which domains there are.
    if (owner !== undefined && !isFirstNamed && first.store.url === undefined)
      return { ...first, domain: owner, data: furtherDataIn(first.data, owner) };
    throw new Error(`${has}, but ${name} is not configured: add it to domains, or choose one with --domain.`);
  };
  const parts = found.map((part) => ({ ...part, config: targetOf(part) }));
  const kept = all.filter((config) => !parts.some((part) => part.config === config));
  const warnings = [
    ...(isFirstNamed ? parts.flatMap((part) => notesOn(part, part.config)) : []),
    ...kept.map(({ data }) => `Note: the backup has nothing for ${data}, which stays as it is.`),
  ];
  return { parts, warnings };
}

/** The parts of a backup. That of the first domain is missing if its store was broken. */
async function partsIn(backup: string, served: readonly Config[], chosen: Config | undefined): Promise<Part[]> {
  const further = furtherIn(backup);
  const hasTop = further.length === 0 || [databaseEntry, checksumsEntry].some((name) => existsSync(join(backup, name)));
  const top = hasTop ? [{ data: backup, domain: domainIn(backup) }] : [];
  const all: Part[] = [];
  for (const { data: folder, domain: name } of [...top, ...further]) {
    const kept = await domainsInDatabase(databaseFile(folder));
    // A first domain without a name is none of the further ones, whatever accounts it has left over.
    const owners = kept.filter((each) => named(served, each) && (name !== undefined || !named(further, each)));
    const meant =
      name === undefined ? owners.find((each) => each === chosen?.domain) : kept.find((each) => each === name);
    if (meant === undefined && owners.length > 1 && further.length === 0)
      throw new Error(`The backup has accounts of ${owners.join(' and ')}: say whose it is with --domain.`);
    // The accounts count for more than the name, since the store may have been another's when it was backed up.
    all.push({ folder, isTop: folder === backup, owner: meant ?? owners[0] ?? name, kept });
  }
  const isUnused = ({ owner, kept }: Part): boolean =>
    kept.length === 0 && all.some((other) => other.owner === owner && other.kept.length > 0);
  return all.filter((part) => !isUnused(part));
}

function notesOn({ kept }: Part, config: Config): readonly string[] {
  const [{ domain }, former] = [config, formerDataOf(config)];
  return [
    kept.length > 0
      && !kept.includes(domain)
      && `Note: the accounts of the backup are of ${kept.join(', ')}, and can't log in at ${domain}. `
        + `If the domain has been renamed: waystate account move ${kept[0]} ${domain}`,
    existsSync(former) && `Note: ${domain} is the first domain, so ${former} is not used. Delete it.`,
  ].filter((note) => note !== false);
}
