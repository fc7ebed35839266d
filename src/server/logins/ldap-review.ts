/** Finds out which accounts the directory would still let in. Not here: when that is asked, and what follows from it
 *  (ldap-sync.ts). @module */
import type { LdapSettings } from '../../config/settings.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { readEach } from '../../core/store/account-pages.ts';
import type { Store } from '../../core/store/store.ts';
import type { Directory } from '../../runtime/ldap/directory.ts';
import type { EntryIds } from '../../runtime/ldap/entry-id.ts';
import type { Listing } from '../../runtime/ldap/listing.ts';
import { claimAccount } from './ldap-binding.ts';

/** A listing whose `disabled` has all accounts that are known to have lost their entry. */
export interface Review extends Listing {
  /** The accounts that the listing lacks, and that a search by name has found. */
  readonly found: readonly string[];
  /** The accounts whose names another entry has by now. */
  readonly replaced: readonly string[];
}

const gap = 'without ldap.sync, users and groups are not listed';
const unlisted: Listing = {
  users: new Map(),
  ids: new Map(),
  disabled: new Set(),
  groups: new Map(),
  usersGap: gap,
  groupsGap: gap,
};

export class DirectoryReview {
  readonly #directory: Directory;
  readonly #settings: LdapSettings;
  readonly #store: Store;
  readonly #domain: string;
  /** The ids that each account's binding has matched. They spare a read of the store in each round. */
  readonly #matched = new Map<string, string>();

  constructor(directory: Directory, settings: LdapSettings, { store, domain }: { store: Store; domain: string }) {
    this.#directory = directory;
    this.#settings = settings;
    this.#store = store;
    this.#domain = domain;
  }

  /** Lists the directory with `ldap.sync`, and asks by name for the accounts that no complete listing decides.
   *  @param accounts localparts
   *  @throws (rejects) when the directory or the store fails, so that an outage shuts nobody out */
  async read(accounts: ReadonlySet<string>, signal: AbortSignal): Promise<Review> {
    const { sync, timeoutMs } = this.#settings;
    const listing = sync ? await this.#directory.list(timeoutMs, signal, (name) => accounts.has(name)) : unlisted;
    const isMissing = (name: string): boolean => !listing.users.has(name) && !listing.disabled.has(name);
    const missing = listing.usersGap === undefined ? [] : [...accounts].filter(isMissing);
    // What a partial listing has brought counts even if the directory fails now.
    const asked = await this.#directory
      .review(missing, timeoutMs, signal)
      .catch((error: Error) => (sync ? new Map<string, undefined>() : Promise.reject(error)));
    const present = [...listing.ids, ...asked].flatMap(([name, ids]) =>
      ids !== undefined && accounts.has(name) ? [[name, ids] as const] : [],
    );
    const replaced = new Set(await this.#replacedAmong(new Map(present)));
    const staying = (name: string): boolean => !replaced.has(name);
    return {
      ...listing,
      users: new Map([...listing.users].filter(([name]) => staying(name))),
      groups: new Map([...listing.groups].map(([name, members]) => [name, new Set([...members].filter(staying))])),
      disabled: new Set([...listing.disabled, ...replaced, ...[...asked.keys()].filter((name) => !asked.get(name))]),
      found: [...asked.keys()].filter((name) => asked.get(name) && staying(name)),
      replaced: [...replaced],
    };
  }

  async #replacedAmong(entries: ReadonlyMap<string, EntryIds>): Promise<readonly string[]> {
    const changed = [...entries].filter(([name, ids]) => this.#matched.get(name) !== ids.join());
    const idsOf = new Map(changed.map(([name, ids]) => [`${name}@${this.#domain}` as BareJid, ids]));
    const verdicts = await readEach([...idsOf.keys()], (jid) => claimAccount(this.#store, jid, idsOf.get(jid) ?? []));
    for (const [index, [name, ids]] of changed.entries()) if (verdicts[index]) this.#matched.set(name, ids.join());
    return changed.filter((_, index) => verdicts[index] === false).map(([name]) => name);
  }
}
