/** What the clients of Play write on their streams, read as the server reads it. @module */
import type { Element } from 'ltx';
import { StreamReader } from '../../core/xml/reader.ts';

export const readerLimits = { maxStanzaBytes: 262_144, maxDepth: 64, maxAttributes: 64 };

/** A client's stream header. */
export const headerTo = (domain: string): string =>
  '<stream:stream xmlns="jabber:client" '
  + `xmlns:stream="http://etherx.jabber.org/streams" to="${domain}" version="1.0">`;

/** The elements of a text that a client is to send.
 *  @throws Error unless the text is one or more whole elements: anything else would end the stream, or spoil the next
 *  stanza, and a scenario could not say it */
export function elementsIn(text: string): readonly Element[] {
  const bytes = new TextEncoder().encode(`${headerTo('localhost')}${text}<last/>`);
  const [, ...events] = new StreamReader(readerLimits).push(bytes);
  const last = events.pop();
  if (last?.type === 'error') throw new Error(`This is not well-formed: ${last.text ?? last.condition}.`);
  if (last?.type !== 'element' || last.element.name !== 'last' || events.length === 0)
    throw new Error('This is not well-formed: write one or more whole elements.');
  return events.flatMap((event) => (event.type === 'element' ? [event.element] : []));
}
