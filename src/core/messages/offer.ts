/** A message that no client has received follows the sessions of its account: when they change, the choice among them
 *  is made again. Spec: RFC 6121 §8.5.2.1.1, XEP-0198 §5, XEP-0203; decision 0036. Not here: the choice (choose.ts),
 *  the first decision, and that after the loss of the last copy (deliver.ts). @module */
import { parse } from 'ltx';
import type { Fetched } from '../archive/fetched.ts';
import type { InboxHost } from '../kernel/delivery-hosts.ts';
import { socketOf, write } from '../kernel/write.ts';
import { kinds } from '../stanzas/kind.ts';
import { parcelAs, parcelOf } from '../state/parcel.ts';
import type { Account, Copy, Entry, Resource } from '../state/resources.ts';
import { takersOf } from './choose.ts';
import { endWait, flush } from './delivery.ts';
import { advanceEntry } from './entries.ts';
import { schedule } from './held.ts';
import { isForAside, stamp } from './offline.ts';
import { addCopy, sendCopies } from './receipts.ts';

/** A resource is about to get a message, and gets first what the inbox has had for longer.
 *  @param isForUser it is for the bare JID; until then the resource gets nothing that names another session */
export function catchUp(host: InboxHost, resource: Resource, isForUser: boolean): void {
  const { account, cursor, hasOptedOut } = resource;
  if (!hasOptedOut) flush(host, resource);
  if (isForUser) endWait(host, resource);
  const isFirst = cursor.join(isForUser && !hasOptedOut ? account.inbox.lastPosition : -Infinity);
  if (isFirst || account.inbox.isOfferDue) offerUnreceived(host, account);
}

/** A client has bound a resource, or has become available. Another session is stalled if its transport is blocked
 *  with a message that is overdue now. */
export function noteArrival(newcomer: Resource): void {
  for (const other of newcomer.account.resources.values()) {
    const { outbox, stream, socket } = other;
    if (other !== newcomer) (outbox === undefined && stream.confirms ? socketOf(other) : socket)?.markOverdue();
    newcomer.account.inbox.isOfferDue ||= other.isStalled;
  }
}

/** A route takes no more messages. Those in its socket go to other sessions before any later one does. */
export function noteDraining(host: InboxHost, resource: Resource): void {
  for (const entry of resource.account.inbox.noteEnded(resource)) noteTakers(host, entry);
}

/** The sessions of an account have changed. What waits is looked at again, and each message that one more of
 *  them is to have takes another turn. */
export function offerUnreceived(host: InboxHost, account: Account): void {
  if (isStopping(host)) return;
  const { resources, inbox } = account;
  inbox.isOfferDue = false;
  // A single session has every copy, unless one is still in the socket of a session that has ended.
  if (resources.size > 1 || inbox.hasLeftBehind) for (const entry of inbox.entries()) noteTakers(host, entry);
  schedule(host, account);
}

/** At a stop the sessions end one after the other, and none is to get what the one before is still acknowledging. */
const isStopping = ({ shutdown }: InboxHost): boolean => shutdown.value === 'stopping';

/** The same for one message. */
export function noteTakers(host: InboxHost, entry: Entry): void {
  if (!isStopping(host) && takersOf(host, entry).length > 0) advanceEntry(host, entry, { type: 'sessions.changed' });
}

/** Gives a message to the sessions that are chosen now, and lack it. */
export function offer(host: InboxHost, entry: Entry): void {
  const routes = takersOf(host, entry);
  if (routes.length === 0) return;
  const message = parse(entry.xml);
  stamp(host, message, entry.at);
  const [stanza, mayBeAside] = [parcelOf(message), isForAside(host, entry, message)];
  for (const route of routes) if (!route.hasOptedOut) flush(host, route);
  sendCopies(
    host,
    routes.map((route) => addCopy(host, entry, route, stanza, mayBeAside)),
    isFetched,
  );
}

/** A client that has read a message in the archive is not sent it again (XEP-0313 §6.3). */
const isFetched = ({ route: { cursor, outbox }, entry }: Copy): boolean =>
  cursor.hasFetched(entry.archived) && outbox?.hasArchiveResult !== true;

/** Sends a client a page of its archive.
 *  @param range what it has read without a gap then, and is spared from the inbox */
export function sendResults(
  host: InboxHost,
  resource: Resource,
  results: readonly string[],
  range: Fetched['range'],
): void {
  for (const xml of results) write(host, resource, parcelAs(kinds.result, xml));
  if (range !== undefined) resource.cursor.noteFetched(...range);
}
