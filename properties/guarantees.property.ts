/** The two guarantees of Waystate. Four clients act at once, on two real servers and in three rooms. fast-check chooses
 *  what they are like and do (guarantees/history.ts) and the order of all packets and store requests, and shrinks what
 *  fails. Only what clients read is judged, each time that everything has come to rest. Where less is demanded,
 *  `allow` counts the case under a name of support/allowances.ts. No client here blocks or fetches its messages.
 *
 *      npm run guarantees                  # both hold
 *      npm run guarantees -- --openfire    # both fail, where a route lasts only as long as presence
 *  @module */
import fc from 'fast-check';
import type { Allowance } from './support/allowances.ts';
import { Obligations, guarantee } from './guarantees/check.ts';
import { deployedHistories } from './guarantees/deployments/histories.ts';
import { BUILT_IN, NEED_OWN_STORE } from './guarantees/deployments/parts.ts';
import { ROOMS, histories } from './guarantees/history.ts';
import type { History, Mostly } from './guarantees/history.ts';
import { isOver, play } from './guarantees/play.ts';
import type { Message, Rest, Session, Speech } from './guarantees/play.ts';
import { contentOf, eventsOf, isDelayed, knows, messagesOf, presenceFrom, readersOf } from './guarantees/reading.ts';
import { deferringOf, hasAnnouncement, isWelcomedAsFormer, isWithheld } from './guarantees/reading.ts';
import { receivedBefore, roomsOf, timesHeard, timesRequeued, usersWith, wasWithAnother } from './guarantees/reading.ts';
import type { ServersOptions } from './guarantees/servers.ts';
import { SILENT_ROOM } from './guarantees/silent-room.ts';
import { withoutPresence } from './guarantees/without-presence.ts';

const ofMessages = ['arrivals', 'unchanged', 'once', 'not again', 'in order', 'independent'] as const;
export const delivery = new Obligations(...ofMessages, 'carbons', 'said in rooms', 'subscribed', 'at every client');

/** Another server has no such deployments, and a program's store takes the place of SQLite. */
function historiesFor(mostly: Mostly, { start, store, deployments = BUILT_IN }: ServersOptions = {}) {
  const drawn = deployments.drawn.filter((part) => store === undefined || !NEED_OWN_STORE.includes(part));
  return start === undefined ? deployedHistories(mostly, { ...deployments, drawn }) : histories(mostly);
}

/** A history is played with its presence and without. Both times all arrives, and the same users have the same. */
export const first = (options?: ServersOptions) =>
  fc.asyncProperty(historiesFor('messages', options), fc.scheduler(), async (history, scheduler) => {
    delivery.beginPlay('with presence');
    const one = await deliver(history, { ...options, scheduler });
    delivery.beginPlay('without presence');
    const other = await deliver(withoutPresence(history), { ...options, scheduler });
    for (const message of one.messages) {
      const subject = { id: message.id, to: message.user, taker: message.willing[0] };
      // Timing decides about a message that is not stored, if it races with a login, a logout or an opt-out.
      if (message.hasRaced && !isStored(message)) delivery.allow('raced', message.id);
      else if (mayBeDeferred(message, one)) delivery.allow('deferred', message.id);
      else delivery.expect('independent', subject, usersWith(message, other)).toEqual(usersWith(message, one));
    }
    if (!delivery.hasAny) delivery.allow('empty-history');
    fc.pre(delivery.hasAny);
  });

/** The guarantee at its plainest: each message to a user arrives. */
const arrivals = (options?: ServersOptions) =>
  fc.asyncProperty(historiesFor('messages', options), fc.scheduler(), async (history, scheduler) => {
    await deliver(history, { ...options, scheduler }, allArrive);
  });

/** At the end, whoever is away or has opted out by a negative priority logs in again, and sends no presence. */
const deliver = (history: History, options: ServersOptions, atRest = isAllRead): Promise<Rest> =>
  play(history, { ...options, lastStep: ({ hasOptedOut }) => (hasOptedOut ? 'replace' : 'logIn'), atRest });

