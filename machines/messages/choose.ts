/** Which further sessions get a message of an inbox when the sessions change. It only asks, and changes nothing.
 *  Spec: RFC 6121 §8.5.2.1.1, XEP-0198 §5; decisions 0036, 0045. Not here: whether any session does (whether.ts), the
 *  ranks of presence (which.ts). @module */
import { whetherToBare } from '../whether.ts';
import { chosenIn } from '../which.ts';
import type { Entry, Host, Session } from './host.ts';
import { passesOver } from './joining.ts';

/** Whether a message waits for a chosen session. One that is away may stay held back for days, and is waited for only
 *  while no other client could go on. */
export const isWaitedFor = (session: Session): boolean =>
  session.isHeldBack && !(session.isAway && [...session.account.resources.values()].some(({ isAway }) => !isAway));

/** The further sessions that are to get a message of which others have copies. */
export function takersOf(host: Host, entry: Entry): readonly Session[] {
  const { account, copies, position } = entry;
  // Outside its socket, the copy of a session that is ending is about to be received or lost.
  const isEnding = copies.some(({ route, sequence }) => route.isDraining && sequence === undefined);
  if (copies.length === 0 || isEnding) return [];
  const { neededBy } = entry;
  if (neededBy === 'nobody') return [];
  if (!entry.traits.isStorable && !entry.isArchived) return fallbacksFor(host, entry);
  // While a client that reads has a copy, the message is not worth coming behind later ones.
  const isStranded = copies.every(({ route }) => route.isAway || route.isHeldBack || route.isDraining);
  const isInTime = ({ cursor }: Session): boolean =>
    isStranded || neededBy !== 'any-client' || (position > account.inbox.lastStored && !cursor.hasPassed(position));
  return candidatesFor(host, entry).filter(
    (route) => !route.isDetached && isInTime(route) && entry.isNewTo(route) && !passesOver(route, entry),
  );
}

/** A message that is never stored goes on when no client reads its copies, to the best of the sessions that presence
 *  has kept it from (DESIGN D23). A later login is none of these, so it gets no stale chat state. */
function fallbacksFor(host: Host, entry: Entry): readonly Session[] {
  const { copies, fallbacks, traits } = entry;
  if (fallbacks.length === 0 || !copies.every(({ route }) => route.isAway || route.isDraining)) return [];
  const attached = openFor(host, entry).filter(
    (route) => fallbacks.includes(route.resourcepart) && !route.isDetached && entry.isNewTo(route),
  );
  return chosenIn(traits.routingType, whetherToBare(traits.routingType, attached));
}

/** The sessions that take messages, and whose filters admit this one. */
function openFor({ ports }: Host, entry: Entry): readonly Session[] {
  const admits = ports.filterOf?.(entry);
  return [...entry.account.resources.values()].filter((route) => !route.isDraining && admits?.(route) !== false);
}

/** Whether a message whose copies are all lost ends here: it is for the moment, and there is no other session to
 *  choose. If there is, the presence that chose the first ones must not decide that nobody gets it (DESIGN D20). */
export function isOutdated({ ports }: Host, entry: Entry): boolean {
  const { account, traits, isForOneSession } = entry;
  if (!traits.isForTheMoment || isForOneSession) return isForOneSession;
  const [type, admits] = [traits.routingType, ports.filterOf?.(entry)];
  const mayTake = (route: Session): boolean => admits?.(route) !== false && ports.isDisconnected?.(route) !== true;
  const reach = whetherToBare(type, [...account.resources.values()].filter(mayTake));
  // An overflowed session would give its copy back at once, and be chosen again without end.
  return reach.reach !== 'eligible' || chosenIn(type, reach).every((route) => ports.isOverflowed?.(route) === true);
}

/** The sessions that the address of a message leads to now. */
function candidatesFor(host: Host, entry: Entry): readonly Session[] {
  const { copies, position, resource, traits, isArchived } = entry;
  const open = openFor(host, entry);
  const named = open.find(({ resourcepart }) => resourcepart === resource);
  if (named?.isAway === false) return [named];
  // Other messages would go to no other session if theirs ended (RFC 6121 §8.5.3.2.1).
  const isForAny = resource === undefined || traits.routingType === 'chat' || isArchived;
  const chosen = isForAny ? chosenIn('chat', whetherToBare('chat', open)) : [];
  // A stalled session is still connected, so it gets what names it too (RFC 6121 §8.5.3.1).
  if (named?.isDetached === false) return [named, ...chosen.filter(({ isAway }) => !isAway)];
  if (named === undefined || !copies.some(({ route }) => route === named)) return chosen;
  // A short loss of the network must not hand a conversation to a device that was there all along.
  return chosen.filter(({ cursor }) => cursor.hasJoinedAfter(position));
}
