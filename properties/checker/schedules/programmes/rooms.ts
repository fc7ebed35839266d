/** Programmes about rooms: how somebody who is in one goes, and when the room's answer comes. The rooms are the model of ../room.ts;
 *  all.ts plays the same in those of this project. @module */
import {
  available, bareOf, before, close, connect, cut, join, leave, roster, together, unavailable, unlock,
} from '../programme.ts';
import type { Programme, Script } from '../programme.ts';
import { connected } from './cast.ts';
import { balcony, chapel, crypt, garden, hall, vault, visited } from './federated-cast.ts';

/** Juliet is there, and there are links to the rooms and back. */
const entered = (...occupants: string[]): Script[] => [...connected(balcony), ...visited(garden), ...before([balcony, ...occupants.map(join)])];

/** The smaller ones run with the tests. */
export const roomProgrammes: readonly Programme[] = [
  {
    name: 'entering a remote room, and the end',
    about: 'Juliet, never available, enters a room of another server and closes; the link is set up meanwhile.',
    before: connected(balcony),
    clients: [{ jid: balcony, does: [join(garden), close] }],
    mayExpire: 'drain',
  },
  {
    name: 'entering, going unavailable, and the end',
    about: 'Juliet enters a remote room, becomes available and unavailable, leaves by that, and closes.',
    before: entered(),
    clients: [{ jid: balcony, does: [available(), join(garden), unavailable, close] }],
    mayExpire: 'drain',
  },
  {
    name: 'leaving, and a room that falls silent',
    about: 'Juliet, in a remote room, leaves it, enters it again and closes; from some moment on the room says nothing.',
    before: entered(garden),
    clients: [{ jid: balcony, does: [leave(garden), join(garden), close] }],
    mayFallSilent: true,
    mayExpire: 'drain',
  },
  {
    name: 'unavailable and the end in one write',
    about: 'Juliet, available in a remote room, goes unavailable and closes in one write; the room may fall silent.',
    before: [...connected(balcony), ...before([balcony, roster, available(), join(garden)])],
    clients: [{ jid: balcony, does: [together(unavailable, close)] }],
    mayFallSilent: true,
    mayExpire: 'drain',
  },
  {
    name: 'entering and the end in one write',
    about: 'Juliet enters a remote room and closes in one write; the room may fall silent.',
    before: entered(),
    clients: [{ jid: balcony, does: [together(join(garden), close)] }],
    mayFallSilent: true,
    mayExpire: 'drain',
  },
  {
    name: 'two remote rooms, and the end',
    about: 'Juliet, in two rooms, leaves one of them and closes: two answers are owed.',
    before: entered(garden, vault),
    clients: [{ jid: balcony, does: [leave(garden), close] }],
    mayFallSilent: true,
    mayExpire: 'drain',
  },
  {
    name: 'a dead transport in a remote room',
    about: 'Juliet\'s transport dies while she is in a remote room; she comes back with the same full JID, enters again and closes.',
    before: entered(garden),
    clients: [{ jid: balcony, does: [cut, connect, join(garden), close] }],
  },
  {
    name: 'the same full JID again',
    about: 'Juliet, in a remote room, closes; another device of hers binds the same full JID, enters the same room and closes, while the first may still wait for its goodbye.',
    before: entered(garden),
    clients: [{ jid: balcony, does: [close] }, { jid: balcony, device: 'telephone', does: [connect, join(garden), close] }],
    mayExpire: 'drain',
    isStoreQuick: true,
  },
  {
    name: 'a conflict in a remote room',
    about: 'Another device of Juliet\'s takes the full JID over with which she is in a remote room, leaves at once, and its transport dies.',
    before: entered(garden),
    clients: [{ jid: balcony, does: [leave(garden)] }, { jid: balcony, device: 'telephone', does: [connect, join(garden), unavailable, cut] }],
    isStoreQuick: true,
  },
  {
    name: 'a remote room, and the link breaks',
    about: 'Juliet, in a remote room, leaves and closes; the line may break at any moment.',
    before: entered(garden),
    clients: [{ jid: balcony, does: [leave(garden), close] }],
    mayCut: true,
  },
  {
    name: 'two visits of two rooms',
    about: 'Juliet, in two remote rooms, leaves one, enters it again, goes unavailable and closes.',
    before: entered(garden, vault),
    clients: [{ jid: balcony, does: [leave(garden), join(garden), together(unavailable, close)] }],
    mayExpire: 'drain',
  },
  {
    name: 'the server stops while somebody is in a remote room',
    about: 'Juliet enters a second room; her server stops at any moment, and the rooms may fall silent.',
    before: entered(garden),
    clients: [{ jid: balcony, does: [join(vault)] }],
    mayStop: 'verona.test',
    mayFallSilent: true,
  },
  {
    name: 'the server of the rooms stops',
    about: 'Juliet, in a remote room, closes, while the server of the rooms stops.',
    before: entered(garden),
    clients: [{ jid: balcony, does: [close] }],
    mayStop: 'mantua.test',
  },
  {
    name: 'a remote room with two occupants',
    about: 'Juliet and the Nurse, of another server, are in a room; both close, the Nurse after going unavailable.',
    before: [...entered(garden), ...connected(hall), ...before([balcony, unlock(bareOf(garden))], [hall, join('garden@rooms.mantua.test/nurse')])],
    clients: [{ jid: balcony, does: [close] }, { jid: hall, does: [leave('garden@rooms.mantua.test/nurse'), close] }],
    mayExpire: 'drain',
  },
  {
    name: 'two rooms of the own server',
    about: 'Juliet, in two rooms of her own server, goes unavailable and closes; the rooms may fall silent.',
    before: [...connected(balcony), ...before([balcony, available(), join(chapel), join(crypt)])],
    clients: [{ jid: balcony, does: [unavailable, close] }],
    mayFallSilent: true,
    mayExpire: 'drain',
  },
  {
    name: 'a room of the own server, and the same full JID again',
    about: 'Juliet, in a room of her own server, closes; another device of hers binds the same full JID, enters and closes.',
    before: [...connected(balcony), ...before([balcony, join(chapel)])],
    clients: [{ jid: balcony, does: [close] }, { jid: balcony, device: 'telephone', does: [connect, join(chapel), close] }],
    mayExpire: 'drain',
  },
];

/** Too many schedules for rooms that answer when they like: the rooms of this project answer at once. */
export const roomProgrammesOfOurs: readonly Programme[] = [
  {
    name: 'a visit after another, and the link breaks',
    about: 'Juliet, in a remote room, leaves, enters again and closes; the line may break at any moment.',
    before: entered(garden),
    clients: [{ jid: balcony, does: [leave(garden), together(join(garden), close)] }],
    roomsAre: 'real',
    mayCut: true,
  },
];
