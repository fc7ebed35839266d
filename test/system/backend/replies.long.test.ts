/** Replies to an account under `archiveOnly`. The monitors run, and log what they find as errors. @module */
import { expect, test } from 'vitest';
import { chat, drain, temporaryFolder, until } from '../../src/embedded/embedded.ts';
import { marker, say, withBackend } from './backend.ts';

const options = { archiveOnly: ['Shop@localhost'], offline: { limit: 1 }, monitors: true };
const replies = (to: string): string => ['a', 'b', 'c'].map((body) => chat(to, body)).join('');
const isError = ({ level }: { readonly level: string }): boolean => level === 'error';

test('replies beyond offline.limit are archived, and only what no archive has waits', async () => {
  const { online, bodies, send, log } = await withBackend({ ...options, data: temporaryFolder() });
  const juliet = await online('juliet');
  await say(juliet, 'shop@localhost', marker('order'));
  juliet.send(replies('shop'));
  const unarchived = '<body>secret</body><no-permanent-store xmlns="urn:xmpp:hints"/>';
  expect(await say(juliet, 'shop@localhost', unarchived, 'secret')).not.toContain('<error');
  await send({ from: 'romeo', to: 'shop', body: 'd' });
  expect(await bodies({ account: 'shop' })).toEqual(['d', 'c', 'b', 'a']);
  juliet.send(replies('romeo'));
  expect((await until(juliet, '<error')).attrs).toMatchObject({ from: 'romeo@localhost', id: 'b' });
  const shop = await online('shop');
  juliet.send(chat('shop', 'live'));
  for (const body of ['secret', 'live']) expect((await until(shop, '<body')).getChildText('body')).toBe(body);
  expect(log.lines.filter(isError)).toEqual([]);
});

test('the block list of the account still applies', async () => {
  const { online, bodies, send, server, log } = await withBackend(options);
  const [shop, juliet] = [await online('shop'), await online('juliet')];
  shop.send('<iq type="set" id="b"><block xmlns="urn:xmpp:blocking"><item jid="romeo@localhost"/></block></iq>');
  await drain(shop);
  shop.drop();
  await expect.poll(() => server.admin.sessions.list({}), { timeout: 60_000 }).toMatchObject({ total: 1 });
  await expect(send({ from: 'romeo', to: 'shop', body: 'spam' })).rejects.toThrow(/^403/);
  juliet.send(replies('shop'));
  expect(await drain(juliet)).not.toContain('<error');
  expect(await bodies({ account: 'shop' })).toEqual(['c', 'b', 'a']);
  const again = await online('shop');
  juliet.send(chat('shop', 'live'));
  expect((await until(again, '<body')).getChildText('body')).toBe('live');
  expect(log.lines.filter(isError)).toEqual([]);
});
