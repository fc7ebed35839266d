/** Sends a session the stored messages of a page that it is to get. Spec: XEP-0160 §2, DESIGN D8, D19, D20. Not here:
 *  when a page is read (stored.ts), what its receipt takes from the store (removals.ts). @module */
import type { StoredMessage } from './cursor.ts';
import { wasAvailable } from './entry.ts';
import type { Host, Read, Session } from './host.ts';
import { includes, lastOf, prefixEndOf } from './ranges.ts';
import type { SequenceRange } from './ranges.ts';
import { awaitsFetch, hasJoined, isLeftToFetch, passesOverKept } from './joining.ts';
import { coverOf } from './removals.ts';
import { advanceDelivery, canFlush, endReading, readLater } from './stored.ts';

/** The oldest stored messages that a session has not read, and whether there are others. */
export interface Page {
  readonly messages: readonly StoredMessage[];
  readonly more: boolean;
  /** Where the read had `maySkip`: the store has left out the messages up to this number. */
  readonly start?: number;
  /** There too: the last kept message that the session's name has had, which may be on another page. */
  readonly lastHad?: number;
}

/** Takes the answer to `readStored`. Only one page is on its way at a time, so a full store does not fill the memory.
 *  @param page undefined if the store has failed */
export function takePage(host: Host, resource: Session, read: Read, page: Page | undefined): void {
  // After a failure the held messages go out without another attempt, or each would wait for the store again.
  if (page === undefined) resource.cursor.backOff(host.at + 1);
  if (page === undefined && canFlush(resource)) readLater(host, resource);
  const takesPage = canFlush(resource) && !awaitsFetch(resource) && !resource.login.hasTag('holdsBack');
  if (page === undefined || !takesPage) endReading(host, resource);
  else if (beginsLate(resource, read, page)) advanceDelivery(host, resource, { type: 'page.outdated' });
  else sendPage(host, resource, page, read);
}

/** Whether a session has come to need earlier messages while the page was read, such as by becoming available. */
const beginsLate = (resource: Session, { after = 0 }: Read, { start = 0 }: Page): boolean =>
  after > resource.cursor.seen || (start > after && !passesOverKept(resource));

function sendPage(host: Host, resource: Session, page: Page, { version, mark }: Read): void {
  const { account, cursor } = resource;
  const { messages, more, start = readsBehindCursor(resource) ? cursor.seen : 0 } = page;
  if (passesOverKept(resource)) findLastHad(host, resource, page);
  const had: SequenceRange[] = [];
  for (const [index, message] of messages.entries()) {
    // The numbers since the message before belong to none, and are included so that the ranges join.
    const range = { after: messages[index - 1]?.sequence ?? start, upTo: message.sequence };
    if (send(host, resource, message, mark)) had.push(range);
  }
  cursor.notePage(messages.at(-1)?.sequence ?? start, had, wasAvailable(resource, mark));
  // A new name goes on behind its first page, even if another client is quicker to read the next one.
  if (passesOverKept(resource)) cursor.noteLastHad(lastOf(cursor.had));
  const all = prefixEndOf(cursor.had) >= cursor.seen ? version : 0;
  // Even with nothing new, what was set aside when this resource had it is still there, and may be its own by now.
  const hasAny = cursor.had.length > 0 && (messages.length > 0 || readsBehindCursor(resource));
  if (hasAny) host.ports.awaitReceipt(resource, { ...coverOf(cursor.had), ...(!more && { all }), mark });
  else if (!more) account.inbox.noteEmptied(all);
  if (more) return advanceDelivery(host, resource, { type: hasAny ? 'page.sent' : 'page.outdated' });
  cursor.noteRead(version);
  const isOutdated = version !== account.inbox.storedVersion;
  advanceDelivery(host, resource, { type: isOutdated ? 'page.outdated' : 'reading.ended' });
}

/** Whether the store can be read from a number on. Any other gives the next page only once it has deleted the last. */
export const readsBehindCursor = ({ account }: Session): boolean => account.canSetAside || account.hasRanges;

/** Whether a session's name has had a message, perhaps in an earlier session. */
export const isNamedIn = ({ aside }: StoredMessage, { resourcepart }: Session): boolean =>
  aside?.had.includes(resourcepart) === true;

/** Whether no client has received a message, or it follows the last that the session's name has had (DESIGN D19).
 *  @param lastHad 0 if the name has had none */
export const isOwedWithoutPresence = ({ aside, sequence }: StoredMessage, lastHad: number): boolean =>
  aside === undefined || (lastHad !== 0 && sequence > lastHad);

/** Finds the message behind which a session without presence goes on. Those in memory are behind it too. */
function findLastHad(host: Host, resource: Session, { messages, lastHad }: Page): void {
  const { account, cursor } = resource;
  const wasNew = cursor.lastHad === 0;
  cursor.noteLastHad(lastHad ?? messages.findLast((message) => isNamedIn(message, resource))?.sequence ?? 0);
  if (!wasNew || cursor.lastHad === 0 || account.inbox.isEmpty) return;
  account.inbox.isOfferDue = true;
  if (hasJoined(resource)) host.inboxes.add('toCatchUp', resource);
}

/** Writes a message if the session is to get it.
 *  @returns whether the session has had it then, so that the receipt of the page covers it */
function send(host: Host, resource: Session, message: StoredMessage, mark: number): boolean {
  const { cursor } = resource;
  if (includes(cursor.had, message.sequence) || isNamedIn(message, resource)) return true;
  if (isLeftToFetch(resource, message)) return false;
  if (!isOwedWithoutPresence(message, cursor.lastHad) && passesOverKept(resource)) return false;
  // Only now, so that it makes no difference whether the store has skipped a message that the archive has shown.
  if (cursor.hasHad(message)) return true;
  return host.ports.writeStored(resource, message, mark) !== 'withheld' || !readsBehindCursor(resource);
}
