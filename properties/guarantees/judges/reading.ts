/** What a client makes of the stanzas that it has read. @module */
import type { Element } from 'ltx';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { bareOf, presenceOf } from '../../../src/judges/presence.ts';
import { messageIn, publishedMessageIn } from '../../random/world/copies.ts';
import { contents } from '../contents.ts';
import type { Message, Rest, Session } from '../play.ts';

/** Each message of a history has an id. */
const isAnnouncement = ({ attrs }: Element): boolean => attrs.type === 'headline' && attrs.id === undefined;

export const hasAnnouncement = ({ read }: Session, text: string): boolean =>
  read.some((stanza) => isAnnouncement(stanza) && stanza.getChildText('body') === text);

/** Whether a message is neither a room's, nor an announcement, nor one that a server has returned (RFC 6121 §8.5). */
const isOfUser = (message: Element): boolean =>
  !message.attrs.from?.includes('@rooms.')
  && !isAnnouncement(message)
  && message.getChild('error')?.getChild('service-unavailable') === undefined;

/** The messages of users that a session has read, in that order, without carbons. */
export const messagesOf = ({ read, user }: Session): Element[] =>
  read.filter((stanza) => messageIn(stanza, user)?.how === 'live' && isOfUser(stanza));

/** A session is a view at one rest, so its counts don't change. */
const timesById = new WeakMap<Session, ReadonlyMap<unknown, readonly unknown[]>>();

/** How often a session has read a message, or a carbon of it as its recipient (XEP-0280). */
export function timesHad(session: Session, id: string): number {
  const byId = timesById.getOrInsertComputed(session, ({ read, user }) => {
    const heard = read.flatMap((stanza) => messageIn(stanza, user) ?? []);
    const had = heard.filter(({ how, message }) => how !== 'sent' && isOfUser(message));
    return Map.groupBy(had, ({ message }) => message.attrs.id);
  });
  return byId.get(id)?.length ?? 0;
}

const has = (session: Session, id: string): boolean => timesHad(session, id) > 0;

/** Whether a session has read a message in any form, also as a carbon of what its user has sent. */
export const knows = ({ read, user }: Session, id: string): boolean =>
  read.some((stanza) => messageIn(stanza, user)?.message.attrs.id === id && stanza.attrs.type !== 'error');

/** Whether a message is of a room's history. The room stamps that (XEP-0045 §7.2.13); a server, what it has held. */
const isHistory = (message: Element): boolean =>
  message.getChildren('delay', NS.delay).some(({ attrs }) => attrs.from?.includes('@rooms.'));

/** How often a session has read what was said in a room, apart from the room's history. */
export const timesHeard = ({ read }: Session, id: string): number =>
  read.filter((stanza) => stanza.attrs.id === id && stanza.attrs.type !== 'error' && !isHistory(stanza)).length;

/** The events in which a session has read what was said in a room. */
export const eventsOf = ({ read }: Session, id: string): Element[] =>
  read.filter((stanza) => publishedMessageIn(stanza)?.attrs.id === id);

/** The ids of the messages that a session's client has received at its earlier logins. */
export const receivedBefore = (session: Session, { sessions }: Rest): string[] =>
  sessions
    .slice(0, sessions.indexOf(session))
    .filter(({ client }) => client === session.client)
    .flatMap((earlier) => messagesOf({ ...earlier, read: earlier.read.slice(0, earlier.received) }))
    .map(({ attrs }) => String(attrs.id));

/** The sessions that have a message. */
export const readersOf = ({ id }: Message, { sessions }: Rest): Session[] => sessions.filter((each) => has(each, id));

/** The sessions that have read a message, or may have had it while they were without a connection: as its addressee, or
 *  as one that has not been resumed since. So may a client whose last BOSH answers took no messages. */
export const holdersOf = ({ id, to, cut, isAddresseeLost, terminating }: Message, { sessions }: Rest): Session[] =>
  sessions.filter((each) => {
    const wasCut = each.steps.some(({ isDetached }) => isDetached);
    const mayHave = each.client === to || (['detached', 'lost'].includes(each.state) && cut.includes(each.client));
    const isLostAddressee = isAddresseeLost === true && each.client === to && each.traits.includes('bosh');
    const hasTerminated = isLostAddressee || terminating?.includes(each.client) === true;
    return has(each, id) || (wasCut && mayHave) || hasTerminated;
  });

/** The bare JIDs of the users who have a message. */
export const usersWith = (message: Message, rest: Rest): string[] => [
  ...new Set(readersOf(message, rest).map(({ user }) => user)),
];

/** Whether a message says that it has waited (XEP-0203). */
export const isDelayed = (message: Element): boolean => message.getChild('delay', NS.delay) !== undefined;

