/** Reduced histories about repetitions, order, archives and push, in which the server or a judge was once wrong. They
 *  are written out, since a seed makes another history whenever the generator changes. @module */
import { expect, test } from 'vitest';
import type { Act } from '../../../../properties/simulator/generator/acts.ts';
import { faultOf, JULIET, JULIET_DESK, NURSE, NURSE_DESK, ROMEO, ROMEO_DESK } from '../written-history.ts';
import type { Changes } from '../written-history.ts';

test('the archive is read by a last login that has had to wait for a draining route (THEOREMS T13)', async () => {
  const acts: Act[] = [
    { do: 'join', by: ROMEO, room: 1, nick: 'own', then: 'rest' },
    { do: 'restart', server: 1, signal: 'SIGKILL', step: 31, isAtStore: false, then: 'rest' },
    { do: 'burst', by: JULIET, to: JULIET, isFull: true, count: 48, then: 'rest' },
  ];
  const settings: Changes = { seed: 1_937_540_564, servers: 2, config: { 'accounts.resourceLimit': 1 } };
  expect(await faultOf(settings, {}, acts)).toBeUndefined();
});

test('a device is woken for each socket that dies with its message (THEOREMS T16)', async () => {
  const acts: Act[] = [
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 20, then: 'rest' },
    { do: 'close', by: JULIET, how: 'stream error', then: 'rest' },
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'message', by: NURSE, to: ROMEO, isFull: false, type: 'error', content: 'text', then: 130 },
  ];
  const settings = { seed: 1_869_502_988 };
  expect(await faultOf(settings, { [JULIET]: { push: true } }, acts)).toBeUndefined();
});

test('a device that opts in while a message is stored may be woken (THEOREMS T16)', async () => {
  const acts: Act[] = [
    { do: 'roster', by: NURSE, to: ROMEO, change: 'get', then: 'rest' },
    { do: 'presence', by: JULIET, priority: -1, content: 'plain', then: 'rest' },
    { do: 'message', by: NURSE, to: JULIET, isFull: false, type: 'normal', content: 'text', then: 'none' },
    { do: 'presence', by: JULIET, priority: 1, content: 'long', then: 'rest' },
  ];
  const settings = { seed: 1_934_337_070 };
  expect(await faultOf(settings, { [JULIET]: { push: true }, [NURSE]: { presence: 5 } }, acts)).toBeUndefined();
});

test('a client whose presence was refused takes no message away from later ones (DESIGN D10)', async () => {
  const acts: Act[] = [
    { do: 'login', by: JULIET_DESK, then: 'moment' },
    { do: 'message', by: NURSE_DESK, to: JULIET_DESK, isFull: false, type: 'chat', content: 'text', then: 'none' },
    { do: 'disk', server: 1, how: 'flaky', forMs: 3000, step: 3, isAtStore: true, then: 'none' },
    { do: 'message', by: ROMEO, to: JULIET, isFull: true, type: 'chat', content: 'text', then: 10 },
    { do: 'message', by: NURSE_DESK, to: NURSE_DESK, isFull: false, type: 'chat', content: 'text', then: 'rest' },
    { do: 'message', by: ROMEO, to: NURSE, isFull: true, type: 'chat', content: 'text', then: 'rest' },
  ];
  const settings = { seed: 1_244_108_626 };
  expect(await faultOf(settings, { [NURSE_DESK]: { presence: 0 } }, acts)).toBeUndefined();
});

test('the archive of an account that was made anew is read under any resourcepart (THEOREMS T13)', async () => {
  const acts: Act[] = [
    { do: 'remove', by: NURSE_DESK, who: 'operator', then: 'rest' },
    { do: 'message', by: NURSE, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'rest' },
  ];
  const settings = { seed: 720_038_019 };
  expect(await faultOf(settings, {}, acts)).toBeUndefined();
});

test('a stored message that is read and not acknowledged still waits (THEOREMS T16)', async () => {
  const acts: Act[] = [
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 48, then: 'rest' },
    { do: 'doze', by: JULIET_DESK, room: 0, how: 'reset', then: 700 },
    { do: 'doze', by: JULIET_DESK, room: 0, how: 'reset', then: 700 },
  ];
  const settings = { seed: 1_736_849_130 };
  expect(await faultOf(settings, { [JULIET_DESK]: { management: 'resumption' } }, acts)).toBeUndefined();
});

