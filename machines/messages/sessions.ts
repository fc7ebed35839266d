/** What the life of a session means for the messages of its account. Spec: XEP-0198 §5, DESIGN D10, D11, D17.
 *  Not here: that life (machines/resource/). @module */
import { advanceLogin } from './early.ts';
import { advanceEntry } from './entries.ts';
import type { Parcel } from './entry.ts';
import { releaseBeforeStored, schedule, takeHeld } from './held.ts';
import type { Account, Copy, Host, Session } from './host.ts';
import { catchUp, noteTakers, offerUnreceived } from './offer.ts';
import { advanceReceiver } from './joining.ts';
import { advanceDelivery, beginWait, canFlush, endWait, isBehindStore, offerStored } from './stored.ts';
import { takeTurns } from './turns.ts';

/** The sessions of an account have changed, and what nobody has received follows them. */
export function followSessions(host: Host, account: Account): void {
  for (const session of account.resources.values()) if (session.isAway) endFetching(host, session);
  offerUnreceived(host, account);
  takeTurns(host, account);
}

/** A client fetches the stored messages itself (XEP-0013 §2.2). Those in memory it gets as any other client does. */
export function beginFetching(host: Host, session: Session): void {
  if (session.receiver.hasTag('fetching')) return;
  advanceReceiver(host, session, { type: 'fetch.requested' });
  catchUp(host, session, true);
}

/** A session is away or has ended. If it has fetched the stored messages, the others now get what it has left. */
function endFetching(host: Host, { receiver, account }: Session): void {
  if (!receiver.hasTag('fetching') || host.ports.isStopping?.() === true) return;
  for (const other of account.resources.values()) if (canFlush(other)) offerStored(host, other);
}

/** The filter of a session has changed, and may admit the stored messages that it has withheld (DESIGN D20). */
export function followFilter(host: Host, session: Session): void {
  if (session.account.hasRanges && session.cursor.rewind()) offerStored(host, session);
}

/** A resource has become available: it gets what is stored, and then what nobody has received. What it has had before
 *  is its own now (DESIGN D10). */
export function takeOver(host: Host, session: Session): void {
  const { account, resourcepart } = session;
  advanceReceiver(host, session, { type: 'client.available' });
  for (const entry of account.inbox.entries()) {
    const isSeen = entry.state.hasTag('seen') && entry.receivers.includes(resourcepart);
    if (isSeen) advanceEntry(host, entry, { type: 'client.available' });
  }
  catchUp(host, session, true);
  takeTurns(host, account);
}

/** A client has changed its presence, and the effects of that have been carried out. */
export function followRank(
  host: Host,
  session: Session,
  before: Pick<Session, 'isAvailable' | 'hasOptedOut' | 'priority'>,
): void {
  const { isAvailable, hasOptedOut, priority } = session;
  if (hasOptedOut) endWait(host, session);
  else if (before.hasOptedOut) beginWait(host, session);
  if (hasOptedOut && !before.hasOptedOut) giveBackHeld(host, session);
  // What nobody has received follows the choice among the resources.
  const hasOtherRank = before.isAvailable ? !isAvailable || priority !== before.priority : hasOptedOut;
  if (hasOtherRank) followSessions(host, session.account);
}

/** A session has opted out, and gives up the user's messages that are held for it. They would overtake the stored ones,
 *  which it gets only if it opts in again (RFC 6120 §10.1). With carbons it is owed them whatever its priority. */
function giveBackHeld(host: Host, session: Session): void {
  if (session.hasCarbons === true) return;
  const isForUser = ({ entry }: Parcel & Partial<Copy>): boolean =>
    entry !== undefined && entry.resource !== session.resourcepart;
  for (const { receipt } of takeHeld(host, session, isForUser)) receipt?.(false);
}

/** A session's full socket or window takes more. What was held goes out, in order with what was stored meanwhile. */
export function resumeWriting(host: Host, session: Session): void {
  const isDue = !session.hasOptedOut && !session.isDraining && isBehindStore(host, session);
  if (isDue && !session.login.hasTag('holdsBack')) releaseBeforeStored(host, session);
  advanceDelivery(host, session, { type: 'socket.drained', isBehind: isDue });
  beginWait(host, session);
}

/** A route takes no more messages. Those in its socket go to other sessions before any later one does. */
export function noteDraining(host: Host, session: Session): void {
  advanceLogin(host, session, { type: 'session.ended' });
  for (const entry of session.account.inbox.noteEnded(session)) noteTakers(host, entry);
  // The route may wait for a room, and a later message must not overtake its held copies meanwhile (RFC 6120 §10.1).
  if (session.account.inbox.waiting.stanzasFor(session).some(({ parcel }) => parcel.entry !== undefined))
    schedule(host, session.account);
}

/** A route has left the routing table, and what was held back for it goes elsewhere. */
export function noteClosed(host: Host, session: Session): void {
  advanceDelivery(host, session, { type: 'route.closed' });
  endFetching(host, session);
  takeTurns(host, session.account);
  followSessions(host, session.account);
}
