/** The picture of a room, in a vCard that its owners give it. Spec: XEP-0486, XEP-0054. Not here: pictures of users
 *  (features/pep/avatars.ts). @module */
import { Element, parse } from 'ltx';
import { beyond } from '../../../stanzas/error.ts';
import { childElements } from '../../../stanzas/stanza.ts';
import { detached } from '../../../xml/detached.ts';
import { NS } from '../../../xml/namespaces.ts';
import { serialize } from '../../../xml/writer.ts';
import { photoIn } from '../../../stanzas/photo.ts';
import { answer, refuse } from '../state/answer.ts';
import { maySee } from '../state/filtered.ts';
import { noteChange } from '../state/lifecycle.ts';
import { affiliationOf, everybody } from '../state/room.ts';
import type { Received, Room, Sent } from '../state/room.ts';

/** Characters of a room's vCard; it is written with everything else that is kept of the room. */
const MOST_CHARACTERS = 131_072;

/** Reads or sets the room's vCard (XEP-0486 §3, §4). Who may not see the room's profile gets `item-not-found`. */
export function receiveCard(room: Room, received: Received, payload: Element): readonly Sent[] {
  const { from, stanza } = received;
  if (stanza.attrs.type === 'get') {
    const isHidden = !maySee(room, received, 'profile');
    return isHidden
      ? refuse(received, 'item-not-found')
      : answer(received, room.card === undefined ? new Element('vCard', { xmlns: NS.vcardTemp }) : parse(room.card));
  }
  if (affiliationOf(room, from.bare) !== 'owner') return refuse(received, 'forbidden');
  const xml = serialize(payload);
  if (xml.length > MOST_CHARACTERS)
    return refuse(received, beyond(MOST_CHARACTERS, 'characters of a vCard, its picture included'));
  const before = hashIn(room);
  room.card = childElements(payload).length === 0 ? undefined : detached(xml);
  noteChange(room);
  const message = new Element('message', { from: room.jid.bare, type: 'groupchat' });
  message.c('x', { xmlns: NS.mucUser }).c('status', { code: '104' });
  return [...answer(received, null), ...(hashIn(room) === before ? [] : [{ stanza: message, to: everybody(room) }])];
}

/** The hash of the picture, as clients compare it (XEP-0153 §4.1); empty where there is none. */
export function hashIn({ card }: Room): string {
  return (card === undefined ? undefined : photoIn(parse(card)))?.hash ?? '';
}
