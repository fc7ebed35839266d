/** The archive of a room: entries, queries and retractions. Spec: XEP-0313 §6.1.2, XEP-0424 §4, XEP-0425. Not here:
 *  when a message goes out (archiving.ts), how a question is read (archive/query.ts). @module */
import { Element, parse } from 'ltx';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import type { ArchivedMessage, ArchiveEntry } from '../../store/archive-operations.ts';
import { finOf, metadataOf, queryForm, parseQuery, writePage } from '../../archive/query.ts';
import { hasWords, isLasting } from '../../messages/content.ts';
import { StanzaError } from '../../stanzas/error.ts';
import { childElements, childIn, ownChildren, ownText } from '../../stanzas/stanza.ts';
import { stampOf } from '../../stanzas/time.ts';
import { StoreFailure, ask } from '../../store/task.ts';
import type { Task } from '../../store/task.ts';
import { NS } from '../../xml/namespaces.ts';
import { serialize } from '../../xml/writer.ts';
import { mayRead } from '../state/access.ts';
import { answer, refuse } from '../state/answer.ts';
import { messageIdOf, occupantIdElement } from '../state/identifiers.ts';
import { affiliationOf, everybody, occupantAt, occupantJid, roleOf } from '../state/room.ts';
import type { Received, Room, Sent } from '../state/room.ts';

/** Whether what is said in a room is archived. */
export const isArchiving = ({
  surroundings: { hasArchive = false },
  configuration: { isPersistent, isArchived },
}: Pick<Room, 'surroundings' | 'configuration'>): boolean => hasArchive && isPersistent && isArchived;

/** Whether a message is archived: content that people write, and subjects. */
export const isForArchive = (message: Element): boolean =>
  isLasting(message) || ownChildren(message, 'subject').length > 0;

/** The archive entry of a message that the room sends. */
export const entryOf = (room: Room, { stanza, archive = room.jid.bare }: Sent, at: number): ArchiveEntry => ({
  owner: room.jid.bare,
  peer: stanza.attrs.from ?? room.jid.bare,
  at,
  xml: serialize(stanza),
  sender: archive,
});

/** The task for a request that needs the archive: a query, or a moderator's retraction. Undefined for any other
 *  stanza. */
export function answerLater(room: Room, received: Received): Task<readonly Sent[]> | undefined {
  const { stanza, to } = received;
  if (stanza.name !== 'iq' || to.resource !== undefined || !isArchiving(room)) return undefined;
  const [payload] = childElements(stanza);
  const handler =
    payload === undefined ? undefined : handlers[`${stanza.attrs.type} ${payload.attrs.xmlns} ${payload.name}`];
  return payload && handler?.(room, received, payload);
}

type Handler = (room: Room, received: Received, payload: Element) => Task<readonly Sent[]>;

const handlers: Readonly<Record<string, Handler>> = {
  [`get ${NS.archive} query`]: reading(queryForm),
  [`set ${NS.archive} query`]: query,
  [`get ${NS.archive} metadata`]: reading(({ jid: { bare }, archiveIds }) => metadataOf(bare, archiveIds)),
  [`set ${NS.moderation} moderate`]: moderate,
  // The form of moderation before version 0.3 of XEP-0425 (XEP-0422).
  ['set urn:xmpp:fasten:0 apply-to']: function* (room, received, payload) {
    const moderation = childIn(payload, 'moderate', 'urn:xmpp:message-moderate:0');
    if (moderation === undefined) return refuse(received, 'service-unavailable');
    moderation.attrs.id = payload.attrs.id ?? '';
    return yield* moderate(room, received, moderation);
  },
};

function reading(read: (room: Room) => Element | Task<Element>): Handler {
  return function* (room, received) {
    if (!mayRead(room, received.from.bare)) return refuse(received, 'forbidden');
    const payload = read(room);
    return answer(received, payload instanceof Element ? payload : yield* payload);
  };
}

function* query(room: Room, received: Received, payload: Element): Task<readonly Sent[]> {
  const {
    jid: { bare },
    archiveIds: ids,
  } = room;
  if (!mayRead(room, received.from.bare)) return refuse(received, 'forbidden');
  const parsed = parseQuery(payload, bare, ids, room.surroundings.pageLength);
  if (parsed instanceof StanzaError) return refuse(received, parsed);
  const read = yield* ask({ op: 'archive.read', ...parsed.query });
  const whole = yield* ask({ op: 'archive.read', ...parsed.whole });
  if (read === null)
    return refuse(received, new StanzaError('item-not-found', 'The archive has no message of this id.'));
  const seesAddresses = maySeeAddresses(room, received);
  const shown = {
    ...read,
    messages: read.messages.map((message) => ({ ...message, xml: shownOf(message, seesAddresses) })),
  };
  const { page, results } = writePage(shown, parsed, { from: bare, to: received.from.full ?? received.from.bare, ids });
  return [
    ...results.map((xml): Sent => ({ stanza: parse(xml), to: [received.from] })),
    ...answer(received, finOf(page, whole?.count, ids)),
  ];
}

