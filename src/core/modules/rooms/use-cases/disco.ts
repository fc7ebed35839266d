/** What a room says of itself. Spec: XEP-0045 §6.4, §6.5, §7.12, §18.1.1, XEP-0128. Not here: what the service says
 *  (service-disco.ts). @module */
import { Element } from 'ltx';
import { NS } from '../../../xml/namespaces.ts';
import { offersOffline } from '../state/absence.ts';
import { maySee } from '../state/filtered.ts';
import { answer, answerList, refuse } from '../state/answer.ts';
import { sizesOf } from '../state/configuration.ts';
import { isArchiving } from './archive.ts';
import { hashIn } from './card.ts';
import { readableNameOf } from '../../../stanzas/escape.ts';
import { formElement } from '../../../stanzas/forms.ts';
import type { FormField } from '../../../stanzas/forms.ts';
import { infoElement } from '../../../stanzas/info.ts';
import { withAffiliation } from '../state/members.ts';
import { occupantAt, occupantJid } from '../state/room.ts';
import type { Received, Room, Sent } from '../state/room.ts';
import { closureOf } from '../subscriptions/requests.ts';

/** What every room can do; the service says the same of itself. */
export const features: readonly string[] = [
  NS.discoInfo, NS.discoItems, NS.muc, `${NS.muc}#stable_id`, `${NS.muc}#self-ping-optimization`, NS.mucRequest, NS.occupantIds, NS.stanzaIds, NS.ping, NS.register, NS.vcardTemp,
];

/** Retraction and moderation need no archive. */
const retractionFeatures: readonly string[] = [NS.retraction, NS.moderation, NS.moderation0];

/** What a room can do that is archived. */
const archiveFeatures: readonly string[] = [NS.archive, `${NS.archive}#extended`, `${NS.retraction}#tombstone`];

/** A member can register for messages while it is not in the room (registration.ts). */
const offlineFeature = 'http://tigase.org/protocol/muc#offline';

/** Who asks a room for this node asks for the nick that is reserved for it (XEP-0045 §7.12). */
export const reservedNickNode = 'x-roomuser-item';

/** disco#info of a room. */
export function receiveInfo(room: Room, received: Received, { attrs: { node } }: Element): readonly Sent[] {
  if (node === reservedNickNode) return answer(received, reservedNick(room, received));
  if (node === `${NS.muc}#traffic`) return refuse(received, 'service-unavailable'); // §18.1.1: nothing is discarded
  if (node !== undefined) return refuse(received, 'item-not-found');
  const { name, isPublic, isMembersOnly, isModerated, whois, isPasswordProtected, isPersistent } = room.configuration;
  const kinds = [
    isPublic ? 'muc_public' : 'muc_hidden', isMembersOnly ? 'muc_membersonly' : 'muc_open', isModerated ? 'muc_moderated' : 'muc_unmoderated',
    whois === 'anyone' ? 'muc_nonanonymous' : 'muc_semianonymous', isPasswordProtected ? 'muc_passwordprotected' : 'muc_unsecured', isPersistent ? 'muc_persistent' : 'muc_temporary',
  ];
  const seesProfile = maySee(room, received, 'profile');
  const shownName = seesProfile && name ? name : readableNameOf(room.jid.bare);
  const identity = { category: 'conference', type: 'text', name: shownName };
  const archive = isArchiving(room) ? archiveFeatures : [];
  const offline = offersOffline(room, received.from.bare) ? [offlineFeature] : [];
  const optional = [...archive, ...offline, ...(closureOf(room) === undefined ? [NS.mucSub] : [])];
  const query = infoElement([identity], [...features, ...kinds, ...retractionFeatures, ...optional]);
  if (seesProfile) query.cnode(formElement('result', NS.mucRoomInfo, roomInfo(room, received)));
  return answer(received, query);
}

/** XEP-0045 §16.5.4. Members can't read the configuration, so clients look here for what they may do (§6.4). */
function roomInfo(room: Room, received: Received): readonly FormField[] {
  const { name, description, language, mayChangeSubject, pubsub } = room.configuration;
  const { maxHistory } = sizesOf(room.configuration, room.surroundings.limits);
  const { isMembersOnly, mayInvite, privateMessages, whois } = room.configuration;
  const text = (name: string, value: string): readonly FormField[] => (value === '' ? [] : [{ var: name, type: 'text-single', values: [value] }]);
  const flag = (name: string, is: boolean): FormField => ({ var: name, type: 'boolean', values: [is ? '1' : '0'] });
  const owners = whois === 'anyone' && maySee(room, received, 'content') ? withAffiliation(room, 'owner') : [];
  return [
    ...text('muc#roominfo_description', description), ...text('muc#roominfo_lang', language), ...text('muc#roomconfig_pubsub', pubsub),
    ...text('muc#roominfo_subject', maySee(room, received, 'content') ? room.subject?.texts[0]?.subject ?? '' : ''),
    ...text('muc#roominfo_avatarhash', hashIn(room)), // XEP-0486 §5
    ...text('muc#roominfo_occupants', String(room.occupants.size)), ...text('muc#maxhistoryfetch', String(maxHistory)),
    { var: 'muc#roominfo_contactjid', type: 'jid-multi', values: owners.map(([user]) => user) },
    flag('muc#roominfo_subjectmod', mayChangeSubject),
    // The identity always has a name; an empty field tells clients that the room has none of its own.
    { var: 'muc#roomconfig_roomname', type: 'text-single', values: name === '' ? [] : [name] },
    flag('muc#roomconfig_changesubject', mayChangeSubject),
    flag('muc#roomconfig_allowinvites', mayInvite || !isMembersOnly),
    { var: 'muc#roomconfig_allowpm', type: 'list-single', values: [privateMessages] },
    flag('muc#roomconfig_enablearchiving', isArchiving(room)),
  ];
}

/** Who is in a room is for those to know who are in it (XEP-0045 §6.5). */
export function receiveItems(room: Room, received: Received, request: Element): readonly Sent[] {
  if (request.attrs.node !== undefined) return refuse(received, 'item-not-found');
  const query = new Element('query', { xmlns: NS.discoItems });
  if (occupantAt(room, received.from) !== undefined) {
    for (const { nick, isShown } of room.occupants.values()) if (isShown) query.c('item', { jid: occupantJid(room, nick) });
  }
  return answerList(received, request, query, 'jid');
}

/** XEP-0045 §7.12. */
function reservedNick(room: Room, { from }: Received): Element {
  const nick = room.affiliations.get(from.bare)?.nick;
  return infoElement(nick === undefined ? [] : [{ category: 'conference', type: 'text', name: nick }], [], reservedNickNode);
}
