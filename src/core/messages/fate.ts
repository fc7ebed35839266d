/** The end of a message that is not delivered: its bounce; and the report of every fate to observers. Spec: RFC 6121
 *  §8.5, DESIGN D7. Not here: which fate a message has (deliver.ts). @module */
import type { Element } from 'ltx';
import { toNobody } from '../../../machines/whether.ts';
import type { Reach } from '../../../machines/whether.ts';
import type { StanzaErrorCondition } from '../../../machines/vocabulary.ts';
import { idIn } from '../archive/marked.ts';
import { decisionOf } from './decision.ts';
import type { Jid } from '../stanzas/jid.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { Fate } from '../kernel/observer.ts';
import type { Resource } from '../state/resources.ts';
import { StanzaError, bounceOf } from '../stanzas/error.ts';
import { messageTypeOf } from '../stanzas/stanza.ts';
import { deliver } from '../kernel/destination.ts';
import { parseJid } from '../stanzas/jid.ts';

/** Ends a message that could be neither delivered nor stored when it was accepted. */
export function refuse(kernel: Kernel, message: Element, to: Jid, reach: Reach<Resource>): undefined {
  kernel.onDecision?.(decisionOf(kernel.accounts.get(to.bare), message, to, reach));
  if (reach.reach === 'drop') settle(kernel, message, to, { fate: 'dropped', rule: reach.rule });
  else refuseUnknown(kernel, message, to);
}

/** Bounces or drops a message to an account that does not exist, as RFC 6121 §8.5.1 says for its type. */
export function refuseUnknown(kernel: Kernel, message: Element, to: Jid): undefined {
  const reach = toNobody[messageTypeOf(message)];
  if (reach.reach === 'drop') settle(kernel, message, to, { fate: 'dropped', rule: reach.rule });
  else bounce(kernel, message, to);
}

/** Answers a message with an error (RFC 6121 §8.5: `service-unavailable`, whatever the reason). */
export function bounce(
  kernel: Kernel,
  message: Element,
  to: Jid,
  condition: StanzaErrorCondition = 'service-unavailable',
): undefined {
  const answer = bounceOf(message, new StanzaError(condition));
  if (answer === undefined)
    return settle(kernel, message, to, { fate: 'dropped', rule: 'RFC 6120 §8.3.1: an error is not answered' });
  settle(kernel, message, to, { fate: 'bounced' });
  const sender = message.attrs.from === undefined ? undefined : parseJid(message.attrs.from);
  if (sender !== undefined) deliver(kernel, answer, sender);
}

/** Tells what became of a message. */
export function settle(
  kernel: Kernel,
  message: Element,
  to: Jid,
  fate: Pick<Fate, 'fate' | 'routes' | 'rule'>,
): undefined {
  kernel.onFate?.({ ...aboutOf(kernel, message, to), to: to.full ?? to.bare, ...fate });
}

/** Which message it is; and for whoever watches, who else can read it. */
export function aboutOf(kernel: Kernel, message: Element, to: Jid): Omit<Fate, 'fate' | 'to'> {
  const about = { type: messageTypeOf(message), id: message.attrs.id, from: message.attrs.from };
  if (kernel.onFate === undefined) return about;
  const archived = idIn(message, to.bare);
  const copies = kernel.copied.get(message);
  return { ...about, ...(archived !== undefined && { archived }), ...(copies !== undefined && { copies }) };
}
