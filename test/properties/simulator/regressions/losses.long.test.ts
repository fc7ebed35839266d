/** Reduced histories in which a message was once lost, or had no explanation, or in which a judge said so wrongly. They
 *  are written out, since a seed makes another history whenever the generator changes. @module */
import { expect, test } from 'vitest';
import { play } from '../../../../properties/simulator/play.ts';
import type { Act } from '../../../../properties/simulator/generator/acts.ts';
import { DEVICES, plainProfile, plainSettings } from '../../../../properties/simulator/generator/settings.ts';
import { faultOf, JULIET, JULIET_DESK, NURSE, NURSE_DESK, ROMEO, ROMEO_DESK } from '../written-history.ts';

test('a stop processes what the server has read (RFC 6120 §4.4)', async () => {
  const acts: Act[] = [
    { do: 'restart', server: 0, signal: 'SIGTERM', step: 3, isAtStore: true, then: 'none' },
    { do: 'burst', by: NURSE, to: JULIET_DESK, isFull: false, count: 32, then: 'rest' },
  ];
  expect(await faultOf({ seed: 267210027 }, {}, acts)).toBeUndefined();
});

test('a chat state that is deferred for a saved session has a fate (DESIGN D7)', async () => {
  const acts: Act[] = [
    { do: 'message', by: NURSE, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'rest' },
    { do: 'message', by: JULIET, to: ROMEO_DESK, isFull: false, type: 'normal', content: 'chat state', then: 'none' },
    { do: 'restart', server: 0, signal: 'SIGTERM', step: 12, isAtStore: false, then: 'none' },
    { do: 'message', by: ROMEO, to: JULIET_DESK, isFull: false, type: 'headline', content: 'chat state', then: 'rest' },
  ];
  expect(
    await faultOf(
      { seed: 2035714437, config: { 'resumption.acrossRestarts': true } },
      { [JULIET]: { management: 'resumption' }, [NURSE]: { roster: true } },
      acts,
    ),
  ).toBeUndefined();
});

test('a message is set aside if the available client never comes back for it (DESIGN D10)', async () => {
  const acts: Act[] = [
    { do: 'keepalive', by: JULIET, then: 'rest' },
    { do: 'login', by: JULIET_DESK, then: 'rest' },
    { do: 'cut', by: JULIET, how: 'reset', step: 3, isAtStore: false, then: 'rest' },
    { do: 'message', by: ROMEO_DESK, to: JULIET_DESK, isFull: false, type: 'chat', content: 'receipt', then: 'rest' },
  ];
  expect(
    await faultOf({ seed: 1843953995 }, { [JULIET]: { management: 'resumption', presence: 5 } }, acts),
  ).toBeUndefined();
});

test('a message is set aside if the available client never reads its copy (DESIGN D10)', async () => {
  const acts: Act[] = [
    { do: 'login', by: JULIET_DESK, then: 'rest' },
    { do: 'doze', by: JULIET, room: 1, how: 'frozen', then: 'rest' },
    { do: 'message', by: NURSE, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'rest' },
    { do: 'disk', server: 0, how: 'fail', forMs: 100, step: 3, isAtStore: true, then: 130 },
    { do: 'join', by: JULIET, room: 0, nick: 'own', then: 'rest' },
  ];
  expect(
    await faultOf(
      { seed: 1594064364, config: { 'resumption.longestSeconds': 0 } },
      { [JULIET]: { management: 'resumption', presence: -1, carbons: true } },
      acts,
    ),
  ).toBeUndefined();
});

test('what a server reads after it has ended a stream is not accepted', async () => {
  const acts: Act[] = [
    { do: 'join', by: ROMEO, room: 1, nick: 'shared', then: 'rest' },
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'message', by: JULIET, to: NURSE, isFull: true, type: 'chat', content: 'text', then: 'none' },
    { do: 'flood', by: ROMEO, to: JULIET, isFull: true, content: 'text', then: 'rest' },
    { do: 'close', by: JULIET, how: 'unavailable first', then: 'rest' },
    { do: 'read', by: JULIET, speed: 'slow', then: 'rest' },
  ];
  expect(
    await faultOf(
      { seed: 642610053, config: { 'limits.maxQueuedBytes': 65537 }, latencyMs: 30 },
      { [JULIET]: { login: 'token' } },
      acts,
    ),
  ).toBeUndefined();
}, 60_000);

