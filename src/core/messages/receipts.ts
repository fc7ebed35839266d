/** The receipts of a message's copies. A copy is received when its client acknowledges it, or else when its
 *  transport confirms it. Spec: XEP-0198 §4, DESIGN D11; decision 0045. Not here: what follows from a receipt
 *  (machines/inbox/receipts.ts), what a dead socket leaves unconfirmed (congested.ts). @module */
import { noteLog, noteSocket } from '../../../machines/account/advance.ts';
import type { InboxHost } from '../kernel/delivery-hosts.ts';
import type { InboxMessage, Parcel } from '../state/parcel.ts';
import type { Resource } from '../state/resources.ts';

/** While a question to a socket has no answer, a message counts as gone once so many characters follow it. */
const MOST_UNCONFIRMED = 4_194_304;

/** Has the receipt of a parcel also spare the route's device a push notification. */
export function tracked({ push }: Resource, message: InboxMessage, parcel: Parcel): Parcel {
  if (push !== undefined) parcel.receipt = push.track(message, parcel.receipt);
  return parcel;
}

/** The messages in the socket of a route have left the process, up to a number. */
export function confirmWritten(host: InboxHost, session: Resource | undefined, sequence: number): void {
  if (session?.socket !== undefined)
    noteSocket(host, session, { type: 'socket.confirmed', upTo: Math.min(sequence, session.socket.written) });
}

/** A client has shown that its line lives, so it has read what the kernel took a while ago. */
export function noteSignOfLife(host: InboxHost, session: Resource | undefined): void {
  const reader = session?.reader;
  if (session !== undefined && reader?.aged.size) noteLog(host, session.account, { type: 'element.received', reader });
}

/** Gets the counts of the transports that don't confirm by themselves, and for which somebody waits. */
export function askSockets(host: InboxHost): void {
  for (const session of host.inboxes.toAsk) {
    host.inboxes.toAsk.delete(session);
    askSocket(host, session);
  }
}

/** The only effect that waits for a socket is a request to the store, so the core makes a cheap one. */
function askSocket(host: InboxHost, session: Resource): void {
  const { socket, account } = session;
  if (socket?.confirms !== false) return;
  while (socket.length > MOST_UNCONFIRMED && socket.parcels.length > 1)
    confirmWritten(host, session, socket.parcels[0]?.sequence ?? Infinity);
  if (socket.isAsked || socket.parcels.length === 0) return;
  const { written, stream } = socket;
  const confirmed = (): void => {
    socket.isAsked = false;
    confirmWritten(host, session, written);
    askIfAwaited(host, session);
  };
  // After a failure the next message asks again; the end of the socket settles the rest.
  const failed = (): void => void (socket.isAsked = false);
  socket.isAsked = true;
  host.ask({ op: 'account.read', account: account.jid }, confirmed, failed, stream);
}

/** Has such a transport asked if the log waits for its count. */
export function askIfAwaited({ inboxes }: InboxHost, session: Resource): void {
  const { socket } = session;
  if (socket?.confirms === false && socket.parcels.some(({ entry }) => entry !== undefined)) inboxes.toAsk.add(session);
}
