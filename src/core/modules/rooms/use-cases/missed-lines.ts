/** Tells the author of a line that it could not be passed on to a guest who stays in the room. An error would make her
 *  client offer to send again what all others have read, so the room writes her a notice. Spec: DESIGN D30. Not here:
 *  the errors that remove a guest (leave.ts). @module */
import { Element } from 'ltx';
import { hasWords } from '../../../messages/content.ts';
import { NS } from '../../../xml/namespaces.ts';
import { occupantOf } from '../state/nick.ts';
import { addressesOf, occupantAt } from '../state/room.ts';
import type { Occupant, Received, Room, Sent } from '../state/room.ts';

/** Why a line has come back from a link or from the server behind it, by the condition of the error. */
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

/** Takes an error that removes nobody. */
export function reportMissedLine(room: Room, { stanza, from, to }: Received, condition: string): readonly Sent[] {
  const [guest, author, cause] = [occupantAt(room, from), occupantOf(room, to.resource), causes.get(condition)];
  if (guest === undefined || author === undefined || cause === undefined) return [];
  if (room.lines.take(keyOf(author, stanza)) === undefined) return [];
  const notice = new Element('message', { from: room.jid.bare, type: 'groupchat' });
  notice.c('body', { 'xml:lang': 'en' }).t(`A message of yours has not reached ${guest.nick}: ${cause}.`);
  notice.c('no-store', { xmlns: NS.hints });
  return [{ stanza: notice, to: addressesOf([author]) }];
}
