/** The groups and display names that administrators have set. Each membership is an item of its own, so two processes
 *  never undo each other's changes. Not here: the ids of the items (src/core/accounts/group-entries.ts). @module */
import { Element, parse } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { entryIdOf, groupIdOf, groupIn, groupNodes, nameEntryOf } from '../../core/accounts/group-entries.ts';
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
  readonly groups: ReadonlyMap<string, StoredGroup>;
  readonly names: ReadonlyMap<string, string>;
}

const roomIn = (group: Element): GroupRoom => ({
  room: group.attrs.jid,
  creator: group.getChild('creator')?.attrs.jid,
});

export class StoredGroups {
  readonly #domain: string;
  readonly #groups: ServerList;
  readonly #entries: ServerList;

  private constructor(domain: string, groups: ServerList, entries: ServerList) {
    this.#domain = domain;
    this.#groups = groups;
    this.#entries = entries;
  }

  /** @returns undefined for a program's own store that keeps no nodes */
  static of(store: Store, domain: string): StoredGroups | undefined {
    const listOf = (node: string): ServerList | undefined => ServerList.of(store, domain, node, unbounded);
    const [groups, entries] = [listOf(groupNodes.groups), listOf(groupNodes.entries)];
    return groups && entries && new StoredGroups(domain, groups, entries);
  }

  async read(): Promise<Stored> {
    const [items, entries] = await Promise.all([this.#groups.read(), this.#entries.read()]);
    const groups = new Map(
      items.map(({ id, xml }) => [groupIn(id), { ...roomIn(parse(xml)), members: [] as BareJid[] }]),
    );
    const names = new Map<string, string>();
    for (const { id, xml } of entries) {
      const account = `${id.slice(0, id.indexOf(' '))}@${this.#domain}` as BareJid;
      if (groupIn(id) === '') names.set(account, parse(xml).getText());
      else groups.get(groupIn(id))?.members.push(account);
    }
    return { groups, names };
  }

  /** A removal that was cut short may have left memberships, which the new group must not get. */
  async create(group: string, room: GroupRoom): Promise<void> {
    await this.#empty(group);
    await this.setRoom(group, room);
  }

  /** A change of the domain rewrites attributes that are named `jid`. */
  setRoom(group: string, { room, creator }: GroupRoom): Promise<void> {
    const element = new Element('group', { xmlns: groupNodes.groups, jid: room });
    if (creator !== undefined) element.c('creator', { jid: creator });
    return this.#groups.write({ id: groupIdOf(group), at: Date.now(), xml: serialize(element) });
  }

  async remove(group: string): Promise<void> {
    await this.#groups.remove(groupIdOf(group));
    await this.#empty(group);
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

  async #empty(group: string): Promise<void> {
    await this.#entries.remove((await this.#entries.read()).map(({ id }) => id).filter((id) => groupIn(id) === group));
  }
}
