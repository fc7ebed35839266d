/** The ping that the server sends. Spec: XEP-0199 §4.1. Not here: answering one (features/). @module */
import { Element } from 'ltx';
import { NS } from '../xml/namespaces.ts';
import { serialize } from '../xml/writer.ts';

/** A ping from one address to another, as XML. */
export function pingXml(from: string, to: string, id: string): string {
  const iq = new Element('iq', { type: 'get', from, to, id });
  iq.c('ping', { xmlns: NS.ping });
  return serialize(iq);
}
