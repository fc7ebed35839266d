/** Shared roster groups, whose members are each other's contacts: the members, and the roster items that follow. These
 *  items are never stored. Not here: how it is laid over a user's own roster (accounts/contacts.ts), who is told when
 *  it changes (presence/groups.ts). @module */
import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js';
import type { BareJid } from '../../machines/vocabulary.ts';
import type { RosterRecord } from './store/store.ts';

/** Members by the name of their group: accounts of the server, or `@all` for all of them. */
export type Groups = Readonly<Record<string, readonly string[]>>;

const everybody = '@all';
const none: readonly string[] = [];

/** The groups of a server. */
export class SharedGroups {
  /** The groups as configured, including accounts that don't exist. */
  wanted: Groups = {};
  /** A hash of the members, for roster versions. */
  version = '';
  /** The groups of each account, in their order; equal lists are one object. */
  #groupsOf = new Map<BareJid, readonly string[]>();
  #members = new Map<string, readonly BareJid[]>();
  #records = new Map<string, RosterRecord>();

  /** Whether there are groups, and an account was not there when they were filled. */
  lacks(account: BareJid): boolean {
    return Object.keys(this.wanted).length > 0 && !this.#groupsOf.has(account);
  }

  get accounts(): readonly BareJid[] {
    return [...this.#groupsOf.keys()];
  }

  /** Fills the groups anew.
   *  @returns the accounts that are in other groups than before */
  fill(accounts: readonly BareJid[]): ReadonlySet<BareJid> {
    const before = this.#groupsOf;
    const groups = Object.entries(this.wanted).map(([name, members]) => ({ name, members: new Set(members) }));
    const lists = new Map<string, readonly string[]>();
    this.#records.clear();
    this.#groupsOf = new Map(
      accounts.map((account) => {
        const list = groups
          .filter(({ members }) => members.has(everybody) || members.has(account))
          .map(({ name }) => name);
        const key = JSON.stringify(list);
        lists.set(key, lists.get(key) ?? list);
        return [account, lists.get(key) ?? list];
      }),
    );
    this.#members = new Map(
      groups.map(({ name }) => [name, accounts.filter((account) => this.#groupsOf.get(account)?.includes(name))]),
    );
    this.version = bytesToHex(sha256(utf8ToBytes(JSON.stringify([...this.#members])))).slice(0, 16);
    return new Set(
      [...before.keys(), ...accounts].filter((account) => !isSame(before.get(account), this.#groupsOf.get(account))),
    );
  }

  /** The roster items that an account has because of its groups. */
  *of(account: BareJid): Generator<RosterRecord> {
    for (const contact of new Set(
      (this.#groupsOf.get(account) ?? none).flatMap((group) => this.#members.get(group) ?? []),
    )) {
      const record = this.between(account, contact);
      if (record !== undefined) yield record;
    }
  }

  /** The shared roster item of one contact. Rosters share the object, which saves memory where everybody knows
   *  everybody. */
  between(account: BareJid, contact: BareJid): RosterRecord | undefined {
    const [mine = none, theirs = none] = [this.#groupsOf.get(account), this.#groupsOf.get(contact)];
    const groups = mine === theirs ? mine : mine.filter((group) => theirs.includes(group));
    if (groups.length === 0 || account === contact) return undefined;
    const key = JSON.stringify([contact, groups]);
    const record = this.#records.get(key) ?? {
      jid: contact,
      groups,
      subscription: 'both',
      approved: false,
      listed: true,
    };
    this.#records.set(key, record);
    return record;
  }
}

/** Whether two lists have the same groups; none is as good as an empty one. */
export const isSame = (one: readonly string[] = none, other: readonly string[] = none): boolean =>
  one === other || (one.length === other.length && one.every((group, index) => group === other[index]));
