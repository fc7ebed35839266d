/** Operations on rooms. Not here: the requests to a room (../changes/rooms.ts). @module */
import { BackendError } from '../calls/backend-error.ts';
import { within } from '../calls/deadline.ts';
import { memberChangeOf } from '../changes/room-members.ts';
import type { RoomSettings } from '../changes/room-settings.ts';
import { Rooms, affiliations, noRoom, type RoomDescription, type RoomSummary } from '../changes/rooms.ts';
import { addressIn } from './addresses.ts';
import { confirmTo, refuseUnconfirmed } from './consent.ts';
import { operation, type Context } from './operation.ts';
import { consequenceOfAffiliation, consequenceOfTemporary } from './room-consequences.ts';
import { cutPage, defaultPageLength, pageOf, paging } from '../calls/page.ts';
import { boolean, integer, object, oneOf, text, type ValueOf } from '../calls/schema.ts';

const timeoutMs = 30_000;
/** A search reads so many rooms at a time, so that the requests of users come in between. */
const searchedAtOnce = 2_000;
const late = 'A node does not answer. It carries out a change when it does.';

export const roomName = text('The room, as lobby or lobby@rooms.example.org.', { minLength: 1 });
const address = text('The address of the room.');
const user = text('The address of the user, or a domain that stands for all its users.');

export const roomSettings = {
  name: text('The name that clients show.'),
  description: text('What the room is for.'),
  language: text('A language tag, such as en.'),
  membersOnly: boolean('Whether only members may join. Whoever may join can read the whole archive.'),
  public: boolean('Whether users find it in the list of rooms.'),
  moderated: boolean('Whether only members and those who are given voice may write.'),
  archived: boolean('Whether its messages are archived.'),
  whois: oneOf('Who sees the addresses of occupants, also in the archive. Encryption needs "anyone".', [
    'moderators',
    'anyone',
  ]),
  allowInvites: boolean('Whether members may invite others to a members-only room.'),
  changeSubject: boolean('Whether participants may change the subject.'),
  privateMessages: oneOf('Who may send private messages.', ['anyone', 'participants', 'moderators', 'none']),
  maxUsers: integer('The most occupants, from 1 to rooms.limits.occupants.', { minimum: 1 }),
};
const persistent = boolean('Whether the room stays when it is empty. Only such a room has an archive.');
const password = text('The password for joining. An empty one removes it.', { writeOnly: true });

const changed = object({ room: address });
const described = object({
  room: address,
  ...roomSettings,
  persistent,
  hasPassword: boolean('Whether joining needs a password.'),
  maxUsersLimit: integer('The highest value that maxUsers can have: rooms.limits.occupants.'),
});

