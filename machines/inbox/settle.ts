/** Ends a step of a log. An event only changes facts, and all that follows is derived here: who is chosen, what is
 *  written, and which texts may leave memory. Only a change of the sessions takes time for each message in memory.
 *  Spec: DESIGN D3, D10, D17, D33. @module */
import { PositionQueue } from './position-queue.ts';
import { whetherToBare } from '../whether.ts';
import { chosenIn } from '../which.ts';
import { admits, findDue, isAvailable, isChosenFor, isDue, isForAddressee, isStored } from './choice.ts';
import { isUnsent, removeCopy } from './copies.ts';
import { isStorable } from './needs.ts';
import { setAside } from './receipts.ts';
import type { Entry, Inbox, Reader } from './state.ts';
import { advanceTexts, endWait, eventOf, noteChanged } from './steps.ts';
import { secure } from './storage.ts';
import { pump, rewind } from './writer.ts';

/** Call this after each event of an inbox, and when a session can be written to again. */
export function settle(inbox: Inbox): void {
  const { toOffer, toCollect } = inbox;
  // Nobody is left to read for, and the timer would outlive the log.
  const retry = inbox.readers.length === 0 ? eventOf('storeRetry', inbox.texts) : undefined;
  if (retry !== undefined) advanceTexts(inbox, retry);
  do {
    const isChoiceDue = inbox.isChoiceDue;
    inbox.isChoiceDue = false;
    if (isChoiceDue) chooseAgain(inbox);
    for (const reader of inbox.chosen) reader.horizon = inbox.needs.head;
    if (inbox.eligible.length === 0) inbox.storedUpTo = inbox.needs.head;
    for (const entry of toOffer) if (inbox.entries.get(entry.position) === entry) moveHorizons(inbox, entry);
    for (const entry of toOffer) if (inbox.entries.get(entry.position) === entry) offer(inbox, entry);
    toOffer.length = 0;
    if (isChoiceDue) inbox.readers.forEach(endWaitForUnread);
    inbox.readers.forEach(pump);
    // A write may have been its own receipt.
  } while (inbox.isChoiceDue || toOffer.length > 0);
  for (const entry of toCollect) collect(inbox, entry);
  toCollect.length = 0;
}

/** Those of some eligible readers that presence chooses. */
function bestOf(readers: readonly Reader[]): readonly Reader[] {
  const sessions = readers.map(({ session }) => session);
  const chosen = chosenIn('chat', whetherToBare('chat', sessions));
  return readers.filter(({ session }) => chosen.includes(session));
}

/** Presence moves horizons. It never takes a message out of `open`. */
function chooseAgain(inbox: Inbox): void {
  const { needs, readers, entries, toOffer, toCollect } = inbox;
  inbox.eligible = readers.filter(({ session }) => !session.isDraining && !session.hasOptedOut);
  inbox.chosen = bestOf(inbox.eligible);
  for (const reader of inbox.eligible) {
    const had = needs.hadBy(reader.session.resourcepart);
    setAside(inbox, had);
    reader.place = Math.max(reader.place, had.intersection(needs.aside).last);
    if (isAvailable(reader.session) && needs.advanceAll(had, { type: 'client.available' }).size > 0) noteChanged(inbox);
  }
  for (const reader of readers) {
    reader.offered = new PositionQueue();
    rewind(reader);
  }
  toOffer.length = 0;
  for (const entry of [...entries.values()].sort((a, b) => a.position - b.position)) {
    for (const copy of entry.copies)
      if (isUnsent(copy) && needs.hasHad(copy.reader.session.resourcepart, copy.position)) removeCopy(copy);
    toOffer.push(entry);
    toCollect.push(entry);
  }
}

/** If a chosen session denies a message, presence chooses among those that admit it (XEP-0016 §2.2). */
function moveHorizons({ chosen, eligible }: Inbox, entry: Entry): void {
  if (chosen.length === eligible.length || chosen.every((reader) => admits(reader, entry))) return;
  const [{ position }, [sender = '']] = [entry, entry.senders];
  for (const reader of bestOf(eligible.filter((each) => admits(each, entry)))) {
    if (position <= reader.horizon) continue;
    reader.horizons ??= new Map();
    reader.horizons.set(sender, Math.max(position, reader.horizons.get(sender) ?? 0));
    // An unread text before it may be from the same sender.
    if (position > reader.furthest) reader.untested.addRange(Math.floor(reader.furthest), Math.floor(position));
    reader.furthest = Math.max(reader.furthest, position);
  }
}

function offer({ needs, readers, eligible }: Inbox, entry: Entry): void {
  const { position } = entry;
  if (eligible.length === 0 && !isStorable(position)) needs.advance(position, { type: 'sessions.gone' });
  for (const reader of readers) {
    if (reader.session.isDraining || !isDue(reader, position, entry)) continue;
    if (isStorable(position)) reader.untested.add(position);
    if (!isStorable(position) || entry.address === reader.session.resourcepart) reader.offered.add(entry);
    // A live message ends the wait, even if it was first given to another session.
    if (position > reader.since && needs.isOpen(position)) endWait(reader);
  }
}

/** The same for a live message whose text has left memory. */
function endWaitForUnread(reader: Reader): void {
  const { inbox, state, since } = reader;
  if (state.hasTag('waiting') && findDue(reader, inbox.needs.open, Math.floor(since), () => true) < Infinity)
    endWait(reader);
}

const hasSession = ({ readers }: Inbox, resourcepart: string | undefined): boolean =>
  readers.some(({ session }) => session.resourcepart === resourcepart && !session.isDraining);

/** Forgets a text that nobody needs, or that can be read again. */
function collect(inbox: Inbox, entry: Entry): void {
  const { needs, entries, readers } = inbox;
  const { position, copies, address } = entry;
  const isInMemory = entries.get(position) === entry;
  if (isInMemory && copies.length === 0 && isForAddressee(entry) && !hasSession(inbox, address)) giveBack(inbox, entry);
  const isNeeded = needs.isNeeded(position);
  count(inbox, entry, isInMemory && isStorable(position) && needs.open.has(position));
  if (!isInMemory) return;
  if (!isNeeded) secure(inbox, entry);
  const losesAddress = address !== undefined && !isForAddressee(entry);
  if (losesAddress && (!isNeeded || (isStored(inbox, position) && !hasSession(inbox, address))))
    entry.address = undefined;
  if (copies.length > 0 || entry.text !== 'safe') return;
  if (isNeeded && (!isStored(inbox, position) || entry.address !== undefined || inbox.page.has(position))) return;
  if (isNeeded)
    for (const reader of readers)
      if (!admits(reader, entry) || !isChosenFor(reader, position, entry)) reader.hidden.add(position);
  entries.delete(position);
  inbox.ports.left(entry);
}

/** Ends an unreceived message whose addressee has gone, and that no other session may take. */
function giveBack(inbox: Inbox, entry: Entry): void {
  entry.address = undefined;
  if (!inbox.needs.advance(entry.position, { type: 'sessions.gone' }) || !entry.traits.isStorable) return;
  noteChanged(inbox);
  inbox.ports.returnToSender(entry);
}

/** Keeps count of the open messages that sessions hold. */
function count(inbox: Inbox, entry: Entry, isOpen: boolean): void {
  const isHeld =
    isOpen && entry.copies.some(({ stage, reader }) => stage !== 'confirmed' && !reader.session.isDraining);
  if (isHeld === entry.isHeld) return;
  entry.isHeld = isHeld;
  inbox.held += isHeld ? 1 : -1;
  if (entry.traits.room !== undefined) inbox.heldOfRooms += isHeld ? 1 : -1;
}
