/** Programmes about archives and copies (XEP-0313, XEP-0280). Not here: everything else about messages
 *  (messages.ts). @module */
import { available, carbons, chat, connect, read, typing } from '../programme.ts';
import type { Programme } from '../programme.ts';
import { balcony, connected, orchard, present, romeo, street } from './cast.ts';

/** The smaller ones run with the tests. */
export const archiveProgrammes: readonly Programme[] = [
  {
    name: 'a message while its recipient reads his archive',
    about: 'Romeo connects, wants copies, reads his archive and becomes available, while Juliet sends him a message.',
    hasArchives: true,
    before: connected(balcony),
    clients: [
      { jid: orchard, does: [connect, carbons, read, available()] },
      { jid: balcony, does: [chat(romeo)] },
    ],
  },
  {
    name: 'what is archived, and what is not',
    about:
      'Juliet sends Romeo a message, which is archived, says that she types the next one, '
      + 'which is not, and sends it; another client of his has copies.',
    hasArchives: true,
    before: [...connected(balcony), ...present(orchard), { jid: street, does: [connect, carbons, read] }],
    clients: [
      { jid: balcony, does: [chat(orchard), typing(orchard), chat(orchard)] },
      { jid: street, does: [available(1)] },
    ],
  },
];
