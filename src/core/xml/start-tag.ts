/** Reads the start tag of an element that this server has written. Effects carry only text, and nothing in an
 *  attribute's value or in the content can pass for these parts. Spec: RFC 6120 §11. @module */

const name = /^<([^\s/>]+)/;
const type = /^<[^\s/>]+(?: [^\s=>]+=(?:"[^"]*"|'[^']*'))*? type=["']([^"']*)/;

/** The name of the element, with its prefix; empty for a text that begins with none. */
export const elementNameOf = (xml: string): string => name.exec(xml)?.[1] ?? '';

/** Its `type` attribute. */
export const elementTypeOf = (xml: string): string | undefined => type.exec(xml)?.[1];
