/** Reduced histories in which a message was once lost, or had no explanation, or in which a judge said so wrongly. They
 *  are written out, since a seed makes another history whenever the generator changes. @module */
import { expect, test } from 'vitest';
import { play } from '../../properties/simulator/play.ts';
import { check } from '../../properties/simulator/check.ts';
import type { Act } from '../../properties/simulator/generator/acts.ts';
import { DEVICES, plainProfile, plainSettings } from '../../properties/simulator/generator/settings.ts';
import type { Profile, Settings } from '../../properties/simulator/generator/settings.ts';

/** @param devices how the devices differ from plain ones, by their numbers */
async function faultOf(acts: Act[], devices: Record<number, Partial<Profile>>, changes: Partial<Settings> = {}) {
  const profiles = Array.from({ length: DEVICES }, (_, device) => ({ ...plainProfile, ...devices[device] }));
  return (await check({ settings: { ...plainSettings, seed: 1, profiles, ...changes }, acts }))?.fault;
}

test('a stop processes what the server has read (RFC 6120 §4.4)', async () => {
  const acts: Act[] = [
    { do: 'restart', server: 0, signal: 'SIGTERM', step: 3, isAtStore: true, then: 'none' },
    { do: 'burst', by: 4, to: 1, isFull: false, count: 32, then: 'rest' },
  ];
  expect(await faultOf(acts, {}, { seed: 267210027 })).toBeUndefined();
});

test('a chat state that is deferred for a saved session has a fate (DESIGN D7)', async () => {
  const acts: Act[] = [
    { do: 'message', by: 4, to: 0, isFull: false, type: 'chat', content: 'text', then: 'rest' },
    { do: 'message', by: 0, to: 3, isFull: false, type: 'normal', content: 'chat state', then: 'none' },
    { do: 'restart', server: 0, signal: 'SIGTERM', step: 12, isAtStore: false, then: 'none' },
    { do: 'message', by: 2, to: 1, isFull: false, type: 'headline', content: 'chat state', then: 'rest' },
  ];
  expect(
    await faultOf(
      acts,
      { '0': { management: 'resumption' }, '4': { roster: true } },
      { seed: 2035714437, config: { 'resumption.acrossRestarts': true } },
    ),
  ).toBeUndefined();
});

test('a message is set aside if the available client never comes back for it (DESIGN D10)', async () => {
  const acts: Act[] = [
    { do: 'keepalive', by: 0, then: 'rest' },
    { do: 'login', by: 1, then: 'rest' },
    { do: 'cut', by: 0, how: 'reset', step: 3, isAtStore: false, then: 'rest' },
    { do: 'message', by: 3, to: 1, isFull: false, type: 'chat', content: 'receipt', then: 'rest' },
  ];
  expect(await faultOf(acts, { '0': { management: 'resumption', presence: 5 } }, { seed: 1843953995 })).toBeUndefined();
});

test('a message is set aside if the available client never reads its copy (DESIGN D10)', async () => {
  const acts: Act[] = [
    { do: 'login', by: 1, then: 'rest' },
    { do: 'doze', by: 0, room: 1, how: 'frozen', then: 'rest' },
    { do: 'message', by: 4, to: 0, isFull: false, type: 'chat', content: 'text', then: 'rest' },
    { do: 'disk', server: 0, how: 'fail', forMs: 100, step: 3, isAtStore: true, then: 130 },
    { do: 'join', by: 0, room: 0, nick: 'own', then: 'rest' },
  ];
  expect(
    await faultOf(
      acts,
      { '0': { management: 'resumption', presence: -1, carbons: true } },
      { seed: 1594064364, config: { 'resumption.longestSeconds': 0 } },
    ),
  ).toBeUndefined();
});

