/** A message enters: it is archived for who has sent it and for whom it is, in one go; then the sender's other clients
 *  have their copies, and it goes on its way. Nobody hears of an identifier before the archive has the message. Spec:
 *  XEP-0313 §3.5, §6.1, XEP-0359 §3, XEP-0280 §6. Not here: where it goes (deliver.ts), what is worth keeping
 *  (content.ts). @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { release } from '../accounts/account.ts';
import { whenScreenable } from './screening.ts';
import { dropClaims, mark, marked } from '../archive/marked.ts';
import type { ArchiveEntry, ArchiveOutcome } from '../store/archive-operations.ts';
import { RecentPrivateMessages } from '../archive/private-messages.ts';
import type { PrivateMessage } from '../archive/private-messages.ts';
import { isLocal, isOfDomain } from '../kernel/destination.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { Account } from '../state/resources.ts';
import type { Jid } from '../stanzas/jid.ts';
import { readdressed } from '../stanzas/stanza.ts';
import { StoreFailure, ask } from '../store/task.ts';
import type { Task } from '../store/task.ts';
import { flat } from '../xml/detached.ts';
import { serialize } from '../xml/writer.ts';
import { copySent, isPrivate } from './carbons.ts';
import type { Author } from './carbons.ts';
import { decisionOf } from './decision.ts';
import { deliverArchived, deliverMessage, forwardMessage, hasBeenStored, wait } from './deliver.ts';
import { bounceOverLimit, bounceUnstored, refuse, refuseUnknown } from './fate.ts';
import { isForArchive, isRefusal, reachOf } from './reach.ts';
import { hasSent, isSigned, mayBeReturn, needsArchive } from './returned.ts';
import { behindOf, isAwaited, noteArrival, sendersOf } from './held.ts';
import { watchOver } from './unreceived.ts';

/** Takes a message for an address of an account, or from an account.
 *  @param message its `from` is stamped
 *  @param author where an account of this server has sent it */
export function accept(kernel: Kernel, message: Element, to: Jid, author?: Author): Task | undefined {
  const isHere = isLocal(kernel, to);
  if (isOfDomain(kernel, to)) dropClaims(message, to.bare);
  if (author !== undefined) dropClaims(message, author.account);
  if (author === undefined && isHere && mayBeReturn(kernel, message, to) && needsArchive(kernel, message, to))
    return acceptError(kernel, message, to);
  if (!isForArchive(kernel, message)) {
    if (author !== undefined) copySent(kernel, author, message, to, () => serialize(message));
    return isHere ? deliverMessage(kernel, message, to) : forwardMessage(kernel, message, to);
  }
  const xml = flat(serialize(message));
  const isToItself = author?.account === to.bare;
  const own =
    author !== undefined && !isToItself && kernel.accounts.get(author.account)?.exists !== false
      ? { owner: author.account, peer: addressOf(to), at: kernel.at, xml }
      : undefined;
  const theirs = isHere ? entryFor(kernel, message, to, xml) : undefined;
  if (author === undefined && theirs !== undefined && isPrivate(message))
    return acceptPrivate(kernel, message, to, theirs);
  const onward: Onward = isHere ? (theirs === undefined ? refuseOrAccept : deliverArchived) : forwardMessage;
  if (own !== undefined || theirs !== undefined)
    return archive(kernel, message, to, { author, own, theirs, xml, onward });
  if (author !== undefined) copySent(kernel, author, message, to, () => xml);
  return onward(kernel, message, to, xml);
}

/** Where a message goes once it is archived.
 *  @param xml the same, written
 *  @param turn its number among the messages for the account */
type Onward = (kernel: Kernel, message: Element, to: Jid, xml: string, turn?: number) => Task | undefined;

/** A message that reached nobody when it came: its recipient may have connected while the sender's archive took it, and
 *  is to have it archived, too. */
function refuseOrAccept(kernel: Kernel, message: Element, to: Jid): Task | undefined {
  const reach = reachOf(kernel, message, to);
  return isRefusal(reach) ? refuse(kernel, message, to, reach) : accept(kernel, message, to);
}

/** Archives an error that returns a message to its sender (returned.ts). */
function* acceptError(kernel: Kernel, error: Element, to: Jid): Task {
  const isReturn = isSigned(kernel, error) || (yield* hasSent(kernel, error, to));
  const xml = flat(serialize(error));
  const theirs = isReturn ? entryFor(kernel, error, to, xml) : undefined;
  if (theirs === undefined) return yield* refuseOrDeliver(kernel, error, to, xml) ?? [];
  yield* archive(kernel, error, to, { author: undefined, own: undefined, theirs, xml, onward: refuseOrDeliver });
}

