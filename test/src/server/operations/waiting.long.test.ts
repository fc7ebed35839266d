/** The count of the messages that wait for an account follows what its clients receive. @module */
import { expect, test } from 'vitest';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';
import { jid, setAside } from '../../stores/fixtures.ts';
import { chat, drain, temporaryFolder, until } from '../../embedded/embedded.ts';
import { administered, refusalOf } from './administered.ts';

test.for(['memory', 'SQLite'])('messages are counted until a client with presence has them, in %s', async (store) => {
  const { server, admin, prince, connect } = await administered(store === 'memory' ? {} : { data: temporaryFolder() });
  await server.accounts.create('juliet', 'secret');
  const waiting = () => admin.accounts.waiting({ account: 'juliet' });
  expect(await waiting()).toEqual({ count: 0, setAside: 0, hasMore: false });

  const before = Date.now();
  await drain(prince.send(chat('juliet', 'first')));
  const after = Date.now();
  // These fill several pages.
  const long = `<message to="juliet@localhost" type="chat"><body>${'x'.repeat(100_000)}</body></message>`;
  await drain(prince.send(long.repeat(6) + chat('juliet', 'last')));
  await expect.poll(waiting).toMatchObject({ count: 8, setAside: 0, hasMore: false });
  expect(Date.parse((await waiting()).oldest!)).toSatisfy((at: number) => at >= before && at <= after);

  const juliet = await connect();
  await juliet.logIn('juliet', 'secret');
  await until(juliet, 'id="last"');
  await drain(juliet);
  await expect.poll(waiting).toEqual({ count: 0, setAside: 8, hasMore: false });
  await drain(juliet.send('<presence/>'));
  await expect.poll(waiting).toEqual({ count: 0, setAside: 0, hasMore: false });
  expect(await refusalOf(admin.accounts.waiting({ account: 'nobody' }))).toMatch(/^item-not-found/);
});

test('messages that only the archive has are counted, unless they are set aside and too old', async () => {
  const [store, owner] = [memoryStore(), jid('juliet@localhost')];
  const { server, admin } = await administered({ store, offline: { asideDays: 2 } });
  await server.accounts.create('juliet', 'secret');
  const times = [5, 3, 1, 0].map((days) => Date.now() - days * 86_400_000);
  const entries = times.map((at, index) => ({
    owner,
    peer: owner,
    at,
    xml: '<message/>',
    log: { position: index + 1 },
  }));
  await store.perform({ op: 'archive.append', entries });
  await setAside((request) => store.perform(request), owner, { upTo: 3 });
  expect(await admin.accounts.waiting({ account: 'juliet' })).toMatchObject({ count: 1, setAside: 1, hasMore: false });
});
