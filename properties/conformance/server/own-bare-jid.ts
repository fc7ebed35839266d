/** Presence that a client directs to its own bare JID. RFC 6121 §4.6 doesn't treat that case, and Prosody takes such
 *  presence for one without an address, so that the client becomes available or unavailable. @module */
import type { Act, History } from '../../random/arbitrary/history.ts';
import { isOwn } from '../../presence.property.ts';
import type { Run } from '../../random/world/run.ts';
import { stanzasOf } from './explained.ts';
import { readHistory } from './notation.ts';

/** The history that shows what a server makes of it. */
export const toOwnBareJid: History = readHistory('romeo/a connect, romeo/a available romeo');

/** Whether the client of {@link toOwnBareJid} has read its presence. Directed presence to a bare JID goes only to
 *  available resources (RFC 6121 §8.5.2.1.2), so it has become one. */
export const isTakenAsBroadcast = ({ sessions: [session] }: Run): boolean =>
  session !== undefined
  && stanzasOf(session, 'presence').some((each) => isOwn(session, each) && each.attrs.type === undefined);

/** The same history for such a server, in steps that the judges understand as it does. */
export const withBroadcasts = (history: History): History =>
  history.map(({ by, deed }): Act => {
    if (deed.do !== 'directed' || deed.to !== `${by.name}@localhost`) return { by, deed };
    return { by, deed: deed.isAvailable ? { do: 'available', priority: 0 } : { do: 'unavailable' } };
  });
