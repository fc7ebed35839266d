/** The count of the messages that wait for an account follows what its clients receive. @module */
import { expect, test } from 'vitest';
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
