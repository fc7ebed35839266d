/** Programmes about presence: directed, broadcast, subscribed to and cancelled, and what a stranger may
 *  learn of it. @module */
import { available, chat, close, connect, cut, directed, headline, ping, probe, roster, subscription, together, unavailable } from '../programme.ts';
import type { Programme } from '../programme.ts';
import { balcony, chamber, connected, hall, juliet, mutual, orchard, present, romeo, street, subscribed } from './cast.ts';

/** The smaller ones run with the tests. */
export const presenceProgrammes: readonly Programme[] = [
  {
    name: 'directed presence, and then the end',
    about: 'Juliet, never available, asks, writes and shows herself to Romeo, and closes; he becomes available and unavailable.',
    before: connected(balcony, orchard),
    clients: [{ jid: balcony, does: [directed(orchard), ping(), chat(romeo), close] }, { jid: orchard, does: [available(), unavailable] }],
  },
  {
    name: 'presence and a headline for who is about to be available',
    about: 'Romeo becomes available with one resource, whose roster is not read yet, and with another behind a request for it; Juliet shows herself to him, by his bare JID, and sends a headline.',
    before: connected(balcony, orchard, street),
    clients: [{ jid: balcony, does: [directed(romeo), headline(romeo)] }, { jid: orchard, does: [available()] }, { jid: street, does: [together(roster, available())] }],
  },
  {
    name: 'directed presence, broadcast, and a dead transport',
    about: 'Juliet shows herself to Romeo, who is no contact, at both addresses, becomes available, and her transport dies; he comes and goes.',
    before: [...connected(balcony), ...present(orchard)],
    clients: [{ jid: balcony, does: [directed(romeo), available(), directed(orchard), cut] }, { jid: orchard, does: [unavailable, available()] }],
  },
  {
    name: 'an approval races the presence that it shows',
    about: 'Juliet approves Romeo\'s request and cancels it, while her other resource becomes available.',
    before: [...present(balcony, orchard), ...connected(chamber), { jid: orchard, does: [subscription('subscribe', juliet)] }],
    clients: [{ jid: balcony, does: [subscription('subscribed', romeo), subscription('unsubscribed', romeo)] }, { jid: chamber, does: [available(), available(1)] }],
  },
  {
    name: 'a cancellation races a broadcast',
    about: 'Juliet cancels Romeo\'s subscription with one resource, while another becomes available and closes.',
    before: [...present(balcony, orchard), ...subscribed, ...connected(chamber)],
    clients: [{ jid: balcony, does: [subscription('unsubscribed', romeo)] }, { jid: chamber, does: [available(), close] }],
  },
  {
    name: 'a subscriber comes and goes while its contact does',
    about: 'Romeo, subscribed to Juliet, becomes available and unavailable; so does she, and closes.',
    before: [...present(balcony, orchard), ...subscribed, { jid: orchard, does: [close, connect] }, { jid: balcony, does: [unavailable] }],
    clients: [{ jid: orchard, does: [available(), unavailable] }, { jid: balcony, does: [available(), unavailable, close] }],
  },
  {
    name: 'a subscriber gives up while its contact goes',
    about: 'Romeo ends his subscription, while Juliet shows herself directly, goes, comes, and her transport dies.',
    before: [...present(balcony, orchard), ...subscribed],
    clients: [{ jid: orchard, does: [subscription('unsubscribe', juliet)] }, { jid: balcony, does: [directed(orchard), unavailable, available(), cut] }],
  },
  {
    name: 'two users who subscribe to each other come and go',
    about: 'Juliet and Romeo, subscribed to each other, become available, unavailable, and close.',
    before: [...present(balcony, orchard), ...mutual, { jid: balcony, does: [unavailable] }, { jid: orchard, does: [close] }],
    clients: [{ jid: balcony, does: [available(), unavailable, close] }, { jid: orchard, does: [connect, available(), cut] }],
  },
  {
    name: 'a stranger asks',
    about: 'Juliet connects, becomes available and goes, while the Nurse, a stranger, probes and asks.',
    before: connected(hall),
    clients: [{ jid: balcony, does: [connect, available(), unavailable] }, { jid: hall, does: [probe(juliet), ping(balcony)] }],
    stranger: { jid: hall, of: juliet },
  },
  {
    name: 'a stranger shows itself',
    about: 'Juliet connects and becomes available, while the Nurse, a stranger, shows herself, writes and asks.',
    before: connected(hall),
    clients: [{ jid: balcony, does: [connect, available()] }, { jid: hall, does: [directed(balcony), chat(juliet), ping(balcony)] }],
    stranger: { jid: hall, of: juliet },
  },
  {
    name: 'a stranger asks of a user who closes',
    about: 'Juliet, available, closes and comes again, while the Nurse, a stranger who is available, probes and asks for her presence.',
    before: present(hall, balcony),
    clients: [{ jid: balcony, does: [close, connect, available()] }, { jid: hall, does: [probe(balcony), ping(balcony), subscription('subscribe', juliet)] }],
    stranger: { jid: hall, of: juliet },
  },
  {
    name: 'held presence, and a goodbye of who it is for',
    about: 'A message waits for Romeo, who becomes available and unavailable, while Juliet, to whom he is subscribed, comes and goes.',
    before: [...present(balcony, orchard), ...subscribed, { jid: orchard, does: [close] }, { jid: balcony, does: [unavailable, chat(romeo)] }, { jid: orchard, does: [connect] }],
    clients: [{ jid: orchard, does: [available(), unavailable] }, { jid: balcony, does: [available(), unavailable] }],
  },
  {
    name: 'held presence between two resources',
    about: 'A message waits for Romeo; both of his resources become available and unavailable.',
    before: [...connected(balcony), { jid: balcony, does: [chat(romeo)] }, ...connected(orchard, street)],
    clients: [{ jid: orchard, does: [available(), unavailable] }, { jid: street, does: [available(), unavailable] }],
  },
  {
    name: 'an approval races a goodbye',
    about: 'Juliet approves Romeo\'s request with one resource, while another, available, goes.',
    before: [...present(balcony, chamber, orchard), { jid: orchard, does: [subscription('subscribe', juliet)] }],
    clients: [{ jid: balcony, does: [subscription('subscribed', romeo)] }, { jid: chamber, does: [unavailable] }],
  },
  {
    name: 'an approval races a refusal',
    about: 'One of Juliet\'s resources approves Romeo\'s request, and the other refuses it and goes.',
    before: [...present(balcony, chamber, orchard), { jid: orchard, does: [subscription('subscribe', juliet)] }],
    clients: [{ jid: balcony, does: [subscription('subscribed', romeo)] }, { jid: chamber, does: [subscription('unsubscribed', romeo), cut] }],
  },
  {
    name: 'an approval and a refusal, and the store fails',
    about: 'One of Juliet\'s resources approves Romeo\'s request, and the other refuses it and goes; the store may fail to keep either.',
    before: [...present(balcony, chamber, orchard), { jid: orchard, does: [subscription('subscribe', juliet)] }],
    clients: [{ jid: balcony, does: [subscription('subscribed', romeo)] }, { jid: chamber, does: [subscription('unsubscribed', romeo), unavailable] }],
    mayFail: 'roster.write',
  },
  {
    name: 'an approval that the store fails to keep',
    about: 'Juliet approves Romeo\'s request with one resource, which the store may fail to keep, while another becomes available and goes.',
    before: [...present(balcony, orchard), ...connected(chamber), { jid: orchard, does: [subscription('subscribe', juliet)] }],
    clients: [{ jid: balcony, does: [subscription('subscribed', romeo)] }, { jid: chamber, does: [available(), unavailable] }],
    mayFail: 'roster.write',
  },
  {
    name: 'a cancellation that the store fails to keep',
    about: 'Juliet cancels Romeo\'s subscription with one resource, which the store may fail to keep, while another goes and comes.',
    before: [...present(balcony, chamber, orchard), ...subscribed],
    clients: [{ jid: balcony, does: [subscription('unsubscribed', romeo)] }, { jid: chamber, does: [unavailable, available()] }],
    mayFail: 'roster.write',
  },
  {
    name: 'a pre-approval is used and given up',
    about: 'Romeo, pre-approved by Juliet, asks and gives up, while one of her resources goes and comes; the store may fail to keep any of it.',
    before: [...present(balcony, chamber, orchard), { jid: balcony, does: [subscription('subscribed', romeo)] }],
    clients: [{ jid: orchard, does: [subscription('subscribe', juliet), subscription('unsubscribe', juliet)] }, { jid: chamber, does: [unavailable, available()] }],
    mayFail: 'roster.write',
  },
  {
    name: 'a stranger counts those who connect',
    about: 'The Nurse asks for Juliet\'s presence: nothing in the roster push that she gets tells who else has connected.',
    before: present(balcony, hall),
    clients: [{ jid: hall, does: [subscription('subscribe', juliet)] }],
    stranger: { jid: hall, of: juliet },
  },
];