export const roomOperations = {
  list: operation({
    title: 'Search rooms',
    description: 'Lists the rooms by address, temporary and hidden ones included.',
    input: object({}, { search: text('Lists only the rooms whose addresses or names contain this text.'), ...paging }),
    output: pageOf(object({ room: address, name: roomSettings.name, public: roomSettings.public })),
    async run(context, { search = '', ...page }) {
      const wanted = search.trim().toLowerCase();
      const rooms = roomsOf(context);
      if (wanted !== '') return cutPage((await searchRooms(rooms, wanted)).map(itemOf), ({ room }) => room, page);
      const { rooms: found, ...rest } = await rooms.page(page.after ?? '', page.limit ?? defaultPageLength);
      return { items: found.map(itemOf), ...rest };
    },
  }),
  create: operation({
    title: 'Create a room',
    description:
      'Creates a persistent room. It has no owner until you set one. Only its moderators see the addresses of '
      + 'occupants, unless you set "whois".',
    input: object({ room: roomName }, { ...roomSettings, password }),
    output: changed,
    audit: { action: 'create-room' },
    async run(context, { room: name, ...given }) {
      const room = roomIn(context, name);
      if (!(await roomsOf(context).create(room, given as RoomSettings)))
        throw new BackendError('conflict', `The room ${room} already exists.`);
      return { room };
    },
  }),
  describe: operation({
    title: 'Show the settings of a room',
    description: 'Shows the settings of a room, without its password.',
    input: object({ room: roomName }),
    output: described,
    async run(context, { room }): Promise<ValueOf<typeof described>> {
      const { jid, settings: all } = await descriptionOf(context, room);
      const { password: secret, ...shown } = all;
      return {
        room: jid,
        ...shown,
        hasPassword: secret !== '',
        maxUsersLimit: context.config().rooms.limits.occupants,
      };
    },
  }),
  configure: operation({
    title: 'Configure a room',
    description: 'Changes the given settings of a room, and tells its occupants. The others stay as they are.',
    input: object(
      { room: roomName },
      {
        ...roomSettings,
        persistent,
        password,
        confirm: confirmTo('make a persistent room temporary, which deletes its archive'),
      },
    ),
    output: object({ room: address }, { isDestroyed: boolean('Set if the room was empty, and has therefore ended.') }),
    audit: { action: 'configure-room' },
    async run(context, { room: name, confirm = false, ...given }) {
      const [rooms, room] = [roomsOf(context), roomIn(context, name)];
      if (given.persistent === false && !confirm)
        refuseUnconfirmed(await consequenceOfTemporary(rooms, await descriptionOf(context, room)));
      await rooms.configure(room, given as RoomSettings);
      const isDestroyed = given.persistent === false && (await rooms.describe(room)) === undefined;
      return { room, ...(isDestroyed && { isDestroyed }) };
    },
  }),
  members: operation({
    title: 'List the members of a room',
    description: 'Lists the owners, admins, members and banned users (outcasts) of a room.',
    input: object({ room: roomName }, paging),
    output: pageOf(
      object(
        { account: user, affiliation: oneOf('What the user is in the room.', affiliations) },
        { isMissing: boolean('Set if the user is of this server, and has no account.') },
      ),
    ),
    async run(context, { room, ...wanted }) {
      const rooms = roomsOf(context);
      const page = cutPage(Object.entries(await rooms.members(roomIn(context, room))), ([account]) => account, wanted);
      const items = page.items.map(async ([account, affiliation]) => ({
        account,
        affiliation,
        ...((await rooms.isMissing(account)) && { isMissing: true }),
      }));
      return { ...page, items: await Promise.all(items) };
    },
  }),
  occupants: operation({
    title: 'List the occupants of a room',
    description: 'Lists who is in a room now, by nick.',
    input: object({ room: roomName }, paging),
    output: pageOf(
      object({
        nick: text('The name in the room.'),
        account: text('The address of the user.'),
        role: text('moderator, participant or visitor.'),
        affiliation: text('owner, admin, member or none.'),
      }),
    ),
    async run(context, { room, ...page }) {
      return cutPage(await roomsOf(context).occupants(roomIn(context, room)), ({ nick }) => nick, page);
    },
  }),
  setMember: operation({
    title: 'Set a member of a room',
    description: 'Sets the affiliation of a user. Whoever may no longer be in the room is removed from it.',
    input: object(
      {
        room: roomName,
        account: text('The user, as juliet or juliet@example.org, or a whole domain, as @example.org.', {
          minLength: 1,
        }),
        affiliation: oneOf('"none" removes a member, and "outcast" bans the user.', affiliations),
      },
      { confirm: confirmTo('lift a ban, to demote an owner or an admin, or to remove the last owner') },
    ),
    output: object({ room: address, account: user }, { warning: text('Why this may not be whom you meant.') }),
    audit: { action: 'set-room-member' },
    async run(context, { room: name, account, affiliation, confirm = false }) {
      const room = roomIn(context, name);
      const change = addressIn(() => memberChangeOf(account, affiliation, context.config().domain));
      const rooms = roomsOf(context);
      const listed = await rooms.members(room, [change.jid, change.alternative ?? change.jid]);
      if (!confirm) refuseUnconfirmed(await consequenceOfAffiliation(rooms, room, change, listed));
      const [made] = await rooms.setMembers(room, [change], listed);
      return { room, account: made?.jid ?? change.jid, ...(made?.warning && { warning: made.warning }) };
    },
  }),
  destroy: operation({
    title: 'Destroy a room',
    description: 'Removes the occupants of a room, and deletes it with its archive.',
    input: object({ room: roomName }, { reason: text('What the occupants are told.') }),
    output: changed,
    isDestructive: true,
    audit: { action: 'destroy-room' },
    node: 'urn:waystate:admin#destroy-room',
    async run(context, { room: name, reason }) {
      const room = roomIn(context, name);
      if (!(await roomsOf(context).destroy(room, reason))) throw noRoom(room);
      return { room };
    },
  }),
};

export const roomsOf = (context: Context): Rooms =>
  new Rooms({ ...context, calls: { make: (call) => within(timeoutMs, context.calls.make(call), late) } }, context);

export const roomIn = (context: Context, name: string): string => addressIn(() => roomsOf(context).jidOf(name));

const itemOf = ({ jid, ...rest }: RoomSummary) => ({ room: jid, ...rest });

/** No index finds a part of a name, so the store reads the listing of every room. */
async function searchRooms(rooms: Rooms, wanted: string): Promise<readonly RoomSummary[]> {
  // Every room has the same domain, so it counts only in a search for an address.
  const addressOf = (jid: string): string => (wanted.includes('@') ? jid : jid.slice(0, jid.indexOf('@')));
  const matches = ({ jid, name }: RoomSummary) =>
    addressOf(jid).includes(wanted) || name.toLowerCase().includes(wanted);
  const found: RoomSummary[] = [];
  for (let after: string | undefined = ''; after !== undefined;) {
    const page = await rooms.page(after, searchedAtOnce, wanted);
    found.push(...page.rooms.filter(matches));
    after = page.next;
  }
  return found;
}

async function descriptionOf(context: Context, name: string): Promise<RoomDescription> {
  const room = roomIn(context, name);
  const description = await roomsOf(context).describe(room);
  if (description === undefined) throw noRoom(room);
  return description;
}
