/** Programmes in which resources without available presence have messages before one that shows itself, with a store
 *  that sets them aside for it (decision 0022). Not here: everything else about messages (messages.ts).
 *  @module */
import { available, chat, close, connect, cut, headline, roster, unavailable } from '../programme.ts';
import type { Programme } from '../programme.ts';
import { balcony, connected, orchard, present, romeo, street } from './cast.ts';

/** The smaller ones run with the tests. */
export const asideProgrammes: readonly Programme[] = [
  {
    name: 'a device connects while a message is stored',
    about: 'Juliet writes to Romeo while his device connects, which sends no presence.',
    loadsSlowly: true,
    setsAside: true,
    mayExpire: 'wait',
    before: connected(balcony),
    clients: [
      { jid: street, does: [connect] },
      { jid: balcony, does: [chat(romeo)] },
    ],
  },
  {
    name: 'a device ends its opt-out while a message is stored',
    about: 'Juliet writes to Romeo while his device connects, opts out, and becomes unavailable.',
    setsAside: true,
    mayExpire: 'wait',
    before: connected(balcony),
    clients: [
      { jid: street, does: [connect, available(-1), unavailable] },
      { jid: balcony, does: [chat(romeo)] },
    ],
  },
  {
    name: 'the wait ends while a newer message comes',
    about: 'A message waits for Romeo, whose device is connected without presence, and Juliet sends one more.',
    setsAside: true,
    mayExpire: 'wait',
    before: [...connected(balcony), { jid: balcony, does: [chat(romeo)] }, ...connected(street)],
    clients: [{ jid: balcony, does: [chat(romeo)] }],
  },
  {
    name: 'the wait ends while its user comes',
    about: 'A message waits for Romeo, whose script is connected, and he becomes available beside it.',
    setsAside: true,
    mayExpire: 'wait',
    before: [...connected(balcony), { jid: balcony, does: [chat(romeo)] }, ...connected(street, orchard)],
    clients: [{ jid: orchard, does: [available()] }],
  },
  {
    name: 'a script comes before its user',
    about: "A script of Romeo's has had what was stored; he becomes available beside it, while Juliet sends one more.",
    setsAside: true,
    before: [
      ...connected(balcony),
      { jid: balcony, does: [chat(romeo)] },
      ...connected(street),
      { jid: balcony, does: [chat(romeo)] },
      { jid: orchard, does: [connect, roster] },
    ],
    clients: [
      { jid: orchard, does: [available()] },
      { jid: balcony, does: [chat(romeo)] },
    ],
  },
  {
    name: 'a script comes again',
    about: "A script of Romeo's has had two messages, and is there again; it closes, while Juliet sends one more.",
    setsAside: true,
    before: [
      ...connected(balcony),
      { jid: balcony, does: [chat(romeo)] },
      ...connected(street),
      { jid: balcony, does: [chat(romeo)] },
      { jid: street, does: [close] },
      ...connected(street),
    ],
    clients: [
      { jid: balcony, does: [chat(romeo)] },
      { jid: street, does: [close] },
    ],
  },
  {
    name: 'a client goes unavailable and comes back',
    about:
      'Romeo goes unavailable and becomes available again on one resource, '
      + 'another only connects, and Juliet sends two messages.',
    setsAside: true,
    before: [...present(orchard), ...connected(balcony)],
    clients: [
      { jid: orchard, does: [unavailable, available()] },
      { jid: street, does: [connect] },
      { jid: balcony, does: [chat(romeo), chat(romeo)] },
    ],
  },
  {
    name: 'a transport dies before its user shows himself',
    about:
      'A message waits for Romeo, who connects; '
      + 'his transport dies and he comes again, available, while Juliet sends one more.',
    setsAside: true,
    before: [...connected(balcony), { jid: balcony, does: [chat(romeo)] }, ...connected(orchard)],
    clients: [
      { jid: orchard, does: [cut, connect, available()] },
      { jid: balcony, does: [chat(romeo)] },
    ],
  },
  {
    name: 'two that have not shown themselves, and one that reads',
    about:
      'A message waits for Romeo, who is connected twice; '
      + 'Juliet sends one to the first of his resources, then a headline and a message to both, and that one closes.',
    setsAside: true,
    before: [...connected(balcony), { jid: balcony, does: [chat(romeo)] }, ...connected(orchard, street)],
    clients: [
      { jid: orchard, does: [close] },
      { jid: balcony, does: [chat(orchard), headline(romeo), chat(romeo)] },
    ],
  },
];
