/** Reduced histories in which the server once lost, repeated or misreported a message. They are written out, since a
 *  seed makes another history whenever the generator changes. @module */
import { expect, test } from 'vitest';
import type { Act } from '../../../../properties/simulator/generator/acts.ts';
import { faultOf, JULIET, JULIET_DESK, NURSE, NURSE_DESK, ROMEO, ROMEO_DESK } from '../written-history.ts';

const chat = { do: 'message', by: ROMEO, to: JULIET, isFull: false, type: 'chat', content: 'text' } as const;

test('a second client without presence reads a flood once and in order (THEOREMS T4)', async () => {
  const acts: Act[] = [
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 8, then: 'rest' },
    { do: 'login', by: JULIET_DESK, then: 'rest' },
    { do: 'login', by: JULIET, then: 'rest' },
    { ...chat, isFull: true, then: 'rest' },
    { do: 'flood', by: ROMEO, to: JULIET, isFull: false, content: 'text', then: 'rest' },
  ];
  const settings = { storeLatencyMs: 2, latencyMs: 30, bufferBytes: 65_536 };
  expect(await faultOf({ seed: 1, ...settings }, { [JULIET_DESK]: { management: 'acks' } }, acts)).toBeUndefined();
}, 60_000);

test('a message is not kept aside once its reader was available, however briefly (DESIGN D10)', async () => {
  const acts: Act[] = [
    { do: 'peer', to: JULIET, stage: 'a challenged client', ending: 'hangs up', then: 'moment' },
    { do: 'unavailable', by: JULIET, then: 'none' },
    {
      do: 'peer',
      to: JULIET,
      stage: 'a server of its own domain',
      ending: 'begins SASL, again and again',
      then: 'moment',
    },
    { do: 'peer', to: JULIET, stage: 'a server with TLS', ending: 'aborts SASL', then: 'none' },
    { ...chat, by: NURSE, type: 'normal', then: 'rest' },
  ];
  const phone = { transport: 'websocket', login: 'scram', presence: 0 } as const;
  // The peers only shift the timing: the message comes between the phone's binding and its presence.
  expect(await faultOf({ seed: 864_114_975, latencyMs: 30 }, { [JULIET]: phone }, acts)).toBeUndefined();
});

test('a message from before a crash is delivered although the store fails during recovery (THEOREMS T15)', async () => {
  const acts: Act[] = [
    { do: 'login', by: JULIET, then: 'rest' },
    { do: 'cut', by: JULIET, how: 'reset', then: 'rest' },
    { ...chat, then: 'rest' },
    { do: 'restart', server: 0, signal: 'SIGKILL', step: 0, then: 'none' },
    { do: 'disk', server: 0, how: 'fail', forMs: 8_000, then: 'rest' },
  ];
  expect(await faultOf({ seed: 1 }, { [JULIET]: { management: 'resumption' } }, acts)).toBeUndefined();
});

test('a stop saves its sessions although a last stanza opens a link again (THEOREMS T15)', async () => {
  const acts: Act[] = [
    { do: 'block', by: JULIET, to: NURSE, is: true, how: 'list', then: 'rest' },
    { ...chat, by: NURSE, to: JULIET_DESK, isFull: true, then: 'none' },
    { do: 'unavailable', by: JULIET_DESK, then: 'rest' },
    { do: 'block', by: JULIET, to: NURSE, is: false, how: 'list', then: 'none' },
    { do: 'subscription', by: JULIET, to: NURSE, isReversed: true, type: 'subscribe', then: 'none' },
    { do: 'close', by: NURSE, how: 'half-close', then: 'moment' },
    { do: 'subscription', by: NURSE, to: JULIET_DESK, isReversed: false, type: 'unsubscribe', then: 'moment' },
    { ...chat, by: JULIET, isFull: true, then: 'none' },
    { do: 'restart', server: 0, signal: 'SIGTERM', step: 12, then: 'rest' },
  ];
  const fault = await faultOf(
    {
      seed: 381_004_561,
      servers: 2,
      config: { 'resumption.acrossRestarts': true },
      contacts: 'both',
      storeLatencyMs: 40,
      links: 'mixed',
    },
    { [JULIET]: { management: 'resumption' }, [NURSE]: { login: 'token' } },
    acts,
  );
  expect(fault).toBeUndefined();
});

