/** `stepAccount` where the inbox is a log: the account's judge, the tests of the default rules, and the ledger's load.
 *  Spec: DESIGN D33. @module */
import '../support/choose-log.js';
import { beforeEach, expect, test } from 'vitest';
import { initialAccount, stepAccount } from '../../machines/index.ts';
import type { AccountEvent } from '../../machines/index.ts';
import { accountChecks, exactHost } from '../../properties/checker/account/check.ts';
import { playWalks, storyOf } from '../../properties/checker/account/walks/walks.ts';
import { explore } from '../../properties/checker/explore.ts';
import './account-order.test.ts';
import './account.test.ts';
import { juliet } from './juliet.ts';

/** The tests that must fail with a log, by a part of their titles. */
const changed = {
  'a receipt reaches the store with the next save': [
    'page by page, and are deleted',
    'stay for the first client with presence',
    'stays stored until it is acknowledged',
  ],
  'they need a request or a field that a log lacks': [
    'changes its presence without end',
    'keeps nothing of a state',
    'leaves the pages that may not have left',
  ],
  'a message that is never stored ends at its first receipt': ['a chat state for a missing session'],
  'a session writes the lowest position first': ['stays ahead, although an earlier one', 'late-after-opt-out:'],
  'a receipt during a login is final once its client is available': ['left-aside:'],
  'no message waits for another session, so the same moves make another history': [
    'behind a lost headline',
    'used up by the presence that ends it',
    'after a full window',
    'is passed over by a client without presence',
    'the last client has read the later one first',
    'the next login is not owed its row',
    'goes before what is stored once that is read',
  ],
};

const titles = Object.values(changed).flat();
beforeEach(({ task }) => void Object.assign(task, { fails: titles.some((title) => task.name.includes(title)) }));

test('the walks hold, and meet the premise of each statement', () => {
  const { failures, witnesses } = playWalks(1, 200);
  expect(failures.slice(0, 1).flatMap((each) => storyOf(each))).toEqual([]);
  expect(Object.keys(exactHost.statements).filter((each) => !witnesses.has(each as never))).toEqual(['T3 a crash']);
});

test.each(['late presence behind a script', 'each type to the bare JID'])('%s, without presence, holds', (name) => {
  const scope = accountChecks[0]?.scopes.find((each) => each.name === `${name}, without presence`);
  const { isComplete, broken } = explore(scope!.system());
  expect([isComplete, [...broken]]).toEqual([true, []]);
});

test('a receipt deletes a stored message with the next save', () => {
  const { account, client, write, wait } = juliet({ pageSize: 2 });
  write('123');
  const phone = client('phone').tell('acks.enabled').show();
  wait('saveDelay');
  expect([phone.read(), account.store.length]).toEqual(['123', 3]);
  phone.ack();
  wait('saveDelay');
  expect(account.store).toEqual([]);
});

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

test('a restart repeats the page that may not have left the process', () => {
  const { send, client, write } = juliet();
  write('12');
  const phone = client('phone').show();
  send({ type: 'server.restarted' });
  expect([phone.read(), client('desk').show().read()]).toEqual(['12', '12']);
});

test('a `normal` message for a full JID goes to no other client, and returns when its session ends', () => {
  const { account, client, write } = juliet();
  const [desk, phone] = [client('desk').show(), client('phone').tell('acks.enabled')];
  write('1', { messageType: 'normal', resource: 'phone' });
  phone.tell('stream.lost');
  expect([phone.read(), desk.read(), account.returned]).toEqual(['1', '', ['1']]);
});

test('the next session of a name ends a message for that name, also if it has opted out', () => {
  const { account, client, write, wait } = juliet();
  const [desk] = ['desk', 'phone'].map((name) => client(name).tell('acks.enabled'));
  write('1', { resource: 'phone' });
  const again = client('again', 'phone').show(-1);
  wait('offlineWait');
  desk?.tell('stream.ended');
  expect([again.tell('stream.ended').read(), account.store]).toEqual(['1', []]);
});

test('a phone that has opted out between two pages reads all in order after its resumption', () => {
  const { client, write } = juliet({ pageSize: 1 });
  write('12');
  const phone = client('phone').tell('resumption.enabled').show().show(-1);
  const desk = client('desk');
  phone.tell('stream.lost');
  write('3', { resource: 'phone' });
  desk.tell('stream.ended');
  write('4');
  phone.tell('session.resumed').show().ack().ack().ack();
  expect(phone.read()).toBe('1234');
});

test('the state of a large account has the values of its JSON', () => {
  const message = { type: 'message.accepted', message: 'x', from: 'romeo' } as const;
  const bound = { type: 'resource.bound', session: 'phone', resource: 'phone' } as const;
  let [state, json] = [initialAccount(), initialAccount()];
  for (const event of [bound, ...Array<AccountEvent>(20).fill(message)]) {
    ({ state } = stepAccount(state, event));
    json = JSON.parse(JSON.stringify(stepAccount(json, event).state)) as typeof json;
  }
  expect(Object.getOwnPropertyDescriptor(state, 'log')).toHaveProperty('get');
  expect(JSON.parse(JSON.stringify(state))).toEqual(json);
});

test.each([
  [{ type: 'store.done' }, "Answer 'loadLedger' with 'ledger.loaded'"],
  [{ type: 'ledger.loaded' }, '`ledger`'],
  [{ type: 'ledger.loaded', ledger: { head: 1, open: [{ after: 0, upTo: 2 }], aside: [], had: [] } }, '`ledger`'],
])('%j is refused as the answer to a load', (answer, words) => {
  const { state } = stepAccount(initialAccount(), { type: 'message.accepted', message: 'x', from: 'romeo' });
  expect(() => stepAccount(state, { ...answer, request: 1 } as never)).toThrow(words);
});
