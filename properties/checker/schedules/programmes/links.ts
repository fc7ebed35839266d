/** Programmes about messages, subscriptions and presence between two servers, while the link between them is set up, breaks and is
 *  set up again. @module */
import {
  available, before, chat, close, connect, cut, directed, normal, ping, probe, subscription, unavailable,
} from '../programme.ts';
import type { Programme } from '../programme.ts';
import { connected, present } from './cast.ts';
import { balcony, hall, juliet, linked, orchard, romeo, square, street, subscribed } from './federated-cast.ts';

/** The smaller ones run with the tests. */
export const linkProgrammes: readonly Programme[] = [
  {
    name: 'messages while the link is set up',
    about: 'Juliet sends three messages to Romeo, at both addresses, while her server sets up the link to his.',
    before: connected(balcony, orchard),
    clients: [{ jid: balcony, does: [chat(romeo), normal(orchard), chat(romeo)] }],
  },
  {
    name: 'messages both ways while the link is set up',
    about: 'Juliet and Romeo write to each other, and both servers set up a link.',
    before: connected(balcony, orchard),
    clients: [{ jid: balcony, does: [chat(romeo)] }, { jid: orchard, does: [chat(juliet)] }],
  },
  {
    name: 'messages while the servers prove themselves by dialback',
    about: 'Juliet sends two messages to Romeo; neither certificate is trusted, so that a link back asks about a key.',
    before: connected(balcony, orchard),
    clients: [{ jid: balcony, does: [chat(romeo), chat(orchard)] }],
    isUncertified: true,
  },
  {
    name: 'a message while the link breaks and is set up again',
    about: 'Juliet sends three messages to Romeo over a link that is up and may break at any moment.',
    before: [...connected(balcony, orchard), ...linked(balcony, orchard)],
    clients: [{ jid: balcony, does: [chat(romeo), normal(orchard), chat(romeo)] }],
    mayCut: true,
  },
  {
    name: 'a link that breaks while it is set up',
    about: 'Juliet sends two messages to Romeo; the line of the new link may break at any moment, and she may be gone by then.',
    before: connected(balcony, orchard),
    clients: [{ jid: balcony, does: [chat(romeo), chat(romeo), close] }],
    mayCut: true,
  },
  {
    name: 'a link that is refused, or takes too long',
    about: 'Juliet sends three messages to Romeo; the connection may be refused once, and the time for a link may run out once.',
    before: connected(balcony, orchard),
    clients: [{ jid: balcony, does: [chat(romeo), normal(orchard), chat(romeo)] }],
    mayRefuse: true,
    mayExpire: 'link',
  },
  {
    name: 'a recipient on another server comes and goes',
    about: 'Juliet sends two messages to Romeo, who connects, becomes available and unavailable.',
    before: [...connected(balcony, street), ...linked(balcony, street), ...before([street, close])],
    clients: [{ jid: balcony, does: [chat(romeo), chat(orchard)] }, { jid: orchard, does: [connect, available(), unavailable] }],
    erased: romeo,
  },
  {
    name: 'a message that comes back',
    about: 'Juliet sends what can\'t be delivered to Romeo, and what can; he closes, and so does she.',
    before: [...connected(balcony, orchard), ...linked(balcony, orchard)],
    clients: [{ jid: balcony, does: [normal(street), normal(orchard), close] }, { jid: orchard, does: [close] }],
  },
  {
    name: 'a subscription across',
    about: 'Romeo asks for Juliet\'s presence, she approves, and becomes unavailable.',
    before: [...present(balcony, orchard), ...linked(balcony, orchard)],
    clients: [{ jid: orchard, does: [subscription('subscribe', juliet)] }, { jid: balcony, does: [subscription('subscribed', romeo), unavailable] }],
    isStoreQuick: true,
  },
  {
    name: 'a cancellation across, and a broadcast',
    about: 'Juliet cancels Romeo\'s subscription while she goes and comes.',
    before: [...present(balcony, orchard), ...subscribed],
    clients: [{ jid: balcony, does: [unavailable, subscription('unsubscribed', romeo), available()] }, { jid: orchard, does: [unavailable, available()] }],
    isStoreQuick: true,
  },
  {
    name: 'directed presence across, and then the end',
    about: 'Juliet, never available, shows herself to Romeo, writes, and closes; he becomes available and unavailable.',
    before: [...connected(balcony, orchard), ...linked(balcony, orchard)],
    clients: [{ jid: balcony, does: [directed(orchard), chat(romeo), close] }, { jid: orchard, does: [available(), unavailable] }],
  },
  {
    name: 'a request across',
    about: 'Juliet and Romeo, never available, have shown themselves to each other; she asks him and his server, while he goes.',
    before: [...connected(balcony, orchard), ...before([balcony, directed(orchard)], [orchard, directed(balcony)])],
    clients: [{ jid: balcony, does: [ping(orchard), ping('mantua.test')] }, { jid: orchard, does: [close] }],
  },
  {
    name: 'directed presence across, broadcast, and a dead transport',
    about: 'Juliet shows herself to Romeo at both addresses, becomes available, and her transport dies; he comes and goes.',
    before: [...connected(balcony), ...present(orchard), ...linked(balcony, orchard)],
    clients: [{ jid: balcony, does: [directed(romeo), available(), directed(orchard), cut] }, { jid: orchard, does: [unavailable, available()] }],
  },
  {
    name: 'a stranger on another server asks',
    about: 'Juliet connects, becomes available and goes, while the Nurse, a stranger of another server, probes and asks.',
    before: [...connected(square, hall), ...linked(square, hall)],
    clients: [{ jid: balcony, does: [connect, available(), unavailable] }, { jid: hall, does: [probe(juliet), ping(balcony)] }],
    stranger: { jid: hall, of: juliet },
  },
  {
    name: 'two contacts of two servers come and go',
    about: 'Juliet and Romeo, subscribed to each other, become available and unavailable, and she closes.',
    before: [...present(balcony, orchard), ...subscribed, ...before([balcony, subscription('subscribe', romeo)], [orchard, subscription('subscribed', juliet)], [balcony, unavailable])],
    clients: [{ jid: balcony, does: [available(), unavailable, close] }, { jid: orchard, does: [unavailable, available()] }],
    isStoreQuick: true,
  },
  {
    name: 'a request that is given up, and a slow store',
    about: 'Romeo asks for Juliet\'s presence and gives up; she approves and changes her presence.',
    before: [...present(balcony, orchard), ...linked(balcony, orchard)],
    clients: [{ jid: orchard, does: [subscription('subscribe', juliet), subscription('unsubscribe', juliet)] }, { jid: balcony, does: [subscription('subscribed', romeo), available(1)] }],
  },
  {
    name: 'messages for the store of another server',
    about: 'A message waits for Romeo; he becomes available and closes, while Juliet sends two more.',
    before: [...connected(balcony, street), ...linked(balcony, street), ...before([street, close], [balcony, chat(romeo)], [orchard, connect])],
    clients: [{ jid: balcony, does: [chat(orchard), chat(romeo)] }, { jid: orchard, does: [available(), close] }],
  },
  {
    name: 'messages for a server that stops',
    about: 'Juliet and Romeo write to each other, while his server stops.',
    before: [...connected(balcony, orchard), ...linked(balcony, orchard)],
    clients: [{ jid: balcony, does: [chat(romeo), chat(orchard)] }, { jid: orchard, does: [chat(juliet)] }],
    mayStop: 'mantua.test',
  },
];
