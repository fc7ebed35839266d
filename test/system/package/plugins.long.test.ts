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
import { chat, drain, embedded, ports, temporaryFolder, until } from '../../src/embedded/embedded.ts';
import { Connection } from '../../support/world/connection.ts';
import { codeBlocks } from '../docs/pages.ts';
import { Project } from './installed.ts';

const [printed = '', settings = ''] = codeBlocks.flatMap(({ page, code }) =>
  page.endsWith('/plugins.md') ? code : [],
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
  const { online, log } = serve({ 'moderation.mjs': printed }, JSON.parse(settings) as object, { env });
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
  // With a size of its own, the process doesn't begin anew with a build.
  const sources = { program: `${main}/../main.ts`, env: { NODE_OPTIONS: '--max-semi-space-size=16' } };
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
  ['export const extensions = [null];', '"extensions" must be a list of extensions'],
  ['export default { filter() {}, filterTimeoutMs: 0 };', '"filterTimeoutMs" must be an integer'],
])('createServer refuses the plugin %s', async (code, cause) => {
  const plugins = [join(folderWith({ 'bad.mjs': code }), 'bad.mjs')];
  await expect(embedded({ plugins })).rejects.toThrow(new RegExp(`bad\\.mjs can't be loaded: .*${cause}`));
});
