/** Removes the text of a message from all that a room replays: the history, the archive and the subject. Corrections
 *  repeat the text, so they go with it. Spec: XEP-0424 §4, §5, XEP-0425 §4. Not here: who may ask for that
 *  (retraction.ts). @module */
import { parse, type Element } from 'ltx';
import { meaningOf, namesOf, tombstoneOf } from '../../messages/meaning.ts';
import { keptId } from '../../missed/unread.ts';
import { childIn, ownText } from '../../stanzas/stanza.ts';
import type { ArchiveQuery } from '../../store/archive-operations.ts';
import { ask } from '../../store/task.ts';
import type { Task } from '../../store/task.ts';
import { NS } from '../../xml/namespaces.ts';
import { serialize } from '../../xml/writer.ts';
import { isUnarchivedId, stanzaIdElement } from '../state/identifiers.ts';
import { noteChange } from '../state/lifecycle.ts';
import type { Occupant, Room } from '../state/room.ts';
import { isSubjectChange } from '../state/subject.ts';
import { fillHistory, numberOf } from './archive.ts';
import { isSameAccount } from '../../accounts/predecessors.ts';
import type { BareJid } from '../../../../machines/vocabulary.ts';

/** How many archived messages of the same nick, before and after a message, are searched for its other versions. */
const NEIGHBOURS = 250;

/** A message that the room keeps. */
interface Kept {
  /** The room's stanza id. */
  readonly id: string;
  /** The real JID in the archive, the occupant identifier in the history. */
  readonly author: string | undefined;
  readonly message: Element;
}

type Version = Pick<Kept, 'id'> & Partial<Kept>;

interface Archived extends Kept {
  readonly author: BareJid | undefined;
  readonly at: number;
}

/** Erases a message and its other versions. The room must take no other stanza until this ends.
 *  @param tombstone what the archive shows instead of the text
 *  @param author if given, only a message of this user is erased
 *  @returns whether the room had such a message */
export function* erase(room: Room, named: string, tombstone: readonly Element[], author?: Occupant): Task<boolean> {
  const id = issuedIdOf(room, named);
  const isPermitted = (by: string | undefined): boolean =>
    author === undefined || by === author.user || by === author.id;
  const found = [
    ...versionsOf(id, historyOf(room)),
    ...versionsOf(id, yield* archivedAround(room, id, author !== undefined)),
  ];
  const versions = new Map(found.filter((each) => isPermitted(each.author)).map((each) => [each.id, each]));
  // An unarchived message may have left the history while its events wait. Its author is unknown then.
  const isForgotten = versions.size === 0 && author === undefined && isUnarchivedId(id);
  yield* eraseInAccounts(room, isForgotten ? [{ id }] : [...versions.values()], tombstone);
  for (const each of versions.values()) {
    yield* replaceInArchive(room, each, tombstone);
    room.history.forget(each.id);
  }
  const { subject } = room;
  const isSubject =
    subject !== undefined
    && (subject.stanzaId === id
      ? isPermitted(subject.by)
      : found.some((each) => versions.has(each.id) && sets(each, subject)));
  if (isSubject) {
    room.subject = undefined;
    noteChange(room);
  }
  if (versions.size > 0) yield* fillHistory(room);
  return versions.size > 0 || isSubject;
}

/** Erases exactly these archived messages. {@link erase} must follow, which fills the history again. */
export function* eraseEach(room: Room, ids: readonly string[], tombstone: readonly Element[]): Task {
  for (const id of ids) {
    const number = yield* numberOf(room, id);
    const [kept] = number === undefined ? [] : yield* read(room, { ids: [number], isLast: false });
    if (kept !== undefined) yield* eraseInAccounts(room, [kept], tombstone);
    if (kept !== undefined) yield* replaceInArchive(room, kept, tombstone);
    room.history.forget(issuedIdOf(room, id));
  }
}

/** This goes before the archive, which tells a repeated request whether anything is left to do. */
function* eraseInAccounts(room: Room, versions: readonly Version[], tombstone: readonly Element[]): Task {
  if (versions.length === 0) return;
  const { jid, archiveIds, surroundings } = room;
  const stanzaIds = versions.map(({ id }) => serialize(stanzaIdElement(jid.bare, id)));
  const unread = versions.flatMap(({ id, message }) =>
    message && meaningOf(message).kind === 'message'
      ? { id: keptId(message.attrs.id), number: archiveIds.numberOf(id) }
      : [],
  );
  const marks = tombstone.map((mark) => serialize(mark));
  yield* surroundings.erased?.(room, { room: jid.bare, stanzaIds, marks, unread }) ?? [];
}

