/** Who has to do with a room, copied for whoever watches. Nothing is recorded for this, so it costs nothing until
 *  somebody asks. Spec: XEP-0045 §5. Not here: who is sent a message (use-cases/messages.ts). @module */
import type { Audience } from '../../kernel/broadcast.ts';
import { offlineRecipients } from './state/absence.ts';
import type { Room } from './state/room.ts';
import { isArchiving } from './use-cases/archive.ts';

export function audienceOf(room: Room): Audience {
  const [sessions, subscribers] = [new Map<string, string>(), new Map<string, readonly string[]>()];
  for (const [address, { nick }] of room.sessions) sessions.set(address, nick);
  for (const [user, { subscription }] of room.subscribers) subscribers.set(user, subscription.nodes);
  return {
    isMembersOnly: room.configuration.isMembersOnly,
    isArchiving: isArchiving(room),
    sessions,
    subscribers,
    forwarded: offlineRecipients(room).map(({ bare }) => bare),
    affiliations: new Map(room.affiliations),
  };
}
