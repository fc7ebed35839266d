/** What the theorems about rooms share: why a client and a room may disagree about a visit. @module */
import type { Session } from '../client/session.ts';
import { citing } from '../excuses.ts';
import type { Excuse } from '../excuses.ts';
import type { Failure } from '../failures.ts';
import type { World } from '../world.ts';

/** What {@link excuseOfVisit} can say. */
export const VISIT_LOSSES = ['store-refused', 'link-down'] as const;

/** The failure that has touched the last visit of a session to a room, from its request to enter. A room knows
 *  only the full JID, so a session that has made no request has the visit of the last one that has. */
export function excuseOfVisit(world: World, session: Session, room: string): Excuse | undefined {
  const { failures, sessions } = world;
  const parties = [session.jid, room];
  const visitor = sessions.findLast(
    ({ jid, begunAt, enteredAt }) => jid === session.jid && begunAt <= session.begunAt && enteredAt.has(room),
  );
  const since = visitor?.enteredAt.get(room) ?? session.begunAt;
  // A visit needs the store where it begins, changes or ends.
  const askedAt = visitor?.askedAt.get(room) ?? since;
  const refusalAt = (at: number): Failure | undefined => failures.during(['store'], parties, at);
  return (
    citing('link-down', failures.find(['limits'], parties, since))
    ?? citing('store-refused', refusalAt(since) ?? refusalAt(askedAt) ?? world.refusalOf(session))
  );
}
