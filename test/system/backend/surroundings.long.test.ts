/** A backend with the data of an earlier release, with another server, and with a server that is recorded. @module */
import { hash } from 'node:crypto';
import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { replay } from '../../../src/cli/commands/replay.ts';
import { issuerNodes } from '../../../src/core/accounts/issuer.ts';
import { ServerList } from '../../../src/core/store/server-list.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { temporaryFolder } from '../../src/embedded/embedded.ts';
import { startOtherServer } from '../../src/server/operations/live-server.ts';
import { withBackend } from './backend.ts';
import { juliet, sendAndRead, shop, team } from './scenarios.ts';

test('the archives of 0.3.0 are listed, and its accounts send with a key', async () => {
  const data = temporaryFolder();
  cpSync(join(import.meta.dirname, '../../stored/data-schema-9/sqlite/data'), data, { recursive: true });
  const { lines, send } = await withBackend({ data, archive: { days: 36_500 } });
  const order = { from: 'romeo', to: 'shop', body: 'a rose', idempotencyKey: 'k' };
  expect([await send(order), await send(order)]).toMatchObject([{ isDuplicate: false }, { isDuplicate: true }]);
  expect(await lines('juliet')).toEqual([
    'benvolio 0 Where is he?',
    'tybalt 0 Cousin, put up thy sword.',
    'verona 0 第 3 行',
    'romeo 1 A letter',
  ]);
});

test('a stored token without scopes only administers', async () => {
  const store = memoryStore();
  const { stranger } = await withBackend({ store });
  const tokens = new ServerList(store, 'localhost', issuerNodes.token, 10);
  const digest = hash('sha256', 'waystate_old');
  await tokens.write({ id: digest.slice(0, 16), at: 0, xml: `<token digest="${digest}" name="old" by="program"/>` });
  const old = stranger.with({ authorization: 'Bearer waystate_old' });
  expect([await old.call('accounts.list'), await old.call('messages.history')]).toMatchObject([
    { status: 200 },
    { status: 403 },
  ]);
});

test('a user of another server gets one message for a key', async () => {
  const { other, settings } = await startOtherServer();
  onTestFinished(() => other.stop());
  await other.accounts.create('romeo', 'secret');
  const { server, send } = await withBackend(settings);
  const order = { from: 'shop', to: 'romeo@mantua.test', body: 'paid', idempotencyKey: 'k' };
  await Promise.all([send(order), send(order)]);
  await send({ ...order, body: 'shipped', idempotencyKey: 'l' });
  const bodies = async () => (await other.admin.messages.history({ account: 'romeo' })).items.map(({ body }) => body);
  await expect.poll(bodies, { timeout: 60_000 }).toEqual(['shipped', 'paid']);
  await server.admin.links.block({ domain: 'mantua.test' });
  await expect(send({ ...order, idempotencyKey: 'm' })).rejects.toThrow("403 This server doesn't speak with");
});

test('a trace has neither texts nor keys, and replays', async () => {
  const directory = temporaryFolder();
  const backend = await withBackend({ record: { directory } });
  await Promise.all([backend.server.accounts.create(shop, 'secret'), backend.server.rooms.create(team)]);
  await sendAndRead([backend, backend], await backend.online(juliet));
  await backend.server.stop();
  const file = join(directory, readdirSync(directory)[0] ?? '');
  expect(readFileSync(file, 'utf8')).not.toContain('shipped');
  const { exitCode, complaint } = await replay(file, { print: () => {}, colours: false, json: false });
  expect([exitCode, complaint]).toEqual([0, undefined]);
});
