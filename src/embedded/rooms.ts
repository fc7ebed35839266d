/** Rooms, for backend code. Not here: the requests to a room (src/server/changes/rooms.ts). @module */
import type { Affiliation } from '../../machines/vocabulary.ts';
import { BackendError } from '../server/calls/backend-error.ts';
import { memberChangeOf, type MemberChange } from '../server/changes/room-members.ts';
import type { RoomSettings } from '../server/changes/room-settings.ts';
import { affiliations, isGone, Rooms, type RoomDescription, type RoomSummary } from '../server/changes/rooms.ts';
import type { OperatedServer } from '../server/operations/operation.ts';
import { messageOf, type MessageContent } from './messages.ts';

export type { RoomDescription, RoomSummary };

/** The rooms of a server, whoever has created them. A room is given as `lobby` or `lobby@rooms.capulet.lit`. A change
 *  is stored when its promise resolves. A refusal rejects with a {@link BackendError}: `item-not-found` when there is
 *  no such room, `not-acceptable` for a setting that it doesn't take, `resource-constraint` beyond a limit.
 *  @public */
export interface ServerRooms {
  /** All rooms by address, temporary and hidden ones included. */
  list(): Promise<RoomSummary[]>;
  /** Creates a persistent room. It needs no owner, and whoever joins first doesn't become one.
   *  @returns false, with nothing changed, when the server has created the room before
   *  @throws (rejects) BackendError `conflict` when a user has created it, who would read what is meant for yours */
  create(room: string, settings?: Omit<RoomSettings, 'persistent'>): Promise<boolean>;
  /** Changes the given settings, and tells the occupants. */
  configure(room: string, settings: RoomSettings): Promise<void>;
  /** Changes the affiliations of the given users; others keep theirs. `none` removes a member, and `outcast` bans a
   *  user; whoever may no longer be in the room is removed from it. Up to `rooms.limits.items` changes are made all or
   *  none, longer lists part by part. `@example.org` stands for all users of a domain. A user of this server who has
   *  no account gets the affiliation too, with a warning in the log. */
  setMembers(room: string, members: Readonly<Record<string, Affiliation>>): Promise<void>;
  /** Sends a message to all occupants. It resolves when the message is archived and on its way.
   *  @param message `nick` is the name that it appears under; without it, it comes from the room itself */
  post(room: string, message: MessageContent & { readonly nick?: string }): Promise<void>;
  /** @returns undefined when there is no such room */
  describe(room: string): Promise<RoomDescription | undefined>;
  /** Removes the occupants, and deletes the room with its archive. Users can't create it again.
   *  @returns false when there is no such room */
  destroy(room: string, options?: { readonly reason?: string }): Promise<boolean>;
}

/** @internal */
export function serverRooms(server: OperatedServer): ServerRooms {
  const rooms = new Rooms(server, { by: 'program' });
  return {
    list: () => rooms.list(),
    async create(room, settings = {}) {
      if (await rooms.create(room, settings)) return true;
      const creator = await rooms.creatorOf(room);
      if (creator === undefined) return false;
      const jid = rooms.jidOf(room);
      throw new BackendError(
        'conflict',
        `${isGone(creator, jid) ? 'A former user' : creator} has created the room ${jid}.`,
      );
    },
    configure: (room, settings) => rooms.configure(room, settings),
    async setMembers(room, members) {
      const changed = await rooms.setMembers(room, changesOf(members, server.config().domain));
      const [doubt, ...others] = changed.flatMap(({ warning }) => warning ?? []);
      if (doubt !== undefined)
        server.log.warn({ room, doubt, others: others.length }, 'a member of a room may be misspelt');
    },
    async post(room, { nick, ...content }) {
      if (nick !== undefined && typeof nick !== 'string') throw new TypeError('a nick is a string');
      await rooms.post(room, messageOf(content, { to: rooms.jidOf(room) }), nick);
    },
    describe: (room) => rooms.describe(room),
    destroy: async (room, { reason } = {}) => rooms.destroy(room, reason),
  };
}

function changesOf(members: Readonly<Record<string, Affiliation>>, domain: string): readonly MemberChange[] {
  if (Object.prototype.toString.call(members) !== '[object Object]')
    throw new TypeError("members are an object such as { juliet: 'member' }");
  return Object.entries(members).map(([user, affiliation]) => {
    if (!affiliations.includes(affiliation))
      throw new TypeError(`'${affiliation}' is not an affiliation; these are: ${affiliations.join(', ')}`);
    return memberChangeOf(user, affiliation, domain);
  });
}
