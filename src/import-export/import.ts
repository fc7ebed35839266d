/** Imports the accounts and rooms of another server. The whole export is read and checked first, so a broken file
 *  changes nothing. Not here: the command and its output (src/cli/commands/import.ts). @module */
import type { BareJid } from '../../machines/vocabulary.ts';
import { isOldHistory } from '../core/store/imported.ts';
import type { Store } from '../core/store/store.ts';
import { addAvatars } from './collect/avatars.ts';
import { Collector } from './collect/collector.ts';
import { subscribersOf } from './collect/subscribers.ts';
import { addNamesToVcards } from './collect/documents.ts';
import { readExport } from './formats/detect.ts';
import type { Format } from './formats/detect.ts';
import { coverageOf, dropOutdatedPasswords } from './load/credentials.ts';
import type { Hashing, KeyCoverage } from './load/credentials.ts';
import { load } from './load/load.ts';
import type { Target } from './load/load.ts';
import { planOf } from './load/plan.ts';
import { settingsFor } from './settings.ts';
import type { Setting } from './settings.ts';
import { InputError } from './syntax/input.ts';
import type { Tally } from './tally.ts';

export interface ImportOptions {
  /** The server's configuration; the advice on settings reads more of it. */
  readonly config: {
    readonly domain: string;
    readonly rooms: { readonly domain: string | false };
    readonly auth: Hashing;
    readonly ldap?: object;
    readonly without?: readonly string[];
  };
  /** The operator has not chosen `archive.days`, so the server will keep old history. */
  readonly hasDefaultRetention?: boolean;
  /** In milliseconds since the epoch. */
  readonly now: number;
  /** Is called once the export has been read. A dry run gives a store without a target, which is only read. */
  readonly open: () => Promise<Target | { readonly store: Store }>;
  /** Is told often how far the import is. */
  readonly onProgress: (text: string) => void;
}

/** What an import has done, or would do. */
export interface Imported {
  readonly formats: readonly Format[];
  readonly tally: Tally;
  readonly accounts: readonly BareJid[];
  /** The imported accounts that no password opens, by the reason. */
  readonly locked: ReadonlyMap<string, readonly BareJid[]>;
  /** The imported accounts that the old server had banned or disabled, and that are disabled here. */
  readonly disabled: readonly BareJid[];
  readonly coverage: KeyCoverage;
  readonly settings: readonly Setting[];
}

/** Imports a file or a folder.
 *  @throws (rejects) InputError for a mistake in the export, and what the file system or the store fails with */
export async function importFrom(path: string, options: ImportOptions): Promise<Imported> {
  const { config, now, open, onProgress, hasDefaultRetention = false } = options;
  const { domain, auth: hashing } = config;
  let read = 0;
  const onRead = (bytes: number): void => onProgress(`Reading the export: ${Math.round((read += bytes) / 1e6)} MB`);
  const collector = new Collector({ domain, roomDomain: config.rooms.domain, now, onRead, onProgress });
  const { staging, tally, latest, otherDomains } = collector;
  try {
    const formats = readExport(collector, path);
    const subscribers = subscribersOf(collector, staging.owners('room'));
    const owners = [...staging.owners('account', 'contact', 'vcard', 'private'), ...latest.keys(), ...subscribers];
    if (!owners.some((owner) => owner.endsWith(`@${domain}`))) {
      const others =
        otherDomains.size === 0 ? '' : `; it has ${[...otherDomains].join(', ')}. Choose one with --domain`;
      throw new InputError(path, undefined, `the export has no account at ${domain}${others}`);
    }
    addNamesToVcards(collector);
    if (config.without?.includes('avatar-conversion') !== true) addAvatars(collector);
    await dropOutdatedPasswords(collector, (done, all) => onProgress(`Checking passwords: ${done} of ${all}`));
    staging.sortMessages();
    const opened = await open();
    const plan = await planOf(collector, opened.store, hashing, config.ldap !== undefined);
    const needs = await load(collector, plan, {
      target: 'secret' in opened ? opened : undefined,
      hashing,
      onProgress: (step, done, all) => onProgress(`${step}: ${done} of ${all}`),
    });
    const accounts = [...plan.accounts].filter(([, skipped]) => skipped === undefined).map(([account]) => account);
    const keyless = accounts.filter((account) => plan.families.get(account)?.length === 0);
    const disabled = accounts.filter((account) => staging.get('disabled', account));
    const locked = Map.groupBy(keyless, (account) => staging.get('locked', account) ?? 'the export has no password');
    const coverage = coverageOf(plan.families);
    const hasKeys = config.ldap === undefined && [...plan.families.values()].some(({ length }) => length > 0);
    const isKept = needs.oldest !== undefined && isOldHistory(needs.oldest, now) && hasDefaultRetention;
    const findings = {
      ...needs,
      isKept,
      now,
      roomDomain: plan.roomDomain,
      family: hasKeys ? coverage.family : undefined,
      groups: collector.groups,
      admins: [...collector.admins].filter((admin) => plan.families.has(admin)),
      addresses: [...(config.ldap === undefined ? plan.accounts.keys() : []), ...plan.rooms.keys()],
      further: collector.settings,
    };
    const settings = settingsFor(findings, config);
    return { formats, tally, accounts, locked, disabled, coverage, settings };
  } finally {
    staging.close();
  }
}
