/** Reads the start tag of an element that this server has written. Effects carry only text, and nothing in an
 *  attribute's value or in the content can pass for these parts. Spec: RFC 6120 §11. @module */

const name = /^<([^\s/>]+)/;
const attribute = (key: string): RegExp =>
  new RegExp(`^<[^\\s/>]+(?: [^\\s=>]+=(?:"[^"]*"|'[^']*'))*? ${key}=(["'])(.*?)\\1`);
const [type, from] = [attribute('type'), attribute('from')];

/** The name of the element, with its prefix; empty for a text that begins with none. */
export const elementNameOf = (xml: string): string => name.exec(xml)?.[1] ?? '';

/** Its `type` attribute. */
export const elementTypeOf = (xml: string): string | undefined => type.exec(xml)?.[2];

/** Its `from` attribute, as it is written there. */
export const elementFromOf = (xml: string): string | undefined => from.exec(xml)?.[2];
