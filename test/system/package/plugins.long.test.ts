/** Plugins of the installed `waystate serve`, which begins in its bundle, and of the sources. They lie in a folder
 *  without packages. @module */
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { main, spawnServer } from '../../src/cli/server-process.ts';
import { nameAt, patience } from '../../src/cluster/workers/serving.ts';
import { chat, drain, embedded, joining, ports, temporaryFolder, until } from '../../src/embedded/embedded.ts';
import { causeEvents, reporter } from '../../src/server/plugins/reporter.ts';
import { Connection } from '../../support/world/connection.ts';
import { codeBlocks } from '../docs/pages.ts';
import { Project } from './installed.ts';

const [welcome = '', settings = '', bot = '', botSettings = '', passwords = '', printed = ''] = codeBlocks.flatMap(
  ({ page, code }) => (page.endsWith('/plugins.md') ? code : []),
);

let project: Project;
beforeAll(() => void (project = new Project()));
afterAll(() => project.remove());
const installed = (): string => join(project.folder, 'node_modules/waystate/dist/src/cli/main.js');

function folderWith(files: Readonly<Record<string, string>>): string {
  const folder = temporaryFolder();
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return folder;
}

function serve(files: Readonly<Record<string, string>>, keys: object = {}, options = {}) {
  const usual = { host: '127.0.0.1', ports, memory: true, openRegistration: true, insecurePlain: true };
  const text = JSON.stringify({ ...usual, limits: { closeTimeoutMs: 20 }, plugins: Object.keys(files), ...keys });
  const config = join(folderWith({ ...files, 'waystate.json': text }), 'waystate.json');
  const server = spawnServer(['--config', config], { program: installed(), ...options });
  onTestFinished(async () => void (await server.stop()));
  async function online(name: string): Promise<Connection> {
    const open = async () => Connection.open((await server.addresses)['c2s'], 'plain');
    const [stranger, client] = [await open(), await open()];
    await stranger.register(name, 'secret');
    stranger.drop();
    await client.logIn(name, 'secret', 'here');
    await drain(client);
    return client;
  }
  return { ...server, config, online };
}

test("the guide's plugin asks its backend in both workers, and refuses messages while that is down", async () => {
  const backend = createServer((request, response) => {
    void json(request).then((message) => {
      const { body } = message as { body: string };
      if (body !== 'silence') response.writeHead(Number(body)).end('Not here.');
    });
  });
  await once(backend.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => backend.close().closeAllConnections());
  const env = { MODERATION_URL: `http://127.0.0.1:${(backend.address() as AddressInfo).port}/` };
  const { online, log } = serve({ 'moderation.mjs': printed }, { workers: 2 }, { env });
  const [a, b] = [nameAt(0, 'a'), nameAt(1, 'b')];
  const [one, other] = [await online(a), await online(b)];
  for (const [sender, to, recipient] of [[one, b, other] as const, [other, a, one] as const]) {
    sender.send(chat(to, '403') + chat(to, '200'));
    expect(String(await until(sender, '<message'))).toMatch(/policy-violation.*Not here\./);
    expect((await until(recipient, '<message')).getChildText('body')).toBe('200');
  }
  for (const body of ['500', 'silence', '200']) {
    if (body === '200') backend.close().closeAllConnections();
    one.send(chat(b, body));
    expect(String(await until(one, '<message'))).toMatch(/type="wait".*internal-server-error/);
  }
  expect(await drain(other)).toBe('');
  const failures = () =>
    log.filter(({ msg }) => msg?.startsWith('a filter has failed')).map(({ extension }) => extension);
  await expect.poll(failures, patience).toEqual(Array(3).fill('moderation.mjs'));
}, 180_000);

