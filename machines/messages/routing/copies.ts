/** Copies of a message and their receipts. Spec: XEP-0198 §4, DESIGN D10, D11. Not here: what follows from a receipt
 *  (inbox.ts), what counts as one (the host). @module */
import { recordReceiver } from '../sessions/early.ts';
import { advanceEntry } from './entries.ts';
import { isWithoutPresence, markAvailability } from '../entry.ts';
import { put, unhold } from '../order/held.ts';
import type { Copy, Entry, Host } from '../host.ts';
import { invariant } from '../../engine/invariant.ts';
import { isBehindStore } from '../stored.ts';

/** Registers a new copy with its entry. Add all copies before writing the first: otherwise one that is lost at once
 *  would look like the last, and the message would be decided again.
 *  @param isForAside the message is set aside if only clients without available presence receive it */
export function addCopy(host: Host, copy: Copy, isForAside: boolean): void {
  if (isForAside && !copy.session.isAvailable) copy.mark = markAvailability(copy.session);
  advanceEntry(host, copy.entry, { type: 'copy.sent' }, copy);
}

/** Whether a message is set aside if only clients without available presence receive it. That holds if it would have
 *  been stored had those clients not been connected (DESIGN D10). */
export const isForAside = (host: Host, entry: Entry): boolean =>
  entry.account.canSetAside && entry.traits.isStorable && host.ports.filterOf(entry)?.(entry.account) !== false;

/** Writes the new copies of a message, or holds them at its position.
 *  @param isLate other sessions have had copies before */
export function sendCopies(host: Host, copies: readonly Copy[], isLate = false): void {
  for (const { entry, session } of copies) {
    const isInOrder = !isBehindStore(host, session) || session.isHeldBack || session.hasOptedOut || session.isDraining;
    invariant(isInOrder || isUrgent(entry), 'a session gets the stored messages first');
  }
  for (const copy of copies) {
    // This client received the message before another session's failed login requeued it (DESIGN D22).
    if (copy.entry.receivers.includes(copy.session.resourcepart)) copy.receipt?.(true);
    else if (host.ports.prepareSend(copy, isLate)) put(host, copy.session, copy);
  }
}

/** Whether a message may overtake the stored ones. An unarchived error may, because its client must read it before the
 *  server acknowledges the stanza that caused it. */
export const isUrgent = ({ traits, isArchived }: Entry): boolean => traits.routingType === 'error' && !isArchived;

/** Tells an entry that one of its copies was received or lost, unless the entry is already settled. */
export function settleCopy(host: Host, copy: Copy, isReceived: boolean): void {
  if (isReceived && copy.session.account.resources.size > 1) recordReceiver(copy);
  if (copy.entry.isSettled) return;
  const type = !isReceived ? 'copy.lost' : isWithoutPresence(copy) ? 'copy.seen' : 'copy.received';
  advanceEntry(host, copy.entry, { type }, copy);
  if (!isReceived && copy.session.isDraining) takeBackHeld(host, copy.entry);
}

/** Takes back the copies of a message that is never stored, if all that are left are still held. Such a message is not
 *  offered to further sessions (choose.ts), so later ones of its sender would pass it unless it is decided again
 *  (RFC 6120 §10.1). */
function takeBackHeld(host: Host, entry: Entry): void {
  const { account, copies, position, traits } = entry;
  if (traits.isStorable || entry.isArchived || entry.isForOneSession) return;
  // A new decision might drop the message if its sessions are away or have opted out.
  if (copies.some(({ session }) => session.isAway || session.hasOptedOut)) return;
  const held = copies.flatMap(({ session }) => account.inbox.waiting.stanzaFrom(session, position) ?? []);
  if (held.length < copies.length || held.some((each) => each.position !== position)) return;
  for (const each of held) unhold(host, account, each);
  for (const { parcel } of held) parcel.receipt?.(false);
}
