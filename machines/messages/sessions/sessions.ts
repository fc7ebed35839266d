/** Reroutes an account's messages when a session changes its presence, drains or closes. Spec: XEP-0198 §5, DESIGN D10,
 *  D11, D17. Not here: the lifecycle itself (machines/resource/). @module */
import { advanceLogin } from './early.ts';
import { advanceEntry } from '../routing/entries.ts';
import type { Parcel } from '../entry.ts';
import { releaseBeforeStored, schedule, takeHeld } from '../order/held.ts';
import type { Account, Copy, Host, Session } from '../host.ts';
import { catchUp, requeueForOffer, offerUnreceived } from '../routing/offer.ts';
import { advanceReceiver } from './joining.ts';
import { advanceDelivery, beginWait, takesStored, endWait, isBehindStore, offerStored } from '../stored.ts';
import { runDueWork } from '../order/turns.ts';

/** Chooses the recipients of all unreceived messages again, because the account's sessions have changed. */
export function reroutePending(host: Host, account: Account): void {
  for (const session of account.resources.values()) if (session.isAway) endFetching(host, session);
  offerUnreceived(host, account);
  runDueWork(host, account);
}

/** Lets a client fetch its stored messages itself (XEP-0013 §2.2). Messages in memory are still sent to it. */
export function beginFetching(host: Host, session: Session): void {
  if (session.receiver.hasTag('fetching')) return;
  advanceReceiver(host, session, { type: 'fetch.requested' });
  catchUp(host, session, true);
}

/** Offers the stored messages to the other sessions, when a client that was fetching them is away or has ended. */
function endFetching(host: Host, { receiver, account }: Session): void {
  if (!receiver.hasTag('fetching') || host.inboxes.isStopping) return;
  for (const other of account.resources.values()) if (takesStored(other)) offerStored(host, other);
}

/** Reads the store again after a session's filter has changed, since it may now admit withheld messages
 *  (DESIGN D20). */
export function onFilterWidened(host: Host, session: Session): void {
  if (session.account.hasRanges && session.cursor.rewind()) offerStored(host, session);
}

/** Sends a session that has become available the stored messages, and then the unreceived ones in memory. Messages that
 *  it received earlier now count as delivered, and are no longer set aside (DESIGN D10). */
export function onAvailable(host: Host, session: Session): void {
  const { account, resourcepart } = session;
  advanceReceiver(host, session, { type: 'client.available' });
  for (const entry of account.inbox.entries()) {
    const isSeen = entry.state.hasTag('seen') && entry.receivers.includes(resourcepart);
    if (isSeen) advanceEntry(host, entry, { type: 'client.available' });
  }
  catchUp(host, session, true);
  runDueWork(host, account);
}

/** Adjusts delivery to a session's new presence. Called after the effects of the presence machine. */
export function onPresenceChanged(
  host: Host,
  session: Session,
  before: Pick<Session, 'isAvailable' | 'hasOptedOut' | 'priority'>,
): void {
  const { isAvailable, hasOptedOut, priority } = session;
  if (hasOptedOut) endWait(host, session);
  else if (before.hasOptedOut) beginWait(host, session);
  if (hasOptedOut && !before.hasOptedOut) giveBackHeld(host, session);
  // Another rank may change which sessions are chosen for the unreceived messages.
  const hasOtherRank = before.isAvailable ? !isAvailable || priority !== before.priority : hasOptedOut;
  if (hasOtherRank) reroutePending(host, session.account);
}

/** Reroutes the messages that are held for a session which has opted out, except those for its full JID. If written,
 *  they would overtake the stored messages, which it gets only after opting in again (RFC 6120 §10.1). A session with
 *  carbons keeps its copies, since it gets messages at any priority. */
function giveBackHeld(host: Host, session: Session): void {
  if (session.hasCarbons === true) return;
  const isForUser = ({ entry }: Parcel & Partial<Copy>): boolean =>
    entry !== undefined && entry.resourcepart !== session.resourcepart;
  for (const { receipt } of takeHeld(host, session, isForUser)) receipt?.(false);
}

/** Releases a session's held stanzas when its socket or window has room again, in order with any stored meanwhile. */
export function resumeWriting(host: Host, session: Session): void {
  const isDue = !session.hasOptedOut && !session.isDraining && isBehindStore(host, session);
  if (isDue && !session.login.hasTag('holdsBack')) releaseBeforeStored(host, session);
  advanceDelivery(host, session, { type: 'socket.drained', isBehind: isDue });
  beginWait(host, session);
}

/** Called when a route stops taking messages. Offers those in its socket to other sessions, before any later one. */
export function noteDraining(host: Host, session: Session): void {
  advanceLogin(host, session, { type: 'session.ended' });
  for (const entry of session.account.inbox.noteEnded(session)) requeueForOffer(host, entry);
  // The route may wait for a room, and a later message must not overtake its held copies meanwhile (RFC 6120 §10.1).
  if (session.account.inbox.waiting.stanzasFor(session).some(({ parcel }) => parcel.entry !== undefined))
    schedule(host, session.account);
}

/** Called when a route has closed. Reroutes what was held for its session. */
export function noteClosed(host: Host, session: Session): void {
  advanceDelivery(host, session, { type: 'route.closed' });
  endFetching(host, session);
  runDueWork(host, session.account);
  reroutePending(host, session.account);
}
