/** Copies of a message and their receipts. A copy is received when its client acknowledges it, or else when its
 *  transport confirms it. Spec: XEP-0198 §4, DESIGN D11; decision 0045. Not here: what follows from a receipt
 *  (machines/inbox.ts), what a dead socket leaves unconfirmed (congested.ts). @module */
import { invariant } from '../invariant.ts';
import type { InboxHost } from '../kernel/delivery-hosts.ts';
import { isWithoutPresence } from '../state/entry.ts';
import type { Notice, Parcel, Receipt } from '../state/parcel.ts';
import type { Copy, Entry, Resource } from '../state/resources.ts';
import { isCopy } from '../state/resources.ts';
import { watchAvailability } from './delivery.ts';
import { advanceEntry } from './entries.ts';
import { put } from './held.ts';
import { reportDelivery } from './report.ts';
import { updateLater, updateNote } from './unreceived.ts';

/** While a question to a socket has no answer, a message counts as gone once so many characters follow it. */
const MOST_UNCONFIRMED = 4_194_304;

/** Gives a session a copy, which is still to be written. Add all copies of a message before the first is written: one
 *  that is lost at once must not pass for the last.
 *  @param isForAside the message is set aside if only clients without available presence receive it */
export function addCopy(
  host: InboxHost,
  entry: Entry,
  route: Resource,
  { xml, kind }: Pick<Parcel, 'xml' | 'kind'>,
  isForAside: boolean,
): Copy {
  const wasAvailable = isForAside && !route.isAvailable ? watchAvailability(route) : undefined;
  const receipt: Receipt = (isReceived) => {
    if (isReceived) reportDelivery(host, copy);
    if (copy.sequence === undefined) settleCopy(host, copy, isReceived);
    else noteWritten(host, copy);
  };
  const copy: Copy = { xml, kind, receipt, entry, sequence: undefined, route, wasAvailable };
  advanceEntry(host, entry, { type: 'copy.sent' }, copy);
  return copy;
}

/** Puts the new copies of a message on their routes, at its position.
 *  @param isFetched tells those for which a result of the archive stands in */
export function sendCopies(host: InboxHost, copies: readonly Copy[], isFetched?: (copy: Copy) => boolean): void {
  for (const { entry, route } of copies) {
    const isInOrder = !route.cursor.isDue(host.at) || route.isHeldBack || route.hasOptedOut || route.isDraining;
    invariant(isInOrder || isUrgent(entry), 'a session gets the stored messages first');
  }
  for (const copy of copies) {
    const { entry, route } = copy;
    if (isFetched?.(copy) === true) {
      if (route.socket?.parcels.some(({ kind }) => kind.source === 'archive') === true) route.socket.attach(copy);
      copy.receipt?.(true);
    } else put(host, route, tracked(route, entry.notice, copy));
  }
}

/** An error that no archive has is written at once, before its message is acknowledged (returned.ts). */
export const isUrgent = ({ traits, archived }: Entry): boolean =>
  traits.routingType === 'error' && archived === undefined;

/** Has the receipt of a parcel also spare the route's device a push notification. */
export function tracked({ push }: Resource, notice: Notice | undefined, parcel: Parcel): Parcel {
  if (push !== undefined && notice !== undefined) parcel.receipt = push.track(notice, parcel.receipt);
  return parcel;
}

/** Tells the message what came of one of its copies, unless it has left the inbox. */
export function settleCopy(host: InboxHost, copy: Copy, isReceived: boolean): void {
  if (copy.entry.hasLeft) return;
  const type = !isReceived ? 'copy.lost' : isWithoutPresence(copy) ? 'copy.seen' : 'copy.received';
  advanceEntry(host, copy.entry, { type }, copy);
}

function noteWritten(host: InboxHost, copy: Copy): void {
  const { entry, route, wasAvailable } = copy;
  if (entry.hasLeft) return;
  advanceEntry(host, entry, { type: 'copy.written' }, copy);
  if (route.socket?.confirms !== false) return;
  if (wasAvailable !== undefined) host.inboxes.toAsk.add(route);
  if (entry.archived !== undefined) updateLater(host, entry.account.jid);
}

/** The messages in the socket of a route have left the process, up to a number. */
export function confirmWritten(host: InboxHost, route: Resource | undefined, sequence: number): void {
  for (const parcel of route?.socket?.take(sequence) ?? []) {
    if (!isCopy(parcel)) continue;
    const isLast = parcel.entry.copies.length === 1;
    settleCopy(host, parcel, true);
    if (isLast) parcel.entry.dropText();
  }
}

/** Gets the count of a transport that doesn't confirm by itself. The only effect that waits for a socket is a request
 *  to the store, so the core makes a cheap one. */
export function askSocket(host: InboxHost, route: Resource): void {
  const { socket, account } = route;
  if (socket?.confirms !== false) return;
  while (socket.length > MOST_UNCONFIRMED && socket.parcels.length > 1)
    confirmWritten(host, route, socket.parcels[0]?.sequence ?? Infinity);
  if (socket.isAsked || socket.parcels.length === 0) return;
  const { written, stream } = socket;
  const confirmed = (): void => {
    socket.isAsked = false;
    confirmWritten(host, route, written);
    updateNote(host, account.jid);
    askIfAwaited(host, route);
  };
  // After a failure only a note asks again; the end of the socket settles the rest.
  const failed = (): void => {
    socket.isAsked = false;
    updateLater(host, account.jid);
  };
  socket.isAsked = true;
  host.ask({ op: 'account.read', account: account.jid }, confirmed, failed, stream);
}

/** Has such a transport asked if its count is awaited: to set a message aside, or to let the account go. */
export function askIfAwaited({ inboxes, notes }: InboxHost, route: Resource): void {
  const keepsAccount = ({ copies }: Entry): boolean =>
    route.route.value === 'closed' && (notes !== undefined || copies.length > 1);
  const isAwaited = (parcel: Parcel): boolean =>
    isCopy(parcel) && !parcel.entry.hasLeft && (keepsAccount(parcel.entry) || parcel.wasAvailable !== undefined);
  if (route.socket?.confirms === false && route.socket.parcels.some(isAwaited)) inboxes.toAsk.add(route);
}