const allArrive = (rest: Rest): void => rest.messages.forEach((message) => arrives(message, rest));

function isAllRead(rest: Rest): void {
  allArrive(rest);
  for (const session of rest.sessions) readsWhatWasSent(session, rest);
  for (const session of rest.sessions) readsCopies(session, rest);
  for (const speech of rest.speeches) reachesSubscribers(speech, rest);
}

const isReachable = ({ state }: Session): boolean => state !== 'detached' && state !== 'lost';

/** Whether a message waits for a user who is away (RFC 6121 §8.5). */
const isStored = ({ type, to, user, content }: Message): boolean =>
  content !== 'no-store'
  && content !== 'typing'
  && (type === 'chat' || (['normal', 'none'].includes(type) && to === user));

/** Whether a chat state may have been for a client that holds such messages back. */
function mayBeDeferred(message: Message, rest: Rest): boolean {
  const { to, steady, willing, inactive } = message;
  const deferring = deferringOf(message, rest);
  if (deferring.length === 0 || steady.includes(to)) return deferring.includes(to);
  // Beside a client that has lost its connection, another gets it.
  return inactive.length > 0 || willing.every((client) => deferring.includes(client));
}

/** A message reaches the client that it names. Otherwise it reaches its user, as soon as a client can take it. */
function arrives(message: Message, rest: Rest): void {
  const { id, to, user, type, content, steady, willing, willingNicks, isAddresseeLost } = message;
  const sessions = rest.sessions.filter((session) => session.user === user);
  const detached = sessions.filter(({ state }) => state === 'detached').map(({ client }) => client);
  const clients = readersOf(message, rest).map(({ client }) => client);
  const allow = (name: Allowance): void => (clients.length > 0 ? undefined : delivery.allow(name, id));
  if (mayBeDeferred(message, rest)) return allow('deferred');
  if (detached.includes(to) || (isAddresseeLost && content === 'typing')) return allow('named-session');
  if (steady.includes(to)) return delivery.expect('arrivals', { id, to }, clients).toContain(to);
  if (type !== 'chat' && (to !== user || type === 'groupchat' || type === 'error')) return allow('no-recipient');
  const connected = sessions.filter(({ state }) => state === 'connected');
  const eligible = connected.filter(({ hasOptedOut }) => !hasOptedOut);
  // A message that is not stored is owed to the sessions that were there when it came, also after their end.
  const taker =
    eligible.find(({ nick }) => isStored(message) || willingNicks.includes(nick))?.client
    ?? (isStored(message) || detached.length > 0 ? undefined : willing[0]);
  if (taker) delivery.expect('arrivals', { id, to: user, taker }, usersWith(message, rest)).toContain(user);
  else if (eligible.length > 0) allow('later-login');
  else allow(absenceOf(sessions));
}

/** Why none of a user's sessions can take a message. */
function absenceOf(sessions: readonly Session[]): Allowance {
  if (sessions.some(({ state }) => state === 'connected')) return 'negative-priority';
  return sessions.some(({ state }) => state === 'detached') ? 'connection-lost' : 'no-recipient';
}

/** What is said in a room reaches each client of a subscriber that is there, and otherwise the first that can take it.
 *  No session reads it twice. */
function reachesSubscribers({ id, subscribers, willingNicks, isStored }: Speech, rest: Rest): void {
  for (const user of subscribers) {
    const sessions = rest.sessions.filter((session) => session.user === user);
    const timesRead = (session: Session): number => timesHeard(session, id) + eventsOf(session, id).length;
    const readers = sessions.filter((session) => timesRead(session) > 0);
    const taker = sessions.find(({ state, hasOptedOut }) => state === 'connected' && !hasOptedOut)?.client;
    if (taker && isStored) delivery.expect('subscribed', { id, to: user, taker }, readers.length).toBeGreaterThan(0);
    else if (readers.length === 0) delivery.allow(taker ? 'later-login' : absenceOf(sessions), id, user);
    for (const session of sessions.filter((each) => willingNicks.includes(each.nick)))
      if (isReachable(session) && !session.isCutShort)
        delivery.expect('at every client', { id, to: session }, timesRead(session)).toBeGreaterThan(0);
      else delivery.allow('connection-lost', session.nick);
    for (const session of readers) {
      const isRequeued = eventsOf(session, id).some(({ attrs }) => timesRequeued(String(attrs.id), rest) > 0);
      if (isRequeued) delivery.allow('requeued', id, session.nick);
      else delivery.expect('once', { id, to: session }, timesRead(session)).toBe(1);
    }
  }
}

