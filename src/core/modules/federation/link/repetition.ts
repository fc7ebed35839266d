/** The unacknowledged stanzas of a lost stream, which may have arrived: most are sent again, with the same `id`. Spec:
 *  XEP-0198 §4, RFC 6120 §4.9.3, §8.3.3.17. Not here: streams that are resumed, where it is known what has arrived
 *  (acknowledgements.ts).
 *  @module */
import type { Element } from 'ltx';
import { NS } from '../../../xml/namespaces.ts';
import { childElements } from '../../../stanzas/stanza.ts';
import { isRequest } from '../answers.ts';
import type { OutboundStanza } from '../outbound-stanza.ts';

/** The stream errors that one stanza can cause (RFC 6120 §4.9.3). */
const refusals: ReadonlySet<string> = new Set([
  'bad-format',
  'bad-namespace-prefix',
  'improper-addressing',
  'invalid-namespace',
  'invalid-xml',
  'not-well-formed',
  'policy-violation',
  'restricted-xml',
  'unsupported-encoding',
  'unsupported-stanza-type',
]);

/** The most refused streams that a stanza outlasts: two on which it was sent with others, and one on which it was sent
 *  alone. If its substitute is refused too, the stanza is bounced. */
const MOST_REFUSALS = 3;

/** How often a message for a sibling is sent again after a lost stream. Each move of a cluster's home ends a stream,
 *  and several can happen while one message waits for a dead node. A sibling recognizes the repetitions. */
const SIBLING_REPETITIONS = 5;

/** Whether a stream error may have been caused by a stanza. The error doesn't say by which. */
export const isRefusal = (error: Element): boolean => childElements(error).some(({ name }) => refusals.has(name));

/** Whether a stanza is suspected of having ended a stream. It is then sent alone, so that another failure identifies it
 *  and loses no other stanza. A large stanza is suspected even without a stream error, since a reset of the connection
 *  often overtakes that error. */
const travelsAlone = ({ losses = 0, refusals = 0, isLarge }: OutboundStanza): boolean =>
  refusals > 1 || (losses > 0 && isLarge === true);

/** Whether a stanza may be sent now, or must wait for an acknowledgement. A large stanza also waits behind repeated
 *  ones: if it ended the stream, they would be lost a second time and bounce.
 *  @param oldest the oldest unacknowledged stanza of the link */
export const mayFollow = (oldest: OutboundStanza | undefined, next: OutboundStanza): boolean =>
  oldest === undefined
  || !(travelsAlone(oldest) || travelsAlone(next) || (oldest.losses !== undefined && next.isLarge === true));

/** Divides the unacknowledged stanzas of a lost stream.
 *  @param isRefused the stream has ended with a refusal. That counts only against a repetition that was alone on it.
 *  @returns `again`: to be sent once more; `failed`: what goes back to its sender, because it is lost too
 *  often or asks for an answer that nobody can say whether it will come. Presence that newer presence makes void is in
 *  neither; a goodbye is never void, since the newer presence may fail. */
export function sortLost(
  unacknowledged: readonly OutboundStanza[],
  isRefused: boolean,
  isToSibling: boolean,
): {
  readonly again: readonly OutboundStanza[];
  readonly failed: readonly OutboundStanza[];
} {
  const lost = unacknowledged.map((outbound): OutboundStanza => {
    const { losses = 0, refusals = 0 } = outbound;
    if (!isRefused) return { ...outbound, losses: losses + 1 };
    const isBlamed = losses > 0 && unacknowledged.length === 1;
    return { ...outbound, losses: losses + 1, refusals: refusals + 1, ...(isBlamed && { isRefused }) };
  });
  const repetitionsOf = ({ name }: Element): number => (isToSibling && name === 'message' ? SIBLING_REPETITIONS : 1);
  const isFailed = ({ stanza, losses = 0, refusals = 0 }: OutboundStanza): boolean =>
    losses - refusals > repetitionsOf(stanza) || refusals > MOST_REFUSALS || isRequest(stanza);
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
