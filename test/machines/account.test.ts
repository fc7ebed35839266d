/** `stepAccount` in single situations. Random histories: properties/checker/account/walks. @module */
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { initialAccount, stepAccount } from '../../machines/index.ts';
import { juliet } from './juliet.ts';

test('stored messages come before a live one, page by page, and are deleted', () => {
  const { account, client, write, wait } = juliet({ pageSize: 2 });
  write('12345');
  const phone = client('phone');
  write('6');
  phone.show();
  wait('saveDelay');
  expect([phone.read(), account.store]).toEqual(['123456', []]);
});

test('without presence they come after the wait, and stay for the first client with presence', () => {
  const { account, client, write, wait } = juliet();
  write('1');
  const script = client('script');
  expect(script.read()).toBe('');
  wait('offlineWait');
  write('2');
  expect(script.tell('stream.ended').read()).toBe('12');
  const again = client('again', 'script');
  wait('offlineWait');
  const phone = client('phone').show();
  wait('saveDelay');
  expect([again.read(), phone.read(), account.store]).toEqual(['', '12', []]);
});

test('a negative priority opts out; afterwards the stored message is first', () => {
  const { client, write } = juliet();
  const phone = client('phone').show(-1);
  write('1');
  phone.tell('presence.unavailable');
  write('2');
  expect(phone.read()).toBe('12');
});

test('what a lost session has not acknowledged is stored in order, and repeated to nobody who has it', () => {
  const { account, client, write, wait } = juliet();
  const phone = client('phone').tell('resumption.enabled').show();
  write('1');
  phone.ack();
  write('23');
  phone.tell('stream.lost');
  wait('resumptionTimeout');
  expect(account.store.map(({ message }) => message)).toEqual(['2', '3']);
  const [desk, tablet] = [client('desk').show(), client('tablet').tell('resumption.enabled').show()];
  tablet.tell('stream.lost');
  write('4');
  client('tablet again', 'tablet');
  expect(desk.read()).toBe('234');
});

test('stored messages stay stored until they are acknowledged, and go with the next save', () => {
  const { account, client, write, wait } = juliet({ pageSize: 2 });
  write('123');
  const phone = client('phone').tell('acks.enabled').show();
  wait('saveDelay');
  expect([phone.read(), account.store.length]).toEqual(['123', 3]);
  phone.ack();
  wait('saveDelay');
  expect(account.store).toEqual([]);
});

test('a store that fails returns the message, and is read again later', () => {
  const { account, client, write, wait } = juliet();
  write('1');
  account.isFailing = true;
  write('2');
  const phone = client('phone').show();
  account.isFailing = false;
  wait('storeRetry');
  expect([account.returned, phone.read()]).toEqual([['2'], '1']);
});

test('a session for which too much waits ends, and loses nothing', () => {
  const { account, client, write } = juliet({ queueLimit: 3, pageSize: 3 });
  client('phone').tell('acks.enabled').show();
  write('12345678');
  expect(account.effects).toContainEqual({ type: 'reportOverflow', session: 'phone' });
  expect(client('desk').show().read()).toBe('12345678');
});

test('a late goodbye counts for the former session, and one that is lost is forgotten', () => {
  const { account, send, client, wait } = juliet();
  const answer = (type: 'room.entered' | 'room.left'): void => send({ type, resource: 'phone', room: 'garden' });
  const enter = (session: string) => client(session, 'phone').tell('directed.available', { room: 'garden' });
  const isOpen = (id: string) =>
    account.state.sessions.some((each) => each.session === id && each.state.route.value !== 'closed');
  const first = enter('first');
  answer('room.entered');
  first.tell('stream.lost');
  enter('second').tell('stream.ended');
  answer('room.left');
  expect(isOpen('second')).toBe(true);
  wait('drainTimeout');
  const third = enter('third');
  answer('room.entered');
  wait('formerTimeout');
  third.tell('stream.ended');
  answer('room.left');
  expect([isOpen('third'), account.isIdle]).toEqual([false, true]);
});

test('the end of a replaced socket does not concern the new session', () => {
  const { client, write } = juliet();
  const [old, phone] = [client('old', 'phone'), client('new', 'phone')];
  old.tell('stream.lost');
  write('1');
  expect(phone.read()).toBe('1');
});

test('a client that changes its presence without end, and acknowledges nothing, does not make the state grow', () => {
  const { account, client, write } = juliet({ queueLimit: 3, pageSize: 3 });
  write('1');
  const phone = client('phone').tell('acks.enabled');
  const sizes = Array.from({ length: 10 }, () => {
    phone.show().tell('presence.unavailable');
    return JSON.stringify({ ...account.state, counts: 0 }).length;
  });
  expect([new Set(sizes).size, phone.read(), client('desk').show().read()]).toEqual([1, '1', '1']);
});

