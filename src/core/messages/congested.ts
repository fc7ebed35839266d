/** A client that reads more slowly than others write to it. What comes for it waits in the core, as behind stored messages, and not in a socket: there it would
 *  be lost with the client, here it is decided about once more. So is what was written and has not left the process when the connection breaks. Spec: RFC 6121
 *  §8.5, RFC 6120 §10.1. Not here: what waits (held.ts), clients that acknowledge what they get, which lose nothing anyway (write.ts), when a socket is full
 *  (the runtime). @module */
import { parse } from 'ltx';
import { which } from '../../../machines/which.ts';
import type { StreamId } from '../input.ts';
import type { Kernel } from '../kernel.ts';
import type { HeldMessage, Resource } from '../resources.ts';
import { parseJid } from '../stanzas/jid.ts';
import { messageTypeOf } from '../stanzas/stanza.ts';
import { aboutOf, decideAgain, reachOf } from './deliver.ts';
import { advanceDelivery, isBehind } from './delivery.ts';
import { holdFirst, resume, sendersOf } from './held.ts';

/** Whether the delivery machine knows that the socket of a resource takes no more. */
const isCongested = ({ delivery }: Resource): boolean => delivery.value === 'congested' || delivery.context.isCongested;

/** The socket of a client takes no more: it is full, or dead. */
export function congest(kernel: Kernel, resource: Resource | undefined): void {
  if (resource === undefined || resource.outbox !== undefined || resource.isDraining || isCongested(resource)) return;
  advanceDelivery(kernel, resource, { type: 'socket.congested' });
}

/** The socket has drained; release the stanzas held for this client, behind what was stored meanwhile. */
export function relieve(kernel: Kernel, resource: Resource | undefined): void {
  if (resource === undefined || !isCongested(resource)) return;
  const isDue = !resource.hasOptedOut && !resource.isDraining && isBehind(kernel, resource);
  advanceDelivery(kernel, resource, { type: 'socket.drained', isBehind: isDue });
}

/** A connection is gone, and these stanzas were written to it and have not left the process. The messages among them
 *  are decided about again, before all that is held back. The route may have closed long before. */
export function takeBack(kernel: Kernel, stream: StreamId, stanzas: readonly string[]): void {
  const resource = kernel.sockets.get(stream);
  if (resource === undefined) return;
  const messages = unacknowledgeable(resource, stanzas)
    .flatMap((xml) => (xml.startsWith('<message') && resource.cursor.page?.has(xml) !== true ? againOf(kernel, resource, xml) : []));
  if (messages.length === 0) return;
  congest(kernel, resource);
  const account = kernel.accounts.get(resource.account.jid);
  if (account === undefined) return messages.forEach(({ decide }) => decide());
  holdFirst(kernel, account, messages);
  // Only a delivery machine that holds back will release them.
  if (!resource.isHeldBack) resume(kernel, account);
}

/** The core has been told that a connection is gone. Its route stays open while earlier stanzas of the client wait for
 *  the store, and nothing more may be written to it meanwhile. */
export function loseSocket(kernel: Kernel, stream: StreamId): void {
  congest(kernel, kernel.sockets.get(stream));
  kernel.sockets.delete(stream);
}

/** Those that were written before the client enabled acknowledgements; the others have receipts (write.ts). */
function unacknowledgeable({ outbox }: Resource, stanzas: readonly string[]): readonly string[] {
  if (outbox === undefined) return stanzas;
  return stanzas.slice(0, stanzas.findIndex((xml) => xml.startsWith('<enabled')) + 1);
}

function againOf(kernel: Kernel, resource: Resource, xml: string): readonly HeldMessage[] {
  const message = parse(xml);
  const to = parseJid(message.attrs.to ?? resource.jid);
  if (to === undefined) return [];
  const type = messageTypeOf(message);
  const reach = reachOf(kernel, message, to);
  // Another client of the user has had it.
  if (reach.reach === 'eligible' && which(type, reach.routes).some((route) => route !== resource)) return [];
  const underWay = { xml, to, at: kernel.at, about: aboutOf(kernel, message, to) };
  return [{ senders: sendersOf(message), length: xml.length, to, written: () => xml, decide: () => decideAgain(kernel, underWay) }];
}
