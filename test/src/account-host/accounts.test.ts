/** `createAccounts` in single situations. Random histories: properties/models/decisions/accounts.ts. @module */
import { expect, test, vi } from 'vitest';
import { SimulatedClock } from 'xstate';
import { createAccounts, createStreamManagement, memoryAccountsStore } from '../../../machines/index.ts';
import type { AccountsEffect, AccountsEvent, AccountsOptions } from '../../../machines/index.ts';
import { SlowStore } from '../../../properties/models/decisions/accounts-store.ts';
import { storedIn } from './process.ts';

const full = { settings: { offlineLimit: 0 } };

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
  const write = (message: string, more = {}) =>
    accounts.send(
      'juliet',
      { type: 'message.accepted', message, from: 'romeo', ...more },
      { onSafe: () => safe.push(message) },
    );
  const logIn = () => (
    ['resource.bound', 'acks.enabled', 'presence.available'].map((type) => tell(type)),
    store.settle()
  );
  const written = () => effects.flatMap((each) => (each.type === 'write' ? each.message : []));
  const stored = () => store.rowsOf('juliet').map(({ message }) => message);
  const returned = () => effects.flatMap((each) => (each.type === 'return' ? each.message : []));
  async function wait(seconds: number) {
    for (let second = 0; second <= seconds; second += 1) {
      if (second > 0) clock.increment(1_000);
      await store.settle();
    }
  }
  return { returned, wait, accounts, store, clock, effects, errors, safe, tell, write, logIn, written, stored };
}

test('a burst is saved once, and goes out a window at a time', async () => {
  const { store, safe, tell, write, wait, logIn, written } = await started();
  await logIn();
  const burst = Array.from({ length: 1_500 }, (_, index) => `m${index}`);
  burst.forEach((message) => write(message));
  expect([safe.length, written().length]).toEqual([0, 100]);
  await store.settle();
  expect(safe).toEqual(burst);
  for (let upTo = 50; upTo <= 1_500; upTo += 50) tell('messages.received', { upTo });
  await wait(1);
  expect(written()).toEqual(burst);
  expect([store.texts, store.rowsOf('juliet')]).toEqual([burst, []]);
  expect([...store.records.keys()]).toEqual([expect.stringContaining('session')]);
});

test('messages for an absent user take one read and one write, and a failed write keeps their order', async () => {
  const { store, clock, errors, safe, write, stored } = await started();
  ['1', '2', '3'].forEach((message) => write(message));
  for (const outcome of ['done', 'done'] as const) await store.answer(outcome);
  expect([safe.join(''), store.calls]).toEqual(['123', []]);
  ['4', '5'].forEach((message) => write(message));
  for (const outcome of ['done', 'failed'] as const) await store.answer(outcome);
  expect([safe.length, errors]).toEqual([3, ['Error: the store has failed']]);
  clock.increment(100);
  await store.settle();
  expect([stored().join(''), safe.join(''), store.texts.join('')]).toEqual(['12345', '12345', '12345']);
});

test('after a crash, contacts and rooms are told, and the messages are stored in order', async () => {
  const { store, tell, write, logIn } = await started();
  await logIn();
  tell('directed.available', { room: 'garden' });
  ['1', '2'].forEach((message) => write(message));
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
  const { store, safe, write } = await started(undefined, { ...full, perform: () => sent.promise });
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
  await store.settle();
  vi.spyOn(store, 'readTexts').mockReturnValueOnce([{ sequence: '1', message: '1' }] as never);
  await logIn();
  clock.increment(10_000);
  await store.settle();
  expect([errors, written()]).toEqual([[expect.stringContaining('sequence of the type string')], ['1']]);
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
  expect(() => createAccounts({ store: {}, perform } as never)).toThrow('lacks loadLedger, readTexts, saveLedger');
  expect(() => createAccounts({ store, perform, settings: { window: 0 } })).toThrow('window');
  expect(() => createAccounts({ store, perform }).send('juliet', { type: 'stream.lost', session: 's' })).toThrow(
    'start',
  );
  expect(() => createAccounts({ store, perform, storeTimeout: 0 })).toThrow('storeTimeout');
  expect(() => createStreamManagement({ session: 's' } as never)).toThrow('`write`');
  expect(() => tell('store.done', { request: 1 })).toThrow('themselves');
  expect(() => tell('ledger.loaded', { request: 1, ledger: { head: 0, open: [], aside: [], had: [] } })).toThrow(
    'themselves',
  );
  expect(() => write(1n as never)).toThrow(TypeError);
  await expect(accounts.start()).rejects.toThrow('already');
});