test("the guide's welcome, bot and passwords run in two workers, also after a crash and without their backend", async () => {
  const questions: string[] = [];
  const backend = createServer((request, response) => {
    void json(request).then((given) => {
      const { password, from, body } = given as Record<string, string>;
      if (password !== undefined) return response.writeHead({ secret: 204, page: 200 }[password] ?? 401).end();
      questions.push(body!);
      response.end(`<${body}> & ${from}`);
    });
  });
  await once(backend.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => backend.close().closeAllConnections());
  const url = `http://127.0.0.1:${(backend.address() as AddressInfo).port}/`;
  const files = { 'welcome.mjs': welcome, 'bot.mjs': bot, 'passwords.mjs': passwords };
  const own = { plugins: Object.keys(files), openRegistration: false, memory: false };
  const keys = { ...JSON.parse(settings), ...JSON.parse(botSettings), ...own };
  const { addresses, log, stop } = serve(files, keys, { env: { BOT_URL: url, PASSWORDS_URL: url } });
  async function logIn(name: string, password = 'secret') {
    const client = await Connection.open((await addresses)['c2s'], 'plain');
    await client.logIn(name, password);
    client.send('<presence/>');
    return client;
  }
  const read = async (client: Connection) => (await until(client, '<body')).getChildText('body');
  const names = [nameAt(0, 'a'), nameAt(1, 'b')] as const;
  for (const name of names) {
    await expect(logIn(name, 'wrong')).rejects.toThrow('not-authorized');
    const client = await logIn(name);
    expect(await read(client)).toBe('Welcome to localhost!');
    client.send(chat('bot', name));
    expect(await read(client)).toBe(`<${name}> & ${name}@localhost`);
    expect(await drain(client)).not.toContain('<body');
    expect(await drain(await logIn(name))).not.toContain('Welcome');
  }
  expect(log.filter(({ level }) => level === 'error')).toEqual([]);

  process.kill(
    Number(log.find(({ msg, worker }) => msg === 'a worker has started' && Number(worker) === 1)!['pid']),
    9,
  );
  await expect.poll(() => log.map(({ msg }) => msg), patience).toContain('a worker has been replaced');
  const client = await logIn(nameAt(1, 'c'));
  expect(await read(client)).toBe('Welcome to localhost!');
  client.send(chat('bot', 'again'));
  expect(await read(client)).toContain('<again>');
  expect(questions).toEqual([...names, 'again']);

  await expect(logIn(names[0], 'page')).rejects.toThrow('temporary-auth-failure');
  backend.close().closeAllConnections();
  for (const name of names) await expect(logIn(name)).rejects.toThrow('temporary-auth-failure');
  client.send(chat('bot', 'anybody'));
  expect(await read(client)).toContain("I can't answer now.");
  expect(await stop()).toBe(0);
  const blamed = log.filter(({ level, plugin }) => plugin && level !== 'info').map(({ plugin }) => plugin);
  expect(blamed.sort()).toEqual(['bot.mjs', 'passwords.mjs', 'passwords.mjs', 'passwords.mjs']);
}, 180_000);

test('with two workers each event comes once, a late answer arrives, and each instance is stopped', async () => {
  const { online, log, stop, config } = serve({ 'all.mjs': reporter }, { workers: 2, memory: false });
  const names = [nameAt(0, 'a'), nameAt(1, 'b')] as const;
  const expected = await causeEvents(names, [await online(names[0]), await online(names[1])]);
  spawnSync(process.execPath, [installed(), 'account', 'add', 'c@localhost', '--generate', '--config', config]);
  expect(await stop()).toBe(0);
  const reported = log.filter(({ plugin }) => plugin === 'all.mjs').map(({ msg }) => msg);
  const more = ['accountCreated c@localhost', 'stopped, leader: true', 'stopped, leader: false'];
  expect(reported.sort()).toEqual([...expected, ...more].sort());
}, 180_000);

test("a filter's refusal reaches a room of the other worker, and the status has both workers' logins", async () => {
  const staff = `
    import { StanzaError, passwordAuthenticator } from 'waystate';
    const stanza = (_host, { from, to }) =>
      (to?.resource && from.local[0] !== 'b' ? new StanzaError('gone') : undefined);
    export const extensions = [{ name: 'staff', stanza }];
    const check = async (_name, password) => password === 'secret' || Promise.reject(new Error('502'));
    export const authenticator = (store) => passwordAuthenticator(check, { store });`;
  const keys = { workers: 2, memory: false, openRegistration: false };
  const { addresses, config } = serve({ 'staff.mjs': staff }, keys);
  async function logIn(name: string, password = 'secret') {
    const client = await Connection.open((await addresses)['c2s'], 'plain');
    onTestFinished(() => client.drop());
    await client.logIn(name, password);
    return client;
  }
  const name = nameAt(1, 'hall', 'rooms.localhost');
  const request = (payload: string) => `<iq type="set" id="q" to="${name}@rooms.localhost">${payload}</iq>`;
  const boss = await logIn(nameAt(0, 'boss'));
  const form = '<x xmlns="jabber:x:data" type="submit"/>';
  boss.send(joining(name, 'Boss') + request(`<query xmlns="http://jabber.org/protocol/muc#owner">${form}</query>`));
  await until(boss, 'type="result"');
  for (const outsider of [await logIn(nameAt(0, 'a')), await logIn(nameAt(1, 'a'))])
    expect(String(await outsider.ask(request('<query xmlns="urn:xmpp:mam:2"/>')))).toContain('<gone');

  const command = (...words: string[]) => {
    const { stdout, stderr } = spawnSync(process.execPath, [installed(), ...words, '--config', config]);
    return `${String(stdout)}${String(stderr)}`;
  };
  for (const each of ['a', 'b', 'c']) await expect(logIn(each, 'down')).rejects.toThrow('temporary-auth-failure');
  expect(command('status')).toContain('Nobody can log in: the authenticator of the plugin staff.mjs');
  await logIn('a');
  expect(command('status')).not.toContain('Nobody can log in');
  expect(command('account', 'passwd', 'a@localhost', '--generate')).toContain('has to be set there');
}, 180_000);

