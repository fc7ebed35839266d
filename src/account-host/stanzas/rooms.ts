/** Presence between a session and a room, as the events of its visit. Spec: XEP-0045 §7.2, §7.14. @module */
import type { XmlElement } from '../../../machines/stanzas/element.ts';
import { answerOf } from '../../../machines/stanzas/presence.ts';
import { bareOf } from './address.ts';
import type { Address } from './address.ts';
import type { Router } from './router.ts';
import type { Session } from './session.ts';

export function sendToRoom(router: Router, session: Session, presence: XmlElement, to: Address): void {
  const { rooms } = session;
  if (!rooms.has(to.bare) && rooms.size >= router.limits.rooms) return router.refuse(presence, 'resource-constraint');
  const type = presence.attrs['type'] === undefined ? 'directed.available' : 'directed.unavailable';
  router.tell(session, { type, room: to.bare, nick: to.resource }, presence);
}

/** Gives the accounts what a room says about the occupant itself. It may be late for the session that has caused it.
 *  @returns false for other presence */
export function receiveFromRoom(router: Router, presence: XmlElement, from: Address, to: Address): boolean {
  const [room, { bare: user, resource }] = [from.bare, to];
  if (resource === undefined) return false;
  const session = router.sessions.at(user, resource);
  const answer = answerOf(presence, from, session?.rooms.get(room));
  if (answer === undefined) return false;
  if (router.phase === 'stopped') return true;
  const isWelcome = answer.type === 'room.entered';
  if (isWelcome && session?.rooms.has(room) === false && !admitsWelcome(router, session, from)) return true;
  const event = { ...answer, resource, room, ...(isWelcome && { nick: from.resource }) };
  router.accounts.send(user, event, { cause: presence, onSafe: () => session && forgetIfLeft(router, session, room) });
  return true;
}

/** A join without `<x/>` has passed for directed presence, and becomes a visit now. Anybody can send a welcome that
 *  nothing has asked for, so those count towards the limit too. */
function admitsWelcome(router: Router, session: Session, { bare: room, resource: nick }: Address): boolean {
  const inside = (router.stateOf(session)?.visits ?? []).filter(
    ({ room: other, visit: { value } }) =>
      other !== room && typeof value === 'object' && (!('outside' in value) || value.outside === 'unrequested'),
  );
  if (inside.length >= router.limits.rooms) return false;
  const told = [...session.directed].filter(([address, state]) => bareOf(address) === room && state.hasTag('told'));
  for (const [address] of told) session.directed.delete(address);
  if (told.length > 0) router.tell(session, { type: 'directed.available', room, nick });
  return true;
}

function forgetIfLeft(router: Router, session: Session, room: string): void {
  if (!session.rooms.has(room)) return;
  if (router.stateOf(session)?.rooms.some((each) => each.room === room) !== true) session.rooms.delete(room);
}
