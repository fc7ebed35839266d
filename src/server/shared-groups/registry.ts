/** Merges the groups and display names of the configuration, the directory and the administrators, for the cores of one
 *  process. Not here: how each source is read (./groups.ts, ../ldap-sync.ts, stored.ts), what groups do
 *  (src/core/presence/groups.ts). @module */
import { isDeepStrictEqual } from 'node:util';
import type { DisplayNames, Groups } from '../../core/groups.ts';
import type { Observer } from '../../core/kernel/observer.ts';
import type { Log } from '../../runtime/log.ts';
import type { Stored, StoredGroups } from './stored.ts';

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

/** How often a process reads the store, in case it was unreachable when that changed. */
const rereadMs = 60_000;

const partsOf = (groups: Groups, source: Source): GroupPart[] =>
  Object.entries(groups).map(([group, members]) => ({ group, source, members }));

export class GroupRegistry {
  /** Undefined for a program's own store that keeps no nodes. */
  readonly store: StoredGroups | undefined;
  readonly #apply: (groups: Groups, names?: DisplayNames) => void;
  readonly #log: Log;
  #configured: Groups = {};
  #directory: DirectoryGroups | undefined;
  #stored: Stored = { groups: new Map(), names: new Map() };
  #reading: Promise<unknown> = Promise.resolve();

  /** The core deletes the entries of an account that it removes. */
  readonly observer: Observer = { onRemoval: () => void (this.#hasStored && this.#reread()) };

  /** @param apply is given all groups and names whenever a source has changed */
  constructor(store: StoredGroups | undefined, log: Log, apply: (groups: Groups, names?: DisplayNames) => void) {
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
   *  @throws (rejects) when the store fails; the present groups stay */
  read(): Promise<Stored> {
    const read = async (): Promise<Stored> => {
      const before = this.#stored;
      this.#stored = (await this.store?.read()) ?? before;
      if (!isDeepStrictEqual(before, this.#stored)) this.#merge();
      return this.#stored;
    };
    const reading = this.#reading.then(read, read);
    this.#reading = reading;
    return reading;
  }

  /** Reads the store every minute.
   *  @param isShared whether other processes change it, perhaps while this one was joining them
   *  @returns a function that stops this */
  keep(isShared: boolean): () => void {
    if (isShared) this.#reread();
    const timer = setInterval(() => (isShared || this.#hasStored) && this.#reread(), rereadMs).unref();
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

  #reread(): void {
    this.read().catch((error: unknown) => this.#log.debug({ err: error }, 'the stored groups could not be read'));
  }

  #merge(): void {
    const everybody = this.#directory === undefined ? ['@all'] : [...this.#directory.users.keys()];
    const groups = [...Map.groupBy(this.parts(), ({ group }) => group)].map(([group, parts]) => {
      const members = parts.flatMap((part) => part.members).flatMap((each) => (each === '@all' ? everybody : each));
      return [group, members] as const;
    });
    const names = this.names();
    this.#apply(Object.fromEntries(groups), names.size === 0 ? undefined : Object.fromEntries(names));
  }
}
