/** Requests to retract a message, by its author or by a moderator, in the current and the former protocol version.
 *  Spec: XEP-0424, XEP-0425. Not here: where the text is removed (erase.ts), what waits meanwhile (service.ts).
 *  @module */
import { Element } from 'ltx';
import { childIn, ownText } from '../../stanzas/stanza.ts';
import { stampOf } from '../../stanzas/time.ts';
import type { Task } from '../../store/task.ts';
import { NS } from '../../xml/namespaces.ts';
import { answer, refuse } from '../state/answer.ts';
import { isUnarchivedId, messageIdOf, occupantIdElement } from '../state/identifiers.ts';
import { everybody, occupantAt, occupantJid, roleOf } from '../state/room.ts';
import type { Occupant, Received, Room, Sent } from '../state/room.ts';
import { subjectElement } from '../state/subject.ts';
import { erase, stanzaIdFor } from './erase.ts';
import { broadcast, claimsModeration, receiveGroupchat } from './messages.ts';

/** The task for a retraction or a moderation; undefined for any other stanza. */
export function retractionOf(room: Room, received: Received): Task<readonly Sent[]> | undefined {
  const { stanza, from, to } = received;
  if (to.resource !== undefined || room.isLocked) return undefined;
  if (stanza.name === 'iq' && stanza.attrs.type === 'set') {
    const request = requestIn(stanza, 'moderate', NS.moderation, NS.moderation0);
    return request && moderate(room, received, request);
  }
  if (stanza.name !== 'message' || stanza.attrs.type !== 'groupchat') return undefined;
  const request = requestIn(stanza, 'retract', NS.retraction, NS.retraction0);
  const author = request && occupantAt(room, from);
  // A retraction that the room refuses to send to the occupants removes nothing.
  if (!request || author === undefined || roleOf(author) === 'visitor' || claimsModeration(stanza)) return undefined;
  return retract(room, received, author, request);
}

interface Request {
  /** Names the message. */
  readonly id: string;
  readonly reason: string;
}

/** The former versions wrap the request in `<apply-to/>`, which has the id (XEP-0422). */
function requestIn(stanza: Element, name: string, current: string, former: string): Request | undefined {
  const request = childIn(stanza, name, current);
  if (request !== undefined) return { id: request.attrs.id ?? '', reason: ownText(request, 'reason') };
  const wrapper = childIn(stanza, 'apply-to', NS.fastening);
  const wrapped = wrapper && childIn(wrapper, name, former);
  return wrapped && { id: wrapper?.attrs.id ?? '', reason: ownText(wrapped, 'reason') };
}

/** The retraction goes to the occupants even if the room has no such message: they check its author (XEP-0424 §5). */
function* retract(room: Room, received: Received, author: Occupant, { id }: Request): Task<readonly Sent[]> {
  const { stanza, at } = received;
  const { subject } = room;
  stanza.attrs.id ??= messageIdOf(at, (room.identified += 1));
  const tombstone = [new Element('retracted', { xmlns: NS.retraction, id: stanza.attrs.id, stamp: stampOf(at) })];
  yield* erase(room, stanzaIdFor(room, author, id), tombstone, author);
  return [...receiveGroupchat(room, received), ...(room.subject === subject ? [] : [newSubject(room)])];
}

/** All occupants are told, and then the moderator gets the result (XEP-0425 §3). */
function* moderate(room: Room, received: Received, request: Request): Task<readonly Sent[]> {
  const { from, at } = received;
  const moderator = occupantAt(room, from);
  if (moderator === undefined || roleOf(moderator) !== 'moderator') return refuse(received, 'forbidden');
  const { subject } = room;
  const reason = request.reason.slice(0, room.surroundings.limits.fieldCharacters);
  const noticeId = messageIdOf(at, (room.identified += 1));
  const inBothVersions = (name: string, id: string, stamp?: { stamp: string }): readonly [Element, Element] => {
    const by = occupantJid(room, moderator.nick);
    const current = new Element(name, { xmlns: NS.retraction, id, ...stamp });
    current.c('moderated', { xmlns: NS.moderation, by }).cnode(occupantIdElement(moderator.id));
    const former = new Element('moderated', { xmlns: NS.moderation0, by });
    former.c(name, { xmlns: NS.retraction0, ...stamp });
    if (reason !== '') for (const each of [current, former]) each.c('reason').t(reason);
    return [current, former];
  };
  const isErased = yield* erase(room, request.id, inBothVersions('retracted', noticeId, { stamp: stampOf(at) }));
  // An unarchived message may have left the history while occupants still show it.
  if (!isErased && !isUnarchivedId(request.id)) return refuse(received, 'item-not-found');
  const notice = new Element('message', { from: room.jid.bare, type: 'groupchat', id: noticeId });
  const [current, former] = inBothVersions('retract', request.id);
  notice.cnode(current);
  notice.c('apply-to', { xmlns: NS.fastening, id: request.id }).cnode(former);
  const subjects = room.subject === subject ? [] : [newSubject(room)];
  return [broadcast(room, notice, moderator.user, at), ...subjects, ...answer(received, null)];
}

const newSubject = (room: Room): Sent => ({ stanza: subjectElement(room), to: everybody(room) });
