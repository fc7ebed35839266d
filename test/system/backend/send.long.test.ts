/** Sending over HTTP. Not here: crashes, workers and nodes (processes.long.test.ts). @module */
import { expect, test } from 'vitest';
import { wrapStore } from '../../../src/core/store/wrap.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { drain, joining, until } from '../../src/embedded/embedded.ts';
import { withBackend } from './backend.ts';
import { juliet, room, sendAndRead, shop, team } from './scenarios.ts';

const order = { from: 'shop', to: 'juliet', body: '<b>5 € & "more"</b>\n🌹' };

test('a backend sends, reads and sets contacts, and no text is logged', async () => {
  const backend = await withBackend();
  await Promise.all([backend.server.accounts.create(shop, 'secret'), backend.server.rooms.create(team)]);
  await sendAndRead([backend, backend], await backend.online(juliet));
  expect(backend.log.lines.filter(({ level }) => level === 'error')).toEqual([]);
  expect(JSON.stringify(backend.log.lines)).not.toContain('shipped');
});

test('the key may be a header, text stays text, and each refusal says why', async () => {
  const { client, send, call, bodies, online } = await withBackend({ offline: { limit: 3 } });
  const keyed = client.with({ 'idempotency-key': '"k"' });
  const { json } = await keyed.call('messages.send', order);
  expect(await send({ ...order, idempotencyKey: 'k' })).toEqual({ ...json, isDuplicate: true });
  expect((await keyed.call('messages.send', { ...order, idempotencyKey: 'other' })).status).toBe(400);
  await Promise.all([send(order), send(order)]);
  for (const [input, refusal] of [
    [{}, '429 3 messages wait for juliet@localhost already'],
    [{ to: 'nobody' }, '404 There is no account nobody@localhost.'],
    [{ from: 'nobody' }, '404 There is no account nobody@localhost.'],
    [{ from: 'nobody', idempotencyKey: 'k' }, '404 There is no account nobody@localhost.'],
    [{ to: 'none@rooms.localhost' }, '404 There is no room none@rooms.localhost.'],
    [{ from: 'shop@mantua.test' }, 'is not an address of localhost'],
    [{ to: 'juliet@localhost/phone' }, 'has a resource'],
    [{ to: 'x@pubsub.localhost' }, '400 x@pubsub.localhost is no user'],
    [{ to: 'x@upload.localhost' }, '400 x@upload.localhost is no user'],
    [{ nick: 'Shop' }, '400 "nick" is for rooms'],
    [{ body: '\0' }, '400 "body" contains a control character.'],
  ] as const)
    await expect(send({ ...order, ...input })).rejects.toThrow(refusal);
  await expect(call('contacts.set', { account: 'shop', contact: 'Shop' })).rejects.toThrow(/^400 .* own contact/);
  await expect(call('contacts.set', { account: 'shop', contact: 'nobody' })).rejects.toThrow(/^404/);
  await expect(call('contacts.set', { account: 'shop', contact: room })).rejects.toThrow(/^400 .* is no user/);
  expect(await bodies({ account: 'juliet' })).toEqual([order.body, order.body, order.body]);
  const message = await until(await online('juliet'), '<markable');
  expect([message.attrs.id, message.getChildText('body')]).toEqual([json['id'], order.body]);
});

test('a key holds without archives', async () => {
  const { send, lines } = await withBackend({ archive: { accounts: false, rooms: false }, offline: { limit: 1 } });
  const answers = await Promise.all([1, 2].map(() => send({ ...order, idempotencyKey: 'k' })));
  expect(answers.map(({ isDuplicate }) => isDuplicate).sort()).toEqual([false, true]);
  await expect(send(order)).rejects.toThrow(/^429/);
  await expect(lines('juliet')).rejects.toThrow('501 Archives are off.');
});

test('a failure of the archive is not taken for a block, if the recipient has blocked somebody else', async () => {
  const inner = memoryStore();
  const perform: typeof inner.perform = (request) =>
    request.op === 'archive.append' ? Promise.reject(new Error('the disk is full')) : inner.perform(request);
  const { send, online } = await withBackend({ store: wrapStore(inner, (request) => perform(request)) });
  const client = await online('juliet');
  client.send('<iq type="set" id="b"><block xmlns="urn:xmpp:blocking"><item jid="romeo@localhost"/></block></iq>');
  await drain(client);
  await expect(send(order)).rejects.toThrow(/^503/);
  await expect(send({ ...order, from: 'romeo' })).rejects.toThrow(/^403/);
});

test('a message that the archive of a room has failed to take is sent again with the same key', async () => {
  const inner = memoryStore();
  let isFull = false;
  const perform: typeof inner.perform = (request) =>
    isFull && request.op === 'archive.append' ? Promise.reject(new Error('the disk is full')) : inner.perform(request);
  const { server, send, bodies, online } = await withBackend({
    store: wrapStore(inner, (request) => perform(request)),
  });
  await server.rooms.create(team);
  const client = await online('juliet');
  client.send(joining(team, 'J'));
  await until(client, '<subject');
  const post = { ...order, to: room, idempotencyKey: 'k' };
  isFull = true;
  await expect(send(post)).rejects.toThrow(/^503/);
  const { id } = (await until(client, '<markable')).attrs;
  isFull = false;
  expect(await send(post)).toEqual({ id, archiveId: expect.any(String), isDuplicate: false });
  expect(await send(post)).toMatchObject({ id, isDuplicate: true });
  expect(await bodies({ with: room })).toEqual([order.body]);
});

test('a room without an archive accepts a message', async () => {
  const { server, send } = await withBackend({ archive: { rooms: false } });
  await server.rooms.create(team);
  expect(await send({ ...order, to: room })).toEqual({ id: expect.any(String), isDuplicate: false });
});