/** An error that the archive has not taken gets no second attempt. */
function refuseOrDeliver(kernel: Kernel, error: Element, to: Jid, xml: string, turn?: number): Task | undefined {
  const reach = reachOf(kernel, error, to);
  return isRefusal(reach) ? refuse(kernel, error, to, reach) : deliverArchived(kernel, error, to, xml, turn);
}

const addressOf = ({ full, bare }: Jid): string => full ?? bare;

/** The same for what an occupant of a room says to one other, which goes to each of his clients that has entered: it is
 *  archived once.
 *  @param sessions addresses of one account of this server */
export function acceptCopies(kernel: Kernel, message: Element, sessions: readonly Jid[]): Task | undefined {
  const [first] = sessions;
  if (first === undefined) return undefined;
  const copyFor = (to: Jid, of: Element): Element => readdressed(of, { to: addressOf(to) });
  const addressed = copyFor(first, message);
  dropClaims(addressed, first.bare);
  const xml = serialize(addressed);
  const theirs = isForArchive(kernel, message) ? entryFor(kernel, addressed, first, xml) : undefined;
  const deliverAll = function* (_: Kernel, of: Element, _to: Jid, _xml: string, turn?: number): Task {
    for (const to of sessions) {
      const copy = copyFor(to, of);
      const task = deliverArchived(kernel, copy, to, serialize(copy), turn);
      if (task !== undefined) yield* task;
    }
  };
  return theirs === undefined
    ? deliverAll(kernel, addressed, first, xml)
    : archive(kernel, addressed, first, { author: undefined, own: undefined, theirs, xml, onward: deliverAll });
}

/** The same where the room sends one stanza for each client: the first is archived, and the others follow it with its
 *  identifier. */
function acceptPrivate(kernel: Kernel, message: Element, to: Jid, theirs: ArchiveEntry): Task | undefined {
  const account = kernel.accounts.get(to.bare);
  const sides = { author: undefined, own: undefined, theirs, xml: theirs.xml, onward: deliverArchived };
  if (to.resource === undefined || theirs.offline !== undefined || account?.resources.has(to.resource) !== true)
    return archive(kernel, message, to, sides);
  const privateMessage = (account.privateMessages ??= new RecentPrivateMessages()).note(
    message,
    to.resource,
    kernel.at,
  );
  if (privateMessage.resources.size === 1) return archive(kernel, message, to, { ...sides, privateMessage });
  const identified = (copy: Element): Element => {
    if (privateMessage.number !== undefined) mark(kernel, copy, theirs.xml, to.bare, privateMessage.number);
    return copy;
  };
  const behind = behindOf(account, message);
  return behind === undefined
    ? deliverMessage(kernel, identified(message), to)
    : wait(kernel, account, message, to, behind, identified);
}

/** What the archive of the recipient is to have; undefined when the message does not reach it (XEP-0313 §6.1). Where
 *  nobody is there it waits as well. */
function entryFor(kernel: Kernel, message: Element, to: Jid, xml: string): ArchiveEntry | undefined {
  const account = kernel.accounts.get(to.bare);
  const entry = { owner: to.bare, peer: message.attrs.from ?? '', at: kernel.at, xml };
  const { reach } = reachOf(kernel, message, to, message.attrs.type === 'error');
  if (reach === 'bounce' || reach === 'drop') return undefined;
  // What is held back is decided about later; so is what comes behind a message of which nobody knows yet whether it
  // will be stored.
  if (
    account !== undefined
    && (isAwaited(account, message) || sendersOf(message).some((sender) => account.undecided.has(sender)))
  )
    return entry;
  if (reach !== 'store') return entry;
  // Whoever comes while it is written had no part in this.
  kernel.onDecision?.(decisionOf(kernel, message, to, { reach }));
  const screened = account?.exists !== undefined;
  return { ...entry, offline: { limit: kernel.config.offlineLimit, screened, required: true } };
}

interface Sides {
  /** The message, written. */
  readonly xml: string;
  readonly author: Author | undefined;
  /** For the archive of who has sent it. */
  readonly own: ArchiveEntry | undefined;
  /** For that of the recipient. */
  readonly theirs: ArchiveEntry | undefined;
  readonly onward: Onward;
  /** Is told the number of the recipient's entry. */
  readonly privateMessage?: PrivateMessage;
}

