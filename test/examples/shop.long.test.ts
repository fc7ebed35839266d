/** The steps of docs/guides/backend.md, with Python and Chromium. WAYSTATE_PYTHON_PACKAGES may name a folder with the
 *  example's packages. @module */
import { execFile, spawn, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { performAt } from '../../src/server/control/control.ts';
import { ownerOf } from '../../src/stores/sqlite/owner.ts';
import { main, spawnServer } from '../cli/server-process.ts';
import { temporaryFolder } from '../embedded/embedded.ts';
import { isInstalled, launch } from '../inspector/browser/chromium.ts';
import { freePorts } from '../network/free-port.ts';

const root = join(import.meta.dirname, '../..');
const [python, script] = ['/usr/bin/python3', join(root, 'docs/examples/shop.py')];
const packages = { PYTHONPATH: process.env['WAYSTATE_PYTHON_PACKAGES'] ?? '' };
const hasAll = isInstalled && spawnSync(python, ['-c', 'import jwt, standardwebhooks'], { env: packages }).status === 0;
const skipped = hasAll ? '' : ' (skipped: it needs chromium, and pyjwt and standardwebhooks for Python)';
const eventually = <T>(look: () => T) => expect.poll(look, { timeout: 60_000 });

/** The guide's folder, with free ports. */
async function install() {
  const [cwd, [port, api, http]] = [temporaryFolder(), await freePorts(3)];
  const config = readFileSync(join(root, 'docs/examples/shop.json'), 'utf8').replace(':8000/', `:${port}/`);
  const own = { console: { port: api }, ports: { c2s: 0, c2sTls: false, http, https: false }, inspector: { port: 0 } };
  writeFileSync(join(cwd, 'shop.json'), JSON.stringify({ ...JSON.parse(config), ...own }));
  writeFileSync(join(cwd, 'jwt.secret'), `${randomBytes(32).toString('base64')}\n`);
  writeFileSync(join(cwd, 'webhook.secret'), `whsec_${randomBytes(32).toString('base64')}\n`);
  symlinkSync(join(root, 'node_modules'), join(cwd, 'node_modules'));
  const env = {
    ...packages,
    PORT: String(port),
    CHAT_API: `http://127.0.0.1:${api}/api/v1`,
    CHAT_WEBSOCKET: `ws://127.0.0.1:${http}/xmpp-websocket`,
  };
  const run = async (file: string, ...args: string[]) => (await promisify(execFile)(file, args, { cwd, env })).stdout;
  return {
    cwd,
    url: `http://127.0.0.1:${port}/`,
    admin: (words: string) => run(process.execPath, main, 'admin', ...words.split(' '), '--config', 'shop.json'),
    ship: (order: string) => run(python, script, 'ship', 'juliet', order),
    startServer: async () => {
      const server = spawnServer(['--config', 'shop.json'], { cwd });
      onTestFinished(async () => void (await server.stop('SIGKILL')));
      await server.addresses;
      return server;
    },
    startShop: async () => {
      const child = spawn(python, [script, 'serve'], { cwd, env });
      onTestFinished(() => void child.kill());
      let output = '';
      for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += String(text)));
      await eventually(() => output).toContain('Open');
      return { mails: () => output.match(/E-mail .*/g), stop: () => Promise.all([once(child, 'close'), child.kill()]) };
    },
  };
}

test.runIf(hasAll || process.env['WAYSTATE_REQUIRE_ALL'])(
  `a shop logs its customer in, tells her of orders, and learns after a crash that she was away${skipped}`,
  async () => {
    const { cwd, url, admin, ship, startServer, startShop } = await install();
    const server = await startServer();
    await admin('accounts add shop');
    writeFileSync(
      join(cwd, 'token.json'),
      await admin('tokens create shop --scopes messages:send messages:read --json'),
    );
    const [shop, browser] = await Promise.all([startShop(), launch()]);
    onTestFinished(() => browser.close());
    let page = await browser.newPage();
    const shown = () => eventually(() => page.locator('p, q, output').allTextContents());
    const status = 'Logged in as juliet@localhost';
    await page.goto(url);
    await shown().toEqual([status]);

    expect([await ship('<16>'), await ship('<17>'), await ship('<17>')]).toEqual([
      'Sent.\n',
      'Sent.\n',
      'Sent before.\n',
    ]);
    await shown().toEqual([status, 'Order <17> has shipped.', '2 unread']);
    await page.getByRole('button').click();
    await shown().toEqual([status, 'Order <17> has shipped.', '0 unread']);
    expect((await fetch(`${url}webhook`, { method: 'POST', body: '{}' })).status).toBe(401);

    await page.close();
    const control = ownerOf(join(cwd, 'data'))?.control ?? '';
    await eventually(() => performAt(control, 'sessions.list', {})).toMatchObject({ total: 0 });
    await shop.stop();
    expect([shop.mails(), await ship('18')]).toEqual([null, 'Sent.\n']);
    await server.stop('SIGKILL');
    const { mails } = await startShop();
    await startServer();
    await eventually(mails).toEqual(['E-mail to juliet@localhost: Order 18 has shipped.']);
    expect(await ship('18')).toBe('Sent before.\n');
    page = await browser.newPage();
    await page.goto(url);
    await shown().toEqual([status, 'Order 18 has shipped.', '1 unread']);
  },
  240_000,
);