test('what a server reads after it has ended a stream is not accepted', async () => {
  const acts: Act[] = [
    { do: 'join', by: 2, room: 1, nick: 'shared', then: 'rest' },
    { do: 'read', by: 0, speed: 'stopped', then: 'rest' },
    { do: 'message', by: 0, to: 4, isFull: true, type: 'chat', content: 'text', then: 'none' },
    { do: 'flood', by: 2, to: 0, isFull: true, content: 'text', then: 'rest' },
    { do: 'close', by: 0, how: 'unavailable first', then: 'rest' },
    { do: 'read', by: 0, speed: 'slow', then: 'rest' },
  ];
  expect(
    await faultOf(
      acts,
      { '0': { login: 'token' } },
      { seed: 642610053, config: { 'limits.maxQueuedBytes': 65537 }, latencyMs: 30 },
    ),
  ).toBeUndefined();
}, 60_000);

test('the error for a malformed address outlasts a session that never read it (THEOREMS T15)', async () => {
  const acts: Act[] = [
    { do: 'doze', by: 0, room: 1, how: 'frozen', then: 'rest' },
    { do: 'message', by: 0, to: 0, isFull: false, type: 'chat', content: 'text', then: 'rest' },
    { do: 'misaddress', by: 0, to: 'malformed', type: 'chat', then: 'rest' },
    { do: 'request', by: 0, to: 4, what: 'publish', then: 700 },
    { do: 'request', by: 0, to: 0, what: 'write a note', then: 'rest' },
    { do: 'request', by: 0, to: 0, what: 'bind again', then: 'rest' },
  ];
  expect(await faultOf(acts, { '0': { management: 'resumption' } }, { seed: 480102483 })).toBeUndefined();
});

test('without an archive, a copy aside stays when its original is bounced', async () => {
  const acts: Act[] = [
    { do: 'read', by: 0, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: 2, to: 0, isFull: false, count: 20, then: 'rest' },
    { do: 'doze', by: 5, room: 0, how: 'reset', then: 700 },
  ];
  expect(
    await faultOf(acts, {}, { seed: 1644967926, config: { 'archive.accounts': false, 'offline.limit': 4 } }),
  ).toBeUndefined();
});

test('a server that proves its domain in another way does not resume, and may repeat', async () => {
  const acts: Act[] = [
    { do: 'join', by: 0, room: 1, nick: 'own', then: 'rest' },
    { do: 'link', how: 'reset', forMs: 500, step: 2, isAtStore: false, server: 0, then: 'none' },
    { do: 'message', by: 4, to: 0, isFull: true, type: 'normal', content: 'correction', then: 'rest' },
  ];
  expect(
    await faultOf(
      acts,
      { '0': { presence: 0 } },
      { seed: 75216298, servers: 2, contacts: 'any', latencyMs: 30, links: 'mixed' },
    ),
  ).toBeUndefined();
});

test('a conflict waits for the stanzas that the former session has sent (RFC 6120 §10.1)', async () => {
  const acts: Act[] = [
    { do: 'login', by: 0, then: 'rest' },
    ...Array.from({ length: 20 }, (): Act => ({ do: 'request', by: 0, to: 0, what: 'read the archive', then: 'none' })),
    { do: 'message', by: 0, to: 2, isFull: false, type: 'chat', content: 'text', then: 'moment' },
    { do: 'relogin', by: 0, resume: false, then: 'rest' },
  ];
  expect(await faultOf(acts, {}, { storeLatencyMs: 30 })).toBeUndefined();
});

test('the socket of a removed account gives nothing back', async () => {
  const acts: Act[] = [
    { do: 'read', by: 0, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: 2, to: 0, isFull: false, count: 20, then: 'rest' },
    { do: 'close', by: 0, how: 'bad frame', then: 'rest' },
    { do: 'presence', by: 0, priority: 5, content: 'plain', then: 'rest' },
    { do: 'presence', by: 0, priority: -1, content: 'away', then: 10 },
    { do: 'remove', by: 0, who: 'operator', then: 'rest' },
  ];
  expect(await faultOf(acts, {}, { seed: 511260130, servers: 2, contacts: 'both' })).toBeUndefined();
});

test('a returned message counts as written to a client that was sent its copy aside', async () => {
  const acts: Act[] = [
    { do: 'read', by: 1, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: 2, to: 1, isFull: false, count: 8, then: 'rest' },
    { do: 'read', by: 0, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: 2, to: 0, isFull: false, count: 48, then: 700 },
  ];
  expect(await faultOf(acts, { '0': { management: 'resumption' } }, { seed: 20589471 })).toBeUndefined();
});

