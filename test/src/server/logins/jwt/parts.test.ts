/** Names in claims, the forms of key files, and the cache of keys. @module */
import { createPublicKey, generateKeyPairSync } from 'node:crypto';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { systemClock } from '../../../../../src/runtime/clock.ts';
import { KeyCache, staleMs } from '../../../../../src/runtime/jwt/key-cache.ts';
import { keysOfFile, secretKeyOf } from '../../../../../src/runtime/jwt/keys.ts';
import { nameFault } from '../../../../../src/runtime/jwt/names.ts';
import { keyPair, secret } from './application.ts';

test.each([
  ['sub', 42, '42', true],
  ['sub', 2 ** 53, String(2 ** 53), false],
  ['sub', 'auth0|5f7c', 'auth0|5f7c', true],
  ['sub', 'Zoë', 'zoë', true],
  ['sub', 'zoe\u0308', 'zoë', false],
  ['sub', '\u212aate', 'kate', false],
  ['sub', 'ｋate', 'kate', false],
  ['sub', 'weiß', 'weiss', false],
  ['jid', 'kate@localhost', 'kate', true],
  ['jid', 'kate@other.test', 'kate', false],
])('with ignoreCase, %s = %j names %s: %s', (nameClaim, claim, name, isNamed) => {
  const fault = nameFault({ [nameClaim]: claim }, `${name}@localhost` as BareJid, { nameClaim, ignoreCase: true });
  expect(fault === undefined).toBe(isNamed);
});

const { pem, jwk, key } = keyPair('one');
const der = createPublicKey(pem).export({ type: 'spki', format: 'der' });
const escaped = (sign: string): string => `\\u00${sign.charCodeAt(0).toString(16).toUpperCase()}`;

test.each([
  ['PEM from PowerShell', Buffer.from(`\ufeff${pem.replaceAll('\n', '\r\n')}`, 'utf16le')],
  ['indented PEM below a comment', `# the shop\n${pem.replaceAll(/^/gm, '  ')}`],
  ['PEM copied from JSON', JSON.stringify(pem)],
  ['PEM by key id, escaped as .NET does', JSON.stringify({ one: pem }).replaceAll(/[+=]/g, escaped)],
  ['base64', der.toString('base64')],
  ['DER', der],
  ['a JWK', `\ufeff${JSON.stringify(jwk)}`],
  ['a set that has a key for encryption too', JSON.stringify({ keys: [{ ...jwk, use: 'enc' }, jwk] })],
])('a key file may be %s', (_name, content) => {
  expect(keysOfFile(Buffer.from(content)).map((read) => read.key.equals(createPublicKey(pem)))).toEqual([true]);
});

test('private, weak and damaged keys are refused', () => {
  const weak = generateKeyPairSync('rsa', { modulusLength: 512 }).publicKey;
  for (const [content, message] of [
    [key.export({ type: 'pkcs8', format: 'pem' }), 'private key'],
    [JSON.stringify(key.export({ format: 'jwk' })), 'private key'],
    [weak.export({ type: 'pkcs1', format: 'pem' }), 'less than 2048 bits'],
    [pem + pem.slice(0, 80), 'something other than a public key'],
  ] as const)
    expect(() => keysOfFile(Buffer.from(content))).toThrow(message);
  expect(() => secretKeyOf('secret')).toThrow('less than 32 bytes');
  expect(() => secretKeyOf(pem)).toThrow('use jwt.keyFile');
});

function cached() {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const keys = [secretKeyOf(secret)];
  const load = vi.fn(() => new Promise<typeof keys>((resolve) => setTimeout(resolve, 100, keys)));
  const source = { name: 'source', setting: 'jwt.jwksUrl', maxAgeMs: 300_000, cooldownMs: 2_000, load };
  return { keys, load, cache: new KeyCache(source, ['HS256'], systemClock) };
}

test('logins share one load, and a flood of unknown keys causes one in each cooldown', async () => {
  const { cache, load } = cached();
  for (const [ask, loads] of [
    ['current', 1],
    ['refresh', 4],
  ] as const) {
    for (let ms = 0; ms < 5_000; ms += 50) {
      void cache[ask]();
      await vi.advanceTimersByTimeAsync(50);
    }
    expect(load).toHaveBeenCalledTimes(loads);
  }
});

test('known keys outlast an outage for a day, and do not wait for a provider that is known to be down', async () => {
  const { cache, load, keys } = cached();
  await Promise.all([cache.current(), vi.advanceTimersByTimeAsync(400_000)]);
  load.mockRejectedValue(new Error('is down'));
  // Time stands still, so a wait for the cooldown would never end.
  expect([await cache.current(), await cache.current(), cache.problem]).toEqual([keys, keys, 'source is down']);
  await vi.advanceTimersByTimeAsync(staleMs);
  expect(await cache.current()).toEqual([]);
});

test('the first login long after a failure does not get a key that was withdrawn meanwhile', async () => {
  const { cache, load } = cached();
  await Promise.all([cache.current(), vi.advanceTimersByTimeAsync(400_000)]);
  load.mockRejectedValueOnce(new Error('is down')).mockResolvedValue([]);
  await cache.current();
  await vi.advanceTimersByTimeAsync(60_000);
  expect(await cache.current()).toEqual([]);
});