/** A message without what a server may add: its language, its delay and its id in the archive. */
export function contentOf(message: Element): object {
  const { from, to, type, id } = message.attrs;
  const isAdded = (child: Element): boolean => child.is('delay', NS.delay) || child.is('stanza-id', NS.stanzaIds);
  return {
    from,
    to,
    type,
    id,
    children: message
      .getChildElements()
      .filter((child) => !isAdded(child))
      .map(String),
  };
}

const affiliationIn = (presence: Element): unknown =>
  presence.getChild('x', NS.mucUser)?.getChild('item')?.attrs['affiliation'];

/** Whether presence tells an occupant of a new affiliation, as the removal of her account does (XEP-0045 §10.7). */
const isNewAffiliation = (presence: Element, before: Element | undefined): boolean =>
  before !== undefined
  && !before.attrs.type
  && !presence.attrs.type
  && affiliationIn(before) !== affiliationIn(presence);

/** The types of the presence that a session has read from an address, in that order. */
export const presenceFrom = ({ read }: Session, address: string): string[] =>
  read
    .filter(({ name, attrs }) => name === 'presence' && attrs.from === address && attrs.type !== 'error')
    .filter((presence, index, all) => !isNewAffiliation(presence, all[index - 1]))
    .map(({ attrs }) => attrs.type ?? 'available');

/** Whether a session has read a room's welcome only under another nick: a late answer to a former session of its name,
 *  which looks like that of a room that has changed the nick (XEP-0045 §7.2.2). */
export const isWelcomedAsFormer = (session: Session, room: string): boolean =>
  presenceFrom(session, `${room}/${session.nick}`).length === 0
  && ownPresenceOf(session).some(({ from, type }) => bareOf(from) === room && type === undefined);

/** What rooms have told a session about itself. */
const ownPresenceOf = ({ read }: Session) =>
  read
    .filter(({ name }) => name === 'presence')
    .map(presenceOf)
    .filter(({ codes }) => codes?.includes('110'));

/** The rooms that have welcomed a session under any nick, each with the type of its last word (XEP-0045 §7.2.2). */
export function roomsOf(session: Session): [room: string, lastWord: string][] {
  const words = ownPresenceOf(session).map(({ from, type }): [string, string] => [bareOf(from), type ?? 'available']);
  return [...new Map(words)].filter(([room]) => words.some((word) => word[0] === room && word[1] === 'available'));
}

/** How many sessions were sent a message during their login, and have ended without a receipt of it. Each has put it
 *  back into the inbox, whoever else has it (DESIGN D22). */
export const timesRequeued = (id: string, { sessions }: Rest): number =>
  sessions.filter((each) => each.state !== 'connected' && isEarly(each, id) && !hasGivenReceipt(each, id)).length;

/** Whether a message came while a session was deaf, or from the store before `<enabled/>`. Of a live one the server
 *  still knows who else has it. */
const isEarly = ({ unheard = [], read, beforeEnabled = 0 }: Session, id: string): boolean =>
  unheard.includes(id) || read.slice(0, beforeEnabled).some((each) => each.attrs.id === id && isDelayed(each));

/** A client may withhold its count, and the last count of a replaced one may come too late. Over BOSH, the closing tag
 *  is no receipt of what was written again. */
function hasGivenReceipt(session: Session, id: string): boolean {
  const { state, traits, read, received, unheard = [] } = session;
  const counts = traits.includes('acknowledges') || traits.includes('resumes');
  const isWrittenAgain = traits.includes('bosh') && unheard.includes(id);
  const isInDoubt = traits.includes('withholds') || (counts && (state === 'replaced' || isWrittenAgain));
  return has(isInDoubt ? { ...session, read: read.slice(0, received) } : session, id);
}

/** The clients that need not read a chat state: those that were inactive when it came, and those that were detached,
 *  if a newer one has followed (XEP-0352 §5). None for any other message. */
export function deferringOf(message: Message, { messages }: Rest): readonly string[] {
  const { by, to, number, content, inactive, cut } = message;
  if (!contents[content].isChatState) return [];
  const isNewer = (other: Message): boolean =>
    contents[other.content].isChatState === true && other.number > number && other.by === by && other.to === to;
  return messages.some(isNewer) ? [...inactive, ...cut] : inactive;
}

/** Whether a session under a new name has read a message behind a stored one, while another client of its user withheld
 *  its count of it. The server keeps such a message back, and can't tell the new name from a device that lacks it. */
export function isWithheld(id: string, session: Session, { sessions }: Rest): boolean {
  if (!session.traits.includes('unnamed')) return false;
  // A room's event is stored like a message, and gives the name its place in the store as well (DESIGN D19, D25).
  const stored = session.read.filter((stanza) => publishedMessageIn(stanza) ?? messagesOf(session).includes(stanza));
  const isBehindStored = stored.findIndex(({ attrs }) => attrs.id === id) > 0;
  const isHolder = (each: Session): boolean =>
    each.client !== session.client && each.traits.includes('withholds') && has(each, id);
  return isBehindStored && sessions.some(isHolder);
}
