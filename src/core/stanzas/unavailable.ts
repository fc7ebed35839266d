/** The unavailable presence that the server sends in another's name. @module */
import { Element } from 'ltx';
import type { BareJid, FullJid } from '../../../machines/vocabulary.ts';
import { NS } from '../xml/namespaces.ts';

/** On behalf of a resource (RFC 6121 §4.5.2). */
export function unavailableFrom({ jid }: { readonly jid: FullJid }): Element {
  return new Element('presence', { from: jid, type: 'unavailable' });
}

/** On behalf of a room: the occupant itself (110) is removed because of a technical problem (333, XEP-0045 §7.14). */
export function goodbye(room: BareJid, nick: string, to: FullJid): Element {
  const presence = new Element('presence', { from: `${room}/${nick}`, to, type: 'unavailable' });
  const x = presence.c('x', { xmlns: NS.mucUser });
  x.c('item', { affiliation: 'none', role: 'none' });
  x.c('status', { code: '110' });
  x.c('status', { code: '333' });
  return presence;
}
