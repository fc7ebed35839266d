/** Enters a message into the log of its recipient, who has it in memory. Spec: RFC 6121 §8.5, XEP-0045 §7.5, XEP-0198
 *  §4, DESIGN D33. Not here: the archive's request (messages/accept.ts), who is told (announce.ts). @module */
import type { Element } from 'ltx';
import { noteLog } from '../../../../machines/account/advance.ts';
import type { Inbox, Traits } from '../../../../machines/inbox/state.ts';
import { sendersOf } from '../../../../machines/inbox/senders.ts';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { claimedNumberOf } from '../../archive/ids.ts';
import { mark, numberIn } from '../../archive/marked.ts';
import type { SharedMessage } from '../../archive/private-messages.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import { isCopiedIn } from '../carbons.ts';
import { isAnyComing } from '../coming.ts';
import { traitsOf } from '../content.ts';
import { decisionOf } from '../decision.ts';
import { dropUnstorable, refuseUnstored } from '../deliver.ts';
import { refuse, settle } from '../fate.ts';
import { exemptionOf } from '../offline.ts';
import { isArchivedError, isRefusal, reachOf } from '../reach.ts';
import { superfluous } from '../report.ts';
import { eventNotesOf, updateLater } from '../unreceived.ts';
import type { Jid } from '../../stanzas/jid.ts';
import { kindOf } from '../../stanzas/kind.ts';
import { publishedIn } from '../../stanzas/room-event.ts';
import type { Account } from '../../state/resources.ts';
import type { Task } from '../../store/task.ts';
import { serialize } from '../../xml/writer.ts';
import { announce } from './announce.ts';
import { MessageEntry } from './entry.ts';
import type { EventTraits } from './entry.ts';

/** The further stanzas of so many messages can still be told from new ones. */
const MOST_SHARED = 16;

export interface Arrival {
  /** The message, where it is written already. */
  readonly xml?: string | undefined;
  /** When it was accepted, in milliseconds since the epoch; now unless given. */
  readonly at?: number;
  /** The archive is about to be asked for it, and {@link takeArchiveAnswer} follows. */
  readonly isArchiving?: true;
  readonly shared?: SharedMessage | undefined;
  readonly event?: EventTraits | undefined;
  /** It is a room's notice, which has no limit. */
  readonly isNotice?: true;
  /** Its sender waits for an acknowledgement, which needs the text to be safe. */
  readonly isAwaited?: boolean | undefined;
}

function traitsIn(kernel: Kernel, account: Account, message: Element, isInArchive: boolean, isNotice = false): Traits {
  const { isStorable, isForTheMoment, routingType, isForEverySession } = traitsOf(message);
  const room =
    isForEverySession === true ? 'event' : isNotice || exemptionOf(kernel, message) ? 'invitation' : undefined;
  return {
    routingType: isInArchive && routingType === 'error' ? 'normal' : routingType,
    // An anonymous user has no store (XEP-0175 §3).
    isStorable: (isStorable || isInArchive) && account.exists === true,
    isForTheMoment: isForTheMoment && !isInArchive,
    hasCarbons: isCopiedIn(account, message),
    room,
  };
}

/** Gives a message its position, or refuses it.
 *  @returns its entry, or what is left to do of its refusal */
