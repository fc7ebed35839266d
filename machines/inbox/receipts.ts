/** Receipts, and taking them back. An acknowledgement is certain. The kernel's confirmation is in doubt until the
 *  client gives a sign of life well after it, because the line may be dead. Spec: XEP-0198 §4, DESIGN D10, D16, D22,
 *  D33. Not here: what a receipt makes of a message (message.ts). @module */
import { endsMessages, isAvailable } from './choice.ts';
import { removeCopy, setStage } from './copies.ts';
import { isStorable } from './needs.ts';
import { RangeSet } from './range-set.ts';
import type { Copy, Inbox, Reader } from './state.ts';
import { noteChanged, noteUnsaved } from './steps.ts';

const [RECEIVED, SEEN] = [{ type: 'copy.received' }, { type: 'copy.seen' }] as const;

const isNamesake = (one: Reader, other: Reader): boolean => one.session.resourcepart === other.session.resourcepart;

/** The positions that some readers may yet take back. */
export const doubtsOf = (readers: readonly Reader[]): RangeSet =>
  readers.reduce((all, { recent }) => all.union(recent), new RangeSet());

/** Whether a receipt still matters: to somebody who needs the message, or to one that may come to. */
const matters = ({ needs, shared, readers }: Inbox, position: number): boolean =>
  needs.isNeeded(position)
  || (isStorable(position) && (shared.has(position) || readers.some(({ recent }) => recent.has(position))));

/** @returns whether the receipt has mattered */
function receive(reader: Reader, position: number, isFinal: boolean, isSpare: boolean): boolean {
  const { inbox, session } = reader;
  const { needs } = inbox;
  if (!matters(inbox, position)) return false;
  const hasMoved = (isFinal || !isSpare) && needs.advance(position, isFinal ? RECEIVED : SEEN);
  if (!isStorable(position)) return true;
  needs.noteHad(session.resourcepart, position);
  if (hasMoved || needs.aside.has(position)) noteChanged(inbox);
  if (hasMoved && !isFinal && position <= inbox.storedUpTo) inbox.lasting.add(position);
  // The name's present session may differ from the one that the copy was written to.
  const isOutdated = isSpare ? !session.hasOptedOut : isAvailable(session);
  inbox.isChoiceDue ||= (isOutdated && !isFinal) || (session.isDraining && inbox.readers.length > 1);
  return true;
}

function receiveCopy({ reader, entry, position, isFinal, isSpare }: Copy): boolean {
  const { inbox } = reader;
  // A fetching client may take a message once it is set aside.
  if (!isFinal && inbox.readers.length > 1) inbox.toOffer.push(entry);
  return receive(reader, position, isFinal, isSpare);
}

/** No session of the reader's name can take a receipt back any more. */
function makeCertain(reader: Reader, position: number): void {
  if (!isStorable(position)) return;
  for (const each of reader.inbox.readers) if (isNamesake(each, reader)) each.recent.delete(position);
}

function makeAllCertain(reader: Reader, positions: RangeSet): void {
  if (positions.size === 0) return;
  for (const each of reader.inbox.readers)
    if (isNamesake(each, reader)) each.recent = each.recent.difference(positions);
}

/** The client has acknowledged a copy, or has closed its stream in order behind it. Call {@link trust} too. */
export function acknowledgeCopy(copy: Copy): void {
  if (receiveCopy(copy)) makeCertain(copy.reader, copy.position);
  removeCopy(copy);
}

/** The kernel has taken a copy for a client without acknowledgements. That stays in doubt while its text can be had. */
export function confirmCopy(copy: Copy): void {
  const { reader, entry, position } = copy;
  const { inbox, session, loginSize } = reader;
  const login = reader.login && loginSize < (inbox.ports.limits.login ?? Infinity) ? reader.login : undefined;
  const isCertain =
    inbox.needs.hasHad(session.resourcepart, position)
    && !inbox.readers.some((each) => isNamesake(each, reader) && each.recent.has(position));
  if (receiveCopy(copy)) {
    if (login === undefined ? !entry.isArchived : !isStorable(position)) makeCertain(reader, position);
    else if (!isCertain) doubt(reader, position);
  }
  if (login === undefined) return removeCopy(copy);
  setStage(copy, 'confirmed');
  login.push(copy);
  reader.loginSize += entry.size;
  inbox.toCollect.push(entry);
}

