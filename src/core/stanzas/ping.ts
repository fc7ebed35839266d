/** Pings that ask for a sign of life. Spec: XEP-0199 §4.1, §4.3. Not here: answering other pings (features/).
 *  @module */
import { Element } from 'ltx';
import { NS } from '../xml/namespaces.ts';
import { serialize } from '../xml/writer.ts';

/** A ping from one address to another, as XML. */
export function pingXml(from: string, to: string, id: string): string {
  const iq = new Element('iq', { type: 'get', from, to, id });
  iq.c('ping', { xmlns: NS.ping });
  return serialize(iq);
}

/** The answer to a ping by which another server asks whether one stream is alive; undefined for any other stanza. It
 *  must go back over that very stream: where two streams join the servers, routing may choose the other. */
export function signOfLifeFor(stanza: Element): string | undefined {
  const { type, id = '', from = '', to = '' } = stanza.attrs;
  if (stanza.name !== 'iq' || type !== 'get' || !id.startsWith('alive-') || /[@/]/.test(from + to)) return undefined;
  return stanza.getChild('ping', NS.ping) && serialize(new Element('iq', { type: 'result', from: to, to: from, id }));
}
