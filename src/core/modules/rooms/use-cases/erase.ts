/** Takes back a message of a room. Corrections repeat the text, so they go with it. Spec: XEP-0424 §4, §5, XEP-0425 §4.
 *  Not here: who may ask for that (retraction.ts), from where the text is cleared (../../erasure/places.ts). @module */
import { parse, type Element } from 'ltx';
import { isSameAccount, type RemovalTimes } from '../../../accounts/predecessors.ts';
import { clear } from '../../erasure/places.ts';
import { eraserOf } from '../../erasure/room-events.ts';
import { isSameAuthor, VersionSearch, versionOf } from '../../erasure/versions.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import type { ShardRequest, Version } from '../../../kernel/shard-request.ts';
import { keptId } from '../../missed/unread.ts';
import { childIn, ownText } from '../../../stanzas/stanza.ts';
import type { ArchivedMessage, ArchiveQuery } from '../../../store/archive-operations.ts';
import { ask, unlessFailed, type Task } from '../../../store/task.ts';
import { NS } from '../../../xml/namespaces.ts';
import { attributeXml, serialize } from '../../../xml/writer.ts';
import { audienceUpdate } from '../account-updates.ts';
import { isUnarchivedId, stanzaIdElement } from '../state/identifiers.ts';
import { occupantJid, type Occupant, type Room } from '../state/room.ts';
import { isSubjectChange } from '../state/subject.ts';
import { fillHistory, numberOf } from './archive.ts';
import { ownCopiesOf } from './own-copies.ts';

/** How many archive entries before and after a message are searched for its other versions, since an archive has no
 *  index of authors, and a nick may change. Beyond them, one page of the entries with the message's nick is searched. A
 *  message that its author names by her own id is looked for in this many of the latest entries, and then in this many
 *  more with her nick. */
const NEIGHBOURS = 5_000;
const PAGE = 250;

type Range = Omit<ArchiveQuery, 'owner' | 'limit' | 'maxLength'>;

const beyond = (id: number, isLast: boolean) => (isLast ? { before: id } : { after: id });

export interface ErasureRequest {
  /** Names the message. */
  readonly id: string;
  /** The stanza ids of corrections that the room may not find by itself. */
  readonly versions?: readonly string[];
  /** What is shown instead of the text. */
  readonly marks: readonly Element[];
  /** If given, only a message of this user is erased. */
  readonly author?: Occupant | undefined;
}

/** Erases a message and its other versions. The room must take no other stanza until this ends.
 *  @returns whether the room had such a message
 *  @throws StoreFailure */
export function* erase(kernel: Kernel, room: Room, request: ErasureRequest): Task<boolean> {
  const erasure = new MessageErasure(kernel, room, request);
  yield* erasure.search();
  return yield* erasure.clear();
}

/** Does the part of a home that doesn't have the room.
 *  @returns the versions that it knows then */
export function* eraseAtHome(kernel: Kernel, request: ShardRequest<'versions.erase'>): Task<readonly Version[]> {
  const search = new VersionSearch(request.wanted, request.versions);
  yield* search.searchWaiting(kernel, false);
  const { versions } = search;
  const { room } = request.wanted;
  const stanzaIds = versions.map(({ id }) => serialize(stanzaIdElement(room, id)));
  yield* clear(kernel, eraserOf({ room, stanzaIds, marks: request.marks }));
  yield* kernel.untilStored() ?? [];
  return versions;
}

/** One request, at the home of its room. */
class MessageErasure {
  readonly #kernel: Kernel;
  readonly #room: Room;
  readonly #request: ErasureRequest;
  readonly #search: VersionSearch;
  /** The author names the message by an id that she has given it, as older clients do. */
  readonly #isOwnName: boolean;
  /** By stanza id, what has been read from the archive. */
  readonly #archived = new Map<string, Element>();

  constructor(kernel: Kernel, room: Room, request: ErasureRequest) {
    this.#kernel = kernel;
    this.#room = room;
    this.#request = request;
    const id = this.#issued(request.id);
    const author = request.author && { sender: request.author.user, occupant: request.author.id };
    this.#isOwnName = author !== undefined && !isUnarchivedId(id) && room.archiveIds.numberOf(id) === undefined;
    // A trace shows an attribute, and hides the id within an element.
    const part = this.#isOwnName ? attributeXml('id', id) : serialize(stanzaIdElement(room.jid.bare, id));
    const history = room.history.all.map((said) => versionOf(parse(said.xml), said.id ?? '', said.at));
    this.#search = new VersionSearch({ room: room.jid.bare, id, author, part }, history);
  }

