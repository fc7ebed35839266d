/** The command line and an administrator's client do the same things to the same accounts, over a real socket.
 *  XEP-0133. @module */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { RunningServer } from '../../../../src/server/running-server.ts';
import { startServer } from '../../../../src/server/start.ts';
import { run } from '../../core/modules/features/commanding.ts';
import { Connection } from '../../../support/world/connection.ts';
import { clientAt, quiet, settingsOf } from '../../../support/world/sockets.ts';
import type { Client } from '../../../support/world/world.ts';
import { waystate } from '../command-line.ts';

const password = 'the prince of Verona';

let data: string;
let server: RunningServer;
let connections: Connection[];

beforeEach(async () => {
  data = await mkdtemp(join(tmpdir(), 'waystate-administration-'));
  server = await startServer(
    settingsOf(['c2sTls'], {
      data,
      admins: ['Prince@localhost'],
      openRegistration: true,
      inspector: { enabled: false },
    }),
    { log: quiet },
  );
  connections = [];
});
afterEach(async () => {
  for (const connection of connections) connection.drop();
  await server.stop();
  await rm(data, { recursive: true });
});

const account = async (...args: readonly string[]): Promise<string> => {
  const { stdout, stderr } = await waystate(['account', ...args, '--data', data], {
    env: { WAYSTATE_PASSWORD: password },
  });
  return (stdout + stderr).trim();
};

async function logIn(name: string): Promise<Client> {
  const connection = await Connection.open(server.addresses.c2sTls, 'tls');
  connections.push(connection);
  return clientAt(connection, await connection.logIn(name, password));
}

test('who is made on the command line administers, and the command line sees what he does', async () => {
  expect((await account('add', 'prince@localhost')).split('\n')).toEqual([
    'Created the account prince@localhost.',
    'waystate: Note: prince@localhost inherits its entry in the key admins.',
  ]);
  const prince = await logIn('prince');
  expect(await run(prince, 'add-user', { accountjid: 'juliet@localhost', password })).toMatchObject({
    status: 'completed',
  });
  expect(await account('list')).toBe('juliet@localhost\nprince@localhost');
  const juliet = await logIn('juliet');
  expect(await run(juliet, 'delete-user', { accountjids: 'prince@localhost' })).toMatchObject({ status: 'forbidden' });
  expect(await run(prince, 'delete-user', { accountjids: 'juliet@localhost' })).toMatchObject({ status: 'completed' });
  expect(String(await juliet.next())).toContain('<not-authorized');
  expect(await account('list')).toBe('prince@localhost');
});

test('a password that nobody could log in with is refused, not a fault of the server (RFC 7613 §4.2)', async () => {
  await account('add', 'prince@localhost');
  const prince = await logIn('prince');
  expect(await run(prince, 'add-user', { accountjid: 'juliet@localhost', password: 'tab\tbed' })).toMatchObject({
    status: 'not-acceptable',
  });
});
