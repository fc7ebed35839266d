/** The elements that clients trust as coming from the room, and that the room therefore removes from its occupants'
 *  presence and messages. Spec: XEP-0045 §17.3, XEP-0359 §5, XEP-0421 §4, XEP-0425 §5. @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { parseJid } from '../../../stanzas/jid.ts';
import { childElements, ownChildren, ownText } from '../../../stanzas/stanza.ts';
import { NS } from '../../../xml/namespaces.ts';

const reservedNamespaces: ReadonlySet<string> = new Set([
  NS.muc,
  NS.mucUser,
  NS.mucAdmin,
  NS.mucOwner,
  NS.occupantIds,
  'urn:xmpp:hats:0',
  // The hats of Prosody, which Converse.js shows too.
  'xmpp:prosody.im/protocol/hats:1',
  // A MIX channel states the nick and the real address of an author in this namespace.
  'urn:xmpp:mix:core:1',
  // A room's notices of activity and of mentions.
  'urn:xmpp:rai:0',
  'urn:xmpp:mmn:0',
]);

/** By their namespaces, the stamps that anybody may put on a stanza, and the attribute that says whose they are. */
const stamps: ReadonlyMap<string, string> = new Map([
  [NS.stanzaIds, 'by'],
  ['urn:xmpp:mam:tmp', 'by'],
  [NS.delay, 'from'],
  ['jabber:x:delay', 'from'],
]);

/** Whether a child of a message has a moderation or a tombstone. */
export function isModeration(child: Element): boolean {
  const isClaim = ({ name, attrs: { xmlns } }: Element): boolean =>
    xmlns === NS.moderation || xmlns === NS.moderation0 || (xmlns === NS.retraction && name === 'retracted');
  return isClaim(child) || childElements(child).some(isClaim);
}

/** A room names the real author of a message with the address `ofrom` (XEP-0045 §7.2.13). */
const namesAuthor = (child: Element): boolean =>
  child.attrs.xmlns === 'http://jabber.org/protocol/address'
  && ownChildren(child, 'address').some(({ attrs }) => attrs.type === 'ofrom');

/** A room asks its moderators to give somebody voice with this form (XEP-0045 §8.6). */
const asksForVoice = (child: Element): boolean =>
  child.attrs.xmlns === NS.dataForms
  && ownChildren(child, 'field').some(
    (field) => field.attrs.var === 'FORM_TYPE' && ownText(field, 'value') === NS.mucRequest,
  );

/** Whether only the room may send this child of a stanza. */
export function isOfTheRoom(room: BareJid | undefined, child: Element): boolean {
  const { xmlns = '' } = child.attrs;
  const author = child.attrs[stamps.get(xmlns) ?? ''];
  if (author !== undefined && parseJid(author)?.bare === room) return true;
  return reservedNamespaces.has(xmlns) || isModeration(child) || namesAuthor(child) || asksForVoice(child);
}
