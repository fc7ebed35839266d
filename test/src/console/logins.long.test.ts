/** How administrators log in to the console, and what ends their sessions and tokens. @module */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { sessionLimits, Sessions } from '../../../src/console/sessions.ts';
import { operationNodePrefix } from '../../../src/core/application/operation.ts';
import { credentialsFrom } from '../../../src/core/store/keys.ts';
import { passwordAuthenticator } from '../../../src/runtime/sasl/password-authenticator.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { temporaryFolder } from '../embedded/embedded.ts';
import { fakeDirectory } from '../server/logins/fake-directory.ts';
import { prosodyKeys } from '../runtime/sasl/imported.ts';
import { changes, command } from './changes.ts';
import { admins, withConsole } from './client.ts';

describe('logging in', () => {
  test('the link gives a cookie that scripts cannot read, and logging out ends it', async () => {
    const { server, stranger, log } = await withConsole();
    const { search, searchParams } = new URL(server.console!);
    expect((await stranger.send('GET', `/${search}`)).headers).toMatchObject({
      location: '/',
      'set-cookie': [expect.stringMatching(/^waystate-console-\d+=[\w-]{43}; HttpOnly; SameSite=Strict; Path=\/$/)],
    });
    const [one, other] = [await stranger.openLink(server.console), await stranger.openLink(server.console)];
    expect((await one.send('GET', '/session')).json).toEqual({ domain: 'localhost', by: 'console link' });
    await one.send('DELETE', '/session');
    expect([await one.who(), await other.who()]).toEqual([401, 'console link']);
    expect(JSON.stringify(log.lines)).not.toContain(searchParams.get('token'));
  });

  test("an ordinary user's right password fails like a wrong one, in the answer and in the log", async () => {
    const { stranger, facts } = await withConsole();
    const tries = [await stranger.tryLogIn('romeo'), await stranger.tryLogIn('juliet', 'guess')];
    expect(tries[0]?.text).toBe(tries[1]?.text);
    const failure = { address: '127.0.0.1', mechanism: 'PLAIN', condition: 'not-authorized' };
    expect(facts('login failed')).toEqual(
      ['romeo', 'juliet'].map((it) => ({ ...failure, account: `${it}@localhost` })),
    );
    expect(await (await stranger.logIn('Juliet@LOCALHOST ')).who()).toBe('juliet@localhost');
  });

  test('failures at the port for clients and at the console count together', async () => {
    // The clock of the count stands still, so the fourth failure fills the queue however slow the machine is.
    const now = vi.spyOn(performance, 'now').mockReturnValue(performance.now());
    onTestFinished(() => now.mockRestore());
    const { stranger, connect } = await withConsole({ auth: { freeFailures: 2, maxDelayMs: 20 } });
    const guessAsClient = async () => (await connect()).logIn('juliet', 'guess');
    await expect(guessAsClient()).rejects.toThrow('not-authorized');
    for (let count = 0; count < 3; count += 1) expect((await stranger.tryLogIn('juliet', 'guess')).status).toBe(401);
    expect((await stranger.tryLogIn('juliet')).status).toBe(429);
    await expect(guessAsClient()).rejects.toThrow('too many failed logins');
  });

  test.each(['SCRAM-SHA-1', 'SCRAM-SHA-512'] as const)('works where the server offers only %s', async (mechanism) => {
    const auth = { mechanisms: [mechanism], iterations: 4096 };
    const { server, stranger } = await withConsole({ auth, admins: ['a=b,c@localhost'] }, []);
    await server.accounts.create('a=b,c', 'Zoë\u00a0ﬁne');
    expect((await stranger.tryLogIn('a=b,c', 'guess')).status).toBe(401);
    expect(await (await stranger.logIn('a=b,c', 'Zoë\u00a0ﬁne')).who()).toBe('a=b,c@localhost');
  });

  test('keys that a login adds to an imported account end no session', async () => {
    const store = memoryStore();
    const account = 'juliet@localhost' as BareJid;
    await store.perform({ op: 'account.create', account, credentials: credentialsFrom(prosodyKeys('rabbit-hole-1')) });
    const { stranger } = await withConsole({ store }, []);
    expect(await (await stranger.logIn('juliet', 'rabbit-hole-1')).who()).toBe(account);
  });

  test("a program's authenticator decides, and its failure lets nobody in", async () => {
    const check = (_: string, password: string) =>
      password === 'theirs' || (password === 'down' && Promise.reject(new Error('down')));
    const { stranger } = await withConsole({ authenticator: (store) => passwordAuthenticator(check, { store }) }, []);
    const statuses = [await stranger.tryLogIn('juliet'), await stranger.tryLogIn('juliet', 'down')];
    expect(statuses.map(({ status }) => status)).toEqual([401, 500]);
    expect(await (await stranger.logIn('juliet', 'theirs')).who()).toBe('juliet@localhost');
  });

  test('the directory decides, also at the first login of an account', async () => {
    let refusal: string | undefined = 'invalid credentials';
    const search = () => ({ entries: [['uid=juliet,o=people', { uid: ['juliet'] }] as const] });
    const url = await fakeDirectory({ search, bind: (dn) => (dn.includes('juliet') ? refusal : undefined) });
    const { stranger } = await withConsole({ ldap: { url, startTls: false, base: 'o=people' } }, []);
    expect((await stranger.tryLogIn('juliet')).status).toBe(401);
    refusal = undefined;
    expect(await (await stranger.logIn('juliet')).who()).toBe('juliet@localhost');
  });
});

