/** The archive of a room: entries, queries, and the history that is read from it. Spec: XEP-0313 §6.1.2. Not here:
 *  when a message goes out (archiving.ts), how a question is read (archive/query.ts), tombstones (erase.ts). @module */
import { Element, parse } from 'ltx';
import type { ArchivedMessage, ArchiveEntry } from '../../../store/archive-operations.ts';
import { importedNumber, runQuery } from '../../../archive/lookup.ts';
import { finOf, metadataOf, queryForm, writePage } from '../../../archive/query.ts';
import { hasWords, isLasting } from '../../../messages/content.ts';
import { hasLastingContent } from '../../../../../machines/stanzas/news.ts';
import { StanzaError } from '../../../stanzas/error.ts';
import { childElements, ownChildren } from '../../../stanzas/stanza.ts';
import { StoreFailure, ask } from '../../../store/task.ts';
import type { Task } from '../../../store/task.ts';
import { NS } from '../../../xml/namespaces.ts';
import { serialize } from '../../../xml/writer.ts';
import { may } from '../state/access.ts';
import { answer, refuse } from '../state/answer.ts';
import { filterErrorOf } from '../state/filtered.ts';
import { saidOf } from '../state/history.ts';
import { isUnarchivedId, stanzaIdElement, whenGiven } from '../state/identifiers.ts';
import type { Received, Room, Sent } from '../state/room.ts';
import { isSubjectChange } from '../state/subject.ts';

/** Whether what is said in a room is archived. */
export const isArchiving = ({
  surroundings: { hasArchive = false },
  configuration: { isPersistent, isArchived },
}: Pick<Room, 'surroundings' | 'configuration'>): boolean => hasArchive && isPersistent && isArchived;

/** Whether a message is archived: content that people write, and subjects. */
export const isForArchive = (message: Element): boolean =>
  isLasting(message) || ownChildren(message, 'subject').length > 0;

/** Whether newcomers are sent a message: it has something to read or a file, and is no change of the subject. */
export const isForHistory = (message: Element): boolean =>
  (hasWords(message) || hasLastingContent(message)) && !isSubjectChange(message);

/** Whether a room keeps a message for newcomers. An archived room replays only what its archive takes, or a restart
 *  would change the history. */
export const isReplayed = (room: Room, message: Element): boolean =>
  isForHistory(message) && (!isArchiving(room) || isForArchive(message));

/** The archive entry of a message that the room sends. */
export const entryOf = (room: Room, { stanza, archive = room.jid.bare }: Sent, at: number): ArchiveEntry => ({
  owner: room.jid.bare,
  peer: stanza.attrs.from ?? room.jid.bare,
  at,
  xml: serialize(stanza),
  sender: archive,
});

/** The task for a query of the archive; undefined for any other stanza. */
export function answerLater(room: Room, received: Received): Task<readonly Sent[]> | undefined {
  const { stanza, to } = received;
  if (stanza.name !== 'iq' || to.resource !== undefined || !isArchiving(room)) return undefined;
  // Such a query is refused with all other requests (receive.ts).
  if (filterErrorOf(room, received) !== undefined) return undefined;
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
};

function reading(read: (room: Room) => Element | Task<Element>): Handler {
  return function* (room, received) {
    if (!may(room, received.from.bare, 'content')) return refuse(received, 'forbidden');
    const payload = read(room);
    return answer(received, payload instanceof Element ? payload : yield* payload);
  };
}

function* query(room: Room, received: Received, payload: Element): Task<readonly Sent[]> {
  const {
    jid: { bare },
    archiveIds: ids,
  } = room;
  if (!may(room, received.from.bare, 'content')) return refuse(received, 'forbidden');
  const { pageLength, secrets } = room.surroundings;
  const sentAt = (id: string) => whenGiven(id, received.at, (at, number) => secrets.stanzaId(room.key, at, number));
  const result = yield* runQuery(payload, bare, ids, pageLength, sentAt);
  if (result instanceof StanzaError) return refuse(received, result);
  const { parsed, read, count } = result;
  const seesAddresses = may(room, received.from.bare, 'addresses');
  const shown = {
    ...read,
    messages: read.messages.map((message) => ({ ...message, xml: shownOf(message, seesAddresses) })),
  };
  const { page, results } = writePage(shown, parsed, { from: bare, to: received.from.full ?? received.from.bare, ids });
  return [
    ...results.map((xml): Sent => ({ stanza: parse(xml), to: [received.from] })),
    ...answer(received, finOf(page, count, ids)),
  ];
}

/** The archived text has no real JID: it is added for a reader who may see it now. */
function shownOf({ xml, sender }: ArchivedMessage, seesAddresses: boolean): string {
  if (!seesAddresses || sender === undefined) return xml;
  const x = new Element('x', { xmlns: NS.mucUser });
  x.c('item', { jid: sender });
  const end = xml.lastIndexOf('</');
  return xml.slice(0, end) + serialize(x) + xml.slice(end);
}

/** A message's number in the archive. An archive that is switched off counts, since it can be switched on again. */
export function* numberOf({ jid, archiveIds, surroundings }: Room, id: string): Task<number | undefined> {
  if (surroundings.hasArchive !== true || isUnarchivedId(id)) return undefined;
  return archiveIds.numberOf(id) ?? (yield* importedNumber(jid.bare, id));
}

/** How many archived messages are read at most to fill a history: 50 messages with 500 read markers each. */
const MOST_SCANNED = 25_000;

/** Extends a room's history backwards from its archive until it is full. This runs when the room is loaded and after a
 *  retraction, so the history is always the same part of the archive, whenever the server was started. */
export function* fillHistory(room: Room): Task {
  const { history, archiveIds } = room;
  const [oldest] = history.all;
  if (!isArchiving(room) || history.isComplete) return;
  const owner = room.jid.bare;
  const { history: most, historyCharacters: maxLength } = room.surroundings.limits;
  const { historyPage } = room.surroundings.sizes;
  try {
    let before = oldest && (yield* numberOf(room, oldest.id ?? ''));
    if (oldest !== undefined && before === undefined) return;
    for (let scanned = 0; scanned < MOST_SCANNED;) {
      if (history.all.length >= most) return;
      const bounds = { limit: scanned === 0 ? most : historyPage, maxLength, ...(before !== undefined && { before }) };
      const page = yield* ask({ op: 'archive.read', owner, isLast: true, ...bounds });
      for (const { at, xml, ...archived } of page?.messages.toReversed() ?? []) {
        const message = parse(xml);
        if (!isForHistory(message)) continue;
        const id = archiveIds.idOfMessage(archived);
        message.cnode(stanzaIdElement(owner, id));
        if (!history.prepend(saidOf(message, { by: owner, at, id }))) return;
      }
      if (page?.more !== true) break;
      scanned += page.messages.length;
      before = page.messages[0]?.id;
    }
    history.isComplete = true;
  } catch (failure) {
    // A room without its past is better than none.
    if (!(failure instanceof StoreFailure)) throw failure;
  }
}
