/** Operations on shared groups, whose members are each other's contacts. Not here: the changes
 *  (./group-changes.ts). @module */
import { addMember, createGroup, nameIn, noGroup, removeGroup, removeMember, setRoom } from './group-changes.ts';
import { sources, type GroupPart } from '../shared-groups/registry.ts';
import type { Subject } from '../shared-groups/stored.ts';
import { accountIn, accountName, existingAccountIn } from './addresses.ts';
import { silentNodes } from './nodes.ts';
import { operation, type Context } from './operation.ts';
import { cutPage, pageOf, paging } from '../calls/page.ts';
import { boolean, integer, listOf, object, oneOf, text, type ValueOf } from '../calls/schema.ts';

const groupName = text('The name of the group, as contact lists show it.', { minLength: 1 });
const roomName = text('The room of the group, such as design. It is created for members only, unless it exists.');
const address = text('The address of the account.');
export const source = oneOf('Where it comes from. Only what an administrator has set can be changed here.', sources);

const summary = object(
  {
    group: groupName,
    sources: listOf('Where its members come from.', source),
    members: integer('How many members it names.'),
    hasEverybody: boolean('Whether all accounts are members.'),
  },
  { room: text('The address of its room.') },
);

const ofRoom = { room: text('The room that the change has reached too.'), warning: text('What to check in the room.') };
const changedGroup = object({ group: groupName, silent: silentNodes }, ofRoom);
const changedMember = object({ group: groupName, account: address, silent: silentNodes }, ofRoom);

/** Makes a change, and has every process read what it concerns, also if it has failed half-way. A process that is
 *  silent now reads it within a minute. */
export async function publish<T extends object>({ askNodes }: Context, subject: Subject, change: Promise<T | void>) {
  const outcome = await change.catch(async (error: unknown) => {
    await askNodes('groups.read', subject).catch(() => {});
    throw error;
  });
  return { ...(outcome as T), silent: (await askNodes('groups.read', subject)).silent };
}

function summaryOf(group: string, parts: readonly GroupPart[]): ValueOf<typeof summary> {
  const members = new Set(parts.flatMap((part) => part.members));
  const hasEverybody = members.delete('@all');
  const [room] = parts.flatMap((part) => part.room ?? []);
  return {
    group,
    sources: parts.map((part) => part.source),
    members: members.size,
    hasEverybody,
    ...(room && { room }),
  };
}

function partsOf({ groups }: Context, group: string): readonly GroupPart[] {
  const parts = groups.parts().filter((part) => part.group === group);
  if (parts.length === 0) throw noGroup(group);
  return parts;
}

/** What the two operations that set a group's room have in common. */
const settingRoom = (action: string, change: typeof setRoom, title: string, description: string) =>
  operation({
    title,
    description,
    input: object({ group: groupName }, { room: roomName }),
    output: changedGroup,
    audit: { action, targets: (_input, { group }) => [group], details: (_input, { room = 'none' }) => ({ room }) },
    async run(context, input) {
      const group = nameIn(input.group);
      return { group, ...(await publish(context, { group }, change(context, group, input.room))) };
    },
  });

export const groupOperations = {
  list: operation({
    title: 'List groups',
    description: 'Lists the groups of the configuration, the directory and the administrators.',
    input: object({}, { account: text('Lists only the groups of this account.'), ...paging }),
    output: pageOf(summary),
    async run(context, { account: name, ...page }) {
      const { groups } = context;
      const account = name === undefined ? undefined : accountIn(context, name);
      const all = [...Map.groupBy(groups.parts(), ({ group }) => group)].filter(
        ([, parts]) => account === undefined || parts.some((part) => groups.has(part, account)),
      );
      const { items, ...rest } = cutPage(all, ([group]) => group, page);
      return { items: items.map((each) => summaryOf(...each)), ...rest };
    },
  }),
  describe: operation({
    title: 'Show a group',
    description: 'Shows the size, the room and the sources of one group.',
    input: object({ group: groupName }),
    output: summary,
    run: async (context, { group }) => summaryOf(group, partsOf(context, group)),
  }),
  members: operation({
    title: 'List the members of a group',
    description: 'Lists the members that a group names, by address.',
    input: object({ group: groupName }, paging),
    output: pageOf(object({ account: address, source }, { name: text('Its display name.') })),
    async run(context, { group, ...page }) {
      // A member of two sources is shown with the one that can't be changed.
      const parts = partsOf(context, group).toReversed();
      const members = new Map(parts.flatMap((part) => part.members.map((account) => [account, part.source] as const)));
      members.delete('@all');
      const all = [...members].map(([account, from]) => {
        const name = context.groups.nameOf(account)?.name;
        return { account, source: from, ...(name && { name }) };
      });
      return cutPage(all, ({ account }) => account, page);
    },
  }),
  create: settingRoom(
    'create-group',
    createGroup,
    'Create a group',
    "Creates a group, whose members are each other's contacts and members of its room.",
  ),
  setRoom: settingRoom(
    'set-group-room',
    setRoom,
    'Set the room of a group',
    'Gives a group another room, or none, and admits its members there. The former room keeps its members.',
  ),
  remove: operation({
    title: 'Remove a group',
    description: 'Removes a group, and revokes its invitations. Its room stays, with its members.',
    input: object({ group: groupName }),
    output: object({ group: groupName, silent: silentNodes }),
    isDestructive: true,
    audit: { action: 'remove-group', targets: (_input, { group }) => [group] },
    async run(context, input) {
      const group = nameIn(input.group);
      return { group, ...(await publish(context, { group }, removeGroup(context, group))) };
    },
  }),
  addMember: operation({
    title: 'Add a member to a group',
    description: "Adds an account to a group and to the members of the group's room.",
    input: object({ group: groupName, account: accountName }),
    output: changedMember,
    audit: { action: 'add-group-member', targets: (_input, { group, account }) => [group, account] },
    async run(context, input) {
      const [group, account] = [nameIn(input.group), await existingAccountIn(context, input.account)];
      return { group, account, ...(await publish(context, { group, account }, addMember(context, group, account))) };
    },
  }),
  removeMember: operation({
    title: 'Remove a member from a group',
    description: 'Takes an account out of a group, and out of its room unless it has another right to be there.',
    input: object({ group: groupName, account: accountName }),
    output: changedMember,
    audit: { action: 'remove-group-member', targets: (_input, { group, account }) => [group, account] },
    async run(context, input) {
      const [group, account] = [nameIn(input.group), accountIn(context, input.account)];
      const removal = removeMember(context, group, account);
      return { group, account, ...(await publish(context, { group, account }, removal)) };
    },
  }),
};
