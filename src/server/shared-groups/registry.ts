/** Merges the groups and display names of the configuration, the directory and the administrators, for the cores of one
 *  process. Not here: how each source is read (./groups.ts, ../ldap-sync.ts, stored.ts), what groups do
 *  (src/core/presence/groups.ts). @module */
import { isDeepStrictEqual } from 'node:util';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Groups } from '../../core/state/groups.ts';
import type { AnyOrder } from '../../core/input.ts';
import type { Observer } from '../../core/kernel/observer.ts';
import type { Log } from '../../runtime/log.ts';
import type { GroupRoom, Stored, StoredGroups, Subject } from './stored.ts';

/** Where a group or a name comes from. Operations can change only the last. */
export const sources = ['configuration', 'directory', 'administrator'] as const;
export type Source = (typeof sources)[number];

/** The members that one source gives a group. */
export interface GroupPart {
  readonly group: string;
  readonly source: Source;
  /** Addresses, or `@all`. */
  readonly members: readonly string[];
  readonly room?: string | undefined;
}

export interface DirectoryGroups {
  /** The display names of all its users, by their addresses; empty for a user without one. */
  readonly users: ReadonlyMap<string, string>;
  readonly groups: Groups;
}

export interface DisplayName {
  readonly name: string;
  readonly nameSource: Source;
}

type GroupsOrder = Extract<AnyOrder, { type: 'groups.changed' }>;

/** How often a process checks the store, in case it was unreachable when that changed. */
const rereadMs = 60_000;

const partsOf = (groups: Groups, source: Source): GroupPart[] =>
  Object.entries(groups).map(([group, members]) => ({ group, source, members }));

export class GroupRegistry {
  readonly store: StoredGroups;
  readonly #apply: (order: GroupsOrder) => void;
  readonly #log: Log;
  #configured: Groups = {};
  #directory: DirectoryGroups | undefined;
  #stored: Stored = { groups: new Map(), leftovers: new Map() };
  /** The stored display names of the members. Rosters show no others, and there may be one for each account. */
  #names = new Map<string, string>();
  /** The version of the store at the last reading of all of it; undefined since a reading has failed. */
  #version: string | undefined;
  #isShared = false;
  #reading: Promise<unknown> = Promise.resolve();

  /** The core deletes the entries of an account that it removes. */
  readonly observer: Observer = {
    onRemoval: ({ account }) => void (this.#hasStored && this.#inBackground(this.read({ account }))),
  };

  /** @param apply is given the order for the cores whenever a source has changed */
  constructor(store: StoredGroups, log: Log, apply: (order: GroupsOrder) => void) {
    this.store = store;
    this.#log = log;
    this.#apply = apply;
  }

  setConfigured(groups: Groups): Promise<void> {
    this.#configured = groups;
    return this.#mergeWithNames();
  }

  setDirectory(directory: DirectoryGroups): Promise<void> {
    this.#directory = directory;
    return this.#mergeWithNames();
  }

  /** Reads the store, after every earlier reading, so that an older state never replaces a newer one.
   *  @param subject the only thing that has changed; all is read without it, and after a reading that has failed
   *  @throws (rejects) when the store fails; the present groups stay */
  read(subject?: Subject): Promise<Stored> {
    return this.#inTurn((store) =>
      subject === undefined || this.#version === undefined ? this.#readAll(store) : this.#readOne(store, subject),
    );
  }

