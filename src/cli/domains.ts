/** Which domains a command is about: the one that `--domain` or an address names, or all. Not here: the configuration
 *  of each (src/config/config-domains.ts). @module */
import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { domainToUnicode } from 'node:url';
import { domainsOf, pathNameOf, servedNamesOf } from '../config/config-domains.ts';
import { ConfigError } from '../config/config-error.ts';
import { prepared } from '../config/config-federation.ts';
import type { ConfigSource } from '../config/config-source.ts';
import type { Warn } from '../config/config-typed.ts';
import { combine, loadConfig, sourcesOf, type Config, type ConfigArguments } from '../config/config.ts';
import { parseJid } from '../core/stanzas/jid.ts';
import type { StoppedSiblings } from '../server/control/offline-removal.ts';
import { ownerOf } from '../stores/sqlite/owner.ts';
import { databaseFile } from '../stores/sqlite/sqlite-database.ts';
import { makePrivateFolder } from './backup/transfer.ts';
import { failed, type Outcome } from './terminal/outcome.ts';

/** The domains of the server that a command names. */
export interface Domains {
  /** The first domain first. None has `domains`. */
  readonly all: readonly [Config, ...Config[]];
  /** The one that `--domain` names. */
  readonly chosen: Config | undefined;
  /** False where nothing says which domain the first is, as with only `--data` for a stopped server. */
  readonly isFirstNamed: boolean;
  /** Whether the further domains were found in the data directory, for want of a configuration file. */
  readonly areFound: boolean;
}

/** Reads the configuration. With several domains `--domain` chooses one.
 *  @param mayRename with one domain, `--domain` sets the key `domain`, as it does for `serve`
 *  @throws ConfigError also for a domain that is not served */
export function loadDomains(args: ConfigArguments, warn: Warn, mayRename = false): Domains {
  const given = sourcesOf(args, warn);
  const wanted = typeof args.options['domain'] === 'string' ? prepared(args.options['domain']) : undefined;
  const unchosen = given.with(-1, withoutDomain(given.at(-1)!));
  const entries = given.flatMap(({ value }) => Object.keys(value['domains'] ?? {}));
  const isNamed = unchosen.some(({ value }) => 'domain' in value);
  const isKey = isNamed ? mayRename && entries.length === 0 : !entries.some((name) => prepared(name) === wanted);
  const whole = combine(isKey ? given : unchosen, warn);
  const found = args.file === undefined && entries.length === 0 && !whole.memory ? furtherIn(whole.data) : [];
  const running = isNamed || found.length === 0 ? undefined : ownerOf(whole.data)?.domain;
  const isFound = found.some(({ domain }) => domain === wanted);
  const [own, ...further] = domainsOf(isFound ? combine(unchosen) : whole) as Domains['all'];
  const first = running === undefined ? own : { ...own, domain: running };
  const all = [first, ...further, ...found] as const;
  const chosen = all.find(({ domain }) => domain === wanted);
  if (wanted !== undefined && chosen === undefined) refuse(`--domain is ${wanted}`, all);
  // A command would make a SQLite store for a further domain, beside the database that it really has.
  if (found.length > 0 && whole.store.url !== undefined && chosen !== first)
    throw mistake(
      '--config',
      'is needed, since each domain has a database of its own',
      'Or name the first with --domain.',
    );
  const isFirstNamed = isNamed || first.domain === running || chosen === first;
  return { all, chosen, isFirstNamed, areFound: found.length > 0 };
}

function withoutDomain(source: ConfigSource): ConfigSource {
  return { ...source, value: Object.fromEntries(Object.entries(source.value).filter(([key]) => key !== 'domain')) };
}

/** The folder of a further domain in a data directory or a backup; without a domain, the folder of all these. */
export const furtherDataIn = (data: string, domain = ''): string => join(data, 'domains', pathNameOf(domain));

/** The further domains that have a folder in a data directory or a backup, each with its defaults. */
export function furtherIn(data: string): readonly Config[] {
  let folders: readonly string[];
  try {
    const entries = readdirSync(furtherDataIn(data), { withFileTypes: true });
    folders = entries.filter((entry) => !entry.isFile()).map(({ name }) => name);
  } catch (error) {
    if (['ENOENT', 'ENOTDIR'].includes((error as NodeJS.ErrnoException).code ?? '')) return [];
    throw new ConfigError(
      { code: 'config-unreadable', key: 'data', problem: "can't be read", hint: 'Run the command as the server does.' },
      { ...place, subject: furtherDataIn(data) },
    );
  }
  return folders.flatMap((folder) => {
    const domain = parseJid(domainToUnicode(folder) || folder)?.domain;
    return domain === undefined ? [] : [loadConfig({ options: { domain, data: furtherDataIn(data, domain) } })];
  });
}

