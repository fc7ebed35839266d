/** Reads Openfire's groups, and makes settings of those that it shows in rosters. Openfire can show a group to others
 *  who stay hidden from it, while members here always see each other. Nobody is shown to a user who didn't see them.
 *  @module */
import { createHash } from 'node:crypto';
import { addGroup } from '../collect/groups.ts';
import type { Source } from './source.ts';

/** The addresses of each group's members, by the group's name. */
export type Groups = ReadonlyMap<string, ReadonlySet<string>>;

interface Shared {
  readonly name: string;
  /** Its name in rosters. */
  readonly label: string;
  readonly members: readonly string[];
  /** The other groups that see it. */
  readonly viewers: 'everybody' | ReadonlySet<string>;
}

const oneWay =
  'Openfire also showed these groups to users whom they did not see. Here members see each other, so add those users '
  + 'to the group only if they may be seen ("@all" is everybody):';

/** An address that stands for a group has this as its resourcepart. */
export const hashOf = (group: string): string => createHash('md5').update(group).digest('hex');

export function readGroups(source: Source): Groups {
  const { collector, tables } = source;
  const provider = source.providerOf('group');
  const groups = new Map<string, Set<string>>();
  if (provider !== undefined) {
    collector.tally.warn(`Openfire took its groups from ${provider}, so the database doesn't have their members.`);
    return groups;
  }
  for (const { groupname = '' } of tables.rows('ofgroup')) groups.set(groupname, new Set());
  for (const { groupname = '', username = '' } of tables.rows('ofgroupuser')) {
    // A user of another server has a whole address.
    const account = username.includes('@') ? source.accountAt(username) : source.account(username);
    if (source.has(account)) groups.get(groupname)?.add(account);
    else if (account === undefined && username.includes('@')) groups.get(groupname)?.add(username);
    else collector.tally.skip('other record', 'a member of a group who has no account', username);
  }
  const shared = [...groups].flatMap(([name, members]) => sharedOf(source, name, members) ?? []);
  addShared(source, groups, shared);
  return groups;
}

function sharedOf({ collector, tables }: Source, name: string, members: ReadonlySet<string>): Shared | undefined {
  const property = (key: string): string =>
    tables.find('ofgroupprop', { groupname: name, name: `sharedRoster.${key}` })?.['propvalue'] ?? '';
  const shown = property('showInRoster');
  if (shown !== 'everybody' && shown !== 'onlyGroup')
    return collector.tally.skip('other record', 'a group that is not shown in rosters', name);
  const listed = new Set(
    property('groupList')
      .split(',')
      .map((each) => each.trim()),
  );
  listed.delete(name);
  const viewers = shown === 'everybody' ? shown : listed;
  return { name, label: property('displayName') || name, members: [...members], viewers };
}

function addShared({ collector }: Source, groups: Groups, shared: readonly Shared[]): void {
  for (const { label, members } of shared) addGroup(collector, label, members);
  // Groups that see each other get one more group together.
  const open = shared.filter(({ viewers }) => viewers === 'everybody');
  const seenByAll = new Set(open.flatMap(({ members }) => members));
  if (open.length > 1) addGroup(collector, 'Colleagues', seenByAll);
  if (collector.staging.owners('account').some((account) => !seenByAll.has(account)))
    for (const { label } of open) collector.tally.warn(oneWay, `${label}: shown to everybody`);
  const byName = new Map(shared.map((group) => [group.name, group]));
  for (const { name, label, members, viewers } of shared) {
    for (const viewer of viewers === 'everybody' ? [] : viewers) {
      const other = byName.get(viewer);
      if (other?.viewers === 'everybody' || other?.viewers.has(name)) {
        // Where each lists the other, the pair comes twice.
        if (other.viewers === 'everybody' || name < viewer)
          addGroup(collector, `${label}, ${other.label}`, [...members, ...other.members]);
      } else if (groups.has(viewer)) collector.tally.warn(oneWay, `${label}: shown to ${viewer}`);
    }
  }
}
