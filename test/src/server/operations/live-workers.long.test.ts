/** Sessions, devices, links and health of a server with two workers. @module */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { performAt } from '../../../../src/server/control/control.ts';
import { ownerOf } from '../../../../src/stores/sqlite/owner.ts';
import { Served } from '../../cluster/workers/serving.ts';
import { checked, startOtherServer, type LiveServer } from './live-server.ts';
import { scenarios } from './live-suite.ts';

let served: Served;
let live: LiveServer;

beforeAll(async () => {
  const { other, settings } = await startOtherServer();
  served = new Served({ ...settings, data: 'data' });
  const { c2s, c2sTls } = await served.addresses;
  const control = ownerOf(join(served.folder, 'data'))?.control ?? '';
  live = { c2s, c2sTls, other, processes: 2, perform: checked((name, input) => performAt(control, name, input)) };
});

afterAll(() => Promise.all([served.remove(), live.other.stop()]));

test.each(scenarios)('%s', (_, scenario) => scenario(live));

test('a worker that hangs is named, and its end is among the warnings', async () => {
  const pid = served.pidOf(1);
  process.kill(pid, 'SIGSTOP');
  const lists = await Promise.all(['sessions.list', 'links.list'].map((name) => live.perform(name)));
  expect(lists).toMatchObject(Array<object>(2).fill({ silent: [expect.stringContaining('1')] }));
  const { length } = served.complaints;
  process.kill(pid, 'SIGKILL');
  await expect.poll(() => served.complaints.length).toBeGreaterThan(length);
  await expect.poll(async () => (await live.perform('server.warnings')).items[0]?.['message']).toMatch(/worker/);
});