/** Each message that a session reads was sent to its user just so, comes once, and comes in its sender's order. */
function readsWhatWasSent(session: Session, rest: Rest): void {
  const read = messagesOf(session);
  const lastOf = new Map<string, number>();
  for (const stanza of read) {
    const { id } = stanza.attrs;
    const subject = { id: String(id), to: session };
    const sent = rest.messages.find((each) => each.id === id && each.user === session.user);
    delivery.expect('unchanged', subject, contentOf(stanza)).toEqual(sent && contentOf(sent.stanza));
    const [times, requeued] = [read.filter(({ attrs }) => attrs.id === id).length, timesRequeued(subject.id, rest)];
    if (requeued > 0 && times <= 1 + requeued) {
      delivery.allow('requeued', subject.id, session.nick);
      continue;
    }
    delivery.expect('once', subject, times).toBe(1);
    if (sent === undefined) continue; // That has failed as `unchanged`.
    // A message comes late, and says so, if an opt-out has held it back or another session has had it first.
    const mayBeLate = isDelayed(stanza) && (session.hasEverOptedOut || wasWithAnother(sent, session, rest));
    if (mayBeLate || sent.type === 'error') {
      delivery.allow('out-of-order', sent.id, session.nick);
      continue;
    }
    const last = lastOf.get(sent.sender);
    if (last !== undefined) delivery.expect('in order', subject, sent.number).toBeGreaterThan(last);
    lastOf.set(sent.sender, sent.number);
  }
  // Without presence, a client gets nothing again at its next login, under the same name or a new one (T1.f).
  for (const id of receivedBefore(session, rest))
    if (session.hasBeenAvailable) delivery.allow('kept-for-presence', id, session.nick);
    else if (timesRequeued(id, rest) > 0) delivery.allow('requeued', id, session.nick);
    else if (isWithheld(id, session, rest)) delivery.allow('withheld', id, session.nick);
    else delivery.expect('not again', { id, to: session }, knows(session, id)).toBe(false);
}

/** A session reads announcements, what is said in its rooms, and with carbons the chats of its user's other clients. */
function readsCopies(session: Session, rest: Rest): void {
  const { messages, speeches } = rest;
  if (!isReachable(session) || session.isCutShort) return delivery.allow('connection-lost', session.nick);
  for (const { id, isAnnouncement } of speeches.filter(({ listeners }) => listeners.includes(session.nick)))
    if (isAnnouncement) delivery.expect('arrivals', { id, to: session }, hasAnnouncement(session, id)).toBe(true);
    else delivery.expect('said in rooms', { id, to: session }, timesHeard(session, id)).toBe(1);
  const chats = messages.filter(({ type, withCarbons }) => type === 'chat' && withCarbons.includes(session.nick));
  for (const chat of chats.filter(({ content }) => content !== 'off-the-record')) {
    const { id, user, willing } = chat;
    if (user === session.user && willing.length === 0) delivery.allow('any-session', id, session.nick);
    else if (deferringOf(chat, rest).includes(session.client)) delivery.allow('deferred', id, session.nick);
    else delivery.expect('carbons', { id, to: session }, knows(session, id)).toBe(true);
  }
}

export const farewell = new Obligations('welcomes', 'goodbyes of rooms', 'echoes', 'own goodbyes', 'closing tags');

