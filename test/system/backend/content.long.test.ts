/** The content of messages, as a backend sends and reads it. Not here: who may change one (edits.long.test.ts).
 *  @module */
import * as fc from 'fast-check';
import { parse } from 'ltx';
import { expect, test } from 'vitest';
import { contentOf, meaningOf } from '../../../src/core/messages/meaning.ts';
import { drain, joining, until } from '../../src/embedded/embedded.ts';
import { eventually } from '../../src/server/webhooks/receiver.ts';
import { contentIn, say, withBackend, withWebhooks } from './backend.ts';

const [url, hall] = ['https://shop.example/parcel.jpg', 'hall@rooms.localhost'];
const link = (address = url, more = ''): string => `<x xmlns="jabber:x:oob"><url>${address}</url>${more}</x>`;
const json = (text: string): string => `<json xmlns="urn:xmpp:json:0">${text}</json>`;
const file = '<name>a.jpg</name><media-type>image/jpeg</media-type><size>17</size>';
const described = { attachments: [{ url, name: 'a.jpg', mediaType: 'image/jpeg', size: 17 }] };

test.each([
  ['a link', link(` ${url}\n`, '<desc>Box</desc>'), { attachments: [{ url, description: 'Box' }] }],
  [
    'a shared file, and its link for older clients',
    `${link()}<file-sharing xmlns="urn:xmpp:sfs:0"><file xmlns="urn:xmpp:file:metadata:0">${file}</file><sources>`
      + `<jinglepub/><url-data xmlns="http://jabber.org/protocol/url-data" target="${url}"/></sources></file-sharing>`,
    described,
  ],
  [
    'a shared file in the former form',
    `<reference xmlns="urn:xmpp:reference:0"><media-sharing xmlns="urn:xmpp:sims:1"><file>${file}</file>`
      + `<sources><reference uri="${url}"/></sources></media-sharing></reference>`,
    described,
  ],
  ['a link to a script', link('javascript:alert(1)'), {}],
  ['data', json('{"order": 17}'), { data: { order: 17 } }],
  [
    'data with a type',
    `<payload xmlns="urn:xmpp:json-msg:0" datatype="offer">${json('{}')}</payload>`,
    { data: {}, dataType: 'offer' },
  ],
  ['malformed data', json('{'), {}],
  ['data that is no object', json('[1]'), {}],
  ['data that JSON.stringify would fail on', json(`{"a":${'['.repeat(50_000)}${']'.repeat(50_000)}}`), {}],
  ['an answer', '<body>Yes</body><reply xmlns="urn:xmpp:reply:0" id="7"/>', { body: 'Yes', replyTo: '7' }],
])('%s is a message', (_, children, content) => {
  const message = parse(`<message>${children}</message>`);
  expect([meaningOf(message).kind, contentOf(message)]).toStrictEqual(['message', content]);
});

test('a photo without a caption is listed, unread, reported and replayed, and its address is text', async () => {
  const { server, online, list, call, receiver } = await withWebhooks({ text: false });
  await server.rooms.create('hall');
  await server.rooms.setMembers('hall', { juliet: 'member' });
  const romeo = await online('romeo');
  romeo.send(joining('hall', 'R'));
  await until(romeo, '<subject');
  const receipt = '<received xmlns="urn:xmpp:receipts" id="1"/>';
  for (const to of ['juliet@localhost', hall]) await say(romeo, to, link() + json('{"secret":1}') + receipt);
  const photo = { attachments: [{ url }], data: { secret: 1 } };
  const { items } = await list({ account: 'juliet' });
  expect(items.map(({ unread, last }) => [unread, contentIn(last)])).toEqual([1, 1].map((count) => [count, photo]));
  for (const input of [{ account: 'juliet' }, { with: hall }])
    expect((await call('messages.history', input)).items.map(contentIn)).toEqual([photo]);
  const event = { hasText: false, hasAttachments: true };
  await eventually(() => receiver.dataOf('message.sent')).toMatchObject([event, event]);
  expect(JSON.stringify(receiver.events)).not.toMatch(/parcel|secret/);
  const shop = await online('shop');
  shop.send(joining('hall', 'S'));
  expect(await drain(shop)).toContain(url);
});

