/** Writes the copies of a log as stanzas, and tells the log their receipts. Spec: XEP-0198 §4, XEP-0203, XEP-0280 §6,
 *  XEP-0313 §6.3, DESIGN D11, D33. Not here: which copy is due (machines/inbox/writer.ts). @module */
import { parse } from 'ltx';
import { noteLog } from '../../../../machines/account/advance.ts';
import { isRecipient, isStored } from '../../../../machines/inbox/choice.ts';
import type { Copy } from '../../../../machines/inbox/state.ts';
import { pageLengthOf } from '../../config/config.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import { perCore } from '../../kernel/per-core.ts';
import { advanceOutbox, requestReceipt, write } from '../../kernel/write.ts';
import { wrapped } from '../carbons.ts';
import { hasEnded, stamp, stamped } from '../offline.ts';
import { tracked } from '../receipts.ts';
import { followUp, messageNameOf } from '../report.ts';
import { occupantCopyOf } from '../room-events.ts';
import { noteLeft } from '../unreceived.ts';
import { withDelay } from '../../stanzas/delay.ts';
import { kinds } from '../../stanzas/kind.ts';
import { readdressed } from '../../stanzas/stanza.ts';
import { parcelAs, parcelOf } from '../../state/parcel.ts';
import type { Parcel } from '../../state/parcel.ts';
import type { Resource } from '../../state/resources.ts';
import { announce, announceDelivered, announceReturned } from './announce.ts';
import { MessageEntry, sessionOf } from './entry.ts';
import type { ParcelEntry } from './entry.ts';

/** Whether less than a page is on its way to a session. A client may withhold its count of what it has read, and is
 *  never asked for a count that lacks only stanzas without a receipt (DESIGN D16). */
export function hasRoomForPage({ config }: Kernel, { outbox, socket }: Resource): boolean {
  const page = pageLengthOf(config);
  if (((outbox ?? socket)?.length ?? 0) < page) return true;
  if (outbox === undefined) return false;
  return [...outbox.unread, ...outbox.waiting].reduce((sum, { xml }) => sum + xml.length, 0) < page;
}

export function writeCopy(kernel: Kernel, copy: Copy): void {
  if (copy.entry instanceof MessageEntry) writeMessage(kernel, copy, copy.entry);
  else writeParcel(kernel, copy, copy.entry as ParcelEntry);
}

/** The log is done with such a stanza at its write, except that a login keeps the messages which it may have to write
 *  again. */
function writeParcel(kernel: Kernel, copy: Copy, entry: ParcelEntry): void {
  const [session, { parcel, isWritten }] = [sessionOf(copy), entry];
  const { receipt, kind, xml, at = kernel.at } = parcel;
  entry.isWritten = true;
  const isKept = kind.name === 'message' && copy.reader.login !== undefined && !session.acknowledges;
  const isLate = session.isDraining && (receipt !== undefined || !session.canWrite);
  noteLog(kernel, session.account, { type: isKept ? 'copy.confirmed' : 'copy.acknowledged', copy });
  if (isWritten) write(kernel, session, parcelAs(kind, withDelay(xml, kind, kernel.config.domain, at)));
  else if (isLate) receipt?.(false);
  else write(kernel, session, parcel);
}

function parcelFor(kernel: Kernel, copy: Copy, entry: MessageEntry): Parcel {
  const session = sessionOf(copy);
  const { xml, kind, to, at } = entry;
  const forOccupant = copy.isCopied ? occupantCopyOf(kernel, entry, session) : undefined;
  if (forOccupant !== undefined) return forOccupant;
  if (!isRecipient(copy)) {
    const { type } = entry.about ?? messageNameOf(xml, to.bare);
    return parcelAs(kinds.carbon, wrapped('received', to.bare, type, xml)(session.jid));
  }
  if (entry.fate === 'stored') {
    followUp(kernel, xml, to.bare, { code: 'sent-from-store', session: session.jid });
    return parcelAs(kinds.stored, kind === kinds.stored ? xml : stamped(kernel, parse(xml), at));
  }
  const isReaddressed = entry.isShared && copy.reason === 'named' && session.jid !== to.full;
  // A message for which no session was eligible is late also before it is saved, since one for a full JID may pass it.
  const hasWaited = entry.about !== undefined || isStored(copy.reader.inbox, copy.position);
  const isLate = copy.repeats > 0 || (copy.reason === 'earlier' && hasWaited);
  if (!isReaddressed && !isLate) return parcelAs(kind, xml);
  const message = isReaddressed ? readdressed(parse(xml), { to: session.jid }) : parse(xml);
  if (isLate) stamp(kernel, message, at);
  return parcelOf(message);
}

