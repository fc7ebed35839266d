/** The one rule of who may take an earlier message of a log. These functions change nothing. Spec: RFC 6121 §8.5,
 *  XEP-0013 §2.2, DESIGN D3, D17, D19, D33. Not here: who is chosen for a new message (../which.ts). @module */
import { isStorable } from './needs.ts';
import type { RangeSet } from './range-set.ts';
import type { Copy, Entry, Inbox, Reader, Session } from './state.ts';

/** A negative priority doesn't count, so that the messages stay for a client that wants them (decision 0022). */
export const isAvailable = (session: Session): boolean => session.isAvailable && !session.hasOptedOut;

/** Whether the session's receipts end messages for the user, and don't set them aside (DESIGN D10). */
export const endsMessages = ({ inbox, session }: Reader): boolean =>
  isAvailable(session) || !inbox.ports.limits.setsAside;

export const isAway = (session: Session): boolean => session.isDetached || session.isStalled;

export const admits = ({ inbox, session }: Reader, entry: Entry): boolean =>
  entry.traits.routingType === undefined || inbox.ports.filterOf(session)?.(entry) !== false;

/** Whether a message has waited for an absent user, or waits for an available client. */
export const isStored = ({ storedUpTo, needs }: Inbox, position: number): boolean =>
  isStorable(position) && (position <= storedUpTo || needs.aside.has(position));

/** Whether a stored message waits for a request. Before its presence, a fetching client is not shown all that is set
 *  aside, so the rest comes unasked. */
function awaitsFetch({ inbox, session, state, shown }: Reader, position: number): boolean {
  if (state.hasTag('fetching')) return !isAvailable(session) || !inbox.needs.isAside(position) || shown.has(position);
  return inbox.readers.some((other) => other.state.hasTag('fetching') && !isAway(other.session));
}

/** Without presence, a session gets set-aside messages only behind the last that its resourcepart was given. */
export const isPassedOver = ({ inbox, session, place }: Reader, position: number): boolean =>
  inbox.needs.isAside(position) && !isAvailable(session) && !(place > 0 && position > place);

/** Whether the session gets a message whatever its rank: as a carbon, or as a room's event that nobody has received. */
const ignoresRank = ({ inbox: { needs }, session }: Reader, position: number, entry: Entry | undefined): boolean =>
  (session.hasCarbons && entry?.traits.hasCarbons !== false && (entry?.senders[0] ?? '') !== session.jid)
  || (isStorable(position) && needs.ofRooms.event.has(position) && needs.open.has(position));

/** @param entry undefined for an unread text, which may be from any sender */
export function isChosenFor(reader: Reader, position: number, entry: Entry | undefined): boolean {
  const forSender = entry === undefined ? reader.furthest : (reader.horizons?.get(entry.senders[0] ?? '') ?? 0);
  const horizon = Math.max(reader.horizon, forSender, reader.inbox.storedUpTo);
  return position <= horizon || ignoresRank(reader, position, entry);
}

/** Whether a session that the message names keeps it from this one. A short loss of the network must not move a
 *  conversation to a device that was there all along. */
const isReservedFrom = ({ since }: Reader, { copies, position }: Entry): boolean =>
  copies.some(
    ({ reason, stage, reader: { session } }) =>
      reason === 'named'
      && stage !== 'confirmed'
      && !session.isDraining
      && !session.isStalled
      && !(session.isDetached && position <= since),
  );

/** Whether a message may go only to the resourcepart that it names, as any but a chat must (RFC 6121 §8.5.3.2.1). The
 *  user has an archived one already, so an error for that would be false. */
export const isForAddressee = ({ address, traits, isArchived }: Entry): boolean =>
  address !== undefined && traits.routingType !== 'chat' && traits.room === undefined && !isArchived;

export function mayTake(reader: Reader, position: number, entry: Entry | undefined): boolean {
  const { inbox, session, hidden } = reader;
  if ((isStorable(position) && hidden.has(position)) || (entry !== undefined && !admits(reader, entry))) return false;
  if (isStored(inbox, position) && awaitsFetch(reader, position)) return false;
  if (entry?.address === session.resourcepart) return true;
  if (entry !== undefined && isForAddressee(entry)) return false;
  if (session.hasOptedOut || !isChosenFor(reader, position, entry) || isPassedOver(reader, position)) return false;
  return entry === undefined || !isReservedFrom(reader, entry) || ignoresRank(reader, position, entry);
}

/** Whether a session that is written a message gets that itself, and not as a carbon. */
export function isRecipient({ reader, entry, position, reason }: Copy): boolean {
  const { inbox, session, horizon, horizons } = reader;
  if (reason === 'named' || reason === 'chosen' || entry.address === session.resourcepart) return true;
  if (!session.hasCarbons || !entry.traits.hasCarbons || entry.senders[0] === session.jid) return true;
  const upTo = Math.max(horizon, horizons?.get(entry.senders[0] ?? '') ?? 0, inbox.storedUpTo);
  return !session.hasOptedOut && position <= upTo && inbox.needs.isNeeded(position) && !isReservedFrom(reader, entry);
}

export const holds = (reader: Reader, entry: Entry | undefined): boolean =>
  entry?.copies.some((copy) => copy.reader === reader && copy.stage !== 'confirmed') === true;

/** Whether somebody needs a message that a session lacks, and may take. */
export const isDue = (reader: Reader, position: number, entry: Entry | undefined): boolean =>
  !holds(reader, entry)
  && reader.inbox.needs.isNeeded(position)
  && !reader.inbox.needs.hasHad(reader.session.resourcepart, position)
  && mayTake(reader, position, entry);

/** The last whole position from this one on for which {@link isDue} says the same of an unread text. It says no more
 *  of a text in memory, unless that names the session. */
function endOfRun({ inbox, session, hidden, shown, horizon, furthest, place }: Reader, position: number): number {
  const { open, aside, ofRooms } = inbox.needs;
  const sets = [open, aside, ofRooms.event, hidden, shown, inbox.needs.hadBy(session.resourcepart)];
  const thresholds = [horizon, furthest, place, inbox.storedUpTo].filter((threshold) => threshold >= position);
  return Math.floor(Math.min(...sets.map((set) => set.endOfRun(position)), ...thresholds));
}

/** The first of some positions that is due to a session, and passes a test; Infinity if there is none. Unread texts
 *  take time for each range, and not for each position.
 *  @param after a whole number */
export function findDue(
  reader: Reader,
  positions: RangeSet,
  after: number,
  fits: (entry: Entry | undefined) => boolean,
): number {
  for (let position = positions.firstAfter(after); position < Infinity;) {
    const entry = reader.inbox.entries.get(position);
    if (fits(entry) && isDue(reader, position, entry)) return position;
    const isRun = entry === undefined && !isDue(reader, position, entry);
    const last = isRun ? endOfRun(reader, position) : position;
    position = last < Infinity ? positions.firstAfter(last) : last;
  }
  return Infinity;
}
