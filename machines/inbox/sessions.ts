/** What the life of a session changes in its account's log. Spec: XEP-0198 §5, XEP-0013 §2.2, DESIGN D5, D17, D22,
 *  D33. @module */
import { admits, holds, isAvailable, isAway, isPassedOver } from './choice.ts';
import { copiesOf, enqueue, isUnsent, removeCopy, setStage } from './copies.ts';
import { isStorable } from './needs.ts';
import { RangeSet } from './range-set.ts';
import { endLogin, noteSignOfLife, passMargin, reopen } from './receipts.ts';
import { Reader } from './state.ts';
import type { Copy, Inbox, ReaderTimer, Session } from './state.ts';
import { advanceReader, eventOf } from './steps.ts';

/** Adds the reader of a session that is about to be bound. Its predecessor may end before that, and the log must not
 *  take the user for absent meanwhile.
 *  @param isInDoubt its client may be deaf until its login is over (DESIGN D22) */
export function addReader(inbox: Inbox, session: Session, isInDoubt: boolean): Reader {
  const reader = new Reader(inbox, session, isInDoubt);
  inbox.readers = [...inbox.readers, reader];
  return reader;
}

export function bindReader(reader: Reader): Reader {
  reader.since = reader.inbox.needs.head;
  advanceReader(reader, { type: 'session.bound' });
  noteSessionChanged(reader);
  return reader;
}

/** Whether a session gives back a copy that is not written yet. */
function givesBack({ reader: { session }, entry, reason, isCopied }: Copy): boolean {
  if (session.isDraining) return session.isClosed || entry.traits.routingType !== undefined;
  return session.hasOptedOut && reason !== 'named' && !isCopied;
}

/** Call this after a change of a session's presence or route, or of whether it stalls. */
export function noteSessionChanged(reader: Reader): void {
  const { inbox, session, wasAvailable, hadOptedOut } = reader;
  [reader.wasAvailable, reader.hadOptedOut] = [isAvailable(session), session.hasOptedOut];
  if (session.isDetached && reader.login !== undefined) withdrawLogin(reader, reader.login);
  const copies = copiesOf(reader);
  for (const copy of copies) {
    if (copy.stage === 'sent') copy.isFinal ||= isAvailable(session);
    else if (isUnsent(copy) && givesBack(copy)) removeCopy(copy);
    else enqueue(copy);
  }
  if (session.isDraining) advanceReader(reader, { type: 'session.ended' });
  else if (isAvailable(session)) {
    if (!wasAvailable) reader.since = inbox.needs.head;
    advanceReader(reader, { type: 'client.available' });
  } else if (hadOptedOut && !session.hasOptedOut && !reader.state.hasTag('fetching') && !copies.some(isUnsent)) {
    reader.since = inbox.needs.head;
    advanceReader(reader, { type: 'optOut.ended' });
  }
  const rank = session.isDraining ? 'ended' : `${session.isAvailable && session.priority} ${isAway(session)}`;
  if (rank !== reader.rank) forgetHidden(inbox);
  reader.rank = rank;
  inbox.isChoiceDue = true;
}

/** A text that was not for a session may be now. */
function forgetHidden({ readers }: Inbox): void {
  for (const reader of readers) reader.hidden = new RangeSet();
}

/** Others may take a detached login's messages. If its client resumes, the first acknowledgement covers them. */
function withdrawLogin(reader: Reader, copies: readonly Copy[]): void {
  reopen(reader);
  [reader.login, reader.loginSize] = [[], 0];
  for (const copy of copies) setStage(copy, 'sent');
  reader.uncounted = reader.uncounted.concat(copies);
}

/** The session has another privacy list. That hides messages, and takes none out of its queue. */
export function noteFilterChanged(reader: Reader): void {
  for (const copy of copiesOf(reader).filter(isUnsent)) {
    setStage(copy, 'held');
    enqueue(copy);
  }
  forgetHidden(reader.inbox);
  reader.inbox.isChoiceDue = true;
}

/** The client's first element is `<session/>`, so it has heard nothing. All is written again, and the host forgets the
 *  copies that it has. */
export function repeatLogin(reader: Reader): void {
  if (reader.login === undefined) return;
  reopen(reader);
  [reader.login, reader.loginSize] = [[], 0];
  for (const copy of copiesOf(reader)) {
    if (!isUnsent(copy)) copy.repeats += 1;
    setStage(copy, 'held');
    enqueue(copy);
  }
  reader.inbox.isChoiceDue = true;
}

/** A written copy will not reach its client: the session has ended, its queue has discarded the copy, or its filter
 *  denies that now. */
export function loseCopy(copy: Copy): void {
  const { reader, entry, position } = copy;
  const { inbox, session } = reader;
  if (!session.isDraining && !admits(reader, entry)) return setStage(copy, 'held');
  removeCopy(copy);
  inbox.toOffer.push(entry);
  if (session.isDraining) return;
  // The session would be given the message again at once.
  if (isStorable(position)) reader.hidden.add(position);
  else if (entry.copies.length === 0) inbox.needs.advance(position, { type: 'sessions.gone' });
}

/** A dead socket has given a copy back. Its session keeps that until it ends, since it may be resumed. */
export function returnCopy(copy: Copy): void {
  if (copy.reader.session.isDraining) return loseCopy(copy);
  setStage(copy, 'held');
  enqueue(copy);
}

/** The line of a session that has ended is gone. After an orderly end, call `trust` first.
 *  @param isSilent no closing tag, FIN or reset was heard */
export function loseLine(reader: Reader, isSilent: boolean): void {
  // A dead line may answer a message with a reset. An older message would have caused that sooner.
  if (!isSilent) noteSignOfLife(reader);
  reopen(reader);
}

/** The same once the session's route has closed too. */
export function closeReader(reader: Reader, isSilent: boolean): void {
  const { inbox } = reader;
  loseLine(reader, isSilent);
  endLogin(reader);
  copiesOf(reader).forEach(removeCopy);
  if (reader.hasMarginTimer) inbox.ports.cancelTimer(reader, 'margin');
  inbox.readers = inbox.readers.filter((other) => other !== reader);
  inbox.isChoiceDue = true;
}

/** The stored messages that a client sees if it asks for them. */
export function fetchableBy(reader: Reader): RangeSet {
  const { inbox, session } = reader;
  const { needs, storedUpTo, entries } = inbox;
  const open = needs.open.intersection(RangeSet.upTo(storedUpTo));
  const aside = new RangeSet(needs.aside.ranges);
  if (isPassedOver(reader, aside.firstAfter(0))) aside.deleteUpTo(reader.place || Infinity);
  const positions = open.union(aside).difference(needs.hadBy(session.resourcepart));
  for (const entry of entries.values())
    if (entry.traits.isStorable && holds(reader, entry)) positions.delete(entry.position);
  return positions;
}

/** A client asks for its stored messages, so that no session is sent them unasked any more.
 *  @returns those that it sees */
export function beginFetching(reader: Reader): RangeSet {
  const positions = fetchableBy(reader);
  advanceReader(reader, { type: 'fetch.requested' });
  reader.shown = reader.shown.union(positions);
  reader.inbox.isChoiceDue = true;
  return positions;
}

export function expireReader(reader: Reader, timer: ReaderTimer): void {
  if (timer === 'margin') return passMargin(reader);
  const event = timer === 'offlineWait' ? eventOf(timer, reader.state) : ({ type: 'limit.reached' } as const);
  if (event !== undefined) advanceReader(reader, event);
}
