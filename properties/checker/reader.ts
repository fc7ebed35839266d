/** What an observer remembers of a resource's rooms, from nothing but what is put out. Not here: what must hold of it
 *  (monitors.ts). @module */
import type { Output } from './generation.ts';
import type { Cause, Observed } from './monitors.ts';
import type { Answer, RoomStanza } from './stanzas.ts';

export type Memory = Pick<Observed, 'told' | 'isThere' | 'believes'>;

/** Of a resource that has just been bound. */
export function blankMemory(rooms: number): Memory {
  const none = Array.from({ length: rooms }, () => false);
  return { told: none.map(Number), isThere: none, believes: none };
}

/** The memory after one step. */
export function remember(before: Memory, outputs: readonly Output[], cause: Cause): Memory {
  const [told, isThere, believes] = [[...before.told], [...before.isThere], [...before.believes]];
  for (const { what, room = -1 } of outputs) {
    const visits = told[room] ?? 0;
    if (what === 'told available') {
      if (isThere[room] !== true || visits === 0) told[room] = visits + 1;
      isThere[room] = true;
    } else if (what === 'told unavailable') isThere[room] = false;
    else if (what === 'welcome') {
      // A room that has removed the client takes its change of status for a new request.
      told[room] = Math.max(1, visits);
      believes[room] = true;
    } else if (what === 'goodbye') {
      // A check finds that the room keeps none of the visits.
      if (cause !== 'deadline' && cause !== 'late goodbye')
        told[room] = cause === 'check' ? 0 : Math.max(0, visits - 1);
      believes[room] = false;
    } else if (what === 'refusal' && believes[room] !== true) told[room] = Math.max(0, visits - 1);
  }
  return { told, isThere, believes };
}

/** What an answer is to a resource.
 *  @param present the generation that it has */
export function causeOf({ room, generation, what }: RoomStanza<Answer>, { told }: Memory, present: number): Cause {
  const isWaiting = (told[room] ?? 0) > 0;
  if (what === 'pong' || what === 'denial') return 'check';
  if (what === 'error' || what === 'timeout') return isWaiting ? 'error' : 'idle error';
  if (generation === present) return 'room';
  return what === 'goodbye' ? 'late goodbye' : isWaiting ? 'room' : 'late welcome';
}