test('a message that the store rejects is returned, and holds up no other', async () => {
  const { store, write, wait, stored, returned } = await started();
  store.rejected = '🙂';
  for (const message of ['1', '2', '🙂', '3']) write(message);
  write('nurse', { from: 'nurse' });
  await wait(1);
  expect(stored()).toEqual(['1', '2', '3', 'nurse']);
  await wait(15);
  expect([stored(), returned()]).toEqual([['1', '2', '3', 'nurse'], ['🙂']]);
});

test('a rejected copy of what a client without presence has had is given up, and stops no later one', async () => {
  const { store, safe, tell, write, wait, stored } = await started();
  store.rejected = '🙂';
  tell('resource.bound');
  await wait(5);
  for (const message of ['🙂', '1', '2']) write(message);
  await wait(30);
  expect([safe.toSorted(), stored()]).toEqual([
    ['1', '2', '🙂'],
    ['1', '2'],
  ]);
});

test('without limits, a rejected message waits for a client, and a call that hangs is only reported', async () => {
  const limits = { storeTimeout: Infinity, storeAttempts: Infinity };
  const { store, errors, write, wait, logIn, written } = await started(undefined, limits);
  store.rejected = '🙂';
  for (const message of ['🙂', '1']) write(message);
  await wait(60);
  await logIn();
  expect(written()).toEqual(['🙂', '1']);
  const save = vi.spyOn(store, 'saveLedger').mockReturnValue(new Promise(() => {}));
  await wait(120);
  expect([save.mock.calls.length, errors.at(-1)]).toEqual([
    1,
    expect.stringContaining('`saveLedger` has not answered'),
  ]);
});

test.for([
  ['fail', () => Promise.reject(new Error('read-only'))],
  ['hang', () => new Promise<never>(() => {})],
] as const)('while writes %s, a login with presence gets all in order, and none is returned', async ([, broken]) => {
  const { store, safe, write, wait, logIn, written, returned } = await started();
  write('1');
  await store.settle();
  for (const method of ['saveLedger', 'save'] as const) vi.spyOn(store, method).mockImplementation(broken);
  for (const message of ['2', '3']) write(message);
  await wait(200);
  await logIn();
  write('4');
  await wait(60);
  expect([written().join(''), safe, returned()]).toEqual(['1234', ['1'], []]);
});

test('a read that hangs is reported, and made again', async () => {
  const { store, errors, write, wait, logIn, written } = await started();
  write('1');
  await store.settle();
  vi.spyOn(store, 'readTexts').mockReturnValueOnce(new Promise(() => {}));
  await logIn();
  await wait(20);
  expect([errors, written()]).toEqual([[expect.stringContaining('`readTexts` has not answered')], ['1']]);
});

test('a failed save of a receipt is made again after the session has ended', async () => {
  const { store, tell, write, wait, logIn, stored } = await started();
  write('1');
  await logIn();
  tell('messages.received', { upTo: 1 });
  tell('stream.ended');
  while (store.calls.length > 0) await store.answer('failed');
  expect(stored()).toEqual(['1']);
  await wait(1);
  expect(stored()).toEqual([]);
});

test.for(['logout', 'crash'])('what is safe is stored beyond the limit at a %s, and a new one refused', async (end) => {
  const store = memoryAccountsStore<string>({ limit: 1 });
  let host = await started(undefined, { store });
  await host.logIn();
  for (const message of '123') host.write(message);
  if (end === 'logout') host.tell('stream.ended');
  else host = await started(undefined, { store });
  host.write('4');
  expect([(await storedIn(store)).join(''), host.returned()]).toEqual(['123', ['4']]);
});

