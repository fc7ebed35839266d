/** What a room shows to a user whom a filter would not let enter. Spec: XEP-0313 §6.1.2, XEP-0045 §6.4. Not here: how
 *  the filters are asked (../../routing/room-entry.ts), the room's own rules (access.ts). @module */
import { filterRefusalOf } from '../../../kernel/filter-refusal.ts';
import { StanzaError } from '../../../stanzas/error.ts';
import { may, standingOf } from './access.ts';
import { affiliationOf, type Received, type Room } from './room.ts';

/** The error with which the filters keep the sender of a request out. An occupant or a subscriber has passed them
 *  already, perhaps with a nick or a ticket that this request lacks. */
export function filterErrorOf(room: Room, { stanza, from }: Received): StanzaError | undefined {
  const refusal = filterRefusalOf(stanza);
  if (refusal === undefined || standingOf(room, from.bare).role !== 'none') return undefined;
  return new StanzaError(refusal.condition, refusal.text, refusal.specific, refusal.type);
}

/** Whether the sender of a request may see a part of a room. Clients ask before they enter, so one whom the filters
 *  keep out gets an answer, with as little as a password would leave her. */
export function maySee(room: Room, received: Received, right: 'profile' | 'content'): boolean {
  const { bare } = received.from;
  if (!may(room, bare, right)) return false;
  if (filterErrorOf(room, received) === undefined) return true;
  return right === 'profile' && (room.configuration.isPublic || affiliationOf(room, bare) !== 'none');
}
