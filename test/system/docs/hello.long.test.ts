/** The script with which the manual's reader sends a first message. @module */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { chat, drain, embedded, ports } from '../../src/embedded/embedded.ts';

test('hello.ts reports its own greetings, and not a message that has waited', async () => {
  const { server, online } = await embedded({ ports: { ...ports, http: 0 } });
  for (const name of ['juliet', 'romeo']) await server.accounts.create(name, 'secret');
  const nurse = await online('nurse');
  nurse.send(chat('romeo', 'earlier'));
  await drain(nurse);

  const url = `ws://${server.addresses.http}/xmpp-websocket`;
  const scram = '--import=./test/system/clients/programs/native-scram.ts';
  const args = [scram, 'docs/guides/hello.ts', 'juliet@localhost', url, 'romeo@localhost', url];
  const env = { ...process.env, WAYSTATE_PASSWORD: 'secret' };
  const { stdout } = await promisify(execFile)(process.execPath, args, { env });
  expect(stdout.trim().split('\n')).toEqual([
    'romeo@localhost has got: Hello, romeo@localhost!',
    'juliet@localhost has got: Hello, juliet@localhost!',
  ]);
});