const text = fc.string({ unit: fc.constantFrom(...'aé🌹 \t\r\n<>&"\'\\]'), minLength: 1, maxLength: 6 });
const address = fc.stringMatching(/^https?:\/\/[ab]\.example\/[a&<'"é]{0,2}$/);
const attachment = fc.record(
  { url: address, name: text, mediaType: text, size: fc.nat(), description: text },
  { requiredKeys: ['url'] },
);
const anyText = fc.oneof(text, fc.constantFrom('\u0000', '\uffff', '\ud800', '__proto__'));
const data = fc
  .dictionary(anyText, fc.oneof(anyText, fc.jsonValue({ maxDepth: 2 })), { maxKeys: 3 })
  .map((value) => JSON.parse(JSON.stringify(value)) as object);
const content = fc
  .record(
    {
      body: text,
      attachments: fc.array(attachment, { minLength: 1, maxLength: 3 }),
      data,
      dataType: text,
      replyTo: text,
    },
    { requiredKeys: [] },
  )
  .filter((each) => Boolean(each.data ?? (!each.dataType && (each.body ?? each.attachments))));

test('what a backend sends or corrects is what it reads: in histories, lists, webhooks and listeners', async () => {
  const { server, send, call, list, receiver, heard } = await withWebhooks();
  await server.rooms.create('hall');
  await server.rooms.setMembers('hall', { juliet: 'member' });
  const expected = new Map<string | undefined, unknown>();
  const property = fc.property(fc.constantFrom('juliet', hall), content, content, async (to, first, second) => {
    const parties = { from: 'shop', to };
    const sent = await send({ ...parties, ...first });
    const corrected = await call('messages.correct', { ...parties, id: sent.id, ...second });
    const { items } = await call('messages.history', { account: 'juliet', with: to === hall ? to : 'shop', limit: 2 });
    expect(items.map(contentIn)).toEqual([second, first]);
    expect(items[0]).toMatchObject({ replaces: sent.id, original: sent.archiveId });
    const listed = (await list({ account: 'juliet' })).items.find(({ last }) => last.id === sent.id);
    expect(contentIn(listed?.last ?? {})).toEqual(second);
    expected.set(sent.id, [first, undefined]).set(corrected['id'] as string, [second, sent.archiveId]);
  });
  await fc.assert(property, { seed: 447, numRuns: 40 });
  for (const events of [() => receiver.dataOf('message.sent'), () => heard])
    await eventually(() => new Map(events().map((each) => [each.id, [contentIn(each), each.original]]))).toEqual(
      expected,
    );
});

test('a key covers the whole content, in any order of its members', async () => {
  const { send } = await withBackend();
  const order = { from: 'shop', to: 'juliet', idempotencyKey: 'k', body: 'Offer' };
  await send({ ...order, data: { a: 1, b: [{ c: 2, d: 3 }] } });
  expect(await send({ ...order, data: { b: [{ d: 3, c: 2 }], a: 1 } })).toMatchObject({ isDuplicate: true });
  for (const other of [{}, { data: { a: 2 } }, { attachments: [{ url }] }])
    await expect(send({ ...order, ...other })).rejects.toThrow(/^409/);
});

test('bad content is refused with the name of its field', async () => {
  const { send, server } = await withBackend();
  const parties = { from: 'shop', to: 'juliet' };
  const deep = JSON.parse(`${'{"a":'.repeat(33)}1${'}'.repeat(33)}`) as object;
  for (const [input, sentence] of [
    [{ attachments: [], replyTo: '1' }, '"body" is missing.'],
    [{ body: 'a', from: 'a b' }, '"from": '],
    [{ body: 'a', to: 'juliet@localhost/phone' }, '"to": '],
    [{ attachments: url }, '"attachments" must be a list of at most 20 objects.'],
    [{ attachments: [{ url }, {}] }, 'Entry 2 of "attachments": "url" is missing.'],
    [{ attachments: [{ url: 'file:///a' }] }, 'Entry 1 of "attachments": "url" must be an http or https address'],
    [{ attachments: [{ url, size: -1 }] }, 'Entry 1 of "attachments": "size" must be an integer from 0'],
    [{ attachments: [{ url, name: '\u0001' }] }, 'Entry 1 of "attachments": "name" contains a control character.'],
    [{ attachments: [{ url, name: 'a'.repeat(10_000) }] }, '"attachments" has more than 10000 characters'],
    [{ data: [1] }, '"data" must be a JSON object.'],
    [{ data: deep }, '"data" is nested deeper than 32 levels.'],
    [{ data: { a: 'a'.repeat(10_000) } }, '"data" has more than 10000 characters'],
    [{ body: 'a', dataType: 'offer' }, '"dataType" needs "data".'],
    [{ body: 'a', replyTo: '' }, '"replyTo" must be a text that is not empty.'],
  ] as const)
    await expect(send({ ...parties, ...input })).rejects.toThrow(`400 ${sentence}`);
  await expect(server.admin.messages.send({ ...parties, data: { a: 1n } })).rejects.toThrow('"data" must be a JSON');
});
