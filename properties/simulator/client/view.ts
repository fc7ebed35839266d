/** What a client makes of what it reads: its roster and its rooms. Spec: RFC 6121 §2.1.6, §2.6, XEP-0045 §7.
 *  Not here: whom it believes to be available (src/judges/told.ts). @module */
import type { Element } from 'ltx';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { bareOf, presenceOf } from '../../../src/judges/presence.ts';

/** A room as an occupant knows it. */
export interface RoomView {
  /** The client's own nickname, once it is let in. */
  nick: string | undefined;
  isOwner: boolean;
  /** By nickname, the client included. */
  readonly occupants: Set<string>;
}

export const isOfRoom = (jid: string): boolean => /^[^/]*@rooms\./.test(jid);

export class View {
  /** The items by their address, in a form that can be compared. */
  roster: Map<string, string>;
  version: string | undefined;
  /** The server has answered a request for the roster in this session. */
  isInterested = false;
  readonly rooms = new Map<string, RoomView>();

  /** @param before the view of the last session, whose roster is cached (RFC 6121 §2.6.2) */
  constructor(before?: View) {
    this.roster = new Map(before?.roster);
    this.version = before?.version;
  }

  /** An empty result says that the cached version is current. */
  receiveRoster(iq: Element): void {
    if (iq.attrs.type !== 'result') return;
    this.isInterested = true;
    const query = iq.getChild('query');
    if (query === undefined) return;
    this.roster = new Map(query.getChildren('item').map((item) => [item.attrs.jid ?? '', textOf(item)]));
    this.version = query.attrs.ver;
  }

  receivePush(iq: Element): void {
    const query = iq.getChild('query');
    const item = query?.getChild('item');
    if (query === undefined || item === undefined) return;
    const jid = item.attrs.jid ?? '';
    if (item.attrs.subscription === 'remove') this.roster.delete(jid);
    else this.roster.set(jid, textOf(item));
    if (query.attrs.ver !== undefined) this.version = query.attrs.ver;
  }

  /** @returns the room, if this presence says that it is new and waits for its configuration */
  receivePresence(presence: Element): string | undefined {
    const { from, type, codes = [] } = presenceOf(presence);
    if (!isOfRoom(from) || type === 'error') return undefined;
    const jid = bareOf(from);
    const nick = from.slice(jid.length + 1);
    const room = this.rooms.get(jid) ?? { nick: undefined, isOwner: false, occupants: new Set<string>() };
    const isSelf = codes.includes('110');
    this.rooms.set(jid, room);
    if (type === undefined) room.occupants.add(nick);
    else room.occupants.delete(nick);
    if (isSelf && type === undefined) {
      room.nick = nick;
      room.isOwner = presence.getChild('x', NS.mucUser)?.getChild('item')?.attrs['affiliation'] === 'owner';
    } else if (isSelf && !codes.includes('303')) this.rooms.delete(jid);
    return codes.includes('201') ? jid : undefined;
  }
}

/** An item without the order of its attributes and groups. */
function textOf(item: Element): string {
  const { jid, name = '', subscription, ask = '', approved = '' } = item.attrs;
  const groups = item.getChildren('group').map((group) => group.getText());
  return [jid, name, subscription, ask, approved, ...groups.sort()].join(' | ');
}
