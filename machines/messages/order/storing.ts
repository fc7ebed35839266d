/** Sets the messages of one sender aside in their order. The store returns messages in the order in which it got them,
 *  so one that is to be set aside is *postponed* while an earlier one may still come back from another session or is
 *  held behind the store, and until it has been offered to the sessions that get the earlier ones. It stays in the
 *  inbox meanwhile, which counts a copy of its own. An unreceived message waits in the backlog instead (decide.ts).
 *  Spec: RFC 6120 §10.1, DESIGN D10, D28. Not here: which are awaited (orphaned-entries.ts).
 *  @module */
import type { Account, Copy, Entry, Host, Session } from '../host.ts';
import { advanceEntry } from '../routing/entries.ts';

const setAsideNow = (host: Host, entry: Entry): void => void advanceEntry(host, entry, { type: 'copy.lost' });

/** A session that has opted out is not waited for, since new messages for the store would wait behind it. */
const isTaking = ({ isDraining, hasOptedOut }: Session): boolean => !isDraining && !hasOptedOut;

/** Whether an earlier message with the same sender and address is with a session or between two, and may yet go to the
 *  store. */
function followsUnsettled({ previous, senders, resourcepart }: Entry): boolean {
  for (let earlier = previous; earlier !== undefined; earlier = earlier.previous) {
    if (earlier.senders[0] !== senders[0] || earlier.resourcepart !== resourcepart) continue;
    const isTaken = earlier.state.hasTag('awaitsTurn') || earlier.copies.some(({ session }) => isTaking(session));
    if (isTaken && earlier.traits.isStorable && earlier.neededBy !== 'nobody') return true;
  }
  return false;
}

/** Whether a copy of an earlier message of the same sender is held behind the store. Its session reads the store to its
 *  end first, so it would get this one before that copy. */
function followsHeld({ account: { inbox, resources }, senders, position }: Entry): boolean {
  for (const session of inbox.waiting.isEmpty ? [] : resources.values()) {
    let held = isTaking(session) ? inbox.waiting.lastBefore(session, position) : undefined;
    while (held !== undefined && held.position > session.cursor.heldAhead) {
      if ((held.parcel as Partial<Copy>).entry?.senders[0] === senders[0]) return true;
      held = inbox.waiting.lastBefore(session, held.position);
    }
  }
  return false;
}

const followsEarlier = (entry: Entry): boolean => followsUnsettled(entry) || followsHeld(entry);

/** Call this before the settlement of a last copy that would set a message aside. One that can't wait goes out of its
 *  turn, behind those that have waited so far. */
export function postponeIfEarly(host: Host, entry: Entry): void {
  const { account, senders, position } = entry;
  const isDueForOffer = account.inbox.waiting.has(entry);
  if (!isDueForOffer && !account.inbox.awaitsEnded(senders, position) && !followsEarlier(entry)) return;
  if (isDueForOffer || host.ports.mayWait(entry)) return void advanceEntry(host, entry, { type: 'copy.sent' });
  const awaited = [...account.inbox.awaitedFrom(senders[0] ?? '')];
  for (const each of awaited) if (each.isPostponed && each.position < position) setAsideNow(host, each);
}

/** Sets aside the oldest message of a sender, if it was postponed. One that is due for an offer has its turn first. */
export function setAsideOldest(host: Host, { inbox }: Account, sender: string): void {
  const [oldest] = inbox.awaitedFrom(sender);
  if (oldest?.isPostponed === true && !inbox.waiting.has(oldest) && !followsEarlier(oldest)) setAsideNow(host, oldest);
}

/** Sets aside all postponed messages of an account, because its host is leaving. */
export function setAsidePostponed(host: Host, { inbox }: Account): void {
  for (const entry of inbox.entries()) if (entry.isPostponed) setAsideNow(host, entry);
}
