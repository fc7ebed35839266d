/** Chooses the sessions that get a message: a new one, and again an earlier one when the account's sessions change.
 *  Both go by the same tables, so a session that is chosen for a message is chosen for the earlier ones with its
 *  address too, and gets them first. These functions change nothing. Spec: RFC 6121 §8.5, XEP-0198 §5, DESIGN D28;
 *  decisions 0036, 0045. Not here: the tables (whether.ts, which.ts). @module */
import { whetherToBare, whetherToFull } from '../../whether.ts';
import type { Reach } from '../../whether.ts';
import { chosenIn } from '../../which.ts';
import type { Entry, Host, Session } from '../host.ts';
import { skipsEntry } from '../sessions/joining.ts';

/** The sessions that get a message, of those that it can reach. */
export const chosenFor = ({ traits }: Entry, reach: Reach<Session>): readonly Session[] =>
  chosenIn(traits.routingType, reach, traits.isForEverySession);

/** Adds the sessions that are away to the recipients of a message that is never stored, if only logins would read it
 *  now. It is settled at its write to one of those, and nobody could get it later if that line broke (DESIGN D22). */
export function includeAway(chosen: readonly Session[], eligible: readonly Session[]): readonly Session[] {
  if (chosen.length === eligible.length) return chosen;
  const reading = chosen.filter(({ isAway }) => !isAway);
  if (reading.length === 0 || reading.some(({ early }) => early === undefined)) return chosen;
  return [...chosen, ...eligible.filter((each) => each.isAway && !each.hasOptedOut && !chosen.includes(each))];
}

/** Whether a message must wait because this chosen session is held back. A session that is away may stay so for days,
 *  so it blocks the message only while all other sessions are away too. */
export const isWaitedFor = (session: Session): boolean =>
  session.isHeldBack && !(session.isAway && [...session.account.resources.values()].some(({ isAway }) => !isAway));

/** The sessions that should now get a copy of a message, in addition to those that have one. */
export function additionalRecipientsOf(host: Host, entry: Entry): readonly Session[] {
  const { state, traits } = entry;
  if (!state.hasTag('hasCopies') || entry.neededBy === 'nobody') return [];
  const isForLaterLogins = traits.isStorable || entry.isArchived || isOnlyHeld(entry);
  if (!isForLaterLogins && entry.fallbacks.length === 0) return [];
  const open = openFor(host, entry);
  const chosen = isForLaterLogins ? chosenAgain(entry, open) : fallbacksOf(entry, open);
  return chosen.filter((session) => isConnected(session) && entry.isNewTo(session) && !skipsEntry(session, entry));
}

/** Whether to drop a message whose copies are all lost: it is of no use later, and no other session can take it. If one
 *  can, dropping it would let presence decide whether the user gets it (DESIGN D20). */
export function isOutdated(host: Host, entry: Entry): boolean {
  const { traits, isForOneSession } = entry;
  if (!traits.isForTheMoment || isForOneSession) return isForOneSession;
  const open = openFor(host, entry).filter(isConnected);
  const reach = whetherToFull(traits.routingType, namedIn(open, entry), open);
  const chosen = chosenFor(entry, entry.resourcepart === undefined ? whetherToBare(traits.routingType, open) : reach);
  // An overflowed session would give its copy back at once, and be chosen again without end.
  return chosen.every((session) => host.ports.isOverflowed(session));
}

/** Whether a message for the user is as good as new: it is written to nobody, and held only for clients that will read
 *  it. */
const isOnlyHeld = ({ account, copies, position, isForOneSession }: Entry): boolean =>
  !isForOneSession
  && copies.every((copy) => {
    const { session } = copy;
    const isTaking = !session.isAway && !session.hasOptedOut;
    return isTaking && account.inbox.waiting.stanzaFrom(session, position)?.parcel === copy;
  });

/** The sessions that take messages, and whose filters admit this one. As for a new message, one whose socket has died
 *  takes part in the choice until its route drains. */
function openFor({ ports }: Host, entry: Entry): readonly Session[] {
  const admits = ports.filterOf(entry);
  return [...entry.account.resources.values()].filter((session) => !session.isDraining && admits?.(session) !== false);
}

const isConnected = ({ isDisconnected }: Session): boolean => !isDisconnected;

const namedIn = (sessions: readonly Session[], { resourcepart }: Entry): Session | undefined =>
  sessions.find((session) => session.resourcepart === resourcepart);

/** The sessions that the address of a message leads to now. Others stand in for a named one that is away, or that
 *  skips the message. */
function chosenAgain(entry: Entry, open: readonly Session[]): readonly Session[] {
  const { position, resourcepart, traits, isArchived } = entry;
  const found = namedIn(open, entry);
  const named = found !== undefined && entry.isNewTo(found) && skipsEntry(found, entry) ? undefined : found;
  if (named?.isAway === false) return [named];
  // Of messages to a full JID, only chat and archived ones may go to another session (RFC 6121 §8.5.3.2.1).
  const isForAny = resourcepart === undefined || traits.routingType === 'chat' || isArchived;
  const chosen = isForAny ? chosenFor(entry, whetherToBare('chat', open)) : [];
  if (named === undefined) return chosen;
  // A stalled session is still connected, so it remains a recipient of its full JID (RFC 6121 §8.5.3.1).
  if (!named.isDetached) return [named, ...chosen.filter(({ isAway }) => !isAway)];
  if (!entry.copies.some(({ session }) => session === named)) return [...new Set([named, ...chosen])];
  // Choose only sessions that joined later, so that a short loss of the network doesn't move a conversation to a device
  // that was there all along.
  return chosen.filter(({ cursor }) => cursor.hasJoinedAfter(position));
}

/** The same for a message that is never stored. If no session with a copy is reading, it goes to the best of those that
 *  presence didn't choose (DESIGN D23). Later logins are excluded, so that they get no stale chat state. */
function fallbacksOf(entry: Entry, open: readonly Session[]): readonly Session[] {
  const { copies, fallbacks, traits } = entry;
  if (!copies.every(({ session }) => session.isAway || session.isDraining)) return [];
  const isFallback = (session: Session): boolean => fallbacks.includes(session.resourcepart) && entry.isNewTo(session);
  // Earlier messages wait until a chosen session whose socket has died drains, and this one must not pass them.
  const left = open.filter((session) => isFallback(session) || session.isDisconnected);
  const attached = left.filter(({ isDetached }) => !isDetached);
  return includeAway(chosenFor(entry, whetherToBare(traits.routingType, attached)), left);
}
