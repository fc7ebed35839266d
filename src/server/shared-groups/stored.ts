/** The groups and display names that administrators have set. Each membership is an item of its own, so two processes
 *  never undo each other's changes. Not here: the ids of the items (src/core/accounts/group-entries.ts). @module */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Element, parse } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { entryIdOf, groupIdOf, groupIn, groupNodes, nameEntryOf } from '../../core/accounts/group-entries.ts';
import type { ItemRecord } from '../../core/store/node-operations.ts';
import { ServerList, unbounded } from '../../core/store/server-list.ts';
import type { Store } from '../../core/store/store.ts';
import { serialize } from '../../core/xml/writer.ts';

export interface GroupRoom {
  /** The room of which its members are members. */
  readonly room: string | undefined;
  /** The user who has created that room, if the server hasn't. It tells the room from a later one at its address. */
  readonly creator: string | undefined;
}

export interface StoredGroup extends GroupRoom {
  readonly members: readonly BareJid[];
}

export interface Stored {
  readonly groups: Map<string, StoredGroup>;
  /** The members of groups that are gone, which a removal that was cut short may have left in the store. */
  readonly leftovers: Map<string, BareJid[]>;
}

/** What a change concerns: a group, an account's membership in it, or an account's name and all its memberships. */
export type Subject =
  { readonly group: string; readonly account?: BareJid } | { readonly group?: undefined; readonly account: BareJid };

/** So many entries are asked for at once, and parsed in one turn of the event loop. */
const entriesPerTurn = 500;

const roomIn = (group: Element): GroupRoom => ({
  room: group.attrs.jid,
  creator: group.getChild('creator')?.attrs.jid,
});

export class StoredGroups {
  readonly #domain: string;
  readonly #groups: ServerList;
  readonly #entries: ServerList;

  constructor(store: Store, domain: string) {
    this.#domain = domain;
    this.#groups = new ServerList(store, domain, groupNodes.groups, unbounded);
    this.#entries = new ServerList(store, domain, groupNodes.entries, unbounded);
  }

  /** Reads all groups with their members. A membership is an empty item, which a display name never is. */
  async read(): Promise<Stored> {
    const [items, entries] = await Promise.all([
      this.#groups.read(),
      this.#entries.read(undefined, { onlyEmpty: true }),
    ]);
    const groups = new Map(
      items.map(({ id, xml }) => [groupIn(id), { ...roomIn(parse(xml)), members: [] as BareJid[] }]),
    );
    const leftovers = new Map<string, BareJid[]>();
    for (const { id } of entries) {
      const [account, group] = [this.#accountIn(id), groupIn(id)];
      if (groups.has(group)) groups.get(group)?.members.push(account);
      else if (group !== '') leftovers.set(group, [...(leftovers.get(group) ?? []), account]);
    }
    return { groups, leftovers };
  }

  /** The display names of those of some addresses that have one. */
  async readNames(addresses: Iterable<string>): Promise<Map<string, string>> {
    const accounts = [...addresses].filter((address): address is BareJid => address.endsWith(`@${this.#domain}`));
    const items: ItemRecord[] = [];
    for (let from = 0; from < accounts.length; from += entriesPerTurn)
      items.push(
        ...(await this.#entries.read(accounts.slice(from, from + entriesPerTurn).map((each) => entryIdOf(each)))),
      );
    return this.#namesIn(items);
  }

  /** All display names, or at least those that contain some words, whatever their case and accents.
   *  @param words of lower-case ASCII letters and digits */
  async searchNames(words: readonly string[] = []): Promise<Map<string, string>> {
    return this.#namesIn(await this.#entries.read(undefined, { words }));
  }

  /** @returns undefined if there is no such group */
  async readGroup(group: string): Promise<GroupRoom | undefined> {
    const [item] = await this.#groups.read([groupIdOf(group)]);
    return item && roomIn(parse(item.xml));
  }

  /** The display name of an account, and in which of these groups it is. */
  async readAccount(account: BareJid, groups: readonly string[]) {
    const items = await this.#entries.read(['', ...groups].map((group) => entryIdOf(account, group)));
    const named = items.find(({ id }) => groupIn(id) === '');
    return { name: named && parse(named.xml).getText(), groups: new Set(items.map(({ id }) => groupIn(id))) };
  }

  /** A text that is another after each change. */
  async version(): Promise<string> {
    return JSON.stringify(await Promise.all([this.#groups.newest(), this.#entries.newest()]));
  }

  /** @param leftovers the members of a former group of that name, which the new one must not get */
  async create(group: string, room: GroupRoom, leftovers: readonly BareJid[]): Promise<void> {
    await this.#removeMembers(group, leftovers);
    await this.setRoom(group, room);
  }

  /** A change of the domain rewrites attributes that are named `jid`. */
  setRoom(group: string, { room, creator }: GroupRoom): Promise<void> {
    const element = new Element('group', { xmlns: groupNodes.groups, jid: room });
    if (creator !== undefined) element.c('creator', { jid: creator });
    return this.#groups.write({ id: groupIdOf(group), at: Date.now(), xml: serialize(element) });
  }

  async remove(group: string, members: readonly BareJid[]): Promise<void> {
    await this.#groups.remove(groupIdOf(group));
    await this.#removeMembers(group, members);
  }

  addMember(group: string, account: BareJid): Promise<void> {
    return this.#entries.write({ id: entryIdOf(account, group), at: Date.now(), xml: '' });
  }

  async removeMember(group: string, account: BareJid): Promise<void> {
    await this.#entries.remove(entryIdOf(account, group));
  }

  /** @param name an empty one removes the display name */
  async setName(account: BareJid, name: string): Promise<void> {
    if (name === '') await this.#entries.remove(entryIdOf(account));
    else await this.#entries.write(nameEntryOf(account, name, Date.now()));
  }

  #accountIn(id: string): BareJid {
    return `${id.slice(0, id.indexOf(' '))}@${this.#domain}` as BareJid;
  }

  async #namesIn(entries: readonly ItemRecord[]): Promise<Map<string, string>> {
    const names = new Map<string, string>();
    for (const [index, { id, xml }] of entries.entries()) {
      if ((index + 1) % entriesPerTurn === 0) await nextTurn();
      if (groupIn(id) === '') names.set(this.#accountIn(id), parse(xml).getText());
    }
    return names;
  }

  async #removeMembers(group: string, members: readonly BareJid[]): Promise<void> {
    await this.#entries.remove(members.map((account) => entryIdOf(account, group)));
  }
}
