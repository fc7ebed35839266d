/** A room with all who are in it, on its way to the next home of its shard. Not here: when it goes, and how the format
 *  may change (homes/handoff-state.ts). @module */
import { stepOccupant } from '../../../../machines/rooms/occupant.ts';
import { stepRoom } from '../../../../machines/rooms/room.ts';
import type { BareJid, FullJid } from '../../../../machines/vocabulary.ts';
import { invariant } from '../../support/invariant.ts';
import { mapEntries, packJid, packState, refill, unpackJid, unpackState } from '../../kernel/moved.ts';
import type { Entries, MovedState, NoneUndecided } from '../../kernel/moved.ts';
import type { RoomRecord } from '../../store/store.ts';
import { pack, unpack } from '../../xml/packed.ts';
import type { Packed } from '../../xml/packed.ts';
import type { Said } from './state/history.ts';
import { show, strangerOf } from './state/occupants.ts';
import { recordOf, restoreRoom } from './state/record.ts';
import type { Occupant, Room, Surroundings } from './state/room.ts';

interface MovedOccupant {
  readonly nick: string;
  readonly user: BareJid;
  readonly predecessors?: number;
  readonly state: MovedState;
  readonly sessions: Entries<readonly Packed[]>;
  /** The addresses of the sessions with `isDetached`. It is left out where there are none. */
  readonly detached?: readonly string[];
  readonly isShown: boolean;
  readonly requests: Entries<{ readonly asker: string; readonly asked: FullJid }>;
}

export interface MovedRoom {
  readonly record: RoomRecord;
  readonly state: MovedState;
  readonly occupants: Entries<MovedOccupant>;
  readonly history: readonly Said[];
  readonly privates: Entries<true>;
  readonly invitations: Entries<string>;
  readonly underWay: Entries<string>;
  readonly waiting: Room['waiting'];
  readonly identified: number;
  readonly lastArchived?: number;
  /** The store has not confirmed the record, so the room must not leave memory before it is written. */
  readonly isUnsaved?: true;
}

type InRecord =
  | 'jid'
  | 'creator'
  | 'configuration'
  | 'affiliations'
  | 'registered'
  | 'subscribers'
  | 'formerSubscribers'
  | 'subject'
  | 'card';
type WorkedOut = 'surroundings' | 'key' | 'archiveIds' | 'sessions' | 'isLocked' | 'isDestroyed';
type NothingAtRest = 'unkept' | 'changedUsers' | 'formerMembers' | 'destruction' | 'lines';
export type RoomFields = NoneUndecided<Exclude<keyof Room, keyof MovedRoom | InRecord | WorkedOut | NothingAtRest>>;
export type OccupantFields = NoneUndecided<Exclude<keyof Occupant, keyof MovedOccupant | 'id'>>;

export function packRoom(room: Room): MovedRoom {
  const { state, occupants, history, privates, invitations, underWay, waiting, identified } = room;
  return {
    record: recordOf(room),
    state: packState(state),
    waiting,
    identified,
    ...(room.lastArchived !== undefined && { lastArchived: room.lastArchived }),
    occupants: mapEntries(occupants, packOccupant),
    history: [...history.all],
    privates: privates.entries(),
    invitations: mapEntries(invitations.entries(), packJid),
    underWay: mapEntries(underWay.entries(), packJid),
  };
}

const packOccupant = ({ nick, user, predecessors, state, sessions, isShown, requests }: Occupant): MovedOccupant => ({
  nick,
  user,
  ...(predecessors !== undefined && { predecessors }),
  isShown,
  state: packState(state),
  sessions: mapEntries(sessions, ({ content }) => content.map(pack)),
  ...detachedOf(sessions),
  requests: mapEntries(requests.entries(), ({ asker, asked }) => ({ asker: packJid(asker), asked })),
});

function detachedOf(sessions: Occupant['sessions']): Pick<MovedOccupant, 'detached'> {
  const detached = [...sessions].filter(([, { isDetached }]) => isDetached).map(([address]) => address);
  return detached.length === 0 ? {} : { detached };
}

/** Makes a room of its handoff state; the service has yet to admit it. */
export function unpackRoom(moved: MovedRoom, surroundings: Surroundings): Room {
  const room = restoreRoom(moved.record, surroundings);
  invariant(room !== undefined, 'a room that has moved has an address');
  room.state = unpackState(stepRoom, moved.state);
  room.waiting = moved.waiting;
  room.identified = moved.identified;
  room.lastArchived = moved.lastArchived;
  if (moved.isUnsaved) room.unkept = 'write';
  for (const [key, occupant] of moved.occupants) room.occupants.set(key, unpackOccupant(room, occupant));
  for (const said of moved.history) room.history.add(said);
  refill(room.privates, moved.privates);
  refill(room.invitations, mapEntries(moved.invitations, unpackJid));
  refill(room.underWay, mapEntries(moved.underWay, unpackJid));
  return room;
}

function unpackOccupant(room: Room, moved: MovedOccupant): Occupant {
  const { nick, user, state, sessions, detached = [], isShown, requests } = moved;
  const occupant = {
    ...strangerOf(room, nick, user, moved.predecessors),
    state: unpackState(stepOccupant, state),
    isShown,
  };
  for (const [address, content] of sessions) {
    const session = { jid: unpackJid(address), content: content.map((each) => unpack(each)) };
    show(occupant, detached.includes(address) ? { ...session, isDetached: true } : session);
    room.sessions.set(address, occupant);
  }
  refill(
    occupant.requests,
    mapEntries(requests, ({ asker, asked }) => ({ asker: unpackJid(asker), asked })),
  );
  return occupant;
}
