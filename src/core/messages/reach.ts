/** Whether a message reaches a local address as things stand, and whether it goes to the store or the archive first.
 *  It only asks, and changes nothing. Spec: RFC 6121 §8.5, XEP-0016 §2. Not here: the table (machines/whether.ts), what
 *  follows from the answer (admission.ts). @module */
import type { Element } from 'ltx';
import { toNobody, whetherToBare, whetherToFull } from '../../../machines/whether.ts';
import type { Reach } from '../../../machines/whether.ts';
import type { MessageType } from '../../../machines/vocabulary.ts';
import { idIn } from '../archive/marked.ts';
import { archivesAccounts } from '../config/config.ts';
import type { ChoiceHost } from '../kernel/delivery-hosts.ts';
import { isArchived, isStorable, noStoreRuleOf, routingTypeOf } from './content.ts';
import type { Jid } from '../stanzas/jid.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { FateReason } from '../kernel/reason.ts';
import { admits, admitsSender, itemAgainst } from '../privacy/filter.ts';
import type { Account, Resource } from '../state/resources.ts';
import { messageTypeOf } from '../stanzas/stanza.ts';
import { isLocal, isOfDomain, keepsOrderFor } from '../kernel/destination.ts';
import { parseJid } from '../stanzas/jid.ts';

type Refusal = Extract<Reach<never>, { reach: 'bounce' | 'drop' }>;

/** A decision to bounce or drop a message, and its reason. */
export type Refusing = Refusal & { readonly reason: FateReason };

/** Whether a message reaches an address, and why not. */
export type Verdict = Exclude<Reach<Resource>, Refusal> | Refusing;

/** Whether a decision is to bounce or to drop. */
export const isRefusal = (reach: Reach<Resource>): reach is Refusal =>
  reach.reach === 'bounce' || reach.reach === 'drop';

const because = (reach: Reach<Resource>, reason: FateReason): Verdict =>
  isRefusal(reach) ? { ...reach, reason } : reach;

/** Whether a message is an error that the archive of its recipient has: that goes the way of a normal message. */
export const isArchivedError = (message: Element, to: Jid): boolean =>
  message.attrs.type === 'error' && idIn(message, to.bare) !== undefined;

/** Whether a message reaches a local address as things stand.
 *  @param willBeArchived it is judged as if the recipient's archive had it already */
export function reachOf(kernel: ChoiceHost, message: Element, to: Jid, willBeArchived = false): Verdict {
  const type = willBeArchived || isArchivedError(message, to) ? 'normal' : routingTypeOf(message);
  const account = kernel.accounts.get(to.bare);
  if (account?.isLeaving === true) return because(toNobody[type], { code: 'no-such-account' });
  const sessions = account?.resources.values() ?? [];
  const match = to.resource === undefined ? undefined : account?.resources.get(to.resource);
  // A client may go while the archive takes a message for it, or before it has acknowledged that. The user has the
  // message then: an error would say otherwise.
  const isArchivedForEnded =
    type === 'normal'
    && to.resource !== undefined
    && match?.isDraining !== false
    && (willBeArchived || idIn(message, to.bare) !== undefined);
  const found =
    to.resource === undefined || isArchivedForEnded
      ? whetherToBare(type, sessions)
      : whetherToFull(type, match, sessions);
  const reach = isRefusal(found) ? { ...found, reason: tableReasonOf(type, to) } : found;
  return account?.privacy === undefined ? reach : screened(kernel, account, message, to, reach);
}

/** Why the tables of machines/whether.ts refuse a message: the type and the kind of address tell the cell. */
function tableReasonOf(type: MessageType, to: Jid): FateReason {
  if (to.resource !== undefined) return { code: 'no-such-session' };
  return type === 'headline' ? { code: 'not-storable', kind: 'headline' } : { code: 'needs-full-jid' };
}

/** What the privacy lists leave of it: each session asks its own, and where there is none the account asks the
 *  default list (XEP-0016 §2.2). To who is denied there is no such account, whether anybody is there or not (§2.14). */
