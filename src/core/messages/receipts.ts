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
import { askSocket, isNoted } from './unreceived.ts';

/** So many copies, or characters of them, gather in one socket before the core asks whether they have left. */
const MOST_COPIES = 64;
const MOST_CHARACTERS = 32_768;
/** While the store doesn't answer, a copy counts as gone once so many characters follow it: no socket holds as much. */
const MOST_UNCONFIRMED = 4_194_304;
/** Where a note waits for them, it asks after so many milliseconds at the latest. */
const PAUSE = 500;
const TIMER = 'unconfirmed';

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
    const isWritten = isReceived && copy.route.outbox === undefined;
    if (isWritten && needsRecord(copy)) return noteWritten(kernel, copy);
    if (isWritten) copy.route.cursor.lastUnrecorded = copy.entry.position;
    settleCopy(kernel, copy, isReceived);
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

/** Whether more than the note depends on a copy's leaving the process. If not, its message leaves the inbox at once,
 *  and enters anew if the socket gives it back: a record of each would cost a tenth of the server's speed. */
function needsRecord({ entry, route, wasAvailable }: Copy): boolean {
  const isOnly = entry.copies.length === 1 && entry.siblings.length === 0 && entry.receivers.length === 0;
  return !isOnly || wasAvailable !== undefined || route.written !== undefined;
}

function noteWritten(kernel: Kernel, copy: Copy): void {
  const written = (copy.route.written ??= { copies: [], length: 0, isConfirming: false });
  copy.isWritten = true;
  written.copies.push(copy);
  written.length += copy.xml.length;
  while (written.length > MOST_UNCONFIRMED && written.copies.length > 1) settleWritten(kernel, copy.route, 1);
  const isMuch = written.copies.length >= MOST_COPIES || written.length >= MOST_CHARACTERS;
  if (isMuch || copy.wasAvailable !== undefined) confirm(kernel, copy.route);
  else if (isNoted(kernel, copy.entry)) confirmLater(kernel, copy.route);
}

function confirmLater(kernel: Kernel, route: Resource): void {
  const confirmAll = (): void => {
    for (const each of kernel.unconfirmed) confirm(kernel, each);
    kernel.unconfirmed.clear();
  };
  kernel.unconfirmed.add(route);
  if (!kernel.hasTimer(TIMER)) kernel.startTimer(TIMER, '', confirmAll, PAUSE);
}

/** Asks whether the copies in the socket of a route have left the process. */
function confirm(kernel: Kernel, route: Resource): void {
  const { written } = route;
  if (written === undefined || written.isConfirming) return;
  const last = written.copies.at(-1);
  written.isConfirming = true;
  whenSent(kernel, route, (isSent) => {
    written.isConfirming = false;
    if (isSent && last !== undefined) settleWritten(kernel, route, written.copies.indexOf(last) + 1);
    const open = route.written?.copies.filter(({ entry }) => !entry.hasLeft) ?? [];
    const isUrgent = route.route.value === 'closed' || open.some(({ wasAvailable }) => wasAvailable !== undefined);
    if (open.length > 0 && isUrgent && isSent) confirm(kernel, route);
    // After a failure a note tries again; the end of the socket settles any other.
    else if (open.some(({ entry }) => isNoted(kernel, entry))) confirmLater(kernel, route);
  });
}

/** A route closes: the messages in its socket stay in the inbox or the note until they have left, or are given back. */
export function watchSocket(kernel: Kernel, route: Resource): void {
  if (route.written?.copies.some(({ entry }) => !entry.hasLeft) === true) confirm(kernel, route);
  askSocket(kernel, route);
}

/** The first copies in the socket of a route have left the process. */
export function settleWritten(kernel: Kernel, route: Resource, count = Infinity): void {
  const { written } = route;
  if (written === undefined) return;
  const copies = written.copies.splice(0, count);
  if (written.copies.length === 0) route.written = undefined;
  for (const copy of copies) {
    written.length -= copy.xml.length;
    settleCopy(kernel, copy, true);
  }
}
