/** A token opens only what its bearer has a right to, and only while that right lasts. @module */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { drain, temporaryFolder, until } from '../../../embedded/embedded.ts';
import { bind, bySecret, inSeconds, jwt, keyPair, provider, rules } from './application.ts';
import { served } from './served.ts';

afterEach(() => void vi.useRealTimers());

const [old, next] = [keyPair('old'), keyPair('next')];
const [email, name] = ['juliet@mail.example', 'juliet%40mail.example'];

test.each([
  ['email', name, { email }, 'email_verified'],
  ['phone_number', '+15550100', { phone_number: '+15550100' }, 'phone_number_verified'],
])('as a name, %s needs to be verified (OpenID Connect Core §5.1)', async (nameClaim, user, claims, mark) => {
  const { server, attempt } = await served({ jwt: { ...bySecret, nameClaim, emailNames: true } });
  for (const value of [false, 'false', undefined, null, 1, 'yes'])
    expect(await attempt(jwt({ ...claims, [mark]: value }), user)).toMatch(new RegExp(`^not-authorized.*"${mark}"`));
  expect(await server.accounts.list()).toEqual([]);
  for (const value of [true, 'true']) expect(await attempt(jwt({ ...claims, [mark]: value }), user)).toBe('success');
});

test('an unverified address is refused in another claim too, and is no matter beside another name', async () => {
  const { attempt } = await served({ jwt: { ...bySecret, emailNames: true } });
  const unverified = { email: email.toUpperCase(), email_verified: false };
  expect(await attempt(jwt({ sub: email, ...unverified }), name)).toMatch(/^not-authorized.*"email_verified"/);
  expect(await attempt(jwt({ sub: email, email }), name)).toBe('success');
  expect(await attempt(jwt(unverified))).toBe('success');
});

test('a token from before a removal neither makes the account again nor opens its successor', async () => {
  const data = temporaryFolder();
  const first = await served({ data });
  // The last one has its time in milliseconds.
  const tokens = [jwt({ iat: inSeconds(-1) }), jwt({ iat: undefined }), jwt({ iat: Date.now() })];
  for (const token of tokens) expect(await first.attempt(token)).toBe('success');
  await first.server.accounts.remove('juliet');
  await first.server.stop();
  const { server, attempt } = await served({ data });
  for (const token of tokens) expect(await attempt(token)).toMatch(/^credentials-expired: The account was removed/);
  expect(await server.accounts.list()).toEqual([]);
  expect(await attempt(jwt())).toBe('success');
  for (const token of tokens) expect(await attempt(token)).toMatch(/^credentials-expired/);
});

test('the connections of a withdrawn key end by themselves, also one by a login token, and no others', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  const keyFile = join(temporaryFolder(), 'keys.pem');
  writeFileSync(keyFile, old.pem + next.pem);
  const { logIn, connect, logged } = await served({ jwt: { ...rules, algorithms: ['ES256'], keyFile } });
  const byToken = await logIn((await logIn(jwt({}, old))).fast, bind);
  const [byOld, byNext] = [await connect(), await connect()];
  await byOld.logIn('juliet', jwt({}, old));
  await byNext.logIn('juliet', jwt({}, next));
  writeFileSync(keyFile, next.pem);
  vi.advanceTimersByTime(10_000);
  for (const client of [byOld, byToken.client])
    expect(String(await until(client, '<reset'))).toContain('has been withdrawn');
  await drain(byNext);
  expect(logged('error')).toEqual([]);
});

test("a provider's outage ends no connection, and its withdrawal of the key does", async () => {
  const { answer, settings } = await provider(old.jwk);
  const { server, logIn } = await served({ jwt: settings });
  const { client } = await logIn(jwt({}, old), bind);
  answer.status = 503;
  await server.reload();
  await drain(client);
  Object.assign(answer, { status: 200, body: JSON.stringify({ keys: [next.jwk] }) });
  await server.reload();
  expect(String(await until(client, '<reset'))).toContain('has been withdrawn');
}, 60_000);

test('a reload that makes an administrator ends her connections by a JWT, and not that by her password', async () => {
  const { server, logIn, connect } = await served();
  await server.accounts.create('juliet', 'her password');
  const byToken = await logIn((await logIn(jwt())).fast, bind);
  const [byJwt, unbound, byPassword, other] = [await connect(), await connect(), await connect(), await connect()];
  await byJwt.logIn('juliet', jwt());
  await unbound.authenticate('juliet', jwt());
  await byPassword.logIn('juliet', 'her password');
  await other.logIn('romeo', jwt({ sub: 'romeo' }));
  await server.reload({ admins: ['juliet@localhost'] });
  for (const client of [byJwt, unbound, byToken.client])
    expect(String(await until(client, '<reset'))).toContain('An administrator logs in with a password');
  await Promise.all([drain(byPassword), drain(other)]);
});
