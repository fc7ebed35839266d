/** A stanza as a link writes it: whole, as a substitute, or not at all. Spec: XEP-0478 §4; DESIGN D30. @module */
import { withDoubt } from '../../../kernel/doubt.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import { serialize } from '../../../xml/writer.ts';
import { refuse } from '../outbound-stanza.ts';
import type { OutboundStanza } from '../outbound-stanza.ts';
import { SAFE_BYTES, fits, isLonger } from './peer-limits.ts';
import type { PeerLimits } from './peer-limits.ts';
import { substituteFor } from './substitute.ts';

/** What is tried for a stanza that a server has refused although it was within its limits. */
const modest: PeerLimits = { bytes: SAFE_BYTES, depth: 8, attributes: 16, elements: 1_000 };

/** The text of a stanza, and its record with what the text is; undefined if the other server can read nothing of it. */
export function writtenFor(
  outbound: OutboundStanza,
  limits: PeerLimits,
  isToSibling: boolean,
): { readonly outbound: OutboundStanza; readonly xml: string } | undefined {
  const { losses, at, isRefused = false } = outbound;
  const stanza = isToSibling ? withDoubt(outbound.stanza, losses === undefined ? undefined : at) : outbound.stanza;
  const whole = serialize(stanza);
  const isWhole = !isRefused && fits(stanza, whole, limits);
  const substitute = isWhole
    ? undefined
    : substituteFor(stanza, isRefused ? { ...modest, bytes: Math.min(modest.bytes, limits.bytes) } : limits);
  const xml = substitute === undefined ? whole : serialize(substitute);
  if (!isWhole && xml === whole) return undefined;
  // A sibling states its limits, and its queue would have no bound while suspects travel alone.
  const isLarge = !isToSibling && isLonger(xml, SAFE_BYTES);
  const isUsual = isWhole && !isLarge && losses === undefined;
  return { outbound: isUsual ? outbound : { ...outbound, substitute, isLarge }, xml };
}

/** Returns a stanza for which {@link writtenFor} has no text. */
export function refuseUnreadable(kernel: Kernel, outbound: OutboundStanza, { bytes, depth }: PeerLimits): void {
  const unreadable = outbound.isRefused ? 'refused' : { bytes, depth };
  const reason = { code: 'server-denied', domain: outbound.to.domain, unreadable } as const;
  // A goodbye is kept for a later stream, whose server may read it.
  refuse(kernel, { ...outbound, isRefused: false }, 'policy-violation', reason);
}
