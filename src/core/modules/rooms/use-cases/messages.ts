/** What is said to all: messages of type `groupchat`. Spec: XEP-0045 §7.4, §8.1, XEP-0359 §3, XEP-0421 §3.
 *  Not here: who may change the subject (subject.ts), private messages (private.ts). @module */
import { Element } from 'ltx';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { isWorthwhile } from '../../../../../machines/stanzas/news.ts';
import { childElements } from '../../../stanzas/stanza.ts';
import { refuse, rules } from '../state/answer.ts';
import { isArchiving, isForArchive, isReplayed } from './archive.ts';
import { noteLine } from './missed-lines.ts';
import { saidOf } from '../state/history.ts';
import { messageIdOf, occupantIdElement, stanzaIdElement } from '../state/identifiers.ts';
import { hasWords, isPassing } from '../../../messages/content.ts';
import { noteExit, offlineRecipients } from '../state/absence.ts';
import { noteChange } from '../state/lifecycle.ts';
import { isModeration, isOfTheRoom } from '../state/reserved.ts';
import { everybody, occupantJid, roleOf } from '../state/room.ts';
import type { Occupant, Received, Room, Sent } from '../state/room.ts';
import { changeSubject, isSubjectChange } from '../state/subject.ts';
import { speakerAt } from '../state/subscribers.ts';

/** A message for everybody. */
export function receiveGroupchat(room: Room, received: Received): readonly Sent[] {
  const { stanza, from, to, at } = received;
  if (to.resource !== undefined) return refuse(received, 'bad-request', rules.toOccupant);
  const occupant = speakerAt(room, from);
  if (occupant === undefined) return refuse(received, 'not-acceptable', rules.notOccupant);
  if (claimsModeration(stanza)) return refuse(received, 'forbidden', rules.moderation);
  const isSubject = isSubjectChange(stanza);
  if (isSubject) {
    const fault = changeSubject(room, occupant, stanza, at);
    if (fault !== undefined) return refuse(received, fault, rules.subject);
    noteChange(room);
  } else if (roleOf(occupant) === 'visitor') return refuse(received, 'forbidden', rules.noVoice);
  // A session can outlast its user's leave, and whoever writes has come back.
  if (room.affiliations.get(occupant.user)?.exit === 'left' && hasWords(stanza)) noteExit(room, occupant.user, undefined);
  const message = reflected(room, occupant, stanza, messageIdOf(at, room.identified += 1));
  noteLine(room, occupant, message);
  return [broadcast(room, message, occupant.user, at)];
}

/** Whether a message has a moderation or a tombstone, which only the room may send (XEP-0425 §5). */
export const claimsModeration = (message: Element): boolean => childElements(message).some(isModeration);

/** Sends a message to all occupants and subscribers: through the archive, or with an id of the room's own. */
export function broadcast(room: Room, message: Element, author: BareJid, at: number): Sent {
  const absent = room.registered.size > 0 && isWorthwhile(message) ? offlineRecipients(room) : [];
  const to = absent.length === 0 ? everybody(room) : [...everybody(room), ...absent];
  const sent = { stanza: message, to, author, ...(room.subscribers.size > 0 && { publisher: room }) };
  if (isArchiving(room) && isForArchive(message)) return { ...sent, archive: author };
  // Clients catch up from the last id that they have seen, and only an archived one names an exact place.
  if (isArchiving(room) && isPassing(message)) return sent;
  const id = identify(room, message, at);
  if (room.subject !== undefined && isSubjectChange(message)) room.subject = { ...room.subject, stanzaId: id };
  return sent;
}

/** Gives a message its identifier, and keeps it for who comes later if there is something to read in it.
 *  @param archived its identifier in the archive, where it has one */
export function identify(room: Room, message: Element, at: number, archived?: string): string {
  const id = archived ?? room.surroundings.secrets.stanzaId(room.key, at, room.identified);
  message.cnode(stanzaIdElement(room.jid.bare, id));
  if (isReplayed(room, message)) room.history.add(saidOf(message, { by: room.jid.bare, at, id }));
  return id;
}

/** A message of an occupant as the room sends it: in the occupant's name, without what only the room may say. It keeps
 *  its `id`, or gets one (XEP-0045 §7.4). */
export function reflected(room: Room, occupant: Occupant, stanza: Element, id: string): Element {
  const { type, 'xml:lang': lang } = stanza.attrs;
  const message = new Element('message', {
    from: occupantJid(room, occupant.nick), id: stanza.attrs.id ?? id, ...(type === undefined ? {} : { type }), ...(lang === undefined ? {} : { 'xml:lang': lang }),
  });
  message.children = childElements(stanza).filter((child) => !isOfTheRoom(room.jid.bare, child));
  message.children.push(occupantIdElement(occupant.id));
  return message;
}
