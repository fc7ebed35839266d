/** Calls of backend code in a recorded session. @module */
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { replay } from '../../../src/cli/commands/replay.ts';
import { embedded, temporaryFolder } from './embedded.ts';

test('they replay to the same effects, without their texts and passwords', async () => {
  const directory = temporaryFolder();
  const { server, online } = await embedded({ record: { directory }, limits: { closeTimeoutMs: 20 } });
  await Promise.all([online('juliet'), server.accounts.create('romeo')]);
  await server.sendMessage({ from: 'romeo', to: 'juliet', body: 'nightingale' });
  await server.contacts.add('juliet', 'romeo', { groups: ['Montagues'] });
  await server.rooms.create('garden', { password: 'pomegranate' });
  await server.rooms.post('garden', { body: 'nightingale' });
  await server.reload({ admins: ['juliet@localhost'] });
  await server.stop();
  const file = join(directory, readdirSync(directory)[0] ?? '');
  const text = readFileSync(file, 'utf8');
  expect([text.includes('the program calls room.request'), /nightingale|pomegranate/.test(text)]).toEqual([
    true,
    false,
  ]);
  expect(await replay(file, { print: () => {}, colours: false, json: false })).toMatchObject({ exitCode: 0 });
});