test('a message that expires in the archive before it is acknowledged is stored, not bounced (DESIGN D7)', async () => {
  const acts: Act[] = [
    { do: 'login', by: JULIET, then: 'rest' },
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { ...chat, then: 'rest' },
    { do: 'clock', server: 0, aheadMs: 40 * 86_400_000, then: 'rest' },
    { do: 'login', by: NURSE, then: 'rest' },
    { do: 'cut', by: JULIET, how: 'reset', then: 'rest' },
  ];
  expect(await faultOf({ seed: 1 }, { [JULIET]: { management: 'acks' } }, acts)).toBeUndefined();
});

test('a message that a dead socket gives back has no fate while it waits for another client (DESIGN D7)', async () => {
  const acts: Act[] = [
    { do: 'login', by: JULIET_DESK, then: 'rest' },
    { do: 'login', by: JULIET, then: 'rest' },
    { ...chat, content: 'chat state', then: 'none' },
    { do: 'cut', by: JULIET, how: 'hang-up', then: 'rest' },
  ];
  expect(await faultOf({ seed: 1 }, { [JULIET_DESK]: { inactive: true } }, acts)).toBeUndefined();
});

test('a message that a dead socket gives back is set aside for the next session of that name (DESIGN D10)', async () => {
  const fault = await faultOf({ seed: 1622359657 }, { [JULIET]: { presence: 0 } }, [
    { do: 'unavailable', by: JULIET, then: 'rest' },
    { do: 'burst', by: JULIET_DESK, to: JULIET, isFull: true, count: 48, then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 48, then: 'moment' },
    { do: 'cut', by: JULIET, how: 'silence', step: 0, isAtStore: true, then: 'rest' },
    { do: 'login', by: JULIET, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a later client gets what is in the full socket of one without presence', async () => {
  const fault = await faultOf({ seed: 99145736 }, {}, [
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 20, then: 'rest' },
    { do: 'presence', by: JULIET_DESK, priority: 0, content: 'away', then: 'none' },
    { do: 'close', by: JULIET, how: 'tag', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('an error that is held back during a release is released too', async () => {
  const fault = await faultOf({ seed: 1316950677 }, {}, [
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 48, then: 'rest' },
    { do: 'message', by: JULIET, to: JULIET, isFull: true, type: 'headline', content: 'text', then: 'none' },
    { do: 'message', by: JULIET, to: JULIET, isFull: false, type: 'groupchat', content: 'text', then: 'moment' },
    { do: 'join', by: JULIET, room: 1, nick: 'shared', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a client that has a later message is offered no earlier one', async () => {
  const fault = await faultOf(
    { seed: 1120385559, servers: 2, latencyMs: 30 },
    {
      [JULIET]: { management: 'acks', presence: 0 },
      [JULIET_DESK]: { management: 'resumption', presence: 1 },
      [NURSE]: { transport: 'starttls', login: 'token' },
    },
    [
      { do: 'directed', by: JULIET_DESK, to: NURSE, isReversed: true, isFull: true, type: 'available', then: 'none' },
      { do: 'unavailable', by: NURSE, then: 'rest' },
      { do: 'unavailable', by: JULIET, then: 'rest' },
      { do: 'invisible', by: NURSE, is: true, probe: false, then: 'rest' },
      { do: 'invisible', by: JULIET, is: false, probe: false, then: 'rest' },
      { do: 'invisible', by: JULIET_DESK, is: false, probe: true, then: 'rest' },
      { do: 'directed', by: JULIET, to: NURSE, isReversed: true, isFull: false, type: 'probe', then: 'rest' },
      { do: 'invisible', by: JULIET_DESK, is: true, probe: true, then: 'rest' },
      { do: 'message', by: JULIET, to: JULIET, isFull: true, type: 'groupchat', content: 'text', then: 'rest' },
      { do: 'message', by: NURSE, to: NURSE, isFull: true, type: 'normal', content: 'text', then: 'moment' },
      { do: 'login', by: NURSE, then: 'moment' },
      { do: 'message', by: NURSE, to: NURSE, isFull: true, type: 'chat', content: 'invitation', then: 'moment' },
      { do: 'invisible', by: NURSE, is: true, probe: true, then: 'moment' },
      { do: 'message', by: NURSE, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'moment' },
      { do: 'directed', by: NURSE, to: JULIET, isReversed: false, isFull: true, type: 'probe', then: 'moment' },
      { do: 'message', by: NURSE, to: JULIET, isFull: true, type: 'chat', content: 'no-copy', then: 'none' },
      { do: 'presence', by: JULIET, priority: 5, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a client that raises its priority gets what a frozen one has not acknowledged', async () => {
  const fault = await faultOf(
    { seed: 1721374787 },
    { [JULIET]: { presence: 0 }, [JULIET_DESK]: { management: 'resumption', presence: 1 } },
    [
      { do: 'doze', by: JULIET_DESK, room: 1, how: 'frozen', then: 'rest' },
      { do: 'message', by: ROMEO, to: JULIET, isFull: false, type: 'chat', content: 'correction', then: 'rest' },
      { do: 'presence', by: JULIET, priority: 127, content: 'away', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a message that was blocked when it came does not arrive behind later ones', async () => {
  const fault = await faultOf({ seed: 120790326, storeLatencyMs: 40 }, {}, [
    { do: 'block', by: JULIET_DESK, to: NURSE, is: true, how: 'list', then: 'rest' },
    { do: 'block', by: JULIET, to: ROMEO, is: true, how: 'command', then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET, isFull: true, count: 48, then: 'none' },
    { do: 'close', by: JULIET, how: 'stream error', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test("an error does not wait for a detached session behind its author's message", async () => {
  const fault = await faultOf(
    { seed: 581097925, config: { 'resumption.acrossRestarts': true }, isPushDiscreet: true },
    { [JULIET]: { management: 'resumption' } },
    [
      { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 48, then: 'rest' },
      { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
      { do: 'message', by: ROMEO, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'rest' },
      { do: 'restart', server: 0, signal: 'SIGTERM', then: 'rest' },
      { do: 'message', by: JULIET_DESK, to: ROMEO, isFull: true, type: 'normal', content: 'text', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test("an error for one client does not wait for another's full socket", async () => {
  const fault = await faultOf({ seed: 817739688 }, {}, [
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: NURSE, to: JULIET_DESK, isFull: true, count: 20, then: 'rest' },
    {
      do: 'announce',
      to: JULIET,
      isFull: true,
      type: 'normal',
      content: 'no-permanent-store',
      sender: 'the domain',
      then: 'rest',
    },
    { do: 'misaddress', by: JULIET_DESK, to: 'the domain', type: 'chat', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('nothing is set aside for an account that has just been removed', async () => {
  const fault = await faultOf(
    { seed: 895583586, config: { openRegistration: true } },
    { [JULIET]: { management: 'resumption' } },
    [
      { do: 'login', by: JULIET_DESK, then: 'rest' },
      { do: 'doze', by: JULIET, room: 1, how: 'frozen', then: 'rest' },
      { do: 'message', by: NURSE, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'rest' },
      { do: 'remove', by: JULIET, who: 'user', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('messages that wait for a full socket go to another client when its own becomes unavailable', async () => {
  const fault = await faultOf({ seed: 1049633886 }, {}, [
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 20, then: 'rest' },
    { do: 'presence', by: JULIET, priority: 5, content: 'away', then: 'rest' },
    { do: 'presence', by: JULIET_DESK, priority: 0, content: 'plain', then: 'rest' },
    { do: 'unavailable', by: JULIET, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('messages that wait for a full socket are stored, and wake others, when its client opts out', async () => {
  const fault = await faultOf(
    { seed: 2014019173, contacts: 'both' },
    { [JULIET_DESK]: { push: true }, [NURSE_DESK]: { management: 'resumption', presence: 0 } },
    [
      { do: 'login', by: JULIET_DESK, then: 'rest' },
      { do: 'burst', by: NURSE_DESK, to: ROMEO_DESK, isFull: false, count: 20, then: 'rest' },
      { do: 'cut', by: JULIET_DESK, how: 'hang-up', step: 3, isAtStore: false, then: 'rest' },
      { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
      { do: 'cut', by: ROMEO_DESK, how: 'reset', step: 1, isAtStore: false, then: 'none' },
      { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 20, then: 'rest' },
      { do: 'presence', by: JULIET, priority: -1, content: 'plain', then: 'rest' },
      { do: 'burst', by: ROMEO, to: JULIET_DESK, isFull: false, count: 20, then: 10 },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a link with too much unanswered ends the stream that it has adopted, and goes on at once', async () => {
  const fault = await faultOf(
    {
      seed: 310389103,
      servers: 2,
      config: { 's2s.unacknowledgedLimit': 65536, streamManagement: false },
      contacts: 'both',
    },
    { [JULIET_DESK]: { presence: 0 } },
    [
      { do: 'moderate', by: 1, room: 0, to: 0, what: 'open', then: 'rest' },
      { do: 'burst', by: NURSE, to: JULIET_DESK, isFull: false, count: 20, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('messages that are decided about after the removal of their account are not stored under its name', async () => {
  const fault = await faultOf({ seed: 2085881586 }, { [JULIET_DESK]: { management: 'resumption' } }, [
    { do: 'read', by: JULIET_DESK, speed: 'stopped', then: 'rest' },
    { do: 'flood', by: NURSE, to: JULIET, isFull: true, content: 'long', then: 'rest' },
    { do: 'remove', by: JULIET, who: 'operator', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('what a client has not acknowledged goes to another when it becomes unavailable', async () => {
  const fault = await faultOf({ seed: 1049633886 }, { [JULIET]: { management: 'acks' } }, [
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 20, then: 'rest' },
    { do: 'presence', by: JULIET, priority: 5, content: 'away', then: 'rest' },
    { do: 'presence', by: JULIET_DESK, priority: 0, content: 'plain', then: 'rest' },
    { do: 'unavailable', by: JULIET, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('what a socket gives back after its account was unloaded goes to a client that has come meanwhile', async () => {
  const bosh = { usesAcks: false, mishaps: 0.2, retryMs: 1 };
  const devices = {
    [JULIET]: { management: 'resumption' },
    [JULIET_DESK]: { transport: 'bosh', presence: 5, bosh },
  } as const;
  const fault = await faultOf({ seed: 1074110964, bufferBytes: 16_384 }, devices, [
    { do: 'password', by: JULIET_DESK, who: 'user', then: 'rest' },
    { do: 'assortment', by: NURSE, to: NURSE, isFull: true, type: 'chat', then: 'moment' },
    { do: 'cut', by: JULIET_DESK, how: 'reset', step: 0, isAtStore: false, then: 'rest' },
    { do: 'password', by: JULIET_DESK, who: 'operator', then: 'rest' },
    { do: 'message', by: JULIET, to: NURSE, isFull: true, type: 'chat', content: 'text', then: 'rest' },
    { do: 'visit', by: JULIET_DESK, room: 1, then: 'rest' },
    { do: 'cut', by: JULIET, how: 'reset', step: 12, isAtStore: false, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a message that a connected phone has does not come to the desk behind later ones that were stored', async () => {
  const fault = await faultOf(
    { seed: 520140819, storeLatencyMs: 2 },
    { [JULIET]: { management: 'resumption' }, [ROMEO]: { login: 'token' } },
    [
      { do: 'burst', by: JULIET, to: ROMEO, isFull: false, count: 8, then: 'rest' },
      { do: 'assortment', by: ROMEO, to: JULIET_DESK, isFull: true, type: 'chat', then: 'none' },
      { do: 'join', by: JULIET_DESK, room: 1, nick: 'shared', then: 'none' },
      { do: 'read', by: JULIET, speed: 'crawling', then: 'moment' },
      { do: 'presence', by: JULIET, priority: -1, content: 'long', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('what waits for a full socket comes before what is stored later', async () => {
  const fault = await faultOf({ seed: 1337207564 }, {}, [
    { do: 'relogin', by: JULIET_DESK, resume: true, then: 'rest' },
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: NURSE, to: JULIET, isFull: false, count: 32, then: 'rest' },
    { do: 'presence', by: JULIET, priority: -1, content: 'away', then: 'rest' },
    { do: 'burst', by: NURSE, to: JULIET_DESK, isFull: false, count: 20, then: 'rest' },
    { do: 'presence', by: JULIET, priority: 0, content: 'idle', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('messages follow the choice of resources when invisible mode ends', async () => {
  const fault = await faultOf({ seed: 661918023 }, {}, [
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 20, then: 'rest' },
    { do: 'invisible', by: JULIET, is: true, probe: true, then: 'rest' },
    { do: 'presence', by: JULIET, priority: 5, then: 'rest' },
    { do: 'presence', by: JULIET_DESK, priority: 0, content: 'picture', then: 'rest' },
    { do: 'invisible', by: JULIET, is: false, probe: false, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a new session gets the message that is stuck in the socket of the one that it replaces', async () => {
  const bosh = { usesAcks: false, mishaps: 0.2, retryMs: 1 };
  const fault = await faultOf(
    { seed: 1104055473, storeLatencyMs: 2, bufferBytes: 16384 },
    { [JULIET]: { management: 'resumption' }, [NURSE]: { transport: 'bosh', login: 'token', presence: 5, bosh } },
    [
      { do: 'doze', by: JULIET, room: 1, how: 'frozen', then: 'rest' },
      { do: 'message', by: NURSE, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'rest' },
      { do: 'login', by: JULIET, then: 700 },
      { do: 'message', by: JULIET, to: NURSE, isFull: false, type: 'normal', content: 'text', then: 'rest' },
      { do: 'abort', by: NURSE, after: 11, then: 'rest' },
      { do: 'request', by: JULIET, to: NURSE, what: 'ask a client that is not there', then: 'rest' },
      { do: 'message', by: NURSE, to: NURSE, isFull: false, type: 'normal', content: 'long', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test("a room's message that ends the wait brings a detached session's messages with the stored ones", async () => {
  const acts: Act[] = [
    { do: 'message', by: JULIET, to: ROMEO_DESK, isFull: false, type: 'chat', content: 'text', then: 'rest' },
    { do: 'read', by: ROMEO_DESK, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: JULIET, to: ROMEO_DESK, isFull: true, count: 20, then: 'rest' },
    { do: 'restart', server: 0, signal: 'SIGTERM', then: 'rest' },
    { do: 'visit', by: ROMEO, room: 1, then: 'rest' },
  ];
  const settings = { seed: 1_851_263_303, hasGroup: true, config: { 'resumption.acrossRestarts': true } };
  expect(await faultOf(settings, { [ROMEO_DESK]: { management: 'resumption' } }, acts)).toBeUndefined();
});

test('a message that a socket has taken just before a reset is not lost (THEOREMS T1.e)', async () => {
  // The phone's socket confirms messages, and is reset before its client has read them. The silent desk has copies.
  const acts: Act[] = [
    { do: 'burst', by: JULIET, to: ROMEO_DESK, isFull: true, count: 20, then: 'rest' },
    { do: 'login', by: JULIET_DESK, then: 'rest' },
    { do: 'cut', by: JULIET, how: 'reset', step: 58, isAtStore: false, then: 'none' },
    { do: 'cut', by: JULIET_DESK, how: 'silence', step: 11, isAtStore: false, then: 'none' },
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 20, then: 'rest' },
    { do: 'burst', by: JULIET, to: JULIET, isFull: false, count: 32, then: 'rest' },
  ];
  const settings = { seed: 644_467_894, bufferBytes: 16_384 };
  const excuses = new Set<string>();
  const onOutcome = ({ number }: { number: string }, outcome: string) => void excuses.add(`${number} ${outcome}`);
  expect(await faultOf(settings, { [JULIET_DESK]: { management: 'acks' } }, acts, { onOutcome })).toBeUndefined();
  expect(excuses).not.toContain('T1.e dead-socket');
}, 60_000);

test('a client that logs in while messages are given back reads the earlier ones first (THEOREMS T4)', async () => {
  const devices = { [ROMEO]: { roster: true } };
  const fault = await faultOf({ seed: 2141811533, config: { 'offline.waitMs': false }, bufferBytes: 4096 }, devices, [
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET_DESK, isFull: false, count: 20, then: 'rest' },
    { do: 'read', by: JULIET_DESK, speed: 'stopped', then: 'rest' },
    { do: 'cut', by: JULIET, how: 'silence', step: 14, isAtStore: true, then: 'rest' },
    { do: 'join', by: JULIET, room: 0, nick: 'own', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test("a room's event leaves another sender's messages behind a closing socket (THEOREMS T4)", async () => {
  const config = { 'accounts.backlogLimit': 5, 'limits.maxQueuedBytes': 65_537 };
  const settings = { seed: 509_494_111, config, bufferBytes: 16_384, hasMarket: true };
  const fault = await faultOf(settings, { [JULIET_DESK]: { presence: 1 } }, [
    { do: 'follow', by: JULIET, how: 'subscribe', then: 'rest' },
    { do: 'follow', by: ROMEO, how: 'subscribe', then: 'rest' },
    { do: 'presence', by: JULIET, priority: 0, then: 'rest' },
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 20, then: 'rest' },
    { do: 'post', by: ROMEO, then: 'rest' },
    { do: 'request', by: JULIET_DESK, to: ROMEO, what: 'push to a client', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a new block stops what waits for a full socket (XEP-0191 §3.3)', async () => {
  const fault = await faultOf({ seed: 1_788_380_260, store: 'sqlite' }, {}, [
    { do: 'presence', by: JULIET_DESK, priority: 0, then: 'rest' },
    { do: 'presence', by: JULIET, priority: 0, then: 'rest' },
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 20, then: 'rest' },
    { do: 'block', by: JULIET, to: JULIET_DESK, is: true, how: 'command', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});
