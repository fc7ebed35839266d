/** What observers are told about a message on its way to a session: how it ended there, and what followed its fate.
 *  Not here: the report of the fate itself (fate.ts). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import type { Kernel } from '../kernel/kernel.ts';
import type { FollowUpEvent, MessageName } from '../kernel/observer.ts';
import { itemAgainst } from '../privacy/filter.ts';
import { parseJid } from '../stanzas/jid.ts';
import { messageTypeOf } from '../stanzas/stanza.ts';
import type { OwedMessage } from '../state/outbox.ts';
import type { Copy, Resource } from '../state/resources.ts';
import { NS } from '../xml/namespaces.ts';
import { fateOf } from './fate.ts';
import type { Ending } from './fate.ts';

/** A start tag without its closing bracket. */
const startTag = /^<message(?:\s+[^\s=>]+=(?:"[^"]*"|'[^']*'))*/;

const written = { code: 'written' } as const;
const acknowledged = { code: 'acknowledged' } as const;
const deferred = { code: 'deferred' } as const;

/** The end of a stanza of a private message that another one stands in for. */
export const superfluous: Ending = {
  fate: 'dropped',
  rule: 'XEP-0045 §7.5: the user has the same private message in another session',
  reason: { code: 'session-ended' },
};

/** Reports the fate of a message at the first receipt of a copy. Where no session acknowledges, it names all that are
 *  written to in this step. */
export function reportDelivery({ onFate }: Kernel, { entry, route, xml }: Copy): void {
  const { about, copies, to } = entry;
  if (onFate === undefined || about === undefined) return;
  const ending = deliveredTo(route, xml);
  const isWritten = ending.reason === written && xml === entry.xml && copies.every((copy) => !copy.route.outbox);
  const all = isWritten && copies.length > 1 && copies.filter((copy) => copy.xml === xml && !copy.route.isHeldBack);
  onFate(fateOf(about, to, all ? { ...ending, routes: all.map((copy) => copy.route.jid) } : ending));
}

/** The end of a message whose receipt on a route was positive. So is that of a chat state which another replaces. */
export function deliveredTo(route: Resource, xml: string): Ending {
  // A session that has ended counts no more: a chat state that it was deferring is only written.
  const isCounted =
    route.outbox !== undefined && !(route.outbox.state.value === 'released' && xml.includes(NS.chatStates));
  const reason = route.deferred?.mayReplace(xml) ? deferred : isCounted ? acknowledged : written;
  return { fate: 'delivered', routes: [route.jid], reason };
}

/** The end of a message that its session has not received, and that goes to no other.
 *  @param route undefined where it has closed, or the message was for the bare JID */
export function lostOn(kernel: Kernel, route: Resource | undefined, message: Element): Ending {
  const rule = 'XEP-0198 §5: it was for the moment, and for who has gone';
  const item = route && itemAgainst(kernel, route, message);
  if (item !== undefined) return { fate: 'dropped', rule, reason: { code: 'blocked-by-recipient', item } };
  const isOverflowed = route?.push?.state.context.isOverflowed === true;
  return { fate: 'dropped', rule, reason: { code: isOverflowed ? 'session-queue-full' : 'session-ended' } };
}

/** The name of a message, as its fate has it.
 *  @param message of a serialized one only the start tag is parsed
 *  @param account the recipient of a message without `to` */
export function messageNameOf(message: Element | string, account: string): MessageName {
  const element = typeof message === 'string' ? parse(`${startTag.exec(message)?.[0] ?? '<message'}/>`) : message;
  const { id, from, to = account } = element.attrs;
  const jid = parseJid(to);
  return { type: messageTypeOf(element), id, from, to: jid?.full ?? jid?.bare ?? to };
}

/** Tells observers what has happened to a message for an account. */
export function followUp(kernel: Kernel, message: Element | string, account: string, event: FollowUpEvent): void {
  kernel.onFollowUp?.({ ...messageNameOf(message, account), event });
}

/** Tells observers that the dead socket of a route has given a message back. */
export function reportReturn(kernel: Kernel, owed: OwedMessage, route: Resource, isFateWithdrawn: boolean): void {
  followUp(kernel, owed.xml, owed.to.bare, { code: 'returned', session: route.jid, isFateWithdrawn });
}
