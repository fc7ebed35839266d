/** Where the public pages are served, and what protects them. @module */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { parseConfig } from '../../../../src/config/config.ts';
import { pagesOriginOf } from '../../../../src/server/network/pages-origin.ts';
import { gistOf, gists, serve, settings, visit } from './visiting.ts';

const domain = 'example.org';

test.each([
  ['the default server', {}, 'http://localhost:5280'],
  ['a public server', { domain }, 'https://example.org:5443'],
  ['the usual port', { domain, ports: { https: 443 } }, 'https://example.org'],
  ['a domain on loopback', { domain, host: '::1' }, 'http://[::1]:5280'],
  ['a proxy', { domain, webSocket: { behindProxy: true, url: 'wss://a.example.org/ws' } }, 'https://a.example.org'],
  ['another host for files', { domain, files: { url: 'https://b.example.org:444/f' } }, 'https://b.example.org:444'],
  ['a proxy without an address', { ports: { https: false }, webSocket: { behindProxy: true } }, undefined],
  ['plain HTTP in public', { domain, ports: { http: 80, https: false } }, undefined],
  ['no port', { ports: { http: false, https: false }, webSocket: { url: 'wss://example.org/ws' } }, undefined],
])('the origin of the pages with %s', (_, keys, origin) => {
  expect(pagesOriginOf(parseConfig(JSON.stringify(keys), 'waystate.json'))).toBe(origin);
});

test.each([
  ['a proxy for all domains', { webSocket: { url: 'wss://chat.example.org/ws' } }, {}, 'https://club.example'],
  ['a host of its own', {}, { files: { url: 'https://up.club.example/files' } }, 'https://up.club.example'],
  ['loopback', { host: '127.0.0.1', ports: { http: 5280 } }, {}, 'http://club.example:5280'],
])('the pages of a further domain are under its name, with %s', (_, keys, own, origin) => {
  const config = parseConfig(JSON.stringify({ domain, ...keys, domains: { 'club.example': own } }), 'waystate.json');
  expect(config.domains?.map((each) => pagesOriginOf(each))).toEqual([origin]);
});

test('no page runs a script, loads anything, is framed or cached, or tells its address', async () => {
  const { invite, passwordLink } = await serve();
  const url = await invite();
  const { origin } = new URL(url);
  for (const page of [url, await passwordLink(), origin, `${origin}/invite/x`, `${origin}/password/%ff/`]) {
    const { headers, source } = await visit(page);
    expect(headers).toMatchObject({ 'referrer-policy': 'no-referrer', 'cache-control': 'no-store' });
    expect(String(headers['content-security-policy']).replace(/'sha256-.*?'/, 'HASH')).toBe(
      "default-src 'none'; style-src HASH; img-src data:; form-action 'self'; base-uri 'none'; frame-ancestors 'none'",
    );
    expect(source).not.toMatch(/<script|src="(?!data:)/);
  }
  expect([await gistOf(origin), await gistOf(`${url}).`)]).toEqual(['200 This is a chat server', gists.invited]);
  const others = [visit(url, { method: 'DELETE' }), visit(origin, { body: '' }), visit(`${origin}/other`)];
  expect((await Promise.all(others)).map(({ status }) => status)).toEqual([405, 405, 404]);
  expect((await visit(url, { headers: { Connection: 'Upgrade', Upgrade: 'h2c' } })).gist).toBe(gists.invited);
});

test("guesses are refused by the client's address, and hinder neither other clients nor logins", async () => {
  const { invite, logIn } = await serve({
    auth: { ...settings.auth, freeFailures: 1, maxDelayMs: 1_000 },
    webSocket: { trustedProxies: ['127.0.0.1'] },
  });
  const url = await invite();
  const from = (address: string, link: string) => visit(link, { headers: { 'X-Forwarded-For': address } });
  const guesses = Array.from({ length: 20 }, (_, n) =>
    from('192.0.2.1', url.slice(0, -32) + String(n).padStart(32, '0')),
  );
  expect((await from('192.0.2.2', url)).gist).toBe(gists.invited);
  await logIn('juliet');
  expect(new Set((await Promise.all(guesses)).map(({ status }) => status))).toEqual(new Set([404, 429]));
});

test('plain HTTP off loopback has no pages, since they take passwords', async () => {
  const { server, admin } = await serve({ httpHost: '0.0.0.0' });
  const { uri, url } = await admin.invitations.create();
  const origin = `http://${server.addresses.http}`;
  const pages = [await gistOf(origin), await gistOf(`${origin}/invite/${uri.slice(-32)}`)];
  expect([url, ...pages]).toEqual([undefined, '404 ', '404 ']);
});

test("a program's HTTP server keeps all its routes", async () => {
  const http = createServer((_, response) => response.end('<h1>Mine'));
  await once(http.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void http.close().closeAllConnections());
  const { admin } = await serve({ http, ports: { c2s: false, c2sTls: 0 } });
  const { uri, url } = await admin.invitations.create();
  const origin = `http://127.0.0.1:${(http.address() as AddressInfo).port}`;
  const pages = ['/', `/invite/${uri.slice(-32)}`, '/password/reset'].map((path) => gistOf(origin + path));
  expect([url, ...(await Promise.all(pages))]).toEqual([undefined, '200 Mine', '200 Mine', '200 Mine']);
});
