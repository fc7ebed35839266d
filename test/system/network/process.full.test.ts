/** The server's process is stopped, or ends and is started anew, while two clients write to each other. Spec:
 *  XEP-0198 §5. Not here: one that is killed (test/src/runtime/kill.long.test.ts). @module */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { spawnServer, type ServerProcess } from '../../src/cli/server-process.ts';
import { connectTcp } from '../hostile/raw-client.ts';
import { Connection } from '../../support/world/connection.ts';
import { Line } from './line.ts';
import { ReturningClient } from './returning-client.ts';

const [count, stops, restarts] = [1_000, 50, 5];
const said = Array.from({ length: count }, (_, n) => String(n));

let directory: string;
let server: ServerProcess;
let port = 0;

async function start(): Promise<void> {
  const options = [
    '--data',
    directory,
    '--host',
    '127.0.0.1',
    '--c2s-port',
    '0',
    '--c2s-tls-port',
    'off',
    '--http-port',
    'off',
    '--https-port',
    'off',
  ];
  server = spawnServer([...options, '--open-registration', '--insecure-plain']);
  const { c2s } = await server.addresses;
  port = Number(c2s?.split(':').at(-1));
}

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'waystate-process-'));
  await start();
  for (const name of ['juliet', 'romeo'])
    await (await Connection.open(`127.0.0.1:${port}`, 'plain')).register(name, 'secret');
});
afterAll(async () => {
  await server.stop();
  await rm(directory, { recursive: true });
});

/** Two clients write to each other, and something happens between two of their messages.
 *  @param times how often
 *  @returns how often they had to begin */
async function converse(times: number, happens: (lines: readonly Line[]) => Promise<void>): Promise<readonly number[]> {
  const lines = [await Line.open(() => port), await Line.open(() => port)];
  const clients = lines.map(
    (line, n) => new ReturningClient(['juliet', 'romeo'][n] ?? '', () => connectTcp(line.port)),
  );
  const [juliet, romeo] = clients as [ReturningClient, ReturningClient];
  await Promise.all(clients.map((client) => client.isHere()));
  for (const [n, body] of said.entries()) {
    juliet.say('romeo@localhost', body);
    romeo.say('juliet@localhost', body);
    await setImmediate();
    if ((n + 1) % (count / times) !== count / times / 2) continue;
    // Both are back from the last time.
    await Promise.all(clients.map((client) => client.isHere()));
    await happens(lines);
  }
  await Promise.all(clients.map((client) => client.hears(count)));
  expect(clients.map(({ heard }) => heard)).toEqual([said, said]);
  await Promise.all(clients.map((client) => client.leave()));
  await Promise.all(lines.map((line) => line.close()));
  return clients.map(({ comings }) => comings.bound);
}

it('process: one that is stopped and goes on loses nothing, also if the clients give it up meanwhile (XEP-0198 §5)', async () => {
  const bound = await converse(stops, async (lines) => {
    process.kill(server.pid, 'SIGSTOP');
    for (const [seed, line] of lines.entries()) line.wear({ seed, times: 1, after: [0, 1_000] });
    for (let turn = 0; turn < 100; turn += 1) await setImmediate();
    process.kill(server.pid, 'SIGCONT');
  });
  expect(bound).toEqual([1, 1]);
});

it(
  'process: after a restart the clients learn what was handled, and nothing is lost or comes twice (XEP-0198 §5)',
  { timeout: 120_000 },
  async () => {
    const bound = await converse(restarts, async () => {
      await server.stop();
      await start();
    });
    expect(bound).toEqual([1 + restarts, 1 + restarts]);
  },
);