test('a message that was set aside and given back comes once to one of two clients (DESIGN D10)', async () => {
  const acts: Act[] = [
    { do: 'burst', by: ROMEO_DESK, to: ROMEO_DESK, isFull: false, count: 32, then: 'moment' },
    { do: 'read', by: NURSE_DESK, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: NURSE, to: JULIET, isFull: false, count: 8, then: 'rest' },
    { do: 'login', by: ROMEO, then: 130 },
  ];
  const settings: Changes = { seed: 1_748_170_434, servers: 2 };
  expect(
    await faultOf(settings, { [NURSE_DESK]: { transport: 'starttls', management: 'resumption', carbons: true } }, acts),
  ).toBeUndefined();
});

test('what a dead socket gives back is set aside in its order (THEOREMS T4)', async () => {
  const acts: Act[] = [
    { do: 'read', by: JULIET_DESK, speed: 'stopped', then: 'rest' },
    { do: 'read', by: JULIET, speed: 'crawling', then: 'rest' },
    { do: 'cut', by: JULIET, how: 'silence', step: 16, isAtStore: false, then: 'rest' },
    { do: 'burst', by: NURSE, to: JULIET, isFull: false, count: 8, then: 'rest' },
  ];
  const settings = { seed: 2_120_665_295 };
  expect(
    await faultOf(settings, { [JULIET]: { presence: 0 }, [JULIET_DESK]: { carbons: true } }, acts),
  ).toBeUndefined();
});

test('a client whose presence the store has refused is not available once it is invisible (DESIGN D10)', async () => {
  const acts: Act[] = [
    { do: 'disk', server: 1, how: 'flaky', forMs: 8000, step: 5, isAtStore: true, then: 'rest' },
    { do: 'presence', by: JULIET_DESK, priority: 5, then: 'none' },
    { do: 'say', by: JULIET, room: 0, then: 'moment' },
    { do: 'disk', server: 0, how: 'fail', forMs: 100, step: 11, isAtStore: false, then: 'rest' },
    { do: 'close', by: JULIET, how: 'unavailable first', then: 130 },
    { do: 'invisible', by: JULIET_DESK, is: true, probe: false, then: 'rest' },
    { do: 'message', by: JULIET_DESK, to: JULIET, isFull: false, type: 'normal', content: 'receipt', then: 'rest' },
  ];
  expect(await faultOf({ seed: 116285871 }, {}, acts)).toBeUndefined();
});