test('the error for a malformed address outlasts a session that never read it (THEOREMS T15)', async () => {
  const acts: Act[] = [
    { do: 'doze', by: JULIET, room: 1, how: 'frozen', then: 'rest' },
    { do: 'message', by: JULIET, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'rest' },
    { do: 'misaddress', by: JULIET, to: 'malformed', type: 'chat', then: 'rest' },
    { do: 'request', by: JULIET, to: NURSE, what: 'publish', then: 700 },
    { do: 'request', by: JULIET, to: JULIET, what: 'write a note', then: 'rest' },
    { do: 'request', by: JULIET, to: JULIET, what: 'bind again', then: 'rest' },
  ];
  expect(await faultOf({ seed: 480102483 }, { [JULIET]: { management: 'resumption' } }, acts)).toBeUndefined();
});

test('without an archive, a copy aside stays when its original is bounced', async () => {
  const acts: Act[] = [
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 20, then: 'rest' },
    { do: 'doze', by: NURSE_DESK, room: 0, how: 'reset', then: 700 },
  ];
  expect(
    await faultOf({ seed: 1644967926, config: { 'archive.accounts': false, 'offline.limit': 4 } }, {}, acts),
  ).toBeUndefined();
});

test('a server that proves its domain in another way does not resume, and may repeat', async () => {
  const acts: Act[] = [
    { do: 'join', by: JULIET, room: 1, nick: 'own', then: 'rest' },
    { do: 'link', how: 'reset', forMs: 500, step: 2, isAtStore: false, server: 0, then: 'none' },
    { do: 'message', by: NURSE, to: JULIET, isFull: true, type: 'normal', content: 'correction', then: 'rest' },
  ];
  expect(
    await faultOf(
      { seed: 75216298, servers: 2, contacts: 'any', latencyMs: 30, links: 'mixed' },
      { [JULIET]: { presence: 0 } },
      acts,
    ),
  ).toBeUndefined();
});

test('a conflict waits for the stanzas that the former session has sent (RFC 6120 §10.1)', async () => {
  const acts: Act[] = [
    { do: 'login', by: JULIET, then: 'rest' },
    ...Array.from({ length: 20 }, (): Act => ({
      do: 'request',
      by: JULIET,
      to: JULIET,
      what: 'read the archive',
      then: 'none',
    })),
    { do: 'message', by: JULIET, to: ROMEO, isFull: false, type: 'chat', content: 'text', then: 'moment' },
    { do: 'relogin', by: JULIET, resume: false, then: 'rest' },
  ];
  expect(await faultOf({ seed: 1, storeLatencyMs: 30 }, {}, acts)).toBeUndefined();
});

test('the socket of a removed account gives nothing back', async () => {
  const acts: Act[] = [
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 20, then: 'rest' },
    { do: 'close', by: JULIET, how: 'bad frame', then: 'rest' },
    { do: 'presence', by: JULIET, priority: 5, content: 'plain', then: 'rest' },
    { do: 'presence', by: JULIET, priority: -1, content: 'away', then: 10 },
    { do: 'remove', by: JULIET, who: 'operator', then: 'rest' },
  ];
  expect(await faultOf({ seed: 511260130, servers: 2, contacts: 'both' }, {}, acts)).toBeUndefined();
});

test('a returned message counts as written to a client that was sent its copy aside', async () => {
  const acts: Act[] = [
    { do: 'read', by: JULIET_DESK, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET_DESK, isFull: false, count: 8, then: 'rest' },
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 48, then: 700 },
  ];
  expect(await faultOf({ seed: 20589471 }, { [JULIET]: { management: 'resumption' } }, acts)).toBeUndefined();
});

test('a carbon of what a program sends counts as read', async () => {
  const acts: Act[] = [
    { do: 'doze', by: JULIET_DESK, room: 1, how: 'frozen', then: 'rest' },
    { do: 'close', by: JULIET, how: 'tag', then: 'moment' },
    { do: 'announce', to: JULIET, isFull: false, type: 'chat', content: 'text', sender: 'the domain', then: 'moment' },
    { do: 'cut', by: JULIET, how: 'silence', step: 0, isAtStore: false, then: 'rest' },
  ];
  expect(
    await faultOf(
      { seed: 371641874, latencyMs: 30 },
      { [JULIET]: { management: 'resumption' }, [JULIET_DESK]: { presence: -1, carbons: true } },
      acts,
    ),
  ).toBeUndefined();
});

