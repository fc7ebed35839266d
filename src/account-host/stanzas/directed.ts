/** Presence between a session and one address, which may be in a room. Spec: RFC 6121 §4.6, XEP-0045 §7.2, §7.14. Not
 *  here: who has been told, and which rooms owe a goodbye (machines/resource/). @module */
import { isPlaceTaken, partFrom, placesTaken } from '../../../machines/resource/addresses.ts';
import { isVisiting, owingRooms } from '../../../machines/resource/record.ts';
import { isOwing } from '../../../machines/resource/visit.ts';
import type { XmlElement } from '../../../machines/stanzas/element.ts';
import { answerOf, isJoin, meaningOf } from '../../../machines/stanzas/presence.ts';
import type { AddressedSession, Farewell } from './account.ts';
import { addressOf } from './address.ts';
import type { Address } from './address.ts';
import type { Envelope } from './envelope.ts';
import { isStillGone, listenersOf, receiveProbe, sendPresence, writePresence } from './presence.ts';
import type { Speaker } from './presence.ts';
import type { Router } from './router.ts';
import type { Session } from './session.ts';
import { serialize, withAttributes } from './xml.ts';

/** Takes a client's presence for one address. */
export function sendDirected(router: Router, session: Session, presence: XmlElement, to: Address): void {
  const [record, isAvailable] = [router.recordOf(session), presence.attrs['type'] === undefined];
  if (record === undefined) return;
  if (isAvailable) router.accountOf(session.user)?.forgetParted(record);
  if (isAvailable && !hasPlace(router, record, to, isJoin(presence)))
    return router.refuse(presence, 'resource-constraint');
  const type = isAvailable ? 'directed.available' : 'directed.unavailable';
  router.tell(session, { type, room: to.jid, isJoin: isJoin(presence) }, presence);
}

function hasPlace({ limits }: Router, record: AddressedSession, to: Address, isJoining: boolean): boolean {
  const rooms = owingRooms(record);
  if (rooms.includes(to.bare) && isPlaceTaken(record, to.jid)) return true;
  if (isJoining && to.resource !== undefined && !rooms.includes(to.bare)) return rooms.length < limits.rooms;
  // A join without `<x/>` becomes a visit only at its welcome, so there may be more rooms than the limit.
  return isPlaceTaken(record, to.jid) || placesTaken(record) - Math.min(rooms.length, limits.rooms) < limits.directed;
}

/** Sends on a client's presence that its machines have taken. Her own sessions get it at once, as they do her
 *  broadcasts. */
export function routeDirected(router: Router, session: Session, presence: XmlElement, to: Address): void {
  if (to.bare === session.user) return writePresence(router, presence, to);
  const onRefused = (): void =>
    router.afterStep(() => {
      const record = router.recordOf(session);
      // Nobody has been told, so nobody is owed a goodbye.
      if (record !== undefined && !isVisiting(record, to.bare) && presence.attrs['type'] === undefined)
        router.accountOf(session.user)?.tell(record, { type: 'directed.forgotten', room: to.jid });
    });
  const { length } = serialize(presence);
  router.send({ stanza: presence, sender: session.user, source: 'host', session, length, onRefused }, to);
}

/** Says goodbye to an address that was told by name.
 *  @param farewell the broadcast of the same step, which the address may hear */
export function sendGoodbye(router: Router, speaker: Speaker, goodbye: XmlElement, to: Address, farewell?: Farewell) {
  const { user, resource } = speaker;
  const listens = (): boolean =>
    to.resource === undefined || listenersOf(router, to.bare).some(({ jid }) => jid === to.jid);
  const shown = (): XmlElement | undefined => router.sessions.at(user, resource)?.presence;
  const before = shown();
  // A repeated goodbye must not undo a later broadcast that the address has heard as a subscriber.
  const isDue = (): boolean => isStillGone(router, speaker, to, shown() !== before && listens());
  const send = (): void => {
    if (farewell?.told.has(to.bare) === true && listens()) return;
    sendPresence(router, speaker, goodbye, to, isDue);
  };
  if (to.bare !== user) router.queues.add(user, { use: send });
  // A route may close in this step.
  else if (farewell === undefined || !listens()) writePresence(router, withAttributes(goodbye, { to: to.jid }), to);
}

/** Takes presence for a user of this domain, in its sender's turn. */
export function receivePresence(router: Router, { stanza, sender, source }: Envelope, to: Address): void {
  const from = addressOf(stanza.attrs['from'] ?? router.domain);
  if (stanza.attrs['type'] === 'probe') return from && receiveProbe(router, sender, from, to, stanza);
  if (from === undefined || source !== 'deliver') return writePresence(router, stanza, to);
  // A room may answer within the step that has written to it, and more than once.
  router.afterStep(() => hear(router, stanza, from, to));
}

/** Takes presence from beyond this domain's clients. It may be late for the session that has caused it. */
function hear(router: Router, presence: XmlElement, from: Address, to: Address): void {
  const { bare: user, resource = '' } = to;
  const record = from.resource === undefined ? undefined : router.accountOf(user)?.sessionAt(resource);
  const visit = record?.visits?.get(from.bare);
  const wasOwing = visit !== undefined && isOwing(visit.state);
  const meaning = meaningOf(presence, from, visit);
  if (record === undefined || meaning === 'ordinary') writePresence(router, presence, to);
  else if (meaning !== 'withheld' && router.phase !== 'stopped' && (record.isReachable || visit !== undefined))
    router.accounts.send(user, { ...meaning, resource, room: from.bare, nick: from.resource }, { cause: presence });
  const { type } = presence.attrs;
  if (wasOwing || (type !== 'unavailable' && type !== 'error')) return;
  const parting = { at: router.clock.now(), isKnown: answerOf(presence, from)?.type === 'room.left' };
  for (const session of router.sessions.of(user)) {
    const told = (to.full ?? session.jid) === session.jid ? router.recordOf(session) : undefined;
    if (told !== undefined) partFrom(told, from, parting);
  }
}
