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
import { holdFirst, sendersOf } from './held.ts';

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

/** Its connection is gone, and these stanzas were written and have not left. Messages among them are decided about once more when the route closes, before all
 *  that has come after them. */
export function takeBack(kernel: Kernel, stream: StreamId, stanzas: readonly string[]): void {
  const resource = kernel.streams.get(stream)?.resource;
  if (resource === undefined || resource.outbox !== undefined) return;
  const messages = stanzas.flatMap((xml) => (xml.startsWith('<message') && resource.cursor.page?.has(xml) !== true ? againOf(kernel, resource, xml) : []));
  if (messages.length === 0) return;
  congest(kernel, resource);
  holdFirst(kernel, resource.account, messages);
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
