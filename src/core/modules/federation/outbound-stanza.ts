/** A stanza for another server, and how its fate is reported. Spec: RFC 6120 §10.4.3. Not here: what waits for a link
 *  (link-queue.ts), what is on its way over a stream (acknowledgements.ts). @module */
import type { Element } from 'ltx';
import { hasClosedLinks } from '../../../../machines/server/shutdown.ts';
import type { StanzaErrorCondition } from '../../../../machines/vocabulary.ts';
import { isOfDomain, isOwnProbe } from '../../kernel/destination.ts';
import { doubtedSince } from '../../kernel/doubt.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import type { FateReason } from '../../kernel/reason.ts';
import type { Wait, WaitingMessage } from '../../kernel/wait.ts';
import { isLasting } from '../../messages/content.ts';
import { bounce, reject, settle } from '../../messages/fate.ts';
import { messageNameOf } from '../../messages/report.ts';
import { domainOf } from '../../stanzas/jid.ts';
import type { Jid } from '../../stanzas/jid.ts';
import { childIn } from '../../stanzas/stanza.ts';
import { NS } from '../../xml/namespaces.ts';
import { serialize } from '../../xml/writer.ts';

/** A stanza, and where it goes. */
export interface OutboundStanza {
  readonly stanza: Element;
  readonly to: Jid;
  /** When it was given to its link, in milliseconds since the epoch. */
  readonly at?: number;
  /** How many streams have carried it, and ended without its acknowledgement. It may have arrived each time. */
  readonly losses?: number;
  /** How many of those streams the other server has ended with an error that a stanza may have caused. */
  readonly refusals?: number;
  /** The other server has refused this very stanza, so only a smaller substitute may go out. */
  readonly isRefused?: boolean;
  /** The smaller stanza that was last sent in place of this one (link/substitute.ts). */
  readonly substitute?: Element | undefined;
  /** The stanza, as last written, is longer than the 10,000 bytes that every server must read. */
  readonly isLarge?: boolean;
  /** Its place among all stanzas for other servers. */
  readonly number: number;
  /** For a goodbye: keeps it when it can't be sent (beliefs/goodbyes.ts). */
  readonly keep?: ((outbound: OutboundStanza) => void) | undefined;
  /** For a goodbye that has been kept, for how many milliseconds. Its sender has had its error. */
  readonly waitedMs?: number;
}

/** The queue that takes unacknowledged stanzas back. */
export interface Sender {
  takeBack(stanzas: readonly OutboundStanza[]): void;
  /** Ends a stanza that is not sent again. */
  giveUp(outbound: OutboundStanza): void;
  /** The other server has answered a request, so the stanzas that wait for that may go. */
  proceed(): void;
}

/** Whether a stanza has a note until the other server has it (THEOREMS T15). What a room says to all its occupants
 *  is in its archive. */
export function isDurable(kernel: Kernel, stanza: Element, from: Jid): boolean {
  const { type } = stanza.attrs;
  if (kernel.notes === undefined || stanza.name !== 'message' || type === 'headline') return false;
  return (type !== 'groupchat' || isOfDomain(kernel, from)) && isLasting(stanza);
}

/** Whether a stanza says that a resource has gone, or that a room has put its recipient out (THEOREMS T17). One who
 *  misses any other presence of a room is put out for that. */
export function isGoodbye(stanza: Element): boolean {
  const { type, from = '' } = stanza.attrs;
  if (stanza.name !== 'presence' || type !== 'unavailable' || !from.includes('/')) return false;
  const codes = childIn(stanza, 'x', NS.mucUser)
    ?.getChildren('status')
    .map(({ attrs }) => attrs['code']);
  return codes === undefined || (codes.includes('110') && !codes.includes('303'));
}

const bareOf = (jid = ''): string => jid.split('/', 1)[0] ?? '';

/** The session and the room or contact that presence is between; the nick plays no part. */
export function partiesOf(presence: Element): string {
  const { from, to } = presence.attrs;
  return childIn(presence, 'x', NS.mucUser) === undefined ? `${from}\n${bareOf(to)}` : `${bareOf(from)}\n${to}`;
}

/** Notes a message or a goodbye for the next core. The note is its sender's, so that the store removes it only
 *  after it has kept an error for that sender. */
export function noteOutbound(kernel: Kernel, stanza: Element, from: Jid): void {
  if (!isDurable(kernel, stanza, from) && !isGoodbye(stanza)) return;
  const at = doubtedSince(stanza) ?? kernel.at;
  kernel.notes?.owe(stanza, from.bare, '', { type: 'outbound', xml: serialize(stanza), at });
}

/** Reports a message as routed: the other server has it, as far as is known. */
export function handedOver(kernel: Kernel, { stanza, to }: OutboundStanza): void {
  kernel.notes?.release(stanza);
  if (stanza.name !== 'message' || kernel.observers.onFate === undefined) return;
  settle(kernel, stanza, to, {
    fate: 'routed',
    reason: { code: 'to-server', domain: to.domain },
  });
}

/** The messages among stanzas that all wait for the same. */
export function* waitingAmong(stanzas: Iterable<OutboundStanza>, wait: Wait): Generator<WaitingMessage> {
  for (const { stanza, to, at } of stanzas) {
    if (stanza.name === 'message') yield { ...messageNameOf(stanza, to.bare), since: at, wait };
  }
}

/** Bounces a stanza that can't be sent (RFC 6120 §10.4.3), unless the next core will try again. */
export function refuse(
  kernel: Kernel,
  outbound: OutboundStanza,
  condition: StanzaErrorCondition,
  reason: FateReason,
): void {
  const { stanza, to, losses = 0, keep, waitedMs } = outbound;
  const { notes } = kernel;
  if (notes !== undefined && hasClosedLinks(kernel.shutdown) && notes.owedBy(stanza).length > 0) return;
  if (keep === undefined) notes?.release(stanza);
  else keep(outbound);
  if (stanza.name !== 'message') {
    if (!isOwnProbe(stanza) && waitedMs === undefined) reject(kernel, stanza, condition, reason);
  } else if (losses > 0 && condition !== 'policy-violation' && isOfService(kernel, stanza)) {
    settle(kernel, stanza, to, {
      fate: 'dropped',
      rule: 'XEP-0045 §18.1.2: an error tells a room that its occupant is gone, who may have had this',
      reason,
    });
  } else bounce(kernel, stanza, to, reason, condition);
}

const isOfService = (kernel: Kernel, { attrs: { from = '' } }: Element): boolean =>
  kernel.services.has(domainOf(from)?.domain ?? '');
