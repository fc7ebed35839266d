/** Reduced histories about sessions, presence and rooms, in which a theorem was once broken. @module */
import { expect, test } from 'vitest';
import type { Act } from '../../../../properties/simulator/generator/acts.ts';
import { woken } from '../../../../properties/simulator/theorems/push.ts';
import { faultOf, JULIET, JULIET_DESK, NURSE, NURSE_DESK, ROMEO, ROMEO_DESK } from '../written-history.ts';
import { without } from '../wrong-servers.ts';

test('a client whose line dies behind a backlog that filled its socket is given up (RFC 6120 §4.6.1)', async () => {
  const fault = await faultOf({ seed: 644427958 }, { [JULIET]: { presence: 0 } }, [
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 48, then: 'rest' },
    { do: 'read', by: JULIET, speed: 'full', then: 'rest' },
    { do: 'cut', by: JULIET, how: 'silence', step: 4, isAtStore: false, then: 130 },
    { do: 'login', by: JULIET, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a room may show a new session in, whose full JID a crash has left there', async () => {
  const fault = await faultOf({ seed: 1043914188, servers: 2 }, {}, [
    { do: 'join', by: NURSE, room: 1, nick: 'own', then: 'rest' },
    { do: 'join', by: JULIET, room: 1, nick: 'own', then: 'rest' },
    { do: 'restart', server: 0, signal: 'SIGKILL', step: 41, isAtStore: false, then: 'rest' },
    { do: 'moderate', by: ROMEO, room: 1, to: JULIET, what: 'make member', then: 'rest' },
    { do: 'presence', by: JULIET, priority: 127, content: 'capabilities', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a block of a stranger on another server says nothing of their directed presence', async () => {
  const fault = await faultOf({ seed: 974173140, servers: 2 }, { [NURSE]: { presence: 1 } }, [
    { do: 'block', by: NURSE, to: JULIET_DESK, is: false, how: 'command', then: 'rest' },
    { do: 'directed', by: JULIET, to: NURSE, isReversed: false, isFull: false, type: 'available', then: 'rest' },
    { do: 'block', by: NURSE, to: JULIET, is: true, how: 'command', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a block says nothing of presence that another server sends without a subscription', async () => {
  const fault = await faultOf({ seed: 588737695, servers: 2, contacts: 'any' }, { [NURSE]: { presence: 0 } }, [
    { do: 'presence', by: JULIET_DESK, priority: 0, then: 'rest' },
    { do: 'relogin', by: NURSE, resume: true, then: 'rest' },
    { do: 'block', by: JULIET_DESK, to: NURSE, is: true, how: 'command', then: 'rest' },
    { do: 'cut', by: NURSE, how: 'reset', step: 6, isAtStore: false, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('presence that comes while an unblocking is unanswered is still believed', async () => {
  const fault = await faultOf(
    { seed: 1658549253, servers: 2, contacts: 'both' },
    { [JULIET]: { presence: 0 }, [NURSE]: { presence: 4 } },
    [
      { do: 'doze', by: JULIET, room: 1, how: 'frozen', then: 'rest' },
      { do: 'message', by: NURSE, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'rest' },
      { do: 'block', by: JULIET, to: NURSE, is: false, how: 'command', then: 'rest' },
      { do: 'close', by: JULIET, how: 'tag', then: 'rest' },
      { do: 'subscription', by: JULIET, to: ROMEO, isReversed: true, type: 'subscribe', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a stop that closes the store under an abandoned login logs no error', async () => {
  const fault = await faultOf(
    {
      seed: 370654383,
      config: { 'archive.accounts': false, 'resumption.acrossRestarts': true },
      store: 'sqlite',
      storeLatencyMs: 40,
    },
    { [NURSE_DESK]: { transport: 'websocket', login: 'token', management: 'resumption' } },
    [
      { do: 'login', by: NURSE, then: 'rest' },
      { do: 'presence', by: NURSE_DESK, priority: 5, content: 'away', then: 'moment' },
      { do: 'message', by: NURSE, to: JULIET, isFull: false, type: 'normal', content: 'text', then: 'rest' },
      { do: 'restart', server: 1, signal: 'SIGTERM', step: 15, isAtStore: false, then: 'rest' },
      { do: 'cut', by: ROMEO_DESK, how: 'hang-up', step: 1, isAtStore: true, then: 'none' },
      { do: 'login', by: NURSE_DESK, then: 'moment' },
      { do: 'restart', server: 1, signal: 'SIGTERM', step: 0, isAtStore: false, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('the end of a session does not overtake its presence that was held back (THEOREMS T6)', async () => {
  const fault = await faultOf(
    { seed: 315437385, config: { 'resumption.queueBytes': 10000 }, bufferBytes: 4096 },
    { [JULIET]: { management: 'acks', presence: 0 }, [JULIET_DESK]: { presence: 0 } },
    [
      { do: 'read', by: JULIET_DESK, speed: 'full', then: 'rest' },
      { do: 'close', by: JULIET, how: 'tag', then: 'rest' },
      { do: 'burst', by: ROMEO, to: JULIET, isFull: true, count: 48, then: 'moment' },
      { do: 'read', by: JULIET, speed: 'slow', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a room’s goodbye to a replaced session does not overtake what was held back (THEOREMS T2)', async () => {
  const fault = await faultOf({ seed: 2020818378 }, { [JULIET]: { management: 'resumption' } }, [
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 48, then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 8, then: 'none' },
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'join', by: JULIET, room: 0, nick: 'own', then: 'rest' },
    { do: 'join', by: JULIET, room: 0, nick: 'other', then: 'rest' },
    { do: 'relogin', by: JULIET, resume: true, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('the closing tag of a link may cross the other server’s restart of the stream', async () => {
  const fault = await faultOf(
    { seed: 111331238, latencyMs: 2 },
    {
      [JULIET]: { presence: -1 },
      [JULIET_DESK]: { push: true },
      [ROMEO_DESK]: { login: 'scram', presence: 0 },
      [NURSE]: { management: 'resumption' },
    },
    [
      { do: 'misaddress', by: ROMEO_DESK, to: 'the domain', type: 'groupchat', then: 'rest' },
      { do: 'foreign', by: JULIET, manner: 'leaves out its address', then: 'rest' },
      { do: 'foreign', by: NURSE, manner: 'distrusts the certificate', then: 'rest' },
      { do: 'message', by: JULIET_DESK, to: JULIET, isFull: true, type: 'chat', content: 'text', then: 'rest' },
      { do: 'restart', server: 0, signal: 'SIGTERM', step: 6, isAtStore: false, then: 'none' },
      { do: 'foreign', by: JULIET, manner: 'refuses to acknowledge', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a session that a stop has saved may outlast a crash during that stop', async () => {
  const fault = await faultOf(
    { seed: 1672954079, config: { 'resumption.acrossRestarts': true } },
    { [NURSE_DESK]: { management: 'resumption', presence: 0 } },
    [
      { do: 'unavailable', by: JULIET_DESK, then: 'rest' },
      { do: 'message', by: NURSE_DESK, to: JULIET, isFull: false, type: 'chat', content: 'correction', then: 'rest' },
      { do: 'presence', by: JULIET, priority: 0, content: 'away', then: 'rest' },
      { do: 'restart', server: 0, signal: 'SIGTERM', step: 1, isAtStore: false, then: 'none' },
      { do: 'restart', server: 0, signal: 'SIGKILL', step: 22, isAtStore: false, then: 'none' },
      { do: 'message', by: JULIET_DESK, to: JULIET, isFull: false, type: 'chat', content: 'receipt', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a login that is refused its overflowed session binds the same full JID after that has gone', async () => {
  const fault = await faultOf(
    { seed: 820049616, config: { 'archive.accounts': false } },
    { [JULIET]: { login: 'sasl2', management: 'resumption' } },
    [
      { do: 'doze', by: JULIET, room: 1, how: 'frozen', then: 'rest' },
      { do: 'doze', by: JULIET_DESK, room: 1, how: 'reset', then: 700 },
      { do: 'chatter', by: ROMEO, room: 1, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a session that overflows as it is detached leaves nothing behind', async () => {
  const fault = await faultOf(
    {
      seed: 1597152513,
      config: { 'archive.accounts': false, 'resumption.queueBytes': 10000, 'offline.limit': 0 },
      contacts: 'any',
      latencyMs: 30,
    },
    {
      [JULIET]: { login: 'scram', management: 'resumption', roster: true },
      [JULIET_DESK]: { transport: 'starttls', management: 'resumption' },
      [NURSE]: { management: 'resumption' },
    },
    [
      { do: 'read', by: JULIET, speed: 'slow', then: 'rest' },
      { do: 'visit', by: NURSE, room: 0, then: 'rest' },
      { do: 'doze', by: NURSE, room: 0, how: 'silence', then: 'rest' },
      { do: 'doze', by: JULIET_DESK, room: 0, how: 'silence', then: 'rest' },
      { do: 'burst', by: NURSE, to: JULIET, isFull: false, count: 20, then: 'rest' },
      { do: 'visit', by: NURSE, room: 0, then: 'rest' },
      { do: 'restart', server: 0, signal: 'SIGKILL', step: 3, isAtStore: false, then: 'none' },
      { do: 'read', by: JULIET, speed: 'crawling', then: 'rest' },
      { do: 'cut', by: JULIET, how: 'hang-up', step: 2, isAtStore: true, then: 'none' },
      { do: 'burst', by: NURSE, to: JULIET, isFull: false, count: 20, then: 'none' },
      { do: 'visit', by: JULIET, room: 0, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a room whose queue is full lets its occupants leave', async () => {
  const fault = await faultOf({ seed: 552495806, config: { 'rooms.limits.waiting': 1 } }, {}, [
    { do: 'visit', by: JULIET_DESK, room: 0, then: 'none' },
    { do: 'unavailable', by: JULIET_DESK, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a session that overflows as it is detached leaves no timer', async () => {
  const fault = await faultOf(
    { seed: 1880226244, config: { 'resumption.waitingBytes': 10004, 's2s.idleMs': 5000 } },
    { [JULIET]: { management: 'resumption' }, [JULIET_DESK]: { management: 'resumption', presence: 0 } },
    [
      { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
      { do: 'burst', by: NURSE, to: JULIET, isFull: true, count: 48, then: 'rest' },
      { do: 'invisible', by: JULIET_DESK, is: false, probe: false, then: 130 },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a headline that has its fate is not listed as waiting behind a page of stored messages', async () => {
  const fault = await faultOf(
    { config: { 'resumption.acrossRestarts': true }, seed: 260689582 },
    { [JULIET]: { management: 'resumption' } },
    [
      { do: 'burst', by: JULIET_DESK, to: ROMEO, isFull: false, count: 8, then: 'rest' },
      { do: 'message', by: NURSE, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'rest' },
      { do: 'message', by: JULIET, to: ROMEO_DESK, isFull: false, type: 'normal', content: 'chat state', then: 'none' },
      { do: 'restart', server: 0, signal: 'SIGTERM', step: 12, isAtStore: false, then: 'none' },
      {
        do: 'message',
        by: ROMEO,
        to: JULIET_DESK,
        isFull: false,
        type: 'headline',
        content: 'chat state',
        then: 'rest',
      },
    ],
  );
  expect(fault).toBeUndefined();
});

test('errors of one sender that wait when their session ends do not queue behind each other for ever', async () => {
  const fault = await faultOf({ seed: 1263729721 }, { [JULIET]: { management: 'resumption' } }, [
    { do: 'block', by: JULIET_DESK, to: JULIET, is: true, how: 'list', then: 'rest' },
    { do: 'block', by: ROMEO, to: JULIET, is: true, how: 'command', then: 'rest' },
    { do: 'burst', by: JULIET, to: ROMEO, isFull: true, count: 32, then: 'moment' },
    { do: 'close', by: JULIET, how: 'bad XML', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('directed presence waits for its note, so that a crash has a goodbye', async () => {
  const fault = await faultOf(
    { seed: 1309126049, servers: 2, storeLatencyMs: 40, latencyMs: 2 },
    { [JULIET_DESK]: { transport: 'starttls' }, [ROMEO]: { push: true } },
    [
      { do: 'directed', by: NURSE, to: ROMEO, isReversed: false, isFull: true, type: 'unavailable', then: 'rest' },
      { do: 'directed', by: JULIET, to: ROMEO, isReversed: true, isFull: false, type: 'probe', then: 'rest' },
      { do: 'directed', by: NURSE, to: ROMEO, isReversed: true, isFull: true, type: 'available', then: 'none' },
      { do: 'restart', server: 0, signal: 'SIGKILL', step: 23, isAtStore: false, then: 'none' },
      { do: 'peer', to: ROMEO_DESK, stage: 'a new component', ending: 'aborts SASL, again and again', then: 'moment' },
      {
        do: 'peer',
        to: JULIET_DESK,
        stage: 'a component with a wrong secret',
        ending: 'resumes an unknown session',
        then: 'none',
      },
      {
        do: 'peer',
        to: ROMEO,
        stage: 'an authenticated client',
        ending: 'opens a stream to another domain',
        then: 'moment',
      },
      { do: 'login', by: JULIET_DESK, then: 'none' },
      { do: 'message', by: ROMEO, to: NURSE, isFull: false, type: 'chat', content: 'receipt', then: 'moment' },
      { do: 'presence', by: JULIET, priority: 0, content: 'away', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a contact who logs in while an account is being removed is not left believing in it', async () => {
  const fault = await faultOf(
    { seed: 1541079344, config: { registration: true }, contacts: 'both' },
    { [JULIET]: { presence: 0 }, [NURSE]: { presence: 0 } },
    [
      { do: 'message', by: ROMEO, to: JULIET_DESK, isFull: false, type: 'chat', content: 'text', then: 'none' },
      { do: 'remove', by: NURSE, who: 'user', then: 'none' },
      { do: 'login', by: JULIET, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('presence of another server that has waited for a login is checked after a crash of that server', async () => {
  const fault = await faultOf(
    { seed: 201119452, servers: 2, contacts: 'both', storeLatencyMs: 40, latencyMs: 2 },
    {
      [JULIET]: { transport: 'starttls', push: true },
      [ROMEO]: { login: 'token', presence: 5 },
      [ROMEO_DESK]: { presence: 1 },
      [NURSE_DESK]: { login: 'token', presence: 0 },
    },
    [
      { do: 'restart', server: 0, signal: 'SIGTERM', step: 24, then: 'none' },
      { do: 'presence', by: JULIET, priority: 0, then: 'rest' },
      { do: 'presence', by: JULIET, priority: 0, then: 'rest' },
      { do: 'restart', server: 0, signal: 'SIGKILL', step: 10, isAtStore: false, then: 'none' },
      { do: 'message', by: ROMEO, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'moment' },
      { do: 'close', by: JULIET, how: 'tag', then: 'rest' },
      { do: 'close', by: NURSE_DESK, how: 'unavailable first', then: 'moment' },
      { do: 'misaddress', by: JULIET_DESK, to: 'no such account', type: 'chat', then: 'rest' },
      {
        do: 'message',
        by: NURSE,
        to: NURSE_DESK,
        isFull: false,
        type: 'headline',
        content: 'invitation',
        then: 'rest',
      },
      { do: 'restart', server: 1, signal: 'SIGKILL', step: 7, isAtStore: true, then: 'none' },
      { do: 'close', by: ROMEO_DESK, how: 'bad frame', then: 'moment' },
      { do: 'request', by: NURSE_DESK, to: JULIET, what: 'disable push', then: 'moment' },
      { do: 'request', by: ROMEO, to: NURSE_DESK, what: 'last activity', then: 'moment' },
      { do: 'close', by: JULIET, how: 'tag', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test("a new session that reads the former one's welcome reads a goodbye too", async () => {
  const fault = await faultOf(
    { seed: 417760926, servers: 2, config: { 'resumption.queueBytes': 10001 } },
    { [JULIET]: { management: 'resumption' } },
    [
      { do: 'chatter', by: JULIET, room: 1, then: 'none' },
      { do: 'relogin', by: JULIET, resume: false, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a clock that jumps does not shorten the queue of a sleeping device', async () => {
  const fault = await faultOf({ seed: 1269138595, isPushDiscreet: true }, { [JULIET]: { management: 'resumption' } }, [
    { do: 'doze', by: JULIET, room: 0, how: 'reset', then: 'rest' },
    { do: 'visit', by: ROMEO, room: 0, then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 48, then: 'moment' },
    { do: 'clock', server: 0, aheadMs: 3456000000, then: 'rest' },
    { do: 'relogin', by: JULIET, resume: true, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a stored message in its queue does not end the session of a sleeping device', async () => {
  const fault = await faultOf(
    { seed: 1588889100, servers: 2, isPushDiscreet: true },
    { [JULIET]: { management: 'resumption' }, [JULIET_DESK]: { management: 'resumption' } },
    [
      { do: 'message', by: NURSE, to: JULIET_DESK, isFull: false, type: 'normal', content: 'text', then: 'rest' },
      { do: 'doze', by: JULIET, room: 1, how: 'reset', then: 'rest' },
      { do: 'message', by: JULIET_DESK, to: NURSE, isFull: false, type: 'chat', content: 'no-copy', then: 'rest' },
      { do: 'request', by: JULIET, to: ROMEO, what: 'bind again', then: 'rest' },
      { do: 'disk', server: 0, how: 'stall', forMs: 3000, step: 4, isAtStore: false, then: 'none' },
      { do: 'doze', by: JULIET_DESK, room: 3, how: 'reset', then: 700 },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a session that ends at the echo of its presence is not shown afterwards', async () => {
  const fault = await faultOf(
    { seed: 1272121837, contacts: 'both' },
    { [JULIET_DESK]: { management: 'resumption' }, [NURSE]: { presence: -1 } },
    [
      { do: 'read', by: JULIET_DESK, speed: 'slow', then: 'rest' },
      { do: 'flood', by: ROMEO, to: JULIET, isFull: false, content: 'long', then: 'moment' },
      { do: 'read', by: JULIET, speed: 'slow', then: 'none' },
      { do: 'read', by: JULIET_DESK, speed: 'stopped', then: 'rest' },
      { do: 'read', by: NURSE, speed: 'crawling', then: 'rest' },
      { do: 'presence', by: JULIET_DESK, priority: 0, content: 'picture', then: 'rest' },
      { do: 'login', by: JULIET_DESK, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('directed presence to the bare JID is shown at the bare JID again when its sender is unblocked', async () => {
  const fault = await faultOf({ seed: 1151414494 }, { [JULIET_DESK]: { presence: 1 } }, [
    { do: 'block', by: JULIET_DESK, to: NURSE, is: true, how: 'command', then: 'rest' },
    { do: 'directed', by: JULIET, to: NURSE, isReversed: true, isFull: false, type: 'available', then: 'rest' },
    { do: 'block', by: JULIET_DESK, to: JULIET_DESK, is: true, how: 'list', then: 'rest' },
    { do: 'unavailable', by: JULIET_DESK, then: 'rest' },
    { do: 'block', by: NURSE, to: NURSE, is: true, how: 'command', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('presence that an abandoned stream delivers after a partition leaves no ghost', async () => {
  const config = { streamManagement: false };
  const fault = await faultOf(
    { seed: 470525421, servers: 2, config, contacts: 'both', storeLatencyMs: 40, latencyMs: 30, bufferBytes: 16384 },
    {
      [JULIET]: { login: 'scram', presence: 0 },
      [JULIET_DESK]: { login: 'sasl2', presence: 0, push: true },
      [NURSE_DESK]: { transport: 'websocket', login: 'scram', presence: 0, push: true },
    },
    [
      { do: 'join', by: NURSE, room: 1, nick: 'own', then: 'rest' },
      { do: 'join', by: JULIET, room: 1, nick: 'shared', then: 'rest' },
      { do: 'join', by: JULIET_DESK, room: 1, nick: 'shared', then: 'rest' },
      { do: 'moderate', by: NURSE, room: 1, to: JULIET, what: 'private', then: 'rest' },
      { do: 'request', by: JULIET, to: NURSE, what: 'ask a service wrongly', then: 'none' },
      { do: 'link', how: 'unanswered', forMs: 120000, step: 3, isAtStore: false, server: 0, then: 'none' },
      { do: 'abort', by: JULIET, after: 3, then: 'none' },
      { do: 'presence', by: JULIET_DESK, priority: 127, content: 'busy', then: 'none' },
      { do: 'cut', by: NURSE_DESK, how: 'silence', step: 11, isAtStore: true, then: 'none' },
      { do: 'login', by: NURSE_DESK, then: 'rest' },
      { do: 'unavailable', by: JULIET, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a device that registers again under a new resourcepart is woken once for a message', async () => {
  const fault = await faultOf(
    {
      seed: 4491421,
      sizes: {
        sweepBatch: 2,
        searchPage: 3,
        historyPage: 3,
        checkBatch: 2,
        roundsPerProbe: 1,
        serverWindow: 1,
        notedMessages: 2,
        deferredLength: 1,
      },
      storeLatencyMs: 40,
      latencyMs: 30,
      links: 'mixed',
      quotesMarkup: true,
    },
    {
      [JULIET]: { login: 'scram', management: 'resumption', presence: -1, roster: true, push: true },
      [ROMEO]: { transport: 'starttls', login: 'scram', presence: 0, carbons: true, inactive: true },
    },
    [
      { do: 'presence', by: JULIET, priority: 0, then: 'rest' },
      { do: 'doze', by: JULIET, room: 0, how: 'reset', then: 'rest' },
      { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 8, then: 'rest' },
      { do: 'remove', by: JULIET, who: 'operator', then: 'none' },
      {
        do: 'message',
        by: ROMEO,
        to: JULIET,
        isFull: false,
        type: 'chat',
        content: 'text',
        then: 'rest',
        cue: 'store',
      },
      { do: 'leave', by: ROMEO, room: 1, then: 'rest' },
      { do: 'announce', to: JULIET, isFull: false, type: 'normal', content: 'text', sender: 'a user', then: 'rest' },
      { do: 'announce', to: JULIET, isFull: true, type: 'chat', content: 'text', sender: 'a user', then: 'moment' },
      { do: 'join', by: JULIET, room: 1, nick: 'own', then: 'moment' },
      { do: 'close', by: JULIET, how: 'tag', then: 'rest' },
      { do: 'login', by: ROMEO, then: 'none' },
      { do: 'disk', server: 0, how: 'stall', forMs: 100, then: 'none' },
      { do: 'presence', by: JULIET, priority: 0, then: 'none' },
      {
        do: 'message',
        by: ROMEO,
        to: JULIET,
        isFull: false,
        type: 'chat',
        content: 'no-permanent-store',
        then: 'none',
        cue: 'bound',
      },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a burst that fills a socket for a moment goes to no other client', async () => {
  const fault = await faultOf(
    {
      seed: 611184644,
      servers: 2,
      sizes: {
        sweepBatch: 2,
        searchPage: 2,
        historyPage: 2,
        checkBatch: 1,
        clientWindow: 2,
        socketCopies: 2,
        notedMessages: 1,
        deferredLength: 600,
        groupPushes: 2,
      },
      contacts: 'any',
      storeLatencyMs: 2,
      latencyMs: 2,
      timerLatenessMs: 50,
      bufferBytes: 4096,
      links: 'dialback',
    },
    {
      [JULIET]: { login: 'scram', presence: 0 },
      [JULIET_DESK]: { login: 'scram', presence: 1, roster: true, push: true },
      [ROMEO]: { login: 'scram', presence: -1, push: true, inactive: true },
      [ROMEO_DESK]: { transport: 'starttls', login: 'scram', management: 'resumption', roster: true },
      [NURSE]: { transport: 'websocket', management: 'acks', presence: 0 },
      [NURSE_DESK]: { transport: 'starttls', login: 'token', presence: 5, inactive: true },
    },
    [
      { do: 'relogin', by: JULIET, resume: true, then: 'moment' },
      { do: 'invisible', by: JULIET, is: true, probe: true, then: 'moment' },
      { do: 'invisible', by: ROMEO_DESK, is: false, probe: true, then: 'rest' },
      { do: 'read', by: JULIET, speed: 'full', then: 'rest' },
      { do: 'close', by: JULIET, how: 'half-close', then: 'none' },
      { do: 'burst', by: ROMEO, to: JULIET_DESK, isFull: false, count: 32, then: 'moment' },
      { do: 'burst', by: ROMEO, to: ROMEO_DESK, isFull: false, count: 20, then: 'moment' },
      { do: 'close', by: JULIET, how: 'bad XML', then: 130 },
      { do: 'subscription', by: JULIET_DESK, to: ROMEO_DESK, isReversed: true, type: 'unsubscribe', then: 130 },
      { do: 'block', by: NURSE_DESK, to: NURSE, is: true, how: 'command', then: 'none' },
      { do: 'invisible', by: NURSE, is: false, probe: false, then: 'moment' },
      { do: 'close', by: ROMEO, how: 'tag', then: 'moment' },
      { do: 'close', by: JULIET, how: 'unavailable first', then: 'rest' },
      { do: 'close', by: JULIET, how: 'unavailable first', then: 'moment' },
      { do: 'invisible', by: JULIET_DESK, is: true, probe: true, then: 'rest' },
      { do: 'read', by: ROMEO_DESK, speed: 'stopped', then: 'moment' },
      { do: 'directed', by: JULIET, to: NURSE, isReversed: false, isFull: true, type: 'probe', then: 'rest' },
      { do: 'close', by: JULIET, how: 'stream error', then: 'rest' },
      { do: 'block', by: NURSE, to: NURSE, is: true, how: 'command', then: 'moment' },
      { do: 'login', by: JULIET, then: 'moment' },
      { do: 'block', by: NURSE_DESK, to: ROMEO, is: true, how: 'command', then: 'rest' },
      { do: 'login', by: JULIET, then: 'moment' },
      { do: 'invisible', by: JULIET, is: true, probe: true, then: 'moment' },
      { do: 'invisible', by: JULIET, is: true, probe: true, then: 'rest' },
      { do: 'read', by: NURSE, speed: 'stopped', then: 'moment' },
      { do: 'login', by: ROMEO, then: 'rest' },
      { do: 'subscription', by: JULIET, to: NURSE_DESK, isReversed: false, type: 'subscribed', then: 'none' },
      { do: 'flood', by: ROMEO, to: JULIET_DESK, isFull: false, content: 'text', then: 'rest', cue: 'store' },
      { do: 'relogin', by: ROMEO, resume: true, then: 'rest' },
      { do: 'burst', by: ROMEO, to: NURSE_DESK, isFull: false, count: 48, then: 'rest' },
      { do: 'flood', by: ROMEO, to: JULIET_DESK, isFull: false, content: 'text', then: 'moment' },
      { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 32, then: 'none' },
      { do: 'flood', by: JULIET, to: JULIET, isFull: false, content: 'long', then: 'rest' },
      {
        do: 'directed',
        by: JULIET_DESK,
        to: NURSE_DESK,
        isReversed: false,
        isFull: true,
        type: 'unavailable',
        then: 'rest',
      },
      { do: 'block', by: JULIET_DESK, to: JULIET, is: true, how: 'command', then: 'moment' },
      { do: 'read', by: ROMEO, speed: 'crawling', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a read marker counts right after a resumption has failed (XEP-0333 §4)', async () => {
  const fault = await faultOf({ seed: 1152917135, hasGroup: true }, { [JULIET_DESK]: { management: 'resumption' } }, [
    { do: 'login', by: JULIET_DESK, then: 'rest' },
    { do: 'restart', server: 0, signal: 'SIGKILL', step: 0, then: 'rest' },
    { do: 'push', by: JULIET, is: true, then: 'rest' },
    { do: 'visit', by: ROMEO, room: 0, then: 10 },
    { do: 'mark', by: JULIET_DESK, isGroup: true, isLast: true, then: 'rest' },
    { do: 'visit', by: ROMEO, room: 0, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('the application is told of what a replaced session leaves to one that opts out', async () => {
  const fault = await faultOf(
    { seed: 1410005160, bufferBytes: 16384, webhooks: { trouble: 'slow', asksForMissed: false } },
    {
      [JULIET]: { presence: -1, bindPauseMs: 150, asksForSession: true },
      [NURSE]: { bindPauseMs: 150, asksForSession: true },
    },
    [
      { do: 'presence', by: NURSE, priority: 127, content: 'capabilities', then: 'moment' },
      { do: 'presence', by: JULIET, priority: 0, content: 'picture', then: 'none' },
      { do: 'burst', by: NURSE, to: JULIET, isFull: true, count: 20, then: 'moment' },
      { do: 'read', by: JULIET, speed: 'stopped', then: 'moment' },
      { do: 'relogin', by: JULIET, resume: false, then: 'rest' },
      { do: 'relogin', by: JULIET, resume: false, then: 'none' },
      { do: 'burst', by: NURSE, to: JULIET, isFull: true, count: 8, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a notification that waits ends with the removal of its account', async () => {
  const fault = await faultOf(
    { seed: 144664161, bufferBytes: 16384 },
    { [JULIET_DESK]: { management: 'resumption' } },
    [
      { do: 'doze', by: JULIET_DESK, room: 0, how: 'silence', then: 'rest' },
      { do: 'visit', by: ROMEO, room: 0, then: 'rest' },
      { do: 'remove', by: JULIET, who: 'operator', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a removal excuses no notification that was due long before', async () => {
  const acts: Act[] = [
    { do: 'doze', by: JULIET_DESK, room: 0, how: 'silence', then: 'rest' },
    { do: 'visit', by: ROMEO, room: 0, then: 'rest' },
    { do: 'login', by: NURSE, then: 130 },
    { do: 'remove', by: JULIET, who: 'operator', then: 'rest' },
  ];
  const history = [{ seed: 144664161 }, { [JULIET_DESK]: { management: 'resumption' } }, acts] as const;
  expect(await faultOf(...history)).toBeUndefined();
  expect(await faultOf(...history, { ...without(/last-message-body/), only: [woken] })).toMatch(/is not woken/);
});

test('observers learn the decision about a message that waits while its account is removed', async () => {
  const fault = await faultOf({ seed: 1761920341, bufferBytes: 16384 }, {}, [
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: NURSE, to: JULIET, isFull: true, count: 48, then: 'rest' },
    { do: 'dismiss', by: JULIET, isRevoked: false, then: 'rest' },
    { do: 'login', by: NURSE, then: 'moment' },
    { do: 'remove', by: JULIET_DESK, who: 'operator', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a subscription ends with the room, when its only owner is removed', async () => {
  const fault = await faultOf({ seed: 1618283172, hasMarket: true }, {}, [
    { do: 'follow', by: JULIET, how: 'subscribe', then: 'rest' },
    { do: 'remove', by: ROMEO, who: 'operator', then: 'rest' },
    { do: 'follow', by: ROMEO, how: 'enter for the history', then: 'rest' },
    { do: 'post', by: ROMEO, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a message is not missed if a slow client without presence reads it after its session has ended', async () => {
  const webhooks = { trouble: 'down', asksForMissed: false } as const;
  const link = { do: 'link', isAtStore: false, server: 0, then: 'rest' } as const;
  const fault = await faultOf({ seed: 242222751, bufferBytes: 16384, quotesMarkup: true, webhooks }, {}, [
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 20, then: 'rest' },
    { ...link, how: 'reset', forMs: 500, step: 2 },
    { do: 'close', by: JULIET, how: 'unavailable first', then: 'rest' },
    { do: 'login', by: JULIET, then: 'rest' },
    { ...link, how: 'reset', forMs: 120_000, step: 32 },
    { do: 'unavailable', by: JULIET, then: 'rest' },
    { ...link, how: 'unanswered', forMs: 8000, step: 0 },
    { ...link, how: 'partition', forMs: 120_000, step: 32 },
    { do: 'close', by: NURSE, how: 'bad XML', then: 'rest' },
    { do: 'close', by: JULIET, how: 'tag', then: 'rest' },
    { do: 'close', by: JULIET, how: 'stream error', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a client gets no carbon of what it has written to its own account in an earlier session', async () => {
  const devices = {
    [JULIET]: { login: 'token', management: 'resumption' },
    [JULIET_DESK]: { presence: -1, carbons: true },
  } as const;
  const fault = await faultOf({ seed: 814480867, storeLatencyMs: 2, bufferBytes: 16384 }, devices, [
    { do: 'close', by: JULIET, how: 'stream error', then: 'rest' },
    { do: 'login', by: JULIET, then: 'rest' },
    { do: 'message', by: JULIET_DESK, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'moment' },
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'close', by: JULIET_DESK, how: 'bad XML', then: 'rest' },
    { do: 'join', by: JULIET_DESK, room: 1, nick: 'shared', then: 'rest' },
    { do: 'abort', by: JULIET, after: 4, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a login with resumption that ends during a stop is suspended at once (THEOREMS T12)', async () => {
  const devices = {
    [JULIET]: { login: 'token', management: 'resumption', transport: 'websocket' },
    [ROMEO]: { roster: true, push: true },
  } as const;
  const acts: Act[] = [
    { do: 'cut', by: JULIET, how: 'reset', step: 4, isAtStore: false, then: 'none' },
    { do: 'message', by: ROMEO, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'moment' },
    { do: 'restart', server: 0, signal: 'SIGTERM', step: 4, isAtStore: true, then: 'none' },
    { do: 'message', by: JULIET, to: JULIET, isFull: false, type: 'headline', content: 'event', then: 'rest' },
  ];
  expect(await faultOf({ seed: 10, storeLatencyMs: 2, latencyMs: 2 }, devices, acts)).toBeUndefined();
});

test('a rest waits for a session whose login expires while another drains (THEOREMS T6)', async () => {
  const devices = {
    [JULIET]: { presence: 0 },
    [ROMEO]: { jwtSeconds: 154 },
    [JULIET_DESK]: { presence: 0, jwtSeconds: 154 },
  };
  const fault = await faultOf({ seed: 1, servers: 2, hasJwt: true }, devices, [
    { do: 'login', by: JULIET, then: 'rest' },
    { do: 'login', by: ROMEO, then: 'rest' },
    { do: 'login', by: JULIET_DESK, then: 'rest' },
    { do: 'join', by: JULIET_DESK, room: 1, nick: 'own', then: 130 },
    { do: 'link', how: 'silence', forMs: 120_000, step: 0, isAtStore: false, server: 0, then: 'rest' },
    { do: 'request', by: JULIET, to: ROMEO, what: 'ping', then: 10 },
  ]);
  expect(fault).toBeUndefined();
});

test("a removal between two processes waits for a sibling's slow stop (THEOREMS T7)", async () => {
  const settings = { seed: 2, servers: 2, areSiblings: true, contacts: 'both' } as const;
  const config = { 'resumption.acrossRestarts': true };
  const fault = await faultOf({ ...settings, config }, { [JULIET]: { management: 'resumption', roster: true } }, [
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'remove', by: NURSE, who: 'operator', isStopped: true, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});
