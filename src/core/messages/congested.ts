/** The socket of a client that doesn't acknowledge is full, or dead. Stanzas for a full one wait in the core, where
 *  they outlive the connection; messages that a dead one gives back are decided about again. Spec: RFC 6121 §8.5, RFC
 *  6120 §10.1, DESIGN D7. Not here: what waits (held.ts), who else has a message (receipts.ts), clients that
 *  acknowledge (write.ts), when a socket is full (the runtime). @module */
import { parse } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { StreamId } from '../input.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { OwedMessage } from '../state/outbox.ts';
import type { Copy, Resource } from '../state/resources.ts';
import { parseJid } from '../stanzas/jid.ts';
import { childElements } from '../stanzas/stanza.ts';
import { NS } from '../xml/namespaces.ts';
import { readmit } from './deliver.ts';
import { advanceDelivery, isBehind } from './delivery.ts';
import { releaseBeforeStored, withoutReleasing } from './held.ts';
import { offerUnreceived } from './offer.ts';
import { settleCopy, settleWritten } from './receipts.ts';
import { reportReturn } from './report.ts';
import { isSigned, keptTextOf } from './returned.ts';

/** The socket of a client takes no more: it is full, or dead. */
export function congest(kernel: Kernel, resource: Resource | undefined): void {
  if (resource === undefined || resource.outbox !== undefined || resource.isDraining || resource.isCongested) return;
  advanceDelivery(kernel, resource, { type: 'socket.congested' });
}

/** The socket has drained; release the stanzas held for this client, in order with what was stored meanwhile. */
export function relieve(kernel: Kernel, resource: Resource | undefined): void {
  if (resource === undefined || !resource.isCongested) return;
  const isDue = !resource.hasOptedOut && !resource.isDraining && isBehind(kernel, resource);
  if (isDue) releaseBeforeStored(kernel, resource);
  advanceDelivery(kernel, resource, { type: 'socket.drained', isBehind: isDue });
}

/** A connection is gone, and these stanzas were written to it and have not left the process. The messages among them
 *  are decided about again unless another client has them. The route may have closed long before. */
export function takeBack(kernel: Kernel, stream: StreamId, stanzas: readonly string[]): void {
  const resource = kernel.sockets.get(stream);
  if (resource === undefined) return;
  const { jid } = resource.account;
  const account = kernel.accounts.get(jid) ?? resource.account;
  const unsent = takeUnsent(resource, unacknowledgeable(resource, stanzas));
  // A message without a record was written before all that have one, and went to no other client.
  const sole = unsent.flatMap(({ xml, copy }) => (copy === undefined ? (soleCopy(kernel, jid, xml) ?? []) : []));
  const copies = unsent.flatMap(({ copy }) => copy ?? []);
  const lost = [...sole, ...copies.map(({ entry }) => entry).filter((entry) => entry.copies.length === 1)];
  withoutReleasing(kernel, account, () => {
    for (const owed of sole) reportReturn(kernel, owed, resource, true);
    for (const { entry } of copies) reportReturn(kernel, entry, resource, !entry.isDelivered);
    kernel.push?.returned(resource, lost);
    // Anything written from now on would not be given back, and would pass for sent.
    congest(kernel, resource);
    // The last messages take their former positions, and older ones go just before. A reloaded inbox numbers from 1
    // again, so there they all go first.
    const positions = (account === resource.account && resource.cursor.unrecorded) || [0];
    for (const [at, owed] of sole.entries()) {
      const index = positions.length - sole.length + at;
      readmit(kernel, owed, positions[index] ?? Math.min(...positions) + index / 1e6);
    }
    for (const copy of copies) settleCopy(kernel, copy, false);
    offerUnreceived(kernel, account);
  });
}

/** The same for a client of a former home of the account, whose records are gone with that home. Offline messages
 *  are still in the store; another message comes again even if another client has got it. */
export function takeBackOrphaned(kernel: Kernel, account: BareJid, stanzas: readonly string[]): void {
  if (kernel.departures.has(account)) return;
  for (const xml of stanzas) {
    const isLive = xml.startsWith('<message') && !xml.endsWith('>Offline Storage</delay></message>');
    const owed = isLive ? soleCopy(kernel, account, xml) : undefined;
    if (owed !== undefined) readmit(kernel, owed);
  }
}

/** The core has been told that a connection is gone. Its route stays open while earlier stanzas of the client wait for
 *  the store, and nothing more may be written to it meanwhile. */
export function loseSocket(kernel: Kernel, stream: StreamId): void {
  const resource = kernel.sockets.get(stream);
  kernel.sockets.delete(stream);
  congest(kernel, resource);
  // What it has not given back has left.
  if (resource !== undefined) settleWritten(kernel, resource);
}

/** Those that were written before the client enabled acknowledgements; the others have receipts (write.ts). */
function unacknowledgeable({ outbox }: Resource, stanzas: readonly string[]): readonly string[] {
  if (outbox === undefined) return stanzas;
  return stanzas.slice(0, stanzas.findIndex((xml) => xml.startsWith('<enabled')) + 1);
}

/** The live messages among the unsent stanzas of a resource, each with its record, which is taken out. */
function takeUnsent({ written, cursor }: Resource, stanzas: readonly string[]) {
  const records = new Map<string, Copy[]>(written?.copies.map(({ xml }) => [xml, []]));
  for (const copy of written?.copies ?? []) records.get(copy.xml)?.push(copy);
  // From the end, since an identical message before them may have left.
  const unsent = stanzas
    .filter((xml) => xml.startsWith('<message') && !cursor.pages.some((page) => page.has(xml)))
    .toReversed()
    .map((xml) => ({ xml, copy: records.get(xml)?.pop() }))
    .toReversed();
  // A result of the archive may have stood in for a copy (offer.ts).
  for (const copy of stanzas.some((xml) => xml.includes(NS.archive)) ? [...records.values()].flat() : [])
    if (cursor.fetched?.has(copy.entry.archived) === true) unsent.push({ xml: copy.xml, copy });
  for (const { copy } of unsent) if (copy !== undefined) copy.isWritten = false;
  if (written !== undefined) written.copies = written.copies.filter(({ isWritten }) => isWritten);
  return unsent;
}

/** A message without a record went to no other client. Undefined for a carbon or a result of the archive, which only
 *  wraps a message that has had its own fate. */
function soleCopy(kernel: Kernel, account: BareJid, xml: string): OwedMessage | undefined {
  const message = parse(xml);
  const { from = account, to: address = account } = message.attrs;
  const isWrapper =
    from === account
    && childElements(message).some(({ attrs: { xmlns } }) => xmlns === NS.carbons || xmlns === NS.archive);
  const to = isWrapper ? undefined : parseJid(address);
  return to && { xml: isSigned(kernel, message) ? keptTextOf(kernel, message) : xml, to, at: kernel.at };
}
