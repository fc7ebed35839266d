/** Remembers the archived messages that a resource has had and that may come again, from the store or from a dead
 *  socket. Spec: XEP-0359 §3, DESIGN D10. Not here: stored messages and their pages (delivery.ts). @module */
import type { Element } from 'ltx';
import { numberIn } from '../archive/marked.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { Recent } from '../recent.ts';
import type { Resource } from '../state/resources.ts';
import { NS } from '../xml/namespaces.ts';

/** Spares a resource a second delivery of a message. Only its number in the archive tells a message from one that
 *  reads the same. */
export function noteHad(kernel: Kernel, { cursor }: Resource, archived: number | undefined): void {
  if (archived === undefined) return;
  (cursor.copied ??= noneHad(kernel)).set(nameOf({ xml: '', archived }), true);
}

/** Room for all that the store can have: as many as may wait, and as many again that are set aside. */
export const noneHad = ({ config }: Kernel): Recent<true> => new Recent(2 * config.offlineLimit);

/** Whether {@link noteHad} has spared a resource a message. Nearly all are told by their lack of a delay. */
export function hasHad(kernel: Kernel, { account, cursor: { copied } }: Resource, message: Element): boolean {
  if (copied === undefined || message.getChild('delay', NS.delay) === undefined) return false;
  const archived = numberIn(kernel, message, account.jid);
  return archived !== undefined && copied.has(nameOf({ xml: '', archived }));
}

/** A stored message as a resource remembers it. */
export const nameOf = ({ xml, archived }: { readonly xml: string; readonly archived?: number | undefined }): string =>
  archived === undefined ? xml : `archived ${archived}`;
