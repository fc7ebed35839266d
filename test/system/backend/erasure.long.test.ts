/** What an erasure removes beside the archives: uploaded files, and the content of events that wait. Not here: requests
 *  under way (../../src/server/webhooks/sender.long.test.ts), workers and nodes (scenarios.ts). @module */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../src/embedded/embedded.ts';
import { eventually, Receiver } from '../../src/server/webhooks/receiver.ts';
import { backendOf, correction, say, upload, withBackend } from './backend.ts';

const [juliet, hall] = ['juliet@localhost', 'hall@rooms.localhost'];
const ports = { c2s: 0, c2sTls: false, http: 0, https: false } as const;

test.each(['memory', 'disk'])(
  "on request an erasure deletes its author's files from %s, and no others",
  async (place) => {
    const { server, stranger, online, call } = await withBackend({
      ports,
      ...(place === 'disk' && { data: temporaryFolder() }),
    });
    const romeo = await online('romeo');
    const [attached, inText, inData, quoted] = [
      await upload(romeo),
      await upload(romeo),
      await upload(romeo),
      await upload(romeo),
    ];
    const hers = await upload(await online('juliet'));
    const statuses = () => Promise.all([attached, inText, inData, quoted, hers].map(({ get }) => get()));
    const data = `<json xmlns="urn:xmpp:json:0">{"photo":"${inData.url.replaceAll('/', '\\/')}"}</json>`;
    await say(romeo, juliet, attached.link, 'plain');
    await say(romeo, juliet, attached.link + hers.link + data, 'photos');
    await say(romeo, juliet, correction('photos', `&gt; ${quoted.url}\nSee ${inText.url}`));
    await call('messages.erase', { from: 'romeo', to: juliet, id: 'plain' });
    const request = { from: 'romeo', to: juliet, id: 'photos', deleteFiles: true };
    const { token } = await server.admin.tokens.create({ name: 'texts', scopes: ['messages:erase'] });
    const lesser = backendOf(stranger.with({ authorization: `Bearer ${token}` }));
    await expect(lesser.call('messages.erase', request)).rejects.toThrow('403 "deleteFiles" needs');
    expect(await statuses()).toEqual([200, 200, 200, 200, 200]);
    expect(await call('messages.erase', request)).toEqual({ erased: 2, deletedFiles: 3 });
    expect(await call('messages.erase', request)).toEqual({ erased: 0, deletedFiles: 0 });
    expect(await statuses()).toEqual([404, 404, 404, 200, 200]);
  },
);

test('a deleted file frees its quota once, and its slot does not bring it back', async () => {
  const { online, call } = await withBackend({
    ports,
    data: temporaryFolder(),
    files: { maxBytes: 5, accountBytes: 10 },
  });
  const romeo = await online('romeo');
  const [first, second] = [await upload(romeo), await upload(romeo)];
  const remove = (url: string) => call('files.delete', { url });
  expect(await Promise.all([remove(first.url), remove(first.url)])).toContainEqual({ isDeleted: true });
  expect(await remove(first.url)).toEqual({ isDeleted: false });
  await upload(romeo);
  await expect(upload(romeo)).rejects.toThrow('resource-constraint');
  for (const url of ['a.txt', new URL('../owners/a', first.url).href])
    await expect(remove(url)).rejects.toThrow('400 "url" is not');
  expect([await first.put(), await first.get(), await second.get()]).toEqual([403, 404, 200]);
});

test('events that wait lose their content for good, also while webhooks are off', async () => {
  const [data, receiver] = [temporaryFolder(), await Receiver.open()];
  const webhooks = { ...receiver.settings, text: true };
  receiver.misbehave = (response) => response.destroy();
  const first = await withBackend({ data, webhooks });
  await first.server.rooms.create('hall');
  const content = { body: 'poison', data: { poison: 1 }, attachments: [{ url: 'https://shop.example/poison.jpg' }] };
  const sendTo = async (to: string) => {
    const { id } = await first.send({ from: 'shop', to, ...content });
    await first.call('messages.correct', { from: 'shop', to, id, body: 'more poison' });
    return { from: 'shop', to, id };
  };
  const [retried, left] = [await sendTo(hall), await sendTo(juliet)];
  await first.send({ from: 'shop', to: juliet, body: 'harmless' });
  await eventually(() => JSON.stringify(receiver.requests)).toContain('poison');
  await first.call('messages.retract', retried);
  for (const message of [await sendTo(juliet), retried]) await first.call('messages.erase', message);
  await first.server.stop();

  const second = await withBackend({ data }, 'second');
  await second.call('messages.erase', left);
  await second.server.stop();
  const files = readdirSync(data).filter((name) => name.startsWith('waystate.db'));
  const bytes = files.map((name) => readFileSync(join(data, name), 'latin1')).join();
  expect([bytes.includes('"body":"harmless"'), bytes.includes('poison')]).toEqual([true, false]);

  receiver.misbehave = undefined;
  await withBackend({ data, webhooks }, 'third');
  const texts = () => receiver.dataOf('message.sent').flatMap((each) => each.body ?? (each.isErased ? 'erased' : []));
  await eventually(() => texts().sort()).toEqual([...Array<string>(6).fill('erased'), 'harmless']);
});
