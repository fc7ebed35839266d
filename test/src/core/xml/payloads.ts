/** Arbitrary content of stanzas, with names, namespaces and characters on which parsers disagree. @module */
import * as fc from 'fast-check';
import type { Element } from 'ltx';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { StreamReader } from '../../../../src/core/xml/reader.ts';
import { content, header } from './streams.ts';

/** A code point that XML allows. */
export const character = fc.oneof(
  fc.integer({ min: 0x20, max: 0x7f }),
  fc.integer({ min: 0x80, max: 0x3100 }),
  fc.integer({ min: 0x3100, max: 0xd7ff }),
  fc.integer({ min: 0xe000, max: 0x1ffff }),
  fc.constantFrom(0x9, 0xa, 0xd, 0x85, 0x2028, 0xfeff, 0xfffd, 0x10ffff),
);

/** Characters, raw or as references. */
export const text = fc
  .array(fc.tuple(character, fc.boolean()), { maxLength: 5 })
  .map((all) => all.map(([code, isRaw]) => (isRaw ? String.fromCodePoint(code) : `&#${code};`)).join(''));
const mostly = <T>(usual: fc.Arbitrary<T>, ...odd: fc.Arbitrary<T>[]) =>
  fc.oneof({ arbitrary: usual, weight: 3 * odd.length }, ...odd);
const part = mostly(
  fc.constantFrom('a', 'body', 'B-1.x', 'données', '消息', 'id', 'space', 'lang', 'constructor', 'xmlnsx'),
  fc.constantFrom('__proto__', 'xml', 'xmlns', 'ሀ', 'n'.repeat(1_000), 'n'.repeat(1_001), 'n'.repeat(50_001)),
  fc.tuple(fc.constantFrom('', 'a'), character).map(([start, code]) => start + String.fromCodePoint(code)),
);
const prefix = fc.constantFrom('', '', '', '', '', 'p:', 'q:', 'ሀ:', 'xml:', 'stream:');
const name = fc.tuple(prefix, part).map((parts) => parts.join(''));
const namespace = mostly(
  fc.constantFrom('urn:a', 'http://example.org/a?b&amp;c#d', 'my_app:data', 'urn:größe', NS.server, NS.streams),
  fc.constantFrom('', NS.xml, NS.xmlns, 'a}b', 'a b', 'a&#10;b', '%', 'u'.repeat(1_001)),
  text.map((end) => `urn:${end}`),
);
const attribute = fc.oneof(
  fc.tuple(name, text),
  fc.tuple(fc.constantFrom('xmlns', 'xmlns:p', 'xmlns:q', 'xmlns:ሀ'), namespace),
);
const { element } = fc.letrec<{ element: string }>((tie) => ({
  element: fc
    .tuple(
      name,
      fc.uniqueArray(attribute, { maxLength: 3, selector: ([key]) => key }),
      fc.array(fc.oneof({ maxDepth: 3 }, text, tie('element')), { maxLength: 3 }),
    )
    .map(([tag, attrs, children]) => {
      const written = attrs.map(([key, value]) => ` ${key}="${value}"`).join('');
      return `<${tag}${written}>${children.join('')}</${tag}>`;
    }),
}));

/** The content of a stanza around which the prefixes `p`, `q` and `ሀ` are declared. Not all of it is well-formed. */
export const payload = fc.oneof({ arbitrary: element, weight: 3 }, content);
export const inMessage = (inner: string): string =>
  `${header}<message xmlns:q="urn:q" xmlns:ሀ="urn:e">${inner}</message>`;

/** The elements of a stream that the server reads under its default limits. */
export function accepted(xml: string): Element[] {
  const reader = new StreamReader({ maxStanzaBytes: 262_144, maxDepth: 64, maxAttributes: 64 });
  return reader.push(Buffer.from(xml)).flatMap((event) => (event.type === 'element' ? [event.element] : []));
}
