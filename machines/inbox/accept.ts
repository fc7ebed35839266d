/** Appends stanzas to a log. A message that the archive is taking blocks only the later stanzas of its sender. Spec:
 *  RFC 6120 §10.1, RFC 6121 §8.5, XEP-0045 §7.5, DESIGN D3, D25, D33. @module */
import { PositionQueue } from './position-queue.ts';
import type { Reach } from '../whether.ts';
import { chosenIn } from '../which.ts';
import { admits, holds } from './choice.ts';
import { addCopy, enqueue } from './copies.ts';
import type { Copy, Entry, Inbox, Reader, Session, Traits } from './state.ts';
import { endWait, noteChanged, noteUnsaved } from './steps.ts';

/** Whether too many messages wait. Only those count that no session holds, since its queue has a limit of its own. A
 *  room's event that no session takes leaves half of the limit to direct messages. The server's invitation has none.
 *  @param factor 2 if a session takes the message */
function isFull({ needs, held, heldOfRooms, ports }: Inbox, { room }: Traits, factor: number): boolean {
  const { open, ofRooms } = needs;
  const { waiting, hasOneLimit = false } = ports.limits;
  const hasHalf = room === 'event' && factor === 1 && !hasOneLimit;
  const limit = Math.max(hasHalf ? Math.ceil(waiting / 2) : factor * waiting, factor - 1);
  if (room === 'invitation' || open.size - held < limit) return false;
  if (room === 'event') return true;
  return open.difference(ofRooms.event).difference(ofRooms.invitation).size - (held - heldOfRooms) >= limit;
}

function append(inbox: Inbox, entry: Entry, isOpen: boolean): void {
  const { needs, entries, blocked } = inbox;
  entry.position = needs.append(entry.traits.isStorable, isOpen);
  entries.set(entry.position, entry);
  entry.isBlocked = entry.text === 'archiving' || (blocked.size > 0 && entry.senders.some((key) => blocked.has(key)));
  if (!entry.isBlocked) return;
  for (const key of entry.senders) {
    let queue = blocked.get(key);
    if (queue === undefined) blocked.set(key, (queue = new PositionQueue<Entry>()));
    queue.add(entry);
  }
}

/** Gives a message its position, and the chosen sessions their copies. If it `isArchived`, the host now asks the
 *  archive, and then calls {@link takeArchived}.
 *  @param reach what the tables and the privacy lists say of it
 *  @returns false if too many messages wait, so that the host must bounce it */
export function acceptMessage(inbox: Inbox, entry: Entry, reach: Reach<Session>): boolean {
  const { needs, ports } = inbox;
  const { traits } = entry;
  const chosen = chosenIn(traits.routingType ?? 'chat', reach, traits.room === 'event');
  if (traits.isStorable && isFull(inbox, traits, chosen.length === 0 ? 1 : 2)) return false;
  if (traits.isStorable && entry.isArchived) entry.text = 'archiving';
  else if (traits.isStorable) noteUnsaved(inbox, entry);
  append(inbox, entry, !traits.isForTheMoment || reach.reach !== 'route');
  if (traits.isStorable) noteChanged(inbox);
  if (traits.isStorable && traits.room !== undefined) needs.ofRooms[traits.room].add(entry.position);
  for (const reader of inbox.readers) {
    const { session } = reader;
    const isCopied = !session.isDraining && ports.isCopiedTo(session, entry) && admits(reader, entry);
    if (chosen.includes(session)) give(reader, entry, reach.reach === 'route' ? 'named' : 'chosen', isCopied);
    else if (isCopied) give(reader, entry, 'copied', true);
  }
  inbox.toOffer.push(entry);
  if (entry.copies.length === 0) inbox.toCollect.push(entry);
  return true;
}

function give(reader: Reader, entry: Entry, reason: Copy['reason'], isCopied = false): void {
  enqueue(addCopy(reader, entry, reason, isCopied));
  endWait(reader);
}

/** Takes a further stanza of a message, as a room sends one to each of an occupant's sessions. That is a copy at the
 *  message's position, for the session that it names.
 *  @param stanza stands in for a text that has left memory
 *  @returns false if the session has the message already, or denies it */
export function acceptAgain(reader: Reader, position: number, stanza: Entry): boolean {
  const { inbox, session } = reader;
  const entry = inbox.entries.get(position) ?? Object.assign(stanza, { position, address: undefined });
  if (holds(reader, entry) || inbox.needs.hasHad(session.resourcepart, position) || !admits(reader, entry))
    return false;
  inbox.entries.set(position, entry);
  give(reader, entry, 'named');
  inbox.toOffer.push(entry);
  return true;
}

/** Queues another sender's presence or iq for one session. The server's own answers need no place in the log. */
export function acceptStanza(reader: Reader, entry: Entry): void {
  append(reader.inbox, entry, false);
  enqueue(addCopy(reader, entry, 'named'));
}

/** The archive has answered. If it has not taken the message, the next save has its text. */
export function takeArchived(inbox: Inbox, entry: Entry, isArchived: boolean): void {
  entry.isArchived = isArchived;
  if (isArchived || !inbox.needs.isNeeded(entry.position)) {
    entry.text = 'safe';
    inbox.ports.secured(entry);
  } else noteUnsaved(inbox, entry);
  inbox.toCollect.push(entry);
  unblock(inbox, entry);
}

function isFree({ blocked }: Inbox, entry: Entry): boolean {
  if (entry.text === 'archiving') return false;
  for (const key of entry.senders) if (blocked.get(key)?.first !== entry) return false;
  return true;
}

/** Releases an entry that is first in the queues of all its senders, and then those behind it. */
function unblock(inbox: Inbox, first: Entry): void {
  const { blocked, toOffer } = inbox;
  for (const next = [first]; next.length > 0;) {
    const entry = next.pop() as Entry;
    if (!isFree(inbox, entry)) continue;
    entry.isBlocked = false;
    entry.copies.forEach(enqueue);
    toOffer.push(entry);
    for (const key of entry.senders) {
      const queue = blocked.get(key) as PositionQueue<Entry>;
      queue.delete(entry);
      if (queue.first === undefined) blocked.delete(key);
      else if (queue.first.text !== 'archiving') next.push(queue.first);
    }
  }
}
