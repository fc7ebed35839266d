/** Where the console is on, and how other machines reach it: with its own TLS, or behind a proxy. @module */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parseConfig } from '../../../src/config/config.ts';
import { connectionLimits } from '../../../src/console/listener.ts';
import { embedded, temporaryFolder } from '../embedded/embedded.ts';
import { freePort } from '../../support/free-port.ts';
import { createAuthority } from '../../system/peers/authority.ts';
import { Client, withConsole } from './client.ts';
import { hasLoopbackRange } from '../../support/loopback.ts';

const consoleOf = (settings: object) => parseConfig(JSON.stringify(settings), 'config.json').console;
const url = 'https://admin.example.org';

describe('the key console', () => {
  test.each([
    ['on for localhost', {}, { host: '127.0.0.1', port: 0 }],
    ['off for another domain', { domain: 'example.org' }, undefined],
    ['off on a public address', { host: '0.0.0.0' }, undefined],
    ['off where the inspector is turned off', { inspector: { port: false } }, undefined],
    ['off without a port', { console: { enabled: true, port: false } }, undefined],
    ['on loopback with a port', { domain: 'example.org', console: { port: 5284 } }, { host: '127.0.0.1', port: 5284 }],
    ['on the port of its URL', { console: { host: '::', url: `${url}:5284` } }, { host: '::', port: 5284 }],
  ])('is %s', (_, settings, expected) => {
    const found = consoleOf(settings);
    expect(found && { host: found.host, port: found.port }).toEqual(expected);
  });

  test.each([
    [{ console: { host: '0.0.0.0', port: 5284 } }, 'console.host is not a loopback address, and needs console.url'],
    [{ console: { url: 'http://example.org' } }, 'console.url must begin with https://'],
    [{ console: { url: `${url}/console` } }, 'console.url is'],
    [{ console: { url, behindProxy: true } }, 'needs console.port'],
    [{ console: { url, port: 5284, behindProxy: true } }, 'needs webSocket.trustedProxies'],
    [{ console: { url }, files: { url: `${url}:443/files` } }, 'has the origin of files.url'],
    [{ console: { port: 5280 } }, 'and so is ports.http'],
  ])('refuses %j', (settings, sentence) => expect(() => consoleOf(settings)).toThrow(sentence));

  test('a program gets a console only if it asks, and is told of a busy port', async () => {
    expect((await embedded()).server.console).toBeUndefined();
    const port = Number(new URL((await withConsole({}, [])).stranger.origin).port);
    await expect(embedded({ console: { port } })).rejects.toThrow(`port ${port}, for the console, is in use`);
  });
});

test('with console.url it speaks only HTTPS, has no link, and takes a renewed certificate', async () => {
  const folder = temporaryFolder();
  const tls = { keyFile: join(folder, 'key.pem'), certFile: join(folder, 'cert.pem') };
  const port = await freePort();
  const issue = async (): Promise<Client> => {
    const authority = await createAuthority();
    const { key, cert } = await authority.issue(['localhost', 'admin.example.org']);
    writeFileSync(tls.keyFile, key);
    writeFileSync(tls.certFile, cert);
    return new Client(`https://127.0.0.1:${port}`, { host: 'admin.example.org', origin: url }, { ca: authority.cert });
  };
  const before = await issue();
  const { server } = await withConsole({ tls, console: { url, port } });
  expect(server.console).toBe(url);
  expect((await before.send('GET', '/?token=undefined')).status).toBe(401);
  expect((await before.tryLogIn('juliet')).headers['set-cookie']?.[0]).toMatch(/^__Host-.*; Secure; HttpOnly/);
  const juliet = await before.logIn('juliet');
  expect(await juliet.with({ origin: `${url}:5443` }).who()).toBe(403);
  await expect(new Client(`http://127.0.0.1:${port}`).who()).rejects.toThrow();

  const after = await issue();
  await server.reload();
  expect(await after.with(juliet.headers).who()).toBe('juliet@localhost');
  await expect(before.who()).rejects.toThrow(/certificate/);

  // A connection that never begins its handshake doesn't hold up the stop.
  const silent = connect(port, '127.0.0.1').on('error', () => {});
  await once(silent, 'connect');
  await Promise.all([server.stop(), new Promise((closed) => silent.once('close', closed))]);
});

test.runIf(hasLoopbackRange)('it answers only its proxy, for HTTPS, and logs the address of the client', async () => {
  const port = await freePort();
  const webSocket = { trustedProxies: ['127.0.0.2'] };
  const { facts } = await withConsole({ webSocket, console: { url, port, behindProxy: true } });
  const forwarded = { host: 'admin.example.org', 'x-forwarded-proto': 'https', 'x-forwarded-for': '192.0.2.7' };
  const proxy = new Client(`http://127.0.0.1:${port}`, forwarded, { localAddress: '127.0.0.2' });
  const juliet = await proxy.logIn('juliet');
  expect(facts('login succeeded')).toMatchObject([{ address: '192.0.2.7' }]);
  const refused = [
    new Client(proxy.origin, juliet.headers),
    juliet.with({ 'x-forwarded-proto': 'http' }),
    juliet.with({ 'x-forwarded-proto': 'https, http' }),
    juliet.with({ host: 'evil.example' }),
  ];
  expect(await Promise.all([juliet, ...refused].map((each) => each.who()))).toEqual([
    'juliet@localhost',
    ...refused.map(() => 403),
  ]);
});

test.runIf(hasLoopbackRange)('one address cannot take all connections of a public console', async () => {
  const port = await freePort();
  await withConsole({ console: { url, port } }, []);
  const sockets = Array.from({ length: connectionLimits.maxConnectionsPerAddress + 1 }, () =>
    connect({ port, host: '127.0.0.1', localAddress: '127.0.0.2' }).on('error', () => {}),
  );
  await expect.poll(() => sockets.filter(({ destroyed }) => destroyed).length).toBeGreaterThan(0);
  const other = new Client(`https://127.0.0.1:${port}`, { host: 'admin.example.org' }, { rejectUnauthorized: false });
  expect(await other.who()).toBe(401);
  for (const socket of sockets) socket.destroy();
});
