/** Where the store has the groups and display names that administrators set: in two nodes of the server's domain. Ids
 *  have localparts, so they survive a change of the domain. Not here: how they are changed and read
 *  (src/server/shared-groups). @module */
import { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { unbounded } from '../store/server-list.ts';
import { ask, type Task } from '../store/task.ts';
import { serialize } from '../xml/writer.ts';

/** The first has an item for each group, the second one for each membership and each display name. */
export const groupNodes = { groups: 'urn:waystate:groups', entries: 'urn:waystate:groups#entries' } as const;

/** The most characters of a group's name and of a display name. */
export const longestName = 100;

/** The space keeps a change of the domain from taking the id for an address. */
export const groupIdOf = (group: string): string => `group ${group}`;

/** The id of a membership or, without a group, of a display name. A localpart has no space. */
export const entryIdOf = (account: BareJid, group = ''): string => `${account.slice(0, account.indexOf('@'))} ${group}`;

/** The group in either kind of id. */
export const groupIn = (id: string): string => id.slice(id.indexOf(' ') + 1);

export const nameEntryOf = (account: BareJid, name: string, at: number) => ({
  id: entryIdOf(account),
  at,
  xml: serialize(new Element('name', { xmlns: groupNodes.entries }).t(name)),
});

/** Removes the memberships and the display name of an account, so that whoever gets its name inherits neither. */
export function* removeEntries(domain: string, account: BareJid): Task {
  const [owner, range] = [domain as BareJid, { isLast: false, limit: unbounded, maxLength: Number.MAX_SAFE_INTEGER }];
  const groups = (yield* ask({ op: 'item.read', owner, node: groupNodes.groups, ...range }))?.items ?? [];
  const ids = [entryIdOf(account), ...groups.map(({ id }) => entryIdOf(account, groupIn(id)))];
  yield* ask({ op: 'item.remove', owner, node: groupNodes.entries, ids });
}
