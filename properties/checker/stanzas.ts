/** What goes between the server and a room in the composed system. Not here: who sends what when (resource.ts,
 *  remote.ts). @module */
import type { VisitEvent } from '../../machines/resource/visit.ts';

/** What a room is sent. A ping is a check of T17. */
export const requests = ['join', 'unavailable', 'ping'] as const;

/** What comes back, as the event of a visit. That of a welcome depends on the resource (`welcomeOf`). */
export const answerEvents = {
  goodbye: { type: 'room.left' },
  refusal: { type: 'room.refused', isByRoom: true },
  error: { type: 'room.refused' },
  timeout: { type: 'room.refused', isInDoubt: true },
  pong: { type: 'check.passed' },
  denial: { type: 'check.absent' },
} as const satisfies Record<string, VisitEvent>;

export type Answer = 'welcome' | keyof typeof answerEvents;

export const answers = ['welcome', ...Object.keys(answerEvents)] as readonly Answer[];

/** A stanza between one resource and a room of the remote server. */
export interface RoomStanza<What = (typeof requests)[number]> {
  readonly room: number;
  /** The generation of the resource that it is from, or that the room means. */
  readonly generation: number;
  readonly what: What;
}
