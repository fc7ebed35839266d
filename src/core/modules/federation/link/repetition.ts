/** The unacknowledged stanzas of a lost stream, which may have arrived: most are sent again, with the same `id`. Spec:
 *  XEP-0198 §4, RFC 6120 §8.3.3.17. Not here: streams that are resumed, where it is known what has arrived
 *  (acknowledgements.ts).
 *  @module */
import type { Element } from 'ltx';
import { NS } from '../../../xml/namespaces.ts';
import { childElements } from '../../../stanzas/stanza.ts';
import { isRequest } from '../answers.ts';
import type { OutboundStanza } from '../outbound-stanza.ts';

/** Divides the unacknowledged stanzas of a lost stream.
 *  @returns `again`: to be sent once more; `failed`: what goes back to its sender, because it is lost for the second
 *  time or asks for an answer that nobody can say whether it will come. Presence that newer presence makes void is in
 *  neither; a goodbye is never void, since the newer presence may fail. */
export function sortLost(unacknowledged: readonly OutboundStanza[]): {
  readonly again: readonly OutboundStanza[];
  readonly failed: readonly OutboundStanza[];
} {
  const lost = unacknowledged.map((outbound) => ({ ...outbound, losses: (outbound.losses ?? 0) + 1 }));
  const isFailed = ({ stanza, losses = 0 }: OutboundStanza): boolean => losses > 1 || isRequest(stanza);
  const newer = new Set<string>();
  const again = lost
    .filter((outbound) => !isFailed(outbound))
    .reverse()
    .filter(({ stanza, keep }) => {
      if (!isAvailability(stanza)) return true;
      const pair = `${stanza.attrs.from} ${stanza.attrs.to}`;
      const isVoid = newer.has(pair) && !isOfRoom(stanza) && keep === undefined;
      newer.add(pair);
      return !isVoid;
    });
  return { again: again.reverse(), failed: lost.filter(isFailed) };
}

const isAvailability = ({ name, attrs: { type } }: Element): boolean =>
  name === 'presence' && (type === undefined || type === 'unavailable');
/** Whether presence is a join or comes from a room; later presence doesn't replace that (XEP-0045 §7.2). */
const isOfRoom = (stanza: Element): boolean =>
  childElements(stanza).some(
    ({ name, attrs: { xmlns } }) => name === 'x' && (xmlns === NS.muc || xmlns === NS.mucUser),
  );