test('a carbon of what a program sends counts as read', async () => {
  const acts: Act[] = [
    { do: 'doze', by: 1, room: 1, how: 'frozen', then: 'rest' },
    { do: 'close', by: 0, how: 'tag', then: 'moment' },
    { do: 'announce', to: 0, isFull: false, type: 'chat', content: 'text', sender: 'the domain', then: 'moment' },
    { do: 'cut', by: 0, how: 'silence', step: 0, isAtStore: false, then: 'rest' },
  ];
  expect(
    await faultOf(
      acts,
      { '0': { management: 'resumption' }, '1': { presence: -1, carbons: true } },
      { seed: 371641874, latencyMs: 30 },
    ),
  ).toBeUndefined();
});

test('a crash may lose a chat state that has waited for an inactive client', async () => {
  const acts: Act[] = [
    { do: 'presence', by: 1, priority: 127, content: 'busy', then: 'rest' },
    { do: 'message', by: 4, to: 1, isFull: false, type: 'normal', content: 'chat state', then: 'rest' },
    { do: 'restart', server: 0, signal: 'SIGKILL', step: 0, isAtStore: false, then: 'rest' },
  ];
  expect(
    await faultOf(acts, { '1': { management: 'resumption', inactive: true } }, { seed: 1608666394 }),
  ).toBeUndefined();
});

test('stored messages are read again after the store has failed (XEP-0160 §2)', async () => {
  const acts: Act[] = [
    { do: 'message', by: 0, to: 4, isFull: false, type: 'chat', content: 'text', then: 'rest' },
    { do: 'moderate', by: 2, room: 0, to: 1, what: 'members only', then: 'moment' },
    { do: 'message', by: 4, to: 0, isFull: true, type: 'chat', content: 'text', then: 'none' },
    { do: 'moderate', by: 0, room: 3, to: 3, what: 'ban', then: 'moment' },
    { do: 'disk', server: 1, how: 'fail', forMs: 3000, step: 23, isAtStore: false, then: 'rest' },
  ];
  expect(
    await faultOf(
      acts,
      { '4': { management: 'acks', presence: 5, carbons: true } },
      { seed: 1672978149, servers: 2, storeLatencyMs: 40, latencyMs: 2 },
    ),
  ).toBeUndefined();
});

test('a message that a socket gave back is kept for the next session of that name (DESIGN D10)', async () => {
  const acts: Act[] = [
    { do: 'unavailable', by: 0, then: 'rest' },
    { do: 'read', by: 0, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: 4, to: 0, isFull: false, count: 8, then: 'rest' },
    { do: 'message', by: 1, to: 4, isFull: true, type: 'error', content: 'text', then: 'rest' },
    { do: 'login', by: 0, then: 130 },
    { do: 'join', by: 0, room: 0, nick: 'own', then: 'rest' },
    { do: 'close', by: 0, how: 'tag', then: 'rest' },
  ];
  expect(await faultOf(acts, { '0': { presence: 0 } }, { seed: 52174977 })).toBeUndefined();
});

test('a stored message has no stanza id once the archive has let go of it', async () => {
  const acts: Act[] = [
    { do: 'read', by: 0, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: 2, to: 0, isFull: false, count: 20, then: 'rest' },
    { do: 'restart', server: 0, signal: 'SIGTERM', step: 0, isAtStore: true, then: 'rest' },
    { do: 'clock', server: 1, aheadMs: 3456000000, then: 'rest' },
  ];
  expect(await faultOf(acts, { '0': { management: 'resumption' } }, { seed: 374412905 })).toBeUndefined();
});

test('a stored message keeps its delay once the archive has let go of it (XEP-0160 §3)', async () => {
  const acts: Act[] = [
    { do: 'message', by: 2, to: 0, isFull: false, type: 'chat', content: 'text', then: 'rest' },
    { do: 'clock', server: 0, aheadMs: 3_456_000_000, then: 'rest' },
    { do: 'message', by: 2, to: 0, isFull: false, type: 'chat', content: 'text', then: 'rest' },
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
