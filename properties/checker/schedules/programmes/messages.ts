/** Programmes about messages: who connects and leaves, what is stored and flushed, and a store that fails,
 *  while somebody writes. @module */
import { available, chat, close, connect, cut, directed, headline, normal, roster, unavailable } from '../programme.ts';
import type { Programme } from '../programme.ts';
import { balcony, connected, hall, juliet, orchard, present, romeo, street } from './cast.ts';

/** The smaller ones run with the tests. */
export const messageProgrammes: readonly Programme[] = [
  {
    name: 'a message while its recipient connects',
    about: 'Romeo connects, becomes available and unavailable, while Juliet sends two messages to his bare JID.',
    before: connected(balcony),
    clients: [{ jid: orchard, does: [connect, available(), unavailable] }, { jid: balcony, does: [chat(romeo), chat(romeo)] }],
    erased: romeo,
  },
  {
    name: 'bare and full while the recipient connects',
    about: 'Romeo connects and becomes available, while Juliet sends to his bare JID, to his full JID and to the bare one again.',
    loadsSlowly: true,
    before: connected(balcony),
    clients: [{ jid: orchard, does: [connect, available()] }, { jid: balcony, does: [chat(romeo), normal(orchard), normal(romeo)] }],
    erased: romeo,
  },
  {
    name: 'a flush races live delivery',
    about: 'A message waits in the store; Romeo, connected, becomes available and leaves, while Juliet sends two more.',
    before: [...connected(balcony), { jid: balcony, does: [chat(romeo)] }, ...connected(orchard)],
    clients: [{ jid: orchard, does: [available(), close] }, { jid: balcony, does: [chat(orchard), chat(romeo)] }],
  },
  {
    name: 'a flush races live delivery, and the transport dies',
    about: 'A message waits in the store; Romeo, connected, becomes available and his transport dies; he comes again.',
    before: [...connected(balcony), { jid: balcony, does: [chat(romeo)] }, ...connected(orchard)],
    clients: [{ jid: orchard, does: [available(), cut, connect, available()] }, { jid: balcony, does: [chat(romeo), chat(romeo)] }],
  },
  {
    name: 'a flush towards two resources',
    about: 'A message waits for Romeo; both of his resources become available, one with another priority then, and the transport of the other dies, while Juliet sends one more.',
    before: [...connected(balcony), { jid: balcony, does: [chat(romeo)] }, ...[orchard, street].map((jid) => ({ jid, does: [connect, roster] }))],
    clients: [{ jid: orchard, does: [available(), available(1)] }, { jid: street, does: [available(), cut] }, { jid: balcony, does: [chat(romeo)] }],
  },
  {
    name: 'one of two resources leaves',
    about: 'Romeo has two available resources; one goes unavailable and closes, while Juliet sends to both of its addresses.',
    before: [...present(orchard, street), ...connected(balcony)],
    clients: [{ jid: orchard, does: [unavailable, close] }, { jid: street, does: [available(1), unavailable] }, { jid: balcony, does: [chat(romeo), chat(orchard)] }],
    erased: romeo,
  },
  {
    name: 'both resources leave',
    about: 'Both of Romeo\'s resources leave, one by closing and one by a dead transport, while Juliet sends three messages.',
    before: [...present(orchard, street), ...connected(balcony)],
    clients: [{ jid: orchard, does: [close] }, { jid: street, does: [cut, connect, available()] }, { jid: balcony, does: [chat(romeo), normal(orchard), chat(romeo)] }],
  },
  {
    name: 'opting out and in again',
    about: 'Romeo becomes available with a negative priority and then with another, while Juliet sends to the bare and the full JID.',
    before: connected(balcony, orchard),
    clients: [{ jid: orchard, does: [available(-1), available()] }, { jid: balcony, does: [chat(romeo), chat(orchard), chat(romeo)] }],
  },
  {
    name: 'a conflict races a message',
    about: 'Another device of Romeo\'s binds the full JID that he is available with, while Juliet sends two messages to it.',
    before: [...present(orchard), ...connected(balcony)],
    clients: [{ jid: orchard, device: 'telephone', does: [connect, available()] }, { jid: orchard, does: [directed(balcony), chat(juliet)] }, { jid: balcony, does: [chat(orchard), chat(romeo)] }],
  },
  {
    name: 'a conflict amid a flush',
    about: 'A message waits for Romeo, who becomes available; another device of his binds the same full JID, and Juliet sends one more.',
    before: [...connected(balcony), { jid: balcony, does: [chat(romeo)] }, ...connected(orchard)],
    clients: [{ jid: orchard, does: [available()] }, { jid: orchard, device: 'telephone', does: [connect, available()] }, { jid: balcony, does: [chat(orchard)] }],
  },
  {
    name: 'two senders, and two resources',
    about: 'Romeo connects, and another resource of his, available, closes, while Juliet and the Nurse send to him.',
    before: [...present(street), ...connected(balcony, hall)],
    clients: [{ jid: orchard, does: [connect, available()] }, { jid: street, does: [close] }, { jid: balcony, does: [chat(romeo), chat(orchard)] }, { jid: hall, does: [chat(romeo)] }],
  },
  {
    name: 'what can\'t be delivered, and a sender who leaves',
    about: 'Juliet sends what is bounced and what is dropped, and closes; Romeo connects.',
    before: connected(balcony),
    clients: [{ jid: balcony, does: [normal(street), headline(orchard), close] }, { jid: orchard, does: [connect, available()] }],
    erased: romeo,
  },
  {
    name: 'the store fails while a user comes',
    about: 'Romeo connects and becomes available twice; the store may fail to read his roster, and Juliet sends two messages.',
    before: connected(balcony),
    clients: [{ jid: orchard, does: [connect, available(), available(1)] }, { jid: balcony, does: [chat(romeo), chat(romeo)] }],
    mayFail: 'roster.read',
  },
  {
    name: 'the store fails while a user connects',
    about: 'Romeo connects, which the store may fail to allow, while Juliet sends two messages.',
    before: connected(balcony),
    clients: [{ jid: orchard, does: [connect, available()] }, { jid: balcony, does: [chat(romeo), chat(romeo)] }],
    mayFail: 'account.read',
  },
  {
    name: 'the store fails to read what is kept',
    about: 'A message waits for Romeo; the store may fail to read it when he becomes available, and Juliet sends another.',
    before: [...connected(balcony), { jid: balcony, does: [chat(romeo)] }, ...connected(orchard)],
    clients: [{ jid: orchard, does: [available(), unavailable, available()] }, { jid: balcony, does: [chat(romeo)] }],
    mayFail: 'inbox.read',
  },
  {
    name: 'the store fails to forget what was flushed',
    about: 'A message waits for Romeo; the store may fail to forget it once it is delivered, and Juliet sends another.',
    before: [...connected(balcony), { jid: balcony, does: [chat(romeo)] }, ...connected(orchard)],
    clients: [{ jid: orchard, does: [available(), close] }, { jid: balcony, does: [chat(romeo)] }],
    mayFail: 'inbox.save',
  },
  {
    name: 'one of two to whom the store is emptied dies',
    about: 'A message waits for Romeo and is flushed to both of his resources by the next one; the transport of the first dies, and the second becomes available.',
    before: [...connected(balcony), { jid: balcony, does: [chat(romeo)] }, ...connected(orchard, street)],
    clients: [{ jid: orchard, does: [cut] }, { jid: street, does: [available()] }, { jid: balcony, does: [chat(romeo)] }],
  },
  {
    name: 'a held message does not fall behind when its route goes',
    about: 'A message of the Nurse\'s waits for Romeo, and goes out on one of his resources; Juliet sends one message to that resource and one to the other, and the transport of the first dies.',
    before: [...connected(balcony, hall), { jid: hall, does: [chat(romeo)] }, ...connected(orchard, street)],
    clients: [{ jid: orchard, does: [available(), cut] }, { jid: balcony, does: [chat(orchard), chat(street)] }],
  },
  {
    name: 'a stored message does not fall behind when its reader goes',
    about: 'A message waits for Romeo, and goes out on one of his resources, whose transport dies; Juliet sends one to the other, which then becomes available.',
    before: [...connected(balcony), { jid: balcony, does: [chat(romeo)] }, ...connected(orchard, street)],
    clients: [{ jid: orchard, does: [available(), cut] }, { jid: street, does: [available(1)] }, { jid: balcony, does: [chat(street)] }],
  },
  {
    name: 'the store fails to keep a message',
    about: 'Juliet sends a message to Romeo, who is not there and then is; the store may fail to keep it, and she may be gone by then.',
    before: connected(balcony),
    clients: [{ jid: balcony, does: [chat(romeo), close] }, { jid: orchard, does: [connect, available()] }],
    mayFail: 'offline.append',
  },
];
