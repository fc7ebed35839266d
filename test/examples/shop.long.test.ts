/** The steps of docs/guides/backend.md, with Python and Chromium. WAYSTATE_PYTHON_PACKAGES may name a folder with the
 *  example's packages. @module */
import { execFile, spawn, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Page } from 'playwright-core';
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
    command: (words: string) => run(python, script, ...words.split(' ')),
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

/** A GIF of one pixel. */
const photo = {
  name: 'my chair.gif',
  mimeType: 'image/gif',
  buffer: Buffer.from('R0lGODlhAQABAAAAACH5BAEKAAEALAAAAAABAAEAAAICTAEAOw==', 'base64'),
};

const shownOn = (page: Page) => eventually(() => page.locator('li, output').allTextContents());
const photoWidthOn = (page: Page) =>
  eventually(() => page.getByAltText('A photo').evaluate((image: { naturalWidth: number }) => image.naturalWidth));

async function write(page: Page, text: string): Promise<void> {
  await page.getByLabel('Message').fill(text);
  await page.getByRole('button', { name: 'Send' }).click();
}

test.runIf(hasAll || process.env['WAYSTATE_REQUIRE_ALL'])(
  `an order has a photo and a corrected price, and a closed tab gets one e-mail across a crash${skipped}`,
  async () => {
    const { cwd, url, admin, command, startServer, startShop } = await install();
    const server = await startServer();
    const scopes = 'conversations messages:send messages:edit messages:read';
    writeFileSync(join(cwd, 'token.json'), await admin(`tokens create shop --scopes ${scopes} --json`));
    const [shop, browser] = await Promise.all([startShop(), launch()]);
    onTestFinished(() => browser.close());
    async function open(role: string): Promise<Page> {
      const page = await browser.newPage();
      await page.goto(`${url}${role}/17`);
      await eventually(() => page.locator('p').textContent()).toBe(`You are the ${role}.`);
      return page;
    }
    const [buyer, seller] = await Promise.all([open('buyer'), open('seller')]);

    await buyer.getByLabel('Photo').setInputFiles(photo);
    await shownOn(seller).toEqual(['They: ', '1 unread']);
    await photoWidthOn(seller).toBe(1);
    await seller.getByRole('button', { name: 'Mark as read' }).click();
    await shownOn(seller).toEqual(['They: ', '0 unread']);
    expect([await command('offer 17 120'), await command('offer 17 120')]).toEqual(['Sent.\n', 'Sent before.\n']);
    await shownOn(buyer).toEqual(['You: ', 'They: The price is 120 euros.', '1 unread']);
    expect(await command('correct 17 100')).toBe('Sent.\n');
    const price = 'The price is 100 euros.';
    await shownOn(buyer).toEqual(['You: ', `They: ${price}`, '1 unread']);
    expect((await fetch(`${url}webhook`, { method: 'POST', body: '{}' })).status).toBe(401);

    await buyer.close();
    const control = () => ownerOf(join(cwd, 'data'))?.control ?? '';
    await eventually(() => performAt(control(), 'sessions.list', {})).toMatchObject({ total: 1 });
    await shop.stop();
    const texts = ['It is <b>ready</b>.', 'Shall I ship it?'];
    for (const text of texts) await write(seller, text);
    const room = 'order-17+72a90ea3@rooms.localhost';
    await eventually(() => performAt(control(), 'messages.history', { with: room })).toHaveProperty('items.length', 5);
    await server.stop('SIGKILL');
    expect(shop.mails()).toBeNull();

    const { mails } = await startShop();
    await startServer();
    const mail = 'E-mail to juliet@mail.example: you have messages about order-17.';
    await eventually(mails).toEqual([mail]);
    expect(await command('offer 17 120')).toBe('Sent before.\n');
    await write(seller, 'Hello?');
    const later = [...texts, 'Hello?'];
    await shownOn(seller).toEqual(['They: ', ...[price, ...later].map((text) => `You: ${text}`), '0 unread']);
    const returned = await open('buyer');
    await shownOn(returned).toEqual(['You: ', ...[price, ...later].map((text) => `They: ${text}`), '4 unread']);
    await photoWidthOn(returned).toBe(1);

    // The seller's e-mail is made last, so no second one for the buyer can still come.
    await seller.close();
    await eventually(() => performAt(control(), 'sessions.list', {})).toMatchObject({ total: 1 });
    await write(returned, 'Yes, please.');
    await eventually(mails).toEqual([mail, mail.replace('juliet', 'romeo')]);
  },
  240_000,
);
