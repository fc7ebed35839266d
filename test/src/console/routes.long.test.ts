/** Who may use the console's routes, and from where. The cases come from the table of routes. @module */
import { once } from 'node:events';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { describe, expect, test } from 'vitest';
import { Callers } from '../../../src/console/callers.ts';
import { consoleFiles } from '../../../src/console/files.ts';
import type { ConsoleHost } from '../../../src/console/host.ts';
import { maxBodyBytes } from '../../../src/console/http.ts';
import { routesOf, type Route } from '../../../src/console/routes.ts';
import { operationsByName } from '../../../src/server/operations/all.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { KeptLog, politeAuthenticator } from '../runtime/running.ts';
import { withConsole, type Client, type Headers } from './client.ts';

/** Only for reading the table; the requests go to a real server. */
const host: ConsoleHost = {
  domain: 'localhost',
  store: memoryStore(),
  log: new KeptLog(),
  authenticator: politeAuthenticator,
  loginProtection: { freeFailures: 0, maxDelayMs: 0, secret: 'unused' },
  mapAddress: undefined,
  operations: operationsByName,
  admins: () => [],
  awaitStore: (work) => work,
  perform: () => Promise.reject(new Error('unused')),
};
const routes = routesOf(host, new Callers(host, new URL('http://localhost')), undefined);
const nameOf = ({ method, path }: Route): string => `${method} ${path}`;
const files = [...consoleFiles().keys()].map((path) => `GET ${path}`);
const notFiles = routes.filter((route) => !files.includes(nameOf(route)));
const guarded = notFiles.filter((route) => nameOf(route) !== 'POST /session');

/** The status of each route. No operation takes the input, so none runs even for an administrator. */
async function statuses(client: Client, of: readonly Route[]): Promise<Record<string, unknown>> {
  const ask = async (route: Route) => {
    const body = route.method === 'POST' ? { unknown: true } : undefined;
    return [nameOf(route), (await client.send(route.method, route.path, body)).status] as const;
  };
  return Object.fromEntries(await Promise.all(of.map(ask)));
}

const all = (of: readonly Route[], status: number) => Object.fromEntries(of.map((route) => [nameOf(route), status]));

describe('every route but the files and the login', () => {
  test('is refused to strangers, ordinary users and former administrators', async () => {
    const { server, stranger } = await withConsole();
    const former = await stranger.logIn('nurse');
    const clients = {
      stranger,
      'an invented cookie': stranger.with({ cookie: former.headers['cookie']!.replace(/=.*/, '=invented') }),
      'the token of the link as a bearer token': stranger.with({
        authorization: `Bearer ${new URL(server.console!).searchParams.get('token')}`,
      }),
      'a user with his password': stranger.with({ authorization: `Basic ${btoa('romeo:secret')}` }),
      'a user with the cookie of her time as an administrator': former,
      'a user with the token of that time': await former.createToken('old'),
    };
    await server.reload({ admins: ['juliet@localhost'] });
    for (const name of ['romeo', 'nurse']) {
      const { status, headers } = await stranger.tryLogIn(name);
      expect([status, headers['set-cookie']]).toEqual([401, undefined]);
    }
    for (const [name, client] of Object.entries(clients))
      expect(await statuses(client, guarded), name).toEqual(all(guarded, 401));
  });

  test('is open to an administrator unless it needs a scope, and there is one for each operation', async () => {
    const { stranger } = await withConsole();
    const program = await (await stranger.logIn('juliet')).createToken('program');
    const ofOperations = [...operationsByName].map(([name, { scope }]) => [
      `POST /api/v1/${name.replace('.', '/')}`,
      scope === undefined ? 400 : 403,
    ]);
    expect(await statuses(program, guarded)).toEqual({
      'GET /session': 200,
      'DELETE /session': 200,
      'GET /api/v1/openapi.json': 200,
      ...Object.fromEntries(ofOperations),
    });
  });
});