test('a start that fails in the workers stops the server', async () => {
  const { ended, log } = serve(
    { 'bad.mjs': "export const start = () => Promise.reject(new Error('No key.'));" },
    { workers: 2 },
  );
  expect(await ended).toBe(1);
  expect(log.at(-1)?.['line']).toContain('The plugin bad.mjs has failed in start: No key.');
});

const appending = (word: string): string => `({ stanza }) => void stanza.getChild('body').t(' ${word}')`;

test.each(['package', 'sources'])('plugins of the %s run in order, and keep no stopped server alive', async (kind) => {
  const files = {
    'first.mjs': `
      import { StanzaError } from 'waystate/core';
      setInterval(() => {}, 1000);
      const answer = () => new StanzaError('gone');
      export const extensions = [{ name: 'x', iq: [{ name: 'x', xmlns: 'x', types: ['get'], to: ['own'], answer }] }];
      export const filter = ${appending('first')};`,
    'second.cjs': `module.exports = { filter: ${appending('second')} };`,
  };
  const sources = { program: `${main}/../main.ts` };
  const { online, stop } = serve(files, {}, kind === 'sources' ? sources : {});
  const client = await online('juliet');
  expect(String(await client.ask('<iq type="get" id="x"><x xmlns="x"/></iq>'))).toContain('<gone');
  client.send(chat('juliet', 'Hello'));
  expect((await until(client, '<message')).getChildText('body')).toBe('Hello first second');
  expect(await stop()).toBe(0);
});

test.each([1, 2])('a plugin that throws stops the start of %i workers', async (workers) => {
  const { ended, log } = serve({ 'bad.mjs': "setInterval(() => {}, 1000); throw new Error('No key.');" }, { workers });
  expect(await ended).toBe(1);
  expect(log.at(-1)?.['line']).toMatch(/The plugin \S+bad\.mjs can't be loaded: No key\./);
});

test('a missing plugin stops the start, and waystate check finds it', async () => {
  const { ended, log, config } = serve({}, { plugins: ['missing.mjs'] });
  expect(await ended).toBe(1);
  expect(log.at(-1)?.['line']).toMatch(/missing\.mjs can't be loaded: ENOENT/);
  const { stdout } = spawnSync(process.execPath, [installed(), 'check', '--config', config], { encoding: 'utf8' });
  expect(stdout).toMatch(/error .*missing\.mjs \(plugins\[0\]\) can't be read/);
});

test.each([
  ['export const filter = (', 'SyntaxError'],
  ["import './helper.mjs';", 'Cannot find module'],
  ['export default () => {};', 'it exports neither "extensions" nor "filter"'],
  ['export const start = true;', '"start" must be a function'],
  ['export const authenticator = {};', '"authenticator" must be an Authenticator'],
  ['export const extensions = [null];', '"extensions" must be a list of extensions'],
  ['export default { filter() {}, filterTimeoutMs: 0 };', '"filterTimeoutMs" must be an integer'],
])('createServer refuses the plugin %s', async (code, cause) => {
  const plugins = [join(folderWith({ 'bad.mjs': code }), 'bad.mjs')];
  await expect(embedded({ plugins })).rejects.toThrow(new RegExp(`bad\\.mjs can't be loaded: .*${cause}`));
});