describe("an administrator's sessions and tokens", () => {
  test.each(Object.entries(changes))('end when %s', async (_, change) => {
    const started = await withConsole();
    const { stranger } = started;
    const [juliet, nurse] = [await stranger.logIn('juliet'), await stranger.logIn('nurse')];
    const clients = [juliet, await juliet.createToken('hers'), nurse, await nurse.createToken('other')];
    await change(started);
    expect(await Promise.all(clients.map((each) => each.who()))).toEqual([401, 401, 'nurse@localhost', 'token other']);
    const { items } = (await nurse.call('tokens.list')).json as { items: { name: string; isValid: boolean }[] };
    expect(items.filter(({ isValid }) => isValid).map(({ name }) => name)).toEqual(['other']);
    expect(await (await stranger.logIn('juliet')).who()).toBe('juliet@localhost');
  });

  test('a disabled administrator cannot log in', async () => {
    const { server, stranger } = await withConsole();
    await server.accounts.disable('juliet');
    expect(await stranger.tryLogIn('juliet')).toMatchObject({ status: 401, text: expect.stringContaining('disabled') });
  });
});

describe('sessions', () => {
  test('expire when they are idle, and at the end of their lifetime', () => {
    vi.useFakeTimers({ toFake: ['Date'] });
    onTestFinished(() => void vi.useRealTimers());
    const { idleMs, lifetimeMs } = sessionLimits;
    const sessions = new Sessions();
    const [idle, busy] = [sessions.open(undefined), sessions.open(undefined)];
    for (let passed = idleMs; passed <= lifetimeMs; passed += idleMs) {
      vi.setSystemTime(Date.now() + idleMs);
      expect(sessions.use(busy)).toBeDefined();
      if (passed > idleMs) expect(sessions.use(idle)).toBeUndefined();
    }
    vi.setSystemTime(Date.now() + 1);
    expect(sessions.use(busy)).toBeUndefined();
  });

  test("one too many ends the account's oldest, and nobody else's", () => {
    const sessions = new Sessions();
    const open = (account: string) => sessions.open({ account: account as BareJid, password: '', lockout: '' });
    const secrets = [open('nurse'), ...Array.from({ length: sessionLimits.perAccount + 1 }, () => open('juliet'))];
    expect(secrets.filter((secret) => sessions.use(secret) === undefined)).toEqual([secrets[1]]);
  });
});

