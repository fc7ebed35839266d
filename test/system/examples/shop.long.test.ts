/** The steps of docs/guides/backend.md, with Python and Chromium. WAYSTATE_PYTHON_PACKAGES may name a folder with the
 *  example's packages, and WAYSTATE_SHOP_ORDERS says how many orders the busy seller has. @module */
import { execFile, spawn, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Page } from 'playwright-core';
import { expect, onTestFinished, test } from 'vitest';
import { performAt } from '../../../src/server/control/control.ts';
import { ownerOf } from '../../../src/stores/sqlite/owner.ts';
import { main, spawnServer } from '../../src/cli/server-process.ts';
import { temporaryFolder } from '../../src/embedded/embedded.ts';
import { isInstalled, launch } from '../../src/inspector/browser/chromium.ts';
import { freePorts } from '../../support/free-port.ts';
import { withPostgres } from '../../src/stores/postgres/suite.ts';

const root = join(import.meta.dirname, '../../..');
const [python, script] = ['python3', join(root, 'docs/examples/shop.py')];
const packages = { PATH: process.env['PATH'], PYTHONPATH: process.env['WAYSTATE_PYTHON_PACKAGES'] ?? '' };
const hasAll = isInstalled && spawnSync(python, ['-c', 'import jwt, standardwebhooks'], { env: packages }).status === 0;
const skipped = hasAll ? '' : ' (skipped: it needs chromium, and pyjwt and standardwebhooks for Python)';
const eventually = <T>(look: () => T) => expect.poll(look, { timeout: 60_000 });

/** The guide's folder, with free ports. */
async function install(settings = {}) {
  const [cwd, [port, api, http]] = [temporaryFolder(), await freePorts(3)];
  const config = readFileSync(join(root, 'docs/examples/shop.json'), 'utf8').replace(':8000/', `:${port}/`);
  const own = { console: { port: api }, ports: { c2s: 0, c2sTls: false, http, https: false }, inspector: { port: 0 } };
  writeFileSync(join(cwd, 'shop.json'), JSON.stringify({ ...JSON.parse(config), ...own, ...settings }));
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
const otherOrdersOn = (page: Page) => eventually(() => page.locator('nav div').allTextContents());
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
    const frames: string[] = [];
    async function open(role: string, order = 17): Promise<Page> {
      const page = await browser.newPage();
      page.on('websocket', (socket) => socket.on('framesent', ({ payload }) => frames.push(String(payload))));
      await page.goto(`${url}${role}/${order}`);
      await eventually(() => page.locator('p').textContent()).toBe(`You are the ${role}.`);
      return page;
    }
    const [buyer, seller] = await Promise.all([open('buyer'), open('seller')]);

    const another = await open('buyer', 18);
    await write(another, 'And the table?');
    await otherOrdersOn(seller).toEqual(['Order 18: And the table?']);
    expect(frames.join()).toContain('And the table?');
    expect(frames.join()).not.toContain('<presence');
    await another.close();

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

const orders = Number(process.env['WAYSTATE_SHOP_ORDERS'] ?? 120);

/** The seller is away while each order gets a message, the server is killed, and each gets another. */
async function busySeller(settings: object): Promise<void> {
  const { cwd, url, admin, startServer, startShop } = await install(settings);
  const server = await startServer();
  writeFileSync(join(cwd, 'token.json'), await admin('tokens create shop --scopes conversations messages:read --json'));
  const { mails } = await startShop();
  const perform = (name: string, input: object) => performAt(ownerOf(join(cwd, 'data'))?.control ?? '', name, input);
  const logIn = async (role: string, order: number) =>
    (await fetch(`${url}${role}/${order}/login`, { method: 'POST' })).json() as Promise<{ jid: string }>;
  const members = [(await logIn('buyer', 0)).jid, (await logIn('seller', 0)).jid];
  async function writeTo(order: number, body: string): Promise<void> {
    const wanted = { id: `order-${order}`, members, subscribe: true };
    const { room } = (await perform('conversations.create', wanted)) as { room: string };
    await perform('messages.send', { from: members[0], to: room, body });
  }
  async function writeToAll(body: string): Promise<void> {
    for (let from = 0; from < orders; from += 20)
      await Promise.all(Array.from({ length: Math.min(20, orders - from) }, (_, n) => writeTo(from + n, body)));
  }
  const newest = () => perform('conversations.list', { account: members[1], limit: 1 });
  await writeToAll('Hello');
  await eventually(() => mails()?.length).toBe(orders);
  expect(await newest()).toMatchObject({ total: orders, items: [{ unread: 1 }] });
  await server.stop('SIGKILL');
  await startServer();
  await writeToAll('Is it there?');
  expect(await newest()).toMatchObject({ total: orders, items: [{ unread: 2 }] });
  // The e-mail for a new order is made last, so no second one for another can still come.
  await writeTo(orders, 'Hello');
  await eventually(() => mails()?.at(-1)).toContain(`order-${orders}.`);
  expect(mails()?.length).toBe(orders + 1);
  await perform('messages.send', { from: members[0], to: members[1], body: 'A question' });

  const browser = await launch();
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  await page.goto(`${url}seller/0`);
  await shownOn(page).toEqual(['They: Hello', 'They: Is it there?', '2 unread']);
  await page.getByRole('button', { name: 'Mark as read' }).click();
  await write(page, 'Yes.');
  await shownOn(page).toEqual(['They: Hello', 'They: Is it there?', 'You: Yes.', '0 unread']);
  await writeTo(orders - 1, 'And mine?');
  await otherOrdersOn(page).toContain(`Order ${orders - 1}: And mine?`);
}

const testBusySeller = (settings: () => object) =>
  test.runIf(hasAll || process.env['WAYSTATE_REQUIRE_ALL'])(
    `a seller with ${orders} orders gets one e-mail for each across a crash, and opens the oldest${skipped}`,
    () => busySeller(settings()),
    240_000 + 100 * orders,
  );

testBusySeller(() => ({}));
withPostgres('on PostgreSQL', (cluster) => testBusySeller(() => ({ store: { url: cluster.url() } })));
