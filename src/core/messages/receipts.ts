/** Copies of a message and their receipts. A client that acknowledges has received a copy when it says so, and any
 *  other when the copy has left the process. Spec: XEP-0198 §4, DESIGN D11. Not here: what follows from a receipt
 *  (machines/inbox.ts), what a dead socket gives back (congested.ts). @module */
import type { Kernel } from '../kernel/kernel.ts';
import { whenSent } from '../kernel/write.ts';
import type { Notice, Receipt } from '../state/outbox.ts';
import type { Copy, Entry, Resource } from '../state/resources.ts';
import { watchAvailability } from './delivery.ts';
import { put } from './held.ts';
import { reportDelivery } from './report.ts';
import { noteSent, watchSocket } from './unreceived.ts';

/** A resource remembers the positions of so many copies that have no record, in case its socket gives them back. */
const MOST_UNRECORDED = 64;
/** So many characters gather in one socket before the core asks whether they have left. */
const MOST_CHARACTERS = 32_768;
/** While the store doesn't answer, a copy counts as gone once so many characters follow it: no socket holds as much. */
const MOST_UNCONFIRMED = 4_194_304;

/** Gives a session a copy, which is still to be written. Add all copies of a message before the first is written: one
 *  that is lost at once must not pass for the last.
 *  @param isForAside the message is set aside if only clients without available presence receive it */
export function addCopy(kernel: Kernel, entry: Entry, route: Resource, xml: string, isForAside: boolean): Copy {
  const wasAvailable = isForAside && !route.isAvailable ? watchAvailability(route) : undefined;
  const copy = { entry, route, xml, wasAvailable, isWritten: false };
  kernel.wiring.inbox(entry, { type: 'copy.sent' }, copy);
  return copy;
}

/** Puts a copy on its route, at the position of its message. */
export function putCopy(kernel: Kernel, copy: Copy): void {
  const { entry, route, xml } = copy;
  put(kernel, route, xml, tracked(route, entry.notice, receiptOf(kernel, copy)), entry.position);
}

/** The receipt for a route, which also spares its device a push notification when the message is acknowledged. */
export const tracked = <R extends Receipt | undefined>(
  { push }: Resource,
  notice: Notice | undefined,
  receipt: R,
): Receipt | R => (push === undefined || notice === undefined ? receipt : push.track(notice, receipt));

/** The receipt to write a copy with. */
export function receiptOf(kernel: Kernel, copy: Copy): Receipt {
  const receipt: Receipt = (isReceived) => {
    if (isReceived && !copy.entry.isDelivered) reportDelivery(kernel, copy);
    if (isReceived && copy.route.outbox === undefined) noteWritten(kernel, copy);
    else settleCopy(kernel, copy, isReceived);
  };
  receipt.message = copy.entry;
  return receipt;
}

/** Tells the message what came of one of its copies, unless it has left the inbox. */
export function settleCopy(kernel: Kernel, copy: Copy, isReceived: boolean): void {
  if (copy.entry.hasLeft) return;
  const type = !isReceived ? 'copy.lost' : copy.wasAvailable?.() === false ? 'copy.seen' : 'copy.received';
  kernel.wiring.inbox(copy.entry, { type }, copy);
}

/** A copy is in the socket of a client that doesn't acknowledge. The only copy leaves the inbox at once, and enters
 *  anew if the socket gives it back: a record of each would make chat much dearer. The note keeps its number. A
 *  carbon always has a record, since its text does not tell whether another client has the message. */
function noteWritten(kernel: Kernel, copy: Copy): void {
  const { entry, route, xml, wasAvailable } = copy;
  const written = (route.written ??= { copies: [], numbers: [], length: 0, isConfirming: false });
  const isNoted = entry.archived !== undefined && watchSocket(kernel, route);
  const isOnly = entry.copies.length === 1 && entry.siblings.length === 0 && entry.receivers.length === 0;
  if (isOnly && xml === entry.xml && wasAvailable === undefined && written.copies.length === 0) {
    if (isNoted) written.numbers.push(entry.archived ?? 0);
    const positions = (route.cursor.unrecorded ??= []);
    if (positions.push(entry.position) > MOST_UNRECORDED) positions.shift();
    // The note must not pass the number as the message leaves.
    entry.archived = undefined;
    settleCopy(kernel, copy, true);
    return entry.dropText();
  }
  copy.isWritten = true;
  written.copies.push(copy);
  written.length += xml.length;
  while (written.length > MOST_UNCONFIRMED && written.copies.length > 1) settleWritten(kernel, route, 1, 0);
  if (written.copies.length >= kernel.sizes.socketCopies || written.length >= MOST_CHARACTERS || wasAvailable)
    confirm(kernel, route);
}

/** Asks whether the copies in the socket of a route have left the process, if anything depends on that.
 *  @returns whether it has; not while the question is open */
export function confirm(kernel: Kernel, route: Resource): boolean {
  const { written } = route;
  if (written === undefined || written.isConfirming) return false;
  const { copies, numbers } = written;
  const isOwed = numbers.length > 0 || copies.some(({ entry }) => !entry.hasLeft);
  if (route.route.value === 'closed' ? !isOwed : numbers.length + copies.length === 0) return false;
  const [last, count] = [copies.at(-1), numbers.length];
  written.isConfirming = true;
  whenSent(kernel, route, (isSent) => {
    written.isConfirming = false;
    // After a failure only a note asks again; the end of the socket settles the rest.
    if (!isSent) return noteSent(kernel, route, []);
    settleWritten(kernel, route, written.copies.findLastIndex((copy) => copy === last) + 1, count);
    if (route.route.value === 'closed' || written.copies.some((copy) => copy.wasAvailable)) confirm(kernel, route);
  });
  return true;
}

/** The first copies and numbers in the socket of a route have left the process. */
export function settleWritten(kernel: Kernel, route: Resource, copies = Infinity, numbers = Infinity): void {
  const { written } = route;
  if (written === undefined) return;
  for (const copy of written.copies.splice(0, copies)) {
    written.length -= copy.xml.length;
    settleCopy(kernel, copy, true);
  }
  noteSent(kernel, route, written.numbers.splice(0, numbers));
}
