/** Makes a room with the options that the operator has chosen for new ones. Spec: XEP-0045 §10.1.1. Not here: a stored
 *  room, which keeps its own (record.ts). @module */
import type { CoreConfig, RoomDefaults } from '../../../config/config.ts';
import { childIn } from '../../../stanzas/stanza.ts';
import { NS } from '../../../xml/namespaces.ts';
import type { Configuration } from './configuration.ts';
import { Room, type Received, type Surroundings } from './room.ts';

/** @param received the stanza that creates it */
export function newRoom({ stanza, from, to }: Received, surroundings: Surroundings, { rooms }: CoreConfig): Room {
  const room = new Room({ ...to, resource: undefined, full: undefined }, from.bare, surroundings);
  // A backend counts on the history of its conversations, and on choosing their members itself.
  const isConversation = stanza.name === 'iq' && childIn(stanza, 'ensure', NS.roomsBackend) !== undefined;
  if (rooms?.defaults !== undefined && !isConversation)
    room.configuration = withDefaults(room.configuration, rooms.defaults);
  return room;
}

const withDefaults = (usual: Configuration, defaults: RoomDefaults): Configuration => ({
  ...usual,
  // Only a persistent room has an archive.
  isPersistent: defaults.persistent ?? defaults.archived ?? usual.isPersistent,
  isArchived: defaults.archived ?? usual.isArchived,
  isPublic: defaults.public ?? usual.isPublic,
  isMembersOnly: defaults.membersOnly ?? usual.isMembersOnly,
  isModerated: defaults.moderated ?? usual.isModerated,
  whois: defaults.whois ?? usual.whois,
  mayInvite: defaults.allowInvites ?? usual.mayInvite,
  mayChangeSubject: defaults.changeSubject ?? usual.mayChangeSubject,
  privateMessages: defaults.privateMessages ?? usual.privateMessages,
  language: defaults.language ?? usual.language,
  maxUsers: defaults.maxUsers ?? usual.maxUsers,
});
