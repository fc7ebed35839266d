/** Offers unreceived messages to additional sessions when the sessions of an account change. Spec: RFC 6121 §8.5.2.1.1,
 *  XEP-0198 §5, XEP-0203; decision 0036. Not here: the choice (choose.ts), the first decision, and that after the loss
 *  of the last copy (decide.ts). @module */
import { additionalRecipientsOf } from './choose.ts';
import { addCopy, isForAside, sendCopies } from './copies.ts';
import { advanceEntry } from './entries.ts';
import { schedule, scheduleAllPostponed } from '../order/held.ts';
import type { Account, Entry, Host, Session } from '../host.ts';
import { advanceReceiver, hasJoined } from '../sessions/joining.ts';
import { endWait, startOfflineDelivery } from '../stored.ts';

/** Sends a session the older messages that it lacks, because it is about to get a newer one.
 *  @param isForUser the newer one is for the bare JID. Before such a message, a session gets none that was addressed to
 *  another session */
export function catchUp(host: Host, session: Session, isForUser: boolean): void {
  const { account, hasOptedOut } = session;
  if (!hasOptedOut) startOfflineDelivery(host, session);
  if (isForUser) endWait(host, session);
  // The receiver machine ignores these events after the first, so skip its step for later messages.
  if (isForUser && !hasOptedOut && !hasJoined(session)) advanceReceiver(host, session, { type: 'session.chosen' });
  else if (session.receiver.hasTag('bound')) advanceReceiver(host, session, { type: 'session.addressed' });
  if (account.inbox.isOfferDue) offerUnreceived(host, account);
}

/** Schedules a pass over the backlog, and a turn for each message that now has an additional recipient. */
export function offerUnreceived(host: Host, account: Account): void {
  // At a stop the sessions end one after the other. A later one must not get what an earlier one may still acknowledge.
  if (host.inboxes.isStopping) return;
  const { resources, inbox } = account;
  inbox.isOfferDue = false;
  // A single session has every copy, unless one is still in the socket of a session that has ended.
  if (resources.size > 1 || inbox.hasOrphans) for (const entry of inbox.entries()) requeueForOffer(host, entry);
  scheduleAllPostponed(host, account);
  schedule(host, account);
}

/** Gives a message another turn if it now has an additional recipient. */
export function requeueForOffer(host: Host, entry: Entry): void {
  if (!host.inboxes.isStopping && additionalRecipientsOf(host, entry).length > 0)
    advanceEntry(host, entry, { type: 'sessions.changed' });
}

/** Gives a message to the sessions that are chosen now, and lack it. */
export function offer(host: Host, entry: Entry): void {
  const sessions = additionalRecipientsOf(host, entry);
  if (sessions.length === 0) return;
  // The sessions have changed since earlier messages had their turns, so these get another one, and this one follows.
  if (entry.account.inbox.isOfferDue && !host.inboxes.isStopping) return offerUnreceived(host, entry.account);
  const copies = host.ports.createDelayedCopies(entry, sessions);
  const mayBeAside = isForAside(host, entry);
  for (const session of sessions) if (!session.hasOptedOut) startOfflineDelivery(host, session);
  for (const copy of copies) addCopy(host, copy, mayBeAside && copy.session.resourcepart !== entry.resourcepart);
  sendCopies(host, copies, true);
}
