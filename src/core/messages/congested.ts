/** The socket of a client that doesn't acknowledge is full, or dead. Stanzas for a full one wait in the core, where
 *  they outlive the connection; messages that a dead one gives back are decided about again. Spec: RFC 6121 §8.5, RFC
 *  6120 §10.1, DESIGN D7. Not here: what waits (held.ts), who else has a message (recipients.ts), clients that
 *  acknowledge (write.ts), when a socket is full (the runtime). @module */
import { parse } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { StreamId } from '../input.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { OwedMessage } from '../state/outbox.ts';
import type { Resource } from '../state/resources.ts';
import type { HeldMessage } from '../state/backlog.ts';
import { parseJid } from '../stanzas/jid.ts';
import { childElements } from '../stanzas/stanza.ts';
import { NS } from '../xml/namespaces.ts';
import { decideAgain } from './deliver.ts';
import { advanceDelivery, isBehind } from './delivery.ts';
import { holdFirst, resume, sendersOf } from './held.ts';
import { reportReturn } from './report.ts';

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
  const lost = lostAmong(kernel, resource, unacknowledgeable(resource, stanzas));
  for (const owed of lost) reportReturn(kernel, owed, resource, true);
  kernel.push?.returned(resource, lost);
  const messages = lost.map((owed) => heldOf(kernel, owed));
  if (messages.length === 0) return;
  congest(kernel, resource);
  const account = kernel.accounts.get(resource.account.jid);
  if (account === undefined) return messages.forEach(({ decide }) => decide());
  holdFirst(kernel, account, messages);
  // Only a delivery machine that holds back will release them.
  if (!resource.isHeldBack) resume(kernel, account);
}

/** The same for a client of a former home of the account, whose records are gone with that home. Offline messages
 *  are still in the store; another message comes again even if another client has got it. */
export function takeBackOrphaned(kernel: Kernel, account: BareJid, stanzas: readonly string[]): void {
  if (kernel.departures.has(account)) return;
  for (const xml of stanzas) {
    const isLive = xml.startsWith('<message') && !xml.endsWith('>Offline Storage</delay></message>');
    const owed = isLive ? soleCopy(kernel, account, xml) : undefined;
    if (owed !== undefined) decideAgain(kernel, owed);
  }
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

/** The messages among the unsent stanzas of a resource that no client of the account has or may get, in their order. */
function lostAmong(kernel: Kernel, resource: Resource, stanzas: readonly string[]): readonly OwedMessage[] {
  const all = resource.written?.records ?? [];
  const records = new Map<string, (typeof all)[number][]>(all.map(({ xml }) => [xml, []]));
  for (const record of all) records.get(record.xml)?.push(record);
  // From the end, since an identical message before them may have left.
  const unsent = stanzas
    .filter((xml) => xml.startsWith('<message') && !resource.cursor.pages.some((page) => page.has(xml)))
    .toReversed()
    .map((xml) => ({ xml, record: records.get(xml)?.pop() }))
    .toReversed();
  // From the beginning, since a revoked message may be set aside at once.
  return unsent.flatMap(
    ({ xml, record }) => (record === undefined ? soleCopy(kernel, resource.account.jid, xml) : record.revoke()) ?? [],
  );
}

/** A message without a record went to no other client. Undefined for a carbon or a result of the archive, which only
 *  wraps a message that has had its own fate. */
function soleCopy({ at }: Kernel, account: BareJid, xml: string): OwedMessage | undefined {
  const message = parse(xml);
  const { from = account, to: address = account } = message.attrs;
  const isWrapper =
    from === account
    && childElements(message).some(({ attrs: { xmlns } }) => xmlns === NS.carbons || xmlns === NS.archive);
  const to = isWrapper ? undefined : parseJid(address);
  return to && { xml, to, at };
}

function heldOf(kernel: Kernel, owed: OwedMessage): HeldMessage {
  const { xml, to } = owed;
  const decide = (): void => decideAgain(kernel, owed);
  return { senders: sendersOf(parse(xml)), length: xml.length, to, shown: owed, written: () => xml, decide };
}
