/** The authenticator of a plugin or a program: its wrong results, the password that it gets, and what administrators
 *  learn of it. Not here: a directory (../logins/ldap.long.test.ts). @module */
import type { Element } from 'ltx';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { memoryStore, parseConfig, passwordAuthenticator, saslAuthenticator } from '../../../../src/index.ts';
import type { EmbeddedServerOptions, PasswordCheck, Store } from '../../../../src/index.ts';
import { withAccounts } from '../../../../src/server/control/account-access.ts';
import { authenticatorProblem } from '../../../../src/server/logins/login-problem.ts';
import { OwnLogins } from '../../../../src/server/plugins/authenticator.ts';
import { withConsole } from '../../console/client.ts';
import { embedded, temporaryFolder } from '../../embedded/embedded.ts';
import { KeptLog } from '../../runtime/running.ts';
import { fileOf, type Exports } from './reporter.ts';

const fail = (): never => {
  throw new Error('The backend is down.');
};
const checking = (check: PasswordCheck) => (store: Store) => passwordAuthenticator(check, { store });
const channel = { secure: true, insecurePlain: false, domain: 'localhost', bindings: new Map() };
const plain = (name: string, password: string) => Buffer.from(`\0${name}\0${password}`).toString('base64');
const wrong = [null, true, 'juliet', new Error('No.'), { ok: true }, { type: 'success', account: 'juliet' }];
const mistakes = [fail, async () => fail(), ...wrong.flatMap((value) => [() => value, async () => value])];
const partsOf = (json = '{}') => ({
  config: parseConfig(json, 'config.json'),
  store: memoryStore(),
  log: new KeptLog(),
});

