/** Errors that return a message of a kind that is archived. The server has acknowledged that message, so its error must
 *  not be dropped when the sender's session has ended, as RFC 6121 §8.5.3.2.1 has it for other errors: it is archived,
 *  and then goes the way of a normal message. Spec: THEOREMS T15, RFC 6120 §8.3.2. Not here: the archiving (accept.ts).
 *  @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { idIn } from '../archive/marked.ts';
import { archivesAccounts, pageLengthOf } from '../config/config.ts';
import type { RefusalHost } from '../kernel/delivery-hosts.ts';
import { isOfDomain, isRemote } from '../kernel/destination.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { returnsRoomMessage } from '../kernel/room-messages.ts';
import { parseJid } from '../stanzas/jid.ts';
import type { Jid } from '../stanzas/jid.ts';
import type { ArchiveQuery } from '../store/archive-operations.ts';
import { ask } from '../store/task.ts';
import type { Task } from '../store/task.ts';
import { isArchived, isLasting } from './content.ts';

/** How many messages and characters of a conversation are searched for the one that another server returns. */
const SEARCHED_MESSAGES = 1_000;
const SEARCHED_LENGTH = 2_000_000;

const keepsErrors = ({ notes, config }: RefusalHost): boolean => notes !== undefined && archivesAccounts(config);

/** The archive of an account, or that of a room. */
const isForAnyArchive = (message: Element): boolean =>
  message.attrs.type === 'groupchat' ? isLasting(message) : isArchived(message);

/** Names this server as the author of an error that is to be kept, so that the sender's home knows it for one. */
export function signError(kernel: RefusalHost, error: Element, message: Element, sender: Jid): void {
  const child = error.getChild('error');
  const isForAccount = isOfDomain(kernel, sender) && sender.local !== undefined;
  if (child !== undefined && isForAccount && keepsErrors(kernel) && isForAnyArchive(message))
    child.attrs['by'] = kernel.config.domain;
}

export const isSigned = ({ config }: RefusalHost, error: Element): boolean =>
  error.getChild('error')?.attrs['by'] === config.domain;

/** The archive files a kept error under its sender, which a malformed address can't be. */
export function ensureSender({ config }: RefusalHost, error: Element): void {
  if (parseJid(error.attrs.from ?? '') === undefined) error.attrs.from = config.domain;
}

function isFromRemote(kernel: RefusalHost, { attrs: { from = '' } }: Element): boolean {
  const jid = parseJid(from);
  return jid !== undefined && isRemote(kernel, jid);
}

/** Whether a message is an error that may return an archived message, and is not archived itself yet. */
export function mayBeReturn(kernel: RefusalHost, message: Element, to: Jid): boolean {
  if (message.attrs.type !== 'error' || !keepsErrors(kernel) || idIn(message, to.bare) !== undefined) return false;
  return isSigned(kernel, message) || (message.attrs.id !== undefined && isFromRemote(kernel, message));
}

/** Whether such an error is archived before it goes on. One that can be written at once precedes the acknowledgement
 *  of its message, and needs no archive, unless it comes from a link: then that acknowledgement is long past. A client
 *  that resumes reads the count in `<resumed/>` before the errors that are sent again (XEP-0198 §5). */
export function needsArchive(kernel: RefusalHost, error: Element, to: Jid): boolean {
  const session = kernel.accounts.get(to.bare)?.resources.get(to.resource ?? '');
  if (session === undefined || session.isDraining) return true;
  const mayResume = session.outbox?.resumption !== undefined;
  return isSigned(kernel, error) && (mayResume || session.isHeldBack || isFromRemote(kernel, error));
}

/** A refused message is handled only when the archive has its error, where it needs to (XEP-0198 §4). */
export const untilErrorKept = (kernel: Kernel): Task | undefined =>
  keepsErrors(kernel) ? kernel.untilStored() : undefined;

/** The sender of the newest archived message with the `id` of an error, in the conversation with its sender. */
function* lastSenderOf(kernel: Kernel, { attrs: { from = '', id } }: Element, owner: BareJid): Task<Jid | undefined> {
  const conversation = { owner, with: parseJid(from)?.bare ?? '' };
  let range: ArchiveQuery = {
    ...conversation,
    isLast: true,
    limit: kernel.sizes.searchPage,
    maxLength: pageLengthOf(kernel.config),
  };
  for (let count = 0, length = 0; count < SEARCHED_MESSAGES && length < SEARCHED_LENGTH;) {
    const page = yield* ask({ op: 'archive.read', ...range });
    const oldest = page?.messages[0];
    if (page === null || oldest === undefined) break;
    for (const { xml } of page.messages.toReversed()) {
      const { attrs } = parse(xml);
      if (attrs.id === id) return parseJid(attrs.from ?? '');
      length += xml.length;
    }
    if (!page.more) break;
    count += page.messages.length;
    range = { ...range, before: oldest.id };
  }
  return undefined;
}

/** Whether an account has lately sent the message that another server returns. Anybody can send an error. */
export function* hasSent(kernel: Kernel, error: Element, { bare }: Jid): Task<boolean> {
  // An error that the archive has already is not kept twice.
  return (yield* lastSenderOf(kernel, error, bare))?.bare === bare || (yield* returnsRoomMessage(kernel, error));
}
