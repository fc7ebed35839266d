/** States that random acts seldom reach, and that half of the histories begin with. Each is made by ordinary acts, so
 *  that a failing history is reduced like any other. @module */
import type { Act } from './acts.ts';
import type { Settings } from './settings.ts';

export interface Opening {
  readonly acts: readonly Act[];
  readonly settings?: Partial<Settings>;
  /** The first device can resume its sessions. */
  readonly isResumable?: true;
}

export const [PHONE, DESK, ROMEO, NURSE] = [0, 1, 2, 4];
export const [LOCAL_ROOM, REMOTE_ROOM] = [0, 1] as const;
const then = 'rest';

export const available = (by: number): Act => ({ do: 'presence', by, priority: 0, then });
export const join = (by: number, room: 0 | 1): Act => ({ do: 'join', by, room, nick: 'own', then });
const joinShared = (by: number, room: 0 | 1): Act => ({ do: 'join', by, room, nick: 'shared', then });
const whisper = (room: 0 | 1): Act => ({ do: 'moderate', by: ROMEO, room, to: PHONE, what: 'private', then });
const failingDisk: Act = { do: 'disk', server: 0, how: 'fail', forMs: 100, then: 'none' };
const registration: Act = { do: 'peer', to: PHONE, stage: 'a client with TLS', ending: 'registers', then };
const burst = (by: number, to: number, count: 8 | 20 | 48): Act => ({
  do: 'burst',
  by,
  to,
  isFull: false,
  count,
  then,
});
export const chat = (by: number, to: number): Act => ({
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
  'a goodbye to a remote room that is cut off': {
    settings: { servers: 2 },
    acts: [
      join(PHONE, REMOTE_ROOM),
      { do: 'link', how: 'partition', forMs: 120_000, then: 'none' },
      { do: 'close', by: PHONE, how: 'tag', then: 10 },
    ],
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
  'a stop before a phone has acknowledged': {
    isResumable: true,
    acts: [
      available(PHONE),
      available(ROMEO),
      { ...chat(ROMEO, PHONE), then: 'none' },
      { do: 'restart', server: 0, signal: 'SIGTERM', step: 4, then },
    ],
  },
  'a stop while a phone reads what is stored': {
    isResumable: true,
    acts: [
      burst(ROMEO, PHONE, 48),
      { do: 'restart', server: 0, signal: 'SIGTERM', step: 24, then: 'none' },
      available(PHONE),
      available(PHONE),
    ],
  },
  'two devices under one nick in a room': {
    acts: [join(ROMEO, LOCAL_ROOM), joinShared(PHONE, LOCAL_ROOM), joinShared(DESK, LOCAL_ROOM), whisper(LOCAL_ROOM)],
  },
  'two devices under one nick in a remote room': {
    settings: { servers: 2 },
    acts: [
      join(NURSE, REMOTE_ROOM),
      joinShared(PHONE, REMOTE_ROOM),
      joinShared(DESK, REMOTE_ROOM),
      whisper(REMOTE_ROOM),
    ],
  },
  'a newcomer who registers, and clients that bind badly': {
    settings: { config: { registration: true } },
    acts: [
      { ...registration, then: 'none' },
      failingDisk,
      { do: 'peer', to: PHONE, stage: 'an authenticated client', ending: 'binds badly, again and again', then },
      registration,
      { do: 'peer', to: PHONE, stage: 'an authenticated client', ending: 'resumes an unknown session', then: 'none' },
      { ...failingDisk, step: 2, isAtStore: true, then },
      { do: 'peer', to: PHONE, stage: 'an authenticated client', ending: 'binds badly, again and again', then },
    ],
  },
  'requests and messages that meet a failing store': {
    settings: { servers: 2 },
    acts: [
      chat(NURSE, ROMEO),
      available(ROMEO),
      { ...failingDisk, forMs: 3_000 },
      { do: 'message', by: NURSE, to: PHONE, isFull: false, type: 'headline', content: 'text', then: 'none' },
      { do: 'request', by: NURSE, to: PHONE, what: 'last activity', then: 'none' },
      { do: 'subscription', by: NURSE, to: PHONE, isReversed: false, type: 'subscribe', then: 'none' },
      chat(NURSE, PHONE),
    ],
  },
  'a stop while messages are held behind stored ones': {
    isResumable: true,
    settings: { config: { 'resumption.acrossRestarts': true } },
    acts: [
      burst(ROMEO, PHONE, 48),
      { do: 'keepalive', by: ROMEO, then: 'none' },
      { do: 'read', by: PHONE, speed: 'stopped', then },
      chat(ROMEO, PHONE),
      { do: 'restart', server: 0, signal: 'SIGTERM', then },
    ],
  },
  'messages that are set aside, one while its reader is invisible': {
    acts: [
      { do: 'unavailable', by: PHONE, then },
      chat(ROMEO, PHONE),
      { do: 'invisible', by: PHONE, is: true, probe: false, then },
      chat(ROMEO, PHONE),
      { do: 'invisible', by: PHONE, is: false, probe: false, then },
    ],
  },
  'contacts on both servers, all available': {
    settings: { servers: 2, contacts: 'both' },
    acts: [PHONE, DESK, ROMEO, NURSE].map(available),
  },
};
