/** A message enters the inbox of its account. Spec: RFC 6120 §10.1, XEP-0045 §7.5, DESIGN D11. Not here: what happens
 *  to it there (machines/messages/). @module */
import type { Element } from 'ltx';
import { sendersOf } from '../../../machines/messages/entry.ts';
import { numberIn } from '../archive/marked.ts';
import { RecentPrivateMessages } from '../archive/private-messages.ts';
import type { InboxHost } from '../kernel/delivery-hosts.ts';
import type { Jid } from '../stanzas/jid.ts';
import { StanzaEntry } from '../state/entry.ts';
import type { Entry, Resource, SharedMessage } from '../state/resources.ts';
import { isPrivate } from './carbons.ts';
import { isStorable, traitsOf } from './content.ts';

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
  const { at = host.at, position = account.inbox.nextPosition(), shared, receivers } = origin;
  const arrival = {
    resource: to.resource,
    senders: sendersOf(message.attrs),
    traits: traitsOf(message),
    shared,
    receivers,
  };
  const entry = account.inbox.add(new StanzaEntry<Resource>(account, position, to, at, arrival));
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
