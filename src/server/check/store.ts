/** Checks the data directory and the store, and that the accounts which the configuration names exist. It migrates
 *  nothing and takes no lock, so it can run beside a server. @module */
import { accessSync, constants, existsSync, statfsSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { parseBare } from '../../core/stanzas/jid.ts';
import { existingAmong, readAccountPage } from '../../core/store/account-pages.ts';
import { importNotesOf } from '../../core/store/imported.ts';
import { importNode } from '../../core/store/server-list.ts';
import { counted } from '../../support/counted.ts';
import { peekSqlite } from '../../stores/sqlite/peek.ts';
import { databaseFile } from '../../stores/sqlite/sqlite-database.ts';
import type { Config } from '../../config/config.ts';
import { isExposed } from '../../config/secret.ts';
import { refusalOfImport } from '../data/imported.ts';
import { refusalToServe } from '../data/ownership.ts';
import { peekList } from '../data/peek.ts';
import { ownerAmong, refusalOfSecret } from '../data/server-secret.ts';
import { explainStore } from '../data/server-error.ts';
import { placeOf, type OpenedStore } from '../data/store.ts';
import { unknownMembersText } from '../shared-groups/groups.ts';
import { outageOf } from '../monitoring/store-outage.ts';
import { causeOf, error, ok, warning, type Finding } from './finding.ts';
import { groupsOf } from './named-files.ts';

const leastFreeMegabytes = 100;

/** @param opened the store of the server in which the check runs
 *  @param served all domains of the server */
export async function checkStore(
  config: Config,
  opened?: OpenedStore,
  served: readonly string[] = [],
): Promise<readonly Finding[]> {
  if (config.memory)
    return [warning('The store is in memory, so a restart loses everything.', 'Remove the key memory to keep data.')];
  const ofDirectory = await checkDirectory(config.data);
  if (ofDirectory.some(({ level }) => level === 'error')) return ofDirectory;
  const problem = opened
    ? ((await opened.problem?.()) ?? (await outageOf(opened)))
    : await refusalToServe(config, served);
  if (problem !== undefined) return [...ofDirectory, error(problem)];
  try {
    const { accounts, total } = await read(config, opened);
    return [
      ok(`${placeOf(config)} has ${counted(total, 'account')} of ${config.domain}`),
      ...ofDirectory,
      ...(opened ? [] : await checkStart(config, served)),
      ...checkAccounts(config, accounts),
    ];
  } catch (failure) {
    const explained = explainStore(failure, config);
    if (explained !== undefined) return [...ofDirectory, error(explained)];
    const fix = 'Use the release that wrote the store, name another directory in the key data, or restore a backup.';
    return [
      ...ofDirectory,
      error(`The store in ${placeOf(config)} can't be read: ${(failure as Error).message}.`, fix),
    ];
  }
}

/** What a start refuses in a store that is its own, and can be read. */
async function checkStart(config: Config, served: readonly string[]): Promise<readonly Finding[]> {
  const refusals = [
    await refusalOfSecret(ownerAmong(config, served)).catch(({ message }: Error) => message),
    refusalOfImport(config, importNotesOf(await peekList(config, importNode))),
  ];
  return refusals.flatMap((refusal) => (refusal === undefined ? [] : [error(refusal)]));
}

async function checkDirectory(data: string): Promise<readonly Finding[]> {
  let existing = data;
  while (!existsSync(existing) && existing !== dirname(existing)) existing = dirname(existing);
  if (!statSync(existing).isDirectory())
    return [error(`${existing} is a file, not a directory.`, 'Name another directory in the key data.')];
  for (const path of [existing, databaseFile(data)].filter(existsSync)) {
    try {
      accessSync(path, constants.R_OK | constants.W_OK);
    } catch (failure) {
      const fix = `Create ${data}, and give it and all its files to the server's user.`;
      return [error(`This user can't write to ${path} (${causeOf(failure)}).`, fix)];
    }
  }
  const { bavail, bsize } = statfsSync(existing);
  const megabytes = Math.floor((bavail * bsize) / 1e6);
  return [
    ...(megabytes < leastFreeMegabytes ? [warning(`${data} has only ${megabytes} MB free.`, 'Make room.')] : []),
    ...((await isExposed(data))
      ? [warning(`Other users may read the server's secret in ${data}.`, `Run: chmod -R go-rwx ${data}`)]
      : []),
  ];
}

interface Summary {
  readonly accounts: readonly string[];
  /** How many accounts the domain has. `accounts` may have only those that the configuration names. */
  readonly total: number;
}

async function read(config: Config, opened: OpenedStore | undefined): Promise<Summary> {
  if (opened !== undefined) return summaryOf(opened, config);
  const accounts = (await peek(config)).filter((account) => account.endsWith(`@${config.domain}`));
  return { accounts, total: accounts.length };
}

async function peek({ data, store }: Config): Promise<readonly string[]> {
  if (store.url === undefined) return peekSqlite(data);
  // Loaded only here: the modules bring the PostgreSQL driver with them.
  const { databaseOptions } = await import('../data/postgres.ts');
  const { peekPostgres } = await import('../../stores/postgres/diagnostics.ts');
  return peekPostgres(await databaseOptions(store.url, store));
}

/** A running server is asked only for the accounts that the configuration names, since its users wait meanwhile. */
async function summaryOf(store: OpenedStore, config: Config): Promise<Summary> {
  const { domain, admins = [] } = config;
  const named = [...admins, ...Object.values(groupsIn(config)).flat()].flatMap((name) => parseBare(name) ?? []);
  const accounts = await existingAmong(store, new Set(named.filter((account) => account.endsWith(`@${domain}`))));
  const { total } = await readAccountPage(store, { domain, search: '', after: '', limit: 1 });
  return { accounts, total };
}

function groupsIn(config: Config): ReturnType<typeof groupsOf> {
  try {
    return groupsOf(config);
  } catch {
    // A mistake in the file with groups is a finding about the configuration.
    return {};
  }
}

function checkAccounts(config: Config, accounts: readonly string[]): readonly Finding[] {
  const fix = 'Correct the name, or create the account with waystate account add.';
  const admins = (config.admins ?? []).filter((admin) => !accounts.includes(admin));
  const findings = admins.map((admin) => warning(`The administrator ${admin} has no account.`, fix));
  const text = unknownMembersText(groupsIn(config), config.domain, accounts);
  return text === undefined ? findings : [...findings, warning(`${text.replace(/^t/, 'T')}.`, fix)];
}