/** Each session reads exactly what it is owed of itself and of its place in each room. At the end, all log out. */
export const second = (options?: ServersOptions, judge = isToldAll) =>
  fc.asyncProperty(historiesFor('visits', options), fc.scheduler(), async (history, scheduler) => {
    await play(history, {
      ...options,
      scheduler,
      lastStep: (session) => (isOver(session) ? undefined : 'close'),
      atRest: ({ sessions }) =>
        sessions.forEach((each) => (isReachable(each) ? judge(each) : farewell.allow('connection-lost', each.nick))),
    });
  });

export const guarantees = [
  guarantee('Presence may choose which of your clients gets a message. It never decides whether you get it', {
    property: first,
    obligations: delivery,
    plainer: arrivals,
  }),
  guarantee('A route closes only after the user has been told that they left', {
    property: second,
    obligations: farewell,
    plainer: (options) => second(options, hasLeftAllRooms),
  }),
] as const;

function isToldAll(session: Session): void {
  isTold(session, session.jid, ownPresence(session));
  for (const room of ROOMS) isTold(session, `${room}/${session.nick}`, answersOf(room, session));
  if (session.state === 'connected') return;
  // Only what comes before the closing tag counts as read. A stop sends none to a client that may resume.
  if (session.state === 'stopped' && session.traits.includes('resumes')) farewell.allow('may-resume', session.nick);
  else farewell.expect('closing tags', { to: session }, session.hasClosingTag).toBe(true);
  hasLeftAllRooms(session);
}

/** The guarantee at its plainest: a session that has ended has read the goodbye of each room that has welcomed it. */
function hasLeftAllRooms(session: Session): void {
  if (session.state === 'connected') return;
  farewell.expectNone('rooms without a goodbye', { to: session }, roomsOf(session));
}

type Answer = 'echoes' | 'own goodbyes' | 'welcomes' | 'goodbyes of rooms';

/** A client reads each presence that it broadcasts, and its goodbye if it is available when it hides or leaves. */
function ownPresence({ steps }: Session): Answer[] {
  const owed: Answer[] = [];
  for (const { does, isHidden, isEnd } of steps) {
    if (does === 'unavailable' || does === 'invisible') owed.push('own goodbyes');
    if ((does === 'available' || does === 'invisible') && !isHidden) owed.push('echoes');
    if ((isHidden || isEnd) && owed.at(-1) === 'echoes') owed.push('own goodbyes');
  }
  return owed;
}

/** A room welcomes each join, and says one goodbye. For a silent room the server says it, when the session ends. */
function answersOf(room: string, session: Session): Answer[] {
  const owed: Answer[] = [];
  for (const step of session.steps) {
    if (step.does === 'join' && step.room === room) owed.push('welcomes');
    const hasLeft = room === SILENT_ROOM ? step.isEnd : !step.rooms.includes(room);
    if (hasLeft && owed.at(-1) === 'welcomes') owed.push('goodbyes of rooms');
  }
  const why = session.state === 'replaced' ? 'replaced' : session.mayBeDisplaced ? 'displaced' : undefined;
  if (why === undefined || owed.length === 0) return owed;
  // Such a session waits for no room: one goodbye stands for all the answers that are still under way.
  farewell.allow(why, session.nick, room);
  // That goodbye then has the welcome's nick, and `hasLeftAllRooms` demands it.
  if (isWelcomedAsFormer(session, room)) return [];
  const answered = Math.max(0, presenceFrom(session, `${room}/${session.nick}`).length - 1);
  return [...owed.slice(0, -1).slice(0, answered), 'goodbyes of rooms'];
}

function isTold(session: Session, from: string, owed: readonly Answer[]): void {
  const told = presenceFrom(session, from);
  for (const [index, kind] of owed.entries()) {
    const type = kind.includes('goodbyes') ? 'unavailable' : 'available';
    farewell.expect(kind, { number: index + 1, from, to: session }, told[index]).toBe(type);
  }
  farewell.expectNone('more presence', { from, to: session }, told.slice(owed.length));
}
