/** Plugins in one process. Not here: the installed package and workers (test/system/package/plugins.long.test.ts).
 *  @module */
import { expect, test, vi } from 'vitest';
import { Element, StanzaError, ask, passwordAuthenticator, register } from '../../../../src/index.ts';
import type { EmbeddedServerOptions, AsyncExtension, Host, Store } from '../../../../src/index.ts';
import { chat, drain, embedded, until } from '../../embedded/embedded.ts';
import { KeptLog } from '../../runtime/running.ts';
import { fileOf, type Exports } from './reporter.ts';

async function served(exports: Exports, options: EmbeddedServerOptions = {}) {
  const log = new KeptLog();
  const errors = () =>
    log.lines
      .filter(({ level }) => level === 'error')
      .map(({ facts, sentence }) => `${String(facts['plugin'])}: ${sentence}`);
  return { ...(await embedded({ plugins: [fileOf(exports)], log, ...options })), errors };
}

const fail = (): never => {
  throw new Error('Oops.');
};
const never = () => new Promise<never>(() => {});
const failed = 'own.mjs: a plugin has failed';
const request = '<iq type="get" id="x"><x xmlns="x"/></iq>';
const answering = (answer: (host: Host) => unknown, timeoutMs = 60_000): AsyncExtension => ({
  name: 'x',
  iq: [{ name: 'x', xmlns: 'x', types: ['get'], to: ['own'], answer: answer as never, timeoutMs }],
});
const serving = (receive: () => unknown): AsyncExtension => ({
  name: 'x',
  service: () => ({ domain: 'x.localhost', receive }),
});

test('an asynchronous answer keeps its place in its stream, and holds up nobody else', async () => {
  const answer = Promise.withResolvers<Element>();
  const { online } = await embedded({ extensions: [answering(() => answer.promise)] });
  const [juliet, romeo] = [await online('juliet'), await online('romeo')];
  juliet.send(request + chat('romeo', 'second'));
  romeo.send(chat('juliet', 'meanwhile'));
  await until(juliet, 'meanwhile');
  expect(await drain(romeo)).toBe('');
  answer.resolve(new Element('x', { xmlns: 'x' }).t('42'));
  expect((await until(juliet, 'result')).getChildText('x')).toBe('42');
  await until(romeo, 'second');
});

function* failingTask() {
  yield* ask({ op: 'account.list', domain: 'localhost' });
  fail();
}
const toService = '<message to="a@x.localhost"><body>Hi</body></message>';

test.each([fail, async () => fail()])('a service that fails bounces the stanza: %s', async (receive) => {
  const { online, errors } = await served({ extensions: [serving(receive)] });
  const juliet = await online('juliet');
  expect(String(await juliet.ask(toService))).toMatch(/type="wait".*internal-server-error/);
  expect(await drain(juliet)).toBe('');
  expect(errors()).toEqual([failed]);
});

test('hooks and listeners that fail keep no message from its recipient', async () => {
  const extensions = [
    { name: 'a', reached: fail },
    { name: 'b', reached: async () => fail() },
  ];
  const { online, errors } = await served({
    extensions,
    start: (server) => [server.on('message', fail), server.observe({ onMessage: fail })],
  });
  const juliet = await online('juliet');
  juliet.send(chat('juliet', 'Hi'));
  expect(await drain(juliet)).toContain('<body>Hi');
  expect(errors().sort()).toEqual([
    'own.mjs: a listener has failed',
    failed,
    failed,
    'own.mjs: an observer has failed',
  ]);
});

test('a host that is used late sends, and throws nothing', async () => {
  const hosts = new Set<Host>();
  const { online, errors } = await served({ extensions: [answering((host) => hosts.add(host) && null)] });
  const juliet = await online('juliet');
  for (const each of [request, request]) await juliet.ask(each);
  expect(hosts.size).toBe(1);
  const [host] = hosts;
  const answered = vi.fn();
  host!.request!({} as never, answered);
  host!.run!(failingTask());
  host!.submit(new Element('nonsense'));
  host!.submit(new Element('message', { to: 'juliet@localhost/here', id: 'late' }));
  await until(juliet, 'late');
  expect([answered.mock.calls, errors()]).toEqual([[[undefined]], [failed, failed, failed]]);
});

