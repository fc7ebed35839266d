/** A subscriber's session that is in the room reads the room's message in place of its event. That is a copy like any
 *  other, so its receipt settles the event, and its loss has the event decided anew. Spec: XEP-0045 §7.4, DESIGN D11.
 *  Not here: how an event enters the inbox (../rooms/subscriptions/delivery.ts). @module */
import type { ChoiceHost } from '../kernel/delivery-hosts.ts';
import { parseJid } from '../stanzas/jid.ts';
import { kinds } from '../stanzas/kind.ts';
import { parcelAs } from '../state/parcel.ts';
import type { Resource } from '../state/resources.ts';
import type { MessageEntry } from './log/entry.ts';

/** What a session gets in place of an event; undefined unless it has been in the room since the message was sent. */
export function occupantCopyOf(host: ChoiceHost, { event }: MessageEntry, session: Resource) {
  if (event?.occupants?.sessions.includes(session) !== true) return undefined;
  const room = parseJid(event.room);
  return room && host.isInRoom(session, room) ? parcelAs(kinds.message, event.occupants.write(session.jid)) : undefined;
}
