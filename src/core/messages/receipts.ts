/** The receipts of a message's copies. A copy is received when its client acknowledges it, or else when its
 *  transport confirms it. Spec: XEP-0198 §4, DESIGN D11; decision 0045. Not here: what follows from a receipt
 *  (machines/messages/inbox.ts), what a dead socket leaves unconfirmed (congested.ts). @module */
import { noteCopy, noteSession } from '../../../machines/account/advance.ts';
import type { InboxHost } from '../kernel/delivery-hosts.ts';
import type { InboxMessage, Parcel, Receipt } from '../state/parcel.ts';
import type { Copy, Entry, Resource } from '../state/resources.ts';
import { isCopy } from '../state/resources.ts';
import { reportDelivery } from './report.ts';
import { updateLater, updateNote } from './unreceived.ts';

/** While a question to a socket has no answer, a message counts as gone once so many characters follow it. */
const MOST_UNCONFIRMED = 4_194_304;

/** Makes the copy of a message for a session. */
export function createCopy(
  host: InboxHost,
  entry: Entry,
  session: Resource,
  { xml, kind }: Pick<Parcel, 'xml' | 'kind'>,
): Copy {
  const receipt: Receipt = (isReceived) => {
    if (isReceived) reportDelivery(host, copy);
    noteCopy(host, copy, { type: 'copy.settled', isReceived });
  };
  const copy: Copy = { xml, kind, receipt, at: entry.at, entry, sequence: undefined, session, mark: undefined };
  return copy;
}

/** Whether a copy is to be written. A client that has read a message in the archive is not sent it again (XEP-0313
 *  §6.3), and that result stands in for the copy.
 *  @param isLate other sessions have had copies before */
export function prepareSend(copy: Copy, isLate: boolean): boolean {
  const { entry, session } = copy;
  if (!isLate || !session.cursor.hasFetched(entry.archived) || session.outbox?.hasArchiveResult === true) {
    tracked(session, entry, copy);
    return true;
  }
  if (session.socket?.parcels.some(({ kind }) => kind.source === 'archive') === true) session.socket.attach(copy);
  copy.receipt?.(true);
  return false;
}

/** Has the receipt of a parcel also spare the route's device a push notification. */
export function tracked({ push }: Resource, message: InboxMessage, parcel: Parcel): Parcel {
  if (push !== undefined) parcel.receipt = push.track(message, parcel.receipt);
  return parcel;
}

/** The messages in the socket of a route have left the process, up to a number. */
export function confirmWritten(host: InboxHost, session: Resource | undefined, sequence: number): void {
  if (session?.socket !== undefined)
    noteSession(host, session, { type: 'socket.confirmed', upTo: Math.min(sequence, session.socket.written) });
}

/** Gets the count of a transport that doesn't confirm by itself. The only effect that waits for a socket is a request
 *  to the store, so the core makes a cheap one. */
export function askSocket(host: InboxHost, session: Resource): void {
  const { socket, account } = session;
  if (socket?.confirms !== false) return;
  while (socket.length > MOST_UNCONFIRMED && socket.parcels.length > 1)
    confirmWritten(host, session, socket.parcels[0]?.sequence ?? Infinity);
  if (socket.isAsked || socket.parcels.length === 0) return;
  const { written, stream } = socket;
  const confirmed = (): void => {
    socket.isAsked = false;
    confirmWritten(host, session, written);
    updateNote(host, account.jid);
    askIfAwaited(host, session);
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
export function askIfAwaited({ inboxes, notes }: InboxHost, session: Resource): void {
  const keepsAccount = ({ copies }: Entry): boolean =>
    session.route.hasTag('closed') && (notes !== undefined || copies.length > 1);
  const isAwaited = (parcel: Parcel): boolean =>
    isCopy(parcel) && !parcel.entry.isSettled && (keepsAccount(parcel.entry) || parcel.mark !== undefined);
  if (session.socket?.confirms === false && session.socket.parcels.some(isAwaited)) inboxes.add('toAsk', session);
}
