/** Outsiders: addresses of other domains that have sent available presence to a client, and are neither its contacts
 *  nor its rooms. They are remembered, so that the client can be sent their unavailable presence when the user blocks
 *  them. Spec: XEP-0016 §2.10. Not here: the sending of that presence (privacy-change.ts). @module */
import type { Element } from 'ltx';
import { isSubscribed } from '../accounts/contacts.ts';
import { isOfDomain } from '../kernel/destination.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { isComing } from '../messages/coming.ts';
import { admits } from '../privacy/filter.ts';
import { parseJid } from '../stanzas/jid.ts';
import type { Jid } from '../stanzas/jid.ts';
import type { Account, Resource } from '../state/resources.ts';
import { detached } from '../xml/detached.ts';

/** Anybody can send presence from any number of addresses, so a session remembers only the latest. */
const mostOutsiders = 100;

/** Notes presence for the sessions of an account that it reaches. */
export function noteOutsider(kernel: Kernel, account: Account, to: Jid, stanza: Element): void {
  const { from = '', type } = stanza.attrs;
  const sender = type === undefined || type === 'unavailable' ? parseJid(from) : undefined;
  if (sender === undefined || isOfDomain(kernel, sender)) return;
  const address = sender.full ?? sender.bare;
  for (const resource of account.resources.values()) {
    if (to.full === undefined ? !resource.hearsPresence && !isComing(resource) : resource.jid !== to.full) continue;
    if (type === 'unavailable') forgetOutsider(resource, address);
    else if (!isKnown(resource, sender) && admits(kernel, resource, stanza)) remember(resource, address);
  }
}

/** Whether a session gets a sender's presence anyway: by a subscription, or because it is in that room. */
function isKnown({ account: { roster }, hearsPresence, visits }: Resource, { bare }: Jid): boolean {
  const isInRoom = (visits?.get(bare)?.state.context.visits ?? 0) > 0;
  return isInRoom || (hearsPresence && roster !== undefined && isSubscribed(roster, bare));
}

function remember(resource: Resource, address: string): void {
  const outsiders = (resource.outsiders ??= new Set());
  outsiders.delete(address);
  outsiders.add(detached(address));
  const [oldest = address] = outsiders;
  if (outsiders.size > mostOutsiders) outsiders.delete(oldest);
}

/** Forgets an address; a bare JID stands for all its resources too. */
export function forgetOutsider({ outsiders }: Resource, address: string): void {
  for (const each of outsiders ?? []) if (each === address || parseJid(each)?.bare === address) outsiders?.delete(each);
}
