/** A stanza as a link writes it: whole, as a substitute, or not at all. Spec: XEP-0478 §4; DESIGN D30. @module */
import { withDoubt } from '../../../kernel/doubt.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import { serialize } from '../../../xml/writer.ts';
import { refuse } from '../outbound-stanza.ts';
import type { OutboundStanza } from '../outbound-stanza.ts';
import { SAFE_BYTES, fits, isLonger } from './peer-limits.ts';
import type { PeerLimits } from './peer-limits.ts';
import { substituteFor } from './substitute.ts';

/** The limits for the substitute of a stanza that a server has refused although it was within that server's limits. */
const modest: PeerLimits = { bytes: SAFE_BYTES, depth: 8, attributes: 16, elements: 1_000 };

/** The XML to write for a stanza, and its record, updated with `substitute` and `isLarge`. Undefined if the other
 *  server can read neither the stanza nor a substitute. */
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
  // No stanza for a sibling counts as large. A sibling's limits are known, and its queue has no bound, so it would keep
  // growing while large stanzas are sent one at a time.
  const isLarge = !isToSibling && isLonger(xml, SAFE_BYTES);
  const isUsual = isWhole && !isLarge && losses === undefined;
  return { outbound: isUsual ? outbound : { ...outbound, substitute, isLarge }, xml };
}

/** Bounces a stanza for which {@link writtenFor} has no XML. */
export function refuseUnreadable(kernel: Kernel, outbound: OutboundStanza, { bytes, depth }: PeerLimits): void {
  const unreadable = outbound.isRefused ? 'refused' : { bytes, depth };
  const reason = { code: 'server-denied', domain: outbound.to.domain, unreadable } as const;
  // `isRefused` is cleared because unavailable presence is kept for a later stream, on which the server may read it.
  refuse(kernel, { ...outbound, isRefused: false }, 'policy-violation', reason);
}