test("an extension may be a frozen instance of a class, or one of the package's", async () => {
  class Closed {
    readonly name = 'closed';
    readonly #error = new StanzaError('gone');
    stanza(_host: Host, { to }: { to: unknown }) {
      return to ? this.#error : undefined;
    }
  }
  const { server, online, connect } = await served(
    { extensions: [Object.freeze(new Closed()), register()] },
    { invitations: { enabled: false } },
  );
  expect(String(await (await online('juliet')).ask(chat('juliet', 'Hi')))).toContain('<gone');
  await (await connect()).register('romeo', 'secret');
  expect(await server.accounts.exists('romeo')).toBe(true);
});

test('plugins stop once, last first, while they can still send', async () => {
  const order: string[] = [];
  const first = fileOf({
    start: (server) => async () => order.push((await server.sendMessage({ to: 'a', body: 'Bye' })).fate),
  });
  const second = fileOf({ start: async () => () => order.push('second') && fail() });
  const { server, errors } = await served({}, { plugins: [first, second] });
  await server.accounts.create('a');
  await Promise.all([server.stop(), server.stop()]);
  expect([order, errors()]).toEqual([['second', 'stored'], [failed]]);
});

test('a plugin whose stop hangs is given up', async () => {
  const { server, errors } = await served({ start: () => never });
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  const stopped = server.stop();
  vi.advanceTimersByTime(5_000).useRealTimers();
  await stopped;
  expect(errors()).toEqual([failed]);
});

test('a start that fails stops the other plugins', async () => {
  const stop = vi.fn();
  const plugins = [
    fileOf({ start: fail }, 'bad.mjs'),
    fileOf({ start: ({ accounts }) => accounts.list().then(() => stop) }),
  ];
  await expect(embedded({ plugins })).rejects.toThrow('The plugin bad.mjs has failed in start: Oops.');
  expect(stop).toHaveBeenCalledOnce();
});

const token = 't'.repeat(8_192);
const authenticator = (store: Store) => passwordAuthenticator((_name, password) => password === token, { store });

test('an authenticator replaces stored passwords and invitations, also after a reload', async () => {
  const { server, connect } = await served({ authenticator });
  const created: string[] = [];
  const unlisten = server.on('accountCreated', (account) => created.push(account));
  await server.accounts.create('juliet', 'secret');
  await expect((await connect()).logIn('juliet', 'secret')).rejects.toThrow('not-authorized');
  await Promise.all(['juliet', 'romeo', 'romeo'].map(async (name) => (await connect()).logIn(name, token)));
  await server.accounts.disable('romeo');
  await expect((await connect()).logIn('romeo', token)).rejects.toThrow('account-disabled');
  unlisten();
  await server.accounts.create('nurse');
  expect(created).toEqual(['juliet@localhost', 'romeo@localhost']);
  await server.reload({ admins: ['juliet@localhost'] });
  await expect(server.admin.invitations.create({})).rejects.toThrow('Invitations are off');
});

test('a second authenticator, or one that is none, stops the start', async () => {
  const plugins = ['a.mjs', 'b.mjs'].map((name) => fileOf({ authenticator }, name));
  await expect(embedded({ plugins })).rejects.toThrow('Both the plugin a.mjs and the plugin b.mjs decide');
  await expect(served({ authenticator }, { authenticator })).rejects.toThrow('and the option authenticator');
  const ldap = { url: 'ldaps://127.0.0.1:1', base: 'dc=test' };
  await expect(served({ authenticator }, { ldap })).rejects.toThrow('and the key ldap');
  for (const wrong of [() => undefined, async () => fail()])
    await expect(served({ authenticator: wrong as never })).rejects.toThrow('must return an Authenticator');
});

test('health lists the plugins with what they add, and nothing of the program', async () => {
  const plugins = [fileOf({ extensions: [], start: () => {} })];
  const { server } = await embedded({ plugins, extensions: [{ name: 'mine' }] });
  expect((await server.admin.server.health()).plugins).toEqual([{ name: 'own.mjs', exports: ['extensions', 'start'] }]);
  const { server: plain } = await embedded({ extensions: [{ name: 'mine' }] });
  expect(await plain.admin.server.health()).not.toHaveProperty('plugins');
});
