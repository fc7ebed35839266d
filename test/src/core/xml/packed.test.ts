/** Elements as plain data. @module */
import { expect, it } from 'vitest';
import { pack, unpack } from '../../../../src/core/xml/packed.ts';
import { StreamReader } from '../../../../src/core/xml/reader.ts';
import { serialize } from '../../../../src/core/xml/writer.ts';

it.each([
  '<message to="juliet@capulet.lit" id=""><body>Romeo &amp; Juliet</body><x xmlns="urn:x"/></message>',
  '<message __proto__="a" constructor="b"><x toString="c"/></message>',
])('an element crosses to another process unchanged: %s', (xml) => {
  const reader = new StreamReader({ maxStanzaBytes: 1_000, maxDepth: 5, maxAttributes: 5 });
  const [, event] = reader.push(Buffer.from(`<stream xmlns="jabber:client">${xml}`));
  if (event?.type !== 'element') throw new Error('no element');
  expect(serialize(unpack(JSON.parse(JSON.stringify(pack(event.element)))))).toBe(xml);
});
