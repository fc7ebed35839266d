/** Reduced histories about streams, links and rooms on other servers, in which a theorem was once broken. They are
 *  written out, since a seed makes another history whenever the generator changes. @module */
import { expect, test } from 'vitest';
import { faultOf, JULIET, JULIET_DESK, NURSE, NURSE_DESK, ROMEO, ROMEO_DESK } from '../written-history.ts';

test('a room that is destroyed between two changes of nick, and entered again, says goodbye (THEOREMS T2)', async () => {
  const fault = await faultOf(
    { seed: 106534457, servers: 2, latencyMs: 2, links: 'dialback' },
    { [JULIET]: { management: 'resumption', roster: true } },
    [
      { do: 'moderate', by: JULIET, room: 1, to: JULIET, what: 'make member', then: 'rest' },
      { do: 'moderate', by: JULIET, room: 1, to: NURSE_DESK, what: 'members only', then: 'moment' },
      { do: 'join', by: JULIET, room: 1, nick: 'shared', then: 'rest' },
      { do: 'status', by: JULIET, room: 1, then: 'rest' },
      { do: 'moderate', by: JULIET, room: 1, to: JULIET_DESK, what: 'grant voice', then: 'moment' },
      { do: 'moderate', by: JULIET, room: 1, to: JULIET, what: 'grant voice', then: 'moment' },
      { do: 'join', by: JULIET, room: 1, nick: 'own', then: 'moment' },
      { do: 'status', by: JULIET, room: 1, then: 'moment' },
      { do: 'moderate', by: JULIET, room: 1, to: JULIET_DESK, what: 'ban', then: 'moment' },
      { do: 'unavailable', by: JULIET, then: 'rest' },
      { do: 'moderate', by: JULIET, room: 1, to: JULIET, what: 'open', then: 'rest' },
      { do: 'moderate', by: JULIET, room: 1, to: JULIET, what: 'persistent', then: 'moment' },
      { do: 'unavailable', by: JULIET, then: 'none' },
      { do: 'join', by: JULIET, room: 1, nick: 'own', then: 'moment' },
      { do: 'join', by: JULIET, room: 1, nick: 'shared', then: 'moment' },
      { do: 'join', by: JULIET, room: 1, nick: 'own', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a server that has sent its closing tag answers no acknowledgement of another (RFC 6120 §4.4)', async () => {
  const fault = await faultOf({ seed: 1275902265, servers: 2, contacts: 'both' }, { [JULIET]: { presence: 0 } }, [
    { do: 'restart', server: 1, signal: 'SIGTERM', step: 5, then: 'moment' },
    { do: 'misaddress', by: JULIET, to: 'malformed', type: 'normal', then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('nothing follows the closing tag of a link that was proved by dialback (RFC 6120 §4.4)', async () => {
  const fault = await faultOf(
    { seed: 1323326602, servers: 2, contacts: 'any', links: 'dialback' },
    { [ROMEO_DESK]: { presence: -1 } },
    [
      { do: 'cut', by: JULIET_DESK, how: 'reset', then: 'none' },
      { do: 'directed', by: ROMEO_DESK, to: JULIET, isReversed: false, isFull: false, type: 'available', then: 'none' },
      { do: 'restart', server: 1, signal: 'SIGTERM', step: 12, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a client reads the error of a server that stops right after STARTTLS (RFC 6120 §4.9.1.2)', async () => {
  const fault = await faultOf({ seed: 1684537216 }, { [JULIET]: { transport: 'starttls' } }, [
    { do: 'restart', server: 0, signal: 'SIGTERM', step: 7, then: 'moment' },
    { do: 'login', by: JULIET, then: 'none' },
    { do: 'visit', by: ROMEO, room: 0, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a client reads a header and an error that come in one packet with <proceed/>', async () => {
  const fault = await faultOf({ seed: 973952588, latencyMs: 30 }, { [ROMEO_DESK]: { transport: 'starttls' } }, [
    { do: 'message', by: ROMEO, to: NURSE, isFull: false, type: 'chat', content: 'text', then: 'none' },
    { do: 'close', by: ROMEO_DESK, how: 'bad XML', then: 'moment' },
    { do: 'restart', server: 0, signal: 'SIGTERM', step: 6, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});

test('a stop saves the sessions although a link is silent and is opened anew (XEP-0198 §5)', async () => {
  const fault = await faultOf(
    { seed: 1196291143, servers: 2, config: { 'resumption.acrossRestarts': true } },
    { [NURSE]: { management: 'resumption' } },
    [
      { do: 'message', by: NURSE, to: JULIET, isFull: false, type: 'normal', content: 'text', then: 'rest' },
      { do: 'request', by: JULIET, to: NURSE, what: 'read items', then: 'moment' },
      { do: 'restart', server: 1, signal: 'SIGTERM', step: 45, then: 'none' },
      { do: 'link', how: 'silence', forMs: 8000, then: 'rest' },
      { do: 'presence', by: NURSE, priority: 0, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a WebSocket whose line dies under the answer to its ping is given up in time (RFC 6120 §4.6.1)', async () => {
  const fault = await faultOf(
    { seed: 1219416641, latencyMs: 30 },
    { [JULIET]: { transport: 'websocket', login: 'scram', roster: true }, [JULIET_DESK]: { transport: 'starttls' } },
    [
      { do: 'abort', by: JULIET_DESK, after: 10, then: 'none' },
      { do: 'login', by: JULIET, then: 'moment' },
      { do: 'cut', by: JULIET, how: 'hang-up', then: 'rest' },
      { do: 'keepalive', by: JULIET, then: 'moment' },
      { do: 'cut', by: JULIET, how: 'silence', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a stop amid the TLS handshake sends no error without a header (RFC 6120 §5.4.3.1)', async () => {
  const fault = await faultOf({ seed: 1549950192 }, {}, [
    { do: 'restart', server: 1, signal: 'SIGTERM', step: 3, isAtStore: false, then: 'none' },
    {
      do: 'peer',
      to: JULIET_DESK,
      stage: 'a server that claims a domain by dialback',
      ending: 'aborts SASL',
      then: 'rest',
    },
  ]);
  expect(fault).toBeUndefined();
});

test('a client that reads 10 kB a second gets the closing tag behind what the kernel has', async () => {
  const fault = await faultOf(
    { seed: 2068936301, latencyMs: 2, bufferBytes: 65536 },
    { [JULIET]: { transport: 'websocket', management: 'acks', roster: true } },
    [
      { do: 'read', by: JULIET, speed: 'crawling', then: 'none' },
      { do: 'burst', by: NURSE, to: NURSE, isFull: false, count: 32, then: 'moment' },
      { do: 'relogin', by: JULIET, resume: true, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a BOSH client that terminates behind more output than may wait reads the end of its stream', async () => {
  const fault = await faultOf(
    { seed: 1223186436, config: { 'limits.maxQueuedBytes': 65540 }, storeLatencyMs: 40 },
    {
      [JULIET]: {
        transport: 'bosh',
        login: 'token',
        management: 'resumption',
        presence: 1,
        bosh: { usesAcks: true, mishaps: 0.2, retryMs: 1 },
      },
      [ROMEO]: {
        transport: 'bosh',
        management: 'resumption',
        presence: 1,
        carbons: true,
        roster: true,
        bosh: { usesAcks: true, mishaps: 0.2, retryMs: 1 },
      },
    },
    [
      { do: 'message', by: ROMEO, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'rest' },
      { do: 'doze', by: JULIET, room: 0, how: 'reset', then: 'rest' },
      { do: 'message', by: ROMEO, to: JULIET, isFull: true, type: 'chat', content: 'text', then: 'rest' },
      { do: 'relogin', by: ROMEO, resume: false, then: 'rest' },
      { do: 'doze', by: JULIET, room: 1, how: 'reset', then: 'rest' },
      { do: 'doze', by: JULIET, room: 1, how: 'reset', then: 'rest' },
      { do: 'push', by: ROMEO, is: true, then: 'rest' },
      { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 20, then: 'moment' },
      { do: 'close', by: JULIET, how: 'bad XML', then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('a BOSH client that reads its last answer late finds its goodbyes in it', async () => {
  const fault = await faultOf(
    { seed: 1314300298 },
    { [NURSE_DESK]: { transport: 'bosh', presence: -1, bosh: { usesAcks: false, mishaps: 0.2, retryMs: 1 } } },
    [
      { do: 'read', by: NURSE_DESK, speed: 'stopped', then: 'rest' },
      { do: 'burst', by: NURSE_DESK, to: JULIET_DESK, isFull: true, count: 8, then: 'rest' },
      { do: 'relogin', by: NURSE_DESK, resume: false, then: 'rest' },
      { do: 'burst', by: ROMEO, to: ROMEO, isFull: true, count: 8, then: 'rest' },
      { do: 'burst', by: NURSE, to: JULIET_DESK, isFull: false, count: 8, then: 10 },
      { do: 'burst', by: ROMEO_DESK, to: JULIET_DESK, isFull: true, count: 32, then: 'rest' },
    ],
  );
  expect(fault).toBeUndefined();
});

test('input that was read before an answer, and parsed after it, is no sign of life', async () => {
  const fault = await faultOf({ seed: 1721751143 }, { [JULIET]: { carbons: true } }, [
    { do: 'cut', by: JULIET, how: 'silence', step: 8, isAtStore: true, then: 'none' },
    { do: 'burst', by: JULIET, to: JULIET, isFull: true, count: 20, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});
