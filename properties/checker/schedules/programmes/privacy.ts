/** Programmes about blocking and privacy lists: who is blocked is told once that the user is gone, and what is under way meanwhile
 *  reaches nobody it should not. @module */
import {
  available, bareOf, before, block, chat, close, conceal, connect, cut, directed, join, leave, roster, subscription,
  unavailable, unblock,
} from '../programme.ts';
import type { Programme } from '../programme.ts';
import { connected, present } from './cast.ts';
import {
  balcony, chamber, garden, juliet, orchard, romeo, subscribed, tomb, tybalt, visited,
} from './federated-cast.ts';

/** Tybalt, of the same server, is subscribed to Juliet. */
const subscribedHere = before([tomb, subscription('subscribe', juliet)], [balcony, subscription('subscribed', tybalt)]);

/** The smaller ones run with the tests. */
export const privacyProgrammes: readonly Programme[] = [
  {
    name: 'a block across',
    about: 'Romeo, of another server, is subscribed to Juliet; she blocks him and goes, while he comes anew.',
    before: [...present(balcony, orchard), ...subscribed],
    clients: [{ jid: balcony, does: [block(romeo), unavailable] }, { jid: orchard, does: [unavailable, available()] }],
    isStoreQuick: true,
  },
  {
    name: 'a block across, and messages',
    about: 'Romeo, of another server, sends two messages to Juliet, while she blocks him.',
    before: [...present(balcony), ...connected(orchard), ...before([balcony, chat(romeo)])],
    clients: [{ jid: balcony, does: [block(romeo)] }, { jid: orchard, does: [chat(juliet), chat(balcony)] }],
  },
  {
    name: 'a block, and what is under way',
    about: 'Tybalt, of the same server, writes to Juliet and shows himself, while she blocks him and lets him through again.',
    before: [...present(balcony, tomb)],
    clients: [{ jid: balcony, does: [block(tybalt), unblock(tybalt)] }, { jid: tomb, does: [chat(juliet), directed(balcony)] }],
  },
  {
    name: 'a block while presence changes',
    about: 'Tybalt, of the same server, is subscribed to Juliet; she blocks him and closes, while another resource of hers comes and goes.',
    before: [...present(balcony, tomb), ...subscribedHere, ...connected(chamber)],
    clients: [{ jid: balcony, does: [block(tybalt), close] }, { jid: chamber, does: [available(), unavailable] }],
  },
  {
    name: 'a block of who was told directly, and a dead transport',
    about: 'Juliet shows herself to Romeo, of another server and no contact, blocks him, and her transport dies; she comes again.',
    before: [...connected(balcony, orchard), ...before([balcony, directed(orchard)])],
    clients: [{ jid: balcony, does: [available(), block(romeo), cut, connect, available()] }, { jid: orchard, does: [available(), unavailable] }],
    isStoreQuick: true,
  },
  {
    name: 'a privacy list, and the end of the stream',
    about: 'Tybalt and Romeo, of two servers, are subscribed to Juliet; she hides from Romeo by an active privacy list, and closes.',
    before: [...present(balcony, tomb, orchard), ...subscribed, ...subscribedHere],
    clients: [{ jid: balcony, does: [conceal(romeo), available(1), close] }, { jid: orchard, does: [unavailable, available()] }],
    isStoreQuick: true,
  },
  {
    name: 'a privacy list before anybody is told',
    about: 'Romeo, of another server, is subscribed to Juliet; she connects, hides from him, becomes available and closes: he hears nothing of it.',
    before: [...present(balcony, orchard), ...subscribed, ...before([balcony, close])],
    clients: [{ jid: balcony, does: [connect, roster, conceal(romeo), available(), close] }, { jid: orchard, does: [unavailable, available()] }],
    isStoreQuick: true,
  },
  {
    name: 'a block of a room that has been left',
    about: 'Juliet, in a remote room, leaves it and closes, while another resource of hers blocks the room: its goodbye is heard no more.',
    before: [...connected(balcony, chamber), ...visited(garden), ...before([balcony, join(garden)])],
    clients: [{ jid: balcony, does: [leave(garden), close] }, { jid: chamber, does: [block(bareOf(garden))] }],
    isStoreQuick: true,
  },
  {
    name: 'a block of the room that somebody is in',
    about: 'Juliet, in a remote room, becomes available, blocks the room, goes unavailable and closes.',
    before: [...connected(balcony), ...before([balcony, join(garden)])],
    clients: [{ jid: balcony, does: [available(), block(bareOf(garden)), unavailable, close] }],
  },
];
