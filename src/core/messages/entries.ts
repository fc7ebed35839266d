/** Finds the stanzas that enter an inbox as one message. Spec: XEP-0045 §7.5, DESIGN D11. Not here: how a message
 *  enters (host/inboxes.ts). @module */
import type { Element } from 'ltx';
import { RecentPrivateMessages } from '../archive/private-messages.ts';
import type { InboxHost } from '../kernel/delivery-hosts.ts';
import type { Jid } from '../stanzas/jid.ts';
import type { SharedMessage } from '../state/resources.ts';
import { isPrivate } from './carbons.ts';
import { isStorable } from './content.ts';

/** The private message of a room of which a stanza is one session's copy; undefined for any other stanza. */
export function recordShared(host: InboxHost, message: Element, to: Jid): SharedMessage | undefined {
  const account = host.accounts.get(to.bare);
  if (account?.exists === undefined || to.resource === undefined) return undefined;
  if (!isPrivate(message) || !isStorable(message)) return undefined;
  return (account.privateMessages ??= new RecentPrivateMessages()).note(message, to.resource, host.at);
}
