/** Runs the stall machine of a client that doesn't acknowledge. Spec: DESIGN D11; decision 0045. Not here: the states
 *  (machines/messages/stall.ts), the unconfirmed messages (state/socket-queue.ts). @module */
import { changeAccount } from '../../../machines/account/advance.ts';
import { followSessions } from '../../../machines/messages/sessions.ts';
import { stepStall } from '../../../machines/messages/stall.ts';
import type { StallEvent } from '../../../machines/messages/stall.ts';
import type { InboxHost } from '../kernel/delivery-hosts.ts';
import { socketOf } from '../kernel/write.ts';
import type { Parcel } from '../state/parcel.ts';
import type { Resource } from '../state/resources.ts';

function advanceStall(host: InboxHost, { socket, account, route, jid }: Resource, event: StallEvent): void {
  if (socket === undefined) return;
  const { state, effects, ignored } = stepStall(socket.stall, event);
  if (ignored) return;
  // A socket outlives its route, and observers would attribute the step to the next session of the full JID.
  if (!route.hasTag('closed')) host.transit('stall', jid, stepStall, socket.stall, event);
  socket.stall = state;
  for (const { type } of effects) {
    if (type === 'offerNow') changeAccount(host, account, 'socket.stalled', () => followSessions(host, account));
    else if (type === 'offerLater') account.inbox.isOfferDue = true;
  }
}

/** A client has bound a resource, or has become available. The messages in the other sockets are overdue now. */
export function noteArrival(host: InboxHost, newcomer: Resource): void {
  for (const other of newcomer.account.resources.values()) {
    if (other === newcomer) continue;
    const socket = other.outbox === undefined && other.stream.confirms ? socketOf(other) : other.socket;
    socket?.markOverdue();
    if (socket?.hasOverdue !== true) continue;
    if (isBlockedWhileEmpty(other)) advanceStall(host, other, { type: 'socket.congested' });
    advanceStall(host, other, { type: 'client.arrived' });
  }
}

/** The next message would wait in the core, so the transport will never report it as blocked. */
const isBlockedWhileEmpty = (resource: Resource): boolean =>
  resource.isCongested && resource.socket?.parcels.length === 0 && resource.socket.hasOverdue;

/** A client doesn't take a message that was written to it. Another client may have come since that write. */
export function noteBlocked(host: InboxHost, resource: Resource | undefined): void {
  if (resource?.socket === undefined) return;
  if (resource.socket.parcels.length > 0 || resource.isStalled)
    advanceStall(host, resource, { type: 'socket.blocked' });
}

/** The socket of a client has become full. */
export function noteCongested(host: InboxHost, resource: Resource): void {
  const isUnreported = resource.socket?.confirms === false && resource.socket.parcels.length > 0;
  if (isUnreported || isBlockedWhileEmpty(resource)) advanceStall(host, resource, { type: 'socket.congested' });
}

/** The socket of a client has drained. If it has messages, their confirmation unblocks it. */
export function noteDrained(host: InboxHost, resource: Resource): void {
  if (resource.socket?.parcels.length === 0) advanceStall(host, resource, { type: 'socket.unblocked' });
}

/** The next message is not overdue after all: the client has sent a stanza, or the connection is gone. */
export function exemptNext(host: InboxHost, resource: Resource | undefined): void {
  if (resource?.socket?.hasOverdue !== true) return;
  resource.socket.exemptNext();
  if (!resource.socket.hasOverdue) advanceStall(host, resource, { type: 'overdue.cleared' });
}

/** Takes the messages up to a number out of a socket's queue. A client that simply reads takes no step. */
export function takeWritten(host: InboxHost, resource: Resource | undefined, upTo: number): readonly Parcel[] {
  if (resource?.socket === undefined) return [];
  const { socket } = resource;
  const taken = socket.take(upTo);
  if (socket.stall.hasTag('reading')) return taken;
  advanceStall(host, resource, { type: isBlockedWhileEmpty(resource) ? 'socket.congested' : 'socket.unblocked' });
  if (!socket.hasOverdue) advanceStall(host, resource, { type: 'overdue.cleared' });
  return taken;
}
