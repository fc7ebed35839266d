/** The server's own HTTP requests behind a forward proxy. Node reads the variables at its start, so each case has a
 *  process. @module */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, request, type IncomingMessage, type Server } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { connect, type AddressInfo, type Socket } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { temporaryFolder } from '../../embedded/embedded.ts';
import { keyPair, rules } from '../logins/jwt/application.ts';
import { createAuthority } from '../../../system/peers/authority.ts';
import { secretOf } from './receiver.ts';

async function listen(server: Server): Promise<number> {
  const sockets: Socket[] = [];
  await once(server.on('connection', (socket) => sockets.push(socket)).listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return (server.address() as AddressInfo).port;
}

/** An application with an endpoint and keys, and a proxy in front of it that wants a password.
 *  @param tunnel how many milliseconds the proxy takes for a tunnel, or how that fails */
async function network(scheme: 'http' | 'https', tunnel: number | 'never opens' | 'leads nowhere' = 0) {
  const authority = await createAuthority();
  const caFile = join(temporaryFolder(), 'ca.pem');
  writeFileSync(caFile, authority.cert);
  const seen = { direct: 0, proxied: 0 };
  const ofProxy = new Set<number | undefined>();
  const application = scheme === 'http' ? createServer() : createSecureServer(await authority.issue(['localhost']));
  application.on('request', ({ socket }: IncomingMessage, response) => {
    seen[ofProxy.has(socket.remotePort) ? 'proxied' : 'direct'] += 1;
    response.end(JSON.stringify({ keys: [keyPair('one').jwk] }));
  });
  const port = await listen(application);
  const onward = (): Socket => {
    const socket: Socket = connect(port, '127.0.0.1', () => ofProxy.add(socket.localPort));
    return socket.on('error', () => {});
  };
  const isKnown = ({ headers }: IncomingMessage) => headers['proxy-authorization'] === `Basic ${btoa('me:hid@den')}`;
  const proxy = createServer((asked, response) => {
    if (!isKnown(asked)) return void response.writeHead(407).end();
    const passed = request({ method: asked.method, headers: asked.headers, createConnection: onward });
    asked.pipe(passed.on('response', (answer) => answer.pipe(response)));
  }).on('connect', (asked, socket) => {
    socket.on('error', () => {});
    if (!isKnown(asked)) return void socket.end('HTTP/1.1 407 Who\r\n\r\n');
    if (tunnel === 'leads nowhere') socket.write('HTTP/1.1 200 OK\r\n\r\n');
    if (typeof tunnel === 'number')
      setTimeout(() => socket.write('HTTP/1.1 200 OK\r\n\r\n', () => socket.pipe(onward()).pipe(socket)), tunnel);
  });
  const address = `127.0.0.1:${await listen(proxy)}`;
  const envWith = (password = 'hid%40den') => ({
    NODE_EXTRA_CA_CERTS: caFile,
    NODE_USE_ENV_PROXY: '1',
    [`${scheme.toUpperCase()}_PROXY`]: `http://me:${password}@${address}`,
  });
  return { url: `${scheme}://localhost:${port}/`, address, seen, envWith };
}

const source = (path: string): string => JSON.stringify(new URL(`../../../../src/${path}.ts`, import.meta.url).href);

/** Posts one webhook, and runs the checks that make requests. A process that can't end fails its test. */
async function requests(url: string, env: object, { timeoutMs = 30_000, stops = false, webhookUrl = url } = {}) {
  const jwt = { ...rules, algorithms: ['ES256'], jwksUrl: url, timeoutMs };
  const settings = {
    webhooks: { url: webhookUrl, secret: secretOf('a') },
    jwt,
    webSocket: { url: url.replace('http', 'ws') },
  };
  const program = `
    import { parseConfig } from ${source('config/config')};
    import { checkHttpProxy } from ${source('server/check/http-proxy')};
    import { checkJwt } from ${source('server/check/jwt')};
    import { checkProxy } from ${source('server/check/proxy')};
    import { httpEndpoint } from ${source('server/webhooks/endpoint')};
    const config = parseConfig(${JSON.stringify(JSON.stringify(settings))}, 'config.json');
    const endpoint = httpEndpoint(config.webhooks.url, [], ${timeoutMs});
    const posted = endpoint.post('msg_1', '{}');
    if (${stops}) setTimeout(endpoint.close, 100);
    const checks = ${timeoutMs === 30_000} ? [checkJwt(config), checkProxy(config, undefined, true)] : [];
    const [failure, keys] = await Promise.all([posted, ...checks]);
    endpoint.close();
    console.log(JSON.stringify({ failure, keys: keys?.[0], uses: checkHttpProxy(config) }));`;
  const flags = ['--input-type=module', '-e', program];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, flags, { env: { ...env } });
  expect(stdout + stderr).not.toMatch(/hid.{1,3}den|wrong/);
  return JSON.parse(stdout) as { failure?: object; keys: object; uses: object[] };
}

const twice = (level: string, text: string) => Array(2).fill({ level, text: expect.stringContaining(text) });

test('https: all requests take the proxy, and its refusal is named', async () => {
  // Slower than the time for which a connection may be idle.
  const { url, address, seen, envWith } = await network('https', 1_200);
  const { failure, keys, uses } = await requests(url, envWith());
  expect([failure, keys, uses]).toMatchObject([undefined, { level: 'ok' }, twice('ok', `proxy http://${address},`)]);
  expect(await requests(url, envWith('wrong'))).toMatchObject({
    failure: { kind: 'unreachable', reason: 'HTTP 407 from the proxy' },
    keys: { text: expect.stringContaining('407 from the proxy') },
  });
  expect(seen).toEqual({ direct: 0, proxied: 3 });
});

test('http: a request to loopback never takes the proxy, and one to another host does', async () => {
  const { url, seen, envWith } = await network('http');
  expect(await requests(url, envWith())).toEqual({ keys: expect.objectContaining({ level: 'ok' }), uses: [] });
  expect(seen).toEqual({ direct: 3, proxied: 0 });

  // The proxy leads every request to the application, so nobody looks this name up.
  const webhookUrl = url.replace('localhost', 'application.test');
  expect((await requests(url, envWith(), { webhookUrl })).failure).toBeUndefined();
  expect((await requests(url, envWith('wrong'), { webhookUrl })).failure).toEqual({
    kind: 'unreachable',
    reason: 'HTTP 407 from the proxy',
  });
  expect(seen).toEqual({ direct: 7, proxied: 1 });
});

test.each([{ NO_PROXY: 'other.test,localhost' }, { NODE_USE_ENV_PROXY: '0' }])('%j: none takes it', async (env) => {
  const { url, seen, envWith } = await network('https');
  await requests(url, { ...envWith(), ...env });
  expect(seen).toEqual({ direct: 3, proxied: 0 });
});

test.each(['never opens', 'leads nowhere'] as const)(
  'a tunnel that %s ends at the timeout, or at a stop',
  async (fault) => {
    const { url, envWith } = await network('https', fault);
    const { failure } = await requests(url, envWith(), { timeoutMs: 200 });
    expect(failure).toEqual({ kind: 'unreachable', reason: 'no answer in 200 ms' });
    expect((await requests(url, envWith(), { timeoutMs: 60_000, stops: true })).failure).toBeDefined();
  },
);
