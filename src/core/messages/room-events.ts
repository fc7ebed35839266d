/** A subscriber's session that is in the room reads the room's message in place of its event. That is a copy like any
 *  other, so its receipt settles the event, and its loss has the event decided anew. Spec: XEP-0045 §7.4, DESIGN D11.
 *  Not here: how an event enters the inbox (../rooms/subscriptions/delivery.ts). @module */
import type { Element } from 'ltx';
import type { ChoiceHost, InboxHost } from '../kernel/delivery-hosts.ts';
import { admits } from '../privacy/filter.ts';
import { parseJid } from '../stanzas/jid.ts';
import { kinds } from '../stanzas/kind.ts';
import { parcelAs } from '../state/parcel.ts';
import type { Entry, Resource } from '../state/resources.ts';

/** What a session gets in place of an event; undefined unless it has been in the room since the message was sent. */
export function occupantCopyOf(host: ChoiceHost, { event }: Pick<Entry, 'event'>, session: Resource) {
  if (event?.occupants?.sessions.includes(session) !== true) return undefined;
  const room = parseJid(event.room);
  return room && host.isInRoom(session, room) ? parcelAs(kinds.message, event.occupants.write(session.jid)) : undefined;
}

/** The copies for the sessions in the room that are not chosen, since they have opted out. */
export function occupantCopiesOf(host: ChoiceHost, entry: Entry, event: Element, chosen: readonly Resource[]) {
  return (entry.event?.occupants?.sessions ?? []).flatMap((session) => {
    const isOpen = entry.account.resources.get(session.resourcepart) === session && !session.isDraining;
    const copy =
      isOpen && !chosen.includes(session) && admits(host, session, event) && occupantCopyOf(host, entry, session);
    return copy ? { ...copy, session } : [];
  });
}

/** An event goes to the store, since all sessions have opted out. Those in the room read the message all the same, and
 *  are spared the event when they opt in. */
export function sendToOccupants(host: InboxHost, entry: Entry, event: Element): void {
  for (const copy of occupantCopiesOf(host, entry, event, [])) {
    host.inboxes.put(copy.session, { ...copy, kind: kinds.carbon });
    copy.session.cursor.noteEvent(event.attrs.from ?? '', event.attrs.id, host.config.offlineLimit);
  }
}