function screened(kernel: ChoiceHost, account: Account, message: Element, to: Jid, reach: Verdict): Verdict {
  if (reach.reach === 'eligible') {
    const [first, ...rest] = reach.routes.filter((session) => admits(kernel, session, message));
    if (first !== undefined) return { reach: 'eligible', routes: [first, ...rest] };
  }
  const asked = reach.reach === 'route' ? reach.route : reach.reach === 'eligible' ? reach.routes[0] : account;
  const item = itemAgainst(kernel, asked, message);
  if (item === undefined) return reach;
  const reason = { code: 'blocked-by-recipient', item } as const;
  if (reach.reach === 'route' && isFromOwnRoom(kernel, reach.route, message))
    return { reach: 'drop', rule: 'XEP-0191 §3.3: what a blocked occupant says in a room that the user is in', reason };
  // Anybody can name an author, so an error would reveal the block list; and a room removes an occupant for one.
  return admitsSender(kernel, asked, message)
    ? { reach: 'drop', rule: 'XEP-0191 §3.3: a room relays it for a blocked user', reason }
    : because(asToNobody(message, to), reason);
}

/** What becomes of a message to an account that doesn't exist: for the store to say, unless it is one that is never
 *  stored. */
function asToNobody(message: Element, to: Jid): Reach<never> {
  const type = routingTypeOf(message);
  const { reach } = to.resource === undefined ? whetherToBare(type, []) : whetherToFull(type, undefined, []);
  const rule = reach === 'store' ? noStoreRuleOf(message) : undefined;
  return rule === undefined ? toNobody[type] : { reach: 'drop', rule };
}

/** Whether a message comes from a room that the resource has entered. An error would tell the room that its occupant
 *  is gone (XEP-0045 §17.3, §18.1.2), and it knows already that it is there. */
function isFromOwnRoom(kernel: ChoiceHost, session: Resource, message: Element): boolean {
  const from = parseJid(message.attrs.from ?? '');
  return messageTypeOf(message) === 'groupchat' && from !== undefined && kernel.isInRoom(session, from);
}

/** Whether a message is to be archived for somebody. */
export const isForArchive = (kernel: Kernel, message: Element): boolean =>
  archivesAccounts(kernel.config) && isArchived(message);

/** A message that no extension is asked about. What one asks of the store first may be answered in another order. */
const isUnfiltered = ({ interceptors }: Kernel, { name, attrs }: Element): boolean =>
  interceptors.length === 0 && name === 'message' && attrs.xmlns === undefined;

/** Whether a first-level element is a message that goes to the store as things stand. */
export function isForStore(kernel: Kernel, element: Element, willBeArchived = isForArchive(kernel, element)): boolean {
  if (!isUnfiltered(kernel, element) || element.attrs.to === undefined) return false;
  const to = parseJid(element.attrs.to);
  if (to === undefined || (to.local === undefined && isLocal(kernel, to))) return false;
  // Messages for an account whose privacy lists are asked, or about to be, take steps of their own: one by one.
  const account = kernel.accounts.get(to.bare);
  const isGuarded = account !== undefined && (account.exists === undefined || account.privacy !== undefined);
  if (willBeArchived) return !isGuarded || account.resources.size > 0;
  if (to.local === undefined || !isLocal(kernel, to) || isGuarded) return false;
  return (account?.log !== undefined && isStorable(element)) || reachOf(kernel, element, to).reach === 'store';
}

/** Whether a first-level element is a message that goes straight to a room, a link or another home. These keep
 *  the order as the store does; but a message that the sender's archive takes first would be overtaken on the way
 *  there. */
export function isHandedOver(kernel: Kernel, element: Element): boolean {
  if (kernel.notes === undefined || !isUnfiltered(kernel, element) || isForArchive(kernel, element)) return false;
  const to = parseJid(element.attrs.to ?? '');
  // An account refuses what is meant for a room, and that error is to come in its turn.
  return (
    to !== undefined && keepsOrderFor(kernel, to) && !(element.attrs.type === 'groupchat' && isOfDomain(kernel, to))
  );
}
