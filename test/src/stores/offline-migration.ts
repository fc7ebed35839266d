/** Stored messages from before they had a room. @module */
import { juliet, verona } from './fixtures.ts';

const invitation = `<message to="${juliet}" from="${verona}"><x><invite from="capulet.example"/></x></message>`;

/** SQL for both databases: an archived and an unarchived invitation of the server, and a message that is not exempt. */
export const earlierMessages = `
  INSERT INTO account (jid, roster_version, offline_sequence, offline_waiting) VALUES ('${juliet}', 0, 3, 3);
  INSERT INTO owner (jid) VALUES ('${juliet}');
  INSERT INTO peer (jid) VALUES ('${verona}');
  INSERT INTO archive (id, owner, peer, xml) VALUES (7, 1, 1, '${invitation}');
  INSERT INTO offline (account, sequence, at, xml, archived)
  VALUES (1, 1, 0, '', 7), (1, 2, 0, '${invitation}', NULL), (1, 3, 0, '${invitation}', NULL);
  INSERT INTO offline_exempt VALUES (1, 1, 1), (1, 2, 2)`;

export const invitationSearch = { op: 'offline.find', room: verona, part: '<invite' } as const;

export const invitationKeys = [1, 2].map((sequence) => ({ account: juliet, sequence }));
