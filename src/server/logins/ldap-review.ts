/** Finds out which accounts the directory would still let in. Not here: when that is asked, and what follows from it
 *  (ldap-sync.ts). @module */
import type { LdapSettings } from '../../config/settings.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { readEach } from '../../core/store/account-pages.ts';
import type { Store } from '../../core/store/store.ts';
import type { Directory } from '../../runtime/ldap/directory.ts';
import type { EntryMarks } from '../../runtime/ldap/entry-marks.ts';
import type { Listing } from '../../runtime/ldap/listing.ts';
import { claimAccount, type Match } from '../../runtime/ldap/binding.ts';

/** A listing whose `disabled` has all accounts that are known to have lost their entry, and whose `marks` has all
 *  entries that were found. */
export interface Review extends Listing {
  /** The accounts that the listing lacks, and that a search by name has found. */
  readonly found: readonly string[];
  /** The accounts whose names another entry has by now. */
  readonly replaced: readonly string[];
  /** The accounts whose entries have a new password. */
  readonly outdated: readonly string[];
}

const gap = 'without ldap.sync, users and groups are not listed';
const unlisted: Listing = {
  users: new Map(),
  marks: new Map(),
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
  /** The marks that each account's binding has matched. They spare a read of the store in each round. */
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
    const marks = new Map(
      [...listing.marks, ...asked].flatMap(([name, each]) => (each ? [[name, each] as const] : [])),
    );
    const matches = await this.#compare(new Map([...marks].filter(([name]) => accounts.has(name))));
    const those = (wanted: Match): string[] => [...matches].flatMap(([name, match]) => (match === wanted ? name : []));
    const replaced = new Set(those('other'));
    const staying = (name: string): boolean => !replaced.has(name);
    return {
      ...listing,
      users: new Map([...listing.users].filter(([name]) => staying(name))),
      groups: new Map([...listing.groups].map(([name, members]) => [name, new Set([...members].filter(staying))])),
      disabled: new Set([...listing.disabled, ...replaced, ...[...asked.keys()].filter((name) => !asked.get(name))]),
      found: [...asked.keys()].filter((name) => asked.get(name) && staying(name)),
      replaced: [...replaced],
      outdated: those('new password'),
      marks,
    };
  }

  /** How the entries stand to their accounts, but for those that are as in an earlier round. */
  async #compare(entries: ReadonlyMap<string, EntryMarks>): Promise<ReadonlyMap<string, Match>> {
    const changed = [...entries].filter(([name, marks]) => this.#matched.get(name) !== JSON.stringify(marks));
    const byAccount = new Map(changed.map((entry) => [`${entry[0]}@${this.#domain}` as BareJid, entry]));
    const matches = new Map<string, Match>();
    await readEach([...byAccount.keys()], async (account) => {
      const [name, marks] = byAccount.get(account)!;
      const match = await claimAccount(this.#store, account, marks);
      if (match === 'same') this.#matched.set(name, JSON.stringify(marks));
      else matches.set(name, match);
    });
    return matches;
  }
}
