/** `createAccounts` on a store that is slow, full, or shared with another process. @module */
import { DatabaseSync } from 'node:sqlite';
import { expect, test } from 'vitest';
import { memoryAccountsStore, sqliteAccountsStore } from '../../../machines/index.ts';
import { expectOverlap, expectTakeover } from './deployments.ts';
import { startProcess, storedIn } from './process.ts';
import type { Store } from './process.ts';

function sqlite() {
  const database = new DatabaseSync(':memory:');
  return { database, open: (): Store => sqliteAccountsStore(database) };
}

/** A store whose appends wait until `release`, as behind a lock. */
function locked(inner: Store) {
  const { promise, resolve: release } = Promise.withResolvers<void>();
  const store: Store = { ...inner, append: (...all) => promise.then(() => inner.append(...all)) };
  return { store, release };
}

test.for([
  ['memory', () => memoryAccountsStore<string>({ limit: 2 })],
  ['SQLite', () => sqlite().open()],
] as const)('appends that wait for two minutes store each message once in %s, and return none', async ([, open]) => {
  const { store, release } = locked(open());
  const { write, wait, safe, returned } = await startProcess(store);
  write('1', '2');
  await wait(120);
  expect(safe).toEqual([]);
  release();
  await wait(10);
  expect([await storedIn(store), safe, returned]).toEqual([['1', '2'], ['1', '2'], []]);
});

test('a store that ignores ids is not asked again once its late answer has come', async () => {
  const inner = memoryAccountsStore<string>();
  const { store, release } = locked({ ...inner, append: (user, messages) => inner.append(user, messages) });
  const { write, wait, safe, errors } = await startProcess(store);
  write('1');
  await wait(10);
  release();
  await wait(5);
  expect([await storedIn(store), safe, errors.length]).toEqual([['1'], ['1'], 1]);
});

test.for([
  ['refuses', () => [false]],
  ['rejects', () => Promise.reject(new Error('too long'))],
] as const)('a message that the store %s is returned only when its first call has failed', async ([, later]) => {
  const first = Promise.withResolvers<never>();
  const answers = [first.promise];
  const store: Store = { ...memoryAccountsStore(), append: () => answers.pop() ?? later() };
  const { write, wait, returned } = await startProcess(store);
  write('1');
  await wait(120);
  expect(returned).toEqual([]);
  first.reject(new Error('cancelled'));
  await wait(60);
  expect(returned).toEqual(['1']);
});

test('removeUser fails while a write may still succeed, and later leaves nothing', async () => {
  const { store, release } = locked(memoryAccountsStore());
  const { accounts, write, wait, returned } = await startProcess(store);
  write('1');
  await Promise.all([expect(accounts.removeUser('juliet')).rejects.toThrow('may still'), wait(30)]);
  release();
  await wait(10);
  await accounts.removeUser('juliet');
  expect([await storedIn(store), returned]).toEqual([[], []]);
});

test.for(['save', 'load', 'delete'] as const)(
  'a `%s` of removeUser that is carried out late takes nothing from the next user of the name',
  async (method) => {
    const inner = memoryAccountsStore<string>({ limit: 2_000 });
    const { promise, resolve: release } = Promise.withResolvers<void>();
    let isStuck = false;
    const call = (...all: never[]) => (inner[method] as (...all: never[]) => unknown)(...all);
    const stuck = (...all: never[]) => (isStuck ? ((isStuck = false), promise.then(() => call(...all))) : call(...all));
    inner.append(
      'juliet',
      Array.from({ length: 1_500 }, () => ({ message: 'old' })),
    );
    const { accounts, write, wait, safe } = await startProcess({ ...inner, [method]: stuck });
    accounts.keepCount('juliet', 'phone', 0);
    isStuck = true;
    await Promise.all([expect(accounts.removeUser('juliet')).rejects.toThrow(`\`${method}\` has not`), wait(11)]);
    await accounts.removeUser('juliet');
    write('new');
    release();
    await wait(1);
    expect([safe, await storedIn(inner)]).toEqual([['new'], ['new']]);
  },
);

test('removeUser also fails while a write may succeed whose message a client has received', async () => {
  const { store, release } = locked(memoryAccountsStore());
  const { accounts, write, wait, logIn, acknowledge, written } = await startProcess(store);
  write('1');
  logIn('phone');
  await wait(15);
  acknowledge('phone');
  await expect(accounts.removeUser('juliet')).rejects.toThrow('may still');
  release();
  await wait(1);
  await accounts.removeUser('juliet');
  expect([written, await storedIn(store)]).toEqual([['1'], []]);
});

test('a write that never ends stops no removal once the store has taken its message', async () => {
  const [inner, answers] = [memoryAccountsStore<string>(), [new Promise<never>(() => {})]];
  const store: Store = { ...inner, append: (...all) => answers.pop() ?? inner.append(...all) };
  const { accounts, write, wait, safe } = await startProcess(store);
  write('1');
  await wait(15);
  await accounts.removeUser('juliet');
  expect([safe, await storedIn(store)]).toEqual([['1'], []]);
});

