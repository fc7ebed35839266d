/** The elements by which two ends of a stream acknowledge each other's stanzas. Spec: XEP-0198 §3 to §6. Not here: the
 *  counts (machines/resource/acknowledged.ts). @module */
import { Element } from 'ltx';
import { parseCount } from '../../../machines/resource/counts.ts';
import type { StanzaErrorCondition } from '../../../machines/vocabulary.ts';
import { NS } from '../xml/namespaces.ts';
import { serialize } from '../xml/writer.ts';

export { MODULUS } from '../../../machines/resource/counts.ts';

/** `<r/>`: the other end is to say what it has handled. */
export const requestXml = `<r xmlns="${NS.streamManagement}"/>`;

/** `<a/>`: so many stanzas are handled. */
export const ackXml = (h: number): string => `<a xmlns="${NS.streamManagement}" h="${h}"/>`;

/** A stanza that only raises a client's count: the result of no request. */
export const paddingXml = (from: string, to: string): string =>
  serialize(new Element('iq', { type: 'result', from, to, id: 'waystate-padding' }));

/** `<failed/>`, which leaves the stream as it is (XEP-0198 §6).
 *  @param h how many stanzas of a stream that can't be resumed were handled, where that is known (§5) */
export function failedXml(condition: StanzaErrorCondition, h?: number): string {
  const failed = new Element('failed', { xmlns: NS.streamManagement, ...(h !== undefined && { h: String(h) }) });
  failed.c(condition, { xmlns: NS.stanzas });
  return serialize(failed);
}

/** The stream error's detail for a peer that acknowledges more than it was sent (XEP-0198 §6). */
export const tooHighXml = (h: number, sent: number): string =>
  `<handled-count-too-high xmlns="${NS.streamManagement}" h="${h}" send-count="${sent}"/>`;

/** The `h` attribute of an element; undefined if it is not a valid count. */
export const countIn = ({ attrs }: Element): number | undefined => parseCount(attrs['h']);

/** Whether an attribute is true, as XML Schema writes it. */
export const isTrue = (value: string | undefined): boolean => value === 'true' || value === '1';
