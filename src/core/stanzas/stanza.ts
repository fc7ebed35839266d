/** Reading and building stanzas. Spec: RFC 6120 §8.1, RFC 6121 §4.7, §5.2. @module */
import { Element } from 'ltx';
import { ownChildren } from '../../../machines/stanzas/element.ts';

export { messageTypeOf } from '../../../machines/stanzas/content.ts';
export { childElements, childIn, ownChildren } from '../../../machines/stanzas/element.ts';
export { priorityOf } from '../../../machines/stanzas/presence.ts';

/** The text of the first child of this name in the namespace of its parent; empty when there is none. */
export function ownText(element: Element, name: string): string {
  return ownChildren(element, name)[0]?.getText() ?? '';
}

/** A presence stanza without content. */
export function presence(attrs: Record<string, string>): Element {
  return new Element('presence', attrs);
}

/** The same stanza with other addresses; its content is shared, and must not be changed. */
export function readdressed(stanza: Element, addresses: { readonly from?: string; readonly to?: string }): Element {
  const copy = new Element(stanza.name, { ...stanza.attrs, ...addresses });
  copy.children = stanza.children;
  return copy;
}

/** The result that answers a request (RFC 6120 §8.2.3).
 *  @param payload null for an empty result */
export function resultOf(iq: Element, payload: Element | null): Element {
  const { id, from, to } = iq.attrs;
  const result = new Element('iq', { type: 'result' });
  if (id !== undefined) result.attrs.id = id;
  if (to !== undefined) result.attrs.from = to;
  if (from !== undefined) result.attrs.to = from;
  if (payload !== null) result.cnode(payload);
  return result;
}