test('a crash may lose a chat state that has waited for an inactive client', async () => {
  const acts: Act[] = [
    { do: 'presence', by: JULIET_DESK, priority: 127, content: 'busy', then: 'rest' },
    { do: 'message', by: NURSE, to: JULIET_DESK, isFull: false, type: 'normal', content: 'chat state', then: 'rest' },
    { do: 'restart', server: 0, signal: 'SIGKILL', step: 0, isAtStore: false, then: 'rest' },
  ];
  expect(
    await faultOf({ seed: 1608666394 }, { [JULIET_DESK]: { management: 'resumption', inactive: true } }, acts),
  ).toBeUndefined();
});

test('stored messages are read again after the store has failed (XEP-0160 §2)', async () => {
  const acts: Act[] = [
    { do: 'message', by: JULIET, to: NURSE, isFull: false, type: 'chat', content: 'text', then: 'rest' },
    { do: 'moderate', by: ROMEO, room: 0, to: JULIET_DESK, what: 'members only', then: 'moment' },
    { do: 'message', by: NURSE, to: JULIET, isFull: true, type: 'chat', content: 'text', then: 'none' },
    { do: 'moderate', by: JULIET, room: 3, to: ROMEO_DESK, what: 'ban', then: 'moment' },
    { do: 'disk', server: 1, how: 'fail', forMs: 3000, step: 23, isAtStore: false, then: 'rest' },
  ];
  expect(
    await faultOf(
      { seed: 1672978149, servers: 2, storeLatencyMs: 40, latencyMs: 2 },
      { [NURSE]: { management: 'acks', presence: 5, carbons: true } },
      acts,
    ),
  ).toBeUndefined();
});

test('a message that a socket gave back is kept for the next session of that name (DESIGN D10)', async () => {
  const acts: Act[] = [
    { do: 'unavailable', by: JULIET, then: 'rest' },
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: NURSE, to: JULIET, isFull: false, count: 8, then: 'rest' },
    { do: 'message', by: JULIET_DESK, to: NURSE, isFull: true, type: 'error', content: 'text', then: 'rest' },
    { do: 'login', by: JULIET, then: 130 },
    { do: 'join', by: JULIET, room: 0, nick: 'own', then: 'rest' },
    { do: 'close', by: JULIET, how: 'tag', then: 'rest' },
  ];
  expect(await faultOf({ seed: 52174977 }, { [JULIET]: { presence: 0 } }, acts)).toBeUndefined();
});

test('a stored message has no stanza id once the archive has let go of it', async () => {
  const acts: Act[] = [
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 20, then: 'rest' },
    { do: 'restart', server: 0, signal: 'SIGTERM', step: 0, isAtStore: true, then: 'rest' },
    { do: 'clock', server: 1, aheadMs: 3456000000, then: 'rest' },
  ];
  expect(await faultOf({ seed: 374412905 }, { [JULIET]: { management: 'resumption' } }, acts)).toBeUndefined();
});

test('a stored message keeps its delay once the archive has let go of it (XEP-0160 §3)', async () => {
  const acts: Act[] = [
    { do: 'message', by: ROMEO, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'rest' },
    { do: 'clock', server: 0, aheadMs: 3_456_000_000, then: 'rest' },
    { do: 'message', by: ROMEO, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'rest' },
  ];
  const profiles = Array.from({ length: DEVICES }, () => plainProfile);
  const children: string[] = [];
  await play(
    { settings: { ...plainSettings, seed: 1, profiles }, acts },
    {
      theorems: [],
      watch: () => ({
        heard(_, heard) {
          if (typeof heard !== 'string' && heard.attrs.id === 'm1')
            children.push(...heard.getChildElements().map(({ name }) => name));
        },
      }),
    },
  );
  expect(children).toEqual(['body', 'delay']);
});

test('stored messages stay in the store if they overflow the queue of a session (XEP-0198 §4)', async () => {
  const acts: Act[] = [
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 48, then: 'rest' },
    { do: 'restart', server: 0, signal: 'SIGTERM', step: 24, then: 'none' },
    { do: 'invisible', by: JULIET, is: true, probe: false, then: 'rest' },
  ];
  const config = { 'resumption.acrossRestarts': true, 'resumption.waitingBytes': 10_004 };
  const phone = { login: 'scram', management: 'resumption', presence: 0, inactive: true } as const;
  expect(await faultOf({ seed: 1779275379, config }, { [JULIET]: phone }, acts)).toBeUndefined();
});

