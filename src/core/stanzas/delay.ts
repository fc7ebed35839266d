/** The delay stamp of a message that has waited in a session's queues. Spec: XEP-0203 §3. Not here: the
 *  stamp of a stored or redelivered message (../messages/offline.ts). @module */
import { Element, parse } from 'ltx';
import { NS } from '../xml/namespaces.ts';
import { serialize } from '../xml/writer.ts';
import type { StanzaKind } from './kind.ts';
import { stampOf } from './time.ts';

/** Stamps a message, unless it states its time already. A carbon also gets the stamp beside the forwarded message,
 *  since clients differ in where they look.
 *  @param at in milliseconds since the epoch */
export function withDelay(xml: string, kind: StanzaKind, from: string, at: number): string {
  if (kind.name !== 'message' || kind.isDelayed || kind.source === 'archive') return xml;
  const message = parse(xml);
  if (message.getChild('delay', NS.delay) !== undefined) return xml;
  const delay = new Element('delay', { xmlns: NS.delay, from, stamp: stampOf(at) });
  const carbon = kind.source === 'carbon' ? message.getChildElements()[0] : undefined;
  if (carbon?.attrs.xmlns === NS.carbons) carbon.getChild('forwarded', NS.forward)?.children.unshift(delay);
  message.cnode(delay);
  return serialize(message);
}
