/** The key `webhooks`, and single requests over real sockets. @module */
import { writeFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { signingKeysOf } from '../../../../src/config/config-webhooks.ts';
import { parseConfig } from '../../../../src/config/config.ts';
import { httpEndpoint } from '../../../../src/server/webhooks/endpoint.ts';
import { temporaryFolder } from '../../embedded/embedded.ts';
import { Receiver, secretOf } from './receiver.ts';

const settingsOf = (webhooks: unknown, file = 'config.json') =>
  parseConfig(JSON.stringify({ webhooks }), file).webhooks!;

async function post(webhooks: object) {
  const settings = settingsOf(webhooks);
  const endpoint = httpEndpoint(settings.url, await signingKeysOf(settings), settings.timeoutMs);
  onTestFinished(() => endpoint.close());
  return endpoint.post('msg_1', '{"data":{"events":[]},"text":"🌹"}');
}

test('a request is signed with each secret, and with no other', async () => {
  const { settings } = await Receiver.open();
  expect(await post({ ...settings, secret: `${secretOf('b')} ${settings.secret}` })).toBeUndefined();
  expect(await post({ ...settings, secret: secretOf('b') })).toEqual({ kind: 'refused', reason: 'HTTP 401' });
});

test.each<[string, (response: ServerResponse) => unknown, object | undefined]>([
  ['a redirect', (to) => to.writeHead(307, { location: '/' }).end(), { kind: 'refused', reason: 'HTTP 307' }],
  ['410', (to) => to.writeHead(410).end(), { kind: 'gone', reason: 'HTTP 410' }],
  ['a closed connection', (to) => to.destroy(), { kind: 'refused', reason: 'ECONNRESET' }],
  ['200 with half a body', (to) => to.write('{', () => to.destroy()), undefined],
  [
    'Retry-After',
    (to) => to.writeHead(429, { 'retry-after': '7' }).end(),
    { kind: 'unavailable', reason: 'HTTP 429', retryAfterMs: 7_000 },
  ],
])('the outcome of %s', async (_, misbehave, failure) => {
  const receiver = Object.assign(await Receiver.open(), { misbehave });
  expect(await post(receiver.settings)).toEqual(failure);
});

test('silence ends at the timeout, and a failed handshake means that the endpoint has seen nothing', async () => {
  const { settings } = Object.assign(await Receiver.open(), { misbehave() {} });
  expect(await post({ ...settings, timeoutMs: 100 })).toMatchObject({ reason: 'no answer in 100 ms' });
  const url = settings.url.replace('http:', 'https:');
  expect(await post({ ...settings, url })).toMatchObject({ kind: 'unreachable' });
});

const valid = { url: 'http://127.0.0.1/hidden', secret: secretOf('a') };

test.each([
  [valid.url, 'webhooks is wrong'],
  [{ text: true }, 'needs webhooks.url'],
  [{ url: valid.url }, 'needs webhooks.secret'],
  [{ ...valid, url: 'localhost:8000/hidden' }, 'webhooks.url is not an HTTP address'],
  [{ ...valid, secret: 'hidden' }, 'openssl rand'],
  [{ ...valid, secret: ['hidden'] }, 'webhooks.secret is wrong'],
  [{ ...valid, secretFile: 'secret' }, 'contradicts webhooks.secretFile'],
  [{ ...valid, events: ['login'] }, 'session.started'],
])('%j is refused without showing a secret', (webhooks, text) => {
  expect(() => settingsOf(webhooks)).toThrow(text);
  expect(() => settingsOf(webhooks)).not.toThrow('hidden');
});

test('a secret file lies beside the configuration, may come from Windows, and is checked', async () => {
  const folder = temporaryFolder();
  const settings = settingsOf({ url: valid.url, secretFile: 'key' }, join(folder, 'config.json'));
  writeFileSync(join(folder, 'key'), `\uFEFF${valid.secret} \r\n`, 'utf16le');
  expect((await signingKeysOf(settings)).map(String)).toEqual(['a'.repeat(32)]);
  writeFileSync(join(folder, 'key'), 'whsec_short');
  await expect(signingKeysOf(settings)).rejects.toThrow('(webhooks.secretFile) is not whsec_');
});
