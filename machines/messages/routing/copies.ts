/** Copies of a message and their receipts. Spec: XEP-0198 §4, DESIGN D10, D11. Not here: what follows from a receipt
 *  (inbox.ts), what counts as one (the host). @module */
import { recordReceiver } from '../sessions/early.ts';
import { advanceEntry } from './entries.ts';
import { isWithoutPresence, markAvailability } from '../entry.ts';
import { put } from '../order/held.ts';
import { postponeIfEarly } from '../order/storing.ts';
import type { Copy, Entry, Host, Session } from '../host.ts';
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

/** Tells an entry that one of its copies was received or lost, unless it has no use for that any more. */
export function settleCopy(host: Host, copy: Copy, isReceived: boolean): void {
  const { entry, session } = copy;
  if (isReceived && session.account.resources.size > 1) recordReceiver(session, entry);
  if (!entry.copies.includes(copy)) return;
  const isProvisional = isWithoutPresence(copy) || staysForLogin(entry);
  const type = !isReceived ? 'copy.lost' : isProvisional ? 'copy.seen' : 'copy.received';
  const { inbox } = entry.account;
  // Another session may have got an earlier message late, and still owe its receipt.
  const mayBeEarly = entry.previous !== undefined && session.account.resources.size > 1;
  if (inbox.hasOrphans || !inbox.waiting.isEmpty || mayBeEarly) {
    if (type === 'copy.seen') loseFormerCopies(host, copy);
    const isSeen = type === 'copy.seen' || (type === 'copy.lost' && entry.state.hasTag('seen'));
    if (isSeen && !entry.isNeverStored && entry.state.context.copies === 1) postponeIfEarly(host, entry);
  }
  advanceEntry(host, entry, { type }, copy);
}

/** Whether a message that is never stored stays in the inbox until its last copy is settled, because a login may still
 *  fail. A second entry would not know the other copies, and their clients could not tell a repetition, since the
 *  message has no stanza id (THEOREMS T13). Its receipts then count as `copy.seen`, but nothing is set aside. */
const staysForLogin = ({ isNeverStored, copies, state }: Entry): boolean =>
  isNeverStored
  && copies.length > 1
  && (state.hasTag('seen') || copies.some(({ session }) => session.early !== undefined));

/** Gives up the copies in the sockets of a client's former sessions, whose receipts would only repeat its own. */
function loseFormerCopies(host: Host, { entry, session }: Copy): void {
  const isFormer = ({ isDraining, resourcepart }: Session): boolean =>
    isDraining && !session.isDraining && resourcepart === session.resourcepart;
  for (const copy of entry.copies)
    if (isFormer(copy.session) && isWithoutPresence(copy)) advanceEntry(host, entry, { type: 'copy.lost' }, copy);
}