test('a note that the store has refused to remove does not repeat later messages (T15)', async () => {
  const fault = await faultOf({ seed: 168861813, store: 'sqlite' }, { [JULIET]: { presence: 0 } }, [
    { do: 'unavailable', by: JULIET, then: 'rest' },
    { do: 'join', by: JULIET, room: 0, nick: 'own', then: 'rest' },
    { do: 'disk', server: 0, how: 'flaky', forMs: 100, step: 6, isAtStore: false, then: 'none' },
    { do: 'message', by: JULIET, to: JULIET, isFull: false, type: 'chat', content: 'stored chat state', then: 700 },
    { do: 'presence', by: JULIET, priority: 0, content: 'picture', then: 'rest' },
    { do: 'message', by: ROMEO, to: JULIET, isFull: true, type: 'chat', content: 'text', then: 'rest' },
    { do: 'restart', server: 0, signal: 'SIGKILL', step: 11, isAtStore: true, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a message is stored while the socket of a closed session is full, and the server crashes', async () => {
  const fault = await faultOf({ seed: 1099410548 }, { [JULIET]: { presence: 0 }, [JULIET_DESK]: { presence: 1 } }, [
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 20, then: 'rest' },
    { do: 'close', by: JULIET, how: 'tag', then: 'moment' },
    { do: 'message', by: JULIET_DESK, to: JULIET, isFull: false, type: 'headline', content: 'text', then: 'moment' },
    { do: 'message', by: ROMEO, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'rest' },
    { do: 'restart', server: 0, signal: 'SIGKILL', step: 7, isAtStore: false, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a crash repeats nothing that has left one socket, though another was asked about its carbon first', async () => {
  const fault = await faultOf({ seed: 785998729 }, { [ROMEO]: { carbons: true }, [ROMEO_DESK]: { presence: 0 } }, [
    { do: 'clientState', by: ROMEO_DESK, isActive: true, then: 'rest' },
    { do: 'message', by: ROMEO, to: JULIET, isFull: true, type: 'chat', content: 'text', then: 'rest' },
    { do: 'message', by: JULIET_DESK, to: ROMEO, isFull: false, type: 'chat', content: 'text', then: 'rest' },
    { do: 'invisible', by: ROMEO_DESK, is: true, probe: false, then: 'rest' },
    { do: 'restart', server: 0, signal: 'SIGKILL', step: 0, isAtStore: false, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a retry for one push service repeats nothing to another', async () => {
  const fault = await faultOf(
    { seed: 1809622629 },
    { [JULIET]: { management: 'resumption', push: true }, [NURSE]: { login: 'token' } },
    [
      { do: 'request', by: JULIET, to: NURSE, what: 'push to a client', then: 'rest' },
      { do: 'abort', by: JULIET, after: 5, then: 'rest' },
      { do: 'message', by: NURSE, to: JULIET, isFull: true, type: 'chat', content: 'text', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a device that is awake is not woken for a message that waits for another session', async () => {
  const fault = await faultOf({ seed: 1273274889 }, { [JULIET]: { push: true }, [JULIET_DESK]: { presence: 1 } }, [
    { do: 'burst', by: ROMEO, to: JULIET, isFull: true, count: 48, then: 'rest' },
    { do: 'burst', by: NURSE_DESK, to: NURSE, isFull: false, count: 48, then: 'rest' },
    { do: 'burst', by: NURSE_DESK, to: JULIET, isFull: true, count: 48, then: 'rest' },
    { do: 'burst', by: JULIET, to: NURSE, isFull: true, count: 48, then: 'rest' },
    { do: 'burst', by: NURSE, to: ROMEO, isFull: false, count: 48, then: 'rest' },
    { do: 'unavailable', by: ROMEO_DESK, then: 'moment' },
    { do: 'read', by: JULIET_DESK, speed: 'slow', then: 'none' },
    { do: 'burst', by: NURSE, to: JULIET, isFull: false, count: 32, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('stored messages that an available client had before a restart are not set aside', async () => {
  const fault = await faultOf(
    { seed: 1259505174, config: { 'resumption.acrossRestarts': true } },
    { [JULIET]: { login: 'token', management: 'resumption', presence: 0 } },
    [
      { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 48, then: 'rest' },
      { do: 'keepalive', by: ROMEO, then: 'none' },
      { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
      { do: 'abort', by: JULIET, after: 7, then: 'moment' },
      { do: 'unavailable', by: JULIET, then: 'rest' },
      { do: 'restart', server: 0, signal: 'SIGTERM', step: 12, isAtStore: false, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('one notification stands for all that a dead socket gives back', async () => {
  const fault = await faultOf(
    { seed: 114558674, storeLatencyMs: 2, latencyMs: 2, bufferBytes: 4096 },
    {
      [JULIET]: { presence: -1, push: true },
      [JULIET_DESK]: { login: 'scram', push: true },
      [NURSE_DESK]: { transport: 'starttls', login: 'sasl2', presence: 0, push: true },
    },
    [
      { do: 'foreign', by: JULIET, manner: 'hangs up without acknowledging', then: 'rest' },
      { do: 'burst', by: NURSE, to: JULIET, isFull: true, count: 8, then: 'moment' },
      { do: 'foreign', by: NURSE, manner: 'refuses every proof', then: 'moment' },
      { do: 'burst', by: NURSE_DESK, to: JULIET, isFull: false, count: 20, then: 'none' },
      { do: 'read', by: JULIET_DESK, speed: 'stopped', then: 'rest' },
      { do: 'login', by: NURSE, then: 130 },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a dropped chat state that another server sends again is not read behind later messages', async () => {
  const fault = await faultOf({ seed: 1336689823, servers: 2, links: 'mixed', bufferBytes: 16384 }, {}, [
    { do: 'assortment', by: ROMEO, to: NURSE_DESK, isFull: false, type: 'normal', then: 'none' },
    { do: 'link', how: 'reset', forMs: 8000, step: 10, isAtStore: false, server: 1, then: 'rest' },
    { do: 'login', by: NURSE, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a stop awaits the acknowledgements of more sessions than may drain otherwise (THEOREMS T3)', async () => {
  const fault = await faultOf(
    {
      seed: 1851337034,
      servers: 2,
      config: {
        'limits.maxAttributes': 16,
        'resumption.longestSeconds': 4,
        'resumption.queueBytes': 10004,
        'accounts.drainingLimit': 1,
        push: false,
        'auth.downgradeProtection': false,
        'offline.asideDays': 4,
        'accounts.resourceLimit': 5,
        'limits.silenceMs': 20004,
      },
      contacts: 'both',
      store: 'sqlite',
      storeLatencyMs: 2,
      timerLatenessMs: 50,
      links: 'mixed',
    },
    {
      [JULIET]: { transport: 'starttls', login: 'scram', management: 'resumption', carbons: true, roster: true },
      [ROMEO]: { login: 'sasl2', management: 'resumption', presence: -1, carbons: true },
    },
    [
      { do: 'presence', by: JULIET, priority: 0, then: 'rest' },
      { do: 'message', by: ROMEO, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'none' },
      { do: 'restart', server: 0, signal: 'SIGTERM', step: 4, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('an acknowledgement that waits behind a join counts before the next login', async () => {
  const fault = await faultOf(
    { seed: 1379543929, storeLatencyMs: 40, hasGroup: true },
    { [JULIET]: { management: 'acks', presence: 5 } },
    [
      { do: 'message', by: ROMEO, to: ROMEO, isFull: false, type: 'normal', content: 'text', then: 'rest' },
      { do: 'join', by: JULIET, room: 1, nick: 'shared', then: 'none' },
      { do: 'relogin', by: JULIET, resume: true, then: 'none' },
      { do: 'message', by: ROMEO, to: JULIET_DESK, isFull: false, type: 'normal', content: 'text', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test("a room's event that crosses the request for a session is written again (DESIGN D22)", async () => {
  const acts: Act[] = [
    { do: 'follow', by: JULIET, how: 'subscribe', then: 'rest' },
    { do: 'follow', by: ROMEO, how: 'subscribe', then: 'rest' },
    { do: 'restart', server: 0, signal: 'SIGTERM', cue: 'message', then: 'rest' },
    { do: 'post', by: ROMEO, then: 'rest' },
    { do: 'presence', by: JULIET, priority: 0, content: 'away', then: 'rest' },
  ];
  const settings: Changes = { seed: 201_924_109, hasMarket: true, config: { 'offline.waitMs': 0 } };
  expect(await faultOf(settings, { [JULIET]: { bindPauseMs: 150, asksForSession: true } }, acts)).toBeUndefined();
});

test('a device that returns under another resource is not woken again for its message (THEOREMS T16)', async () => {
  const chat = { do: 'message', to: JULIET, isFull: false, type: 'chat', content: 'text' } as const;
  const acts: Act[] = [
    { do: 'remove', by: JULIET, who: 'operator', then: 'rest' },
    { do: 'relogin', by: JULIET, resume: false, then: 'rest' },
    { do: 'close', by: JULIET, how: 'unavailable first', then: 'rest', cue: 'store' },
    { ...chat, by: ROMEO, to: ROMEO, content: 'call retracted', then: 'moment' },
    { ...chat, by: JULIET, then: 'none' },
    { do: 'close', by: JULIET, how: 'bad XML', then: 'moment' },
    { do: 'cut', by: JULIET, how: 'silence', step: 2, isAtStore: false, then: 'none' },
    { ...chat, by: ROMEO, then: 'rest' },
  ];
  const settings: Changes = { seed: 806_383_527, webhooks: { trouble: 'down', asksForMissed: true } };
  expect(await faultOf(settings, { [JULIET]: { management: 'resumption', push: true } }, acts)).toBeUndefined();
});

const follows: Act[] = [JULIET, ROMEO].map((by) => ({ do: 'follow', by, how: 'subscribe', then: 'rest' }));

test("a subscriber may fetch a room's event twice (XEP-0013)", async () => {
  const acts: Act[] = [
    ...follows,
    { do: 'restart', server: 0, signal: 'SIGKILL', then: 'rest', cue: 'message' },
    { do: 'post', by: ROMEO, then: 'rest' },
    { do: 'retrieve', about: JULIET, how: 'fetch', then: 'rest' },
    { do: 'retrieve', about: JULIET, how: 'fetch and purge', then: 'rest' },
  ];
  expect(await faultOf({ seed: 1_413_456_405, hasMarket: true }, {}, acts)).toBeUndefined();
});

test("a login that ends before its first count gives a room's event back (DESIGN D22)", async () => {
  const acts: Act[] = [
    ...follows,
    { do: 'restart', server: 0, signal: 'SIGKILL', step: 3, isAtStore: true, then: 'none' },
    { do: 'post', by: JULIET, then: 'rest' },
    { do: 'post', by: ROMEO, then: 'moment' },
    { do: 'close', by: JULIET_DESK, how: 'stream error', then: 'rest' },
  ];
  const inBrowser = { bosh: { usesAcks: true, mishaps: 0.2, retryMs: 1 }, asksForSession: true };
  const devices = {
    [JULIET]: { ...inBrowser, bindPauseMs: 150 },
    [JULIET_DESK]: { management: 'resumption', bindPauseMs: 150 },
    [ROMEO]: { ...inBrowser, bindPauseMs: 1 },
  } as const;
  const settings = { seed: 1_063_785_054, storeLatencyMs: 40, hasMarket: true };
  expect(await faultOf(settings, devices, acts)).toBeUndefined();
});

test('an error in the socket of a session that a stop ends may come to another session too (THEOREMS T3)', async () => {
  const acts: Act[] = [
    { do: 'presence', by: JULIET, priority: 0, then: 'rest' },
    { do: 'presence', by: JULIET_DESK, priority: 0, then: 'rest' },
    { do: 'deny', server: 1, forMs: 120_000, then: 'rest' },
    { do: 'message', by: JULIET, to: NURSE, isFull: false, type: 'chat', content: 'text', then: 'none' },
    { do: 'restart', server: 1, signal: 'SIGTERM', cue: 'message', then: 'rest' },
  ];
  const config = { 'resumption.acrossRestarts': true };
  const settings: Changes = { seed: 969_393_813, servers: 2, areSiblings: true, config };
  const devices = { [JULIET]: { asksForSession: true, bindPauseMs: 150 }, [JULIET_DESK]: { bindPauseMs: 150 } };
  expect(await faultOf(settings, devices, acts)).toBeUndefined();
});

test('a message whose receipt is withdrawn waits without a fate (DESIGN D7, D22)', async () => {
  const acts: Act[] = [
    { do: 'burst', by: NURSE, to: NURSE, isFull: true, count: 8, then: 'rest' },
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: NURSE, to: JULIET_DESK, isFull: false, count: 20, then: 'rest' },
    { do: 'read', by: JULIET_DESK, speed: 'stopped', then: 'rest' },
  ];
  const slow = { bindPauseMs: 150 };
  const desk = { ...slow, management: 'acks', asksForSession: true } as const;
  const devices = { [JULIET]: slow, [JULIET_DESK]: desk, [NURSE]: slow };
  const settings: Changes = { seed: 305_533_381, config: { 'resumption.queueBytes': 10_000 }, bufferBytes: 16_384 };
  expect(await faultOf(settings, devices, acts)).toBeUndefined();
});

test('a count of stored messages that a later read has outdated raises no alarm (DESIGN D14)', async () => {
  const acts: Act[] = [
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 20, then: 'rest' },
    { do: 'close', by: JULIET, how: 'tag', then: 'moment' },
    { do: 'read', by: JULIET, speed: 'brisk', then: 'rest' },
  ];
  const sizes = { clientWindow: 2, requestAccounts: 1 };
  const settings: Changes = { seed: 865_109_501, store: 'sqlite', sizes };
  const devices = { [JULIET]: { login: 'token', management: 'acks', presence: 0 } } as const;
  expect(await faultOf(settings, devices, acts)).toBeUndefined();
});

test("a login that ends right behind its request for a session gives a room's event back (DESIGN D22)", async () => {
  const acts: Act[] = [
    ...follows,
    { do: 'restart', server: 0, signal: 'SIGTERM', step: 0, isAtStore: false, then: 'rest', cue: 'store' },
    { do: 'login', by: JULIET_DESK, then: 'moment' },
    { do: 'post', by: ROMEO, then: 'moment' },
    { do: 'close', by: JULIET, how: 'half-close', then: 'rest' },
  ];
  const devices = {
    [JULIET]: { bindPauseMs: 150, asksForSession: true },
    [JULIET_DESK]: { bindPauseMs: 150 },
    [ROMEO]: { bindPauseMs: 1, asksForSession: true },
  };
  const settings = { seed: 367_951_056, storeLatencyMs: 2, hasMarket: true };
  expect(await faultOf(settings, devices, acts)).toBeUndefined();
});