describe.each(['plugin', 'program'] as const)('of a %s', (owner) => {
  const added = (exports: Pick<Exports, 'authenticator'>) =>
    owner === 'plugin' ? { plugins: [fileOf(exports)] } : exports;

  async function served(authenticator: Exports['authenticator'], options: EmbeddedServerOptions = {}) {
    const log = new KeptLog();
    const { server, connect } = await embedded({
      ...added({ authenticator }),
      log,
      auth: { maxDelayMs: 0 },
      ...options,
    });
    async function logIn(name = 'juliet', password = 'secret') {
      const client = await connect();
      await client.openStream();
      const auth = `<auth xmlns="urn:ietf:params:xml:ns:xmpp-sasl" mechanism="PLAIN">${plain(name, password)}</auth>`;
      const answer = await client.ask(auth);
      client.drop();
      return answer.getChildElements()[0]?.name ?? answer.name;
    }
    const blamed = () =>
      log.lines.splice(0).flatMap(({ level, facts }) => (level === 'error' ? [[facts['plugin'], facts['hook']]] : []));
    return { server, connect, logIn, blamed };
  }
  const blame = [owner === 'plugin' ? 'own.mjs' : undefined, 'authenticator'];

  test('only the documented result of each method admits', async () => {
    const right = {
      begin: (): unknown => ({ respond: () => now.respond() }),
      respond: async (): Promise<unknown> => ({ type: 'success', account: 'juliet@localhost' }),
    };
    let now = right;
    const authenticator = { mechanisms: () => ['PLAIN'], begin: () => now.begin() };
    const { logIn, blamed } = await served(authenticator as never);
    for (const method of ['begin', 'respond'] as const)
      for (const mistake of [...mistakes, ...(method === 'respond' ? [] : [async () => right[method]()])]) {
        now = { ...right, [method]: mistake };
        expect([method, await logIn(), blamed()]).toEqual([method, 'temporary-auth-failure', [blame]]);
      }
    now = right;
    expect([await logIn(), blamed()]).toEqual(['success', []]);
  });

  test.each(['mechanisms', 'tokenMechanisms', 'upgrades'] as const)('%s offers nothing after a mistake', (method) => {
    for (const mistake of [...mistakes, async () => ['PLAIN']]) {
      const [parts, given] = [partsOf(), { mechanisms: () => [], begin: () => undefined, [method]: mistake }];
      expect(new OwnLogins(blame[0], given, parts).authenticator[method]!(channel)).toEqual([]);
      expect(parts.log.lines.map(({ facts }) => [facts['plugin'], facts['hook']])).toEqual([blame]);
    }
  });

  test('a check that gives no boolean counts as a wrong password, and is logged', async () => {
    let result: unknown;
    const { logIn, blamed } = await served(checking(async () => result as boolean));
    for (result of [undefined, null, 1, 'true', { name: 'juliet' }, new Error('No.')])
      expect([await logIn(), blamed()]).toEqual(['not-authorized', [blame]]);
  });

  test('a check that hangs is given up', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout'] });
    onTestFinished(() => void vi.useRealTimers());
    const parts = partsOf('{ "unauthenticatedTimeoutMs": 40000, "slowLoginTimeoutMs": 0 }');
    const never = checking(() => new Promise(() => {}));
    const { authenticator } = new OwnLogins(blame[0], never, parts);
    const outcome = authenticator.begin(channel, 'PLAIN')!.respond(plain('juliet', 'secret')).catch(String);
    await vi.advanceTimersByTimeAsync(40_000);
    expect(await outcome).toContain(`failed in authenticator: it has not answered in ${blame[0] ? 10 : 40} seconds`);
  });

  test('health names the problem until a login is decided again', async () => {
    let isDown = true;
    const { server, logIn } = await served(checking(() => isDown && fail()));
    const problems = async () => (await server.admin.server.health()).problems;
    for (const name of ['a', 'b', 'c']) {
      expect(await problems()).toEqual([]);
      expect(await logIn(name)).toBe('temporary-auth-failure');
    }
    expect(await problems()).toEqual([expect.stringContaining(`Nobody can log in: the authenticator of the ${owner}`)]);
    isDown = false;
    expect([await logIn(), await problems()]).toEqual(['not-authorized', []]);
  });

  test('40 checks that only wait run side by side', async () => {
    const [names, all] = [new Set<string>(), Promise.withResolvers<boolean>()];
    const check = (name: string) => (names.add(name).size === 40 && all.resolve(false)) || all.promise;
    const { logIn } = await served(checking(check));
    const outcomes = await Promise.all(Array.from({ length: 40 }, (_, index) => logIn(`user${index}`)));
    expect(outcomes).toEqual(Array(40).fill('not-authorized'));
  });

  test('an administrator is refused a password without effect, and warned that a user can return', async () => {
    const { server, stranger } = await withConsole(added({ authenticator: checking(() => true) }), []);
    const admin = await stranger.logIn('juliet', 'any');
    await server.accounts.create('romeo');
    const [account, password] = ['romeo', 'a password that is long enough'];
    for (const refused of [
      await admin.call('accounts.setPassword', { account, password }),
      await admin.call('accounts.passwordLink', { account }),
    ])
      expect(JSON.stringify(refused)).toMatch(/not-allowed.*has to be set there/);
    expect((await server.admin.accounts.setPassword({ account, password })).warning).toContain('has no effect');
    expect((await server.admin.accounts.remove({ account })).warning).toContain('can log in again');
    expect((await server.admin.accounts.add({ account })).warning).toMatch(/^romeo@localhost inherits [^.]*\.$/);
  });

  describe.each(['memory', 'SQLite'])('with registration, in %s', (kind) => {
    const NEW = 'a better password';
    const options = () => ({ registration: true, ...(kind === 'SQLite' && { data: temporaryFolder() }) });
    const outcomeOf = (answer: Element) => answer.getChild('error')?.getChildElements()[0]?.name ?? 'result';
    const change =
      `<iq id="c" type="set"><query xmlns="jabber:iq:register"><username>juliet</username>`
      + `<password>${NEW}</password></query></iq>`;
    /** A check that takes `secret`, and the stored password if it is told so. */
    const reading = (mode: () => 'stored' | 'own' | 'down') => (store: Store) =>
      passwordAuthenticator(
        async (name, password) => {
          if (password === 'secret' || mode() === 'own') return password === 'secret';
          if (mode() === 'down') fail();
          const outcome = await saslAuthenticator({ store }).begin(channel, 'PLAIN')!.respond(plain(name, password));
          return outcome.type === 'success';
        },
        { store },
      );

    test.each([
      ['own', 'not-allowed'],
      ['down', 'internal-server-error'],
      ['stored', 'result'],
    ] as const)('a chosen password is confirmed only if it works: the check is %s', async (first, outcome) => {
      let mode: typeof first = first;
      const { server, connect, logIn } = await served(
        reading(() => mode),
        options(),
      );
      const created: string[] = [];
      await server.accounts.create('juliet', 'the former password');
      server.on('accountCreated', (account) => void created.push(account));
      const juliet = await connect();
      await juliet.logIn('juliet', 'secret');
      expect(outcomeOf(await juliet.ask(change))).toBe(outcome);
      expect(outcomeOf(await (await connect()).register('romeo', NEW))).toBe(outcome);
      mode = 'stored';
      const isDone = outcome === 'result';
      const logins = [
        await logIn('juliet', NEW),
        await logIn('romeo', NEW),
        await logIn('juliet', 'the former password'),
      ];
      expect(logins.map((each) => each === 'success')).toEqual([isDone, isDone, !isDone]);
      expect(created.includes('romeo@localhost')).toBe(isDone);
    });
  });

  test('where stored passwords may count, one is set with a warning; where they do, without', async () => {
    const change = { account: 'juliet', password: 'a password that is long enough' };
    const stored = (store: Store) => saslAuthenticator({ store });
    const silent = (store: Store) => ({ ...stored(store), usesStoredPasswords: undefined as never });
    for (const authenticator of [stored, silent]) {
      const { server, logIn } = await served(authenticator);
      await server.accounts.create('juliet', 'secret');
      const { warning } = await server.admin.accounts.setPassword(change);
      expect([warning === undefined, await logIn('juliet', change.password)]).toEqual([
        authenticator === stored,
        'success',
      ]);
    }
  });
});

