/** A message that no client has received follows the sessions of its account: when they change, the choice among them
 *  is made again. Spec: RFC 6121 §8.5.2.1.1, XEP-0198 §5, XEP-0203; decision 0036. Not here: the choice (choose.ts),
 *  the first decision, and that after the loss of the last copy (decide.ts). @module */
import { takersOf } from './choose.ts';
import { addCopy, isForAside, sendCopies } from './copies.ts';
import { advanceEntry } from './entries.ts';
import { schedule } from './held.ts';
import type { Account, Entry, Host, Session } from './host.ts';
import { advanceReceiver, hasJoined } from './joining.ts';
import { endWait, flush } from './stored.ts';

/** A resource is about to get a message, and gets first what the inbox has had for longer.
 *  @param isForUser it is for the bare JID; until then the resource gets nothing that names another session */
export function catchUp(host: Host, resource: Session, isForUser: boolean): void {
  const { account, hasOptedOut } = resource;
  if (!hasOptedOut) flush(host, resource);
  if (isForUser) endWait(host, resource);
  // The machine would ignore all later messages, so they take no step.
  if (isForUser && !hasOptedOut && !hasJoined(resource)) advanceReceiver(host, resource, { type: 'session.chosen' });
  else if (resource.receiver.hasTag('bound')) advanceReceiver(host, resource, { type: 'session.addressed' });
  if (account.inbox.isOfferDue) offerUnreceived(host, account);
}

/** The sessions of an account have changed. What waits is looked at again, and each message that one more of
 *  them is to have takes another turn. */
export function offerUnreceived(host: Host, account: Account): void {
  if (isStopping(host)) return;
  const { resources, inbox } = account;
  inbox.isOfferDue = false;
  // A single session has every copy, unless one is still in the socket of a session that has ended.
  if (resources.size > 1 || inbox.hasLeftBehind) for (const entry of inbox.entries()) noteTakers(host, entry);
  schedule(host, account);
}

/** At a stop the sessions end one after the other, and none is to get what the one before is still acknowledging. */
const isStopping = ({ ports }: Host): boolean => ports.isStopping?.() === true;

/** The same for one message. */
export function noteTakers(host: Host, entry: Entry): void {
  if (!isStopping(host) && takersOf(host, entry).length > 0) advanceEntry(host, entry, { type: 'sessions.changed' });
}

/** Gives a message to the sessions that are chosen now, and lack it. */
export function offer(host: Host, entry: Entry): void {
  const routes = takersOf(host, entry);
  if (routes.length === 0) return;
  const { message, content } = host.ports.lateContentOf(entry);
  const mayBeAside = isForAside(host, entry, message);
  for (const route of routes) if (!route.hasOptedOut) flush(host, route);
  const copies = routes.map((route) => addCopy(host, entry, route, content, mayBeAside));
  sendCopies(host, copies, true);
}
