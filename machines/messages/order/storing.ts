/** Sets the messages of one sender aside in their order. The store returns messages in the order in which it got them,
 *  so one that is to be set aside is *postponed* while an earlier one may still come back from another session, and
 *  until it has been offered to the sessions that get the earlier ones. It stays in the inbox meanwhile, which counts a
 *  copy of its own. An unreceived message waits in the backlog instead (decide.ts).
 *  Spec: RFC 6120 §10.1, DESIGN D10, D28. Not here: which are awaited (orphaned-entries.ts).
 *  @module */
import type { Account, Entry, Host } from '../host.ts';
import { advanceEntry } from '../routing/entries.ts';

const setAsideNow = (host: Host, entry: Entry): void => void advanceEntry(host, entry, { type: 'copy.lost' });

/** Whether an earlier message with the same sender and address is still with a session, and may yet go to the store.
 *  A session that has opted out is not waited for, since new messages for the store would wait behind it. */
function followsUnsettled({ previous, senders, resourcepart }: Entry): boolean {
  for (let earlier = previous; earlier !== undefined; earlier = earlier.previous) {
    if (earlier.senders[0] !== senders[0] || earlier.resourcepart !== resourcepart) continue;
    const isTaken = earlier.copies.some(({ session }) => !session.isDraining && !session.hasOptedOut);
    if (isTaken && earlier.traits.isStorable && earlier.neededBy !== 'nobody') return true;
  }
  return false;
}

/** Call this before the settlement of a last copy that would set a message aside. One that can't wait goes out of its
 *  turn, behind those that have waited so far. */
export function postponeIfEarly(host: Host, entry: Entry): void {
  const { account, senders, position } = entry;
  const isDueForOffer = account.inbox.waiting.has(entry);
  if (!isDueForOffer && !account.inbox.awaitsEnded(senders, position) && !followsUnsettled(entry)) return;
  if (isDueForOffer || host.ports.mayWait(entry)) return void advanceEntry(host, entry, { type: 'copy.sent' });
  const awaited = [...account.inbox.awaitedFrom(senders[0] ?? '')];
  for (const each of awaited) if (each.isPostponed && each.position < position) setAsideNow(host, each);
}

/** Sets aside the oldest message of a sender, if it was postponed. One that is due for an offer has its turn first. */
export function setAsideOldest(host: Host, { inbox }: Account, sender: string): void {
  const [oldest] = inbox.awaitedFrom(sender);
  if (oldest?.isPostponed === true && !inbox.waiting.has(oldest) && !followsUnsettled(oldest))
    setAsideNow(host, oldest);
}

/** Sets aside all postponed messages of an account, because its host is leaving. */
export function setAsidePostponed(host: Host, { inbox }: Account): void {
  for (const entry of inbox.entries()) if (entry.isPostponed) setAsideNow(host, entry);
}
