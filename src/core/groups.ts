/** Shared roster groups, whose members are each other's contacts: the members, and the roster items that follow. These
 *  items are never stored. Not here: how it is laid over a user's own roster (accounts/contacts.ts), who is told when
 *  it changes (presence/groups.ts). @module */
import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js';
import type { BareJid } from '../../machines/vocabulary.ts';
import type { RosterRecord } from './store/store.ts';

/** Members by the name of their group: accounts of the server, or `@all` for all of them. */
export type Groups = Readonly<Record<string, readonly string[]>>;

/** The names under which members appear in each other's rosters, by their accounts. */
export type DisplayNames = Readonly<Record<string, string>>;

const everybody = '@all';
const none: readonly string[] = [];

/** The groups of a server. */
export class SharedGroups {
  /** The groups as configured, including accounts that don't exist. */
  wanted: Groups = {};
  /** The names that came with `wanted`. */
  wantedNames: DisplayNames | undefined;
  /** A hash of the members and their names, for roster versions. */
  version = '';
  /** The groups of each account, in their order; equal lists are one object. */
  #groupsOf = new Map<BareJid, readonly string[]>();
  #members = new Map<string, readonly BareJid[]>();
  #names: DisplayNames | undefined;
  #records = new Map<string, RosterRecord>();

  /** Whether there are groups, and an account was not there when they were filled. */
  lacks(account: BareJid): boolean {
    return Object.keys(this.wanted).length > 0 && !this.#groupsOf.has(account);
  }

  get accounts(): readonly BareJid[] {
    return [...this.#groupsOf.keys()];
  }

  /** Fills the groups anew, in a time that grows with the number of memberships.
   *  @returns the accounts that are in other groups than before, or have another name */
  fill(accounts: readonly BareJid[]): ReadonlySet<BareJid> {
    const [before, namesBefore] = [this.#groupsOf, this.#names];
    const joined = new Map<string, string[]>(accounts.map((account) => [account, []]));
    for (const [name, members] of Object.entries(this.wanted))
      for (const member of new Set(members.includes(everybody) ? accounts : members)) joined.get(member)?.push(name);
    const lists = new Map<string, readonly string[]>();
    const members = new Map(Object.keys(this.wanted).map((name) => [name, [] as BareJid[]]));
    this.#records.clear();
    this.#groupsOf = new Map();
    this.#members = members;
    this.#names = this.wantedNames;
    for (const account of accounts) {
      const list = joined.get(account) ?? none;
      const key = JSON.stringify(list);
      lists.set(key, lists.get(key) ?? list);
      this.#groupsOf.set(account, lists.get(key) ?? list);
      for (const name of list) members.get(name)?.push(account);
    }
    const content = JSON.stringify([...members, ...Object.entries(this.#names ?? {})]);
    this.version = bytesToHex(sha256(utf8ToBytes(content))).slice(0, 16);
    const hasChanged = (account: BareJid): boolean =>
      !isSame(before.get(account), this.#groupsOf.get(account)) || namesBefore?.[account] !== this.#names?.[account];
    return new Set([...before.keys(), ...accounts].filter(hasChanged));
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
    const name = this.#names?.[contact];
    const record = this.#records.get(key) ?? {
      jid: contact,
      ...(name !== undefined && { name }),
      groups,
      subscription: 'both',
      approved: false,
      listed: true,
    };
    this.#records.set(key, record);
    return record;
  }
}

/** Whether two shared roster items of a contact have the same groups and name. */
export const isSameItem = (one: RosterRecord | undefined, other: RosterRecord | undefined): boolean =>
  isSame(one?.groups, other?.groups) && one?.name === other?.name;

/** Whether two lists have the same groups; none is as good as an empty one. */
const isSame = (one: readonly string[] = none, other: readonly string[] = none): boolean =>
  one === other || (one.length === other.length && one.every((group, index) => group === other[index]));
