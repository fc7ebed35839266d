/** What a running server takes from a configuration that was read again, on SIGHUP or by `reload()` of a program. Not
 *  here: how the parts take it (start.ts, primary.ts). @module */
import { isDeepStrictEqual } from 'node:util';
import type { ReloadableConfig } from '../core/config/config.ts';
import type { Log } from '../runtime/log.ts';
import { domainsOf, sharedKeys } from '../config/config-domains.ts';
import { configKeys } from '../config/config-schema.ts';
import type { JsonObject } from '../config/config-source.ts';
import type { Config } from '../config/config.ts';

/** The keys that apply without a restart; a group stands for all its keys. The reference is generated from this. */
export const reloadableKeys: readonly string[] = [
  'admins',
  'groups',
  'contacts',
  'pushText',
  'strangersMayAsk',
  'privacy',
  'accounts.rosterLimit',
  'accounts.resourceLimit',
  'accounts.documentLimit',
  'tls.keyFile',
  'tls.certFile',
  'logLevel',
];

/** The core's share of these keys. A key that was removed has its default. */
export const reloadableOf = (config: Config): Required<Omit<ReloadableConfig, 'operations'>> => ({
  admins: config.admins ?? [],
  contacts: config.contacts ?? {},
  pushText: config.pushText ?? [],
  strangersMayAsk: config.strangersMayAsk ?? true,
  privacy: config.privacy,
  rosterLimit: config.accounts.rosterLimit,
  resourceLimit: config.accounts.resourceLimit,
  documentLimit: config.accounts.documentLimit,
});

/** What has come of reading the configuration again. Keys are written as in `limits.maxStanzaBytes`. */
export interface Reloaded {
  /** The keys whose new values are in use. */
  readonly applied: readonly string[];
  /** The keys that keep their former values until the server is started again. */
  readonly needsRestart: readonly string[];
}

/** Gives a server what it can take of a new configuration, and logs what it can't. */
export class Reloader {
  #running: Config;
  readonly #log: Log;
  readonly #apply: (config: Config) => unknown;

  /** @param apply takes the whole configuration that is in use from now on */
  constructor(running: Config, log: Log, apply: (config: Config) => unknown) {
    this.#running = running;
    this.#log = log;
    this.#apply = apply;
  }

  async take(wanted: Config): Promise<Reloaded> {
    const { config, applied, needsRestart } = reloadDomains(this.#running, wanted);
    if (applied.length > 0) {
      await this.#apply(config);
      this.#running = config;
    }
    const news = applied.length > 0 ? `applied: ${applied.join(', ')}` : 'nothing to apply';
    this.#log.info({ applied }, `configuration read again; ${news}`);
    if (needsRestart.length > 0)
      this.#log.warn({ needsRestart }, `these keys have changed, and need a restart: ${needsRestart.join(', ')}`);
    for (const [sentence, domains] of [
      ['is new, and is served after a restart', lackingIn(this.#running, wanted)],
      ['is no longer configured, and is served until a restart', lackingIn(wanted, this.#running)],
    ] as const)
      for (const host of domains) this.#log.warn({ host }, `the domain ${host} ${sentence}`);
    return { applied, needsRestart };
  }
}

/** A configuration with the keys that were applied. */
type Reload = Reloaded & { readonly config: Config };

/** The keys of a further domain are written as in `domains.club.example.admins`. */
function reloadDomains(running: Config, wanted: Config): Reload {
  const [[own = running, ...others], [top = wanted]] = [domainsOf(running), domainsOf(wanted)];
  const first = reloadDomain(own, top);
  const further = others.map((each): Reload => {
    const { config, applied, needsRestart } = reloadDomain(each, entryOf(wanted, each.domain) ?? each);
    const named = (keys: readonly string[]): readonly string[] =>
      keys.filter(isOfEntry).map((key) => `domains.${each.domain}.${key}`);
    return { config, applied: named(applied), needsRestart: named(needsRestart) };
  });
  const addedOrRemoved = [...lackingIn(running, wanted), ...lackingIn(wanted, running)];
  return {
    config: further.length === 0 ? first.config : { ...first.config, domains: further.map(({ config }) => config) },
    applied: [first, ...further].flatMap(({ applied }) => applied),
    needsRestart: [
      ...[first, ...further].flatMap(({ needsRestart }) => needsRestart),
      ...addedOrRemoved.map((domain) => `domains.${domain}`),
    ],
  };
}

function reloadDomain(running: Config, wanted: Config): Reload {
  const changed = changedKeys(running, wanted, []);
  // The accounts in `admins` belong to the new domain, which would be another server's until the restart.
  const applied = changed.includes('domain') ? [] : changed.filter(isReloadable);
  const config = applied.reduce((into, key) => withKey(into, wanted, key.split('.')), running);
  return { config, applied, needsRestart: changed.filter((key) => !applied.includes(key)) };
}

const entryOf = ({ domains }: Config, name: string): Config | undefined =>
  domains?.find(({ domain }) => domain === name);

/** The further domains of `other` that `config` doesn't have. */
const lackingIn = (config: Config, other: Config): readonly string[] =>
  (other.domains ?? []).map(({ domain }) => domain).filter((domain) => entryOf(config, domain) === undefined);

/** The other keys are the process's, and are named once. */
const isOfEntry = (key: string): boolean => ![...sharedKeys, 'data'].includes(key.split('.')[0] ?? '');

const isReloadable = (key: string): boolean => reloadableKeys.some((each) => `${key}.`.startsWith(`${each}.`));

const isGroup = (path: readonly string[]): boolean =>
  path.length === 0 || [...configKeys.keys()].some((key) => key.startsWith(`${path.join('.')}.`));

function changedKeys(before: unknown, after: unknown, path: readonly string[]): readonly string[] {
  if (!isGroup(path)) return isDeepStrictEqual(before, after) ? [] : [path.join('.')];
  const [one, other] = [(before ?? {}) as JsonObject, (after ?? {}) as JsonObject];
  return Object.keys({ ...one, ...other }).flatMap((name) => changedKeys(one[name], other[name], [...path, name]));
}

/** A copy of `into` with the value that `from` has at a path, or without the key where that has none. */
function withKey<T extends object>(into: T, from: object | undefined, [name = '', ...rest]: readonly string[]): T {
  const { [name]: former, ...others } = into as JsonObject;
  const wanted = (from as JsonObject | undefined)?.[name];
  const value = rest.length === 0 ? wanted : withKey(former ?? {}, wanted as object | undefined, rest);
  return (value === undefined ? others : { ...others, [name]: value }) as T;
}
