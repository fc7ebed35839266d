/** Converse.js, a client in the browser, does what a family does: Juliet over BOSH, Romeo over WebSocket.
 *  The folder `dist` of its package is in
 *  WAYSTATE_CONVERSE (`npm pack converse.js`, then `tar -xzf`). Without it the tests are skipped, with the reason in
 *  their title; where WAYSTATE_REQUIRE_ALL is set, as in CI, that is a failure. @module */
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { basename, extname, join } from 'node:path';
import type { BrowserContext, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { browsing, isInstalled } from '../../src/inspector/browser/browsing.ts';
import { reasonOf } from './claims.ts';
import { devicesWithKeys, stranger } from './keys.ts';
import { password, startServer } from './server.ts';
import type { TestServer } from './server.ts';

const folder = process.env['WAYSTATE_CONVERSE'];
const lacks = folder === undefined ? 'converse.js 14 from npm' : isInstalled ? undefined : 'chromium';
if (lacks !== undefined) console.warn(`Not tested, because it is not installed: ${lacks}`);

test.runIf(process.env['WAYSTATE_REQUIRE_ALL'])('the client is installed (WAYSTATE_REQUIRE_ALL)', () => {
  expect(lacks).toBeUndefined();
});

const types: Readonly<Record<string, string>> = {
  '.js': 'text/javascript',
  '.css': 'text/css',
  '.json': 'application/json',
  '.wasm': 'application/wasm',
};
/** It would fetch pictures from its makers. */
const policy =
  "default-src 'self' 'unsafe-inline' 'unsafe-eval' data: blob:; "
  + "connect-src 'self' https://localhost:* wss://localhost:*";
const patience = { timeout: 20_000 };

describe.skipIf(lacks)(`Converse.js over WebSocket and BOSH, with TLS${reasonOf(lacks)}`, () => {
  const { together } = browsing();
  const contexts: BrowserContext[] = [];
  let server: TestServer;
  let origin = '';
  let his: Page;
  let hers: Page;

  const pageOf = (username: string): string => {
    const settings = {
      jid: `${username}@localhost`,
      password,
      authentication: 'login',
      auto_login: true,
      ...(username === 'juliet' ? { bosh_service_url: server.services.bosh } : { websocket_url: server.services.wss }),
      discover_connection_methods: false,
      view_mode: 'fullscreen',
      assets_path: '/',
      allow_non_roster_messaging: true,
      i18n: 'en',
      whitelisted_plugins: ['test'],
    };
    return `<!doctype html><meta charset="utf-8"><link rel="stylesheet" href="/converse.min.css"><body><converse-root></converse-root><script type="module">
      import '/converse.min.js';
      window.converse.plugins.add('test', { initialize() { window.client = this._converse; } });
      window.converse.initialize(${JSON.stringify(settings)});
    </script>`;
  };
  const pages = createServer((request, response) => {
    const name = request.url ?? '/';
    const type = types[extname(name)];
    if (type === undefined)
      return void response
        .writeHead(200, { 'Content-Type': 'text/html', 'Content-Security-Policy': policy })
        .end(pageOf(basename(name)));
    readFile(join(folder ?? '', name)).then(
      (file) => response.writeHead(200, { 'Content-Type': type }).end(file),
      () => response.writeHead(404).end(),
    );
  });

  /** Has the client do something, in the words of the browser. */
  const ask = <R>(page: Page, script: string): Promise<R> =>
    page.evaluate<R>(`(async () => { const { api, session } = window.client; ${script} })()`);
  const open = async (username: string): Promise<Page> => {
    const context = await together({ ignoreHTTPSErrors: true });
    contexts.push(context);
    const page = await context.newPage();
    await page.goto(`${origin}/${username}`);
    await page.waitForFunction('window.client?.api.connection.connected()');
    await ask(page, "await api.waitUntil('OMEMOInitialized');");
    return page;
  };
  const write = (page: Page, to: string, text: string): Promise<void> =>
    ask(
      page,
      `
    const chat = await api.chats.open('${to}@localhost', {}, true);
    chat.save({ omemo_active: true });
    await chat.sendMessage({ body: '${text}' });`,
    );
  const read = (page: Page, from: string): Promise<readonly (readonly [text: string, isEncrypted: boolean])[]> =>
    ask(
      page,
      `
    const chat = await api.chats.get('${from}@localhost');
    return (chat?.messages ?? []).map((message) => [message.get('plaintext') ?? message.get('body'), message.get('is_encrypted') ?? false]);`,
    );

  beforeAll(async () => {
    // A stop waits a third of `lingerMs` for a BOSH client whose window was closed.
    const settings = { bosh: { enabled: true }, limits: { lingerMs: 3_000 } };
    const place = { domain: 'localhost', host: '127.0.0.1', port: 0, settings };
    server = await startServer(['romeo', 'juliet', stranger], place);
    await once(pages.listen(0, '127.0.0.1'), 'listening');
    origin = `http://127.0.0.1:${(pages.address() as AddressInfo).port}`;
    [his, hers] = await Promise.all([open('romeo'), open('juliet')]);
    expect(await ask(hers, "return api.connection.isType('bosh');")).toBe(true);
  });
  afterAll(async () => {
    await Promise.all(contexts.map((context) => context.close()));
    pages.close();
    expect(await server.stop()).toEqual({ code: 0, complaints: [] });
  });

  test("people who have never met read each other's encrypted messages, and get files (XEP-0384, XEP-0363)", async () => {
    // It doesn't wait for its lists of devices to be published, and remembers when it has found none of somebody else.
    for (const name of ['romeo', 'juliet'])
      for (const version of [1, 2] as const)
        await expect.poll(() => devicesWithKeys(server, `${name}@localhost`, version), patience).toBe(1);
    await write(his, 'juliet', 'If I profane');
    await expect.poll(() => read(hers, 'romeo'), patience).toEqual([['If I profane', true]]);
    await write(hers, 'romeo', 'Good pilgrim');
    await ask(
      hers,
      "const chat = await api.chats.get('romeo@localhost'); "
        + "await chat.sendFiles([new File(['It is the east'], 'letter.txt', { type: 'text/plain' })]);",
    );
    await expect
      .poll(() => read(his, 'juliet'), patience)
      .toEqual([
        ['If I profane', true],
        ['Good pilgrim', true],
        [expect.stringMatching(/^aesgcm:.*letter\.txt/), true],
      ]);
  });

  test('a bookmark is in another window, and a contact sees a picture (XEP-0402, XEP-0054)', async () => {
    await ask(
      his,
      "await api.bookmarks.set({ jid: 'hall@rooms.localhost', autojoin: false, nick: 'Romeo', name: 'Hall' });",
    );
    const another = await open('romeo');
    await expect
      .poll(() => ask(another, "return (await api.bookmarks.get('hall@rooms.localhost'))?.get('name');"), patience)
      .toBe('Hall');
    const picture = Buffer.from('a picture').toString('base64');
    await ask(
      his,
      `await api.vcard.set(session.get('bare_jid'), { fn: 'Romeo', image: '${picture}', image_type: 'image/png' });`,
    );
    await expect
      .poll(() => ask(hers, "return (await api.vcard.get('romeo@localhost', true)).image;"), patience)
      .toBe(picture);
  });
});
