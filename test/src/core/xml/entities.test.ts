/** No client is sent a named entity, of which Java's parser reads only 100,000 in a stream (DESIGN D30). @module */
import * as fc from 'fast-check';
import { Element } from 'ltx';
import { expect, onTestFinished, test } from 'vitest';
import { withoutEntities } from '../../../../machines/stanzas/entities.ts';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { StreamReader } from '../../../../src/core/xml/reader.ts';
import { serialize } from '../../../../src/core/xml/writer.ts';
import { InProcess } from '../../../support/world/in-process.ts';
import { header } from './streams.ts';

const NAMED = /&[a-z]/;

test.each([
  ['text', '<a>&lt;&amp;&gt;&quot;&apos;</a>', '<a>&#60;&#38;>&#34;&#39;</a>'],
  ['an attribute', '<a b="&lt;&amp;&gt;&quot;">&gt;</a>', '<a b="&#60;&#38;&#62;&#34;">></a>'],
  ['the end of a CDATA section', '<a>]&gt;]]&gt;&gt;</a>', '<a>]>]]&#62;></a>'],
  ['an escaped entity', '<a>&amp;lt;&#xD;</a>', '<a>&#38;lt;&#xD;</a>'],
  ['a CDATA section', '<a><![CDATA[&lt;\n]]>&lt;</a>', '<a><![CDATA[&lt;\n]]>&#60;</a>'],
])('entities: %s (XML 1.0 §2.4)', (_, xml, sent) => {
  expect(withoutEntities(xml)).toBe(sent);
});

test('entities: what is sent is read as it was, also where `]]>` spans several strings', async () => {
  const text = fc.string({ unit: fc.constantFrom('&', '<', '>', ']', ']]', '"', "'", '&lt;', '<![CDATA[', 'a') });
  const property = fc.property(text, fc.array(text, { minLength: 1 }), (value, texts) => {
    const element = new Element('a', { b: value });
    element.children = ['x', ...texts, new Element('c', { d: value })];
    const sent = withoutEntities(serialize(element));
    const reader = new StreamReader({ maxStanzaBytes: 100_000, maxDepth: 8, maxAttributes: 8 });
    const [, event] = reader.push(new TextEncoder().encode(header + sent));
    expect(event?.type === 'element' && serialize(event.element)).toBe(serialize(element));
    expect(sent).not.toMatch(NAMED);
  });
  await fc.assert(property, { numRuns: 500 });
});

test('entities: the core sends none, whether live, from the store or from the archive', async () => {
  const world = new InProcess({ config: { domain: 'verona.test', archive: {}, secret: 'a secret of the test' } });
  onTestFinished(() => world.dispose());
  for (const name of ['juliet', 'romeo']) await world.account(name);
  const account = 'juliet@verona.test' as BareJid;
  const signs = '&lt;&amp;&gt;&quot;&apos;';
  const chat = (id: string): string =>
    `<message to="${account}" from="romeo@verona.test/a" id="${id}${signs}"><body>${signs}</body></message>`;
  await world.store.perform({ op: 'offline.append', account, at: world.now, xml: chat('stored'), limit: 10 });
  const [romeo, juliet] = [await world.connect('romeo', 'a'), await world.connect('juliet', signs)];
  for (const [client, xml] of [
    [juliet, `<presence><status>${signs}</status></presence>`],
    [romeo, chat('live')],
    [juliet, `<iq type="set" id="q"><query xmlns="${NS.archive}"/></iq>`],
  ] as const) {
    client.send(xml);
    await world.settle();
  }
  const sent = world.effects.flatMap((effect) => (effect.type === 'send' ? [effect.xml] : [])).join('');
  expect(sent.match(/(stored|live)(?=&#60;&#38;&#62;&#34;)/g)).toEqual(['stored', 'live', 'live']);
  expect(sent).not.toMatch(NAMED);
});
