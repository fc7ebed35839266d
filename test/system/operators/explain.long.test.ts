/** The operation `messages.explain`, asked over the console's HTTP API. Not here: the reasons themselves
 *  (test/src/inspector/views/why.long.test.ts). @module */
import { expect, onTestFinished, test, vi } from 'vitest';
import { createCore } from '../../../src/core/server.ts';
import { Feed } from '../../../src/inspector/http/feed.ts';
import { Recorder } from '../../../src/inspector/record/recorder.ts';
import { finderOf } from '../../../src/inspector/views/find.ts';
import { queryOf } from '../../../src/inspector/views/view.ts';
import type { messageOperations } from '../../../src/server/operations/messages.ts';
import type { RunningServer } from '../../../src/server/running-server.ts';
import { embedded } from '../../src/embedded/embedded.ts';
import { cookieOf, lookedAt, person } from '../../src/inspector/looking.ts';
import type { Peer } from '../../src/runtime/peer.ts';
import { worldConfig } from '../../support/world/in-process.ts';
import { juliet, pair, romeo } from './pair.ts';

type Explained = Awaited<ReturnType<typeof messageOperations.explain.run>>;

/** The inspector is off, but would show what people write. */
const settings = { inspector: { enabled: false, bodies: true }, console: { port: 0 } };
const secret = 'Parting is such sweet sorrow';

async function apiOf({ console: link = '' }: RunningServer) {
  const headers = { cookie: await cookieOf(link), 'content-type': 'application/json' };
  return async (path: string, input: object = {}): Promise<Explained> => {
    const body = JSON.stringify(input);
    const response = await fetch(new URL(`/api/v1/${path}`, link), { method: 'POST', headers, body });
    const text = await response.text();
    expect(response.status, text).toBe(200);
    expect(text).not.toContain(secret);
    return JSON.parse(text) as Explained;
  };
}

async function alone(): Promise<readonly RunningServer[]> {
  const { server } = await lookedAt(settings);
  onTestFinished(() => server.stop());
  return [server, server];
}

const nodes = async (): Promise<readonly RunningServer[]> =>
  Object.values(await pair(settings)).map(({ server }) => server);

const write = (from: Peer, to: string, id: string): unknown =>
  from.send(`<message to='${to}@localhost' type='chat' id='${id}'><body>${secret}</body></message>`);

const linesOf = ({ items }: Explained): readonly string[] =>
  items.map(({ id, fate, summary }) => `${id} ${fate}: ${summary}`);

test.each([
  ['one process', alone],
  ['two nodes', nodes],
])('%s: failures from before the first call are explained, and deliveries after it', async (_, start) => {
  const [first, second] = (await start()) as [RunningServer, RunningServer];
  expect(first.inspector).toBeUndefined();
  const ask = await apiOf(first);
  const [she, he] = [await person(second, juliet, 'balcony'), await person(first, romeo, 'orchard')];
  write(he, 'rosaline', 'lost');
  await he.hears('id="lost"');

  const failures = await ask('messages/explain');
  expect(failures).toMatchObject({ total: 1, hasMore: false, silent: [] });
  expect(failures.items[0]).toMatchObject({ from: `${romeo}@localhost/orchard`, condition: 'service-unavailable' });
  expect(failures.items[0]?.why.map(({ text }) => text).join(' ')).toContain('no account rosaline@localhost');

  write(he, juliet, 'arrived');
  await she.hears(secret);
  expect(linesOf(await ask('messages/explain', { to: ` ${juliet.toUpperCase()} ` }))).toEqual(['arrived delivered: ']);
  expect(linesOf(await ask('messages/explain', { from: juliet }))).toEqual([]);
  expect(linesOf(await ask('messages/explain'))).toEqual(linesOf(failures));
});

test.each([
  ['one process', alone],
  ['two nodes', nodes],
])('%s: a stored message names a disabled account in the first answer after the change', async (_, start) => {
  const [first, second] = (await start()) as [RunningServer, RunningServer];
  const ask = await apiOf(first);
  await ask('accounts/add', { account: romeo });
  write(await person(second, juliet, 'balcony'), romeo, 'kept');
  await expect.poll(async () => (await ask('messages/explain')).items[0]).toMatchObject({ fate: 'stored' });
  await ask('accounts/disable', { account: romeo });
  const explained = await ask('messages/explain');
  expect(linesOf(explained)).toEqual(['kept stored: account is disabled']);
  expect(explained.items[0]?.why.filter(({ text }) => text.includes('is disabled'))).toHaveLength(1);
  await ask('accounts/enable', { account: romeo });
  expect(JSON.stringify(await ask('messages/explain'))).not.toContain('is disabled');
});

test('the pages have the newest 200 messages once each, and say that there are more', async () => {
  const [server] = (await alone()) as [RunningServer];
  const ask = await apiOf(server);
  const he = await person(server, romeo, 'orchard');
  for (let n = 1; n <= 205; n += 1) write(he, 'rosaline', String(n));
  await he.hears('id="205"');
  const one = await ask('messages/explain', { limit: 150 });
  const two = await ask('messages/explain', { limit: 150, after: one.next });
  expect([one.total, one.hasMore, two.next]).toEqual([200, true, undefined]);
  const ids = [...one.items, ...two.items].map(({ id }) => Number(id));
  expect(ids).toEqual(Array.from({ length: 200 }, (_, index) => 205 - index));
});

test('a server that records nothing says what to turn on', async () => {
  const { server } = await embedded({ inspector: { enabled: false } });
  await expect(server.admin.messages.explain({})).rejects.toThrow('only with the console or the inspector on');
});

test('the recorder looks until both the inspector and the console have stopped asking', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const recorder = new Recorder(createCore(worldConfig, []), { keepBodies: false });
  const [feed, find] = [new Feed({ recorder, clock: Date.now, lingerMs: 1 }), finderOf(recorder)];
  const query = queryOf(new URLSearchParams());
  const closePage = feed.look();
  await find(query);
  vi.advanceTimersByTime(60_000);
  expect(recorder.isLooking).toBe(true);
  await find(query);
  closePage();
  vi.advanceTimersByTime(9_000);
  expect(recorder.isLooking).toBe(true);
  vi.advanceTimersByTime(1_000);
  expect(recorder.isLooking).toBe(false);
});
