/** What `stop` of `createAccounts` waits for, and what it does about events that come after it. @module */
import { DatabaseSync } from 'node:sqlite';
import { expect, test, vi } from 'vitest';
import { memoryAccountsStore, sqliteAccountsStore } from '../../../machines/index.ts';
import { startProcess, storedIn } from './process.ts';
import type { Store } from './process.ts';

test.for([
  ['has sent its last byte', 1],
  ['has not done so within `drainTimeout`', 5],
] as const)('stop resolves when the socket %s', async ([, seconds]) => {
  const [socket, onStopped] = [Promise.withResolvers<void>(), vi.fn()];
  const perform = (_: string, { type }: { type: string }) => type === 'closeRoute' && socket.promise;
  const { accounts, logIn, wait } = await startProcess(memoryAccountsStore(), { perform });
  logIn('phone');
  void accounts.stop().then(onStopped);
  await wait(seconds - 1);
  expect(onStopped).not.toHaveBeenCalled();
  if (seconds === 1) socket.resolve();
  await wait(1);
  expect(onStopped).toHaveBeenCalled();
});

test('after stop, late sockets and rooms mean nothing, and a new session is closed', async () => {
  const { accounts, logIn, types } = await startProcess(memoryAccountsStore());
  logIn('phone');
  await accounts.stop();
  types.length = 0;
  const late = [
    { type: 'stream.lost', session: 'phone' },
    { type: 'room.left', resource: 'phone', room: 'garden' },
    { type: 'message.accepted', message: 'Adieu', from: 'garden', messageType: 'groupchat' },
    { type: 'resource.bound', session: 'late', resource: 'late' },
  ] as const;
  expect(late.map((event) => accounts.send('juliet', event))).toEqual([false, false, false, false]);
  expect(types).toEqual(['closeRoute']);
});

test('a safe message stays saved if its error is sent only after stop', async () => {
  const [inner, lookup] = [memoryAccountsStore<string>(), Promise.withResolvers<void>()];
  const error = { type: 'message.accepted', message: 'error', from: 'juliet', messageType: 'error' } as const;
  const { accounts, logIn, wait } = await startProcess(inner, {
    perform: (_, { type }): unknown => type === 'return' && lookup.promise.then(() => accounts.send('romeo', error)),
  });
  logIn('phone');
  accounts.send('juliet', { type: 'message.accepted', message: '1', from: 'romeo', resource: 'phone' });
  await accounts.stop();
  lookup.resolve();
  await wait(1);
  expect((await startProcess(inner)).returned).toEqual(['1']);
});

test.for([
  ['acknowledges in time', true, []],
  ['stays silent', false, ['1']],
] as const)('with `ackTimeout`, a message is stored only if its client %s', async ([, answers, stored]) => {
  const store = memoryAccountsStore<string>();
  const { accounts, logIn, write, acknowledge, wait, types } = await startProcess(store);
  logIn('phone');
  write('1');
  const stopped = accounts.stop({ ackTimeout: 3_000 });
  await wait(2);
  expect(types).not.toContain('closeRoute');
  if (answers) acknowledge('phone');
  await Promise.all([stopped, wait(answers ? 0 : 1)]);
  expect([await storedIn(store), types.at(-1)]).toEqual([stored, 'closeRoute']);
});

const later = <Result>(run: () => Result | Promise<Result>) => new Promise(setImmediate).then(run);

/** Romeo is connected to the older of two processes, without acknowledgements, and Juliet's phone is there too. */
async function deployment(isAsync: boolean) {
  const database = new DatabaseSync(':memory:');
  const inner: Store = sqliteAccountsStore(database);
  const slow: Store = {
    ...inner,
    saveLedger: (...all) => later(async () => inner.saveLedger(...all)),
    save: (...all) => later(() => inner.save(...all)),
  };
  const romeo: string[] = [];
  const older = await startProcess(isAsync ? slow : inner, {
    onReplaced: (): unknown => older.accounts.stop(),
    perform(user, effect): unknown {
      if (user === 'romeo' && effect.type === 'write') romeo.push(effect.message);
      if (user === 'romeo' && effect.type === 'closeRoute') romeo.push(effect.type);
      if (effect.type !== 'return') return;
      const error = { message: `not ${effect.message}`, from: 'juliet', messageType: 'error', isReturned: true };
      const send = () => older.accounts.send('romeo', { type: 'message.accepted', resource: 'desk', ...error });
      return isAsync ? later(send) : send();
    },
  });
  for (const type of ['resource.bound', 'presence.available'] as const)
    older.accounts.send('romeo', { type, session: 'desk', resource: 'desk' });
  for (const type of ['resource.bound', 'resumption.enabled', 'presence.available'] as const)
    older.accounts.send('juliet', { type, session: 'phone', resource: 'phone' });
  const replace = () => startProcess(sqliteAccountsStore(database), { onReplaced() {} });
  return { older, romeo, replace, inner };
}

test.for([
  { phone: 'detached', isAsync: false, isSignalled: false },
  { phone: 'detached', isAsync: true, isSignalled: false },
  { phone: 'detached', isAsync: true, isSignalled: true },
  { phone: 'silent', isAsync: false, isSignalled: false },
  { phone: 'silent', isAsync: true, isSignalled: true },
])('a replaced process returns a new message before its sender leaves: %o', async ({ phone, isAsync, isSignalled }) => {
  const { older, romeo, replace, inner } = await deployment(isAsync);
  if (phone === 'detached') older.accounts.send('juliet', { type: 'stream.lost', session: 'phone' });
  older.write('safe');
  await older.wait(2);
  await expect.poll(() => older.safe).toEqual(['safe']);
  await replace();
  older.write('new');
  if (isSignalled) void older.accounts.stop();
  for (let turn = 0; turn < 20; turn += 1) await older.wait(0);
  expect([romeo, await storedIn(inner)]).toEqual([['not new', 'closeRoute'], ['safe']]);
});
