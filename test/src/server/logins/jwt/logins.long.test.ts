/** Which tokens log in, and what they mean for accounts. @module */
import { expect, test } from 'vitest';
import { parseConfig } from '../../../../../src/config/config.ts';
import { createCore, defaultConfig, memoryStore, passwordAuthenticator } from '../../../../../src/index.ts';
import { until } from '../../../embedded/embedded.ts';
import { KeptLog, running } from '../../../runtime/running.ts';
import { Connection } from '../../../../support/world/connection.ts';
import { bind, bySecret, inSeconds, jwt, longestJwt, secret } from './application.ts';
import { served } from './served.ts';

test('two first logins at once create one account, and only PLAIN is offered', async () => {
  const { server, connect, attempt, logged } = await served();
  expect((await (await connect()).openStream()).getChild('mechanisms')?.children.join()).toBe(
    '<mechanism>PLAIN</mechanism>',
  );
  const logins = [(await connect()).logIn('Juliet', jwt(), 'desk'), attempt(jwt({ aud: ['shop', 'chat'] }))];
  expect(await Promise.all(logins)).toEqual(['juliet@localhost/desk', 'success']);
  expect(await server.accounts.list()).toEqual(['juliet@localhost']);
  expect(logged('error')).toEqual([]);
});

test('a wrong token is refused with its reason, creates no account, and is not logged', async () => {
  const log = new KeptLog();
  const { server, attempt } = await served({ log });
  const tokens = [
    [jwt({ iss: 'other' }), '"iss" is wrong'],
    [jwt({ aud: 'shop' }), '"aud" is wrong'],
    [jwt({ exp: undefined }), '"exp" is missing'],
    [jwt({ exp: Date.now() }), 'must be in seconds'],
    [jwt({ nbf: inSeconds(3000) }), 'not valid yet'],
    [jwt({ sub: 'romeo' }), 'not the user name'],
    [jwt({ sub: ['juliet'] }), 'neither a text'],
    [jwt({ sub: 'juliet@localhost' }), 'no valid XMPP user name'],
    [jwt({ sub: 'Juliet' }), 'jwt.ignoreCase'],
    [jwt({}, { alg: 'HS256', key: 'another' }), 'matches no key'],
    [jwt({}, { alg: 'none', key: '' }).replace(/[^.]+$/, ''), 'jwt.algorithms'],
    [`${jwt()}.a.b`, 'malformed'],
  ] as const;
  for (const [token, reason] of tokens)
    expect(await attempt(token)).toMatch(new RegExp(`^not-authorized: .*${reason}`));
  for (const ago of [1, 600]) expect(await attempt(jwt({ exp: inSeconds(-ago) }))).toMatch(/^credentials-expired/);
  expect(await server.accounts.list()).toEqual([]);
  expect(JSON.stringify(log.lines)).not.toMatch(new RegExp(`eyJ|${secret}`));
});

test('a token of 8 KiB logs in, also by the function of a program, and a longer one does not', async () => {
  const token = longestJwt('juliet');
  expect(token).toHaveLength(8_192);
  const isValid = (_name: string, password: string): boolean => password.trim() === token;
  const own = await served({ jwt: undefined, authenticator: (store) => passwordAuthenticator(isValid, { store }) });
  for (const { attempt } of [await served(), own]) {
    expect(await attempt(token)).toBe('success');
    expect(await attempt(`${token} `)).toMatch(/^not-authorized/);
  }
});

test('startServer takes a token of 8 KiB for passwordAuthenticator too', async () => {
  const [store, core] = [memoryStore(), createCore({ ...defaultConfig, domain: 'localhost' }, [])];
  const authenticator = passwordAuthenticator((_name, password) => password.length === 8_192, { store });
  const { port } = await running(undefined, { core, store, authenticator, insecurePlain: true });
  const client = await Connection.open(`127.0.0.1:${port('c2s')}`, 'plain');
  expect(await client.logIn('juliet', 'x'.repeat(8_192), 'desk')).toBe('juliet@localhost/desk');
  client.drop();
});

test('passwords work beside tokens, and no token opens the account of an administrator', async () => {
  const { server, attempt, logIn } = await served();
  await server.accounts.create('juliet', 'a.b.c');
  const { fast, outcome } = await logIn(jwt());
  expect(outcome).toBe('success');
  await server.reload({ admins: ['juliet@localhost'] });
  expect(await attempt(fast)).toBe('credentials-expired');
  expect(await attempt(jwt())).toMatch(/^not-authorized: An administrator/);
  expect([await attempt('a.b.c'), await attempt('wrong')]).toEqual(['success', 'not-authorized']);
});

test('a user can get neither a password nor an invitation', async () => {
  const { connect, attempt } = await served({ invitations: { users: 'accounts' } });
  const client = await connect();
  await client.logIn('juliet', jwt());
  for (const payload of [
    '<query xmlns="jabber:iq:register"><username>juliet</username><password>for ever</password></query>',
    '<command xmlns="http://jabber.org/protocol/commands" node="urn:xmpp:invite#invite"/>',
  ])
    expect((await client.ask(`<iq id="a" type="set" to="localhost">${payload}</iq>`)).attrs['type']).toBe('error');
  expect(await attempt('for ever')).toBe('not-authorized');
});

test('a disabled account stays out, and whoever removes one is told that it can return', async () => {
  const { server, attempt, logIn } = await served();
  const { client, fast } = await logIn(jwt(), bind);
  await server.accounts.disable('juliet');
  await until(client, 'has been disabled');
  expect([await attempt(jwt()), await attempt(fast)]).toEqual(['account-disabled', 'account-disabled']);
  expect((await server.admin.accounts.remove({ account: 'juliet' })).warning).toContain('creates the account again');
  expect([await attempt(fast), await attempt(jwt()), await attempt(fast)]).toEqual([
    'credentials-expired',
    'success',
    'credentials-expired',
  ]);
});

test.each([
  [{ audience: undefined }, {}, 'lacks audience'],
  [{ secret: undefined }, {}, 'has no key'],
  [{ secret: 1234567 }, {}, 'jwt.secret is wrong'],
  [{ keyFile: 'key.pem' }, {}, 'contradicts jwt.secret'],
  [{ algorithms: ['none'] }, {}, 'jwt.algorithms[0]'],
  [{ algorithms: ['HS256', 'RS256'] }, {}, "RS256, which doesn't work with jwt.secret"],
  [{ secret: undefined, jwksUrl: 'https://shop.test' }, {}, "HS256, which doesn't work with jwt.jwksUrl"],
  [{ secret: undefined, algorithms: ['RS256'], jwksUrl: 'http://127.shop.test' }, {}, 'is not an https URL'],
  [{}, { registration: true }, 'contradicts registration'],
  [{}, { invitations: { enabled: true } }, 'contradicts invitations.enabled'],
  [{}, { ldap: { url: 'ldap://localhost', base: 'o=a' } }, 'contradicts ldap'],
  [{}, { auth: { mechanisms: ['SCRAM-SHA-1'] } }, 'needs the mechanism PLAIN'],
])('the configuration %j beside %j is refused: %s', (own, beside, message) => {
  expect(() => parseConfig(JSON.stringify({ jwt: { ...bySecret, ...own }, ...beside }), 'config.json')).toThrow(
    message,
  );
});
