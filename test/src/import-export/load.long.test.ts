/** An import overwrites nothing, completes one that was interrupted, and says what the operator has to do. @module */
import { parse } from 'jsonc-parser';
import { expect, test } from 'vitest';
import { loadConfig } from '../../../src/config/config.ts';
import { isDisabledMark, readDisabled, writeDisabled } from '../../../src/core/accounts/disabled.ts';
import { keysIn } from '../../../src/core/store/keys.ts';
import type { Store } from '../../../src/core/store/store.ts';
import { configurationOf } from '../../../src/import-export/settings.ts';
import { scramKeys } from '../../../src/runtime/sasl/credentials.ts';
import { isWrite } from '../../../src/stores/operations.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { credentials } from '../stores/fixtures.ts';
import { chat, exported, imported, juliet, prosody, resultXml, romeo, room } from './fixtures.ts';
import { scramXml, serverData, sha1, sha256, wholeUser } from './fixtures.ts';

/** A store that fails from a certain write on. */
function failingAfter(writes: number, store: Store): Store {
  const perform = (request: Parameters<Store['perform']>[0]) =>
    isWrite[request.op] && (writes -= 1) < 0 ? Promise.reject(new Error('full')) : store.perform(request);
  return { ...store, perform } as Store;
}

async function contentOf(store: Store): Promise<unknown> {
  const page = await store.perform({ op: 'archive.read', owner: room, isLast: false, limit: 9, maxLength: 9_999 });
  const said = page?.messages.map(({ xml }) => xml);
  return [await exported(store, juliet), await store.perform({ op: 'room.read', room }), said];
}

test('a second run writes nothing, and advises the same settings', async () => {
  const first = await imported(prosody);
  const second = await imported(prosody, failingAfter(0, first.store));
  expect(second.counts).toEqual({});
  expect(second.skipped).toEqual(
    expect.arrayContaining(['2 account: the account exists already', '3 room message: the room exists already']),
  );
  expect(second.settings).toEqual(first.settings);
});

test('an existing account stays as it is, and the others are imported', async () => {
  const store = memoryStore();
  await store.perform({ op: 'account.create', account: juliet, credentials: credentials() });
  const before = await exported(store, juliet);
  expect((await imported(prosody, store)).counts).toMatchObject({ account: 1, room: 1 });
  expect(await exported(store, juliet)).toBe(before);
});

test('a dry run writes nothing, and reports what the import does', async () => {
  const [dry, real] = [await imported(prosody, failingAfter(0, memoryStore()), true), await imported(prosody)];
  expect([dry.counts, dry.skipped, dry.settings]).toEqual([real.counts, real.skipped, real.settings]);
});

test('after a failure at any write, only a whole account has keys, and a second run completes the import', async () => {
  const whole = (await imported(prosody)).store;
  let writes = 0;
  for (; ; writes += 1) {
    const store = memoryStore();
    if (await imported(prosody, failingAfter(writes, store)).catch(() => false)) break;
    const keys = keysIn(await store.perform({ op: 'credentials.read', account: juliet }));
    if (Object.keys(keys).length > 0) expect(await exported(store, juliet)).toBe(await exported(whole, juliet));
    await imported(prosody, store);
    expect(await contentOf(store)).toEqual(await contentOf(whole));
  }
  expect(writes).toBeGreaterThan(10);
});

test('messages keep their times across archives, and their order where the clock went back', async () => {
  const user = (name: string, ...seconds: readonly string[]): string =>
    `<user name="${name}"><archive xmlns="urn:xmpp:pie:0#mam">
     ${seconds.map((each) => resultXml(each, `2026-11-20T10:00:${each}Z`)).join('')}</archive></user>`;
  const { store } = await imported({ a: serverData(user('juliet', '04', '50', '10') + user('romeo', '01', '03')) });
  const times = async (owner: typeof juliet) => (await exported(store, owner)).match(/(?<=10:00:)\d\d/g);
  expect([await times(juliet), await times(romeo)]).toEqual([
    ['04', '50', '10'],
    ['01', '03'],
  ]);
});

test('without a common hash, the accounts that lack the most common one are listed', async () => {
  const users = { juliet: sha1, nurse: sha1, romeo: sha256 };
  const xml = Object.entries(users).map(([name, keys]) => `<user name="${name}">${scramXml(keys)}</user>`);
  const { coverage } = await imported({ a: serverData(`${xml.join('')}<user name="locked"/>`) });
  expect(coverage).toEqual({ family: 'SCRAM-SHA-1', lacking: [romeo] });
  const first = await imported({ a: serverData(xml.slice(0, 2).join('')) });
  expect(first.coverage.lacking).toEqual([]);
  expect((await imported({ a: serverData(xml[2] ?? '') }, first.store)).coverage.lacking).toEqual([romeo]);
});

test('the advised settings are a configuration that keeps history, rooms and what exceeds a limit', async () => {
  const keys = await scramKeys('SCRAM-SHA-512', 'balcony', Buffer.from('a salt'), 4_096);
  const { settings, counts } = await imported({
    a: serverData(`<user name="juliet">${scramXml(keys)}<offline-messages>${chat('a').repeat(1_001)}</offline-messages>
      <archive xmlns="urn:xmpp:pie:0#mam">${resultXml('a', '2019-01-02T00:00:00Z')}</archive>
      <query xmlns="jabber:iq:private"><storage xmlns="storage:bookmarks"><conference jid="${room}"/>
      <conference jid="a@far.test"/><conference jid="b@far.test"/></storage></query></user>`),
  });
  expect(counts['offline message']).toBe(1_001);
  expect(configurationOf(settings)).toMatch(/2019-01-02.* at its first start/);
  expect(loadConfig({ options: parse(configurationOf(settings)), flags: new Map() })).toMatchObject({
    archive: { days: 36_500 },
    files: { days: 30 },
    rooms: { domain: 'chat.localhost' },
    offline: { limit: 2_002 },
    auth: { mechanisms: expect.arrayContaining(['SCRAM-SHA-512', 'PLAIN']) },
  });
});

test('a round trip through an export loses nothing', async () => {
  const { store, counts } = await imported({ a: serverData(wholeUser) });
  await store.perform(writeDisabled(juliet, true));
  const xml = await exported(store, juliet);
  const again = await imported({ a: xml });
  expect([again.counts, again.skipped]).toEqual([counts, []]);
  expect(await exported(again.store, juliet)).toBe(xml);
  expect(isDisabledMark(await again.store.perform(readDisabled(juliet)))).toBe(true);
  for (const request of [
    { op: 'credentials.read', account: juliet },
    { op: 'roster.read', account: juliet },
    { op: 'privacy.read', account: juliet },
    { op: 'offline.read', account: juliet, maxBytes: 9_999 },
    { op: 'node.list', owner: juliet },
    { op: 'item.read', owner: juliet, node: 'posts', isLast: false, limit: 9, maxLength: 9_999 },
    { op: 'archive.read', owner: juliet, isLast: false, limit: 9, maxLength: 9_999 },
  ])
    expect(await again.store.perform(request as never)).toEqual(await store.perform(request as never));
});
