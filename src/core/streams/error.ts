/** Stream errors. Spec: RFC 6120 §4.9. Not here: when one is sent (machines/streams/stream.ts). @module */
import { Element, parse } from 'ltx';
import type { StreamErrorCondition } from '../../../machines/vocabulary.ts';
import { NS } from '../xml/namespaces.ts';
import { serialize } from '../xml/writer.ts';

/** `<stream:error/>` as it goes over the wire (RFC 6120 §4.9.2).
 *  @param detail the element of an application-specific condition (RFC 6120 §4.9.4) */
export function streamErrorXml(condition: StreamErrorCondition, text?: string, detail?: string): string {
  const error = new Element('stream:error');
  error.c(condition, { xmlns: NS.xmppStreams });
  if (text !== undefined) error.c('text', { 'xmlns': NS.xmppStreams, 'xml:lang': 'en' }).t(text);
  if (detail !== undefined) error.cnode(parse(detail));
  return serialize(error);
}

/** Whether a first-level element is a stream error (RFC 6120 §4.9.2). */
export const isStreamError = ({ name, attrs }: Element): boolean => name === 'error' && attrs.xmlns === NS.streams;
