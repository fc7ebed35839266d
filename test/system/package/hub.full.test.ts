/** The hub's examples from the installed package: they compile in a strict project, and in Chromium they lose and
 *  repeat nothing with two tabs, a reload, a half-open connection, rolling deploys and crashes. @module */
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
import { startProxy } from '../../bench/hub/proxy.ts';
import { browsing, isInstalled } from '../../src/inspector/browser/browsing.ts';
import { freePort } from '../../support/free-port.ts';
import { withPostgres } from '../../src/stores/postgres/suite.ts';
import { installedBy } from '../docs/installs.ts';
import { Project } from './installed.ts';

const root = join(import.meta.dirname, '../../..');
const examples = readdirSync(join(root, 'docs/examples')).filter((name) => /^(hub|team-chat)/.test(name));
let project: Project;

beforeAll(() => {
  project = new Project([...installedBy('docs/guides/hub.md'), 'undici-types'], { isHoisted: false });
  for (const name of examples) cpSync(join(root, 'docs/examples', name), join(project.folder, name));
});
afterAll(() => project.remove());

test('hub: the examples compile with the options that the guide names', async () => {
  const guide = readFileSync(join(root, 'docs/guides/hub.md'), 'utf8');
  const options = /npx tsc (.*) hub-ws\.ts/.exec(guide)![1]!.split(' ');
  const tsc = join(root, 'node_modules/typescript-native/bin/tsc');
  const said = await project.run(process.execPath, tsc, ...options, 'hub-ws.ts', 'hub-socket-io.ts', 'team-chat.ts');
  expect(said).toMatchObject({ code: 0, stdout: '' });
});

test('hub: the client is one file without imports, of under 5 kB minified and compressed', () => {
  const code = readFileSync(join(project.folder, 'node_modules/waystate/dist/machines/hub/client.js'), 'utf8');
  expect(code).not.toMatch(/^import /m);
  expect(gzipSync(minifySync('client.js', code).code).length).toBeLessThan(5_000);
});

