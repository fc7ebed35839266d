/** `createAccounts` on a store that is slow, full, or shared with another process. @module */
import { DatabaseSync } from 'node:sqlite';
import { expect, test } from 'vitest';
import { memoryAccountsStore, sqliteAccountsStore } from '../../../machines/index.ts';
import { expectOverlap, expectTakeover } from './deployments.ts';
import { firstChange, startProcess, storedIn } from './process.ts';
import type { Store } from './process.ts';

function sqlite() {
  const database = new DatabaseSync(':memory:');
  return { database, open: (): Store => sqliteAccountsStore(database) };
}

/** A store whose saves of ledgers wait until `release`, as behind a lock. */
function locked(inner: Store) {
  const { promise, resolve: release } = Promise.withResolvers<void>();
  const store: Store = { ...inner, saveLedger: (...all) => promise.then(() => inner.saveLedger(...all)) };
  return { store, release };
}

test.for([
  ['memory', () => memoryAccountsStore<string>({ limit: 2 })],
  ['SQLite', () => sqlite().open()],
] as const)('saves that wait for two minutes store each message once in %s, and return none', async ([, open]) => {
  const { store, release } = locked(open());
  const { write, wait, safe, returned } = await startProcess(store);
  write('1', '2');
  await wait(120);
  expect(safe).toEqual([]);
  release();
  await wait(10);
  expect([await storedIn(store), safe, returned]).toEqual([['1', '2'], ['1', '2'], []]);
});

test('a save whose answer is lost is not written again, and its message is deleted once it is received', async () => {
  const inner = memoryAccountsStore<string>();
  let losses = 1;
  const saveLedger: Store['saveLedger'] = (...all) => {
    const answer = inner.saveLedger(...all);
    return (losses -= 1) < 0 ? answer : Promise.reject(Object.assign(new Error('reset'), { isTemporary: true }));
  };
  const { write, wait, logIn, acknowledge, safe } = await startProcess({ ...inner, saveLedger });
  write('1', '2');
  await wait(1);
  expect([await storedIn(inner), safe]).toEqual([
    ['1', '2'],
    ['1', '2'],
  ]);
  logIn('phone');
  losses = 1;
  write('3');
  acknowledge('phone');
  await wait(2);
  expect(await storedIn(inner)).toEqual([]);
});

test('a returned message is not stored by a save that is carried out late', async () => {
  const [inner, { promise, resolve: release }] = [memoryAccountsStore<string>(), Promise.withResolvers<void>()];
  let calls = 0;
  const saveLedger: Store['saveLedger'] = (user, change) => {
    if ((calls += 1) === 1) return promise.then(() => inner.saveLedger(user, change));
    return change.texts.length > 0 ? Promise.reject(new Error('too long')) : inner.saveLedger(user, change);
  };
  const { write, wait, returned } = await startProcess({ ...inner, saveLedger });
  write('1');
  await wait(60);
  release();
  await wait(1);
  expect([returned, await storedIn(inner)]).toEqual([['1'], []]);
});

test.for(['has', 'has no'])('a save that is under way at removeUser leaves nothing, if she %s ledger', async (has) => {
  const [inner, { promise, resolve: release }] = [memoryAccountsStore<string>(), Promise.withResolvers<void>()];
  if (has === 'has') void inner.saveLedger('juliet', firstChange('old'));
  const saveLedger: Store['saveLedger'] = (user, change) =>
    change.texts.length > 0 ? promise.then(() => inner.saveLedger(user, change)) : inner.saveLedger(user, change);
  const { accounts, write, wait, returned } = await startProcess({ ...inner, saveLedger });
  write('1');
  await Promise.all([accounts.removeUser('juliet'), wait(30)]);
  release();
  await wait(10);
  expect([await storedIn(inner), returned]).toEqual([[], ['1']]);
  write('new');
  await wait(1);
  expect(await storedIn(inner)).toEqual(['new']);
});

test.for(['save', 'loadLedger', 'saveLedger'] as const)(
  'a `%s` of removeUser that is carried out late takes nothing from the next user of the name',
  async (method) => {
    const inner = memoryAccountsStore<string>({ limit: 2_000 });
    const { promise, resolve: release } = Promise.withResolvers<void>();
    let isStuck = false;
    const call = (...all: never[]) => (inner[method] as (...all: never[]) => unknown)(...all);
    const stuck = (...all: never[]) => (isStuck ? ((isStuck = false), promise.then(() => call(...all))) : call(...all));
    void inner.saveLedger('juliet', firstChange(...Array<string>(1_500).fill('old')));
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

test('a write that never ends stops no removal once the store has taken its message', async () => {
  const [inner, answers] = [memoryAccountsStore<string>(), [new Promise<never>(() => {})]];
  const store: Store = { ...inner, saveLedger: (...all) => answers.pop() ?? inner.saveLedger(...all) };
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
] as const)('an ended session is not restored if its save %s after the timeout', async ([, isInDoubt]) => {
  const { inner, store, release } = withLateSave(({ key }) => key.startsWith('session'), isInDoubt);
  const { wait, logIn, logOut } = await startProcess(store);
  logIn('phone');
  await wait(20);
  logOut('phone');
  await wait(60);
  release();
  await wait(1);
  expect([...(await inner.restore())]).toEqual([]);
});

test('a received message is not stored by a save that is carried out after its timeout', async () => {
  const [inner, { promise, resolve: release }] = [memoryAccountsStore<string>(), Promise.withResolvers<void>()];
  const saveLedger: Store['saveLedger'] = (user, change) =>
    change.texts.length > 0 ? promise.then(() => inner.saveLedger(user, change)) : inner.saveLedger(user, change);
  const { write, wait, logIn, logOut, acknowledge, written } = await startProcess({ ...inner, saveLedger });
  logIn('phone');
  write('1');
  await wait(20);
  acknowledge('phone');
  logOut('phone');
  await wait(60);
  release();
  await wait(1);
  expect([written, await storedIn(inner)]).toEqual([['1'], []]);
});

test('a save that ends after removeUser leaves nothing', async () => {
  const { inner, store, release } = withLateSave(({ key }) => key.startsWith('session'));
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
  const { inner, store, release } = withLateSave(({ key }) => key.startsWith('session'));
  const { accounts, write, wait, logIn, acknowledge } = await startProcess(store);
  logIn('phone');
  write('1');
  await wait(20);
  acknowledge('phone');
  await accounts.stop();
  release();
  await wait(1);
  expect([...(await inner.restore())]).toMatchObject([{ key: expect.stringMatching(/^session/) }]);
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
  database.exec(`CREATE TRIGGER no_spam BEFORE INSERT ON waystate_stored_texts WHEN new.message = '"spam"'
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

test('messages keep their order through several crashes', async () => {
  const store = memoryAccountsStore<string>();
  for (const message of '123456') {
    const { logIn, write } = await startProcess(store);
    logIn(`phone ${message}`);
    write(message);
  }
  expect((await storedIn(store)).join('')).toBe('123456');
});

test('a login finds what another process has stored or set aside since the first login', async () => {
  const store = memoryAccountsStore<string>();
  const [older, newer] = [await startProcess(store), await startProcess(store)];
  const bind = (process: typeof older) =>
    process.accounts.send('juliet', { type: 'resource.bound', session: 'bot', resource: 'bot' });
  newer.logIn('desk');
  bind(older);
  older.write('aside');
  older.logOut('bot');
  older.write('open');
  newer.accounts.send('juliet', { type: 'presence.available', session: 'desk', priority: -1 });
  bind(newer);
  await newer.wait(5);
  expect(newer.written).toEqual(['open']);
});
