/** What the socket of a client without acknowledgements means for the messages of its account: it confirms them, is
 *  full, stalls or dies. Spec: RFC 6120 §10.1, §13.12, DESIGN D7, D11; decision 0045. Not here: the states (stall.ts,
 *  delivery.ts), the unconfirmed messages (socket-queue.ts). @module */
import { settleCopy } from './copies.ts';
import { advanceEntry } from './entries.ts';
import type { Parcel } from './entry.ts';
import type { Copy, Host, Session } from './host.ts';
import { followSessions, resumeWriting } from './sessions.ts';
import { stepStall } from './stall.ts';
import type { StallEvent } from './stall.ts';
import { advanceDelivery } from './stored.ts';

const isCopy = (parcel: Parcel): parcel is Copy => parcel.entry !== undefined;

function advanceStall(host: Host, { socket, account, isClosed, jid }: Session, event: StallEvent): void {
  if (socket === undefined) return;
  host.steps.assertRunning(account);
  const { state, effects, ignored } = stepStall(socket.stall, event);
  if (ignored) return;
  // A socket outlives its route, and observers would attribute the step to the next session of the full JID.
  if (!isClosed) host.transit('stall', jid, stepStall, socket.stall, event);
  socket.stall = state;
  for (const { type } of effects) {
    if (type === 'offerNow') followSessions(host, account);
    else if (type === 'offerLater') account.inbox.isOfferDue = true;
  }
}

/** A client has bound a resource, or has become available. The messages in the other sockets are overdue now. */
export function noteArrival(host: Host, newcomer: Session): void {
  for (const other of newcomer.account.resources.values()) {
    if (other === newcomer) continue;
    const socket = other.socket ?? host.ports.openSocket?.(other);
    socket?.markOverdue();
    if (socket?.hasOverdue !== true) continue;
    if (isBlockedWhileEmpty(other)) advanceStall(host, other, { type: 'socket.congested' });
    advanceStall(host, other, { type: 'client.arrived' });
  }
}

/** The next message would be held back, so the transport will never report it as blocked. */
const isBlockedWhileEmpty = (resource: Session): boolean =>
  resource.isCongested && resource.socket?.parcels.length === 0 && resource.socket.hasOverdue;

/** A client doesn't take a message that was written to it. Another client may have come since that write. */
export function noteBlocked(host: Host, resource: Session): void {
  if (resource.socket === undefined) return;
  if (resource.socket.parcels.length > 0 || resource.isStalled)
    advanceStall(host, resource, { type: 'socket.blocked' });
}

/** A socket takes no more: it is full, or dead. */
export function congest(host: Host, resource: Session): void {
  if (!resource.canCongest) return;
  advanceDelivery(host, resource, { type: 'socket.congested' });
  const isUnreported = resource.socket?.confirms === false && resource.socket.parcels.length > 0;
  if (isUnreported || isBlockedWhileEmpty(resource)) advanceStall(host, resource, { type: 'socket.congested' });
}

/** A full socket has drained. If it has messages, their confirmation unblocks it. */
export function noteDrained(host: Host, resource: Session): void {
  if (resource.socket?.parcels.length === 0) advanceStall(host, resource, { type: 'socket.unblocked' });
  resumeWriting(host, resource);
}

/** Only written messages stay overdue. */
export function exemptNext(host: Host, resource: Session): void {
  if (resource.socket?.hasOverdue !== true) return;
  resource.socket.exemptNext();
  if (!resource.socket.hasOverdue) advanceStall(host, resource, { type: 'overdue.cleared' });
}

/** Takes the messages up to a number out of a socket's queue. That of a client that simply reads steps no machine. */
function takeWritten(host: Host, resource: Session, upTo: number): readonly Parcel[] {
  const { socket } = resource;
  if (socket === undefined) return [];
  const taken = socket.take(upTo);
  if (socket.stall.hasTag('reading')) return taken;
  advanceStall(host, resource, { type: isBlockedWhileEmpty(resource) ? 'socket.congested' : 'socket.unblocked' });
  if (!socket.hasOverdue) advanceStall(host, resource, { type: 'overdue.cleared' });
  return taken;
}

/** A copy has entered the queue of its socket. */
export function noteWritten(host: Host, copy: Copy): void {
  const { entry, route, mark } = copy;
  if (entry.hasLeft) return;
  advanceEntry(host, entry, { type: 'copy.written' }, copy);
  if (route.socket?.confirms !== false) return;
  if (mark !== undefined) host.inboxes.add('toAsk', route);
  host.ports.presumed?.(entry);
}

/** The messages in a socket have left the process, up to a number. */
export function confirm(host: Host, route: Session, sequence: number): void {
  for (const parcel of takeWritten(host, route, sequence)) {
    parcel.waiters?.splice(0).forEach((waiter) => waiter(true));
    if (!isCopy(parcel)) continue;
    const isLast = parcel.entry.copies.length === 1;
    settleCopy(host, parcel, true);
    if (isLast) parcel.entry.dropText?.();
  }
}

/** A connection is gone, and what it has not confirmed takes another turn. */
export function loseUnconfirmed(host: Host, resource: Session): void {
  const unconfirmed = takeWritten(host, resource, Infinity);
  const lost = host.ports.reportUnsent?.(resource, unconfirmed) ?? unconfirmed;
  // Anything written from now on would pass for sent.
  congest(host, resource);
  for (const { waiters } of lost) waiters?.splice(0).forEach((waiter) => waiter(false));
  for (const parcel of lost) {
    if (host.ports.readmit?.(resource, parcel) === true) continue;
    if (isCopy(parcel)) settleCopy(host, parcel, false);
  }
  followSessions(host, resource.account);
}
