/** Receipts for clients without XEP-0198, which come from the socket: it confirms writes, fills up, stalls or dies.
 *  Spec: RFC 6120 §10.1, §13.12, DESIGN D7, D11; decision 0045. Not here: the machines, and the unconfirmed
 *  messages (../sessions/). @module */
import { stepDelivery } from '../sessions/delivery.ts';
import type { DeliveryEvent } from '../sessions/delivery.ts';
import type { Parcel } from '../sessions/socket-queue.ts';
import { stepStall } from '../sessions/stall.ts';
import type { StallEvent } from '../sessions/stall.ts';
import type { Host, Session } from './contract.ts';

export type SocketEvent =
  /** The socket takes no more, or takes more again. */
  | { readonly type: 'socket.congested' | 'socket.drained' }
  /** The window of a client with acknowledgements takes no more. `socket.drained` opens it again. */
  | { readonly type: 'window.filled' }
  /** The client doesn't take the oldest unconfirmed message. */
  | { readonly type: 'socket.blocked' }
  /** The next message is not overdue after all: the client has sent a stanza, or the connection is gone. */
  | { readonly type: 'socket.exempted' }
  /** The messages in the socket have left the process, up to a number. */
  | { readonly type: 'socket.confirmed'; readonly upTo: number }
  /** The rest never will. */
  | { readonly type: 'socket.lost' };

export function takeSocketEvent(host: Host, session: Session, event: SocketEvent): void {
  switch (event.type) {
    case 'socket.confirmed':
      return conclude(takeWritten(host, session, event.upTo), true);
    case 'socket.congested':
      return congest(host, session);
    case 'window.filled':
      return advanceDelivery(host, session, { type: 'socket.congested' });
    case 'socket.drained':
      return noteDrained(host, session);
    case 'socket.blocked':
      return noteBlocked(host, session);
    case 'socket.exempted':
      return exemptNext(host, session);
    case 'socket.lost':
      return loseUnconfirmed(host, session);
  }
}

export function advanceDelivery(host: Host, session: Session, event: DeliveryEvent): void {
  // The full JID may belong to another session by now, to which observers would attribute the step.
  if (session.delivery.hasTag('closed')) return;
  host.steps.assertRunning(session.account);
  session.delivery = host.transit('delivery', session.jid, stepDelivery, session.delivery, event).state;
}

function advanceStall(host: Host, { socket, account, isClosed, jid }: Session, event: StallEvent): void {
  if (socket === undefined) return;
  host.steps.assertRunning(account);
  const { state, ignored } = stepStall(socket.stall, event);
  if (ignored) return;
  // A socket outlives its route, and observers would attribute the step to the next session of the full JID.
  if (!isClosed) host.transit('stall', jid, stepStall, socket.stall, event);
  socket.stall = state;
}

/** Marks the unconfirmed messages in the other sessions' sockets as overdue, when a client binds or becomes available.
 *  If such a socket is blocked, the new client gets its messages too (stall.ts). */
export function markOtherSocketsOverdue(host: Host, newcomer: Session): void {
  for (const other of newcomer.account.resources.values()) {
    if (other === newcomer) continue;
    const socket = other.socket ?? host.ports.openSocket?.(other);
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
function noteBlocked(host: Host, session: Session): void {
  if (session.socket === undefined) return;
  if (session.socket.parcels.length > 0 || session.isStalled) advanceStall(host, session, { type: 'socket.blocked' });
}

/** Holds back a session's stanzas, because its socket is full or dead. */
function congest(host: Host, session: Session): void {
  if (!session.canCongest) return;
  advanceDelivery(host, session, { type: 'socket.congested' });
  const isUnreported = session.socket?.confirms === false && session.socket.parcels.length > 0;
  if (isUnreported || isBlockedWhileEmpty(session)) advanceStall(host, session, { type: 'socket.congested' });
}

/** Resumes writing after a full socket has drained. If it has unconfirmed messages, it counts as blocked until those
 *  are confirmed. */
function noteDrained(host: Host, session: Session): void {
  if (session.socket?.parcels.length === 0) advanceStall(host, session, { type: 'socket.unblocked' });
  advanceDelivery(host, session, { type: 'socket.drained' });
}

/** Stops treating the next message as overdue, for example because the client has shown that it is alive. */
function exemptNext(host: Host, session: Session): void {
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

function conclude(parcels: readonly Parcel[], isSent: boolean): void {
  for (const parcel of parcels) {
    const { waiters } = parcel;
    parcel.waiters = undefined;
    if (waiters !== undefined) for (const waiter of waiters) waiter(isSent);
  }
}

/** Gives back the messages that a dead connection has not confirmed. */
function loseUnconfirmed(host: Host, session: Session): void {
  if (session.socket !== undefined) session.socket.isLost = true;
  const unconfirmed = takeWritten(host, session, Infinity);
  // A write to the dead socket would wrongly count as sent.
  congest(host, session);
  host.ports.returnUnsent?.(session, unconfirmed);
  conclude(unconfirmed, false);
}