function* archive(
  kernel: Kernel,
  message: Element,
  to: Jid,
  { author, own, theirs, xml, onward, privateMessage }: Sides,
): Task {
  const recipient = theirs === undefined ? undefined : kernel.accounts.get(to.bare);
  const senders = sendersOf(message);
  if (recipient !== undefined) expect(recipient, senders, theirs?.offline === undefined);
  if (theirs?.offline !== undefined && recipient !== undefined) recipient.kept += 1;
  const turn = recipient?.accepted;
  const kept = theirs?.offline === undefined ? undefined : (kernel.kept += 1);
  const watched = kernel.notes && theirs && kept === undefined ? watchOver(kernel, kernel.notes, theirs) : undefined;
  let outcomes: readonly ArchiveOutcome[] = [];
  try {
    const entries = own && theirs ? [own, theirs] : [(own ?? theirs) as ArchiveEntry];
    outcomes = yield* ask({ op: 'archive.append', entries });
  } catch (failure) {
    // On a full disk people go on talking; what can't wait for somebody either is answered with an error then.
    if (!(failure instanceof StoreFailure)) throw failure;
  }
  const [first, second] = outcomes;
  const ownId = own && first;
  if (author !== undefined) copySent(kernel, author, message, to, () => numbered(kernel, xml, author.account, ownId));
  const outcome = theirs && (own === undefined ? first : second);
  watched?.(outcome);
  if (privateMessage !== undefined && typeof outcome === 'object') privateMessage.number = outcome.id;
  try {
    // It was to be stored and is not; a second attempt would put it behind those that came after it (RFC 6120 §10.1).
    const rest =
      outcome === undefined && kept !== undefined && kept !== kernel.kept
        ? bounceUnstored(kernel, message, to)
        : hasArrived(kernel, message, to, xml, { outcome, onward, turn });
    if (rest !== undefined) yield* rest;
  } finally {
    if (recipient !== undefined) expectNoMore(kernel, recipient, senders, turn);
  }
}

const numbered = (kernel: Kernel, xml: string, owner: BareJid, outcome: ArchiveOutcome | undefined): string =>
  typeof outcome === 'object' ? marked(kernel, xml, owner, outcome.id) : xml;

/** Sends on what is archived, or could not be.
 *  @param arrival `outcome`: of the recipient's entry */
function hasArrived(
  kernel: Kernel,
  message: Element,
  to: Jid,
  xml: string,
  {
    outcome,
    onward,
    turn,
  }: { readonly outcome: ArchiveOutcome | undefined; readonly onward: Onward; readonly turn: number | undefined },
): Task | undefined {
  if (outcome === 'no-owner') {
    // An anonymous user has sessions, and no archive (XEP-0175 §3).
    const account = kernel.accounts.get(to.bare);
    return account?.exists === false && account.resources.size > 0
      ? hasArrived(kernel, message, to, xml, { outcome: undefined, onward, turn })
      : refuseUnknown(kernel, message, to);
  }
  if (outcome === 'guarded') return whenScreenable(kernel, message, to, () => accept(kernel, message, to));
  if (outcome?.id === 0) return bounceOverLimit(kernel, message, to); // it is not archived either
  const text = outcome === undefined ? xml : mark(kernel, message, xml, to.bare, outcome.id);
  // A store that has archived it without letting it wait has not stored it (DESIGN D15).
  if (outcome?.waits === true) return hasBeenStored(kernel, message, to);
  return onward(kernel, message, to, text, turn);
}

/** Takes note that a message is on its way: what is not archived, and comes of the same sender behind it, waits
 *  (RFC 6120 §10.1).
 *  @param isUndecided whether it is stored, if need be, after the archive has it */
function expect(account: Account, senders: readonly string[], isUndecided: boolean): void {
  const turn = (account.accepted += 1);
  for (const sender of senders) {
    account.arriving.set(sender, turn);
    if (isUndecided) account.undecided.set(sender, turn);
  }
  account.users += 1;
}

/** Takes note that an expected message has arrived. */
function expectNoMore(kernel: Kernel, account: Account, senders: readonly string[], turn: number | undefined): void {
  for (const sender of senders) {
    if (account.arriving.get(sender) === turn) account.arriving.delete(sender);
    if (account.undecided.get(sender) === turn) account.undecided.delete(sender);
  }
  noteArrival(kernel, account);
  release(kernel, account);
}
