/** A message enters the inbox of its account, and its machine is advanced. Nothing is decided here: an event that calls
 *  for a decision only gives the message a turn. Spec: RFC 6120 §10.1, XEP-0045 §7.5, DESIGN D10, D11. Not here: the
 *  turns (inbox.ts), the invariants (state/inbox.ts). @module */
import type { Element } from 'ltx';
import type { AnyInboxEvent } from '../../../machines/inbox.ts';
import { stepInbox } from '../../../machines/inbox.ts';
import { letGo } from '../accounts/account.ts';
import { numberIn } from '../archive/marked.ts';
import { RecentPrivateMessages } from '../archive/private-messages.ts';
import type { InboxHost } from '../kernel/delivery-hosts.ts';
import { memoized } from '../kernel/memoized-step.ts';
import type { Jid } from '../stanzas/jid.ts';
import type { InboxStep } from '../state/entry.ts';
import type { Copy, Entry, SharedMessage } from '../state/resources.ts';
import { isPrivate } from './carbons.ts';
import { isStorable, traitsOf } from './content.ts';
import { hold, schedule, scheduleNext, sendersOf } from './held.ts';
import { setAside } from './offline.ts';
import { noteLeft } from './unreceived.ts';

/** What is known of a message beside its text. */
interface Origin {
  /** When it was accepted, in milliseconds since the epoch; now unless given. */
  readonly at?: number;
  /** Behind all others unless given. */
  readonly position?: number | undefined;
  readonly shared?: SharedMessage | undefined;
  readonly receivers?: readonly string[] | undefined;
}

/** Gives a message its position.
 *  @returns undefined while the account is not in memory: then all of its inbox is in the store */
export function admit(host: InboxHost, message: Element, to: Jid, origin: Origin = {}): Entry | undefined {
  const account = host.accounts.get(to.bare);
  if (account?.exists === undefined) return undefined;
  const { at = host.at, position, shared, receivers } = origin;
  const arrival = { to, at, senders: sendersOf(message), traits: traitsOf(message), shared, receivers };
  const entry = account.inbox.add(arrival, position);
  entry.archived = shared?.number ?? numberIn(host, message, to.bare);
  return entry;
}

/** The private message of a room of which a stanza is one session's copy; undefined for any other stanza. */
export function sharedOf(host: InboxHost, message: Element, to: Jid): SharedMessage | undefined {
  const account = host.accounts.get(to.bare);
  if (account?.exists === undefined || to.resource === undefined) return undefined;
  if (!isPrivate(message) || !isStorable(message)) return undefined;
  return (account.privateMessages ??= new RecentPrivateMessages()).note(message, to.resource, host.at);
}

const stepEntry = memoized(stepInbox);

/** Advances a message by one event.
 *  @param copy the one that the event is about
 *  @returns the effects; those of `turn.begun` are left to the caller */
export function advanceEntry(host: InboxHost, entry: Entry, event: AnyInboxEvent, copy?: Copy): InboxStep['effects'] {
  const { account } = entry;
  const { inbox } = account;
  entry.name ??= `${account.jid} ${entry.position}`;
  const step = host.transit('inbox', entry.name, stepEntry, entry.state, event);
  const wasAwaited = inbox.hasLeftBehind && entry.neededBy === 'next-session';
  inbox.apply(entry, event, step, copy);
  for (const { type } of step.effects) {
    if (type === 'requeue') requeue(host, entry);
    else if (type === 'setAside') setAside(host, entry);
  }
  if (wasAwaited) scheduleNext(host, entry);
  if (entry.hasLeft) {
    noteLeft(host, account.jid, entry.archived);
    letGo(host, account);
  }
  return step.effects;
}

function requeue(host: InboxHost, entry: Entry): void {
  const { account, position, senders, xml } = entry;
  if (!account.inbox.waiting.has(entry))
    hold(host, account, { type: 'repeated', position, length: xml.length, senders, entry });
  schedule(host, account);
}

/** A message that is bounced or dropped leaves the inbox, if it is in one. */
export const noteRefused = (host: InboxHost, entry: Entry | undefined): undefined =>
  void (entry && advanceEntry(host, entry, { type: 'message.refused' }));
