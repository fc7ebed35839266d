/** Tells the author of a groupchat message (a line) that it has not reached a guest who stays in the room. The room
 *  sends her a notice, since an error would make her client offer to resend what all others have read. Spec:
 *  DESIGN D30. Not here: the errors that remove a guest (leave.ts). @module */
import { Element } from 'ltx';
import { hasWords } from '../../../messages/content.ts';
import { NS } from '../../../xml/namespaces.ts';
import { occupantOf } from '../state/nick.ts';
import { addressesOf, occupantAt } from '../state/room.ts';
import type { Occupant, Received, Room, Sent } from '../state/room.ts';

/** By error condition, the words that say why a link, or the server behind it, has bounced a line. */
const causes: ReadonlyMap<string, string> = new Map([
  ['policy-violation', "it is beyond the limits of that occupant's server"],
  ['resource-constraint', "too much waits for that occupant's server"],
  ['jid-malformed', "that occupant's server can't read your nick"],
  ['bad-request', "that occupant's server can't read it, or your nick"],
]);

const keyOf = ({ nick }: Occupant, line: Element): string => `${nick}\n${line.attrs.id}`;

/** Remembers a line, so that its author gets one notice at most, and none about what she hasn't said. */
export function noteLine(room: Room, author: Occupant, line: Element): void {
  if (hasWords(line)) room.lines.set(keyOf(author, line), true);
}

/** Handles a bounce that doesn't remove its guest from the room, and notifies the author of the line. */
export function reportMissedLine(room: Room, { stanza, from, to }: Received, condition: string): readonly Sent[] {
  const [guest, author, cause] = [occupantAt(room, from), occupantOf(room, to.resource), causes.get(condition)];
  if (guest === undefined || author === undefined || cause === undefined) return [];
  if (room.lines.take(keyOf(author, stanza)) === undefined) return [];
  const notice = new Element('message', { from: room.jid.bare, type: 'groupchat' });
  notice.c('body', { 'xml:lang': 'en' }).t(`A message of yours has not reached ${guest.nick}: ${cause}.`);
  notice.c('no-store', { xmlns: NS.hints });
  return [{ stanza: notice, to: addressesOf([author]) }];
}
