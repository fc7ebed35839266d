/** The life of a room as a whole: advances it by an event, and carries out what its machine orders. Spec: XEP-0045
 *  §10.1, §10.9. Not here: the machine (machines/rooms/room.ts), the store (directory.ts). @module */
import { Element } from 'ltx';
import { stepRoom } from '../../../../../machines/rooms/room.ts';
import type { RoomEvent } from '../../../../../machines/rooms/room.ts';
import { advanceOccupant } from './occupants.ts';
import type { Word } from './presence.ts';
import type { Jid } from '../../../stanzas/jid.ts';
import { occupantAt } from './room.ts';
import type { Room, Sent } from './room.ts';

/** Advances a room by one event and carries out what follows.
 *  @param word what its occupants are told, should it end (XEP-0045 §10.9) */
export function advanceRoom(room: Room, event: RoomEvent, word: Word = {}): readonly Sent[] {
  const { state, effects } = room.surroundings.transit('room', room.jid.bare, stepRoom, room.state, event);
  room.state = state;
  const sent: Sent[] = [];
  for (const { type } of effects) {
    switch (type) {
      case 'keepRoom':
        room.unkept = 'write';
        break;
      case 'forgetRoom':
        room.unkept = 'remove';
        break;
      case 'expelOccupants':
        for (const occupant of [...room.occupants.values()]) sent.push(...advanceOccupant(room, occupant, { type: 'room.destroyed' }, { destroy: new Element('destroy'), ...word }));
        break;
    }
  }
  return sent;
}

/** A room that its maker does not configure is taken for accepted as it is, after a while (XEP-0045 §10.1.1). */
export function openIfDue(room: Room, at: number): void {
  if (room.isLocked && room.occupants.size > 0 && at - room.waiting.since >= room.surroundings.openAfterMs) open(room);
}

/** Whoever speaks in a new room, or invites to it, has not asked for the form, and so will not wait for it to be filled in. */
export function openIfUsed(room: Room, by: Jid): void {
  if (room.isLocked && !room.waiting.isAsked && occupantAt(room, by) !== undefined) open(room);
}

function open(room: Room): void {
  advanceRoom(room, { type: 'configuration.submitted', persistent: room.configuration.isPersistent, occupied: true });
}

/** What is kept of the room has changed: an affiliation, a registered nick, the subject. */
export function noteChange(room: Room): void {
  advanceRoom(room, { type: 'record.changed' });
}

/** A room that everybody has left is at its end, unless it is persistent (XEP-0045 §7.14). */
export function endIfEmpty(room: Room): void {
  if (room.occupants.size === 0 && !room.isDestroyed) advanceRoom(room, { type: 'room.emptied' });
}
