/** `offline.days` on real stores, judged by what clients read. @module */
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { EmbeddedServerOptions } from '../../../src/index.ts';
import { eventually, withNodes } from '../cluster/network/suite.ts';
import { nameAt } from '../cluster/workers/serving.ts';
import { KeptLog } from '../runtime/running.ts';
import { embedded, temporaryFolder } from './embedded.ts';

async function expires(place: EmbeddedServerOptions, cluster: EmbeddedServerOptions = {}): Promise<void> {
  const members = [nameAt(0, 'a'), nameAt(1, 'b')];
  onTestFinished(() => void vi.useRealTimers());
  // A server believes only as many days as its process has aged.
  let seconds = 0;
  const uptime = vi.spyOn(process, 'uptime').mockImplementation(() => (seconds += 7 * 86_400));
  onTestFinished(() => uptime.mockRestore());
  for (const [age, days] of [
    ['old', 8],
    ['new', 6],
  ] as const) {
    vi.useFakeTimers({ toFake: ['Date'], now: Date.now() - days * 86_400_000, shouldAdvanceTime: true });
    const { server } = await embedded(place);
    for (const name of members) await server.accounts.create(name, 'secret');
    const { room } = await server.admin.conversations.create({ id: 'hall', members, subscribe: true });
    for (const to of members) await server.sendMessage({ to, body: `${age} chat` });
    await server.rooms.post(room, { body: `${age} event` });
    await server.stop();
    vi.useRealTimers();
  }

  const log = new KeptLog();
  const { server, connect } = await embedded({ ...place, ...cluster, offline: { days: 7 }, metrics: true, log });
  await eventually(() => server.metrics()).toMatch(/^waystate_offline_expired_total\S* 4$/m);
  for (const name of members) {
    const facts = { account: `${name}@localhost`, count: 2, reason: 'offline-expired' };
    expect(log.lines.map((line) => line.facts)).toContainEqual(facts);
    const client = await connect();
    await client.logIn(name, 'secret');
    client.send('<presence/>');
    let read = '';
    while (!read.includes('new event')) read += await client.element();
    expect(read.match(/(old|new) (chat|event)/g)).toEqual(['new chat', 'new event']);
    expect((await server.archive.ofAccount(name)).messages[0]?.body).toBe('old chat');
  }
  expect(log.lines.filter(({ level }) => level === 'error')).toEqual([]);
}

test('old messages and events leave SQLite', () => expires({ data: temporaryFolder() }));

withNodes('offline.days', ({ database, nats }) => {
  test('each home deletes its own in PostgreSQL, though no client is connected', { timeout: 120_000 }, () => {
    const data = temporaryFolder();
    const nodes = { nats: nats.url, name: 'a', secretFile: join(data, 'secret'), shards: 2, leaseMs: 120_000 };
    return expires({ data, store: database.url() }, { nodes });
  });
});
