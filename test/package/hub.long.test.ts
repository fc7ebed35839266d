/** The hub's examples from the installed package: they compile in a strict project, and in Chromium they lose and
 *  repeat nothing with two tabs, a reload, a half-open connection and a restart. @module */
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { gzipSync } from 'node:zlib';
import type { Page } from 'playwright-core';
import { minifySync } from 'vite';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { startProxy } from '../bench/hub/proxy.ts';
import { browsing, isInstalled } from '../inspector/browser/browsing.ts';
import { Project } from './installed.ts';

const root = join(import.meta.dirname, '../..');
const examples = readdirSync(join(root, 'docs/examples')).filter((name) => name.startsWith('hub'));
let project: Project;

beforeAll(() => {
  project = new Project(['socket.io', '@types/ws', '@types/node', 'undici-types']);
  for (const name of examples) cpSync(join(root, 'docs/examples', name), join(project.folder, name));
});
afterAll(() => project.remove());

test('hub: the examples compile with the options that the guide names', async () => {
  const guide = readFileSync(join(root, 'docs/guides/embed-machine.md'), 'utf8');
  const options = /npx tsc (.*) hub-ws\.ts/.exec(guide)![1]!.split(' ');
  const tsc = join(root, 'node_modules/typescript-native/bin/tsc');
  const said = await project.run(process.execPath, tsc, ...options, 'hub-ws.ts', 'hub-socket-io.ts');
  expect(said).toMatchObject({ code: 0, stdout: '' });
});

test('hub: the client is one file without imports, of under 3 kB minified and compressed', () => {
  const code = readFileSync(join(project.folder, 'node_modules/waystate/dist/machines/embedding/client.js'), 'utf8');
  expect(code).not.toMatch(/^import /m);
  expect(gzipSync(minifySync('client.js', code).code).length).toBeLessThan(3_000);
});

async function start(example: string, port: number): Promise<{ server: ChildProcess; address: URL }> {
  const env = { ...process.env, HEARTBEAT_MS: '1500', NODE_NO_WARNINGS: '1' };
  const server = spawn(process.execPath, [example, String(port)], {
    cwd: project.folder,
    stdio: ['ignore', 'pipe', 'inherit'],
    env,
  });
  onTestFinished(() => void server.kill('SIGKILL'));
  const [line] = await once(createInterface(server.stdout), 'line');
  return { server, address: new URL(line) };
}

async function write(page: Page, to: string, text: string): Promise<void> {
  await page.fill('#to', to);
  await page.fill('#text', text);
  await page.press('#text', 'Enter');
}

const shows = (page: Page, selector: string, ...texts: string[]) =>
  expect.poll(() => page.locator(selector).allTextContents()).toEqual(texts);

describe.skipIf(!isInstalled)('hub in Chromium', () => {
  const browser = browsing();

  test.each(['hub-ws.ts', 'hub-socket-io.ts'])(
    '%s: two tabs, a reload, a half-open connection, a restart',
    async (example) => {
      for (const name of readdirSync(project.folder))
        if (/^(chat\.db|hub\.json)/.test(name)) rmSync(join(project.folder, name));
      const { server, address } = await start(example, 0);
      const proxy = await startProxy(Number(address.port));
      const window = await browser.together();
      onTestFinished(() => window.close().finally(() => proxy.close()));
      const open = async (user: string, port: string | number): Promise<Page> => {
        const page = await window.newPage();
        page.on('pageerror', (error) => browser.complaints.push(error.message));
        await page.goto(`http://127.0.0.1:${port}/${address.search.replace('juliet', user)}`);
        await shows(page, '#state', 'connected');
        return page;
      };
      const juliet = await open('juliet', address.port);
      const [first, second] = [await open('romeo', proxy.port), await open('romeo', address.port)];
      await shows(juliet, '#people', 'juliet is online, romeo is online');

      await write(juliet, 'romeo', 'two tabs');
      for (const tab of [first, second]) await shows(tab, 'li', 'juliet: two tabs');

      await first.reload();
      await write(juliet, 'romeo', 'reload');
      await shows(first, 'li', 'juliet: reload');

      proxy.silence();
      await write(first, 'juliet', 'half-open');
      await write(juliet, '#lobby', 'half-open');
      await shows(first, 'li', 'juliet: reload', 'juliet: half-open');
      await shows(juliet, 'li', 'juliet: half-open', 'romeo: half-open');

      await second.click('text=Hide');
      await shows(juliet, '#people', 'juliet is online');
      server.kill('SIGTERM');
      await once(server, 'exit');
      await write(juliet, '#lobby', 'restart');
      await start(example, Number(address.port));
      await shows(first, 'li', 'juliet: reload', 'juliet: half-open', 'juliet: restart');
      await shows(second, 'li', 'juliet: two tabs', 'juliet: reload', 'juliet: half-open', 'juliet: restart');
      await shows(juliet, '#people', 'juliet is online');

      await second.click('#leave');
      await shows(second, '#state', 'closed');
      expect(browser.complaints).toEqual([]);
    },
  );
});
