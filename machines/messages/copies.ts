/** Copies of a message and their receipts. Spec: XEP-0198 §4, DESIGN D10, D11. Not here: what follows from a receipt
 *  (inbox.ts), what counts as one (the host). @module */
import { recordReceiver } from './early.ts';
import { advanceEntry } from './entries.ts';
import { isWithoutPresence, markAvailability } from './entry.ts';
import { put } from './held.ts';
import type { Copy, Entry, Host, Session } from './host.ts';
import { invariant } from '../engine/invariant.ts';
import { isBehindStore } from './stored.ts';

/** Gives a session a copy, which is still to be written. Add all copies of a message before the first is written: one
 *  that is lost at once must not pass for the last.
 *  @param isForAside the message is set aside if only clients without available presence receive it */
export function addCopy(host: Host, entry: Entry, route: Session, content: unknown, isForAside: boolean): Copy {
  const mark = isForAside && !route.isAvailable ? markAvailability(route) : undefined;
  const copy = host.ports.copyOf(entry, route, content, mark);
  advanceEntry(host, entry, { type: 'copy.sent' }, copy);
  return copy;
}

/** Whether a message for the user is set aside if only clients without available presence receive it: it would be
 *  stored without them. */
export const isForAside = (host: Host, entry: Entry, message: unknown): boolean =>
  entry.account.canSetAside && entry.traits.isStorable && host.ports.mayKeep?.(entry, message) !== false;

/** Puts the new copies of a message on their routes, at its position.
 *  @param isLate other sessions have had copies before */
export function sendCopies(host: Host, copies: readonly Copy[], isLate = false): void {
  for (const { entry, route } of copies) {
    const isInOrder = !isBehindStore(host, route) || route.isHeldBack || route.hasOptedOut || route.isDraining;
    invariant(isInOrder || isUrgent(entry), 'a session gets the stored messages first');
  }
  for (const copy of copies) {
    // A message that has entered anew after another session's login keeps its receivers (DESIGN D22).
    if (copy.entry.receivers.includes(copy.route.resourcepart)) copy.receipt?.(true);
    else if (host.ports.sending?.(copy, isLate) !== false) put(host, copy.route, copy);
  }
}

/** An error that no archive has is written at once, before its message is acknowledged. */
export const isUrgent = ({ traits, isArchived }: Entry): boolean => traits.routingType === 'error' && !isArchived;

/** Tells the message what came of one of its copies, unless it has left the inbox. */
export function settleCopy(host: Host, copy: Copy, isReceived: boolean): void {
  if (isReceived && copy.route.account.resources.size > 1) recordReceiver(copy);
  if (copy.entry.hasLeft) return;
  const type = !isReceived ? 'copy.lost' : isWithoutPresence(copy) ? 'copy.seen' : 'copy.received';
  advanceEntry(host, copy.entry, { type }, copy);
}