  /** Looks for the versions in all places of this home. */
  *search(): Task {
    const search = this.#search;
    if (yield* this.#searchArchive(search.target?.id ?? search.wanted.id)) return yield* this.#searchWaiting();
    yield* this.#searchWaiting();
    const named = search.target === undefined ? yield* this.#findByOwnName() : undefined;
    if (named !== undefined && (yield* this.#searchArchive(named))) return yield* this.#searchWaiting();
    const { target } = search;
    if (target === undefined || !this.#room.state.hasTag('persistent')) return;
    // The archive may have been switched on or off between two versions.
    if (target.id === search.wanted.id || !(yield* this.#searchArchive(target.id))) yield* this.#searchAround(target);
    yield* this.#searchWaiting();
  }

  /** @returns whether there was anything to clear */
  *clear(): Task<boolean> {
    const isSubject = this.#hasSetSubject();
    const isKnown = this.#search.target !== undefined;
    const { id, author } = this.#search.wanted;
    // Only another home may have a message that is not archived.
    if (isKnown || isSubject || author !== undefined || isUnarchivedId(id)) yield* this.#clear(isSubject);
    if (isKnown) yield* fillHistory(this.#room);
    return isKnown || isSubject;
  }

  #searchWaiting(): Task {
    return this.#search.searchWaiting(this.#kernel, true);
  }

  #clear(isSubject: boolean): Task {
    const [kernel, room] = [this.#kernel, this.#room];
    const { wanted, target, versions } = this.#search;
    const others = [...(this.#request.versions ?? []).map((id) => this.#issued(id)), ...versions.map(({ id }) => id)];
    // A moderator needs no proof of the author, so the homes can erase by the id alone.
    const named = target?.id ?? (wanted.author === undefined ? wanted.id : undefined);
    const ids = [...new Set(others.filter((id) => id !== named)), ...(named === undefined ? [] : [named])];
    const { marks } = this.#request;
    const erased = {
      room: wanted.room,
      stanzaIds: ids.map((id) => serialize(stanzaIdElement(wanted.room, id))),
      marks: marks.map((mark) => serialize(mark)),
      unread: versions.flatMap(({ id, name, mayBeUnread }) =>
        mayBeUnread ? { id: keptId(name), number: room.archiveIds.numberOf(id) } : [],
      ),
    };
    const { uncount, asks } = audienceUpdate(kernel, room, erased);
    const stored = { ...eraserOf(erased), scope: { room: wanted.room } };
    const request = { type: 'versions.erase', wanted, versions, marks: erased.marks } as const;
    // The room doesn't wait for other homes, since one may be down.
    const tellHomes = (): undefined => {
      if (kernel.home !== undefined) kernel.run(unlessFailed(this.#followHomes(request, asks, clear(kernel, stored))));
    };
    const own = ownCopiesOf({ room, ids, archived: this.#archived, marks, isSubject });
    return clear(kernel, { ...stored, uncount, tellHomes, own });
  }

  /** Other homes may know further versions, and may have stored events meanwhile. */
  *#followHomes(request: ShardRequest<'versions.erase'>, asks: readonly Task<unknown>[], clearStored: Task): Task {
    const kernel = this.#kernel;
    const search = this.#search;
    function* learn(shard: number): Task {
      search.add((yield* kernel.home?.ask(shard, request) ?? []) ?? []);
    }
    const tasks = [...(kernel.home?.otherShards ?? []).map(learn), ...asks];
    yield* kernel.all(tasks.map((task) => unlessFailed<unknown>(task)));
    yield* this.#searchWaiting();
    const isNew = ({ id }: Version): boolean => request.versions.every((each) => each.id !== id);
    yield* search.versions.some(isNew) ? this.#clear(false) : clearStored;
  }

  /** An id as this room's archive issues it. In the replay of a trace, a request has only the number of the id. */
  #issued(id: string): string {
    const { archiveIds } = this.#room;
    const number = archiveIds.numberOf(id);
    return number === undefined ? id : archiveIds.idOf(number);
  }

  /** Reads an archived message, and those among which its other versions are.
   *  @returns whether the archive has it */
  *#searchArchive(id: string): Task<boolean> {
    const { surroundings } = this.#room;
    const number = yield* numberOf(this.#room, id);
    const [found] = number === undefined ? [] : (yield* this.#read({ ids: [number], isLast: false })).messages;
    if (found === undefined) return false;
    const removals = (yield* (found.sender && surroundings.removalsOf?.(found.sender)) ?? []) ?? [];
    const { author } = this.#search.wanted;
    if (author !== undefined && !isSameAccount(removals, found.at)) return true;
    const [target] = this.#take([found]);
    // The named message is cleared last, so a repetition, or a request of somebody else, need not read on.
    const isDone = childIn(parse(found.xml), 'retracted', NS.retraction) !== undefined;
    if (target === undefined || (author !== undefined && (isDone || !isSameAuthor(target, author)))) return true;
    yield* this.#searchAround(target, found.id, removals);
    return true;
  }

  /** @returns the stanza id of the latest archived message to which the author has given the wanted id */
  *#findByOwnName(): Task<string | undefined> {
    const [room, { id, author, part }] = [this.#room, this.#search.wanted];
    if (!this.#isOwnName || author === undefined || room.surroundings.hasArchive !== true) return undefined;
    const isNamed = ({ xml, at, sender }: ArchivedMessage): boolean => {
      const version = xml.includes(part) ? versionOf(parse(xml), '', at, sender) : undefined;
      return version !== undefined && isSameAuthor(version, author) && version.names.includes(id);
    };
    let found: ArchivedMessage | undefined;
    const nick = occupantJid(room, this.#request.author?.nick ?? '');
    yield* this.#scan({ isLast: true }, nick, NEIGHBOURS, (page) => (found = page.findLast(isNamed)) !== undefined);
    return found && room.archiveIds.idOfMessage(found);
  }

  /** @param number that of the message in the archive; without one, its time tells where to begin
   *  @param removals those of its author's name */
  *#searchAround(target: Version, number?: number, removals: RemovalTimes = []): Task {
    if (this.#room.surroundings.hasArchive !== true) return;
    const mayBeHers = ({ sender, peer, xml }: ArchivedMessage): boolean =>
      sender !== undefined && target.sender !== undefined
        ? sender === target.sender
        : peer === target.from || (target.occupant !== undefined && xml.includes(target.occupant));
    for (const isLast of target.corrects === undefined ? [false] : [true, false]) {
      const range = number === undefined ? { [isLast ? 'end' : 'start']: target.at } : beyond(number, isLast);
      yield* this.#scan({ ...range, isLast }, target.from ?? '', PAGE, (page) => {
        this.#take(page.filter((each) => mayBeHers(each) && isSameAccount(removals, each.at, target.at)));
        return false;
      });
    }
  }

  /** Reads the archive in one direction: the neighbours, and then `further` entries of one occupant JID.
   *  @param isDone is given each page */
  *#scan(first: Range, nick: string, further: number, isDone: (page: readonly ArchivedMessage[]) => boolean): Task {
    const { isLast } = first;
    for (let range = first, pages = 0, count = 0; pages * PAGE < further;) {
      const isByNick = count >= NEIGHBOURS;
      const { messages, more } = yield* this.#read({ ...range, ...(isByNick && { with: nick }) });
      const edge = messages.at(isLast ? 0 : -1);
      if (isDone(messages) || !more || edge === undefined) return;
      count += messages.length;
      pages += Number(isByNick);
      range = { ...beyond(edge.id, isLast), isLast };
    }
  }

  *#read(query: Range) {
    const { jid, surroundings } = this.#room;
    const bounds = { limit: PAGE, maxLength: surroundings.pageLength };
    return (yield* ask({ op: 'archive.read', owner: jid.bare, ...bounds, ...query })) ?? { messages: [], more: false };
  }

  #take(messages: readonly ArchivedMessage[]): readonly Version[] {
    const versions = messages.map((archived) => {
      const [id, message] = [this.#room.archiveIds.idOfMessage(archived), parse(archived.xml)];
      this.#archived.set(id, message);
      return { ...versionOf(message, id, archived.at, archived.sender), number: archived.id };
    });
    this.#search.add(versions);
    return versions;
  }

  /** An archived subject has no stanza id in the room, and is known by its text. */
  #hasSetSubject(): boolean {
    const { subject } = this.#room;
    const { wanted, versions } = this.#search;
    if (subject === undefined) return false;
    if (subject.stanzaId === wanted.id) return wanted.author === undefined || wanted.author.sender === subject.by;
    const isSet = (message: Element | undefined): boolean =>
      message !== undefined && isSubjectChange(message) && ownText(message, 'subject') === subject.texts[0]?.subject;
    return versions.some(
      ({ id, sender }) => id === subject.stanzaId || (sender === subject.by && isSet(this.#archived.get(id))),
    );
  }
}
