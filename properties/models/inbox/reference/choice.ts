/** Who gets a message in the reference: the choice for a new one, and the one rule for an earlier one. @module */
import { finish, setAside } from './ledger.ts';
import type { Kind, Message } from './protocol.ts';
import { common, minus, union } from './sets.ts';
import { TICK, admitting, eligibleIn, hadBy, hasOptedOut, heldBy, named } from './state.ts';
import { isAvailable, isAway, isLive, isStorable, isStored } from './state.ts';
import type { Inbox, Session } from './state.ts';

/** machines/which.ts, shortened. */
function which(eligible: readonly Session[], kind: Kind): Session[] {
  const rank = (each: Session): number => (!isAvailable(each) ? -1 : kind === 'headline' ? 0 : (each.priority ?? 0));
  const best = (some: readonly Session[]): Session[] =>
    some.filter((session) => some.every((other) => rank(other) <= rank(session)));
  const chosen = best(eligible);
  return chosen.every(isAway) ? [...chosen, ...best(eligible.filter((session) => !isAway(session)))] : chosen;
}

/** Presence moves horizons. It never takes a message out of `open`. */
export function choose(inbox: Inbox): void {
  const eligible = eligibleIn(inbox);
  for (const session of which(eligible, 'chat')) session.horizon = inbox.head;
  for (const [p, { from, kind }] of inbox.texts)
    for (const { horizon, horizons } of kind === 'signal' ? [] : which(admitting(eligible, from), 'chat'))
      if (p > horizon) horizons.set(from, Math.max(p, horizons.get(from) ?? 0));
  for (const session of eligible) {
    setAside(inbox, hadBy(inbox, session));
    session.place = Math.max(session.place, ...common(hadBy(inbox, session), inbox.aside));
    if (isAvailable(session)) finish(inbox, hadBy(inbox, session));
  }
  if (eligible.length > 0) return;
  inbox.storedUpTo = inbox.head;
  inbox.open = inbox.open.filter(isStorable);
}

/** Whether a stored message waits for a request (XEP-0013). Before its presence, a fetching client is not shown all
 *  that is set aside, so the rest comes unasked. */
function awaitsFetch({ aside, sessions }: Inbox, session: Session, p: number): boolean {
  if (session.isFetching) return !isAvailable(session) || !aside.includes(p) || session.shown.includes(p);
  return sessions.some((each) => each.isFetching && isLive(each) && !isAway(each));
}

export const isPassedOver = ({ aside }: Inbox, session: Session, p: number): boolean =>
  aside.includes(p) && !isAvailable(session) && !(session.place > 0 && p > session.place);

const ignoresRank = ({ events, open, texts }: Inbox, { hasCarbons }: Session, p: number): boolean =>
  (events.includes(p) && open.includes(p)) || (hasCarbons && texts.get(p)?.kind !== 'headline');

/** An unread text may be from any sender. */
export function isChosenFor(inbox: Inbox, session: Session, p: number): boolean {
  const text = inbox.texts.get(p);
  const forSender = text ? (session.horizons.get(text.from) ?? 0) : Math.max(...session.horizons.values());
  return p <= Math.max(session.horizon, forSender, inbox.storedUpTo) || ignoresRank(inbox, session, p);
}

/** The one rule of who gets an earlier message. */
export function mayTake(inbox: Inbox, session: Session, p: number): boolean {
  const text = inbox.texts.get(p);
  if (session.hidden.includes(p) || (text && session.denies.includes(text.from))) return false;
  if (isStored(inbox, p) && awaitsFetch(inbox, session, p)) return false;
  if (inbox.addresses.get(p) === session.name) return true;
  if (hasOptedOut(session) || !isChosenFor(inbox, session, p) || isPassedOver(inbox, session, p)) return false;
  const reserves = ({ queue, sent }: Session): boolean => [...queue, ...sent].some((it) => it.p === p && it.isOwn);
  const yields = ({ link }: Session): boolean => link === 'stalled' || (link === 'detached' && p <= session.since);
  return ignoresRank(inbox, session, p) || inbox.sessions.filter(isLive).filter(reserves).every(yields);
}

/** Only what no session holds counts, since a session's queue has a limit of its own. */
function isFull({ open, sessions, limit, events, invitations }: Inbox, { room }: Message, factor: number): boolean {
  const waiting = minus(open.filter(isStorable), sessions.filter(isLive).flatMap(heldBy));
  if (room === 'event') return waiting.length >= (factor === 1 ? Math.ceil(limit / 2) : factor * limit);
  return room === undefined && minus(waiting, [...events, ...invitations]).length >= factor * limit;
}

/** A further stanza of a message is a copy at its position, for the session that it names. */
function acceptAgain(inbox: Inbox, p: number, message: Message): void {
  const [{ from, kind }, owner] = [message, named(inbox, message.to)];
  if (owner === undefined || owner.denies.includes(from)) return;
  if ([...heldBy(owner), ...hadBy(inbox, owner)].includes(p)) return;
  if (!inbox.texts.has(p)) inbox.texts.set(p, message);
  owner.queue.push({ p, from, kind, isOwn: true, isCopied: false });
  owner.isWaiting = false;
}

export function accept(inbox: Inbox, message: Message): unknown {
  const [{ from, to, kind, isArchived, room, occupants = [], key = -1 }, { effects, shared }] = [message, inbox];
  if (shared.has(key)) return acceptAgain(inbox, shared.get(key) as number, message);
  const [owner, eligible] = [named(inbox, to), admitting(eligibleIn(inbox), from)];
  if (kind === 'headline' && to !== undefined && owner === undefined) return;
  const chosen = owner ? admitting([owner], from) : room === 'event' ? eligible : which(eligible, kind);
  if (chosen.length === 0 && (owner !== undefined || eligibleIn(inbox).length > 0))
    return effects.push({ type: 'bounce', message, reason: 'list' });
  if (kind === 'chat' && isFull(inbox, message, chosen.length === 0 ? 1 : 2))
    return effects.push({ type: 'bounce', message, reason: 'limit' });
  const p = (inbox.head = kind === 'chat' ? Math.floor(inbox.head) + 1 : inbox.head + TICK);
  inbox.texts.set(p, message);
  // A chat state for a connected full JID is like an iq: it is only in that session's queue.
  if (kind === 'chat' || owner === undefined) inbox.open = union(inbox.open, [p]);
  if (to !== undefined) inbox.addresses.set(p, to);
  if (room !== undefined) inbox[`${room}s`].push(p);
  if (message.key !== undefined) shared.set(key, p);
  const copied = admitting(inbox.sessions.filter(isLive), from).filter(({ id, hasCarbons }) =>
    room === 'event' ? occupants.includes(id) : hasCarbons && kind !== 'headline',
  );
  for (const session of new Set([...chosen, ...copied])) {
    session.queue.push({ p, from, kind, isOwn: session === owner, isCopied: copied.includes(session) });
    session.isWaiting = false;
  }
  if (kind !== 'chat') return;
  inbox.isDirty = true;
  (isArchived ? inbox.archiving : inbox.unsaved).push(p);
  if (isArchived) effects.push({ type: 'archive', p, message });
}
