/** What the rules in this folder read of an XML element. The elements of ltx fit, so the machines need no parser. Spec:
 *  RFC 6120 §8.4. @module */

/** An XML element. Those of ltx 2, ltx 3 and `@xmpp/xml` fit. */
export interface XmlElement {
  readonly name: string;
  readonly attrs: Readonly<Record<string, string | undefined>>;
  readonly children: readonly (XmlElement | string)[];
}

/** The first-level child elements of a stanza. */
export function childElements<Element extends XmlElement>(element: Element): Element[] {
  return element.children.filter((child): child is Element => typeof child !== 'string');
}

/** The children of this name in the namespace of their parent, which the reader leaves unsaid. What has the same name
 *  in another namespace means something else. */
export function ownChildren<Element extends XmlElement>(element: Element, name: string): Element[] {
  return element.children.filter(
    (child): child is Element => typeof child !== 'string' && child.name === name && child.attrs['xmlns'] === undefined,
  );
}

/** The first child of this name that declares this namespace. */
export function childIn<Element extends XmlElement>(
  element: Element,
  name: string,
  xmlns: string,
): Element | undefined {
  // Each message is asked a dozen times, so no function is made for it.
  for (const child of element.children)
    if (typeof child !== 'string' && child.name === name && child.attrs['xmlns'] === xmlns) return child as Element;
  return undefined;
}

/** An element's own text, without that of its children. */
export const textIn = ({ children }: XmlElement): string =>
  children.filter((child) => typeof child !== 'object').join('');

/** The first child of this name, in whatever namespace. */
export const childNamed = ({ children }: XmlElement, name: string): XmlElement | undefined =>
  children.find((child): child is XmlElement => typeof child !== 'string' && child.name === name);
