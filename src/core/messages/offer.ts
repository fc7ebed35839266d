/** A message that no client has received follows the sessions of its account: when they change, the choice among them
 *  is made again. Spec: RFC 6121 §8.5.2.1.1, XEP-0198 §5, XEP-0203; decision 0036. Not here: the first decision, and
 *  that after the loss of the last copy (deliver.ts). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { which } from '../../../machines/which.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { admits } from '../privacy/filter.ts';
import type { Account, Entry, Resource } from '../state/resources.ts';
import { NS } from '../xml/namespaces.ts';
import { serialize } from '../xml/writer.ts';
import { passesBy, routingTypeOf } from './content.ts';
import { flush } from './delivery.ts';
import { resume, withoutReleasing } from './held.ts';
import { isForAside, stamp } from './offline.ts';
import { addCopy, putCopy, receiptOf } from './receipts.ts';

/** A resource has become available: it gets what is stored, and then what nobody has received. What it has had before
 *  is its own now (DESIGN D10). */
export function takeOver(kernel: Kernel, resource: Resource): void {
  const { account, cursor, resourcepart } = resource;
  cursor.takeovers += 1;
  cursor.seenAvailable = cursor.seen;
  cursor.since = undefined;
  if (account.canSetAside) cursor.upTo = 0;
  for (const entry of account.inbox.entries()) {
    const isSeen = entry.state.value === 'seen' && entry.receivers.includes(resourcepart);
    if (isSeen) kernel.wiring.inbox(entry, { type: 'client.available' });
  }
  catchUp(kernel, resource, true);
}

/** A resource is about to get a message, and gets first what the inbox has had for longer.
 *  @param isForUser it is for the bare JID; until then the resource gets nothing that names another session */
export function catchUp(kernel: Kernel, resource: Resource, isForUser: boolean): void {
  const { account, cursor } = resource;
  if (resource.hasOptedOut) return;
  flush(kernel, resource);
  if (cursor.since !== undefined && !(isForUser && cursor.since === -Infinity)) return;
  cursor.since = isForUser ? account.inbox.lastPosition : -Infinity;
  offerUnreceived(kernel, account);
}

/** The sessions of an account have changed. What waits is looked at again, and each message that one more of
 *  them is to have takes another turn. */
export function offerUnreceived(kernel: Kernel, account: Account): void {
  // At a stop the sessions end one after the other, and none is to get what the one before is still acknowledging.
  if (kernel.shutdown.value === 'stopping') return;
  withoutReleasing(kernel, account, () => {
    // A single session has every copy, unless one is still in the socket of a session that has ended.
    const { resources, inbox } = account;
    for (const entry of resources.size > 1 ? inbox.entries() : inbox.entriesAboutToBeAside()) noteTakers(kernel, entry);
    resume(kernel, account);
  });
}

/** The same for one message. */
export function noteTakers(kernel: Kernel, entry: Entry): void {
  if (takersOf(kernel, entry).length > 0) kernel.wiring.inbox(entry, { type: 'sessions.changed' });
}

/** The connected sessions that would be chosen for a message now, and lack it. */
function takersOf(kernel: Kernel, entry: Entry): readonly Resource[] {
  const { account, about, copies, position, to } = entry;
  // The copy of a session that is ending is about to be received or lost.
  const isEnding = copies.some(({ route, isWritten }) => route.isDraining && !isWritten);
  const isPending = copies.length > 0 && !entry.isSettled && !isEnding;
  const addressee = copies.find(({ route }) => route.jid === to.full)?.route;
  if (!isPending || addressee?.isDetached === false) return [];
  let message: Element | undefined;
  // Other messages would go to no other session if theirs ended (RFC 6121 §8.5.3.2.1).
  const isForAny =
    about?.type === 'chat'
    || entry.archived !== undefined
    || (about?.type === 'normal' && (!to.resource || routingTypeOf((message = parse(entry.xml))) === 'chat'));
  const isEligible = (route: Resource): boolean =>
    !route.isDraining
    && !route.hasOptedOut
    && (account.privacy === undefined || admits(kernel, route, (message ??= parse(entry.xml))));
  const [first, ...rest] = isForAny ? [...account.resources.values()].filter(isEligible) : [];
  // While a connected session has a copy, the message is not worth coming behind later ones.
  const isStranded = copies.every(({ route }) => route.isDetached || route.isHeldBack || route.isDraining);
  const isInTime = ({ cursor: { since = -Infinity, lastSent } }: Resource): boolean =>
    (addressee === undefined || position <= since)
    && (isStranded || entry.isDelivered || position > Math.max(lastSent, account.inbox.lastStored));
  const chosen = first === undefined ? [] : which('chat', [first, ...rest]);
  return chosen.filter((route) => !route.isDetached && isInTime(route) && !entry.hasReached(route));
}

/** Gives a message to those sessions. */
export function offer(kernel: Kernel, entry: Entry): void {
  const routes = takersOf(kernel, entry);
  const message = routes.length > 0 ? parse(entry.xml) : undefined;
  if (message === undefined || passesBy(message) !== undefined) return;
  stamp(kernel, message, entry.at);
  const [xml, mayBeAside] = [serialize(message), isForAside(kernel, entry.account, message)];
  for (const route of routes) flush(kernel, route);
  for (const copy of routes.map((route) => addCopy(kernel, entry, route, xml, mayBeAside))) {
    // A client that has read the message in the archive is not sent it again (XEP-0313 §6.3).
    const { cursor, outbox } = copy.route;
    if (cursor.fetched?.has(entry.archived) && outbox?.holds(NS.archive) !== true) receiptOf(kernel, copy)(true);
    else putCopy(kernel, copy);
  }
}
