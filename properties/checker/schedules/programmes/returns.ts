/** Programmes in which clients lose their streams and come back, or don't (XEP-0198 §5). Not here: everything else
 *  about messages and presence (messages.ts, presence.ts). @module */
import {
  available,
  chat,
  close,
  connect,
  cut,
  enable,
  ping,
  request,
  resume,
  roster,
  subscription,
  unavailable,
  vanish,
} from '../programme.ts';
import type { Script, Programme } from '../programme.ts';
import { balcony, connected, hall, juliet, mutual, nurse, orchard, present, romeo, street, tomb } from './cast.ts';

/** Resources that are available and may come back. */
const returning = (...jids: string[]): Script[] =>
  jids.map((jid) => ({ jid, does: [connect, enable, roster, available()] }));

/** The smaller ones run with the tests. */
export const returnProgrammes: readonly Programme[] = [
  {
    name: 'a client comes back before the server has missed it',
    about: "Romeo's network is gone, and he comes back over another; Juliet sends three messages.",
    before: [...connected(balcony), ...returning(orchard)],
    clients: [
      { jid: orchard, does: [vanish, resume] },
      { jid: balcony, does: [chat(romeo), chat(orchard), chat(romeo)] },
    ],
    erased: romeo,
  },
  {
    name: 'a client comes back three times',
    about: "Romeo's transport dies three times, and he comes back each time, while Juliet sends two messages.",
    before: [...connected(balcony), ...returning(orchard)],
    clients: [
      { jid: orchard, does: [vanish, cut, resume, vanish, resume, cut, resume] },
      { jid: balcony, does: [chat(romeo), chat(romeo)] },
    ],
  },
  {
    name: 'a client comes back, or its time runs out',
    about: 'Romeo has two resources; one is away, and may come back or not, while Juliet sends it a message.',
    before: [...connected(balcony), ...returning(orchard), ...present(street)],
    clients: [
      { jid: orchard, does: [vanish, cut, resume] },
      { jid: balcony, does: [chat(orchard)] },
    ],
    mayRunOut: true,
  },
  {
    name: 'another client takes the name of one that is away',
    about:
      'Romeo is away; another client of his binds the same full JID, and he comes back, while Juliet sends a message.',
    before: [...connected(balcony), ...returning(orchard)],
    clients: [
      { jid: orchard, does: [vanish, resume] },
      { jid: orchard, device: 'another', does: [connect] },
      { jid: balcony, does: [chat(romeo)] },
    ],
  },
  {
    name: 'what a client has said waits for the store',
    about:
      'Romeo writes to his nurse, who is not there, '
      + 'and loses his network before the store has answered; he says one more, and comes back.',
    before: [...connected(hall), { jid: hall, does: [close] }, ...returning(orchard)],
    clients: [{ jid: orchard, does: [chat(nurse), request, chat(nurse), vanish, chat(nurse), resume] }],
  },
  {
    name: 'stored messages are on their way when a transport dies',
    about:
      'A message waits for Romeo, who shows himself; '
      + 'his transport dies and he comes back, while Juliet sends one more.',
    before: [...connected(balcony), { jid: balcony, does: [chat(romeo)] }, { jid: orchard, does: [connect, enable] }],
    clients: [
      { jid: orchard, does: [available(), vanish, cut, resume] },
      { jid: balcony, does: [chat(romeo)] },
    ],
  },
  {
    name: 'stored messages are on their way, and nobody comes back',
    about: 'A message waits for Romeo, who shows himself and is gone; another resource of his shows itself.',
    setsAside: true,
    before: [
      ...connected(balcony),
      { jid: balcony, does: [chat(romeo)] },
      { jid: orchard, does: [connect, enable, roster] },
      { jid: street, does: [connect, roster] },
    ],
    clients: [
      { jid: orchard, does: [available(), vanish, cut] },
      { jid: street, does: [available()] },
    ],
    mayRunOut: true,
  },
  {
    name: 'a contact goes and comes while a client is away',
    about:
      'Juliet and Romeo see each other; '
      + 'he is away while she leaves and another resource of hers comes, and he comes back.',
    before: [...present(balcony), ...returning(orchard), ...mutual],
    clients: [
      { jid: orchard, does: [vanish, cut, resume] },
      { jid: balcony, does: [unavailable, available(), close] },
    ],
  },
  {
    name: 'a client is away, and its contacts are told when it does not come back',
    about:
      'Juliet and Romeo see each other; he is away and comes back or does not, '
      + 'while she asks for his presence and sends a message.',
    before: [...present(balcony), ...returning(orchard), ...mutual],
    clients: [
      { jid: orchard, does: [vanish, cut, resume] },
      { jid: balcony, does: [chat(romeo), ping(orchard)] },
    ],
    mayRunOut: true,
  },
  {
    name: 'three resources are away, and none comes back',
    about:
      "All of Romeo's resources have lost their streams, "
      + 'and their times run out in any order, while Juliet sends him a message.',
    before: [
      ...connected(balcony),
      ...returning(orchard, street, tomb),
      ...[orchard, street, tomb].map((jid) => ({ jid, does: [vanish, cut] })),
    ],
    clients: [{ jid: balcony, does: [chat(romeo)] }],
    mayRunOut: true,
  },
  {
    name: 'two streams ask for one session',
    about: 'Romeo writes to his nurse, who is not there, and comes back twice before the store has answered.',
    before: [...connected(hall), { jid: hall, does: [close] }, ...returning(orchard)],
    clients: [{ jid: orchard, does: [chat(nurse), chat(nurse), resume, vanish, resume] }],
  },
  {
    name: 'a subscription comes while a client is away',
    about:
      'Juliet asks Romeo for his presence while one of his resources is away; '
      + 'he grants it on the other, and the first comes back.',
    before: [...present(balcony), ...returning(orchard), ...present(street)],
    clients: [
      { jid: orchard, does: [vanish, cut, resume] },
      { jid: balcony, does: [subscription('subscribe', romeo)] },
      { jid: street, does: [subscription('subscribed', juliet)] },
    ],
  },
];
