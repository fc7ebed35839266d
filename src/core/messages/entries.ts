/** Finds the stanzas that enter an inbox as one message. Spec: XEP-0045 §7.5, XEP-0334 §4.3, DESIGN D11. Not here:
 *  how a message enters (log/arrival.ts). @module */
import type { Element } from 'ltx';
import { RecentPrivateMessages } from '../archive/private-messages.ts';
import type { SharedMessage } from '../archive/private-messages.ts';
import type { InboxHost } from '../kernel/delivery-hosts.ts';
import { parseJid, type Jid } from '../stanzas/jid.ts';
import { forbidsCopies, isPrivate } from '../../../machines/stanzas/carbons.ts';
import { isStorable } from './content.ts';

/** A room sends a private message to each client itself, and so does a gateway that forbids carbons. */
const isSentToEach = ({ config }: InboxHost, message: Element): boolean =>
  isPrivate(message) || (forbidsCopies(message) && parseJid(message.attrs.from ?? '')?.domain !== config.domain);

/** The message of which a stanza may be one session's copy; undefined for any other stanza. */
export function recordShared(host: InboxHost, message: Element, to: Jid): SharedMessage | undefined {
  const account = host.accounts.get(to.bare);
  if (account?.exists === undefined || to.resource === undefined) return undefined;
  if (!isSentToEach(host, message) || !isStorable(message)) return undefined;
  return (account.privateMessages ??= new RecentPrivateMessages()).note(message, to.resource, host.at);
}
