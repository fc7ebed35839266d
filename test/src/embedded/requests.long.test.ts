/** Requests between users who share no presence, and the default that depends on the store (decision 0040). Not here:
 *  PostgreSQL, workers, nodes and the commands (test/src/server/data/origin.long.test.ts). @module */
import { expect, test } from 'vitest';
import { checkStore } from '../../../src/server/check/store.ts';
import { loadConfig } from '../../../src/config/config.ts';
import type { Store } from '../../../src/core/store/store.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { embedded, temporaryFolder, until } from './embedded.ts';
import { deliversRequests, earlierDirectory, reaches } from './requests.ts';

const warnings = async (options: Record<string, unknown>) =>
  (await checkStore(loadConfig({ options }))).filter((each) => JSON.stringify(each).includes('strangersMayAsk'));

test('a new store delivers them, also after a restart', async () => {
  const data = temporaryFolder();
  for (const start of ['first', 'second']) {
    expect(await warnings({ data }), start).toEqual([]);
    expect(await deliversRequests({ data }), start).toBe(true);
  }
  expect(await deliversRequests({ data, strangersMayAsk: false })).toBe(false);
});

test('the store of an earlier release refuses them while the key is not set, and the check says so', async () => {
  const data = earlierDirectory();
  for (const start of ['first', 'later']) {
    expect(await warnings({ data }), start).toMatchObject([{ level: 'warning' }]);
    expect(await deliversRequests({ data }), start).toBe(false);
    expect(await deliversRequests({ data, strangersMayAsk: true }), start).toBe(true);
  }
  for (const strangersMayAsk of [true, false]) expect(await warnings({ data, strangersMayAsk })).toEqual([]);
});

test("a program's own store refuses them", async () => {
  const inner: Store = memoryStore();
  const store: Store = { perform: (request) => inner.perform(request), close: () => inner.close() };
  const without = { archive: { accounts: false, rooms: false }, pubsub: { enabled: false } };
  expect(await deliversRequests({ data: temporaryFolder(), store, ...without })).toBe(false);
});

test('a reload keeps the default of the store, and a block still applies', async () => {
  const { server, online } = await embedded();
  const [romeo, juliet] = [await online('romeo'), await online('juliet')];
  await server.reload({ admins: ['nurse@localhost'] });
  expect(await reaches(romeo, juliet)).toBe(true);
  await juliet.ask('<iq id="b" type="set"><block xmlns="urn:xmpp:blocking"><item jid="romeo@localhost"/></block></iq>');
  expect(await reaches(romeo, juliet)).toBe(false);
});

test('a call that begins with a request counts against the limit on strangers, unless it was accepted', async () => {
  const { online } = await embedded({ accounts: { strangerMessagesPerHour: 1 } });
  const [romeo, juliet] = [await online('romeo'), await online('juliet')];
  const call = '<jingle xmlns="urn:xmpp:jingle:1" action="session-initiate" sid="s"/>';
  expect(await reaches(romeo, juliet, call)).toBe(true);
  expect(await reaches(romeo, juliet, call)).toBe(false);
  expect(await reaches(romeo, juliet)).toBe(true);
  juliet.send('<message to="romeo@localhost/here"><proceed xmlns="urn:xmpp:jingle-message:0" id="s"/></message>');
  await until(romeo, '<proceed');
  expect(await reaches(romeo, juliet, call)).toBe(true);
});
