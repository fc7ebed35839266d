/** The nick of each session in each room. The machines need none, but a room may ignore a goodbye that
 *  is not sent to the occupant's address. Spec: XEP-0045 §7.14. @module */
import type { SessionRecord } from '../../machines/account/records.ts';
import { isOwedGoodbye } from '../../machines/resource/addresses.ts';
import { isOwing } from '../../machines/resource/visit.ts';

const nicks = new WeakMap<SessionRecord, Map<string, string>>();

export const nickOf = (session: SessionRecord, room: string): string | undefined => nicks.get(session)?.get(room);

export function setNick(session: SessionRecord, room: string, nick: string): void {
  nicks.getOrInsertComputed(session, () => new Map()).set(room, nick);
}

/** Forgets a nick once neither the session nor the room owes a goodbye. */
export function pruneNick(session: SessionRecord, room: string): void {
  const visit = session.visits?.get(room);
  if (!isOwedGoodbye(session, room) && (visit === undefined || !isOwing(visit.state))) nicks.get(session)?.delete(room);
}
