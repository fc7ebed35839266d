/** What `stepAccount` does before its ledger is loaded, and at the limit of that. Spec: DESIGN D28, D33. @module */
import { expect, test } from 'vitest';
import { initialAccount, stepAccount } from '../../machines/index.ts';
import { juliet } from './juliet.ts';

test('live messages pass a ledger that is late, and are saved behind the stored ones', () => {
  const { account, client, write } = juliet();
  write('12');
  const phone = client('phone').tell('acks.enabled');
  account.take({ type: 'message.accepted', message: '3', from: 'romeo' });
  expect(phone.read()).toBe('');
  account.take({ type: 'timer.expired', timer: 'readTimeout log' });
  expect(phone.read()).toBe('3');
  account.settle();
  expect([phone.tell('stream.lost').read(), client('desk').show().read()]).toEqual(['312', '123']);
});

test('live messages pass a ledger that the store fails to load', () => {
  const { account, client, write, wait } = juliet();
  write('1');
  account.isFailing = true;
  const phone = client('phone').show();
  write('2');
  account.isFailing = false;
  wait('storeRetry');
  expect([phone.read(), account.returned]).toEqual(['21', []]);
});

test('of the messages that wait for the ledger, only those beyond the limit are returned, in their order', () => {
  const { account, client, write } = juliet({ offlineLimit: 3 });
  write('1');
  write('2345');
  expect([account.returned, client('phone').show().read()]).toEqual([['4', '5'], '123']);
});

test('the limit holds beside a client that has opted out', () => {
  const { account, client, write } = juliet({ offlineLimit: 2 });
  const phone = client('phone').show(-1);
  for (const text of '123') write(text);
  expect([account.returned, phone.show().read()]).toEqual([['3'], '12']);
});

test('the limit returns no message that a session has held', () => {
  const { account, client, send, write } = juliet({ offlineLimit: 1 });
  const script = client('script');
  write('12');
  script.tell('stream.ended');
  account.take({ type: 'resource.bound', session: 'phone', resource: 'phone' });
  for (const message of '34') account.take({ type: 'message.accepted', message, from: 'romeo' });
  send({ type: 'stream.lost', session: 'phone' });
  expect([account.returned, client('desk').show().read()]).toEqual([[], '1234']);
});

test('a save that fails returns nothing while a session is left', () => {
  const { account, client, write, wait } = juliet();
  const phone = client('phone').show(-1);
  account.isFailing = true;
  write('1');
  account.isFailing = false;
  wait('saveDelay');
  expect([account.returned, account.store.length, phone.show().read()]).toEqual([[], 1, '1']);
});

test.each([
  [{ type: 'store.done' }, "Answer 'loadLedger' with 'ledger.loaded'"],
  [{ type: 'ledger.loaded' }, '`ledger`'],
  [{ type: 'ledger.loaded', ledger: { head: 1, open: [{ after: 0, upTo: 2 }], aside: [], had: [] } }, '`ledger`'],
])('%j is refused as the answer to a load', (answer, words) => {
  const { state } = stepAccount(initialAccount(), { type: 'message.accepted', message: 'x', from: 'romeo' });
  expect(() => stepAccount(state, { ...answer, request: 1 } as never)).toThrow(words);
});
