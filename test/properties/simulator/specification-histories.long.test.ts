/** Reduced histories in which the server is right, and which the specification must allow. @module */
import { expect, test } from 'vitest';
import type { Act } from '../../../properties/simulator/generator/acts.ts';
import { faultOf, JULIET, JULIET_DESK, NURSE, NURSE_DESK, ROMEO, ROMEO_DESK } from './written-history.ts';

test('a client may say with Bind 2 that it is inactive', async () => {
  const fault = await faultOf(
    {
      seed: 95028609,
      servers: 2,
      config: {
        'accounts.drainingLimit': 1,
        strangersMayAsk: false,
        'resumption.pushSeconds': 0,
        streamManagement: false,
        'limits.maxConnectionsPerAddress': 5,
        'limits.bytesPerSecondOfServers': 50004,
        'archive.accounts': false,
        'accounts.backlogLimit': 5,
        'resumption.sessions': 5,
        'resumption.queueBytes': 10004,
      },
      latencyMs: 30,
      timerLatenessMs: 50,
      links: 'dialback',
    },
    {
      [JULIET_DESK]: { login: 'sasl2', presence: 0, roster: true, push: true, inactive: true },
      [NURSE_DESK]: { login: 'token', management: 'acks', presence: -1, carbons: true },
    },
    [
      { do: 'presence', by: JULIET_DESK, priority: 1, content: 'idle', then: 'rest' },
      { do: 'assortment', by: NURSE_DESK, to: JULIET, isFull: false, type: 'normal', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('both servers may return one message in an outage', async () => {
  const fault = await faultOf(
    {
      seed: 1569803973,
      servers: 2,
      sizes: {
        pageLength: 1,
        sweepBatch: 2,
        searchPage: 1,
        historyPage: 3,
        checkBatch: 3,
        roundsPerProbe: 3,
        clientWindow: 1,
        serverWindow: 2,
        socketCopies: 3,
        notedMessages: 1,
        deferredLength: 15000,
        groupPushes: 1,
      },
      contacts: 'both',
      store: 'sqlite',
      storeLatencyMs: 2,
      latencyMs: 30,
    },
    {
      [JULIET]: {
        transport: 'starttls',
        login: 'scram',
        management: 'resumption',
        carbons: true,
        roster: true,
        push: true,
      },
      [JULIET_DESK]: {
        transport: 'bosh',
        login: 'token',
        management: 'resumption',
        presence: 0,
        carbons: true,
        bosh: { usesAcks: false, mishaps: 0.2, retryMs: 1 },
      },
      [NURSE]: {
        transport: 'starttls',
        login: 'token',
        management: 'resumption',
        presence: 0,
        carbons: true,
        roster: true,
        push: true,
      },
    },
    [
      {
        do: 'message',
        by: NURSE,
        to: JULIET,
        isFull: true,
        type: 'normal',
        content: 'stored chat state',
        then: 'none',
      },
      { do: 'cut', by: JULIET, how: 'silence', step: 51, isAtStore: false, then: 'none' },
      { do: 'link', how: 'unanswered', forMs: 120000, step: 2, isAtStore: true, server: 0, then: 'none' },
      { do: 'assortment', by: JULIET_DESK, to: JULIET, isFull: true, type: 'chat', then: 'moment' },
      { do: 'link', how: 'unanswered', forMs: 8000, step: 22, isAtStore: false, server: 1, then: 'none' },
      { do: 'doze', by: JULIET, room: 0, how: 'frozen', then: 'none' },
      { do: 'read', by: NURSE, speed: 'stopped', then: 'none' },
      { do: 'message', by: NURSE, to: JULIET, isFull: true, type: 'error', content: 'event', then: 'moment' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a message that its own server has returned may still arrive', async () => {
  const fault = await faultOf(
    { seed: 1553285970, servers: 2, contacts: 'both', storeLatencyMs: 2, isPushDiscreet: true },
    {
      [JULIET]: { transport: 'starttls', presence: 5, roster: true, push: true },
      [NURSE_DESK]: { login: 'scram', management: 'acks', presence: 5, carbons: true, roster: true },
    },
    [
      { do: 'presence', by: JULIET, priority: 0, then: 'rest' },
      { do: 'link', how: 'partition', forMs: 8000, step: 0, isAtStore: true, server: 0, then: 'moment' },
      { do: 'message', by: NURSE_DESK, to: JULIET, isFull: true, type: 'normal', content: 'text', then: 'none' },
      { do: 'restart', server: 1, signal: 'SIGTERM', step: 29, isAtStore: true, then: 'none' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a session that a limit has ended may lose its connection while it drains', async () => {
  const fault = await faultOf(
    {
      seed: 1853934377,
      servers: 2,
      config: {
        'resumption.waitingBytes': 10004,
        'limits.maxQueuedBytes': 65537,
        'resumption.seconds': 4,
        push: false,
        'resumption.queueBytes': 10004,
        'limits.bytesPerSecondUnauthenticated': 50004,
      },
      sizes: {
        pageLength: 15000,
        sweepBatch: 3,
        recoveryPage: 3,
        searchPage: 3,
        historyPage: 3,
        checkBatch: 2,
        roundsPerProbe: 2,
        clientWindow: 2,
        serverWindow: 1,
        socketCopies: 3,
        notedMessages: 3,
        deferredLength: 600,
        groupPushes: 1,
      },
      contacts: 'both',
      store: 'batched',
      latencyMs: 2,
      timerLatenessMs: 50,
    },
    {
      [JULIET]: { transport: 'websocket', login: 'token', management: 'resumption', push: true },
      [JULIET_DESK]: { login: 'sasl2', management: 'resumption', presence: 5, carbons: true, push: true },
      [ROMEO]: { transport: 'starttls', login: 'token', presence: 0 },
      [NURSE]: { transport: 'starttls', login: 'token', management: 'resumption', presence: 1, push: true },
    },
    [
      { do: 'presence', by: JULIET_DESK, priority: 0, then: 'rest' },
      { do: 'presence', by: JULIET, priority: 0, then: 'rest' },
      { do: 'doze', by: JULIET, room: 1, how: 'frozen', then: 'rest' },
      { do: 'visit', by: NURSE, room: 1, then: 'rest' },
      { do: 'message', by: NURSE, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'rest' },
      { do: 'message', by: ROMEO, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 10 },
      { do: 'burst', by: ROMEO, to: JULIET, isFull: true, count: 20, then: 'none' },
      { do: 'cut', by: JULIET, how: 'reset', step: 1, isAtStore: true, then: 'none' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a crash may come before the server has the message of a program', async () => {
  const fault = await faultOf(
    {
      seed: 1906347610,
      config: {
        'limits.webSocketPingMs': 20004,
        drainTimeoutMs: 5001,
        'resumption.acrossRestarts': true,
        'offline.asideDays': 4,
        'resumption.sessions': 1,
        streamManagement: false,
      },
      contacts: 'any',
      storeLatencyMs: 2,
      latencyMs: 2,
      timerLatenessMs: 50,
      links: 'mixed',
      isPushDiscreet: true,
    },
    {
      [JULIET]: { login: 'token', presence: 0, inactive: true },
      [JULIET_DESK]: { login: 'scram', management: 'acks' },
      [ROMEO]: { login: 'scram', presence: 0, roster: true, push: true },
      [ROMEO_DESK]: { transport: 'websocket', roster: true },
      [NURSE]: { transport: 'websocket', presence: 0, roster: true },
    },
    [
      { do: 'unavailable', by: JULIET, then: 'rest' },
      { do: 'join', by: ROMEO, room: 1, nick: 'shared', then: 'moment' },
      {
        do: 'call',
        about: ROMEO_DESK,
        what: 'sessions',
        isFull: false,
        type: 'chat',
        content: 'text',
        sender: 'a user',
        then: 'rest',
      },
      { do: 'restart', server: 0, signal: 'SIGKILL', step: 10, isAtStore: false, then: 'none' },
      { do: 'close', by: NURSE, how: 'stream error', then: 'none' },
      { do: 'join', by: JULIET_DESK, room: 1, nick: 'shared', then: 'moment' },
      { do: 'unavailable', by: ROMEO_DESK, then: 'moment' },
      {
        do: 'call',
        about: JULIET,
        what: 'message',
        isFull: false,
        type: 'chat',
        content: 'text',
        sender: 'a user',
        then: 'rest',
      },
    ],
  );
  expect(fault).toBeUndefined();
});

test('the closing tag of a dismissal may cross that of the client', async () => {
  const fault = await faultOf({ seed: 1839922109 }, { [JULIET]: {}, [JULIET_DESK]: {}, [ROMEO]: {} }, [
    { do: 'join', by: JULIET, room: 0, nick: 'shared', then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 48, then: 'rest' },
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'dismiss', by: JULIET, isRevoked: true, then: 'rest' },
    { do: 'close', by: JULIET, how: 'stream error', then: 'rest', cue: 'store' },
    { do: 'read', by: JULIET_DESK, speed: 'full', then: 10 },
  ]);
  expect(fault).toBeUndefined();
});

test('an error may overtake a stored message of its sender', async () => {
  const fault = await faultOf(
    {
      seed: 238228488,
      servers: 2,
      contacts: 'any',
      store: 'batched',
      storeLatencyMs: 40,
      latencyMs: 30,
      bufferBytes: 65536,
      links: 'mixed',
    },
    {
      [JULIET]: { roster: true },
      [ROMEO]: { transport: 'websocket', login: 'scram', management: 'acks', carbons: true, push: true },
    },
    [
      { do: 'message', by: ROMEO, to: JULIET, isFull: true, type: 'chat', content: 'text', then: 'none' },
      { do: 'login', by: JULIET, then: 'rest' },
      { do: 'message', by: ROMEO, to: JULIET, isFull: true, type: 'error', content: 'text', then: 'none' },
      { do: 'presence', by: JULIET, priority: 127, content: 'picture', then: 'moment' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('an acknowledgement may come after its session has ended', async () => {
  const fault = await faultOf(
    {
      seed: 1249600869,
      servers: 2,
      config: { 'resumption.acrossRestarts': true },
      sizes: {
        pageLength: 600,
        sweepBatch: 2,
        recoveryPage: 1,
        searchPage: 1,
        historyPage: 2,
        roundsPerProbe: 2,
        clientWindow: 3,
        serverWindow: 1,
        socketCopies: 2,
        deferredLength: 600,
        groupPushes: 1,
      },
      latencyMs: 2,
      timerLatenessMs: 50,
      bufferBytes: 65536,
      links: 'dialback',
    },
    {
      [JULIET]: {},
      [JULIET_DESK]: {
        transport: 'starttls',
        login: 'scram',
        management: 'acks',
        presence: 0,
        roster: true,
        inactive: true,
      },
      [ROMEO]: { login: 'sasl2', presence: 5 },
      [NURSE]: { login: 'scram', presence: 5, roster: true, push: true },
    },
    [
      { do: 'join', by: NURSE, room: 1, nick: 'own', then: 'rest' },
      { do: 'join', by: JULIET, room: 1, nick: 'shared', then: 'rest' },
      { do: 'join', by: JULIET_DESK, room: 1, nick: 'shared', then: 'rest' },
      { do: 'moderate', by: ROMEO, room: 1, to: JULIET, what: 'private', then: 'rest' },
      { do: 'foreign', by: JULIET_DESK, manner: 'closes first', then: 'none' },
      { do: 'foreign', by: JULIET, manner: 'writes to a third domain', then: 'none' },
      { do: 'close', by: NURSE, how: 'stream error', then: 'rest' },
      { do: 'login', by: ROMEO, then: 'rest' },
      { do: 'join', by: JULIET, room: 0, nick: 'own', then: 'none' },
      { do: 'foreign', by: NURSE, manner: 'has only dialback', then: 'rest', cue: 'any step' },
      { do: 'foreign', by: JULIET, manner: 'does not name itself', then: 'none' },
      { do: 'peer', to: JULIET, stage: 'a client with TLS', ending: 'hangs up', then: 'moment' },
      { do: 'close', by: JULIET, how: 'half-close', then: 'moment' },
      { do: 'login', by: JULIET, then: 'moment' },
      { do: 'foreign', by: JULIET, manner: 'closes first', then: 'moment' },
      { do: 'message', by: ROMEO, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'none' },
      { do: 'restart', server: 0, signal: 'SIGTERM', step: 0, isAtStore: false, then: 'rest', cue: 'ack request' },
      { do: 'foreign', by: JULIET, manner: 'takes the link for a client', then: 'moment' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a crash may repeat a message behind a note that the store has refused', async () => {
  const fault = await faultOf(
    {
      seed: 1024458816,
      contacts: 'any',
      storeLatencyMs: 2,
      latencyMs: 2,
      timerLatenessMs: 50,
      bufferBytes: 4096,
      links: 'dialback',
    },
    {
      [JULIET]: { login: 'scram', management: 'resumption', carbons: true, roster: true, push: true },
      [ROMEO]: { login: 'sasl2', roster: true, push: true },
      [NURSE]: { transport: 'starttls', login: 'scram', presence: 0, carbons: true, roster: true, push: true },
    },
    [
      { do: 'invisible', by: JULIET, is: false, probe: false, then: 130 },
      { do: 'message', by: ROMEO, to: JULIET, isFull: true, type: 'chat', content: 'text', then: 'moment' },
      { do: 'message', by: NURSE, to: JULIET, isFull: true, type: 'chat', content: 'text', then: 'moment' },
      { do: 'disk', server: 0, how: 'fail', forMs: 3000, step: 3, isAtStore: true, then: 'none' },
      { do: 'login', by: ROMEO, then: 'rest' },
      { do: 'presence', by: JULIET, priority: 0, content: 'plain', then: 'rest', cue: 'connect' },
      { do: 'message', by: ROMEO, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'none' },
      {
        do: 'link',
        how: 'reset',
        forMs: 120000,
        step: 0,
        isAtStore: true,
        server: 0,
        then: 'rest',
        cue: 'ack request',
      },
      { do: 'restart', server: 0, signal: 'SIGKILL', step: 0, isAtStore: false, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a client whose request to be invisible is refused stays visible', async () => {
  const fault = await faultOf({ seed: 2107533063 }, { [NURSE]: {}, [NURSE_DESK]: {} }, [
    { do: 'message', by: NURSE, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'rest' },
    { do: 'disk', server: 1, how: 'fail', forMs: 8000, step: 0, isAtStore: true, then: 'rest' },
    { do: 'invisible', by: NURSE, is: true, probe: true, then: 130 },
    { do: 'presence', by: NURSE, priority: -1, content: 'picture', then: 'rest' },
    { do: 'presence', by: NURSE_DESK, priority: 5, content: 'busy', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a goodbye that a full socket has held is not hasty at the close', async () => {
  const fault = await faultOf(
    {
      seed: 1858349603,
      servers: 2,
      config: {
        'rooms.limits.occupants': 1,
        'resumption.pushSeconds': 4,
        'accounts.drainingLimit': 1,
        'resumption.sessions': 2,
        'rooms.openAfterMs': 5000,
        'limits.stanzasPerSecondOfServers': 20,
        'accounts.directedLimit': 1,
        'resumption.longestSeconds': 1,
        'resumption.acrossRestarts': true,
      },
      sizes: {
        pageLength: 15000,
        sweepBatch: 3,
        recoveryPage: 2,
        historyPage: 2,
        checkBatch: 2,
        roundsPerProbe: 1,
        clientWindow: 1,
        serverWindow: 3,
      },
      contacts: 'both',
      storeLatencyMs: 2,
      links: 'dialback',
    },
    {
      [JULIET]: { transport: 'websocket', login: 'scram', presence: 0, roster: true, push: true, inactive: true },
      [ROMEO]: { login: 'token', presence: 0, carbons: true },
      [NURSE]: { login: 'scram', presence: 5, roster: true },
    },
    [
      { do: 'presence', by: JULIET, priority: 0, then: 'rest' },
      { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
      { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 20, then: 'rest' },
      { do: 'foreign', by: JULIET, manner: 'has only SASL', then: 'none' },
      { do: 'login', by: NURSE, then: 10 },
      { do: 'presence', by: NURSE, priority: 0, then: 'rest' },
      { do: 'presence', by: JULIET, priority: 0, then: 'rest' },
      { do: 'join', by: JULIET, room: 1, nick: 'own', then: 'rest' },
      { do: 'restart', server: 1, signal: 'SIGKILL', then: 'none' },
      { do: 'presence', by: NURSE, priority: 5, content: 'capabilities', then: 'rest', cue: 'ping' },
      { do: 'close', by: JULIET, how: 'tag', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a message that arrives behind the closing tag of a blocked link may bounce', async () => {
  const message = { do: 'message', by: NURSE, to: JULIET, isFull: false, type: 'chat', content: 'text' } as const;
  const fault = await faultOf({ seed: 1, servers: 2 }, {}, [
    { do: 'login', by: JULIET, then: 'rest' },
    { ...message, then: 'rest' },
    { do: 'link', how: 'silence', forMs: 500, step: 0, isAtStore: false, server: 0, then: 'moment' },
    { do: 'deny', server: 0, forMs: 120_000, then: 'none' },
    { ...message, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a client that has used another name takes no messages while its room says goodbye', async () => {
  const fault = await faultOf({ seed: 481774594, servers: 2 }, { [JULIET]: { presence: 1 } }, [
    { do: 'join', by: JULIET, room: 1, nick: 'shared', then: 'rest' },
    { do: 'login', by: ROMEO, then: 'rest' },
    { do: 'login', by: JULIET_DESK, then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET, isFull: true, count: 20, then: 'none' },
    { do: 'claim', by: JULIET, to: NURSE, who: 'a user', name: 'a user elsewhere', deed: 'message', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a session that opts out with its first presence does not read what was held for its login', async () => {
  const fault = await faultOf(
    { seed: 1384958589, servers: 1, storeLatencyMs: 2, latencyMs: 30, isLastPresenceLate: true },
    {
      [JULIET]: { login: 'scram', management: 'acks', presence: -1 },
      [JULIET_DESK]: { login: 'sasl2' },
      [ROMEO]: { management: 'acks', roster: true },
    },
    [
      { do: 'read', by: JULIET, speed: 'crawling', then: 'rest' },
      { do: 'cut', by: JULIET, how: 'reset', step: 12, isAtStore: true, then: 'rest' },
      { do: 'burst', by: ROMEO, to: JULIET, isFull: true, count: 20, then: 'rest' },
      { do: 'close', by: JULIET, how: 'unavailable first', then: 'rest' },
      { do: 'unavailable', by: JULIET, then: 'moment' },
      { do: 'read', by: JULIET_DESK, speed: 'stopped', then: 'none' },
      { do: 'message', by: ROMEO, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'moment' },
      { do: 'relogin', by: JULIET, resume: true, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a session that opts out does not read what was held for its full socket', async () => {
  const acts: Act[] = [
    { do: 'presence', by: JULIET, priority: 0, then: 'rest' },
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 20, then: 'rest' },
    { do: 'login', by: JULIET_DESK, then: 'rest' },
    { do: 'message', by: NURSE, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'rest' },
    { do: 'presence', by: JULIET, priority: -1, then: 'rest' },
  ];
  expect(await faultOf({ seed: 979_312_687 }, {}, acts)).toBeUndefined();
});