/** Makes the folder of a further domain that root is about to write to, for the owner of the data directory. Otherwise
 *  it would be root's, and the server could not start. */
export function prepareFolder({ all: [first] }: Domains, config: Config): Config {
  if (process.getuid?.() === 0 && !first.memory && existsSync(first.data)) makePrivateFolder(config.data);
  return config;
}

/** Runs a command on the store of a domain, unless that store has another's accounts. */
export async function atOwnStore(domains: Domains, config: Config, run: () => Promise<Outcome>): Promise<Outcome> {
  const { all, isFirstNamed } = domains;
  if (config === all[0] && !isFirstNamed) return run();
  // Loaded only here: `serve` loads this file before it has begun to open its store.
  const { mismatchOf } = await import('../server/data/ownership.ts');
  const mismatch = await mismatchOf(
    config,
    all.slice(isFirstNamed ? 0 : 1).map(({ domain }) => domain),
  );
  return mismatch === undefined ? run() : failed(mismatch);
}

/** The other domains of a domain's server. Without a file, `--data` may also name the folder of a further domain. */
export function siblingsOf({ all, areFound }: Domains, config: Config, hasFile: boolean): StoppedSiblings {
  const top = dirname(dirname(config.data));
  const hasServed = (data: string): boolean => existsSync(join(data, 'secret'));
  const isInside = !hasFile && all.length === 1 && basename(dirname(config.data)) === 'domains' && hasServed(top);
  const known = isInside ? [loadConfig({ options: { data: top } }), ...furtherIn(top)] : all;
  const others = known.filter(({ data }) => data !== config.data);
  const isInDatabase = ({ data }: Config): boolean =>
    config.store.url !== undefined || (hasServed(data) && !existsSync(databaseFile(data)));
  return (isInside || areFound) && others.some(isInDatabase) ? 'unknown' : others;
}

/** The domain that is chosen, or else all. */
export const chosenOrAll = ({ all, chosen }: Domains): readonly Config[] => (chosen === undefined ? all : [chosen]);

/** The domain that serves an address, also at one of its services. */
export function domainServing({ all }: Domains, address: string): Config | undefined {
  const name = parseJid(address)?.domain ?? '';
  return all.find((config) => servedNamesOf(config).includes(name));
}

/** The domain that is chosen, or else the one that serves the first of these addresses, or else the first domain. */
export function chosenOrFirst(domains: Domains, ...addresses: readonly unknown[]): Config {
  const serving = addresses.flatMap((each) => (typeof each === 'string' && domainServing(domains, each)) || []);
  return domains.chosen ?? serving[0] ?? domains.all[0];
}

/** The domain whose store has an account. `--domain` reaches an account of a former domain that a store still has.
 *  @throws ConfigError where the account would end up in the store of another domain */
export function domainOfAccount(domains: Domains, account: string): Config {
  const { all, chosen, isFirstNamed } = domains;
  const [name, serving] = [parseJid(account)?.domain, domainServing(domains, account)];
  if (chosen !== undefined && serving !== undefined && serving !== chosen)
    throw mistake(
      `--domain is ${chosen.domain},`,
      `but ${account} belongs to ${serving.domain}`,
      'Leave the option out.',
    );
  if (all.length > 1 && isFirstNamed && name !== undefined && account.includes('@') && !(chosen ?? serving))
    refuse(`The domain of ${account} is ${name}`, all);
  return chosen ?? serving ?? all[0];
}

/** The domain for a command that can't work on several, and must not guess.
 *  @throws ConfigError without `--domain` among several */
export function onlyDomain({ all, chosen, isFirstNamed }: Domains): Config {
  if (chosen !== undefined || all.length === 1) return chosen ?? all[0];
  const names = isFirstNamed ? namesOf(all) : `the first domain, ${namesOf(all.slice(1))}`;
  throw mistake('--domain', 'is needed, since the server has several domains', `Name one of ${names}.`);
}

const place = { prefix: '', page: 'docs/guides/domains.md' };

const namesOf = (all: readonly Config[]): string => all.map(({ domain }) => domain).join(', ');

const mistake = (subject: string, problem: string, hint: string): ConfigError =>
  new ConfigError({ code: 'config-bad-value', key: 'domain', problem, hint }, { ...place, subject });

function refuse(subject: string, all: readonly Config[]): never {
  throw mistake(`${subject},`, "which this server doesn't serve", `It serves ${namesOf(all)}.`);
}