/** An id as this room's archive issues it. In the replay of a trace, a request has only the number of the id. */
function issuedIdOf({ archiveIds }: Room, id: string): string {
  const number = archiveIds.numberOf(id);
  return number === undefined ? id : archiveIds.idOf(number);
}

/** The stanza id of the message that an author names. Older clients name it by an id of their own (XEP-0359 §2.2). */
export function stanzaIdFor(room: Room, { id: occupantId }: Occupant, name: string): string {
  const isNamed = ({ id, author, message }: Kept): boolean =>
    author === occupantId && [id, ...namesOf(message)].includes(name);
  return historyOf(room).findLast(isNamed)?.id ?? name;
}

function historyOf({ history }: Room): readonly Kept[] {
  return history.all.map(({ id = '', xml }) => {
    const message = parse(xml);
    return { id, author: childIn(message, 'occupant-id', NS.occupantIds)?.attrs.id, message };
  });
}

/** An archived message, and the messages among which its other versions are.
 *  @param skipsRemoved whether a message of a removed account counts as missing */
function* archivedAround(room: Room, id: string, skipsRemoved: boolean): Task<readonly Kept[]> {
  const number = yield* numberOf(room, id);
  if (number === undefined) return [];
  const [target] = yield* read(room, { ids: [number], isLast: false });
  if (target === undefined) return [];
  const reading = target.author && room.surroundings.removalsOf?.(target.author);
  const removals = reading === undefined ? [] : yield* reading;
  if (skipsRemoved && !isSameAccount(removals, target.at)) return [];
  const nick = target.message.attrs.from ?? room.jid.bare;
  const isCorrection = correctedIdOf(target.message) !== undefined;
  const earlier = isCorrection ? yield* read(room, { with: nick, before: number, isLast: true }) : [];
  const later = yield* read(room, { with: nick, after: number, isLast: false });
  return [...earlier, target, ...later].filter(({ at }) => isSameAccount(removals, at, target.at));
}

function* read(room: Room, query: Omit<ArchiveQuery, 'owner' | 'limit' | 'maxLength'>): Task<readonly Archived[]> {
  const { jid, archiveIds, surroundings } = room;
  const bounds = { limit: NEIGHBOURS, maxLength: surroundings.pageLength };
  const page = yield* ask({ op: 'archive.read', owner: jid.bare, ...bounds, ...query });
  return (page?.messages ?? []).map(({ sender, xml, ...archived }) => ({
    id: archiveIds.idOfMessage(archived),
    author: sender,
    at: archived.at,
    message: parse(xml),
  }));
}

/** XEP-0308 §3. */
const correctedIdOf = (message: Element): string | undefined => childIn(message, 'replace', NS.correction)?.attrs.id;

/** A message with its original and all corrections, as far as they are among `messages`, which are in order. */
function versionsOf(id: string, messages: readonly Kept[]): readonly Kept[] {
  const target = messages.find((each) => each.id === id);
  if (target === undefined) return [];
  // Clients may use an id again, so an id stands for the latest message that had it.
  const byId = new Map<string | undefined, Kept[]>();
  let found: readonly Kept[] = [];
  for (const each of messages.filter(({ author }) => author === target.author)) {
    const corrected = correctedIdOf(each.message);
    const versions = (corrected === undefined ? undefined : byId.get(corrected)) ?? [];
    versions.push(each);
    byId.set(each.message.attrs.id, versions);
    if (corrected !== undefined) byId.set(corrected, versions);
    if (each === target) found = versions;
  }
  return found;
}

/** The first tombstone stays, so that an author can't hide that a moderator has removed the message. */
function* replaceInArchive(room: Room, { id, message }: Kept, tombstone: readonly Element[]): Task {
  const number = yield* numberOf(room, id);
  if (number === undefined || childIn(message, 'retracted', NS.retraction) !== undefined) return;
  const xml = serialize(tombstoneOf(message, tombstone));
  yield* ask({ op: 'archive.replace', owner: room.jid.bare, id: number, xml });
}

/** Whether an archived message has set the current subject. */
function sets({ author, message }: Kept, { by, texts }: NonNullable<Room['subject']>): boolean {
  return isSubjectChange(message) && author === by && ownText(message, 'subject') === texts[0]?.subject;
}