/** Whether a reader is shown the real JIDs of senders: only one who may see them in the room now. The archived text has
 *  none. */
function maySeeAddresses(room: Room, { from }: Received): boolean {
  const occupant = occupantAt(room, from);
  const affiliation = affiliationOf(room, from.bare);
  return (
    room.configuration.whois === 'anyone'
    || (occupant !== undefined && roleOf(occupant) === 'moderator')
    || affiliation === 'owner'
    || affiliation === 'admin'
  );
}

function shownOf({ xml, sender }: ArchivedMessage, seesAddresses: boolean): string {
  if (!seesAddresses || sender === undefined) return xml;
  const x = new Element('x', { xmlns: NS.mucUser });
  x.c('item', { jid: sender });
  const end = xml.lastIndexOf('</');
  return xml.slice(0, end) + serialize(x) + xml.slice(end);
}

/** A moderator retracts a message (XEP-0425 §3). All occupants are told, and then the moderator gets the result. */
function* moderate(room: Room, received: Received, payload: Element): Task<readonly Sent[]> {
  const moderator = occupantAt(room, received.from);
  if (moderator === undefined || roleOf(moderator) !== 'moderator') return refuse(received, 'forbidden');
  const { id = '' } = payload.attrs;
  const by = new Element('moderated', { xmlns: NS.moderation, by: occupantJid(room, moderator.nick) });
  by.cnode(occupantIdElement(moderator.id));
  const reason = ownText(payload, 'reason');
  const about = reason === '' ? [by] : [by, new Element('reason').t(reason)];
  const messageId = messageIdOf(received.at, (room.identified += 1));
  if (!(yield* replaceByTombstone(room, id, { retraction: messageId, at: received.at, about })))
    return refuse(received, 'item-not-found');
  const message = new Element('message', { from: room.jid.bare, type: 'groupchat', id: messageId });
  const retract = message.c('retract', { xmlns: NS.retraction, id });
  for (const each of about) retract.cnode(each);
  return [{ stanza: message, to: everybody(room), archive: moderator.user }, ...answer(received, null)];
}

/** The retraction of an archived message. */
interface Retraction {
  /** The `id` of the retracting message. */
  readonly retraction: string;
  readonly at: number;
  readonly about?: readonly Element[];
  /** If given, only a message of this user is retracted. */
  readonly sender?: BareJid;
}

/** Replaces an archived message by a tombstone (XEP-0424 §4), and removes it from the room's history.
 *  @returns whether there is such a message */
function* replaceByTombstone(
  room: Room,
  id: string,
  { retraction, at, about = [], sender }: Retraction,
): Task<boolean> {
  const number = room.archiveIds.numberOf(id);
  if (number === undefined) return false;
  const owner = room.jid.bare;
  const page = yield* ask({ op: 'archive.read', owner, ids: [number], isLast: false, limit: 1, maxLength: 0 });
  const [message] = page?.messages ?? [];
  if (message === undefined || (sender !== undefined && message.sender !== sender)) return false;
  const { attrs, children } = parse(message.xml);
  const tombstone = new Element('message', attrs);
  tombstone.children = children.filter((child) => typeof child !== 'string' && child.attrs.xmlns === NS.occupantIds);
  const retracted = tombstone.c('retracted', { xmlns: NS.retraction, id: retraction, stamp: stampOf(at) });
  for (const each of about) retracted.cnode(each);
  room.history.forget(id);
  return yield* ask({ op: 'archive.replace', owner, id: number, xml: serialize(tombstone) });
}

/** The task that retracts an occupant's own message; undefined if the stanza is no retraction. */
export function retractionIn(room: Room, { stanza, archive: sender }: Sent, at: number): Task<boolean> | undefined {
  const retract = childIn(stanza, 'retract', NS.retraction);
  if (retract === undefined || sender === undefined || stanza.attrs.from === room.jid.bare) return undefined;
  return replaceByTombstone(room, retract.attrs.id ?? '', { retraction: stanza.attrs.id ?? '', at, sender });
}

/** Fills a room's history from its archive, when the room is loaded. */
export function* loadHistory(room: Room): Task {
  if (!isArchiving(room)) return;
  const { history: limit, historyCharacters } = room.surroundings.limits;
  try {
    const page = yield* ask({
      op: 'archive.read',
      owner: room.jid.bare,
      isLast: true,
      limit,
      maxLength: historyCharacters,
    });
    for (const { id, at, xml } of page?.messages ?? []) {
      const message = parse(xml);
      if (hasWords(message)) room.history.remember(message, { by: room.jid.bare, at, id: room.archiveIds.idOf(id) });
    }
  } catch (failure) {
    // A room without its past is better than none.
    if (!(failure instanceof StoreFailure)) throw failure;
  }
}