export function enterLog(
  kernel: Kernel,
  account: Account,
  message: Element,
  to: Jid,
  { xml = serialize(message), at = kernel.at, isArchiving, shared, event, isNotice }: Arrival,
): MessageEntry | Task | undefined {
  const isInArchive = isArchiving ?? isArchivedError(message, to);
  const reach = reachOf(kernel, message, to, isInArchive && message.attrs.type === 'error');
  const reader = reach.reach === 'route' ? reach.route.reader : undefined;
  if (shared?.position !== undefined && reader === undefined) return settle(kernel, message, to, superfluous);
  if (isRefusal(reach)) return refuse(kernel, message, to, reach);
  kernel.observers.onDecision?.(decisionOf(kernel, message, to, reach));
  const traits = traitsIn(kernel, account, message, isInArchive, isNotice);
  if (reach.reach === 'store' && !traits.isStorable && event?.occupants === undefined)
    return dropUnstorable(kernel, message, to) ? undefined : refuseUnstored(kernel, message, to, 'no-account');
  // The question marks each session whose first presence waits, and the log writes nothing until that is processed.
  if (reach.reach !== 'route') isAnyComing(account);
  const entry = new MessageEntry(traits, sendersOf(message.attrs), to, at, xml);
  entry.kind = kindOf(message);
  entry.isArchived = isArchiving === true;
  entry.isShared = shared !== undefined;
  if (reader !== undefined && shared?.position !== undefined) {
    if (shared.number !== undefined) entry.xml = mark(kernel, message, xml, to.bare, shared.number);
    const isNew = noteLog(kernel, account, { type: 'stanza.repeated', entry, reader, position: shared.position });
    return isNew === true ? undefined : settle(kernel, message, to, superfluous);
  }
  entry.stanza = message;
  entry.archived = isArchiving ? undefined : numberIn(kernel, message, to.bare);
  // A notice follows an event that has woken the user already.
  if (isNotice) [entry.stanza, entry.fate] = [undefined, 'stored'];
  entry.event = eventOriginOf(kernel, message, event);
  if (entry.event !== undefined) eventNotesOf(kernel).entered(account, entry);
  const isTaken = noteLog(kernel, account, { type: 'message.accepted', entry, reach }, (hasRoom) => {
    if (hasRoom === true && shared !== undefined) share(account.log as Inbox, shared, entry);
    if (hasRoom === true && !isArchiving) announce(kernel, entry);
  });
  if (isTaken === true) return entry;
  // The limit overrules the choice of a session.
  if (reach.reach !== 'store')
    kernel.observers.onDecision?.({ ...decisionOf(kernel, message, to, { reach: 'store' }), reach: 'bounce' });
  return refuseUnstored(kernel, message, to, 'full');
}

export const eventOriginOf = ({ config }: Kernel, message: Element, forms?: EventTraits): MessageEntry['event'] =>
  publishedIn(config, message) && {
    room: message.attrs.from as BareJid,
    number: claimedNumberOf(message.attrs.id ?? ''),
    ...forms,
  };

function share({ shared: positions }: Inbox, shared: SharedMessage, { position, isStorable }: MessageEntry): void {
  shared.position = position;
  if (isStorable) positions.add(position);
  if (positions.size > MOST_SHARED) positions.delete(positions.firstAfter(0));
}

/** The same for a message that the archive is not asked for.
 *  @returns what its sender waits for */
export function deliverToLog(kernel: Kernel, account: Account, message: Element, to: Jid, arrival: Arrival) {
  const entered = enterLog(kernel, account, message, to, arrival);
  return entered instanceof MessageEntry ? untilSecured(kernel, account, entered, arrival.isAwaited) : entered;
}

/** @param number the message's number in the archive; undefined if that has not taken it */
export function takeArchiveAnswer(kernel: Kernel, account: Account, entry: MessageEntry, number: number | undefined) {
  entry.archived = number;
  if (number !== undefined && entry.stanza !== undefined)
    entry.xml = mark(kernel, entry.stanza, entry.xml, account.jid, number);
  updateLater(kernel, account.jid);
  announce(kernel, entry);
  noteLog(kernel, account, { type: 'archive.answered', entry, isArchived: number !== undefined });
}

/** The wait of a sender who is promised that a crash won't lose her message. Any sender waits for a message that no
 *  session takes, since that may still bounce. */
export function untilSecured(
  kernel: Kernel,
  account: Account,
  entry: MessageEntry,
  isAwaited = false,
): Task | undefined {
  if (entry.text !== 'unsaved' || !(isAwaited || entry.stanza !== undefined)) return undefined;
  return kernel.until((done) => {
    if (entry.text !== 'unsaved') return done();
    account.awaitedTexts += 1;
    entry.onSecured = () => {
      [account.awaitedTexts, entry.onSecured] = [account.awaitedTexts - 1, undefined];
      done();
    };
    noteLog(kernel, account, { type: 'save.wanted' });
  });
}
