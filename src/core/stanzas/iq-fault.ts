/** What is wrong with an iq itself, whoever has sent it and whoever is asked. Spec: RFC 6120 §8.2.3. Not here: whether its
 *  content is understood (routing/iq.ts, rooms/). @module */
import type { Element } from 'ltx';
import { iqFaultOf, isAnswer } from '../../../machines/stanzas/errors.ts';
import { StanzaError } from './error.ts';
import { hasLostParts } from '../xml/portable.ts';

/** What is wrong with an iq, if anything is (RFC 6120 §8.2.3). */
export function faultOf(iq: Element): StanzaError | undefined {
  // A request that has lost a part is refused, since a result would also confirm the part that was never carried out.
  if (hasLostParts(iq) && !isAnswer(iq))
    return new StanzaError('policy-violation', 'Common XML parsers refuse one of its names or namespaces.');
  const text = iqFaultOf(iq);
  return text === undefined ? undefined : new StanzaError('bad-request', text);
}