test('a chat state has one fate when a stop saves two sessions with it (DESIGN D7)', async () => {
  const fault = await faultOf(
    { seed: 1526683605, config: { 'resumption.acrossRestarts': true }, isPushDiscreet: true },
    { [JULIET]: { management: 'resumption' }, [JULIET_DESK]: { management: 'resumption' } },
    [
      { do: 'carbons', by: JULIET_DESK, is: true, then: 'rest' },
      { do: 'doze', by: JULIET, room: 1, how: 'reset', then: 'rest' },
      { do: 'assortment', by: NURSE, to: JULIET, isFull: true, type: 'normal', then: 'none' },
      { do: 'doze', by: JULIET, room: 1, how: 'reset', then: 'moment' },
      { do: 'restart', server: 0, signal: 'SIGTERM', step: 0, isAtStore: true, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a crash loses no message that was set aside while it was still in the process (T15)', async () => {
  const fault = await faultOf({ seed: 245362383 }, { [JULIET]: { presence: 0 } }, [
    { do: 'unavailable', by: JULIET, then: 'rest' },
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 20, then: 'rest' },
    { do: 'restart', server: 1, signal: 'SIGKILL', step: 1, isAtStore: false, then: 'rest' },
    { do: 'join', by: JULIET, room: 3, nick: 'own', then: 'rest' },
    { do: 'join', by: JULIET, room: 0, nick: 'other', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a chat state that an ending session writes is not called acknowledged (DESIGN D7)', async () => {
  const fault = await faultOf(
    { seed: 1515045555, isPushDiscreet: true },
    { [ROMEO]: { management: 'acks', presence: 0, inactive: true } },
    [
      { do: 'message', by: ROMEO, to: JULIET, isFull: true, type: 'chat', content: 'invitation', then: 'rest' },
      { do: 'assortment', by: JULIET_DESK, to: JULIET, isFull: true, type: 'normal', then: 'rest' },
      { do: 'cut', by: ROMEO, how: 'silence', step: 4, isAtStore: false, then: 'rest' },
      { do: 'message', by: ROMEO, to: JULIET, isFull: true, type: 'chat', content: 'text', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a conflict waits for what the runtime has read of a paused stream (RFC 6120 §4.4)', async () => {
  const fault = await faultOf(
    { seed: 1514317149, config: { 'archive.accounts': false, 'accounts.backlogLimit': 1 }, storeLatencyMs: 40 },
    {},
    [
      { do: 'unavailable', by: JULIET, then: 'none' },
      { do: 'burst', by: ROMEO, to: ROMEO, isFull: true, count: 20, then: 'moment' },
      { do: 'burst', by: JULIET, to: JULIET, isFull: true, count: 20, then: 'moment' },
      { do: 'relogin', by: JULIET, resume: true, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a link that is closed while it asks for acknowledgements takes what is on its way', async () => {
  const fault = await faultOf(
    { seed: 302334011, servers: 2, contacts: 'any', latencyMs: 30 },
    {
      [JULIET]: { management: 'resumption' },
      [JULIET_DESK]: { transport: 'websocket' },
      [ROMEO]: { login: 'sasl2', roster: true },
    },
    [
      { do: 'message', by: ROMEO, to: JULIET, isFull: true, type: 'chat', content: 'text', then: 700 },
      { do: 'presence', by: JULIET, priority: 5, content: 'picture', then: 'none' },
      { do: 'moderate', by: 0, room: 1, to: 4, what: 'mute', then: 'none' },
      { do: 'request', by: NURSE, to: JULIET, what: 'ask a client', then: 'none' },
      { do: 'moderate', by: 1, room: 3, to: 0, what: 'private', then: 'none' },
      { do: 'message', by: NURSE, to: JULIET_DESK, isFull: true, type: 'normal', content: 'text', then: 'moment' },
      { do: 'restart', server: 0, signal: 'SIGTERM', step: 25, isAtStore: false, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('an error that has to wait for stored messages outlasts a crash', async () => {
  const fault = await faultOf(
    { seed: 979749627, config: { 'limits.maxQueuedBytes': 65536 } },
    { [JULIET]: { management: 'resumption' } },
    [
      { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 48, then: 'rest' },
      { do: 'message', by: JULIET, to: JULIET_DESK, isFull: true, type: 'normal', content: 'text', then: 'none' },
      { do: 'restart', server: 0, signal: 'SIGKILL', step: 7, isAtStore: true, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a result of the archive that never leaves the process is no receipt', async () => {
  const fault = await faultOf({ seed: 22319421 }, {}, [
    { do: 'read', by: JULIET_DESK, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET_DESK, isFull: false, count: 8, then: 'rest' },
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'request', by: JULIET, to: ROMEO, what: 'read the archive', then: 'rest' },
    { do: 'presence', by: JULIET, priority: 0, content: 'idle', then: 'rest' },
    { do: 'restart', server: 1, signal: 'SIGTERM', step: 12, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a link that fails says so, and the other server sends again what was on its way', async () => {
  const fault = await faultOf({ seed: 2831926, servers: 2, config: { 'limits.maxQueuedBytes': 65536 } }, {}, [
    { do: 'burst', by: NURSE, to: JULIET, isFull: true, count: 48, then: 'moment' },
    { do: 'message', by: JULIET, to: NURSE, isFull: true, type: 'normal', content: 'no-copy', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a refused message is acknowledged only when the archive has its error', async () => {
  const fault = await faultOf({ seed: 93003366 }, {}, [
    { do: 'message', by: JULIET_DESK, to: NURSE_DESK, isFull: true, type: 'chat', content: 'correction', then: 'rest' },
    { do: 'message', by: NURSE, to: JULIET, isFull: true, type: 'normal', content: 'call', then: 'none' },
    { do: 'restart', server: 0, signal: 'SIGKILL', step: 4, isAtStore: false, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a write that is under way when a stop saves the sessions is taken back, and may be read all the same', async () => {
  const fault = await faultOf(
    { seed: 1724158465, config: { 'resumption.acrossRestarts': true }, isPushDiscreet: true },
    {
      [JULIET]: { management: 'resumption' },
      [JULIET_DESK]: { management: 'resumption' },
      [ROMEO]: { management: 'resumption', presence: 0 },
      [ROMEO_DESK]: { push: true },
    },
    [
      { do: 'read', by: ROMEO, speed: 'stopped', then: 'rest' },
      { do: 'login', by: JULIET_DESK, then: 'rest' },
      { do: 'read', by: ROMEO_DESK, speed: 'crawling', then: 'rest' },
      { do: 'read', by: JULIET, speed: 'slow', then: 'rest' },
      { do: 'burst', by: NURSE, to: ROMEO, isFull: false, count: 8, then: 'rest' },
      { do: 'restart', server: 0, signal: 'SIGTERM', step: 41, isAtStore: false, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a server that stops and is killed has not taken the unacknowledged stanzas of its own link', async () => {
  const fault = await faultOf(
    { seed: 1876874911, servers: 2, contacts: 'any' },
    { [JULIET]: { presence: 5 }, [NURSE]: { presence: 0 }, [NURSE_DESK]: { presence: 1 } },
    [
      { do: 'relogin', by: JULIET, resume: false, then: 'rest' },
      { do: 'restart', server: 0, signal: 'SIGKILL', step: 0, isAtStore: false, then: 'moment' },
      { do: 'message', by: NURSE, to: JULIET_DESK, isFull: true, type: 'chat', content: 'text', then: 'none' },
      { do: 'restart', server: 0, signal: 'SIGKILL', step: 11, isAtStore: false, then: 'none' },
      { do: 'restart', server: 0, signal: 'SIGTERM', step: 5, isAtStore: true, then: 'none' },
      { do: 'login', by: NURSE_DESK, then: 'none' },
      { do: 'restart', server: 0, signal: 'SIGKILL', step: 34, isAtStore: false, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a refusal that the answer to terminate leaves out comes at the next login', async () => {
  const bosh = { usesAcks: false, mishaps: 0.2, retryMs: 1 };
  const fault = await faultOf({ seed: 515330714 }, { [JULIET]: { transport: 'bosh', bosh } }, [
    { do: 'misaddress', by: JULIET, to: 'malformed', type: 'chat', then: 'none' },
    { do: 'close', by: JULIET, how: 'bad frame', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a link that adopts a stream as it is resumed sends nothing before <resumed/>', async () => {
  const fault = await faultOf(
    { seed: 449618811, servers: 2, contacts: 'any', latencyMs: 30 },
    { [JULIET]: { transport: 'starttls', login: 'sasl2', management: 'acks', push: true } },
    [
      { do: 'join', by: JULIET, room: 1, nick: 'shared', then: 'rest' },
      { do: 'join', by: JULIET, room: 0, nick: 'own', then: 'rest' },
      { do: 'link', how: 'reset', forMs: 500, step: 3, isAtStore: true, server: 0, then: 'none' },
      { do: 'message', by: JULIET, to: JULIET, isFull: false, type: 'groupchat', content: 'text', then: 'none' },
      { do: 'deny', server: 1, forMs: 500, then: 'rest' },
      { do: 'join', by: JULIET, room: 1, nick: 'own', then: 'none' },
      { do: 'join', by: NURSE, room: 1, nick: 'own', then: 'moment' },
      { do: 'link', how: 'reset', forMs: 500, step: 34, isAtStore: false, server: 0, then: 'none' },
      { do: 'presence', by: JULIET, priority: 5, then: 'none' },
      { do: 'join', by: JULIET, room: 1, nick: 'own', then: 'none' },
      { do: 'link', how: 'reset', forMs: 500, step: 0, isAtStore: true, server: 0, then: 'moment' },
      { do: 'message', by: ROMEO, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'moment' },
      { do: 'unavailable', by: JULIET, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('an error survives a crash between <resumed/> and its repetition', async () => {
  const fault = await faultOf({ seed: 1432648348 }, { [NURSE]: { management: 'resumption' } }, [
    { do: 'doze', by: NURSE, room: 0, how: 'frozen', then: 'rest' },
    { do: 'burst', by: ROMEO, to: ROMEO, isFull: false, count: 32, then: 'rest' },
    { do: 'message', by: NURSE, to: JULIET, isFull: true, type: 'normal', content: 'text', then: 'rest' },
    { do: 'doze', by: NURSE, room: 0, how: 'silence', then: 'rest' },
    { do: 'restart', server: 0, signal: 'SIGKILL', step: 4, isAtStore: true, then: 'none' },
    { do: 'burst', by: NURSE, to: JULIET, isFull: false, count: 20, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a message is not lost whose last copy is a carbon that a dead socket gives back', async () => {
  const fault = await faultOf(
    { seed: 266153842, store: 'sqlite', storeLatencyMs: 2, bufferBytes: 4096 },
    {
      [JULIET]: { login: 'token' },
      [JULIET_DESK]: { carbons: true },
      [ROMEO]: { login: 'scram', roster: true },
      [NURSE]: { login: 'scram', management: 'acks', roster: true },
    },
    [
      { do: 'relogin', by: JULIET, resume: true, then: 'rest' },
      { do: 'message', by: NURSE, to: JULIET_DESK, isFull: true, type: 'chat', content: 'text', then: 'none' },
      { do: 'message', by: NURSE, to: JULIET, isFull: true, type: 'chat', content: 'text', then: 'none' },
      { do: 'abort', by: JULIET_DESK, after: 13, then: 'rest' },
      { do: 'cut', by: JULIET, how: 'reset', step: 0, isAtStore: true, then: 'rest' },
      { do: 'login', by: JULIET_DESK, then: 'rest' },
      { do: 'cut', by: JULIET, how: 'reset', step: 54, isAtStore: false, then: 'none' },
      { do: 'burst', by: ROMEO, to: JULIET, isFull: true, count: 8, then: 'moment' },
      { do: 'request', by: JULIET, to: ROMEO, what: 'list resources', then: 'none' },
      { do: 'relogin', by: NURSE, resume: true, then: 'none' },
      { do: 'cut', by: JULIET_DESK, how: 'silence', step: 0, isAtStore: true, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a server does not acknowledge the messages that it drops because their domain was just blocked', async () => {
  const fault = await faultOf({ seed: 2032316605, servers: 2, store: 'sqlite' }, {}, [
    { do: 'join', by: JULIET_DESK, room: 1, nick: 'shared', then: 'rest' },
    { do: 'assortment', by: NURSE, to: JULIET, isFull: false, type: 'normal', then: 'moment' },
    { do: 'visit', by: ROMEO, room: 0, then: 'moment' },
    { do: 'login', by: ROMEO, then: 'moment' },
    { do: 'message', by: NURSE, to: NURSE, isFull: false, type: 'error', content: 'text', then: 'moment' },
    { do: 'deny', server: 0, forMs: 8000, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test("another server's error is kept though its message is more than a page back in the archive", async () => {
  const fault = await faultOf({ seed: 502416925, servers: 2, bufferBytes: 16384, isPushDiscreet: true }, {}, [
    { do: 'burst', by: NURSE, to: NURSE, isFull: false, count: 20, then: 'moment' },
    { do: 'disk', server: 0, how: 'flaky', forMs: 8000, step: 32, isAtStore: true, then: 'none' },
    { do: 'burst', by: NURSE, to: JULIET, isFull: false, count: 48, then: 'none' },
    { do: 'close', by: NURSE, how: 'tag', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a closing tag that a partition has delayed acknowledges nothing', async () => {
  const fault = await faultOf(
    { seed: 776926575, servers: 2, contacts: 'both', latencyMs: 30, bufferBytes: 16384, links: 'mixed' },
    { [JULIET_DESK]: { presence: 0 }, [ROMEO_DESK]: { management: 'resumption', presence: 3 } },
    [
      { do: 'message', by: ROMEO_DESK, to: ROMEO, isFull: true, type: 'chat', content: 'text', then: 'rest' },
      { do: 'presence', by: JULIET, priority: 5, then: 'rest' },
      { do: 'presence', by: JULIET_DESK, priority: -1, content: 'idle', then: 'rest' },
      { do: 'presence', by: JULIET_DESK, priority: 127, content: 'long', then: 'rest' },
      { do: 'join', by: ROMEO_DESK, room: 1, nick: 'other', then: 'rest' },
      { do: 'foreign', by: JULIET, manner: 'closes at once', then: 10 },
      { do: 'say', by: ROMEO_DESK, room: 1, then: 130 },
      { do: 'foreign', by: ROMEO_DESK, manner: 'refuses the certificate, without dialback', then: 130 },
      { do: 'presence', by: JULIET, priority: 5, then: 'rest' },
      { do: 'close', by: JULIET, how: 'unavailable first', then: 'rest' },
      { do: 'foreign', by: ROMEO_DESK, manner: 'closes at once', then: 'rest' },
      { do: 'status', by: ROMEO_DESK, room: 1, then: 'rest' },
      { do: 'foreign', by: ROMEO_DESK, manner: 'sends an error, and waits', then: 130 },
      { do: 'join', by: NURSE, room: 1, nick: 'own', then: 'rest' },
      { do: 'foreign', by: NURSE_DESK, manner: 'writes to a third domain', then: 'rest' },
      { do: 'join', by: JULIET_DESK, room: 1, nick: 'own', then: 'rest' },
      { do: 'join', by: JULIET, room: 1, nick: 'shared', then: 10 },
      { do: 'link', how: 'unanswered', forMs: 120000, step: 4, isAtStore: true, server: 1, then: 'rest' },
      { do: 'foreign', by: JULIET, manner: 'refuses to acknowledge', then: 'rest' },
      { do: 'close', by: JULIET, how: 'unavailable first', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('an error that comes behind the closing tag of a blocked link has not reached its server', async () => {
  const fault = await faultOf({ seed: 2130997125, servers: 2, links: 'dialback' }, {}, [
    { do: 'unavailable', by: JULIET_DESK, then: 'rest' },
    { do: 'join', by: JULIET, room: 1, nick: 'own', then: 'rest' },
    { do: 'deny', server: 1, forMs: 500, then: 'rest' },
    { do: 'close', by: JULIET, how: 'tag', cue: 'probe', then: 'rest' },
    { do: 'message', by: NURSE, to: JULIET_DESK, isFull: true, type: 'normal', content: 'text', then: 'rest' },
    { do: 'message', by: NURSE, to: JULIET, isFull: true, type: 'normal', content: 'text', then: 'none' },
    { do: 'login', by: NURSE, then: 'moment' },
    { do: 'deny', server: 1, forMs: 8_000, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a block keeps from a detached session what has waited for it', async () => {
  const fault = await faultOf({ seed: 1978266543 }, { [JULIET_DESK]: { management: 'resumption' } }, [
    { do: 'carbons', by: JULIET_DESK, is: true, then: 'rest' },
    { do: 'cut', by: JULIET_DESK, how: 'reset', then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET_DESK, isFull: true, count: 20, then: 'rest' },
    { do: 'presence', by: JULIET, priority: 1, content: 'plain', then: 'rest' },
    { do: 'block', by: JULIET, to: ROMEO, is: true, how: 'command', then: 'rest' },
    { do: 'carbons', by: JULIET_DESK, is: true, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});
