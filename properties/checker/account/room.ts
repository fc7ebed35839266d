/** The room that an explored account visits, as a pure function. It admits everybody, and its answers may take any
 *  time. Spec: XEP-0045 §7.2, §7.14. @module */

/** The room's name. Any other room is silent. */
export const GARDEN = 'garden';

export interface Answer {
  readonly type: 'room.entered' | 'room.left';
  readonly resource: string;
  /** The session whose presence it answers. Only the judge knows that. */
  readonly session: string;
}

export interface Room {
  /** Their resourceparts, sorted. */
  readonly occupants: readonly string[];
  /** Those that are on their way, the oldest first. */
  readonly answers: readonly Answer[];
}

/** The room reads presence of a session. */
export function stepRoom(room: Room, { resource, session }: Omit<Answer, 'type'>, isAvailable: boolean): Room {
  const others = room.occupants.filter((each) => each !== resource);
  if (!isAvailable && others.length === room.occupants.length) return room;
  return {
    occupants: isAvailable ? [...others, resource].sort() : others,
    answers: [...room.answers, { type: isAvailable ? 'room.entered' : 'room.left', resource, session }],
  };
}