function writeMessage(kernel: Kernel, copy: Copy, entry: MessageEntry): void {
  const session = sessionOf(copy);
  const isEarlier = copy.reason === 'earlier';
  if (isEarlier && copy.reader.inbox.needs.isAside(copy.position) && hasEnded(kernel, entry)) {
    noteLog(kernel, session.account, { type: 'copy.lost', copy });
    return void noteLog(kernel, session.account, { type: 'texts.lost', positions: [copy.position] });
  }
  if (isEarlier && session.fetched?.has(entry.archived) === true) return settleFetched(kernel, copy);
  const parcel = awaitReceipt(kernel, copy, parcelFor(kernel, copy, entry));
  announce(kernel, entry);
  write(kernel, session, tracked(session, entry, parcel));
  if (isEarlier || parcel.kind === kinds.stored) askAfterPage(kernel, session);
}

const isResult = ({ kind }: Parcel): boolean => kind.source === 'archive';

/** A client that has read a message in the archive is not sent it again. The receipt of its last result stands in for
 *  that of the copy (XEP-0313 §6.3). */
function settleFetched(kernel: Kernel, copy: Copy): void {
  const session = sessionOf(copy);
  const { outbox, socket } = session;
  const last =
    outbox?.waiting.findLast(isResult) ?? outbox?.lastUnreceived(isResult) ?? socket?.parcels.findLast(isResult);
  if (last === undefined) return settleCopy(kernel, copy, outbox ? 'copy.acknowledged' : 'copy.confirmed');
  const received = last.sequence === undefined ? 'copy.acknowledged' : 'copy.confirmed';
  (last.waiters ??= []).push((isReceived) => {
    if (copy.stage === 'sent') settleCopy(kernel, copy, isReceived ? received : 'copy.lost');
  });
  if (socket?.confirms === false) kernel.inboxes.toAsk.add(session);
  askAfterPage(kernel, session);
}

/** The sessions that were written earlier messages in the running step. */
const catchingUpOf = perCore(() => new Set<Resource>());

/** One request follows all these messages. It is made at once if the next page waits for its answer. */
function askAfterPage(kernel: Kernel, session: Resource): void {
  const sessions = catchingUpOf(kernel);
  if (!session.acknowledges || sessions.has(session)) return;
  sessions.add(session);
  kernel.steps.defer(() => {
    sessions.delete(session);
    requestReceipt(kernel, session);
    if (!hasRoomForPage(kernel, session)) advanceOutbox(kernel, session, { type: 'ack.wanted' });
  });
}

/** Makes the parcel whose receipt settles a copy. For one in a socket, that receipt only says that it is written. */
export function awaitReceipt(kernel: Kernel, copy: Copy, { xml, kind }: Parcel): Parcel {
  const { repeats } = copy;
  const entry = copy.entry as MessageEntry;
  let isInSocket = false;
  const receipt = (isReceived: boolean): void => {
    // A login may have been written the copy again, and then only that write counts.
    if (copy.stage !== 'sent' || copy.repeats !== repeats) return;
    if (isInSocket) return settleWritten(kernel, copy, isReceived);
    if (isReceived) announceDelivered(kernel, copy, parcel);
    if (parcel.sequence === undefined) return settleCopy(kernel, copy, isReceived ? 'copy.acknowledged' : 'copy.lost');
    isInSocket = true;
    parcel.waiters = parcel.waiters?.concat(receipt) ?? [receipt];
    if (sessionOf(copy).socket?.confirms === false) kernel.inboxes.toAsk.add(sessionOf(copy));
  };
  const parcel: Parcel = { xml, kind, receipt, at: entry.at, entry, sequence: undefined, waiters: undefined };
  return parcel;
}

function settleWritten(kernel: Kernel, copy: Copy, isSent: boolean): void {
  if (isSent) return settleCopy(kernel, copy, 'copy.confirmed');
  announceReturned(kernel, copy);
  noteLog(kernel, sessionOf(copy).account, { type: 'copy.returned', copy });
}

function settleCopy(kernel: Kernel, copy: Copy, type: 'copy.acknowledged' | 'copy.confirmed' | 'copy.lost'): void {
  const entry = copy.entry as MessageEntry;
  const { account } = sessionOf(copy);
  const isFirst = type !== 'copy.lost' && !entry.isReceived;
  entry.isReceived ||= isFirst;
  if (isFirst && entry.fate === 'stored') account.hasReceivedStored = true;
  else if (isFirst) kernel.modules.messageEnded?.(entry);
  if (isFirst) noteLeft(kernel, account.jid, entry.archived);
  noteLog(kernel, account, { type, copy });
}