async function start(example: string, port: number, more = {}): Promise<{ server: ChildProcess; address: URL }> {
  const env = { ...process.env, HEARTBEAT_MS: '1500', NODE_NO_WARNINGS: '1', DATABASE_URL: '', ...more };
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
        if (name.startsWith('chat.db')) rmSync(join(project.folder, name));
      const { server, address } = await start(example, await freePort());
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

  withPostgres('hub-ws.ts on PostgreSQL', (cluster) => {
    test(
      'ten rolling deploys, a kill and a restart of the database, while all write',
      { timeout: 300_000 },
      async () => {
        const launch = () => start('hub-ws.ts', 0, { DATABASE_URL: cluster.url(), HEARTBEAT_MS: '10000' });
        let current = await launch();
        const balancer = await startProxy(() => Number(current.address.port));
        const window = await browser.together();
        onTestFinished(() => window.close().finally(() => balancer.close()));
        const users = ['juliet', 'romeo'];
        const pages: Page[] = [];
        for (const user of users) {
          const page = await window.newPage();
          await page.goto(`http://127.0.0.1:${balancer.port}/?user=${user}`);
          await shows(page, '#state', 'connected');
          await write(page, '#lobby', 'here');
          await shows(page, 'li', `${user}: here`);
          pages.push(page);
        }
        await shows(pages[0]!, 'li', 'juliet: here', 'romeo: here');
        // Each page writes numbers, in turns to the room and to the other user, and notes each list of people.
        const writing = (other: string) => `
        var [count, lists] = [0, new Set()];
        messages.replaceChildren();
        new MutationObserver(() => lists.add(people.textContent)).observe(people, { childList: true });
        var writer = setInterval(() => {
          [to.value, text.value] = [count % 2 ? '${other}' : '#lobby', count++];
          document.forms[0].requestSubmit();
        }, 100);`;
        for (const [index, page] of pages.entries()) await page.evaluate(writing(users[1 - index]!));
        // A selector of Playwright's would search the growing list in each frame.
        const hasRead = (line: string) => `[...messages.children].some((item) => item.textContent === '${line}')`;
        const polling = { polling: 100, timeout: 0 };
        /** Waits until each page has read what the other writes next, or has written last. */
        async function caughtUp(offset = 0): Promise<number[]> {
          const counts = await Promise.all(pages.map((page) => page.evaluate<number>('count')));
          for (const [index, count] of counts.entries())
            await pages[1 - index]!.waitForFunction(hasRead(`${users[index]}: ${count + offset}`), undefined, polling);
          return counts;
        }
        async function replace(signal: NodeJS.Signals): Promise<void> {
          const { server } = current;
          current = await launch();
          await caughtUp();
          server.kill(signal);
          await once(server, 'exit');
          await caughtUp();
        }

        for (let deploy = 0; deploy < 10; deploy += 1) await replace('SIGTERM');
        for (const page of pages)
          expect(await page.evaluate('[...lists]')).toEqual(['juliet is online, romeo is online']);
        await replace('SIGKILL');
        await cluster.stop();
        await pages[0]!.waitForFunction(`count > ${(await pages[0]!.evaluate<number>('count')) + 10}`);
        await cluster.start();
        await caughtUp();

        for (const page of pages) await page.evaluate('clearInterval(writer)');
        const counts = await caughtUp(-1);
        for (const [reader, page] of pages.entries()) {
          for (const [writer, user] of users.entries()) {
            const all = Array.from({ length: counts[writer]! }, (_, number) => `${user}: ${number}`);
            await shows(page, `li:has-text("${user}: ")`, ...all.filter((_, at) => reader !== writer || at % 2 === 0));
          }
          await shows(page, 'li:has-text("failed")');
        }
        current.server.kill('SIGTERM');
        await once(current.server, 'exit');
      },
    );
  });

  test('team-chat.ts: a login, a private room, history, a duplicated tab, the back button, a killed server', async () => {
    const { server, address } = await start('team-chat.ts', await freePort());
    const errors: string[] = [];
    async function logIn(name: string): Promise<Page> {
      const window = await browser.together();
      onTestFinished(() => window.close());
      const page = await window.on('weberror', (each) => errors.push(each.error().message)).newPage();
      await page.goto(address.href);
      await shows(page, '#state', 'Please log in.');
      await page.fill('[name=name]', name);
      await page.fill('[name=password]', 'secret');
      await page.click('#login button');
      await page.waitForSelector(`#me:text("${name}")`);
      return page;
    }
    const say = async (page: Page, room: string, text: string) => {
      await page.fill(`[data-room=${room}] input`, text);
      await page.press(`[data-room=${room}] input`, 'Enter');
    };
    const staff = async (page: Page, what: string) => {
      await page.fill('[name=user]', 'romeo');
      await page.click(`[value=${what}]`);
    };
    const [juliet, romeo] = [await logIn('juliet'), await logIn('romeo')];

    await say(juliet, 'staff', '<b>before</b>');
    await staff(romeo, 'invite');
    await shows(romeo, '#error', 'You may not do that.');
    await shows(romeo, 'h2', 'general');
    await staff(juliet, 'invite');
    const lines = ['juliet: <b>before</b>'];
    await shows(romeo, '[data-room=staff] li', ...lines);

    // The copy is made on a page without a client, so both tabs start from what the chat has saved. The
    // headless shell has no back-forward cache; test/src/hub/storage.test.ts plays its events.
    await romeo.click('text=About');
    await romeo.waitForSelector('h1');
    const [copy] = await Promise.all([romeo.context().waitForEvent('page'), romeo.evaluate("void open('/')")]);
    await shows(copy, '#state', 'connected');
    // The navigation must not begin before `evaluate` has answered. The page that it leaves has no `#state`.
    await romeo.evaluate('void setTimeout(() => history.back(), 100)');
    await shows(romeo, '#state', 'connected');
    for (const [page, text] of [
      [copy, 'a'],
      [romeo, 'b'],
      [copy, 'c'],
    ] as const) {
      await say(page, 'staff', text);
      lines.push(`romeo: ${text}`);
      await shows(juliet, '[data-room=staff] li', ...lines);
    }

    server.kill('SIGKILL');
    await once(server, 'exit');
    await say(romeo, 'staff', 'while it is down');
    lines.push('romeo: while it is down');
    await start('team-chat.ts', Number(address.port));
    for (const page of [juliet, romeo, copy]) await shows(page, '[data-room=staff] li', ...lines);

    await staff(juliet, 'remove');
    for (const page of [romeo, copy]) await shows(page, 'h2', 'general');
    await say(juliet, 'staff', 'secret');
    await say(juliet, 'general', 'public');
    await copy.reload();
    for (const page of [romeo, copy]) await shows(page, 'li', 'juliet: public');
    expect(errors).toEqual([]);
  });
});
