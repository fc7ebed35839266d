/** What is said to many reaches each of them: occupants, subscribers, and all sessions for an announcement.
 *  Spec: XEP-0045 §7.4, §7.5, DESIGN D25. @module */
import type { Rest, Session, Speech } from '../play.ts';
import { absenceOf, isReachable } from './exceptions.ts';
import { delivery } from './obligations.ts';
import { eventsOf, hasAnnouncement, timesHeard, timesRequeued } from './reading.ts';

/** A session reads announcements, and once what is said in its rooms. */
export function readsSpeeches(session: Session, { speeches }: Rest): void {
  if (!isReachable(session) || session.isCutShort) return delivery.allow('connection-lost', session.nick);
  for (const { id, isAnnouncement } of speeches.filter(({ listeners }) => listeners.includes(session.nick)))
    if (isAnnouncement) delivery.expect('arrivals', { id, to: session }, hasAnnouncement(session, id)).toBe(true);
    else delivery.expect('said in rooms', { id, to: session }, timesHeard(session, id)).toBe(1);
}

/** What is said in a room reaches each client of a subscriber that is there, and otherwise the first that can take it.
 *  No session reads it twice. */
export function reachesSubscribers({ id, subscribers, willingNicks, isStored }: Speech, rest: Rest): void {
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
