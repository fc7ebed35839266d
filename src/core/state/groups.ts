/** Shared roster groups, whose members are each other's contacts: the members, and the roster items that follow. These
 *  items are never stored. Not here: how it is laid over a user's own roster (accounts/contacts.ts), who is told when
 *  it changes (presence/groups.ts). @module */
import { sha256 } from '@noble/hashes/sha2.js';
import { utf8ToBytes } from '@noble/hashes/utils.js';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { RosterRecord } from '../store/store.ts';

/** Members by the name of their group: accounts of the server, or `@all` for all of them. */
export type Groups = Readonly<Record<string, readonly string[]>>;

/** The names under which members appear in each other's rosters, by their accounts. */
export type DisplayNames = Readonly<Record<string, string>>;

/** A change of a few groups, names or accounts. All else stays as it is. */
export interface GroupsEdit {
  /** All members of each group that has changed; none for a group that is gone. */
  readonly groups?: Groups;
  /** The names that have changed; an empty one is removed. */
  readonly names?: DisplayNames;
  /** An account that is known to exist: it has just been created, or has joined a group. */
  readonly added?: BareJid;
}

/** Groups and names that their holder may change. */
export interface WantedGroups {
  wanted: Groups;
  wantedNames: Record<string, string> | undefined;
}

/** Writes an edit into groups and names. The names change in place, since there may be one for each account. */
export function applyEdit(target: WantedGroups, { groups, names = {} }: GroupsEdit): void {
  if (groups !== undefined) {
    const all = Object.entries({ ...target.wanted, ...groups });
    target.wanted = Object.fromEntries(all.filter(([, members]) => members.length > 0));
  }
  for (const [account, name] of Object.entries(names)) {
    target.wantedNames ??= {};
    if (name === '') Reflect.deleteProperty(target.wantedNames, account);
    else target.wantedNames[account] = name;
  }
}

const hashOf = (content: unknown): string =>
  sha256(utf8ToBytes(JSON.stringify(content)))
    .toHex()
    .slice(0, 16);

const everybody = '@all';
const none: readonly string[] = [];

const membersIn = (groups: Groups, group: string): readonly string[] =>
  (Object.hasOwn(groups, group) ? groups[group] : undefined) ?? none;

/** The members of each group as a set, since every login looks for one. */
const memberSets = new WeakMap<readonly string[], ReadonlySet<string>>();

function includes(members: readonly string[], account: BareJid): boolean {
  const set = memberSets.getOrInsertComputed(members, () => new Set(members));
  return set.has(account) || set.has(everybody);
}

/** The addresses that groups name, each once; undefined if one of them has all accounts. */
export function namedIn(groups: Groups): ReadonlySet<string> | undefined {
  const named = new Set(Object.values(groups).flat());
  return named.has(everybody) ? undefined : named;
}

/** The groups of a server. They know only the accounts that they name, so that they don't grow with the store. */
export class SharedGroups implements WantedGroups {
  /** The groups as configured, including accounts that don't exist. */
  wanted: Groups = {};
  /** The names that came with `wanted`. */
  wantedNames: Record<string, string> | undefined;
  /** Whether the groups were filled since all of them, or the accounts, have last changed. */
  isFilled = true;
  /** A hash of the members and their names, or of that and the edits since, for roster versions. */
  version = '';
  /** The groups of each account, in their order; equal lists are one object. */
  #groupsOf = new Map<BareJid, readonly string[]>();
  #members = new Map<string, readonly BareJid[]>();
  #names: DisplayNames | undefined;
  #records = new Map<string, RosterRecord>();

  /** Whether an address belongs in a group, if it has an account. */
  wants(account: BareJid): boolean {
    return Object.values(this.wanted).some((members) => includes(members, account));
  }

  /** Whether an account is known to exist. */
  has(account: BareJid): boolean {
    return this.#groupsOf.has(account);
  }

  /** Whether an account belongs in a group, and was not there when they were filled. */
  lacks(account: BareJid): boolean {
    return !this.has(account) && this.wants(account);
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
    this.version = hashOf([...members, ...Object.entries(this.#names ?? {})]);
    const hasChanged = (account: BareJid): boolean =>
      !isSame(before.get(account), this.#groupsOf.get(account)) || namesBefore?.[account] !== this.#names?.[account];
    return new Set([...before.keys(), ...accounts].filter(hasChanged));
  }

  /** Makes an edit, in a time that grows only with the groups that it concerns.
   *  @returns the accounts that are in other groups than before, or have another name; undefined if the groups have to
   *    be filled, since it is not known which accounts there are */
  edit(edit: GroupsEdit): ReadonlySet<BareJid> | undefined {
    const { groups = {}, names = {}, added } = edit;
    const needsFilling = !this.isFilled || Object.entries(groups).some((group) => this.#getsUnknown(...group, added));
    // A filling finds the changed names by comparing them with those that rosters have.
    if (needsFilling && this.wantedNames === this.#names) this.wantedNames &&= { ...this.wantedNames };
    applyEdit(this, edit);
    if (needsFilling) return undefined;
    this.#names = this.wantedNames;
    const concerned = Object.keys(groups);
    if (added !== undefined && this.lacks(added)) {
      this.#groupsOf.set(added, none);
      for (const [group, members] of Object.entries(this.wanted)) if (includes(members, added)) concerned.push(group);
    }
    const renamed = (Object.keys(names) as BareJid[]).filter((account) => this.#groupsOf.get(account)?.length);
    const changed = new Set([...renamed, ...concerned.flatMap((group) => this.#refill(group))]);
    if (changed.size > 0) this.#records.clear();
    this.version = hashOf([this.version, names, concerned.map((group) => [group, this.#members.get(group)])]);
    return changed;
  }

  /** Whether a group gets a member of which it is not known that it has an account. */
  #getsUnknown(group: string, members: readonly string[], added: BareJid | undefined): boolean {
    const former = new Set(membersIn(this.wanted, group));
    return members.some((member) => !former.has(member) && member !== added && !this.has(member as BareJid));
  }

  /** Fills one group anew.
   *  @returns the accounts that have joined or left it */
  #refill(group: string): readonly BareJid[] {
    const named = membersIn(this.wanted, group) as readonly BareJid[];
    const exists = (account: BareJid): boolean => this.#groupsOf.has(account);
    const members = new Set(named.includes(everybody as BareJid) ? this.accounts : named.filter(exists));
    const former = new Set(this.#members.get(group));
    this.#members.set(group, [...members].sort());
    const moved = [...former, ...members].filter((account) => former.has(account) !== members.has(account));
    const order = Object.keys(this.wanted);
    for (const account of moved) {
      const own = this.#groupsOf.get(account) ?? none;
      const isIn = (each: string): boolean => (each === group ? members.has(account) : own.includes(each));
      this.#groupsOf.set(account, order.filter(isIn));
    }
    return moved;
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
    return this.#records.getOrInsertComputed(key, () => ({
      jid: contact,
      ...(name !== undefined && { name }),
      groups,
      subscription: 'both',
      approved: false,
      listed: true,
    }));
  }
}

/** Whether two shared roster items of a contact have the same groups and name. */
export const isSameItem = (one: RosterRecord | undefined, other: RosterRecord | undefined): boolean =>
  isSame(one?.groups, other?.groups) && one?.name === other?.name;

/** Whether two lists have the same groups; none is as good as an empty one. */
const isSame = (one: readonly string[] = none, other: readonly string[] = none): boolean =>
  one === other || (one.length === other.length && one.every((group, index) => group === other[index]));
