/** `waystate check` names each mistake of a setup, and its fix. Not here: a setup with nginx
 *  (test/system/docs/proxy.full.test.ts). @module */
import { once } from 'node:events';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { domainHeader } from '../../../../src/runtime/listeners/http-door.ts';
import { checkDns, PublicDns } from '../../../../src/server/check/dns.ts';
import { check } from '../../../../src/cli/commands/check.ts';
import { loadConfig, parseConfig } from '../../../../src/config/config.ts';
import { startServer } from '../../../../src/server/start.ts';
import { signCertificate } from '../../../../src/runtime/tls/self-signed.ts';
import { databaseFile } from '../../../../src/stores/sqlite/sqlite-database.ts';
import { sqliteStore } from '../../../../src/stores/sqlite/sqlite.ts';
import { freePort } from '../../../support/free-port.ts';
import { createAuthority } from '../../../system/peers/authority.ts';
import { credentials, jid } from '../../stores/fixtures.ts';
import { quiet } from '../../../support/world/sockets.ts';
import { nameServer, type Zone } from './name-server.ts';

let folder: string;
let data: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'waystate-check-'));
  data = join(folder, 'data');
});
afterEach(() => rmSync(folder, { recursive: true }));

const closed = { c2s: false, c2sTls: false, http: false, https: false };

function argumentsFor(settings: object) {
  const file = join(folder, 'c.json');
  writeFileSync(file, JSON.stringify({ host: '127.0.0.1', ports: closed, inspector: { port: false }, ...settings }));
  return { file, options: {}, flags: new Map() };
}

/** The exit code and the output, with single spaces and without the folder. */
async function checked(settings: object = {}) {
  const { exitCode, output = '' } = await check(argumentsFor(settings), await nameServer({}));
  return `${exitCode} ${output.replaceAll(`${folder}/`, '').replace(/\s+/g, ' ')}`;
}

