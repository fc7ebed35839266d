/** The only writer of a log. It writes the lowest position that is due to a session, unless that is blocked. Spec:
 *  RFC 6120 §10.1, DESIGN D8, D19, D28, D33. Not here: what is due (choice.ts). @module */
import { endsMessages, findDue, isDue, isForAddressee } from './choice.ts';
import { addCopy, setStage } from './copies.ts';
import { isStorable } from './needs.ts';
import { RangeSet } from './range-set.ts';
import type { Copy, Entry, Reader } from './state.ts';
import { advanceTexts } from './steps.ts';

const isUnread = (entry: Entry | undefined): boolean => entry === undefined;
const isUnblocked = (entry: Entry | undefined): boolean => entry?.isBlocked !== true;
const isReady = (entry: Entry | undefined): boolean => entry?.isBlocked === false;

/** Has a session tested again for all earlier messages that a range tells of. */
export function rewind(reader: Reader): void {
  reader.untested.addRange(0, Math.floor(reader.inbox.needs.head));
}

/** The lowest position that is due to a session without being in its queue; Infinity if there is none. */
function firstEarlier(reader: Reader): number {
  const { inbox, offered, untested } = reader;
  for (let entry = offered.first; entry !== undefined; entry = offered.first) {
    const { position } = entry;
    if (inbox.entries.get(position) === entry && !entry.isBlocked && isDue(reader, position, entry)) break;
    offered.delete(entry);
  }
  if (untested.size === 0) return offered.first?.position ?? Infinity;
  const position = inbox.texts.hasTag('failed') ? firstInMemory(reader) : findDue(reader, untested, 0, isUnblocked);
  untested.deleteUpTo(position - 1);
  return Math.min(position, offered.first?.position ?? Infinity);
}

/** The same after a failed read, when unread texts are passed. They may be many more than those in memory. */
function firstInMemory(reader: Reader): number {
  const inMemory = new RangeSet();
  for (const position of reader.inbox.entries.keys()) if (isStorable(position)) inMemory.add(position);
  reader.untested = reader.untested.intersection(inMemory);
  return findDue(reader, reader.untested, 0, isReady);
}

function readPage(reader: Reader, first: number): void {
  const { inbox, untested } = reader;
  if (!inbox.texts.hasTag('idle')) return;
  const page = new RangeSet();
  for (let position = first; position < Infinity && page.size < inbox.ports.limits.page;) {
    page.add(position);
    position = findDue(reader, untested, position, isUnread);
  }
  advanceTexts(inbox, { type: 'read.asked' });
  inbox.ports.read(inbox, page);
}

function nextFor(reader: Reader): Copy | undefined {
  const { inbox, session, queue, state } = reader;
  const queued = queue.first;
  const earlier = state.hasTag('takesEarlier') ? firstEarlier(reader) : Infinity;
  if (earlier >= (queued?.position ?? Infinity)) return queued;
  if (!inbox.ports.canCatchUp(session)) return undefined;
  const entry = inbox.entries.get(earlier);
  if (entry === undefined) return void readPage(reader, earlier);
  // A session that has opted out takes only what names it, and reserves that.
  return addCopy(reader, entry, session.hasOptedOut ? 'named' : 'earlier');
}

const mayLack = ({ queue, untested, offered }: Reader): boolean =>
  queue.first !== undefined || untested.size > 0 || offered.first !== undefined;

/** Whether a new stanza for a session would have to wait behind another. It is exact once a step has ended. */
export const lags = ({ queue, state, untested, offered }: Reader): boolean =>
  queue.first !== undefined || (state.hasTag('takesEarlier') && (untested.size > 0 || offered.first !== undefined));

/** Whether a session has a copy only because the message names its resourcepart. */
const isNamed = ({ reason, entry }: Copy): boolean => reason === 'named' || isForAddressee(entry);

/** Writes to a session all that it is due, and has room for. */
export function pump(reader: Reader): void {
  const { inbox, session } = reader;
  while (mayLack(reader) && (session.isDraining || inbox.ports.canWrite(session))) {
    const copy = nextFor(reader);
    if (copy === undefined) return;
    const mayBeAside = !isNamed(copy) && isStorable(copy.position);
    setStage(copy, 'sent');
    copy.isSpare = mayBeAside && session.hasOptedOut;
    copy.isFinal = !mayBeAside || (endsMessages(reader) && !copy.isSpare);
    if (mayBeAside && !copy.isSpare) {
      // With its first message, a resourcepart goes on to the set-aside ones behind that.
      if (reader.place === 0 && inbox.needs.aside.last > copy.position) rewind(reader);
      reader.place = Math.max(reader.place, copy.position);
    }
    inbox.ports.write(copy);
  }
}
