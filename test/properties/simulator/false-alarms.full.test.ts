/** Reduced histories in which the server is right, and which a judge can easily take for a fault. @module */
import { expect, test } from 'vitest';
import type { Act } from '../../../properties/simulator/generator/acts.ts';
import { faultOf, JULIET, JULIET_DESK, NURSE, NURSE_DESK, ROMEO, ROMEO_DESK } from './written-history.ts';
import { deafTo } from './wrong-servers.ts';

test('a crash may cut off a login that follows a stop', async () => {
  const fault = await faultOf({ seed: 476883766 }, { [ROMEO]: { login: 'scram', management: 'resumption' } }, [
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 20, then: 'rest' },
    { do: 'restart', server: 0, signal: 'SIGTERM', step: 0, then: 'none' },
    { do: 'presence', by: ROMEO_DESK, priority: 1, then: 'rest' },
    { do: 'read', by: JULIET, speed: 'slow', then: 'none' },
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 8, then: 'moment' },
    { do: 'restart', server: 0, signal: 'SIGKILL', step: 10, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a crash may come amid logins and subscriptions across two servers', async () => {
  const fault = await faultOf(
    { seed: 5411013, servers: 2, latencyMs: 2 },
    {
      [JULIET]: { login: 'scram', management: 'resumption', presence: 0, roster: true, push: true },
      [ROMEO]: { transport: 'starttls', login: 'scram' },
      [NURSE]: { roster: true },
    },
    [
      { do: 'message', by: NURSE, to: NURSE, isFull: true, type: 'error', content: 'text', then: 'rest' },
      { do: 'subscription', by: ROMEO_DESK, to: ROMEO_DESK, isReversed: false, type: 'subscribe', then: 'rest' },
      { do: 'restart', server: 0, signal: 'SIGKILL', step: 36, then: 'none' },
      { do: 'subscription', by: NURSE_DESK, to: ROMEO, isReversed: true, type: 'subscribed', then: 'moment' },
      { do: 'roster', by: NURSE, to: NURSE, change: 'get', then: 'moment' },
      { do: 'subscription', by: JULIET, to: NURSE_DESK, isReversed: false, type: 'subscribe', then: 'moment' },
      { do: 'subscription', by: JULIET, to: ROMEO, isReversed: false, type: 'subscribed', then: 'none' },
      { do: 'subscription', by: JULIET_DESK, to: NURSE, isReversed: true, type: 'subscribed', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a silent client has its time from when the server writes to it', async () => {
  const fault = await faultOf({ seed: 914590108, config: { 'limits.maxQueuedBytes': 65540 } }, {}, [
    { do: 'doze', by: JULIET, room: 0, how: 'frozen', then: 'rest' },
    { do: 'message', by: JULIET, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'rest' },
    { do: 'presence', by: JULIET, priority: 0, then: 10 },
    { do: 'login', by: JULIET_DESK, then: 'rest' },
    { do: 'doze', by: JULIET, room: 0, how: 'silence', then: 'rest' },
    { do: 'close', by: NURSE, how: 'bad XML', then: 'rest' },
    { do: 'carbons', by: JULIET_DESK, is: true, then: 'rest' },
    { do: 'message', by: NURSE, to: JULIET, isFull: true, type: 'groupchat', content: 'event', then: 'rest' },
    { do: 'carbons', by: NURSE, is: true, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('phones may sleep until their sessions have ended', async () => {
  const fault = await faultOf(
    { seed: 1774451482 },
    { [JULIET]: { management: 'resumption' }, [JULIET_DESK]: { management: 'resumption' } },
    [
      { do: 'doze', by: JULIET, room: 0, how: 'reset', then: 'rest' },
      { do: 'doze', by: JULIET_DESK, room: 0, how: 'reset', then: 'rest' },
      { do: 'message', by: ROMEO, to: JULIET_DESK, isFull: true, type: 'chat', content: 'text', then: 'rest' },
      { do: 'doze', by: JULIET, room: 0, how: 'reset', then: 'rest' },
      { do: 'push', by: ROMEO, is: true, then: 700 },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a message may be stored late, while its recipient closes its stream', async () => {
  const fault = await faultOf(
    { seed: 1671020103, latencyMs: 30 },
    {
      [JULIET]: { login: 'scram', management: 'resumption', presence: -1 },
      [NURSE]: { login: 'scram', carbons: true },
    },
    [
      { do: 'message', by: NURSE, to: JULIET, isFull: false, type: 'normal', content: 'text', then: 'rest' },
      { do: 'join', by: JULIET, room: 1, nick: 'shared', then: 'moment' },
      { do: 'message', by: NURSE, to: JULIET, isFull: true, type: 'chat', content: 'text', then: 'none' },
      { do: 'message', by: NURSE, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'moment' },
      { do: 'close', by: JULIET, how: 'tag', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a message has one explanation when its reader has stopped and its queue is full', async () => {
  const fault = await faultOf(
    { seed: 934078061, config: { push: false, 'limits.maxQueuedBytes': 65536 }, storeLatencyMs: 2, bufferBytes: 65536 },
    { [JULIET]: { presence: 0 }, [JULIET_DESK]: { login: 'token' }, [ROMEO]: { presence: 2 } },
    [
      { do: 'message', by: ROMEO, to: JULIET, isFull: false, type: 'normal', content: 'text', then: 'rest' },
      { do: 'cut', by: ROMEO, how: 'hang-up', then: 'rest' },
      { do: 'read', by: JULIET_DESK, speed: 'slow', then: 'rest' },
      { do: 'read', by: ROMEO, speed: 'stopped', then: 'rest' },
      { do: 'burst', by: ROMEO, to: ROMEO, isFull: true, count: 8, then: 'rest' },
      { do: 'burst', by: JULIET, to: ROMEO, isFull: false, count: 8, then: 'none' },
      { do: 'unavailable', by: ROMEO, then: 'rest' },
      { do: 'cut', by: JULIET, how: 'reset', then: 'rest' },
      { do: 'close', by: JULIET, how: 'half-close', then: 'rest' },
      { do: 'cut', by: JULIET_DESK, how: 'reset', then: 'rest' },
      { do: 'burst', by: JULIET, to: JULIET_DESK, isFull: true, count: 20, then: 'rest' },
      { do: 'relogin', by: JULIET_DESK, resume: true, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('without an archive, a crash may lose what a dead socket has just given back', async () => {
  const fault = await faultOf({ seed: 1536000116, config: { 'archive.accounts': false } }, {}, [
    { do: 'relogin', by: JULIET, resume: true, then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET, isFull: true, count: 20, then: 'moment' },
    { do: 'cut', by: JULIET, how: 'reset', step: 36, isAtStore: true, then: 'none' },
    { do: 'cut', by: JULIET, how: 'silence', then: 'moment' },
    { do: 'restart', server: 0, signal: 'SIGKILL', step: 6, isAtStore: true, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a stop of one server accepts nothing for the clients of the other', async () => {
  const fault = await faultOf({ seed: 922894948, servers: 2 }, {}, [
    { do: 'read', by: JULIET_DESK, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: JULIET_DESK, to: ROMEO_DESK, isFull: true, count: 20, then: 'none' },
    { do: 'restart', server: 0, signal: 'SIGTERM', step: 0, isAtStore: false, then: 'moment' },
    { do: 'restart', server: 1, signal: 'SIGTERM', step: 7, isAtStore: true, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a client that finds the message of a program in its archive has read it', async () => {
  const fault = await faultOf({ seed: 684866619 }, {}, [
    { do: 'announce', to: JULIET_DESK, isFull: true, type: 'chat', content: 'long', sender: 'a user', then: 'rest' },
    { do: 'request', by: JULIET, to: ROMEO, what: 'read the archive', then: 'rest' },
    { do: 'presence', by: JULIET, priority: 0, content: 'idle', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a client that was available earlier is one without presence, too', async () => {
  const fault = await faultOf(
    { seed: 780622429, config: { 'archive.accounts': false } },
    { [JULIET]: { presence: 1 } },
    [
      { do: 'unavailable', by: JULIET, then: 'rest' },
      { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 48, then: 'moment' },
      { do: 'cut', by: JULIET, how: 'reset', step: 22, isAtStore: true, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a carbon of an error tells the sender, too', async () => {
  const fault = await faultOf(
    { seed: 1823768721, servers: 2 },
    { [ROMEO]: { management: 'resumption' }, [ROMEO_DESK]: { carbons: true } },
    [
      { do: 'subscription', by: ROMEO_DESK, to: NURSE, isReversed: false, type: 'unsubscribe', then: 'rest' },
      { do: 'link', how: 'partition', forMs: 120000, step: 8, isAtStore: false, server: 0, then: 'rest' },
      { do: 'burst', by: ROMEO, to: ROMEO_DESK, isFull: false, count: 8, then: 'rest' },
      { do: 'read', by: ROMEO, speed: 'stopped', then: 130 },
    ],
  );
  expect(fault).toBeUndefined();
});

test('what a link sends again may be new to another session, and late', async () => {
  const fault = await faultOf(
    { seed: 376382357, servers: 2, config: { 'limits.maxQueuedBytes': 65536 } },
    {
      [JULIET]: { management: 'resumption' },
      [JULIET_DESK]: { transport: 'starttls' },
      [NURSE]: { transport: 'websocket', login: 'scram', management: 'resumption', roster: true },
    },
    [
      { do: 'burst', by: NURSE, to: JULIET, isFull: true, count: 32, then: 'none' },
      { do: 'burst', by: NURSE, to: JULIET_DESK, isFull: true, count: 32, then: 'moment' },
      { do: 'read', by: JULIET, speed: 'crawling', then: 'moment' },
      { do: 'login', by: JULIET_DESK, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a session that a new password ends may drain for a room that has forgotten it', async () => {
  const fault = await faultOf(
    { seed: 2051375226, servers: 2 },
    { [JULIET]: { management: 'resumption', presence: -1 } },
    [
      { do: 'doze', by: JULIET, room: 1, how: 'frozen', then: 'rest' },
      { do: 'restart', server: 1, signal: 'SIGKILL', step: 0, isAtStore: false, then: 'rest' },
      { do: 'doze', by: NURSE, room: 0, how: 'reset', then: 700 },
      { do: 'password', by: JULIET, who: 'operator', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a flood that waits for its rate is not at rest', async () => {
  const fault = await faultOf(
    { seed: 146528055, config: { 'limits.stanzasPerSecond': 24 }, isPushDiscreet: true },
    {},
    [{ do: 'flood', by: ROMEO, to: JULIET, isFull: false, content: 'text', then: 'rest' }],
  );
  expect(fault).toBeUndefined();
});

test('a clock that jumps ahead shortens the queue of a sleeping device', async () => {
  const fault = await faultOf({ seed: 1037251004 }, { [JULIET]: { management: 'resumption' } }, [
    { do: 'doze', by: JULIET, room: 0, how: 'frozen', then: 'rest' },
    { do: 'cut', by: JULIET, how: 'reset', step: 14, isAtStore: false, then: 'rest' },
    { do: 'chatter', by: ROMEO, room: 0, then: 'moment' },
    { do: 'clock', server: 0, aheadMs: 3456000000, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a message that a saved session has not confirmed goes to the next client', async () => {
  const fault = await faultOf(
    { seed: 1468485125, config: { 'resumption.acrossRestarts': true }, isPushDiscreet: true },
    { [JULIET]: { management: 'resumption' }, [JULIET_DESK]: { presence: 0 } },
    [
      { do: 'presence', by: JULIET, priority: 0, then: 'rest' },
      { do: 'message', by: ROMEO, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'none' },
      { do: 'restart', server: 0, signal: 'SIGTERM', step: 4, then: 'rest' },
      { do: 'login', by: JULIET_DESK, then: 'rest' },
      { do: 'message', by: JULIET, to: JULIET, isFull: true, type: 'chat', content: 'text', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a client that opts out at once leaves what was set aside', async () => {
  const fault = await faultOf(
    { seed: 35552087, storeLatencyMs: 2, latencyMs: 2 },
    {
      [JULIET]: { login: 'scram', carbons: true },
      [JULIET_DESK]: { management: 'resumption', push: true },
      [ROMEO]: { login: 'token' },
      [NURSE_DESK]: { transport: 'websocket', presence: 0 },
    },
    [
      { do: 'burst', by: JULIET, to: ROMEO, isFull: false, count: 8, then: 'rest' },
      { do: 'presence', by: JULIET_DESK, priority: -1, content: 'away', then: 'moment' },
      { do: 'message', by: ROMEO, to: NURSE_DESK, isFull: false, type: 'chat', content: 'reaction', then: 'none' },
      { do: 'read', by: JULIET, speed: 'crawling', then: 'moment' },
      { do: 'presence', by: NURSE_DESK, priority: -1, content: 'plain', then: 'none' },
      {
        do: 'message',
        by: NURSE_DESK,
        to: JULIET_DESK,
        isFull: false,
        type: 'normal',
        content: 'text',
        then: 'moment',
      },
      { do: 'burst', by: JULIET, to: JULIET_DESK, isFull: true, count: 20, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a reading over a silent line is not confirmed', async () => {
  const fault = await faultOf(
    { seed: 11597284, servers: 2, contacts: 'both' },
    { [JULIET]: { management: 'resumption', presence: 0 }, [JULIET_DESK]: { presence: 0 } },
    [
      { do: 'login', by: JULIET, then: 'rest' },
      { do: 'message', by: NURSE, to: JULIET, isFull: true, type: 'chat', content: 'text', then: 'none' },
      { do: 'cut', by: JULIET, how: 'silence', step: 4, isAtStore: false, then: 'rest' },
      { do: 'keepalive', by: JULIET_DESK, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a room answers a repetition whose first answer was lost', async () => {
  const fault = await faultOf({ seed: 861542258, servers: 2, config: { 'limits.maxQueuedBytes': 65540 } }, {}, [
    { do: 'chatter', by: ROMEO, room: 1, then: 'moment' },
    { do: 'visit', by: NURSE, room: 1, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a message that would be bounced goes to no later client', async () => {
  const fault = await faultOf(
    { seed: 406099977, config: { 'resumption.acrossRestarts': true } },
    { [JULIET]: { management: 'resumption' } },
    [
      { do: 'presence', by: JULIET, priority: 0, then: 'rest' },
      { do: 'restart', server: 0, signal: 'SIGTERM', step: 4, then: 'rest' },
      { do: 'assortment', by: NURSE_DESK, to: NURSE, isFull: true, type: 'normal', then: 'rest' },
      { do: 'presence', by: JULIET_DESK, priority: 0, content: 'plain', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a crash ends a stop that has saved a session without a goodbye', async () => {
  const fault = await faultOf(
    { seed: 519967197, config: { 'resumption.acrossRestarts': true }, contacts: 'both', latencyMs: 2 },
    {
      [JULIET]: { login: 'sasl2', management: 'acks' },
      [JULIET_DESK]: { presence: 0 },
      [ROMEO_DESK]: { login: 'token', management: 'acks' },
      [NURSE_DESK]: { transport: 'websocket', login: 'token', management: 'resumption', presence: 0 },
    },
    [
      { do: 'carbons', by: JULIET_DESK, is: true, then: 'rest' },
      { do: 'read', by: JULIET_DESK, speed: 'stopped', then: 'rest' },
      { do: 'burst', by: JULIET, to: ROMEO, isFull: false, count: 8, then: 'rest' },
      { do: 'cut', by: JULIET_DESK, how: 'reset', then: 'rest' },
      { do: 'close', by: JULIET, how: 'bad frame', then: 'rest' },
      { do: 'close', by: JULIET, how: 'tag', then: 'rest' },
      { do: 'presence', by: NURSE_DESK, priority: 5, content: 'busy', then: 'rest' },
      { do: 'login', by: ROMEO_DESK, then: 'rest' },
      { do: 'close', by: JULIET, how: 'tag', then: 'rest' },
      { do: 'presence', by: JULIET, priority: 5, content: 'busy', then: 'rest' },
      { do: 'presence', by: JULIET_DESK, priority: 5, content: 'away', then: 'none' },
      { do: 'restart', server: 1, signal: 'SIGKILL', step: 11, isAtStore: false, then: 'none' },
      { do: 'restart', server: 0, signal: 'SIGTERM', step: 0, isAtStore: false, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a client withdraws its presence before it has taken over what was set aside', async () => {
  const fault = await faultOf(
    { seed: 1256182667, servers: 2, latencyMs: 2 },
    {
      [JULIET]: { transport: 'websocket', login: 'scram', presence: 5 },
      [JULIET_DESK]: { transport: 'websocket', login: 'sasl2' },
      [ROMEO]: { login: 'sasl2' },
    },
    [
      { do: 'presence', by: JULIET_DESK, priority: 5, content: 'picture', then: 'rest' },
      { do: 'cut', by: JULIET_DESK, how: 'silence', step: 31, isAtStore: false, then: 'none' },
      { do: 'cut', by: ROMEO, how: 'hang-up', step: 46, isAtStore: false, then: 'none' },
      { do: 'burst', by: ROMEO, to: JULIET, isFull: true, count: 8, then: 'none' },
      { do: 'login', by: JULIET_DESK, then: 'moment' },
      { do: 'burst', by: ROMEO, to: ROMEO, isFull: false, count: 32, then: 'none' },
      { do: 'close', by: JULIET, how: 'unavailable first', then: 'moment' },
      { do: 'presence', by: ROMEO, priority: -1, content: 'busy', then: 'moment' },
      { do: 'message', by: ROMEO, to: JULIET_DESK, isFull: true, type: 'chat', content: 'text', then: 'moment' },
      { do: 'message', by: JULIET_DESK, to: JULIET, isFull: false, type: 'error', content: 'text', then: 'moment' },
      { do: 'burst', by: ROMEO, to: JULIET, isFull: true, count: 32, then: 'moment' },
      { do: 'login', by: JULIET, then: 'moment' },
      { do: 'unavailable', by: JULIET, then: 'none' },
      { do: 'presence', by: ROMEO, priority: 0, content: 'capabilities', then: 'none' },
      { do: 'cut', by: JULIET, how: 'reset', step: 4, isAtStore: false, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a client that has stopped reading has confirmed nothing, though it reads again later', async () => {
  const fault = await faultOf(
    { seed: 143041360, isPushDiscreet: true },
    { [JULIET]: { management: 'resumption', presence: 0 } },
    [
      { do: 'doze', by: JULIET, room: 0, how: 'reset', then: 'rest' },
      { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 8, then: 'rest' },
      {
        do: 'peer',
        to: ROMEO,
        stage: 'a server that claims a domain by certificate',
        ending: 'sends bad XML',
        then: 'moment',
      },
      { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
      { do: 'message', by: JULIET_DESK, to: JULIET, isFull: false, type: 'normal', content: 'no-store', then: 130 },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a message that is written just before <enable/> may stay in the socket of a client that does not read', async () => {
  const fault = await faultOf(
    { seed: 1856611916, storeLatencyMs: 2 },
    { [JULIET_DESK]: { management: 'acks', roster: true }, [NURSE]: { login: 'sasl2', presence: 0 } },
    [
      { do: 'say', by: NURSE, room: 1, then: 'rest' },
      { do: 'close', by: JULIET_DESK, how: 'unavailable first', then: 'moment' },
      { do: 'message', by: ROMEO_DESK, to: JULIET_DESK, isFull: true, type: 'chat', content: 'private', then: 'none' },
      {
        do: 'message',
        by: ROMEO,
        to: JULIET_DESK,
        isFull: true,
        type: 'chat',
        content: 'no-permanent-store',
        then: 'none',
      },
      { do: 'cut', by: NURSE, how: 'reset', step: 0, isAtStore: false, then: 'moment' },
      { do: 'read', by: JULIET_DESK, speed: 'stopped', then: 'rest' },
      { do: 'presence', by: JULIET, priority: 1, content: 'away', then: 'rest' },
      { do: 'close', by: JULIET_DESK, how: 'bad XML', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('an inactive client reads long afterwards what a failed link has repeated', async () => {
  const fault = await faultOf(
    { seed: 585984309, servers: 2, contacts: 'both', timerLatenessMs: 50 },
    { [JULIET]: { presence: 5 }, [NURSE]: { inactive: true } },
    [
      { do: 'join', by: NURSE, room: 0, nick: 'shared', then: 'rest' },
      { do: 'join', by: JULIET, room: 0, nick: 'own', then: 'rest' },
      { do: 'link', how: 'reset', forMs: 120000, step: 9, isAtStore: false, server: 1, then: 'none' },
      { do: 'link', how: 'reset', forMs: 120000, step: 3, isAtStore: false, server: 0, then: 'none' },
      { do: 'close', by: JULIET, how: 'tag', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a crash recovers nothing from entries of the archive that have expired', async () => {
  const fault = await faultOf({ seed: 23660993 }, { [JULIET]: { presence: 0 } }, [
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 20, then: 'rest' },
    { do: 'clock', server: 0, aheadMs: 3456000000, then: 'rest' },
    { do: 'message', by: JULIET_DESK, to: JULIET, isFull: false, type: 'headline', content: 'text', then: 'rest' },
    { do: 'restart', server: 0, signal: 'SIGKILL', step: 7, isAtStore: false, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a saved session expires when the clock jumps during the stop', async () => {
  const fault = await faultOf(
    { seed: 238095675, config: { 'resumption.acrossRestarts': true } },
    { [JULIET]: { management: 'resumption' } },
    [
      { do: 'read', by: JULIET, speed: 'slow', then: 'rest' },
      { do: 'restart', server: 0, signal: 'SIGTERM', step: 0, isAtStore: false, then: 'moment' },
      { do: 'clock', server: 0, aheadMs: 3456000000, then: 'rest' },
      { do: 'say', by: JULIET, room: 0, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a request for an upload service that is switched off needs a link', async () => {
  const fault = await faultOf(
    { seed: 73781221, config: { 'files.enabled': false } },
    { [JULIET]: { transport: 'websocket', login: 'scram' } },
    [
      { do: 'moderate', by: 0, room: 0, to: 0, what: 'ban', then: 'rest' },
      { do: 'link', how: 'partition', forMs: 8000, step: 12, isAtStore: false, server: 0, then: 'none' },
      { do: 'message', by: NURSE, to: JULIET, isFull: true, type: 'chat', content: 'text', then: 'moment' },
      { do: 'request', by: JULIET, to: ROMEO, what: 'upload slot', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('what a socket gives back may have been read in the archive by another client', async () => {
  const fault = await faultOf({ seed: 653214753 }, {}, [
    { do: 'read', by: JULIET_DESK, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET_DESK, isFull: false, count: 8, then: 'rest' },
    { do: 'request', by: JULIET, to: ROMEO, what: 'read the archive', then: 'rest' },
    { do: 'presence', by: JULIET, priority: 0, content: 'idle', then: 'rest' },
    { do: 'restart', server: 0, signal: 'SIGTERM', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a saved message is listed nowhere while the recovery waits for the store', async () => {
  const fault = await faultOf(
    { seed: 1081957243, config: { 'archive.accounts': false, 'resumption.acrossRestarts': true }, store: 'batched' },
    { [JULIET_DESK]: { management: 'resumption', roster: true }, [ROMEO]: { management: 'resumption', roster: true } },
    [
      { do: 'close', by: JULIET_DESK, how: 'bad XML', then: 'rest' },
      { do: 'message', by: ROMEO, to: JULIET, isFull: true, type: 'chat', content: 'receipt', then: 'rest' },
      { do: 'message', by: JULIET_DESK, to: JULIET, isFull: false, type: 'chat', content: 'call', then: 'rest' },
      { do: 'restart', server: 0, signal: 'SIGTERM', step: 12, isAtStore: false, then: 'none' },
      { do: 'disk', server: 0, how: 'flaky', forMs: 3000, step: 0, isAtStore: false, then: 'none' },
      { do: 'assortment', by: JULIET_DESK, to: JULIET_DESK, isFull: false, type: 'chat', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('three days of liveness checks at short intervals are no livelock', async () => {
  const fault = await faultOf(
    { seed: 1197012107, servers: 2, config: { 'limits.answerMs': 5000 } },
    { [ROMEO_DESK]: { management: 'resumption' } },
    [{ do: 'doze', by: ROMEO_DESK, room: 0, how: 'reset', then: 'rest' }],
  );
  expect(fault).toBeUndefined();
});

test('the time until a notification begins anew when its device acknowledges an earlier message', async () => {
  const fault = await faultOf(
    { seed: 707660495, isPushDiscreet: true },
    { [JULIET]: { management: 'resumption', push: true } },
    [
      { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
      { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 32, then: 'rest' },
      { do: 'burst', by: ROMEO, to: JULIET, isFull: true, count: 20, then: 'rest' },
      { do: 'read', by: JULIET, speed: 'crawling', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a device that reads on after a crash has ended its session was woken then', async () => {
  const fault = await faultOf(
    { seed: 1821727538, latencyMs: 30 },
    { [JULIET]: { management: 'resumption', push: true } },
    [
      { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
      { do: 'restart', server: 0, signal: 'SIGKILL', step: 6, isAtStore: false, then: 'rest' },
      { do: 'read', by: JULIET, speed: 'full', then: 'none' },
      { do: 'message', by: JULIET, to: NURSE, isFull: true, type: 'normal', content: 'text', then: 'moment' },
      { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a client that has read a message in the archive has been reached', async () => {
  const fault = await faultOf({ seed: 729101151 }, { [JULIET]: { management: 'resumption' } }, [
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'assortment', by: NURSE_DESK, to: JULIET_DESK, isFull: false, type: 'normal', then: 'rest' },
    { do: 'request', by: JULIET_DESK, to: ROMEO, what: 'read the archive', then: 130 },
  ]);
  expect(fault).toBeUndefined();
});

test('an error in the write in which a connection breaks may come again, like a message', async () => {
  const fault = await faultOf({ seed: 354970300, config: { 'offline.limit': 1 }, isPushDiscreet: true }, {}, [
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'flood', by: JULIET, to: JULIET, isFull: true, content: 'long', then: 'rest' },
    { do: 'unavailable', by: JULIET, then: 130 },
  ]);
  expect(fault).toBeUndefined();
});

test('a device that goes while a limit ends its session was woken at that end', async () => {
  const fault = await faultOf(
    { seed: 440215500, config: { 'resumption.queueBytes': 10_004 }, isPushDiscreet: true },
    { [JULIET]: { transport: 'websocket', management: 'resumption' }, [NURSE]: { management: 'resumption' } },
    [
      { do: 'doze', by: JULIET, room: 3, how: 'frozen', then: 'rest' },
      { do: 'doze', by: NURSE, room: 1, how: 'reset', then: 700 },
      { do: 'chatter', by: NURSE, room: 1, then: 'moment' },
      { do: 'cut', by: NURSE, how: 'reset', step: 0, isAtStore: false, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('presence that a stopping server has not read leaves a message set aside', async () => {
  const fault = await faultOf(
    { seed: 481095540, servers: 2, latencyMs: 30, isPushDiscreet: true },
    { [JULIET]: { management: 'resumption' }, [ROMEO]: { login: 'token' } },
    [
      { do: 'presence', by: JULIET, priority: 0, then: 'rest' },
      { do: 'message', by: ROMEO, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'rest' },
      { do: 'restart', server: 0, signal: 'SIGTERM', step: 4, then: 'rest' },
      { do: 'message', by: JULIET, to: JULIET, isFull: false, type: 'chat', content: 'private', then: 'moment' },
      { do: 'presence', by: JULIET, priority: 0, content: 'picture', then: 'none' },
      { do: 'restart', server: 0, signal: 'SIGTERM', step: 0, isAtStore: false, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a deferred chat state that is written in the turn of a crash is lost in memory', async () => {
  const fault = await faultOf({ seed: 1153341782 }, { [ROMEO_DESK]: { inactive: true } }, [
    { do: 'login', by: ROMEO_DESK, then: 'rest' },
    { do: 'assortment', by: JULIET_DESK, to: JULIET, isFull: false, type: 'normal', then: 'rest' },
    { do: 'restart', server: 1, signal: 'SIGTERM', step: 1, isAtStore: false, then: 'none' },
    { do: 'restart', server: 0, signal: 'SIGKILL', step: 4, isAtStore: true, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a normal message that the archive has refused stays with the sleeping session that it names', async () => {
  const fault = await faultOf(
    { seed: 607686168, config: { 'resumption.sessions': 1 } },
    { [JULIET]: { management: 'resumption', presence: 1 }, [JULIET_DESK]: { management: 'resumption' } },
    [
      { do: 'visit', by: JULIET, room: 1, then: 'rest' },
      { do: 'cut', by: JULIET, how: 'silence', step: 26, isAtStore: true, then: 'rest' },
      { do: 'doze', by: JULIET_DESK, room: 1, how: 'reset', then: 'rest' },
      { do: 'visit', by: NURSE, room: 1, then: 'rest' },
      { do: 'disk', server: 0, how: 'fail', forMs: 3000, step: 2, isAtStore: false, then: 'rest' },
      { do: 'message', by: NURSE, to: JULIET_DESK, isFull: true, type: 'normal', content: 'text', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('the last login waits until a BOSH session whose client is gone has expired', async () => {
  const fault = await faultOf(
    { seed: 1247003775, config: { 'resumption.longestSeconds': 1 }, isPushDiscreet: true },
    {
      [JULIET]: { transport: 'bosh', bosh: { usesAcks: false, mishaps: 0.2, retryMs: 1 } },
      [ROMEO_DESK]: { bosh: { usesAcks: false, mishaps: 0.2, retryMs: 1 } },
      [NURSE]: { bosh: { usesAcks: false, mishaps: 0.2, retryMs: 1 } },
      [NURSE_DESK]: { bosh: { usesAcks: false, mishaps: 0.2, retryMs: 1 } },
    },
    [
      { do: 'message', by: JULIET, to: JULIET, isFull: false, type: 'error', content: 'text', then: 'rest' },
      { do: 'message', by: ROMEO, to: JULIET, isFull: true, type: 'normal', content: 'text', then: 'none' },
      { do: 'cut', by: JULIET, how: 'reset', step: 2, isAtStore: true, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a login may be overrun by what another session has not acknowledged', async () => {
  const fault = await faultOf(
    { seed: 335921020, config: { 'limits.maxQueuedBytes': 65536 }, store: 'sqlite', isPushDiscreet: true },
    {
      [JULIET]: { management: 'resumption', presence: 0 },
      [JULIET_DESK]: { login: 'sasl2', management: 'resumption', presence: 0 },
    },
    [
      { do: 'burst', by: JULIET, to: ROMEO, isFull: false, count: 20, then: 'rest' },
      { do: 'burst', by: ROMEO, to: ROMEO, isFull: false, count: 20, then: 'none' },
      { do: 'burst', by: ROMEO, to: JULIET, isFull: true, count: 48, then: 'none' },
      { do: 'close', by: JULIET_DESK, how: 'tag', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('the monitor does not count errors that have waited for a link', async () => {
  const fault = await faultOf(
    {
      seed: 693733716,
      servers: 2,
      config: { 'offline.limit': 1, 'limits.maxQueuedBytes': 65540 },
      store: 'sqlite',
      storeLatencyMs: 40,
      latencyMs: 30,
    },
    { [NURSE]: { management: 'resumption', roster: true } },
    [
      { do: 'join', by: JULIET_DESK, room: 1, nick: 'shared', then: 'rest' },
      { do: 'flood', by: NURSE, to: JULIET, isFull: false, content: 'long', then: 'moment' },
      { do: 'join', by: JULIET, room: 1, nick: 'shared', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a stored message may lie in a socket before acknowledgements are enabled', async () => {
  const fault = await faultOf(
    { seed: 1897412389, servers: 2, latencyMs: 2 },
    {
      [JULIET]: { management: 'resumption', presence: 0 },
      [ROMEO]: { management: 'resumption', carbons: true },
      [NURSE]: { login: 'scram', management: 'resumption', push: true },
    },
    [
      { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
      { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 8, then: 'rest' },
      { do: 'burst', by: NURSE, to: JULIET, isFull: false, count: 8, then: 'rest' },
      { do: 'close', by: JULIET, how: 'bad frame', then: 'rest' },
      { do: 'message', by: JULIET, to: JULIET, isFull: true, type: 'normal', content: 'text', then: 'moment' },
      { do: 'relogin', by: JULIET, resume: false, then: 'rest' },
      { do: 'message', by: ROMEO, to: ROMEO, isFull: true, type: 'chat', content: 'text', then: 'rest' },
      { do: 'message', by: JULIET, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'moment' },
      { do: 'message', by: JULIET, to: JULIET, isFull: true, type: 'chat', content: 'text', then: 'rest' },
      { do: 'close', by: JULIET, how: 'tag', then: 'rest' },
      { do: 'message', by: NURSE, to: JULIET, isFull: true, type: 'chat', content: 'text', then: 'none' },
      { do: 'message', by: JULIET, to: JULIET, isFull: true, type: 'chat', content: 'text', then: 'moment' },
      { do: 'read', by: JULIET, speed: 'stopped', then: 'moment' },
      { do: 'message', by: NURSE, to: JULIET, isFull: true, type: 'normal', content: 'text', then: 'rest' },
      { do: 'relogin', by: JULIET, resume: true, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a BOSH client may read an answer that the server has taken back', async () => {
  const fault = await faultOf(
    { seed: 856555927 },
    {
      [JULIET]: { transport: 'bosh', presence: -1, bosh: { usesAcks: false, mishaps: 0.2, retryMs: 1 } },
      [JULIET_DESK]: { bosh: { usesAcks: false, mishaps: 0.2, retryMs: 1 } },
      [NURSE_DESK]: { bosh: { usesAcks: false, mishaps: 0.2, retryMs: 1 } },
    },
    [
      { do: 'presence', by: JULIET_DESK, priority: 0, then: 'rest' },
      { do: 'doze', by: JULIET, room: 1, how: 'frozen', then: 'rest' },
      { do: 'visit', by: NURSE, room: 1, then: 'rest' },
      { do: 'message', by: ROMEO, to: JULIET, isFull: true, type: 'groupchat', content: 'subject', then: 'rest' },
      { do: 'dismiss', by: JULIET, then: 'rest' },
      { do: 'message', by: JULIET, to: JULIET, isFull: false, type: 'chat', content: 'encrypted', then: 10 },
      { do: 'login', by: JULIET, then: 10 },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a crash may leave a ghost where the two rosters disagree', async () => {
  const fault = await faultOf(
    { seed: 144674519, servers: 2, contacts: 'any', storeLatencyMs: 40 },
    {
      [JULIET]: { bosh: { usesAcks: true, mishaps: 0.2, retryMs: 1 } },
      [ROMEO]: { bosh: { usesAcks: true, mishaps: 0.2, retryMs: 1 } },
    },
    [
      { do: 'presence', by: JULIET, priority: 0, then: 'rest' },
      { do: 'presence', by: NURSE, priority: -1, content: 'idle', then: 'rest' },
      { do: 'visit', by: ROMEO, room: 1, then: 'rest' },
      { do: 'presence', by: JULIET_DESK, priority: 0, content: 'picture', then: 'moment' },
      { do: 'burst', by: ROMEO, to: ROMEO, isFull: true, count: 20, then: 'none' },
      { do: 'restart', server: 0, signal: 'SIGKILL', step: 4, isAtStore: false, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('the socket of a replaced client may hold a message as a carbon, too', async () => {
  const fault = await faultOf(
    { seed: 266153842, storeLatencyMs: 2, bufferBytes: 4096 },
    {
      [JULIET_DESK]: { presence: 0, carbons: true },
      [ROMEO]: { management: 'resumption', presence: 0, roster: true },
      [NURSE]: { login: 'scram', management: 'acks', presence: 0, roster: true },
    },
    [
      { do: 'message', by: JULIET_DESK, to: NURSE, isFull: false, type: 'chat', content: 'text', then: 'rest' },
      { do: 'message', by: NURSE, to: JULIET, isFull: true, type: 'chat', content: 'text', then: 'rest' },
      { do: 'misaddress', by: JULIET, to: 'no such account', type: 'headline', then: 'rest' },
      { do: 'cut', by: JULIET, how: 'reset', step: 54, isAtStore: false, then: 'none' },
      { do: 'burst', by: ROMEO, to: JULIET, isFull: true, count: 8, then: 'moment' },
      { do: 'request', by: JULIET_DESK, to: ROMEO, what: 'write a vCard', then: 'moment' },
      { do: 'request', by: JULIET, to: JULIET, what: 'ask an account', then: 'moment' },
      { do: 'relogin', by: NURSE, resume: true, then: 'none' },
      { do: 'cut', by: JULIET_DESK, how: 'silence', step: 0, isAtStore: true, then: 'rest' },
      { do: 'relogin', by: JULIET_DESK, resume: true, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a request to a service that is switched off waits for a link, as one to another server does', async () => {
  const fault = await faultOf({ seed: 520090490, config: { 'pubsub.enabled': false } }, {}, [
    { do: 'link', how: 'unanswered', forMs: 120_000, step: 3, isAtStore: false, server: 0, then: 'rest' },
    { do: 'request', by: JULIET, to: JULIET_DESK, what: 'ask a service wrongly', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a removal ends a push registration whose answer the client reads only afterwards', async () => {
  const fault = await faultOf({ seed: 1666635416 }, { [JULIET]: { push: true } }, [
    { do: 'login', by: ROMEO, then: 'moment' },
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'remove', by: JULIET, who: 'operator', then: 'rest' },
    { do: 'read', by: JULIET, speed: 'crawling', then: 'rest' },
    { do: 'burst', by: NURSE, to: JULIET_DESK, isFull: false, count: 32, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a slow reader confirms nothing on a stream that was ended for too much output', async () => {
  const fault = await faultOf(
    { seed: 409612192, config: { 'limits.maxQueuedBytes': 65537 }, bufferBytes: 16384 },
    { [JULIET]: { management: 'resumption', presence: 5 }, [JULIET_DESK]: { presence: 5 } },
    [
      { do: 'doze', by: JULIET, room: 0, how: 'reset', then: 'rest' },
      { do: 'burst', by: NURSE, to: JULIET, isFull: true, count: 48, then: 'rest' },
      { do: 'cut', by: NURSE, how: 'reset', step: 37, isAtStore: false, then: 'none' },
      { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
      { do: 'read', by: JULIET, speed: 'crawling', then: 'rest' },
      { do: 'login', by: JULIET_DESK, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('messages are not stranded while the socket of an ended session has earlier ones', async () => {
  const fault = await faultOf({ seed: 1 }, {}, [
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 20, then: 'rest' },
    { do: 'close', by: JULIET, how: 'tag', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a limit may end a session, and wake its device, while the client does not read', async () => {
  const fault = await faultOf(
    { seed: 1831793163, config: { 'resumption.queueBytes': 10004 }, bufferBytes: 4096 },
    { [JULIET]: { management: 'resumption' }, [NURSE]: { management: 'acks' } },
    [
      { do: 'doze', by: JULIET, room: 0, how: 'reset', then: 'rest' },
      { do: 'message', by: NURSE, to: JULIET, isFull: false, type: 'normal', content: 'correction', then: 'none' },
      { do: 'burst', by: ROMEO, to: ROMEO, isFull: true, count: 20, then: 'none' },
      { do: 'burst', by: ROMEO, to: JULIET, isFull: true, count: 48, then: 'none' },
      { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
      { do: 'cut', by: JULIET, how: 'silence', step: 1, isAtStore: true, then: 'none' },
      { do: 'burst', by: NURSE, to: JULIET, isFull: false, count: 32, then: 'moment' },
      { do: 'read', by: JULIET, speed: 'full', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a device that the server has given another resource is absent until it enables push again', async () => {
  const fault = await faultOf({ seed: 1564531358 }, {}, [
    { do: 'remove', by: JULIET_DESK, who: 'operator', then: 'rest' },
    { do: 'doze', by: JULIET, room: 1, how: 'frozen', then: 'rest' },
    { do: 'close', by: JULIET, how: 'bad XML', then: 'rest' },
    { do: 'remove', by: JULIET, who: 'user', then: 'rest' },
    { do: 'message', by: NURSE, to: JULIET, isFull: true, type: 'chat', content: 'text', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a message that two sessions have is not decided about again when one of them ends', async () => {
  const fault = await faultOf(
    { seed: 1203674750, servers: 2, contacts: 'both', storeLatencyMs: 2, bufferBytes: 16384 },
    {
      [JULIET]: { login: 'sasl2', management: 'resumption', presence: 0 },
      [JULIET_DESK]: { login: 'token', presence: 0 },
      [ROMEO]: { carbons: true },
      [NURSE]: { login: 'scram', management: 'acks', carbons: true },
    },
    [
      { do: 'join', by: NURSE, room: 1, nick: 'own', then: 'rest' },
      { do: 'join', by: JULIET_DESK, room: 1, nick: 'shared', then: 'rest' },
      { do: 'say', by: ROMEO, room: 0, then: 'rest' },
      { do: 'unavailable', by: JULIET, then: 'none' },
      { do: 'burst', by: NURSE, to: NURSE_DESK, isFull: false, count: 48, then: 'none' },
      { do: 'relogin', by: JULIET_DESK, resume: true, then: 'none' },
      { do: 'relogin', by: JULIET, resume: false, then: 'moment' },
      { do: 'burst', by: ROMEO, to: JULIET_DESK, isFull: true, count: 48, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test("a program's message that wakes no device shortens its sleep like any other", async () => {
  const content = 'no-permanent-store';
  const fault = await faultOf({ seed: 554412793 }, { [JULIET]: { management: 'resumption' } }, [
    { do: 'doze', by: JULIET, room: 0, how: 'frozen', then: 'rest' },
    { do: 'announce', to: JULIET, isFull: false, type: 'normal', content, sender: 'the domain', then: 'rest' },
    { do: 'visit', by: NURSE, room: 0, then: 700 },
    { do: 'presence', by: JULIET, priority: 1, content: 'capabilities', then: 'rest' },
    { do: 'request', by: JULIET, to: NURSE, what: 'enable push', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a flood may overrun the output limit of a prompt client while it closes its stream', async () => {
  const fault = await faultOf(
    { seed: 1018500409, config: { 'limits.maxQueuedBytes': 65537 }, bufferBytes: 16384 },
    { [ROMEO]: { management: 'resumption' } },
    [
      { do: 'presence', by: ROMEO, priority: 0, content: 'plain', then: 'rest' },
      { do: 'flood', by: JULIET, to: ROMEO, isFull: true, content: 'long', then: 'moment' },
      { do: 'close', by: ROMEO, how: 'unavailable first', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a message may wait in the BOSH session of a login that its client has given up', async () => {
  const bosh = { usesAcks: false, mishaps: 0.2, retryMs: 1 };
  const fault = await faultOf(
    { seed: 596210198, bufferBytes: 16384 },
    { [JULIET]: { transport: 'bosh', login: 'token', bosh }, [JULIET_DESK]: { presence: 0 } },
    [
      { do: 'keepalive', by: JULIET, then: 'rest' },
      { do: 'abort', by: JULIET, after: 10, then: 'rest' },
      { do: 'message', by: NURSE, to: JULIET, isFull: true, type: 'chat', content: 'subject', then: 'rest' },
      { do: 'login', by: JULIET_DESK, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a late copy may be read before the client that has had the message first reads it', async () => {
  const bosh = { usesAcks: true, mishaps: 0.2, retryMs: 1 };
  const fault = await faultOf(
    { seed: 33009952, storeLatencyMs: 2, latencyMs: 2, bufferBytes: 16384 },
    {
      [JULIET]: { transport: 'bosh', management: 'resumption', presence: 0, bosh },
      [JULIET_DESK]: { login: 'scram', management: 'acks' },
      [ROMEO]: { presence: 1 },
    },
    [
      { do: 'join', by: JULIET_DESK, room: 0, nick: 'other', then: 'none' },
      { do: 'doze', by: JULIET, room: 0, how: 'silence', then: 'moment' },
      { do: 'unavailable', by: JULIET_DESK, then: 'moment' },
      { do: 'join', by: JULIET, room: 0, nick: 'own', then: 'moment' },
      { do: 'message', by: ROMEO, to: JULIET, isFull: false, type: 'normal', content: 'correction', then: 'none' },
      { do: 'message', by: ROMEO, to: JULIET_DESK, isFull: true, type: 'chat', content: 'chat state', then: 'none' },
      { do: 'unavailable', by: JULIET, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('the store may refuse an item whose node has gone with its account', async () => {
  const fault = await faultOf({ seed: 1115889428, storeLatencyMs: 40, bufferBytes: 16384 }, {}, [
    { do: 'remove', by: JULIET, who: 'operator', then: 'rest' },
    { do: 'request', by: JULIET, to: NURSE, what: 'publish', then: 'moment' },
    { do: 'remove', by: JULIET, who: 'operator', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a message may wait for the last answer to a BOSH client whose route drains', async () => {
  const bosh = { usesAcks: true, mishaps: 0.2, retryMs: 1 };
  const fault = await faultOf(
    { seed: 1844530614, servers: 2, store: 'sqlite', latencyMs: 2, bufferBytes: 16384, links: 'mixed' },
    {
      [JULIET]: { transport: 'bosh', management: 'resumption', presence: 5, bosh },
      [JULIET_DESK]: { transport: 'bosh', presence: 5, bosh: { ...bosh, usesAcks: false } },
      [ROMEO]: { login: 'scram' },
    },
    [
      { do: 'join', by: JULIET, room: 1, nick: 'own', then: 'moment' },
      { do: 'relogin', by: JULIET, resume: false, then: 'none' },
      { do: 'close', by: JULIET_DESK, how: 'half-close', then: 'moment' },
      { do: 'join', by: JULIET, room: 1, nick: 'shared', then: 'moment' },
      { do: 'join', by: ROMEO, room: 1, nick: 'own', then: 'none' },
      { do: 'link', how: 'partition', forMs: 120000, step: 4, isAtStore: true, server: 0, then: 'none' },
      { do: 'message', by: ROMEO, to: JULIET, isFull: true, type: 'chat', content: 'long', then: 'moment' },
      { do: 'close', by: JULIET, how: 'bad XML', then: 'rest' },
      { do: 'close', by: JULIET_DESK, how: 'unavailable first', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('with other presence a device may keep its session, and not opt out by a new login', async () => {
  const config = { 'resumption.longestSeconds': 1, 's2s.queueLimit': 1 };
  const fault = await faultOf(
    { seed: 704864571, servers: 2, config, contacts: 'both', bufferBytes: 16384 },
    { [JULIET]: { presence: -1 }, [JULIET_DESK]: { management: 'resumption', presence: 0 }, [ROMEO]: { presence: 0 } },
    [
      { do: 'unavailable', by: JULIET, then: 10 },
      { do: 'read', by: JULIET_DESK, speed: 'stopped', then: 'rest' },
      { do: 'message', by: ROMEO, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'rest' },
      { do: 'read', by: JULIET, speed: 'slow', then: 130 },
      { do: 'read', by: JULIET, speed: 'stopped', then: 10 },
      { do: 'login', by: JULIET_DESK, then: 'rest' },
      { do: 'read', by: JULIET, speed: 'brisk', then: 'rest' },
      { do: 'read', by: JULIET, speed: 'crawling', then: 'rest' },
      { do: 'message', by: ROMEO, to: JULIET, isFull: false, type: 'chat', content: 'correction', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a message that a socket has taken before it died is not missed, although the next device gets it', async () => {
  const webhooks = { trouble: 'down', asksForMissed: false } as const;
  const fault = await faultOf({ seed: 1295649154, latencyMs: 2, webhooks }, {}, [
    { do: 'message', by: ROMEO, to: JULIET, isFull: true, type: 'chat', content: 'reaction', then: 'rest' },
    { do: 'message', by: JULIET_DESK, to: ROMEO, isFull: false, type: 'chat', content: 'text', then: 'none' },
    { do: 'cut', by: ROMEO, how: 'reset', step: 0, isAtStore: false, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a name that has had a stored message goes on behind it, also within its first login', async () => {
  const fault = await faultOf({ seed: 1794867645, sizes: { pageLength: 1 }, isLastPresenceLate: true }, {}, [
    { do: 'burst', by: 0, to: 3, isFull: true, count: 20, then: 'rest' },
    { do: 'retrieve', about: 2, how: 'view and remove', then: 'rest' },
    { do: 'assortment', by: 0, to: 0, isFull: false, type: 'normal', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a stop drops queued presence, which the client sends again', async () => {
  const fault = await faultOf(
    {
      seed: 491199700,
      config: { 'resumption.acrossRestarts': true },
      webhooks: { trouble: 'slow', asksForMissed: false },
    },
    { [ROMEO]: { management: 'resumption', presence: 0, push: true } },
    [
      { do: 'restart', server: 0, signal: 'SIGTERM', step: 4, isAtStore: true, then: 'none' },
      { do: 'message', by: ROMEO, to: ROMEO_DESK, isFull: true, type: 'chat', content: 'text', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('an acknowledgement behind its stream’s messages counts when another client logs in', async () => {
  const fault = await faultOf(
    { seed: 1545049507, storeLatencyMs: 40, quotesMarkup: true, webhooks: { trouble: 'down', asksForMissed: true } },
    { [ROMEO]: { management: 'resumption' } },
    [
      { do: 'login', by: ROMEO, then: 'rest' },
      { do: 'message', by: NURSE, to: ROMEO, isFull: false, type: 'normal', content: 'text', then: 'none' },
      { do: 'assortment', by: ROMEO_DESK, to: NURSE_DESK, isFull: false, type: 'chat', then: 'moment' },
      { do: 'assortment', by: ROMEO, to: JULIET, isFull: false, type: 'normal', then: 'none' },
      { do: 'message', by: ROMEO, to: ROMEO_DESK, isFull: false, type: 'headline', content: 'text', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('an unacknowledged message that only its sender’s archive has wakes nobody', async () => {
  const fault = await faultOf({ seed: 1378798538 }, {}, [
    { do: 'block', by: JULIET, to: NURSE, is: true, how: 'command', then: 'rest' },
    { do: 'push', by: JULIET, is: true, then: 'rest' },
    { do: 'close', by: JULIET, how: 'tag', then: 'rest' },
    { do: 'login', by: ROMEO, then: 'rest' },
    { do: 'restart', server: 0, signal: 'SIGKILL', step: 5, then: 'none' },
    { do: 'message', by: ROMEO, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a notification that is lost with its service’s connection comes again after its timeout, and must', async () => {
  const acts: Act[] = [
    { do: 'push', by: JULIET, is: true, then: 'rest' },
    { do: 'close', by: JULIET, how: 'tag', then: 'rest' },
    { do: 'message', by: ROMEO, to: JULIET, isFull: true, type: 'chat', content: 'text', then: 'none' },
    { do: 'cutComponent', server: 0, cue: 'notification', then: 130 },
  ];
  expect(await faultOf({ seed: 1 }, {}, acts)).toBeUndefined();
  expect(await faultOf({ seed: 1 }, {}, acts, deafTo(/^push /))).toMatch(/is not woken/);
});

test('a crash repeats a received message behind more unreceived ones than a note lists', async () => {
  const fault = await faultOf({ seed: 1, sizes: { notedMessages: 1 } }, { [JULIET]: { management: 'resumption' } }, [
    { do: 'presence', by: JULIET_DESK, priority: 0, then: 'rest' },
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'message', by: ROMEO, to: JULIET, isFull: true, type: 'chat', content: 'text', then: 'rest' },
    { do: 'message', by: ROMEO, to: JULIET, isFull: true, type: 'chat', content: 'text', then: 'rest' },
    { do: 'message', by: NURSE, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'rest' },
    { do: 'restart', server: 0, signal: 'SIGKILL', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('requests to a server that cannot answer bounce when the link has waited', async () => {
  const fault = await faultOf({ seed: 1, servers: 2, config: { 's2s.waitMs': 5001 } }, {}, [
    { do: 'foreign', by: JULIET, manner: 'is older than features', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a sleeping session between two pages of kept messages has the usual time', async () => {
  const devices = { [ROMEO]: { management: 'resumption', push: true } } as const;
  const fault = await faultOf({ seed: 1, sizes: { pageLength: 1 } }, devices, [
    { do: 'login', by: ROMEO, then: 'rest' },
    { do: 'burst', by: JULIET, to: ROMEO, isFull: false, count: 8, then: 'rest' },
    { do: 'read', by: ROMEO, speed: 'stopped', then: 'rest' },
    { do: 'presence', by: ROMEO, priority: 0, then: 700 },
    { do: 'message', by: ROMEO, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a sleeping session that inherits a message has its time from then on', async () => {
  const devices = { [JULIET]: { management: 'resumption' }, [JULIET_DESK]: { management: 'resumption' } } as const;
  const acts: Act[] = [
    { do: 'link', how: 'partition', forMs: 120_000, then: 'rest' },
    { do: 'doze', by: JULIET, room: 1, how: 'silence', then: 'rest' },
    { do: 'message', by: ROMEO, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'rest' },
    { do: 'doze', by: JULIET_DESK, room: 1, how: 'reset', then: 700 },
  ];
  const settings = { seed: 1648171347, servers: 2 } as const;
  expect(await faultOf(settings, devices, acts)).toBeUndefined();
});

test('the wait for stored messages begins when a fetching client has gone, and must end', async () => {
  const acts: Act[] = [
    { do: 'retrieve', about: JULIET_DESK, how: 'fetch and purge', then: 'rest' },
    { do: 'message', by: ROMEO, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'rest' },
    { do: 'login', by: JULIET, then: 10 },
    { do: 'close', by: JULIET_DESK, how: 'tag', then: 'rest' },
    { do: 'login', by: NURSE, then: 10 },
  ];
  const devices = { [JULIET_DESK]: { presence: -1 } };
  expect(await faultOf({ seed: 1 }, devices, acts)).toBeUndefined();
  expect(await faultOf({ seed: 1 }, devices, acts, deafTo(/^wait /))).toMatch(/presence/);
});

test('a message that a crash has left in the archive alone waits for no session', async () => {
  const fault = await faultOf(
    { seed: 1532578759, servers: 2, config: { 'resumption.acrossRestarts': true }, store: 'sqlite', latencyMs: 30 },
    { [JULIET]: { management: 'resumption', push: true } },
    [
      { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
      { do: 'restart', server: 0, signal: 'SIGKILL', then: 'rest' },
      { do: 'burst', by: JULIET, to: ROMEO_DESK, isFull: true, count: 20, then: 'rest' },
      { do: 'restart', server: 0, signal: 'SIGKILL', step: 4, isAtStore: true, then: 'none' },
      { do: 'message', by: ROMEO, to: NURSE_DESK, isFull: true, type: 'groupchat', content: 'text', then: 'none' },
      { do: 'message', by: ROMEO, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'rest' },
      { do: 'presence', by: JULIET, priority: 0, then: 'rest' },
      { do: 'restart', server: 0, signal: 'SIGTERM', step: 0, isAtStore: false, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a dead socket is stalled while the end of its session waits behind its own messages', async () => {
  const fault = await faultOf(
    { seed: 1_106_917_019, contacts: 'any', store: 'batched', latencyMs: 2 },
    { [ROMEO]: { presence: 0 }, [ROMEO_DESK]: { login: 'scram', presence: 1 } },
    [
      { do: 'invisible', by: JULIET, is: true, probe: false, then: 'rest' },
      { do: 'unavailable', by: JULIET, then: 'none' },
      { do: 'relogin', by: JULIET, resume: false, then: 'none' },
      { do: 'close', by: ROMEO_DESK, how: 'unavailable first', then: 'moment' },
      { do: 'burst', by: ROMEO, to: ROMEO_DESK, isFull: true, count: 48, then: 'moment' },
      { do: 'cut', by: ROMEO, how: 'hang-up', step: 11, isAtStore: false, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});