test('the messages of a journal of 0.10.0 are stored once and in order, beyond the limit', async () => {
  const store = new SlowStore();
  for (const [number, order, message] of [
    [7, 2, 'c'],
    [8, 0, 'a'],
    [9, 1, 'b'],
  ]) {
    const text = JSON.stringify({ version: 1, number, order, event: { type: 'message.accepted', message, from: 'r' } });
    store.records.set(`juliet message ${number}`, { user: 'juliet', key: `message ${number}`, text });
  }
  for (const outcome of ['hangs', 'done', 'done'] as const) {
    const { stored, returned } = await started(store, full);
    while (store.calls.length > 0) await store.answer(outcome);
    expect([stored().join(''), store.records.size, returned()]).toEqual(
      outcome === 'done' ? ['abc', 0, []] : ['', 3, []],
    );
  }
});

test('a safe message that goes back stays saved until its error is safe, and that is stored beyond the limit', async () => {
  const error = { type: 'message.accepted', message: 'error', from: 'juliet', messageType: 'error' } as const;
  const { accounts, store, tell, write, wait, logIn, stored } = await started(undefined, {
    ...full,
    perform: (_, { type }): unknown => type === 'return' && accounts.send('romeo', { ...error, resource: 'gone' }),
  });
  await logIn();
  write('1', { resource: 'phone' });
  await store.settle();
  store.rejected = '"error"';
  tell('stream.ended');
  await wait(60);
  expect([stored(), [...store.records.keys()]]).toEqual([[], [expect.stringMatching(/^juliet message /)]]);
  store.rejected = undefined;
  await wait(5);
  expect([store.rowsOf('romeo').length, store.records.size]).toEqual([1, 0]);
});

test.for([
  ['saveLedger', undefined, 'true or false'],
  ['saveLedger', false, 'has refused the revision'],
  ['loadLedger', null, 'with its `revision`'],
  ['loadLedger', { revision: 'r', head: '1' }, 'head, open, aside, had'],
] as const)('%s may not answer %j', async ([method, answer, text]) => {
  const { store, errors, safe, write, wait, returned } = await started();
  const wrong = vi.spyOn(store, method).mockReturnValue(answer as never);
  write('1');
  await wait(60);
  expect([safe, returned(), errors[0]]).toEqual([[], [], expect.stringContaining(text)]);
  wrong.mockRestore();
  await wait(5);
  expect([safe, store.texts]).toEqual([['1'], ['1']]);
});

test('a message that is refused after close is not called safe', async () => {
  const { accounts, store, safe, write } = await started(undefined, full);
  write('1');
  await Promise.all([accounts.close(), store.settle()]);
  expect(safe).toEqual([]);
});

test('messages that are never stored take no call of the store', async () => {
  const { store, safe, tell, write, logIn, written } = await started();
  await logIn();
  write('1', { messageType: 'groupchat', resource: 'phone' });
  write('2', { isStorable: false });
  tell('messages.received', { upTo: 2 });
  expect([written().join(''), safe.join(''), store.calls]).toEqual(['12', '12', []]);
});

test('a message that is never stored goes back if its only addressee ends without it', async () => {
  const { tell, write, logIn, returned } = await started();
  await logIn();
  const named = { isStorable: false, isForTheMoment: false, resource: 'phone' };
  write('received', named);
  write('normal', named);
  write('chat', { ...named, messageType: 'chat' });
  write('for the moment', { ...named, isForTheMoment: true });
  tell('messages.received', { upTo: 1 });
  tell('stream.ended');
  expect(returned()).toEqual(['normal']);
});

test('a restart has 64 calls open at a time, and a login does not wait for the rest', async () => {
  const { accounts, store } = await started();
  for (let user = 0; user < 200; user += 1)
    for (const type of ['resource.bound', 'presence.available'] as const)
      accounts.send(`user${user}`, { type, session: 's', resource: 'phone' });
  await store.settle();
  const { tell, write, written } = await started(store);
  expect(store.calls).toHaveLength(64);
  tell('resource.bound');
  write('1');
  await store.answer('done', 64);
  expect(written()).toEqual(['1']);
  await store.settle();
  expect(store.records.size).toBe(0);
});