/** A store that carries out one `save` only at `release`, as a pool does whose connection is stuck.
 *  @param isLate chooses that call by one of its records */
function withLateSave(isLate: (record: { key: string; text: string | undefined }) => boolean, isInDoubt = false) {
  const inner = memoryAccountsStore<string>();
  const { promise, resolve: release } = Promise.withResolvers<void>();
  let isStuck = false;
  const save: Store['save'] = (user, records) => {
    if (isStuck || !records.some(isLate)) return inner.save(user, records);
    isStuck = true;
    return promise.then(() => inner.save(user, records)).then(() => isInDoubt && Promise.reject(new Error('reset')));
  };
  return { inner, store: { ...inner, save }, release };
}

test.for([
  ['succeeds', false],
  ['reports a failure', true],
] as const)('a received message is not restored if its save %s after the timeout', async ([, isInDoubt]) => {
  const { inner, store, release } = withLateSave(({ key }) => key.startsWith('message'), isInDoubt);
  const { write, wait, logIn, logOut, acknowledge, written } = await startProcess(store);
  logIn('phone');
  write('1');
  await wait(20);
  acknowledge('phone');
  logOut('phone');
  await wait(60);
  release();
  await wait(1);
  expect([written, [...(await inner.restore())]]).toEqual([['1'], []]);
});

test('a save that ends after removeUser leaves nothing', async () => {
  const { inner, store, release } = withLateSave(({ key }) => key.startsWith('message'));
  const { accounts, write, wait, logIn } = await startProcess(store);
  logIn('phone');
  write('1');
  await Promise.all([accounts.removeUser('juliet'), wait(30)]);
  release();
  await wait(1);
  expect([await storedIn(inner), [...(await inner.restore())]]).toEqual([[], []]);
});

test('a deletion that ends after its timeout does not cost an available session its goodbye', async () => {
  const { inner, store, release } = withLateSave(({ text }) => text === undefined);
  const { accounts, wait, logIn } = await startProcess(store);
  logIn('phone');
  accounts.send('juliet', { type: 'presence.unavailable', session: 'phone' });
  await wait(20);
  accounts.send('juliet', { type: 'presence.available', session: 'phone' });
  release();
  await wait(1);
  expect((await startProcess(inner)).types).toContain('broadcastUnavailable');
});

test('closed accounts make no call when a save ends after its timeout', async () => {
  const { inner, store, release } = withLateSave(({ key }) => key.startsWith('message'));
  const { accounts, write, wait, logIn, acknowledge } = await startProcess(store);
  logIn('phone');
  write('1');
  await wait(20);
  acknowledge('phone');
  await accounts.stop();
  release();
  await wait(1);
  expect([...(await inner.restore())]).toMatchObject([{ key: expect.stringMatching(/^message/) }]);
});

test('messages wait while SQLite is full, and are stored in order when it has room', async () => {
  const { database, open } = sqlite();
  const { write, wait, logIn, logOut, safe, returned, errors } = await startProcess(open());
  const [early, late] = ['a'.repeat(20_000), 'b'.repeat(20_000)];
  logIn('phone');
  write(early);
  await wait(5);
  database.exec('PRAGMA max_page_count = 1');
  logOut('phone');
  write(late);
  await wait(120);
  expect([safe.length, returned.length, errors[0]]).toEqual([1, 0, expect.objectContaining({ errcode: 13 })]);
  database.exec('PRAGMA max_page_count = 1000');
  await wait(10);
  expect(await storedIn(open())).toEqual([early, late]);
});

test('a message that a constraint of SQLite rejects is returned', async () => {
  const { database, open } = sqlite();
  const { write, wait, returned } = await startProcess(open());
  database.exec(`CREATE TRIGGER no_spam BEFORE INSERT ON waystate_stored WHEN new.message = '"spam"'
    BEGIN SELECT raise(ABORT, 'spam'); END`);
  write('spam', '1');
  await wait(30);
  expect([await storedIn(open()), returned]).toEqual([['1'], ['spam']]);
});

test('two processes on SQLite lose nothing', () => expectOverlap(sqlite().open));

test('two processes lose nothing on a store that knows no owner', async () => {
  const store = memoryAccountsStore<string>();
  await expectOverlap(() => store);
});

test('a process with onReplaced takes SQLite over', () => expectTakeover(sqlite().open));

test('an onReplaced that is no function is refused', () =>
  expect(startProcess(memoryAccountsStore(), { onReplaced: true as never })).rejects.toThrow('`onReplaced`'));

test('messages keep their order through several crashes, while none can be stored', async () => {
  const store = memoryAccountsStore<string>();
  for (const message of '123456') {
    const { logIn, write } = await startProcess({ ...store, append: () => expect.fail('away') });
    logIn(`phone ${message}`);
    write(message);
  }
  await startProcess(store);
  expect((await storedIn(store)).join('')).toBe('123456');
});