test('a command warns while the server is stopped, until it has started without the authenticator', async () => {
  const data = temporaryFolder();
  const config = parseConfig(JSON.stringify({ data }), 'config.json');
  const removals = [];
  for (const options of [{ authenticator: checking(() => true) }, {}]) {
    const { server } = await embedded({ data, ...options });
    await server.accounts.create('juliet');
    await server.stop();
    removals.push(await withAccounts(config, new KeptLog(), ({ remove }) => remove('juliet@localhost' as never)));
  }
  expect(removals).toEqual([{ warning: expect.stringContaining('can log in again') }, true]);
});

test('the failures of all processes count together, and only after the last answer of any', () => {
  const process = (answeredAt: number, ...failedAt: number[]) => ({
    logins: { plugin: 'a.mjs', answeredAt, failedAt },
  });
  expect(authenticatorProblem([process(1, 3, 4), process(2, 5), {}])).toContain('the plugin a.mjs');
  expect(authenticatorProblem([process(1, 3, 4, 5), process(6)])).toBeUndefined();
});

test.each<[string, string, string | undefined, string[]]>([
  ['as it was typed', '80m\u00b2', '80m\u00b2', ['80m\u00b2']],
  ['in its prepared form, if the backend has that', '80m\u00b2', '80m2', ['80m\u00b2', '80m2']],
  ['once, where both forms are the same', 'Gr\u00fc\u00dfe', undefined, ['Gr\u00fc\u00dfe']],
  ['with a character that RFC 8265 forbids', 'a\ue000', 'a\ue000', ['a\ue000']],
  ['never with a line break', 'a\r\nb', undefined, []],
  ['never where nothing is left of it', '\u00ad', undefined, []],
])('the backend gets a password %s', async (_what, typed, known, asked) => {
  for (const refuse of [() => false, fail]) {
    const check = vi.fn((_name: string, password: string) => password === known || refuse());
    const exchange = checking(check)(memoryStore()).begin(channel, 'PLAIN')!;
    const outcome = await exchange.respond(plain('juliet', typed)).catch(() => undefined);
    expect(outcome?.type === 'success').toBe(known !== undefined);
    expect(outcome === undefined).toBe(refuse === fail && known === undefined && asked.length > 0);
    expect(check.mock.calls.map(([, password]) => password)).toEqual(asked);
  }
});

test('a heavy check takes its turn with the hashing', async () => {
  const inTurn = vi.fn(async () => undefined);
  const authenticator = passwordAuthenticator(() => true, { store: memoryStore(), isHeavy: true });
  await authenticator.begin(channel, 'PLAIN', inTurn)!.respond(plain('juliet', 'secret'));
  expect(inTurn).toHaveBeenCalledExactlyOnceWith(expect.any(Function), 'computing');
});