  /** Reads all, unless this process can't have missed a change.
   *  @throws (rejects) when the store fails */
  catchUp(): Promise<Stored> {
    return this.#inTurn(async (store) => {
      const isCurrent = this.#isShared ? this.#version === (await store.version()) : this.#version !== undefined;
      if (!isCurrent) await this.#readAll(store);
    });
  }

  /** Catches up every minute.
   *  @param isShared whether other processes change the store, perhaps while this one was joining them
   *  @returns a function that stops this */
  keep(isShared: boolean): () => void {
    this.#isShared = isShared;
    if (isShared) this.#inBackground(this.catchUp());
    const timer = setInterval(() => this.#inBackground(this.catchUp()), rereadMs).unref();
    return () => clearInterval(timer);
  }

  parts({ groups } = this.#stored): readonly GroupPart[] {
    return [
      ...partsOf(this.#configured, 'configuration'),
      ...partsOf(this.#directory?.groups ?? {}, 'directory'),
      ...[...groups].map(([group, stored]): GroupPart => ({ group, source: 'administrator', ...stored })),
    ];
  }

  /** With a directory, `@all` means its users. */
  has({ members }: GroupPart, account: string): boolean {
    return members.includes(account) || (members.includes('@all') && this.#directory?.users.has(account) !== false);
  }

  /** The display name of a member, or of a user of the directory. Any other needs {@link readName}. */
  nameOf(account: string, names = this.#names): DisplayName | undefined {
    const [listed = '', stored] = [this.#directory?.users.get(account), names.get(account)];
    if (listed !== '') return { name: listed, nameSource: 'directory' };
    return stored === undefined ? undefined : { name: stored, nameSource: 'administrator' };
  }

  /** @throws (rejects) when the store fails */
  async readName(account: BareJid): Promise<DisplayName | undefined> {
    return this.nameOf(account, await this.store.readNames([account]));
  }

  /** At least the display names that contain some words, as for `StoredGroups.searchNames`, by address.
   *  @throws (rejects) when the store fails */
  async searchNames(words: readonly string[]): Promise<ReadonlyMap<string, string>> {
    return this.#withDirectory(await this.store.searchNames(words));
  }

  #withDirectory(stored: Iterable<readonly [string, string]>): ReadonlyMap<string, string> {
    return new Map([...stored, ...[...(this.#directory?.users ?? [])].filter(([, name]) => name !== '')]);
  }

  get #hasStored(): boolean {
    return this.#stored.groups.size + this.#names.size > 0;
  }

  readonly #logFailure = (error: unknown): void =>
    this.#log.debug({ err: error }, 'the stored groups could not be read');

  #inBackground(reading: Promise<unknown>): void {
    reading.catch(this.#logFailure);
  }

  /** New members come with their names. If the store fails, the next reading of all of it brings those. */
  async #mergeWithNames(): Promise<void> {
    await this.#inTurn(async (store) => {
      if (this.#version !== undefined) this.#names = await this.#readNames(store, this.#stored);
    }).catch(this.#logFailure);
    this.#merge();
  }

  #readNames(store: StoredGroups, stored: Stored): Promise<Map<string, string>> {
    const members = new Set(this.parts(stored).flatMap((part) => part.members));
    return members.has('@all') ? store.searchNames() : store.readNames(members);
  }

  #inTurn(read: (store: StoredGroups) => Promise<void>): Promise<Stored> {
    const reading = this.#reading.then(() => read(this.store)).then(() => this.#stored);
    this.#reading = reading.catch(() => (this.#version = undefined));
    return reading;
  }

  async #readAll(store: StoredGroups): Promise<void> {
    const [version, stored] = await Promise.all([store.version(), store.read()]);
    const names = await this.#readNames(store, stored);
    const isSame = isDeepStrictEqual([this.#stored.groups, this.#names], [stored.groups, names]);
    [this.#version, this.#stored, this.#names] = [version, stored, names];
    if (!isSame) this.#merge();
  }

  async #readOne(store: StoredGroups, { group, account }: Subject): Promise<void> {
    const { groups } = this.#stored;
    const concerned = group === undefined ? this.#groupsOf(account) : [group];
    const [room, entries] = await Promise.all([
      group === undefined ? undefined : store.readGroup(group),
      account && store.readAccount(account, concerned),
    ]);
    const before = new Map(concerned.map((each) => [each, groups.get(each)?.members]));
    if (group !== undefined) this.#setGroup(group, room);
    if (account !== undefined && entries !== undefined)
      for (const each of concerned) this.#setMember(each, account, entries.groups.has(each));
    const isRenamed = account !== undefined && this.#setName(account, entries?.name);
    const changed = concerned.filter((each) => before.get(each) !== groups.get(each)?.members);
    if (changed.length === 0 && !isRenamed) return;
    const edit = {
      ...(changed.length > 0 && { groups: Object.fromEntries(changed.map((each) => [each, this.#membersOf(each)])) }),
      // This spares the cores from looking up all members: only an account that exists is made one.
      ...(account && changed.some((each) => entries?.groups.has(each)) && { added: account }),
      ...(isRenamed && { names: { [account]: this.nameOf(account)?.name ?? '' } }),
    };
    this.#apply({ type: 'groups.changed', edit });
  }

  /** @returns whether rosters are to show another name */
  #setName(account: BareJid, stored: string | undefined): boolean {
    const name = this.parts().some((part) => this.has(part, account)) ? stored : undefined;
    if (this.#names.get(account) === name) return false;
    if (name === undefined) this.#names.delete(account);
    else this.#names.set(account, name);
    return true;
  }

  #groupsOf(account: BareJid): string[] {
    return [...this.#stored.groups].flatMap(([group, { members }]) => (members.includes(account) ? group : []));
  }

  #setGroup(group: string, room: GroupRoom | undefined): void {
    const { groups, leftovers } = this.#stored;
    const members = groups.get(group)?.members;
    if (room !== undefined) {
      groups.set(group, { ...room, members: members ?? [] });
      leftovers.delete(group);
    } else if (members !== undefined) {
      groups.delete(group);
      leftovers.set(group, [...members]);
    }
  }

  #setMember(group: string, account: BareJid, isMember: boolean): void {
    const { groups, leftovers } = this.#stored;
    const stored = groups.get(group);
    if (stored === undefined) {
      if (isMember) leftovers.set(group, [...(leftovers.get(group) ?? []), account]);
    } else if (stored.members.includes(account) !== isMember) {
      const others = stored.members.filter((member) => member !== account);
      groups.set(group, { ...stored, members: isMember ? [...others, account] : others });
    }
  }

  /** The members that all sources give a group. */
  #membersOf(group: string, parts = this.parts().filter((part) => part.group === group)): readonly string[] {
    const everybody = (): string[] => (this.#directory === undefined ? ['@all'] : [...this.#directory.users.keys()]);
    return parts.flatMap((part) => part.members).flatMap((each) => (each === '@all' ? everybody() : each));
  }

  #merge(): void {
    const parts = [...Map.groupBy(this.parts(), ({ group }) => group)];
    const groups = Object.fromEntries(parts.map(([group, own]) => [group, this.#membersOf(group, own)]));
    const names = this.#withDirectory(this.#names);
    this.#apply({ type: 'groups.changed', groups, ...(names.size > 0 && { names: Object.fromEntries(names) }) });
  }
}