test('the process keeps nothing of a state that has been stepped', async () => {
  const { account, client, write } = juliet();
  client('phone').tell('acks.enabled').show();
  write('1');
  const traitsOfMessage = (): WeakRef<object> => {
    const state = structuredClone(account.state);
    stepAccount(state, { type: 'messages.received', session: 'phone', upTo: 1 });
    return new WeakRef((state.messages[0] as unknown as { arrival: object }).arrival);
  };
  // The first step of its kind may be remembered.
  traitsOfMessage();
  const traits = traitsOfMessage();
  await setImmediate();
  setFlagsFromString('--expose-gc');
  (runInNewContext('gc') as () => void)();
  expect(traits.deref()).toBeUndefined();
});

test.each([
  [{ type: 'message.accepted', message: 'x' }, '`from`'],
  [{ type: 'message.accepted', from: 'romeo' }, '`message`'],
  [{ type: 'resource.bound', session: 's', resource: 'other' }, "a session 's' already"],
  [{ type: 'presence.available' }, '`session`'],
  [{ type: 'room.left', session: 's', room: 'garden' }, '`resource`'],
  [{ type: 'messages.received', session: 's', upTo: 1 }, 'Only 0 messages'],
  [{ type: 'store.loaded', request: 1, messages: [{ sequence: 0, message: 'x' }], more: false }, '`messages`'],
  [{ type: 'constructor' }, 'no event'],
  [undefined, 'no event'],
])('%j is refused', (event, words) => {
  const { state } = stepAccount(initialAccount(), { type: 'resource.bound', session: 's', resource: 'phone' });
  expect(() => stepAccount(state, event as never)).toThrow(words);
});

test('a state of a later format, and what is no state or setting, is refused', () => {
  const event = { type: 'timer.expired', timer: 'x' } as const;
  expect(() => stepAccount({ ...initialAccount(), version: 3 }, event)).toThrow('later Waystate');
  expect(() => stepAccount(JSON.stringify(initialAccount()) as never, event)).toThrow('not the state of an account');
  expect(() => initialAccount({ drainTimeout: -1 })).toThrow('drainTimeout');
  expect(() => initialAccount({ pageSize: 0 })).toThrow('pageSize');
});

test('a restart stores what no client has received, in order, and writes nothing to a dead session', () => {
  const { account, send, client, write } = juliet();
  const tablet = client('tablet').show();
  for (const name of ['phone', 'desk']) client(name).tell('resumption.enabled').show(5);
  write('1', { resource: 'desk' });
  write('2', { resource: 'phone' });
  send({ type: 'server.restarted' });
  expect([tablet.read(), account.isIdle, client('next').show().read()]).toEqual(['', true, '12']);
});

test('a restart repeats the write that it has interrupted', () => {
  const { account, send, client } = juliet();
  account.take({ type: 'message.accepted', message: '1', from: 'romeo' });
  account.requests.length = 0;
  send({ type: 'server.restarted' });
  expect([account.returned, client('phone').show().read()]).toEqual([[], '1']);
});

test('a restart repeats the page that may not have left the process', () => {
  const { send, client, write } = juliet();
  write('12');
  const phone = client('phone').show();
  send({ type: 'server.restarted' });
  expect([phone.read(), client('desk').show().read()]).toEqual(['12', '12']);
});

test('a session that its host has saved resumes after a restart, and takes what another has left', () => {
  const { account, send, client, write } = juliet();
  client('desk').tell('resumption.enabled').show(5);
  const phone = client('phone').tell('resumption.enabled').show().tell('stream.lost');
  write('1');
  account.effects.length = 0;
  send({ type: 'server.restarted', resumable: ['phone'] });
  expect(account.effects).toContainEqual({ type: 'startTimer', timer: 'resumptionTimeout phone', delayMs: 600_000 });
  expect([phone.tell('session.resumed').ack().read(), account.state.messages, account.store]).toEqual(['1', [], []]);
});

test('a write that fails for now is repeated, and reaches a client that has come meanwhile', () => {
  const { account, send, client, wait } = juliet();
  account.take({ type: 'message.accepted', message: '1', from: 'romeo' });
  send({ type: 'store.failed', request: account.requests.shift()!.request, isTemporary: true });
  const phone = client('phone').show();
  wait('writeRetry');
  expect([account.returned, phone.read()]).toEqual([[], '1']);
});

test('only an error that returns a message is kept for a sender who has left, and none is returned', () => {
  const { account, client, write } = juliet();
  const error = { messageType: 'error', resource: 'gone' };
  write('1', error);
  write('2', { ...error, isReturned: true });
  account.isFailing = true;
  write('3', { ...error, isReturned: true });
  account.isFailing = false;
  expect([account.returned, client('phone').show().read()]).toEqual([[], '2']);
});

