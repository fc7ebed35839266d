/** An administrator's changes of groups and display names, with their consequences for rooms and invitations. A room is
 *  changed before the group, so a change that fails half-way can be repeated. Not here: the operations
 *  (./groups.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { longestName } from '../../core/accounts/group-entries.ts';
import { listOpen } from '../../core/modules/features/invitations/records.ts';
import { runTask } from '../../core/store/run-task.ts';
import { BackendError } from '../calls/backend-error.ts';
import { invitationsOf } from '../changes/invitations.ts';
import { isGone } from '../changes/rooms.ts';
import { noAccount } from './addresses.ts';
import type { Context } from './operation.ts';
import { roomIn, roomsOf } from './rooms.ts';
import type { Source } from '../shared-groups/registry.ts';
import type { GroupRoom, StoredGroup } from '../shared-groups/stored.ts';
import { inTime } from '../calls/deadline.ts';
import type { Profile } from '../../core/kernel/shard-request.ts';

/** Each member of a group holds all others in memory, and gets their presence. */
export const groupLimits = { groups: 1_000, members: 3_000 } as const;

/** The room that a change has reached too, and what it has not reached. */
interface RoomOutcome {
  readonly room?: string;
  readonly warning?: string;
}

export const noGroup = (group: string): BackendError =>
  new BackendError('item-not-found', `There is no group ${group}.`);

const readOnly = (what: string, source: Source): BackendError =>
  new BackendError('not-allowed', `${what} comes from the ${source}. Change it there.`);

/** A name on one line, as it is stored.
 *  @throws BackendError when it is too long */
export function nameIn(typed: string): string {
  const name = typed.normalize().replace(/\s+/g, ' ').trim();
  if ([...name].length <= longestName) return name;
  throw new BackendError('bad-request', `A name has up to ${longestName} characters.`);
}

/** @param account given where only its membership must be up to date
 *  @throws (rejects) BackendError unless an administrator has created the group */
async function editableGroup({ groups }: Context, group: string, account?: BareJid): Promise<StoredGroup> {
  const stored = (await (account ? groups.read({ group, account }) : groups.catchUp())).groups.get(group);
  if (stored !== undefined) return stored;
  const other = groups.parts().find((part) => part.group === group);
  throw other === undefined ? noGroup(group) : readOnly(`The group ${group}`, other.source);
}

export async function setDisplayName(context: Context, account: BareJid, name: string): Promise<void> {
  if (context.groups.nameOf(account)?.nameSource === 'directory') throw readOnly(`The name of ${account}`, 'directory');
  await context.groups.store.setName(account, name);
  await undoIfRemoved(context, account, () => context.groups.store.setName(account, ''));
}

export async function createGroup(context: Context, group: string, roomName: string | undefined): Promise<RoomOutcome> {
  const { store } = context.groups;
  if (group === '') throw new BackendError('bad-request', 'A group needs a name.');
  const { groups, leftovers } = await context.groups.catchUp();
  if (groups.size >= groupLimits.groups)
    throw new BackendError('resource-constraint', `There are ${groupLimits.groups} groups already.`);
  const same = context.groups.parts().find((part) => part.group.toLowerCase() === group.toLowerCase());
  if (same !== undefined) throw new BackendError('conflict', `The group ${same.group} already exists.`);
  const outcome = await provideRoom(context, group, roomName, []);
  await store.create(group, await withCreator(context, outcome), leftovers.get(group) ?? []);
  return outcome;
}

/** The former room keeps its members. */
export async function setRoom(context: Context, group: string, roomName: string | undefined): Promise<RoomOutcome> {
  const { members } = await editableGroup(context, group);
  const provided = await provideRoom(context, group, roomName, members);
  const room = await withCreator(context, provided);
  const admitted = await admit(context, room, members);
  await context.groups.store.setRoom(group, room);
  const warning = [provided.warning, admitted.warning].filter(Boolean).join(' ');
  return { ...provided, ...(warning && { warning }) };
}

/** Its invitations are revoked, or they would lead into a later group of the same name. Its room stays. */
export async function removeGroup(context: Context, group: string): Promise<void> {
  const { domain } = context.config();
  const { members } = await editableGroup(context, group);
  for (const invitation of await runTask(context.store, listOpen(domain, Date.now())))
    if (invitation.group === group) await invitationsOf(context, context).revoke(domain, invitation.id);
  await context.groups.store.remove(group, members);
}

export async function addMember(context: Context, group: string, account: BareJid): Promise<RoomOutcome> {
  const { members, ...room } = await editableGroup(context, group, account);
  if (members.length >= groupLimits.members && !members.includes(account))
    throw new BackendError('resource-constraint', `The group has ${groupLimits.members} members already.`);
  const outcome = await admit(context, room, [account]);
  await context.groups.store.addMember(group, account);
  await undoIfRemoved(context, account, async () => {
    await context.groups.store.removeMember(group, account);
    if (outcome.room !== undefined)
      await roomsOf(context).setMembers(outcome.room, [{ jid: account, affiliation: 'none' }]);
  });
  return outcome;
}

