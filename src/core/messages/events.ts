/** Which messages have an event for applications, and what it says. The home of the recipient reports a message, since
 *  only it knows whether she is there and takes it; for a recipient elsewhere, that of the sender does. Not here: where
 *  events go (kernel/events.ts). @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { idsOf } from '../archive/marked.ts';
import type { ChatEvent, MessageEventData } from '../application/chat-event.ts';
import { isLocal, isOfDomain } from '../kernel/destination.ts';
import type { PendingEvent } from '../kernel/events.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { Jid } from '../stanzas/jid.ts';
import { childElements, messageTypeOf } from '../stanzas/stanza.ts';
import type { ArchiveEntry, ArchiveOutcome } from '../store/archive-operations.ts';
import type { Task } from '../store/task.ts';
import { isPassing, isReceipt, isText } from './content.ts';
import { hasContent } from '../../../machines/stanzas/news.ts';
import { contentOf, meaningOf } from './meaning.ts';

type MessageEvent = ChatEvent<'message.sent'>;

const isTextElement = (child: Element | string): boolean => typeof child !== 'string' && isText(child);

/** Whether a message has an event. Errors, chat states, receipts and markers have none. */
export function hasEvent({ events }: Kernel, message: Element): boolean {
  if (!events.wants('message.sent') || message.attrs.type === 'error') return false;
  if (message.children.some(isTextElement) || hasContent(message)) return true;
  return !(isPassing(message) || childElements(message).some(isReceipt));
}

/** The event of a message that has one. */
export function messageEvent(
  { events }: Kernel,
  message: Element,
  { from, to, nick, absent }: Pick<MessageEventData, 'from' | 'to' | 'nick' | 'absent'>,
): MessageEvent {
  const { id } = message.attrs;
  const hasText = message.children.some(isTextElement);
  const data = { from, to, type: messageTypeOf(message), id, nick, absent, hasText };
  return events.create('message.sent', Object.assign(data, readingOf(message)));
}

/** The content of a message, and what it claims to change (src/server/conversations/events.ts checks that). */
function readingOf(message: Element): Partial<MessageEventData> {
  const [content, { kind, target }] = [contentOf(message), meaningOf(message)];
  const all = content.attachments === undefined ? content : { ...content, hasAttachments: true as const };
  if (kind === 'correction' || (kind === 'custom' && target !== undefined)) return { ...all, claimsToReplace: target };
  return kind === 'retraction' ? { ...all, claimsToRetract: target } : all;
}

/** The event of a message from or for an account; undefined if it has none, or another part of the server makes it. */
function accountEvent(kernel: Kernel, message: Element, to: Jid): MessageEvent | undefined {
  if (!hasEvent(kernel, message)) return undefined;
  const isHere = isLocal(kernel, to);
  // A room reports what is said in it once, and not for each copy.
  const isOfRoom = message.attrs.type === 'groupchat' && (isHere || to.domain === kernel.config.rooms?.domain);
  if (isOfRoom || (!isHere && isOfDomain(kernel, to))) return undefined;
  const { from: sender = '' } = message.attrs;
  const slash = sender.indexOf('/');
  const from = slash < 0 ? sender : sender.slice(0, slash);
  const absent = isHere && !isConnected(kernel, to) ? [to.bare] : [];
  return messageEvent(kernel, message, { from, to: to.bare, absent });
}

/** Whether a client can get a message now. A session that waits to be resumed can't, and of a message that names it
 *  the other clients get only carbons (machines/which.ts). */
export function isConnected({ accounts }: Pick<Kernel, 'accounts'>, to: Pick<Jid, 'bare'> & Partial<Jid>): boolean {
  const sessions = accounts.get(to.bare)?.resources;
  const isForDetached = to.resource !== undefined && sessions?.get(to.resource)?.isDetached === true;
  for (const { isDetached, isDraining, hasOptedOut, hasCarbons, resourcepart } of sessions?.values() ?? []) {
    if (isDetached || isDraining || (isForDetached && !hasCarbons)) continue;
    if (!hasOptedOut || resourcepart === to.resource) return true;
  }
  return false;
}

/** Adds a message's event to its last entry, unless that is the sender's and the recipient's may yet follow. */
export function attachEvent(kernel: Kernel, message: Element, to: Jid, entry: ArchiveEntry): PendingEvent | undefined {
  if (entry.owner !== to.bare && isOfDomain(kernel, to)) return undefined;
  return kernel.events.attach(entry, accountEvent(kernel, message, to));
}

/** Tells observers of an event that the store has taken with its entry.
 *  @returns false if the message may go on without the archive, so that the event is still owed */
export function reportOutcome(kernel: Kernel, event: PendingEvent, owner: BareJid, outcome?: ArchiveOutcome): boolean {
  // A guarded message is accepted anew, with another event.
  if (typeof outcome !== 'object') return outcome === 'guarded';
  if (outcome.id !== 0) kernel.events.reportArchived(event, () => idsOf(kernel, owner).idOf(outcome.id));
  return true;
}

/** Reports a message that no archive has, unless it was bounced or dropped. */
export function reportUnlessRefused(kernel: Kernel, message: Element, to: Jid, event: PendingEvent): undefined {
  if (!kernel.refused.has(message)) kernel.events.report(to.bare, event);
}

/** The same once the message has been processed.
 *  @param task what is left of its processing */
export function reportUnarchived(kernel: Kernel, message: Element, to: Jid, task: Task | undefined): Task | undefined {
  const event = accountEvent(kernel, message, to);
  if (event === undefined) return task;
  const report = (): undefined => reportUnlessRefused(kernel, message, to, event);
  return task === undefined ? report() : followedBy(task, report);
}

function* followedBy(task: Task, next: () => void): Task {
  yield* task;
  next();
}