describe('requests of other pages', () => {
  test("are refused on every route, although they carry an administrator's cookie", async () => {
    const { stranger } = await withConsole();
    const juliet = await stranger.logIn('juliet');
    const { port } = new URL(juliet.origin);
    const ways: Record<string, Headers> = {
      'another website': { origin: 'https://evil.example' },
      'another port of this host': { origin: 'http://127.0.0.1:5280' },
      'a sandboxed upload': { origin: 'null' },
      'an image in an upload, which has no Origin': { 'sec-fetch-site': 'same-site', 'sec-fetch-dest': 'image' },
      'DNS rebinding': { host: `evil.example:${port}`, origin: `http://evil.example:${port}` },
    };
    for (const [name, headers] of Object.entries(ways))
      expect(await statuses(juliet.with(headers), notFiles), name).toEqual(all(notFiles, 403));
    expect(await juliet.with({ origin: juliet.origin, 'sec-fetch-site': 'same-origin' }).who()).toBe(
      'juliet@localhost',
    );
  });

  test('can link to the page, but can neither frame it nor post a form', async () => {
    const { stranger } = await withConsole();
    const open = (dest: string) =>
      stranger.with({ 'sec-fetch-site': 'cross-site', 'sec-fetch-dest': dest }).send('GET', '/');
    const page = await open('document');
    expect([page.status, (await open('iframe')).status]).toEqual([200, 403]);
    expect(page.headers).toMatchObject({ 'x-frame-options': 'DENY', 'x-content-type-options': 'nosniff' });
    expect(page.headers['content-security-policy']).toMatch(
      /^default-src 'none'; script-src 'self';.*ancestors 'none'/,
    );
    const form = (await stranger.logIn('juliet')).with({ 'content-type': 'text/plain' });
    expect((await form.call('accounts.remove', { account: 'romeo' })).status).toBe(415);
    const preflight = await stranger.send('OPTIONS', '/session');
    expect([preflight.status, preflight.headers['access-control-allow-origin']]).toEqual([405, undefined]);
  });

  test('an uploaded page has another origin, and is sandboxed', async () => {
    const { stranger, online } = await withConsole({ ports: { c2s: 0, c2sTls: false, http: 0, https: false } });
    const body = '<script>fetch("/session")</script>';
    const wanted = `xmlns="urn:xmpp:http:upload:0" filename="a.html" content-type="text/html" size="${body.length}"`;
    const romeo = await online('romeo');
    const slot = (await romeo.ask(`<iq id="u" type="get" to="upload.localhost"><request ${wanted}/></iq>`)).getChild(
      'slot',
    )!;
    const [put, get] = ['put', 'get'].map((name) =>
      slot.getChild(name)!.attrs['url']!.replace('localhost', '127.0.0.1'),
    );
    const headers = slot
      .getChild('put')!
      .getChildren('header')
      .map((each) => [each.attrs['name']!, each.getText()]);
    const sent = { ...(Object.fromEntries(headers) as Headers), 'content-type': 'text/html' };
    expect((await fetch(put!, { method: 'PUT', headers: sent, body })).status).toBe(201);
    const download = await fetch(get!);
    expect([await download.text(), download.headers.get('content-security-policy')]).toEqual([
      body,
      expect.stringMatching(/; sandbox$/),
    ]);
    expect(new URL(get!).origin).not.toBe(stranger.origin);
    expect((await (await stranger.logIn('juliet')).send('GET', new URL(get!).pathname)).status).toBe(404);
  });
});

describe('bad requests', () => {
  test('get a clear error, and nothing is logged as a fault', async () => {
    const { stranger, log } = await withConsole();
    const juliet = await stranger.logIn('juliet');
    const cases = [
      [juliet.call('tokens.list', '{"limit":'), 400, /not JSON/],
      [juliet.call('tokens.list', Buffer.from([0x22, 0xff, 0x22])), 400, /UTF-8/],
      [juliet.call('tokens.list', '\uFEFF{"limit":0}'), 400, /"limit"/],
      [juliet.call('tokens.list', 'null'), 400, /object/],
      [juliet.call('tokens.list', `{"after":${'['.repeat(100_000)}${']'.repeat(100_000)}}`), 400, /"after"/],
      [juliet.call('tokens.list', ' '.repeat(maxBodyBytes.administrator + 1)), 413, /bytes/],
      [juliet.call('tokens.revoke', { id: 'ffff' }), 404, /no token/],
      [juliet.call('tokens.constructor'), 404, /nothing/],
      [juliet.send('GET', '/inspector/../../package.json'), 404, /nothing/],
      [juliet.send('GET', '/api/v1/tokens/list'), 405, /POST/],
      [stranger.send('GET', '/?token=old'), 401, /link/],
      [stranger.tryLogIn('juliet', 'x'.repeat(maxBodyBytes.public)), 413, /bytes/],
      [stranger.send('POST', '/session', { account: ['juliet'], password: 'secret' }), 400, /account/],
      [stranger.tryLogIn('juliet\0secret', '\0'), 401, /wrong/],
      [stranger.tryLogIn('juliet@elsewhere.example'), 401, /wrong/],
    ] as const;
    for (const [index, [answer, status, message]] of cases.entries())
      expect(await answer, String(index)).toMatchObject({ status, json: { message: expect.stringMatching(message) } });
    expect(log.lines.filter(({ level }) => level === 'error')).toEqual([]);
  });

  test('a body that is held back is refused if the session ends meanwhile, and delays nobody', async () => {
    const { server, stranger } = await withConsole();
    const { origin, headers } = await stranger.logIn('juliet');
    const socket = connect(Number(new URL(origin).port), '127.0.0.1');
    const body = '{"name":"backdoor"}';
    const head = ['POST /api/v1/tokens/create HTTP/1.1', 'Host: localhost', `Cookie: ${headers['cookie']}`];
    const rest = ['Content-Type: application/json', `Content-Length: ${body.length}`, 'Connection: close'];
    socket.write([...head, ...rest, 'Expect: 100-continue', '', ''].join('\r\n'));
    await once(socket, 'data');
    expect(await (await stranger.logIn('nurse')).who()).toBe('nurse@localhost');
    await server.accounts.setPassword('juliet', 'another');
    socket.write(body);
    expect(await text(socket)).toMatch(/^HTTP\/1.1 401/);
  });
});

test('the OpenAPI description has the schemas of each operation', async () => {
  const { server, stranger } = await withConsole();
  const { json } = await (await stranger.openLink(server.console)).send('GET', '/api/v1/openapi.json');
  const described = [...operationsByName].map(([name, { input, output }]) => {
    const of = (schema: object) => ({ content: { 'application/json': { schema } } });
    const result = of({ type: 'object', required: output.required });
    return [`/${name.replace('.', '/')}`, { post: { requestBody: of(input), responses: { 200: result } } }];
  });
  expect(json).toMatchObject({ openapi: '3.1.0', servers: [{ url: '/api/v1' }], paths: Object.fromEntries(described) });
});
