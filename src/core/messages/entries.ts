/** A message enters the inbox of its account. Spec: RFC 6120 §10.1, XEP-0045 §7.5. Not here: what becomes of it there
 *  (inbox.ts). @module */
import type { Element } from 'ltx';
import { numberIn } from '../archive/marked.ts';
import { RecentPrivateMessages } from '../archive/private-messages.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { Jid } from '../stanzas/jid.ts';
import type { Entry, SharedMessage } from '../state/resources.ts';
import { isPrivate } from './carbons.ts';
import { isStorable } from './content.ts';
import { sendersOf } from './held.ts';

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
export function admit(kernel: Kernel, message: Element, to: Jid, origin: Origin = {}): Entry | undefined {
  const account = kernel.accounts.get(to.bare);
  if (account?.exists === undefined) return undefined;
  const { at = kernel.at, position, shared, receivers } = origin;
  const entry = account.inbox.add({ to, at, senders: sendersOf(message), shared, receivers }, position);
  entry.archived = shared?.number ?? numberIn(kernel, message, to.bare);
  return entry;
}

/** The private message of a room of which a stanza is one session's copy; undefined for any other stanza. */
export function sharedOf(kernel: Kernel, message: Element, to: Jid): SharedMessage | undefined {
  const account = kernel.accounts.get(to.bare);
  if (account?.exists === undefined || to.resource === undefined) return undefined;
  if (!isPrivate(message) || !isStorable(message)) return undefined;
  return (account.privateMessages ??= new RecentPrivateMessages()).note(message, to.resource, kernel.at);
}