export async function removeMember(context: Context, group: string, account: BareJid): Promise<RoomOutcome> {
  const { room, members } = await editableGroup(context, group, account);
  const own = context.groups.parts().filter((part) => context.groups.has(part, account));
  const fixed = own.find((part) => part.group === group && part.source !== 'administrator');
  if (fixed !== undefined) throw readOnly(`The membership of ${account}`, fixed.source);
  if (!members.includes(account)) throw new BackendError('item-not-found', `${account} is not in the group ${group}.`);
  // A room that has passed to an heir has another creator, and whoever leaves the group must leave it all the same.
  const affiliation = (await affiliationsOf(context, room))?.[account];
  const isAdmitted = room !== undefined && affiliation !== undefined && affiliation !== 'outcast';
  const stays = affiliation !== 'member' || own.some((part) => part.group !== group && part.room === room);
  if (isAdmitted && !stays) await roomsOf(context).setMembers(room, [{ jid: account, affiliation: 'none' }]);
  await context.groups.store.removeMember(group, account);
  if (!isAdmitted) return {};
  return stays ? { warning: `${account} stays in ${room} as ${affiliation}.` } : { room };
}

/** An account's removal misses what is written meanwhile, which the next account of that name would inherit.
 *  @throws (rejects) BackendError when the account is gone, or is being removed */
async function undoIfRemoved(context: Context, account: BareJid, undo: () => Promise<void>): Promise<void> {
  const call = { type: 'account.describe', address: account, withContacts: false } as const;
  const isLeaving = (await inTime(context.calls.make<Profile | null>(call)))?.isLeaving === true;
  if (!isLeaving && (await context.store.perform({ op: 'account.read', account })).exists) return;
  await undo();
  // The removal had every process read the groups, perhaps with the entry.
  await context.askNodes('groups.read', { account });
  throw noAccount(account);
}

/** Creates a private room, unless it exists. */
async function provideRoom(
  context: Context,
  group: string,
  name: string | undefined,
  members: readonly string[],
): Promise<RoomOutcome> {
  if (name === undefined || name === '') return {};
  const [rooms, room] = [roomsOf(context), roomIn(context, name)];
  // The members have each other as contacts anyway, and clients encrypt only where they see addresses (XEP-0384).
  if (await rooms.create(room, { name: group, membersOnly: true, public: false, whois: 'anyone' })) return { room };
  // Anybody can create a room under the name that a group is likely to get, and would read what the group says.
  const creator = await rooms.creatorOf(room);
  if (creator !== undefined && isGone(creator, room))
    throw new BackendError('conflict', `A former user has created the room ${room}. Name another room.`);
  if (creator !== undefined && !members.includes(creator) && !context.config().admins?.includes(creator))
    throw new BackendError(
      'conflict',
      `${creator} has created the room ${room}, and is not in the group. Name another room, or add that account first.`,
    );
  // A temporary room would end with its last occupant, and anybody could create the next one.
  if ((await rooms.describe(room))?.settings.persistent !== true)
    throw new BackendError('not-acceptable', `The room ${room} is temporary. Make it persistent first.`);
  return { room, warning: `The room ${room} exists already, and keeps its settings, owners and members.` };
}

async function withCreator(context: Context, { room }: RoomOutcome): Promise<GroupRoom> {
  return { room, creator: room && (await roomsOf(context).creatorOf(room)) };
}

/** @returns undefined without a room, also where it has ended or `rooms.domain` has changed */
async function affiliationsOf(context: Context, room: string | undefined) {
  if (room?.endsWith(`@${context.config().rooms.domain}`) !== true) return undefined;
  return (await roomsOf(context).describe(room))?.members;
}

/** Makes members of those who have no affiliation: a group neither demotes an owner nor lifts a ban. */
async function admit(
  context: Context,
  { room, creator }: GroupRoom,
  accounts: readonly BareJid[],
): Promise<RoomOutcome> {
  if (room === undefined) return {};
  const listed = await affiliationsOf(context, room);
  // Anybody can take the address of a room that has ended, and must not be sent the group's members.
  if (listed === undefined || ((await roomsOf(context).creatorOf(room)) ?? creator) !== creator)
    return { warning: `The group's room ${room} no longer exists, or has passed to somebody else. Set it again.` };
  const changes = accounts
    .filter((jid) => listed[jid] === undefined)
    .map((jid) => ({ jid, affiliation: 'member' as const }));
  await roomsOf(context).setMembers(room, changes);
  await roomsOf(context).dropMissing(room, accounts);
  const banned = accounts.filter((jid) => listed[jid] === 'outcast');
  return banned.length === 0 ? { room } : { warning: `The room ${room} has banned ${banned.join(', ')}.` };
}
