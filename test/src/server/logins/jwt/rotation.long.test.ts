/** Keys that change while the server runs, and providers that fail. @module */
import { generateKeyPairSync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { parseConfig } from '../../../../../src/config/config.ts';
import { checkJwt } from '../../../../../src/server/check/jwt.ts';
import { startServer } from '../../../../../src/server/start.ts';
import { ports, temporaryFolder } from '../../../embedded/embedded.ts';
import { KeptLog } from '../../../runtime/running.ts';
import { jwt, keyPair, logIn, provider, rules } from './application.ts';
import { served } from './served.ts';

const [old, next] = [keyPair('old'), keyPair('next')];
const configOf = (settings: object) => parseConfig(JSON.stringify(settings), 'config.json');

test('a file with an unusable key stops the start, and waystate check says why', async () => {
  const settings = { ...rules, algorithms: ['RS256'], keyFile: join(temporaryFolder(), 'key.pem') } as const;
  await expect(served({ jwt: settings })).rejects.toThrow("(jwt.keyFile) can't be read (ENOENT)");
  writeFileSync(settings.keyFile, old.pem);
  await expect(served({ jwt: settings })).rejects.toThrow('(jwt.keyFile) has no key for RS256');
  expect(await checkJwt(configOf({ jwt: settings }))).toMatchObject([
    { level: 'error', text: expect.stringContaining('no key for RS256') },
  ]);
  expect(await checkJwt(configOf({ jwt: { ...settings, algorithms: ['ES256'] } }))).toMatchObject([{ level: 'ok' }]);
});

test('a file has several keys, a public key is no secret, and a change applies at the next login', async () => {
  const keyFile = join(temporaryFolder(), 'keys.pem');
  const others = { RS256: generateKeyPairSync('rsa', { modulusLength: 2048 }), EdDSA: generateKeyPairSync('ed25519') };
  writeFileSync(keyFile, old.pem);
  const server = await served({ jwt: { ...rules, algorithms: ['ES256', 'RS256', 'EdDSA', 'HS256'], keyFile } });
  expect(await server.attempt(jwt({}, { alg: 'HS256', key: old.pem }))).toMatch(/^not-authorized/);
  for (const [alg, { publicKey, privateKey: key }] of Object.entries(others)) {
    writeFileSync(keyFile, next.pem + old.pem + String(publicKey.export({ type: 'spki', format: 'pem' })));
    expect(await server.attempt(jwt({}, { alg, key }))).toBe('success');
  }
  writeFileSync(keyFile, '');
  const { fast, outcome } = await server.logIn(jwt({}, old));
  expect(outcome).toBe('success');
  writeFileSync(keyFile, next.pem);
  expect(await server.attempt(jwt({}, old))).toMatch(/^not-authorized/);
  expect(await server.attempt(fast)).toBe('credentials-expired');
});

test("a provider's new key works at once, known keys outlast an outage, and a reload withdraws one", async () => {
  const { answer, settings } = await provider(old.jwk);
  const { server, attempt } = await served({ jwt: settings });
  expect(await attempt(jwt({}, old))).toBe('success');
  answer.status = 503;
  expect(await attempt(jwt({}, next))).toMatch(/^temporary-auth-failure/);
  expect(await attempt(jwt({}, old))).toBe('success');
  expect((await server.admin.server.health()).problems.join()).toContain('HTTP status 503');
  Object.assign(answer, { status: 200, body: JSON.stringify({ keys: [old.jwk, next.jwk] }) });
  expect(await attempt(jwt({}, next))).toBe('success');
  answer.body = JSON.stringify({ keys: [next.jwk] });
  await server.reload();
  expect(await attempt(jwt({}, old))).toMatch(/^not-authorized/);
}, 60_000);

test('the server starts in an outage; neither that nor an expired token counts, but a forged one does', async () => {
  const { answer, settings } = await provider(old.jwk);
  answer.status = 500;
  const countLogin = vi.fn<(keys: readonly string[], isFailure: boolean) => number>(() => 0);
  const config = configOf({
    jwt: settings,
    memory: true,
    host: '127.0.0.1',
    ports: { ...ports, c2sTls: 0 },
    inspector: { port: false },
  });
  const server = await startServer(config, { log: new KeptLog(), countLogin });
  onTestFinished(() => server.stop());
  const attempt = async (token: string) => [
    (await logIn(server.addresses.c2sTls, token)).outcome,
    countLogin.mock.calls.filter(([, isFailure]) => isFailure).length,
  ];
  expect(await attempt(jwt({}, old))).toEqual(['temporary-auth-failure', 0]);
  answer.status = 200;
  expect(await attempt(jwt({ exp: 1 }, old))).toEqual(['credentials-expired', 0]);
  expect(await attempt(jwt({}, { ...next, kid: 'old' }))).toEqual(['not-authorized', 1]);
}, 60_000);

test.each([
  ['no answer in 100 ms', 0, ''],
  ['HTTP status 302', 302, ''],
  ['no valid JSON', 200, '<html>'],
  ['its jwks_uri', 200, '{"jwks_uri":""}'],
  ['no key for ES256', 200, '{"keys":[null,{"kty":"new"}]}'],
  ['more than 1 MiB', 200, ' '.repeat(1_100_000)],
])('waystate check reports a provider: %s', async (text, status, body) => {
  const { answer, settings } = await provider();
  Object.assign(answer, { status, body });
  const findings = await checkJwt(configOf({ jwt: { ...settings, ...(status === 0 && { timeoutMs: 100 }) } }));
  expect(findings).toMatchObject([{ level: 'error', text: expect.stringContaining(text) }]);
});
