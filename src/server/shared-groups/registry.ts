/** Merges the groups and display names of the configuration, the directory and the administrators, for the cores of one
 *  process. Not here: how each source is read (./groups.ts, ../ldap-sync.ts, stored.ts), what groups do
 *  (src/core/presence/groups.ts). @module */
import { isDeepStrictEqual } from 'node:util';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Groups } from '../../core/groups.ts';
import type { Order } from '../../core/input.ts';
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

type GroupsOrder = Extract<Order, { type: 'groups.changed' }>;

/** How often a process checks the store, in case it was unreachable when that changed. */
const rereadMs = 60_000;

const partsOf = (groups: Groups, source: Source): GroupPart[] =>
  Object.entries(groups).map(([group, members]) => ({ group, source, members }));

export class GroupRegistry {
  /** Undefined for a program's own store that keeps no nodes. */
  readonly store: StoredGroups | undefined;
  readonly #apply: (order: GroupsOrder) => void;
  readonly #log: Log;
  #configured: Groups = {};
  #directory: DirectoryGroups | undefined;
  #stored: Stored = { groups: new Map(), names: new Map(), leftovers: new Map() };
  /** The version of the store at the last reading of all of it; undefined since a reading has failed. */
  #version: string | undefined;
  #isShared = false;
  #reading: Promise<unknown> = Promise.resolve();

  /** The core deletes the entries of an account that it removes. */
  readonly observer: Observer = {
    onRemoval: ({ account }) => void (this.#hasStored && this.#inBackground(this.read({ account }))),
  };

  /** @param apply is given the order for the cores whenever a source has changed */
  constructor(store: StoredGroups | undefined, log: Log, apply: (order: GroupsOrder) => void) {
    this.store = store;
    this.#log = log;
    this.#apply = apply;
  }

  setConfigured(groups: Groups): void {
    this.#configured = groups;
    this.#merge();
  }

  setDirectory(directory: DirectoryGroups): void {
    this.#directory = directory;
    this.#merge();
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

  parts(): readonly GroupPart[] {
    return [
      ...partsOf(this.#configured, 'configuration'),
      ...partsOf(this.#directory?.groups ?? {}, 'directory'),
      ...[...this.#stored.groups].map(([group, stored]): GroupPart => ({ group, source: 'administrator', ...stored })),
    ];
  }

  /** With a directory, `@all` means its users. */
  has({ members }: GroupPart, account: string): boolean {
    return members.includes(account) || (members.includes('@all') && this.#directory?.users.has(account) !== false);
  }

  nameOf(account: string): { readonly name: string; readonly nameSource: Source } | undefined {
    const [listed = '', stored] = [this.#directory?.users.get(account), this.#stored.names.get(account)];
    if (listed !== '') return { name: listed, nameSource: 'directory' };
    return stored === undefined ? undefined : { name: stored, nameSource: 'administrator' };
  }

  /** All display names, by address. */
  names(): ReadonlyMap<string, string> {
    return new Map([...this.#stored.names, ...[...(this.#directory?.users ?? [])].filter(([, name]) => name !== '')]);
  }

  get #hasStored(): boolean {
    return this.#stored.groups.size + this.#stored.names.size > 0;
  }

  #inBackground(reading: Promise<unknown>): void {
    reading.catch((error: unknown) => this.#log.debug({ err: error }, 'the stored groups could not be read'));
  }

  #inTurn(read: (store: StoredGroups) => Promise<void>): Promise<Stored> {
    const reading = this.#reading.then(() => this.store && read(this.store)).then(() => this.#stored);
    this.#reading = reading.catch(() => (this.#version = undefined));
    return reading;
  }

  async #readAll(store: StoredGroups): Promise<void> {
    const before = this.#stored;
    [this.#version, this.#stored] = await Promise.all([store.version(), store.read()]);
    const { groups, names } = this.#stored;
    if (!isDeepStrictEqual([before.groups, before.names], [groups, names])) this.#merge();
  }

  async #readOne(store: StoredGroups, { group, account }: Subject): Promise<void> {
    const { groups, names } = this.#stored;
    const concerned = group === undefined ? this.#groupsOf(account) : [group];
    const [room, entries] = await Promise.all([
      group === undefined ? undefined : store.readGroup(group),
      account && store.readAccount(account, concerned),
    ]);
    const before = new Map(concerned.map((each) => [each, groups.get(each)?.members]));
    if (group !== undefined) this.#setGroup(group, room);
    const isRenamed = account !== undefined && names.get(account) !== entries?.name;
    if (account !== undefined && entries !== undefined) {
      if (entries.name === undefined) names.delete(account);
      else names.set(account, entries.name);
      for (const each of concerned) this.#setMember(each, account, entries.groups.has(each));
    }
    const changed = concerned.filter((each) => before.get(each) !== groups.get(each)?.members);
    if (changed.length === 0 && !isRenamed) return;
    const edit = {
      ...(changed.length > 0 && { groups: Object.fromEntries(changed.map((each) => [each, this.#membersOf(each)])) }),
      ...(isRenamed && { names: { [account]: this.nameOf(account)?.name ?? '' } }),
    };
    this.#apply({ type: 'groups.changed', edit });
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
    const names = this.names();
    this.#apply({ type: 'groups.changed', groups, ...(names.size > 0 && { names: Object.fromEntries(names) }) });
  }
}
