/** `createAccounts` in single situations. Random histories: properties/models/decisions/accounts.ts. @module */
import { expect, test, vi } from 'vitest';
import { SimulatedClock } from 'xstate';
import { createAccounts } from '../../../machines/index.ts';
import type { AccountsEffect, AccountsEvent, AccountsOptions } from '../../../machines/index.ts';
import { SlowStore } from '../../../properties/models/decisions/accounts-store.ts';

async function started(store = new SlowStore(), options: Partial<AccountsOptions<string>> = {}) {
  const [effects, errors, safe]: [AccountsEffect<string>[], string[], string[]] = [[], [], []];
  const clock = new SimulatedClock();
  const accounts = createAccounts<string>({
    store,
    clock,
    perform: (_, effect) => effects.push(effect),
    onError: (error) => errors.push(String(error)),
    ...options,
  });
  await accounts.start();
  const tell = (type: string, more = {}) =>
    accounts.send('juliet', { type, session: 's', resource: 'phone', ...more } as AccountsEvent<string>);
  const write = (message: string) =>
    accounts.send('juliet', { type: 'message.accepted', message, from: 'romeo' }, { onSafe: () => safe.push(message) });
  const logIn = () => (
    ['resource.bound', 'acks.enabled', 'presence.available'].map((type) => tell(type)),
    store.settle()
  );
  const written = () => effects.flatMap((each) => (each.type === 'write' ? each.message : []));
  const stored = () => store.rowsOf('juliet').map(({ message }) => message);
  return { accounts, store, clock, effects, errors, safe, tell, write, logIn, written, stored };
}

test('a burst is saved once, and goes out a window at a time', async () => {
  const { store, safe, tell, write, logIn, written } = await started();
  await logIn();
  const burst = Array.from({ length: 1_500 }, (_, index) => `m${index}`);
  burst.forEach(write);
  expect([safe.length, written().length]).toEqual([0, 100]);
  await store.settle();
  expect(safe).toEqual(burst);
  for (let upTo = 50; upTo <= 1_500; upTo += 50) tell('messages.received', { upTo });
  await store.settle();
  expect(written()).toEqual(burst);
  expect(store.texts.filter((text) => text.includes('message.accepted'))).toHaveLength(1_500);
  expect([...store.records.keys()]).toEqual([expect.stringContaining('session')]);
});

test('messages for an absent user go straight to the stored ones, and a failed write keeps their order', async () => {
  const { store, clock, errors, safe, write, stored } = await started();
  ['1', '2', '3'].forEach(write);
  await store.answer('failed');
  expect([safe, errors]).toEqual([[], ['Error: the store has failed']]);
  clock.increment(100);
  await store.settle();
  expect([stored().join(''), safe.join(''), store.texts]).toEqual(['123', '123', []]);
});

test('after a crash, contacts and rooms are told, and the messages are stored in order', async () => {
  const { store, tell, write, logIn } = await started();
  await logIn();
  tell('directed.available', { room: 'garden' });
  ['1', '2'].forEach(write);
  await store.settle();
  const { effects, stored } = await started(store);
  await store.settle();
  expect(effects).toContainEqual({ type: 'broadcastUnavailable', session: 's', resource: 'phone' });
  expect(effects).toContainEqual({ type: 'sendUnavailable', room: 'garden', session: 's', resource: 'phone' });
  expect([stored(), store.records.size]).toEqual([['1', '2'], 0]);
});

test('a record that is unreadable is reported without its text, stays, and stops no other', async () => {
  const store = new SlowStore();
  const event = '{"type":"message.accepted","message":"kept","from":"romeo"}';
  for (const [index, text] of ['a secret', '{"version":2}', `{"version":1,"number":2,"event":${event}}`].entries())
    store.records.set(`juliet message ${index}`, { user: 'juliet', key: `message ${index}`, text });
  const { errors, stored } = await started(store);
  await store.settle();
  expect(errors).toEqual([expect.stringContaining('format 2'), expect.stringMatching(/'message 0'.*is not JSON\.$/)]);
  expect([stored(), store.records.size]).toEqual([['kept'], 2]);
});

test('a returned message is safe once the promise of `perform` is fulfilled', async () => {
  const sent = Promise.withResolvers<void>();
  const { store, safe, write } = await started(undefined, { perform: () => sent.promise });
  store.fullFor = 'juliet';
  write('1');
  await store.settle();
  expect(safe).toEqual([]);
  sent.resolve();
  await sent.promise;
  expect(safe).toEqual(['1']);
});

test('an effect that throws stops no other, and an event from `perform` waits for the step', async () => {
  const types: string[] = [];
  const { errors, tell } = await started(undefined, {
    perform(_, { type }) {
      if (types.push(type) > 1) return;
      tell('presence.unavailable');
      throw new Error('dead socket');
    },
  });
  tell('resource.bound');
  tell('presence.available');
  expect(types.join()).toMatch(/^echoAvailable,broadcastAvailable,sendProbes,deliverRequests,echoUnavailable/);
  expect(errors).toEqual(['Error: dead socket']);
});

test('a malformed page is reported, and read again', async () => {
  const { store, clock, errors, write, logIn, written } = await started();
  write('1');
  vi.spyOn(store, 'load').mockReturnValueOnce([{ message: '1' }] as never);
  await logIn();
  clock.increment(10_000);
  await store.settle();
  expect([errors, written()]).toEqual([[expect.stringContaining('sequence')], ['1']]);
});

test('close waits for the store, and ends the timers', async () => {
  const { accounts, store, clock, tell, write, stored } = await started();
  write('1');
  tell('resource.bound');
  const closed = accounts.close().then(stored);
  await store.settle();
  clock.increment(60_000);
  expect([await closed, store.calls]).toEqual([['1'], []]);
  expect(() => write('2')).toThrow('closed');
});

test('bad input names its fault', async () => {
  const { accounts, store, tell, write } = await started();
  const perform = () => {};
  expect(() => createAccounts({ store } as never)).toThrow('`perform`');
  expect(() => createAccounts({ store: {}, perform } as never)).toThrow('lacks append, load');
  expect(() => createAccounts({ store, perform, settings: { window: 0 } })).toThrow('window');
  expect(() => createAccounts({ store, perform }).send('juliet', { type: 'stream.lost', session: 's' })).toThrow(
    'start',
  );
  expect(() => tell('store.done', { request: 1 })).toThrow('themselves');
  expect(() => write(1n as never)).toThrow(TypeError);
  await expect(accounts.start()).rejects.toThrow('already');
});
