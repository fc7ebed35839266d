/** Receipts for clients without XEP-0198, which come from the socket: it confirms writes, fills up, stalls or dies.
 *  Spec: RFC 6120 §10.1, §13.12, DESIGN D7, D11; decision 0045. Not here: the states (stall.ts, delivery.ts), the
 *  unconfirmed messages (socket-queue.ts). @module */
import { settleCopy } from '../routing/copies.ts';
import { advanceEntry } from '../routing/entries.ts';
import { requeueForOffer } from '../routing/offer.ts';
import type { Parcel } from '../entry.ts';
import type { Copy, Host, Session } from '../host.ts';
import { schedule } from '../order/held.ts';
import { reroutePending, resumeWriting } from './sessions.ts';
import { stepStall } from '../stall.ts';
import type { StallEvent } from '../stall.ts';
import { advanceDelivery } from '../stored.ts';

const isCopy = (parcel: Parcel): parcel is Copy => parcel.entry !== undefined && 'session' in parcel;

function advanceStall(host: Host, { socket, account, isClosed, jid }: Session, event: StallEvent): void {
  if (socket === undefined) return;
  host.steps.assertRunning(account);
  const { state, effects, ignored } = stepStall(socket.stall, event);
  if (ignored) return;
  // A socket outlives its route, and observers would attribute the step to the next session of the full JID.
  if (!isClosed) host.transit('stall', jid, stepStall, socket.stall, event);
  // New messages go to other sessions from now on, or to this one again. They must get the earlier ones first.
  if (state.hasTag('stalled') !== socket.stall.hasTag('stalled')) account.inbox.isOfferDue = true;
  // What waits for a detached session now holds up the messages for this one (`isWaitedFor`).
  if (socket.stall.hasTag('stalled') && !state.hasTag('stalled')) schedule(host, account);
  socket.stall = state;
  for (const { type } of effects) {
    if (type === 'offerNow') reroutePending(host, account);
    else if (type === 'offerLater') account.inbox.isOfferDue = true;
  }
}

/** Marks the unconfirmed messages in the other sessions' sockets as overdue, when a client binds or becomes available.
 *  If such a socket is blocked, the new client gets its messages too (stall.ts). */
export function markOtherSocketsOverdue(host: Host, newcomer: Session): void {
  for (const other of newcomer.account.resources.values()) {
    if (other === newcomer) continue;
    const socket = other.socket ?? host.ports.openSocket(other);
    socket?.markOverdue();
    if (socket?.hasOverdue !== true) continue;
    if (isBlockedWhileEmpty(other)) advanceStall(host, other, { type: 'socket.congested' });
    advanceStall(host, other, { type: 'client.arrived' });
  }
}

/** Whether a full socket has no unconfirmed message. The transport can't report it as blocked, since the next message
 *  would be held and never written. */
const isBlockedWhileEmpty = (session: Session): boolean =>
  session.isCongested && session.socket?.parcels.length === 0 && session.socket.hasOverdue;

/** Called when the transport reports that a client is not reading a message that was written to it. */
export function noteBlocked(host: Host, session: Session): void {
  if (session.socket === undefined) return;
  if (session.socket.parcels.length > 0 || session.isStalled) advanceStall(host, session, { type: 'socket.blocked' });
}

/** Holds back a session's stanzas, because its socket is full or dead. */
export function congest(host: Host, session: Session): void {
  if (!session.canCongest) return;
  advanceDelivery(host, session, { type: 'socket.congested' });
  const isUnreported = session.socket?.confirms === false && session.socket.parcels.length > 0;
  if (isUnreported || isBlockedWhileEmpty(session)) advanceStall(host, session, { type: 'socket.congested' });
}

/** Resumes writing after a full socket has drained. If it has unconfirmed messages, it counts as blocked until those
 *  are confirmed. */
export function noteDrained(host: Host, session: Session): void {
  if (session.socket?.parcels.length === 0) advanceStall(host, session, { type: 'socket.unblocked' });
  resumeWriting(host, session);
}

/** Stops treating the next message as overdue, for example because the client has shown that it is alive. */
export function exemptNext(host: Host, session: Session): void {
  if (session.socket?.hasOverdue !== true) return;
  session.socket.exemptNext();
  if (!session.socket.hasOverdue) advanceStall(host, session, { type: 'overdue.cleared' });
}

/** Removes the messages up to a number from a socket's queue. In the usual case of a reading client, the stall machine
 *  would ignore the events, so it is not stepped. */
function takeWritten(host: Host, session: Session, upTo: number): readonly Parcel[] {
  const { socket } = session;
  if (socket === undefined) return [];
  const taken = socket.take(upTo);
  if (socket.stall.hasTag('reading')) return taken;
  advanceStall(host, session, { type: isBlockedWhileEmpty(session) ? 'socket.congested' : 'socket.unblocked' });
  if (!socket.hasOverdue) advanceStall(host, session, { type: 'overdue.cleared' });
  return taken;
}

/** A copy has entered the queue of its socket. */
export function noteWritten(host: Host, copy: Copy): void {
  const { entry, session, mark } = copy;
  if (entry.isSettled) return;
  advanceEntry(host, entry, { type: 'copy.written' }, copy);
  if (session.socket?.confirms !== false) return;
  if (mark !== undefined) host.inboxes.add('toAsk', session);
  host.ports.presumed(entry);
}

/** Settles a socket's messages up to a number as received, because they have left the process. */
export function confirm(host: Host, session: Session, sequence: number): void {
  for (const parcel of takeWritten(host, session, sequence)) {
    parcel.waiters?.splice(0).forEach((waiter) => waiter(true));
    if (!isCopy(parcel)) continue;
    const isLast = parcel.entry.copies.length === 1;
    settleCopy(host, parcel, true);
    if (isLast && parcel.entry.isSettled) parcel.entry.dropText?.();
  }
}

/** Reroutes the messages that a dead connection has not confirmed. */
export function loseUnconfirmed(host: Host, session: Session): void {
  if (session.socket !== undefined) session.socket.isLost = true;
  const unconfirmed = takeWritten(host, session, Infinity);
  const lost = host.ports.reportUnsent(session, unconfirmed);
  // Hold back later stanzas. A write to the dead socket would wrongly count as sent.
  congest(host, session);
  for (const { waiters } of lost) waiters?.splice(0).forEach((waiter) => waiter(false));
  for (const parcel of lost) {
    if (host.ports.readmit(session, parcel)) continue;
    if (!isCopy(parcel)) continue;
    // The sessions that are chosen now get it before the store does, as they get the earlier ones (order/storing.ts).
    if (parcel.entry.state.hasTag('seen')) requeueForOffer(host, parcel.entry);
    settleCopy(host, parcel, false);
  }
  reroutePending(host, session.account);
}
