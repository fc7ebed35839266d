/** What a program passes to `send` is read as strictly as what a client sends. @module */
import { expect, test } from 'vitest';
import { stanzaOf } from '../../../src/runtime/stanza-of.ts';

const message = (inside: string): string => `<message to="juliet@localhost">${inside}</message>`;

test.each([
  ['text after CDATA', message('<body>a<![CDATA[<b>]]>c</body>'), 'a<b>c'],
  ['references', message('<body>&lt;&#x1F339;&amp;</body>'), '<🌹&'],
  ['a declaration and white space', `<?xml version="1.0"?>\n ${message('<body>a</body>')}\n`, 'a'],
  ['the namespace of clients', '<message xmlns="jabber:client" to="juliet@localhost"><body>a</body></message>', 'a'],
  ['more than a client may send', message(`<body>${'a'.repeat(300_000)}</body>`), 'a'.repeat(300_000)],
])('reads %s', (_, xml, body) => {
  expect(stanzaOf(xml).getChildText('body')).toBe(body);
});

test.each<[unknown, string]>([
  ['', 'not exactly one complete element'],
  ['hello', 'not well-formed'],
  [message('<body>a'), 'not well-formed'],
  [message('<body>a & b</body>'), 'not well-formed'],
  [message('<body>a<!-- b -->c</body>'), 'no comments'],
  ['<message to="juliet@localhost">', 'not exactly one complete element'],
  ['<message to="juliet@localhost" to="romeo@localhost"/>', 'not well-formed'],
  [message('') + message(''), 'not exactly one complete element'],
  [`${message('')}<message`, 'not exactly one complete element'],
  [`${message('')}</stream:stream>`, 'not exactly one complete element'],
  ['<message xmlns="urn:example" to="juliet@localhost"/>', 'is not a stanza'],
  [undefined, 'a string of XML or an Element'],
])('refuses %j with a TypeError', (given, words) => {
  expect(() => stanzaOf(given as string)).toThrow(TypeError);
  expect(() => stanzaOf(given as string)).toThrow(words);
});
