/** States that random acts seldom reach, and that half of the histories begin with. Each is made by ordinary acts, so
 *  that a failing history is reduced like any other. @module */
import type { Act } from './acts.ts';
import type { Settings } from './settings.ts';

export interface Opening {
  readonly acts: readonly Act[];
  readonly settings?: Partial<Settings>;
}

const [PHONE, DESK, ROMEO, NURSE] = [0, 1, 2, 4];
const [LOCAL_ROOM, REMOTE_ROOM] = [0, 1] as const;
const then = 'rest';

const available = (by: number): Act => ({ do: 'presence', by, priority: 0, then });
const join = (by: number, room: 0 | 1): Act => ({ do: 'join', by, room, nick: 'own', then });
const burst = (by: number, to: number, count: 8 | 20 | 48): Act => ({
  do: 'burst',
  by,
  to,
  isFull: false,
  count,
  then,
});
const chat = (by: number, to: number): Act => ({
  do: 'message',
  by,
  to,
  isFull: false,
  type: 'chat',
  content: 'text',
  then,
});

export const openings: Readonly<Record<string, Opening>> = {
  'a sleeping phone with a backlog': {
    acts: [
      available(PHONE),
      { do: 'doze', by: PHONE, room: LOCAL_ROOM, how: 'reset', then },
      burst(ROMEO, PHONE, 8),
      { do: 'visit', by: ROMEO, room: LOCAL_ROOM, then },
    ],
  },
  'a phone that sleeps through a message': {
    acts: [
      { do: 'doze', by: PHONE, room: LOCAL_ROOM, how: 'reset', then },
      { do: 'message', by: ROMEO, to: PHONE, isFull: true, type: 'chat', content: 'text', then: 700 },
    ],
  },
  'a private message for two clients with one nickname': {
    settings: { servers: 2 },
    acts: [
      join(NURSE, REMOTE_ROOM),
      ...[PHONE, DESK].map((by): Act => ({ do: 'join', by, room: REMOTE_ROOM, nick: 'shared', then })),
      { do: 'moderate', by: NURSE, room: REMOTE_ROOM, to: PHONE, what: 'private', then },
    ],
  },
  'copies in a full socket that dies': {
    acts: [
      { do: 'carbons', by: DESK, is: true, then },
      { do: 'read', by: DESK, speed: 'stopped', then },
      burst(PHONE, ROMEO, 8),
      { do: 'cut', by: DESK, how: 'reset', then },
    ],
  },
  'a first presence that waits for the store': {
    settings: { latencyMs: 0 },
    acts: [
      available(DESK),
      { do: 'unavailable', by: PHONE, then },
      { do: 'login', by: ROMEO, then },
      { do: 'disk', server: 0, how: 'stall', forMs: 3_000, then: 'none' },
      { do: 'request', by: PHONE, to: PHONE, what: 'write a note', then: 'none' },
      { do: 'presence', by: PHONE, priority: 0, then: 'moment' },
      { do: 'message', by: ROMEO, to: PHONE, isFull: false, type: 'chat', content: 'no-permanent-store', then },
    ],
  },
  'a frozen phone in a remote room, and a desk': {
    settings: { servers: 2 },
    acts: [
      available(DESK),
      available(PHONE),
      { do: 'doze', by: PHONE, room: REMOTE_ROOM, how: 'frozen', then },
      { do: 'visit', by: NURSE, room: REMOTE_ROOM, then },
      chat(NURSE, PHONE),
    ],
  },
  'a remote room with occupants of both servers': {
    settings: { servers: 2 },
    acts: [join(NURSE, REMOTE_ROOM), join(PHONE, REMOTE_ROOM), join(ROMEO, REMOTE_ROOM)],
  },
  'a full socket': {
    acts: [available(PHONE), { do: 'read', by: PHONE, speed: 'stopped', then }, burst(ROMEO, PHONE, 20)],
  },
  'more stored messages than one page takes': { acts: [burst(ROMEO, PHONE, 48), chat(NURSE, PHONE)] },
  'messages that wait for a link': {
    settings: { servers: 2 },
    acts: [
      available(PHONE),
      chat(PHONE, NURSE),
      { do: 'link', how: 'partition', forMs: 8_000, then: 'none' },
      burst(PHONE, NURSE, 8),
    ],
  },
  'messages that are set aside': {
    acts: [{ do: 'unavailable', by: PHONE, then }, chat(ROMEO, PHONE), chat(ROMEO, PHONE)],
  },
  'contacts on both servers, all available': {
    settings: { servers: 2, contacts: 'both' },
    acts: [PHONE, DESK, ROMEO, NURSE].map(available),
  },
};
