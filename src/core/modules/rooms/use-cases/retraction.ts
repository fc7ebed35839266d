/** Requests to retract a message, by its author, a moderator or backend code, in the current and the former protocol
 *  version. Spec: XEP-0424, XEP-0425. Not here: where the text is removed (erase.ts), what waits meanwhile
 *  (service.ts). @module */
import { Element } from 'ltx';
import type { Kernel } from '../../../kernel/kernel.ts';
import { childElements, childIn, ownChildren, ownText } from '../../../stanzas/stanza.ts';
import { stampOf } from '../../../stanzas/time.ts';
import type { Task } from '../../../store/task.ts';
import { NS } from '../../../xml/namespaces.ts';
import { answer, refuse } from '../state/answer.ts';
import { isUnarchivedId, messageIdOf, occupantIdElement, occupantIdOf } from '../state/identifiers.ts';
import { everybody, occupantJid, roleOf } from '../state/room.ts';
import type { Occupant, Received, Room, Sent } from '../state/room.ts';
import { subjectElement } from '../state/subject.ts';
import { isFromServer, receiveBackend } from './backend.ts';
import { erase, type ErasureRequest } from './erase.ts';
import { broadcast, claimsModeration, receiveGroupchat } from './messages.ts';
import { speakerAt } from '../state/subscribers.ts';

/** The task for a retraction or a moderation; undefined for any other stanza. */
export function retractionOf(kernel: Kernel, room: Room, received: Received): Task<readonly Sent[]> | undefined {
  const { stanza, from, to } = received;
  if (to.resource !== undefined || room.isLocked) return undefined;
  if (stanza.name === 'iq' && stanza.attrs.type === 'set') {
    const [payload] = childElements(stanza);
    if (payload?.attrs.xmlns === NS.roomsBackend) return retractionForBackend(kernel, room, received, payload);
    const request = requestIn(stanza, 'moderate', NS.moderation, NS.moderation0);
    return request && moderateForOccupant(kernel, room, received, request);
  }
  if (stanza.name !== 'message' || stanza.attrs.type !== 'groupchat') return undefined;
  const request = requestIn(stanza, 'retract', NS.retraction, NS.retraction0);
  const author = request && speakerAt(room, from);
  // A retraction that the room refuses to send to the occupants removes nothing.
  if (!request || author === undefined || roleOf(author) === 'visitor' || claimsModeration(stanza)) return undefined;
  return retract(kernel, room, received, author, request);
}

interface Request extends Pick<ErasureRequest, 'id' | 'versions'> {
  readonly reason: string;
}

/** Backend code retracts with a post in the author's name, and erases as a moderator. It has checked the author. */
function retractionForBackend(
  kernel: Kernel,
  room: Room,
  received: Received,
  payload: Element,
): Task<readonly Sent[]> | undefined {
  if (!isFromServer(room.surroundings, received)) return undefined;
  if (payload.name === 'erase') {
    const versions = ownChildren(payload, 'version').map(({ attrs }) => attrs.id ?? '');
    const { bare: user } = received.from;
    const moderator = { user, by: room.jid.bare, id: occupantIdOf(room.key, user) };
    return moderate(kernel, room, received, { id: payload.attrs.id ?? '', reason: '', versions }, moderator);
  }
  const [message] = payload.name === 'post' && 'author' in payload.attrs ? ownChildren(payload, 'message') : [];
  const request = message && requestIn(message, 'retract', NS.retraction, NS.retraction0);
  const send = (): readonly Sent[] => receiveBackend(room, received, payload);
  return (
    request && retractAndSend(kernel, room, { id: request.id, marks: [retractedMark(message, received.at)] }, send)
  );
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
function* retract(
  kernel: Kernel,
  room: Room,
  received: Received,
  author: Occupant,
  { id }: Request,
): Task<readonly Sent[]> {
  const { stanza, at } = received;
  stanza.attrs.id ??= messageIdOf(at, (room.identified += 1));
  const send = (): readonly Sent[] => receiveGroupchat(room, received);
  return yield* retractAndSend(kernel, room, { id, marks: [retractedMark(stanza, at)], author }, send);
}

const retractedMark = ({ attrs: { id } }: Element, at: number): Element =>
  new Element('retracted', { xmlns: NS.retraction, id, stamp: stampOf(at) });

function* retractAndSend(
  kernel: Kernel,
  room: Room,
  request: ErasureRequest,
  send: () => readonly Sent[],
): Task<readonly Sent[]> {
  const { subject } = room;
  yield* erase(kernel, room, request);
  return [...send(), ...(room.subject === subject ? [] : [newSubject(room)])];
}

/** `by` is the address under which the occupants see the moderator. */
type Moderator = Pick<Occupant, 'user' | 'id'> & { readonly by: string };

function* moderateForOccupant(kernel: Kernel, room: Room, received: Received, request: Request): Task<readonly Sent[]> {
  const occupant = speakerAt(room, received.from);
  if (occupant === undefined || roleOf(occupant) !== 'moderator') return refuse(received, 'forbidden');
  const { user, id, nick } = occupant;
  return yield* moderate(kernel, room, received, request, { user, id, by: occupantJid(room, nick) });
}

/** All occupants are told, and then the moderator gets the result (XEP-0425 §3). */
function* moderate(
  kernel: Kernel,
  room: Room,
  received: Received,
  request: Request,
  moderator: Moderator,
): Task<readonly Sent[]> {
  const { at } = received;
  const { by } = moderator;
  const { subject } = room;
  const reason = request.reason.slice(0, room.surroundings.limits.fieldCharacters);
  const noticeId = messageIdOf(at, (room.identified += 1));
  const inBothVersions = (name: string, id: string, stamp?: { stamp: string }): readonly [Element, Element] => {
    const current = new Element(name, { xmlns: NS.retraction, id, ...stamp });
    current.c('moderated', { xmlns: NS.moderation, by }).cnode(occupantIdElement(moderator.id));
    const former = new Element('moderated', { xmlns: NS.moderation0, by });
    former.c(name, { xmlns: NS.retraction0, ...stamp });
    if (reason !== '') for (const each of [current, former]) each.c('reason').t(reason);
    return [current, former];
  };
  const marks = inBothVersions('retracted', noticeId, { stamp: stampOf(at) });
  const isErased = yield* erase(kernel, room, { ...request, marks });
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
