/** What the console and the inspector say of a stored message after things have changed. @module */
import { expect, onTestFinished, test } from 'vitest';
import type { List, Opened } from '../../../src/inspector/views/view.ts';
import type { RunningServer } from '../../../src/server/running-server.ts';
import { Client } from '../../src/console/client.ts';
import { chat, embedded, temporaryFolder, until } from '../../src/embedded/embedded.ts';
import { cookieOf, Listening, lookedAt, person } from '../../src/inspector/looking.ts';
import { juliet, pair, patience, romeo } from './pair.ts';

const settings = { console: { port: 0 } };

async function alone(): Promise<readonly RunningServer[]> {
  const { server } = await lookedAt(settings);
  onTestFinished(() => server.stop());
  return [server, server];
}

const nodes = async (): Promise<readonly RunningServer[]> =>
  Object.values(await pair(settings)).map(({ server }) => server);

/** Opens a page of the inspector, and gives a function for the last that it was told. */
async function pageOf({ inspector = '' }: { readonly inspector?: string | undefined }, query: string) {
  const page = new Listening(inspector, await cookieOf(inspector), query);
  onTestFinished(page.close);
  return () => page.events.at(-1) as { readonly list: List; readonly opened?: Opened } | undefined;
}

type Line = Readonly<Partial<Record<'id' | 'fate' | 'summary', string | undefined>>>;
const linesOf = (rows: readonly Line[] = []) => rows.map(({ id, fate, summary }) => `${id} ${fate}: ${summary}`);

test.each([
  ['one process', alone],
  ['two nodes', nodes],
])('%s: both follow a recipient who is disabled, enabled, removed and added again', async (_, start) => {
  const [first, second] = (await start()) as [RunningServer, RunningServer];
  const api = await new Client(first.console).openLink(first.console);
  const page = await pageOf(first, 'kind=message');
  await api.call('accounts.add', { account: romeo });
  (await person(second, juliet, 'balcony')).send(chat(romeo, 'kept'));
  await expect.poll(() => linesOf(page()?.list.messages), patience).toEqual(['kept stored: recipient is offline']);
  for (const [operation, line] of [
    ['disable', 'kept stored: account is disabled'],
    ['enable', 'kept stored: recipient is offline'],
    ['remove', 'kept removed: account was removed'],
    ['add', 'kept removed: no longer in the store'],
  ]) {
    expect((await api.call(`accounts.${operation}`, { account: romeo })).status).toBe(200);
    expect(linesOf((await api.call('messages.explain')).json['items'] as Line[])).toEqual([line]);
    await expect.poll(() => linesOf(page()?.list.messages), patience).toEqual([line]);
  }
});

test("a room's invitation ends with the room, and an event that nobody has received waits on", async () => {
  const { server } = await embedded();
  const { admin } = server;
  for (const account of ['juliet', 'romeo', 'shop']) await admin.accounts.add({ account });
  const invited = await admin.conversations.create({ id: 'a', members: ['juliet'] });
  const subscribed = await admin.conversations.create({ id: 'b', members: ['romeo'], subscribe: true });
  await admin.messages.send({ from: 'shop', to: subscribed.room, body: 'Sold' });
  const fatesOf = async (to: string) => (await admin.messages.explain({ to })).items.map(({ fate }) => fate);
  const all = async () => [await fatesOf('juliet'), await fatesOf('romeo')];
  await expect.poll(all).toEqual([['stored'], ['stored']]);
  for (const { room } of [invited, subscribed]) await admin.rooms.destroy({ room });
  await expect.poll(() => fatesOf('juliet')).toEqual(['removed']);
  const { count } = await admin.accounts.waiting({ account: 'romeo' });
  expect([count > 0, await fatesOf('romeo')]).toEqual([true, Array<string>(count).fill('stored')]);
});

test('messages without ids are counted, and one that is only archived is not taken for lost', async () => {
  const { server, online } = await embedded({ archiveOnly: ['shop@localhost'] });
  for (const account of ['romeo', 'shop']) await server.accounts.create(account);
  const sender = await online('juliet');
  sender.send(
    '<message to="Romeo@localhost" type="chat"><body>Ay</body></message>'.repeat(2) + chat('shop', 'x'.repeat(300)),
  );
  const summaries = async () => (await server.admin.messages.explain({})).items.map(({ summary }) => summary).sort();
  await expect.poll(summaries).toEqual(['only in the archive', 'recipient is offline', 'recipient is offline']);
});

test('after a restart both show a negative priority and the messages that wait because of it', async () => {
  const data = temporaryFolder();
  const before = await embedded({ data });
  await before.server.accounts.create('romeo', 'secret');
  (await before.online('juliet')).send(chat('romeo', 'one') + chat('romeo', 'two'));
  await expect.poll(async () => (await before.server.admin.accounts.waiting({ account: 'romeo' })).count).toBe(2);
  await before.server.stop();

  const { server, connect } = await embedded({ data, inspector: { port: 0 } });
  const client = await connect();
  await client.logIn('romeo', 'secret', 'bot');
  client.send('<presence><priority>-1</priority></presence>');
  await until(client, '<presence');
  expect((await server.admin.sessions.list()).items).toMatchObject([{ session: 'romeo@localhost/bot', priority: -1 }]);
  const [why, sessions] = [await pageOf(server, 'kind=message'), await pageOf(server, 'kind=session&q=romeo')];
  const waiting = ['two stored: waits in the store', 'one stored: waits in the store'];
  await expect.poll(() => linesOf(why()?.list.messages), patience).toEqual(waiting);
  expect(linesOf((await server.admin.messages.explain({})).items)).toEqual(waiting);
  await expect.poll(() => sessions()?.list.rows).toMatchObject([{ priority: -1 }]);
  const open = await pageOf(server, `kind=account&open=${encodeURIComponent(sessions()?.list.rows[0]?.key ?? '')}`);
  await expect.poll(() => open()?.opened?.inbox?.stored, patience).toEqual({ count: 2, hasMore: false });
  await expect.poll(() => open()?.list.rows, patience).toMatchObject([{ name: 'romeo@localhost', waiting: 2 }]);

  client.send('<presence/>');
  await until(client, 'two');
  await expect.poll(() => why()?.list.messages, patience).toEqual([]);
});