describe('tokens', () => {
  test('outlast a restart until they are revoked; the log names them, and no file has them', async () => {
    const data = temporaryFolder();
    const first = await withConsole({ data }, []);
    const { headers } = await (await first.stranger.openLink(first.server.console)).createToken('Zoë & "billing"');
    await first.server.stop();
    const secret = headers['authorization']!.slice('Bearer '.length);
    const stored = readdirSync(data, { withFileTypes: true }).filter((entry) => entry.isFile());
    const bytes = Buffer.concat(stored.map(({ name }) => readFileSync(join(data, name))));
    expect([bytes.includes('billing'), bytes.includes(secret)]).toEqual([true, false]);

    const { stranger, facts, log } = await withConsole({ data }, []);
    const program = stranger.with(headers);
    expect((await program.call('accounts.add', { account: 'paris' })).status).toBe(200);
    expect((await program.call('tokens.create', { name: 'heir' })).status).toBe(403);
    const { items } = (await program.call('tokens.list')).json as { items: { id: string }[] };
    expect(items).toMatchObject([{ name: 'Zoë & "billing"', by: 'console link', isValid: true }]);
    expect((await program.call('tokens.revoke', { id: items[0]?.id })).status).toBe(200);
    expect(await program.who()).toBe(401);
    const by = 'token Zoë & "billing"';
    expect(facts('administrative action')).toMatchObject([
      { by, action: 'add-user', address: '127.0.0.1' },
      { by, action: 'revoke-token' },
    ]);
    expect(JSON.stringify([first.log.lines, log.lines])).not.toContain(secret);
  });

  test('of an administrator who is left out at a restart do not return with her', async () => {
    const data = temporaryFolder();
    const first = await withConsole({ data }, ['juliet']);
    const { headers } = await (await first.stranger.logIn('juliet')).createToken('hers');
    await first.server.stop();
    const { server, stranger } = await withConsole({ data, admins: ['nurse@localhost'] }, []);
    await server.reload({ admins });
    expect(await stranger.with(headers).who()).toBe(401);
  });

  test('from an ad-hoc command belong to its administrator, and stay out of recorded traces', async () => {
    const directory = temporaryFolder();
    const { server, stranger, online } = await withConsole({ record: { directory, bodies: true } });
    const answer = await command(await online('juliet'), `${operationNodePrefix}tokens.create`, 'name', 'billing');
    const [secret = 'missing'] = /waystate_[\w-]{43}/.exec(answer) ?? [];
    const program = stranger.with({ authorization: `Bearer ${secret}` });
    expect(await program.who()).toBe('token billing');
    await server.accounts.disable('juliet');
    expect(await program.who()).toBe(401);
    await server.stop();
    const traces = readdirSync(directory)
      .map((name) => readFileSync(join(directory, name), 'utf8'))
      .join('');
    expect([traces.includes('tokens.create'), traces.includes(secret)]).toEqual([true, false]);
  });

  test('cannot be read or planted through publish-subscribe', async () => {
    const { stranger, online } = await withConsole();
    await (await stranger.logIn('juliet')).createToken('billing');
    const romeo = await online('romeo');
    const node = 'node="urn:waystate:api-tokens"';
    const requests = { get: `<items ${node}/>`, set: `<publish ${node}><item><token xmlns="a"/></item></publish>` };
    for (const [type, request] of Object.entries(requests)) {
      const payload = `<pubsub xmlns="http://jabber.org/protocol/pubsub">${request}</pubsub>`;
      expect((await romeo.ask(`<iq id="n" type="${type}" to="localhost">${payload}</iq>`)).attrs['type']).toBe('error');
    }
  });

  test('need a name that is new and fits into a line of the log', async () => {
    const { stranger } = await withConsole();
    const juliet = await stranger.logIn('juliet');
    const statuses = [];
    for (const name of ['a', 'a', ' ', 'two\nlines', 'x'.repeat(65)])
      statuses.push((await juliet.call('tokens.create', { name })).status);
    expect(statuses).toEqual([200, 409, 400, 400, 400]);
  });
});