test('a window limits what is unacknowledged, stored or not, and holds up no other session', () => {
  const { client, write } = juliet({ window: 2 });
  write('123');
  const phone = client('phone').tell('acks.enabled').show();
  write('456');
  expect([phone.read(), phone.ack().read(), phone.ack().read()]).toEqual(['12', '1234', '123456']);
  const desk = client('desk').show();
  write('78');
  expect([desk.read(), phone.read(), phone.ack().read()]).toEqual(['5678', '123456', '12345678']);
});

test('what was written goes to the store before what was held back (RFC 6120 §10.1)', () => {
  const { client, write } = juliet({ window: 2 });
  const phone = client('phone').tell('acks.enabled').show();
  write('123');
  phone.tell('stream.ended');
  expect(client('desk').show().read()).toBe('123');
});

test('a held copy stays behind an earlier message that waits for a new decision (RFC 6120 §10.1)', () => {
  const { account, client, write, wait } = juliet();
  write('0');
  const phone = client('phone').tell('acks.enabled');
  wait('offlineWait');
  write('1', { messageType: 'headline' });
  write('2');
  const desk = client('desk');
  phone.tell('messages.received', { upTo: 1 });
  // Both sessions wait for a page of the store. The headline is for the phone's second, and the desk's page is first.
  account.take({ type: 'timer.expired', timer: 'offlineWait desk' });
  account.take({ type: 'resource.bound', session: 'phone again', resource: 'phone' });
  account.take({ type: 'presence.available', session: 'phone again', priority: 0 });
  account.answer();
  account.take({ type: 'stream.lost', session: 'phone again' });
  account.settle();
  expect(desk.read()).toBe('12');
});

test('a chat state whose written copy is lost is decided again, although a login holds another copy', () => {
  const { client, send, write } = juliet();
  const desk = client('desk').show(-1);
  const script = client('script').tell('acks.enabled');
  send({ type: 'resource.bound', session: 'phone', resource: 'phone', roundTripMs: 1 });
  write('1', { isStorable: false });
  desk.show();
  script.tell('stream.lost');
  write('2', { isStorable: false });
  send({ type: 'stream.lost', session: 'phone' });
  expect([script.read(), desk.read()]).toEqual(['1', '12']);
});

test('a low `queueLimit` loses nothing that a client has missed during its login', () => {
  const { account, send, wait, write } = juliet({ queueLimit: 1, pageSize: 1 });
  send({ type: 'resource.bound', session: 'phone', resource: 'phone', roundTripMs: 1 });
  wait('loginWait');
  for (const text of '123') write(text, { resource: 'phone' });
  send({ type: 'acks.enabled', session: 'phone' }, { type: 'stream.lost', session: 'phone' });
  expect(account.store.map(({ message }) => message)).toEqual(['1', '2', '3']);
});

test('a chat state ends at its first receipt, also if that was of a login which then fails (DESIGN D33)', () => {
  const { account, client, send, wait, write } = juliet();
  send({ type: 'resource.bound', session: 'phone', resource: 'phone', roundTripMs: 1 });
  wait('loginWait');
  write('1', { isStorable: false, resource: 'laptop' });
  const desk = client('desk');
  send({ type: 'acks.enabled', session: 'phone' }, { type: 'stream.lost', session: 'phone' });
  expect([account.written('phone'), desk.read(), account.state.messages]).toEqual([['1'], '', []]);
});

test('a copy that is held during a login follows an earlier message that is set aside meanwhile', () => {
  const { account, client, send, write } = juliet();
  const [desk, script] = [client('desk'), client('script').tell('acks.enabled')];
  write('1');
  send({ type: 'resource.bound', session: 'phone', resource: 'phone', roundTripMs: 1 });
  write('2');
  script.tell('stream.lost');
  send({ type: 'presence.available', session: 'phone', priority: 0 });
  expect([desk.read(), account.written('phone').join('')]).toEqual(['12', '12']);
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

test('a `normal` message that is never stored returns when the session that it names ends without it', () => {
  const { account, client, write } = juliet();
  const phone = client('phone').tell('acks.enabled');
  const unstored = { messageType: 'normal', resource: 'phone', isStorable: false };
  write('1', { ...unstored, isForTheMoment: false });
  write('2', unstored);
  phone.tell('stream.ended');
  expect([phone.read(), account.returned]).toEqual(['12', ['1']]);
});

test('a client that withholds its count gets every page, as long as it shows that it reads', () => {
  const { account, client, write } = juliet({ pageSize: 1, window: 1 });
  write('123');
  const phone = client('phone').tell('acks.enabled').show();
  write('4');
  for (const upTo of [1, 2, 3]) phone.tell('messages.read', { upTo });
  expect([phone.read(), account.store.length]).toEqual(['1234', 3]);
});
