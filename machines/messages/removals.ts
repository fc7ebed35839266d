/** The receipts of stored messages: the store forgets exactly what was received, or sets it aside unless the session
 *  was available. What is not received, or not forgotten, is sent a second time rather than lost. Spec: XEP-0198 §4,
 *  DESIGN D10, D20. Not here: the sending (pages.ts). @module */
import { STORE_RETRY_MS } from '../resource/clock.ts';
import { AVAILABLE, isAvailableForStored, markAvailability, wasAvailable } from './entry.ts';
import type { Host, Removal, Session, StoredCopy } from './host.ts';
import { hasGap, intersection, lastOf, prefix, prefixEndOf, union } from './ranges.ts';
import type { Ranges } from './ranges.ts';
import { advanceDelivery, canFlush, endReading, readLater } from './stored.ts';

/** A set of messages as a removal names it. */
export const coverOf = (ranges: Ranges): Pick<Removal, 'upTo' | 'ranges'> => ({
  upTo: lastOf(ranges),
  ...(hasGap(ranges) && { ranges }),
});

/** A client has acknowledged one stored message, or never will. Those of one step take one request to the store, and
 *  none of their own if the receipt of their page comes with them. */
export function settleStored(host: Host, resource: Session, { sequence, mark }: StoredCopy, isReceived: boolean): void {
  if (!isReceived) return resource.cursor.noteLost(sequence);
  const toRemove = (host.inboxes.of(resource.account).toRemove ??= new Map());
  const received = toRemove.get(resource) ?? { ranges: [], mark };
  received.ranges.push({ after: resource.account.hasRanges ? sequence - 1 : 0, upTo: sequence });
  toRemove.set(resource, received);
}

/** Has the store give up the part of a page that a client has acknowledged. */
export function removeAcknowledged(host: Host, resource: Session): void {
  const toRemove = host.inboxes.due.get(resource.account)?.toRemove;
  const received = toRemove?.get(resource);
  if (received === undefined) return;
  toRemove?.delete(resource);
  remove(host, resource, { ...coverOf(union(received.ranges)), mark: received.mark, isPartial: true });
}

/** Takes the answer to `awaitReceipt`. */
export function takeReceipt(host: Host, resource: Session, removal: Removal, isReceived: boolean): void {
  if (!isReceived) {
    removeAcknowledged(host, resource);
    return endRemoval(host, resource, removal, false);
  }
  host.inboxes.due.get(resource.account)?.toRemove?.delete(resource);
  remove(host, resource, removal);
}

function remove(host: Host, resource: Session, { upTo, ranges = prefix(upTo), ...rest }: Removal): void {
  const { account, cursor } = resource;
  // A filter may have taken a message out of the session's queue since it was written.
  const received = intersection(ranges, cursor.had);
  const cover = coverOf(account.hasRanges ? received : prefix(prefixEndOf(received)));
  const leavesSome = rest.all !== undefined && prefixEndOf(received) < prefixEndOf(ranges);
  const isAside = account.canSetAside && !wasAvailable(resource, rest.mark);
  host.ports.removeStored(resource, { ...cover, ...rest, ...(leavesSome && { all: 0 }), isAside });
}

/** Takes the answer to `removeStored`. */
export function endRemoval(host: Host, resource: Session, { all, isAside, isPartial }: Removal, isDone: boolean): void {
  if (isPartial === true) return;
  const { account, cursor } = resource;
  const goesOn = all === undefined && (isDone || account.canSetAside) && canFlush(resource);
  if (!isDone) {
    // On a full disk the store can still be read. The next resource that reads it has these messages forgotten.
    cursor.invalidate();
    if (!goesOn) cursor.backOff(host.at + STORE_RETRY_MS);
    if (!goesOn && !resource.isDraining && resource.isReachable) readLater(host, resource);
  }
  if (all === undefined) advanceDelivery(host, resource, { type: goesOn ? 'page.confirmed' : 'reading.ended' });
  else if (isDone && isAside === true) account.inbox.noteSetAside(all);
  else if (isDone) account.inbox.noteEmptied(all);
}

/** A session has come from another home: the stored messages that it was sent there are forgotten once it has them,
 *  and the next page follows. */
export function awaitStored(host: Host, resource: Session): void {
  const { account, cursor, isHeldBack } = resource;
  const { had, seenAvailable } = cursor;
  if (had.length === 0 || !account.inbox.mayHaveStored) return isHeldBack ? endReading(host, resource) : undefined;
  if (seenAvailable !== 0 && !isAvailableForStored(resource))
    host.ports.awaitReceipt(resource, {
      ...coverOf(intersection(had, prefix(seenAvailable))),
      all: 0,
      mark: AVAILABLE,
    });
  const all = isHeldBack ? undefined : 0;
  host.ports.awaitReceipt(resource, { ...coverOf(had), all, mark: markAvailability(resource) });
}