function doubt(reader: Reader, position: number): void {
  reader.recent.add(position);
  if (!reader.hasMarginTimer) reader.inbox.ports.startTimer(reader, 'margin');
  reader.hasMarginTimer = true;
}

/** The margin has passed once more. Two passings after its confirmation, a write has surely had that long. */
export function passMargin(reader: Reader): void {
  [reader.aged, reader.aging] = [reader.aging, new RangeSet(reader.recent.ranges)];
  reader.hasMarginTimer = reader.recent.difference(reader.aged).size > 0;
  if (reader.hasMarginTimer) reader.inbox.ports.startTimer(reader, 'margin');
}

/** The client has sent an element. That may have crossed what is younger than the margin. */
export function noteSignOfLife(reader: Reader): void {
  if (reader.login !== undefined || reader.aged.size === 0) return;
  makeAllCertain(reader, reader.aged.intersection(reader.recent));
  reader.aged = new RangeSet();
}

/** The login is no longer in doubt. Its texts may go, so only the archived ones can still be opened again. */
export function endLogin(reader: Reader): void {
  for (const copy of reader.login ?? []) {
    removeCopy(copy);
    if (!copy.entry.isArchived) makeCertain(reader, copy.position);
  }
  reader.login = undefined;
}

/** The client has shown that it has read all that the kernel confirmed: by an acknowledgement, or an orderly end. */
export function trust(reader: Reader): void {
  if (reader.uncounted.length > 0) reader.uncounted.splice(0).forEach(acknowledgeCopy);
  makeAllCertain(reader, reader.recent);
  endLogin(reader);
}

/** A client has removed stored messages that it has fetched (XEP-0013 §2.5). */
export function removeFetched(reader: Reader, positions: Iterable<number>): void {
  for (const position of positions)
    if (receive(reader, position, endsMessages(reader), false)) makeCertain(reader, position);
  reader.inbox.isChoiceDue = true;
}

/** Sets aside the open ones of some messages, since a client without presence has them. */
export function setAside(inbox: Inbox, positions: RangeSet): void {
  const moved = inbox.needs.advanceAll(positions, SEEN);
  if (moved.size === 0) return;
  inbox.lasting = inbox.lasting.union(moved.intersection(RangeSet.upTo(inbox.storedUpTo)));
  noteChanged(inbox);
}

/** Takes back a session's recent receipts. What another resourcepart has received too is only set aside. */
export function reopen(reader: Reader): void {
  const { inbox, session, recent: own, login = [] } = reader;
  const { needs } = inbox;
  [reader.recent, reader.aging, reader.aged] = [new RangeSet(), new RangeSet(), new RangeSet()];
  const recent = own.difference(doubtsOf(inbox.readers.filter((each) => isNamesake(each, reader))));
  if (recent.size === 0) return;
  needs.had.set(session.resourcepart, needs.hadBy(session.resourcepart).difference(recent));
  const others = [...needs.had.values()].reduce((all, had) => all.union(had.intersection(recent)), new RangeSet());
  const shared = others.difference(needs.open);
  needs.advanceAll(recent, { type: 'receipt.withdrawn' });
  setAside(inbox, shared);
  // The store may have deleted the texts of a login by now.
  for (const { entry, position } of login)
    if (!entry.isArchived && isStorable(position) && recent.has(position)) noteUnsaved(inbox, entry);
  for (const copy of login) if (isStorable(copy.position) && recent.has(copy.position)) inbox.ports.withdrawn?.(copy);
  noteChanged(inbox);
  inbox.isChoiceDue = true;
}
