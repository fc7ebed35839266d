/** What a client sends to do something. @module */
import { LISTS, occupantOf } from '../arbitrary/history.ts';
import type { Deed } from '../arbitrary/history.ts';

/** The stanzas of a deed, in order; none for one that is done without.
 *  @param id of a message: its place among all of them
 *  @param name of whoever does it, which is its nick in rooms */
export function stanzaOf(deed: Deed, id: number | string, name = 'nobody'): readonly string[] {
  switch (deed.do) {
    case 'message': return [`<message to="${deed.to}" type="${deed.type}" id="${id}">${deed.isTyping === true ? '<composing xmlns="http://jabber.org/protocol/chatstates"/>' : '<body>x</body>'}</message>`];
    case 'available': return [`<presence><priority>${deed.priority}</priority></presence>`];
    case 'unavailable': return ['<presence type="unavailable"/>'];
    case 'directed': return [`<presence to="${deed.to}"${deed.isAvailable ? '' : ' type="unavailable"'}/>`];
    case 'subscription': return [`<presence to="${deed.to}" type="${deed.type}"/>`];
    case 'remove': return [`<iq id="x" type="set"><query xmlns="jabber:iq:roster"><item jid="${deed.to}" subscription="remove"/></query></iq>`];
    case 'block':
    case 'unblock': return [`<iq id="${deed.do}" type="set"><${deed.do} xmlns="urn:xmpp:blocking"><item jid="${deed.jid}"/></${deed.do}></iq>`];
    case 'list': return activation(deed.list);
    case 'invisible': return [`<iq id="invisible" type="set"><invisible xmlns="urn:xmpp:invisible:1" probe="${deed.probe}"/></iq>`];
    case 'visible': return ['<iq id="visible" type="set"><visible xmlns="urn:xmpp:invisible:1"/></iq>'];
    case 'carbons': return ['<iq id="carbons" type="set"><enable xmlns="urn:xmpp:carbons:2"/></iq>'];
    case 'enter': return [`<presence to="${occupantOf(name, deed.room)}"><x xmlns="http://jabber.org/protocol/muc"/></presence>`];
    case 'leave': return [`<presence to="${occupantOf(name, deed.room)}" type="unavailable"/>`];
    case 'probe': return [`<presence to="${deed.to}" type="probe"/>`];
    case 'reject': return [`<presence to="${deed.to}" type="error"><error type="cancel"><gone xmlns="urn:ietf:params:xml:ns:xmpp-stanzas"/></error></presence>`];
    case 'last': return [`<iq id="last" to="${deed.to}" type="get"><query xmlns="jabber:iq:last"/></iq>`];
    case 'roster': return ['<iq id="r" type="get"><query xmlns="jabber:iq:roster"/></iq>'];
    default: return [];
  }
}

/** Messages of a page: so few that an archive has several. */
const PAGE = 4;

/** Asks for a page of an archive.
 *  @param name of the reading, the same for all its pages
 *  @param after the last of the page before */
export const readXml = (name: string, after?: string): string =>
  `<iq id="${name}" type="set"><query xmlns="urn:xmpp:mam:2" queryid="${name}"><set xmlns="http://jabber.org/protocol/rsm"><max>${PAGE}</max>${after === undefined ? '' : `<after>${after}</after>`}</set></query></iq>`;

function activation(list: number): readonly string[] {
  const items = LISTS[list];
  const query = (what: string): string => `<iq id="list" type="set"><query xmlns="jabber:iq:privacy">${what}</query></iq>`;
  return items === undefined ? [query('<active/>')] : [query(`<list name="${list}">${items}</list>`), query(`<active name="${list}"/>`)];
}
