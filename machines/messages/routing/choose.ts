/** Chooses additional recipients for an unreceived message when the account's sessions change. These functions change
 *  nothing. Spec: RFC 6121 §8.5.2.1.1, XEP-0198 §5; decisions 0036, 0045. Not here: whether any session does
 *  (whether.ts), the ranks of presence (which.ts). @module */
import { whetherToBare } from '../../whether.ts';
import { chosenIn } from '../../which.ts';
import type { Entry, Host, Session } from '../host.ts';
import { skipsEntry } from '../sessions/joining.ts';

/** Whether a message must wait because this chosen session is held back. A session that is away may stay so for days,
 *  so it blocks the message only while all other sessions are away too. */
export const isWaitedFor = (session: Session): boolean =>
  session.isHeldBack && !(session.isAway && [...session.account.resources.values()].some(({ isAway }) => !isAway));

/** The sessions that should now get a copy of a message, in addition to those that have one. */
export function additionalRecipientsOf(host: Host, entry: Entry): readonly Session[] {
  const { account, copies, position } = entry;
  // A draining session's copy is about to be received or lost, unless it is in a socket. Wait for that outcome.
  const isEnding = copies.some(({ session, sequence }) => session.isDraining && sequence === undefined);
  if (copies.length === 0 || isEnding) return [];
  const { neededBy } = entry;
  if (neededBy === 'nobody') return [];
  if (!entry.traits.isStorable && !entry.isArchived) return fallbacksFor(host, entry);
  // Deliver out of order only if every session with a copy is away, held back or closing.
  const isStranded = copies.every(({ session }) => session.isAway || session.isHeldBack || session.isDraining);
  const isInTime = ({ cursor }: Session): boolean =>
    isStranded || neededBy !== 'any-client' || (position > account.inbox.lastStored && !cursor.hasPassed(position));
  return candidatesFor(host, entry).filter(
    (session) => !session.isDetached && isInTime(session) && entry.isNewTo(session) && !skipsEntry(session, entry),
  );
}

/** The additional recipients of a message that is never stored. If no session with a copy is reading, it goes to the
 *  best of the sessions that presence didn't choose (DESIGN D23). Later logins are excluded, so that they get no stale
 *  chat state. */
function fallbacksFor(host: Host, entry: Entry): readonly Session[] {
  const { copies, fallbacks, traits } = entry;
  if (fallbacks.length === 0 || !copies.every(({ session }) => session.isAway || session.isDraining)) return [];
  const attached = openFor(host, entry).filter(
    (session) => fallbacks.includes(session.resourcepart) && !session.isDetached && entry.isNewTo(session),
  );
  return chosenIn(traits.routingType, whetherToBare(traits.routingType, attached));
}

/** The sessions that take messages, and whose filters admit this one. */
function openFor({ ports }: Host, entry: Entry): readonly Session[] {
  const admits = ports.filterOf(entry);
  return [...entry.account.resources.values()].filter((session) => !session.isDraining && admits?.(session) !== false);
}

/** Whether to drop a message whose copies are all lost: it is of no use later, and no other session can take it. If one
 *  can, dropping it would let presence decide whether the user gets it (DESIGN D20). */
export function isOutdated({ ports }: Host, entry: Entry): boolean {
  const { account, traits, isForOneSession } = entry;
  if (!traits.isForTheMoment || isForOneSession) return isForOneSession;
  const [type, admits] = [traits.routingType, ports.filterOf(entry)];
  const mayTake = (session: Session): boolean => admits?.(session) !== false && !session.isDisconnected;
  const reach = whetherToBare(type, [...account.resources.values()].filter(mayTake));
  // An overflowed session would give its copy back at once, and be chosen again without end.
  return chosenIn(type, reach, traits.isForEverySession).every((session) => ports.isOverflowed(session));
}

/** The sessions that the address of a message leads to now. */
function candidatesFor(host: Host, entry: Entry): readonly Session[] {
  const { copies, position, resourcepart, traits, isArchived } = entry;
  const open = openFor(host, entry);
  const named = open.find((session) => session.resourcepart === resourcepart);
  if (named?.isAway === false) return [named];
  // Of messages to a full JID, only chat and archived ones may go to another session (RFC 6121 §8.5.3.2.1).
  const isForAny = resourcepart === undefined || traits.routingType === 'chat' || isArchived;
  const chosen = isForAny ? chosenIn('chat', whetherToBare('chat', open), traits.isForEverySession) : [];
  // A stalled session is still connected, so it remains a recipient of its full JID (RFC 6121 §8.5.3.1).
  if (named?.isDetached === false) return [named, ...chosen.filter(({ isAway }) => !isAway)];
  if (named === undefined || !copies.some(({ session }) => session === named)) return chosen;
  // The addressed session is detached and has a copy. Choose only sessions that joined later, so that a short loss of
  // the network doesn't move a conversation to a device that was there all along.
  return chosen.filter(({ cursor }) => cursor.hasJoinedAfter(position));
}
