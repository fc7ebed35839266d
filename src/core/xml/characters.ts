/** Characters and character data of XML 1.0 (fifth edition §2.2, §2.11, §3.3.3, §4.1). Not here: names
 *  (machines/stanzas/names.ts), and what they all add up to (tag.ts, tree.ts). @module */
import { endOfName, endOfNameChars, malformed, StreamFault } from '../../../machines/stanzas/names.ts';

/** Whether this code unit is white space (XML §2.3). */
export function isSpace(code: number): boolean {
  return code === 0x20 || code === 0x0a || code === 0x0d || code === 0x09;
}

/** Whether this code unit needs more than to be copied: a reference, a line end that is normalised,
 *  or no character of XML at all (XML §2.2). */
export function isSpecial(code: number): boolean {
  return code < 0x20 || code === 0x26 || code > 0xfffd;
}

/** Whether character data has no such code unit, and no `>`, which might end a `]]>` (XML §2.4). */
export const isPlainData = (raw: string): boolean => !/[\0-\x1f&>\ufffe\uffff]/.test(raw); // eslint-disable-line no-control-regex -- these are what it looks for

const predefined: ReadonlyMap<string, string> = new Map([
  ['amp', '&'], ['lt', '<'], ['gt', '>'], ['quot', '"'], ['apos', "'"],
]);

/** The value of a CDATA section: line ends normalised (XML §2.11).
 *  @throws StreamFault at what is no character of XML (XML §2.2) */
export function sectionOf(raw: string): string {
  const text = raw.includes('\r') ? raw.replace(/\r\n?/g, '\n') : raw;
  if (/[^\t\n\x20-\ufffd]/.test(text)) throw malformed();
  return text;
}

/** The value of character data: line ends normalised, references replaced (XML §2.11, §4.1).
 *  @throws StreamFault when the data is malformed, or refers to an entity that XMPP does not have */
export function dataOf(raw: string): string {
  const text = sectionOf(raw);
  let value = '';
  let done = 0;
  for (let at = text.indexOf('&'); at >= 0; at = text.indexOf('&', done)) {
    const end = endOfReference(text, at);
    value += text.slice(done, at) + referenceOf(text.slice(at + 1, end));
    done = end + 1;
  }
  return done === 0 ? text : value + text.slice(done);
}

/** The value of an attribute: white space as written becomes spaces as well (XML §3.3.3).
 *  @throws StreamFault like {@link dataOf} */
export function attributeOf(raw: string): string {
  return dataOf(raw.replace(/\r\n|[\t\n\r]/g, ' '));
}

/** The index of the `;` that ends the reference at `at`. */
function endOfReference(text: string, at: number): number {
  const end = endOfNameChars(text, text[at + 1] === '#' ? at + 2 : at + 1);
  if (text[end] !== ';') throw malformed();
  return end;
}

/** RFC 6120 §11.1: no entity but the five, and references to characters. */
function referenceOf(name: string): string {
  if (!name.startsWith('#')) {
    const char = predefined.get(name);
    if (char !== undefined) return char;
    throw endOfName(name, 0) === name.length && name !== '' ? new StreamFault('restricted-xml') : malformed();
  }
  if (!/^#(?:[0-9]+|x[0-9A-Fa-f]+)$/.test(name)) throw malformed();
  const code = name.startsWith('#x') ? parseInt(name.slice(2), 16) : parseInt(name.slice(1), 10);
  const isChar = code === 0x9 || code === 0xa || code === 0xd || (code >= 0x20 && code <= 0xd7ff)
    || (code >= 0xe000 && code <= 0xfffd) || (code >= 0x10000 && code <= 0x10ffff);
  if (!isChar) throw malformed();
  return String.fromCodePoint(code);
}