test('an early message whose receipt is taken back survives a restart, before later ones', async () => {
  const { store, tell, write, wait, written, stored } = await started();
  tell('resource.bound', { roundTripMs: 10 });
  write('early', { resource: 'phone', messageType: 'chat' });
  await wait(2);
  expect([written(), stored()]).toEqual([['early'], []]);
  tell('acks.enabled');
  write('later');
  for (const type of ['resource.bound', 'acks.enabled', 'presence.available'])
    tell(type, { session: 'd', resource: 'desk' });
  await store.settle();
  // The desk gets both and acknowledges neither.
  tell('stream.lost');
  await store.settle();
  const next = await started(store);
  await next.logIn();
  expect(next.written()).toEqual(['early', 'later']);
});

test('stop says every goodbye, waits for rooms, and stores what no client has received', async () => {
  const { accounts, store, effects, tell, write, wait, logIn, written, stored } = await started();
  await logIn();
  tell('resource.bound', { session: 'b', resource: 'bot' });
  for (const room of ['garden', 'tomb'])
    for (const type of ['directed.available', 'room.entered']) tell(type, { room });
  write('1');
  effects.length = 0;
  const stopped = accounts.stop();
  await wait(1);
  tell('room.left', { room: 'garden' });
  tell('resource.bound', { session: 'late', resource: 'late' });
  await Promise.all([stopped, wait(5)]);
  const own = effects.flatMap((each) => ('session' in each && each.session === 's' ? each.type : []));
  expect(own.join()).toMatch(/echoUnavailable.*sendUnavailable.*deliverAnswer,speakForRoom.*closeRoute$/);
  expect(effects.filter(({ type }) => type === 'closeRoute')).toHaveLength(3);
  expect([written(), stored(), store.records.size]).toEqual([[], ['1'], 0]);
  expect(() => write('2')).toThrow('closed');
});

test('stop ends while the store hangs, and the next start has what was safe', async () => {
  const { accounts, store, write, wait, logIn, stored } = await started();
  await logIn();
  write('1');
  await store.settle();
  const hung = (['saveLedger', 'save'] as const).map((name) =>
    vi.spyOn(store, name).mockReturnValue(new Promise(() => {})),
  );
  await Promise.all([accounts.stop(), wait(60)]);
  for (const each of hung) each.mockRestore();
  await started(store);
  await store.settle();
  expect(stored()).toEqual(['1']);
});

test('removeUser says her goodbyes and leaves nothing, and can be repeated after a failure', async () => {
  const store = memoryAccountsStore<string>();
  const { accounts, effects, write, logIn, returned } = await started(undefined, { store });
  write('stored');
  await logIn();
  write('live');
  vi.spyOn(store, 'loadLedger').mockRejectedValueOnce(new Error('away'));
  await expect(accounts.removeUser('juliet')).rejects.toThrow('away');
  await Promise.all([accounts.removeUser('juliet'), accounts.removeUser('juliet')]);
  expect(effects.map(({ type }) => type).join()).toMatch(/echoUnavailable.*closeRoute/);
  expect([returned(), await storedIn(store), store.restore()]).toEqual([['live'], [], []]);
  expect(store.loadLedger('juliet')).toBeUndefined();
  write('for a new user of that name');
  expect(await storedIn(store)).toHaveLength(1);
});

test('a message for every session passes over only the one that has opted out', async () => {
  const { store, effects, tell, write } = await started();
  for (const [session, priority] of [['desk', 5], ['phone', 0], ['page'], ['pager', -1]] as const) {
    tell('resource.bound', { session, resource: session });
    if (priority !== undefined) tell('presence.available', { session, priority });
  }
  await store.settle();
  write('chat', { messageType: 'chat' });
  write('event', { isForEverySession: true });
  await store.settle();
  const readersOf = (text: string) =>
    effects.flatMap((each) => (each.type === 'write' && each.message === text ? each.session : [])).sort();
  expect(readersOf('chat')).toEqual(['desk']);
  expect(readersOf('event')).toEqual(['desk', 'page', 'phone']);
});