async function webServer(answer?: RequestListener): Promise<number> {
  const server = createServer(answer);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

test('a server for localhost passes, and the check creates nothing', async () => {
  expect(await checked({ ports: { ...closed, c2s: await freePort() } })).toMatch(/^0 .* 0 errors, 0 warnings\.$/);
  expect(existsSync(data)).toBe(false);
});

test.each(['example.org', '127.0.0.1:0', ''])('the resolver %j is refused', async (resolver) => {
  expect((await check(argumentsFor({}), resolver)).exitCode).toBe(2);
});

test('named files: a missing one, an empty secret, bad groups, and spaces in a path', async () => {
  writeFileSync(join(folder, 'empty'), '\n');
  writeFileSync(join(folder, 'groups.json'), '{ "A": ["juliet"] }');
  const output = await checked({
    calls: { host: 'turn.localhost', secretFile: 'missing ' },
    ports: { ...closed, component: 0 },
    components: [{ domain: 'gate.localhost', secretFile: 'empty' }],
    groups: 'groups.json',
  });
  expect(output).toMatch(/^1 .* 3 errors, 1 warning\.$/);
  expect(output).toContain("missing (calls.secretFile) can't be read (ENOENT). Fix: Correct the path");
  expect(output).toContain('calls.secretFile has spaces around it');
  expect(output).toContain('empty (components[0].secretFile) is empty. Fix:');
  expect(output).toContain('groups.json:1: A[0] is "juliet"');
});

describe('certificate', async () => {
  const authority = await createAuthority();
  const good = await authority.issue(['localhost'], 60);
  const other = await authority.issue(['example.org'], 60);
  test.each([
    [good, /^0 .*ok Certificate for localhost, valid until/],
    [other, /^1 .*does not name localhost.* Fix: Get a certificate for localhost/],
    [{ ...good, key: other.key }, /^1 .*does not belong to the certificate c\.pem\. Fix:/],
    [await authority.issue(['localhost'], -0.5), /^1 .*expired on/],
    [await authority.issue(['localhost'], 13, 77), /^0 .*warning Certificate .* expires on .* Fix: Renew it/],
    [await authority.issue(['localhost'], 3, 3), /^0 .*ok Certificate/],
    [await authority.issue(['localhost'], 1, 5), /^0 .*warning Certificate .* expires on .* Fix: Renew it/],
    [await signCertificate('localhost'), /^0 .*warning Certificate The certificate is self-signed/],
    [undefined, /^1 .*cannot be read \(ENOENT\)\. Fix: Correct the path, or let the server's user read/],
  ])('%#', async (pair, expected) => {
    if (pair) writeFileSync(join(folder, 'k.pem'), pair.key);
    if (pair) writeFileSync(join(folder, 'c.pem'), pair.cert);
    expect(await checked({ tls: { keyFile: 'k.pem', certFile: 'c.pem' } })).toMatch(expected);
  });
});

describe('DNS', () => {
  const plain = { 'example.org': '192.0.2.1', 'rooms.example.org': '192.0.2.1' };
  const clients = '_xmpp-client._tcp.example.org';
  test.each<[string, object, Zone | undefined, string[]]>([
    ['addresses are enough for the standard ports', {}, plain, ['ok example.org, rooms.example.org can be found']],
    ['no answer', {}, undefined, ['error The DNS gives no answer for example.org (ESERVFAIL).']],
    [
      'no records',
      {},
      {},
      [
        "error Clients can't find example.org: it has no address. Add an A or AAAA record for example.org.",
        "error Other servers can't find example.org",
        "warning Other servers can't find rooms.example.org",
      ],
    ],
    ['rooms need no record without other servers', { s2s: { enabled: false } }, { 'example.org': '192.0.2.1' }, ['ok']],
    [
      'another port',
      { ports: { c2s: 6222 } },
      plain,
      [`Publish this record: ${clients}. IN SRV 0 0 6222 example.org.`],
    ],
    ['its SRV record', { ports: { c2s: 6222 } }, { ...plain, [clients]: [6222, 'example.org'] }, ['ok']],
    [
      'a wrong port',
      {},
      { ...plain, [clients]: [5223, 'example.org'] },
      ['points to port 5223, but ports.c2s is 5222'],
    ],
    ['a wrong target', {}, { ...plain, [clients]: [5222, 'xmp.example.org'] }, ["Clients can't find xmp.example.org"]],
    ['no service', {}, { ...plain, [clients]: [0, '.'] }, ['error Clients are told that example.org has no XMPP']],
    ['loopback', { host: '127.0.0.1', s2s: { enabled: false } }, plain, ['the server listens only on loopback']],
  ])('%s', async (_, settings, zone, expected) => {
    const config = parseConfig(JSON.stringify({ domain: 'example.org', ...settings }), 'c.json');
    const findings = await checkDns(config, new PublicDns(await nameServer(zone)));
    expect(findings.map((finding) => Object.values(finding).join(' '))).toEqual(
      expected.map((text) => expect.stringContaining(text) as unknown),
    );
  });
});

test('a port that another program has is named with its key', async () => {
  const port = await webServer();
  expect(await checked({ ports: { ...closed, c2s: port } })).toMatch(
    new RegExp(`^1 .*port ${port} is in use by another program\\. Choose another port with .* ports\\.c2s`),
  );
});

describe('store', () => {
  async function withJuliet() {
    const store = await sqliteStore({ directory: data });
    await store.perform({ op: 'account.create', account: jid('juliet@localhost'), credentials: credentials() });
    await store.close();
  }

  test('administrators and members without an account are named, and no file is left behind', async () => {
    await withJuliet();
    const before = readdirSync(data);
    const output = await checked({ admins: ['julia@localhost'], groups: { A: ['juliet@localhost', 'x@localhost'] } });
    expect(output).toMatch(
      /^0 .*data has 1 account of localhost.*julia@localhost has no account.*: x@localhost \(A\)\./,
    );
    expect(readdirSync(data)).toEqual(before);
  });

  test('a store of a newer release, and a secret that others can read', async () => {
    await withJuliet();
    const database = new DatabaseSync(databaseFile(data));
    database.exec('PRAGMA user_version = 999');
    database.close();
    writeFileSync(join(data, 'secret'), '');
    chmodSync(join(data, 'secret'), 0o644);
    expect(await checked()).toMatch(/^1 .*Fix: Run: chmod -R go-rwx data.*a newer release of Waystate wrote it/);
  });

  test('a damaged store, and a file in place of the directory', async () => {
    mkdirSync(data);
    writeFileSync(databaseFile(data), 'x'.repeat(4_096));
    expect(await checked()).toMatch(/^1 .*file is not a database\. Fix: .*restore a backup/);
    expect(await checked({ data: 'c.json/data' })).toMatch(/^1 .*c\.json is a file, not a directory/);
  });

  test('a database that is not there', async () => {
    const url = `postgres://waystate@127.0.0.1:${await freePort()}/waystate`;
    expect(await checked({ store: { url } })).toMatch(/^1 .*error Store .*check that database/);
  });
});

describe('proxy', () => {
  const ports = { ...closed, http: 0 };

  test('files.url without behindProxy, which gives 404 on a public address', async () => {
    const output = await checked({ ports, httpHost: '0.0.0.0', files: { url: 'https://localhost/files' } });
    expect(output).toMatch(/^1 .*error Proxy .* gets 404 and 403\. Fix: Set webSocket\.behindProxy/);
  });

  test('behindProxy alone', async () => {
    const output = await checked({ ports, httpHost: '0.0.0.0', webSocket: { behindProxy: true } });
    expect(output).toMatch(/^0 .*Set httpHost.*Set webSocket\.trustedProxies.*Set webSocket\.url.*Set files\.url/);
  });

  test('while the server runs: a proxy without a block for WebSocket, and with a limit for bodies', async () => {
    const proxy = createServer((request, response) =>
      response.writeHead(request.method === 'GET' ? 404 : 204, { [domainHeader]: 'localhost' }).end(),
    );
    proxy.on('checkContinue', (_request, response) => response.writeHead(413).end());
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    const at = `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
    const webSocket = { behindProxy: true, trustedProxies: ['127.0.0.1'], url: `ws://${at}/xmpp-websocket` };
    const settings = { ports: { ...ports, c2s: await freePort() }, webSocket, files: { url: `http://${at}/files` } };
    const server = await startServer(loadConfig(argumentsFor(settings)), { log: quiet });
    try {
      expect(await checked(settings)).toMatch(
        /^1 .*the running server accepts connections.*answers 404, and opens no WebSocket.*client_max_body_size 0/,
      );
      await once(proxy.close(), 'close');
      const changed = { ...settings, ports: { ...ports, c2s: await freePort() } };
      expect(await checked(changed)).toMatch(/Restart the server.*can't be reached from this machine \(ECONNREFUSED\)/);
    } finally {
      proxy.close();
      await server.stop();
    }
  });
});
