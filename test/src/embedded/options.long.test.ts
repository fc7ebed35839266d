/** The options of `createServer`: the keys of the file, and what a program adds. @module */
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { createServer as createHttpServer, request, type Server, type ServerResponse } from 'node:http';
import { createRequire } from 'node:module';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import fastify from 'fastify';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import { ConfigError, createServer, memoryStore, passwordAuthenticator } from '../../../src/index.ts';
import type { EmbeddedServerOptions, Store } from '../../../src/index.ts';
import { embedded, ports, temporaryFolder } from './embedded.ts';

// Express comes without types.
const express = createRequire(import.meta.url)('express');

const info = '<iq id="i" type="get" to="localhost"><query xmlns="http://jabber.org/protocol/disco#info"/></iq>';

describe('the keys', () => {
  const cyclic: Record<string, unknown> = {};
  cyclic['limits'] = cyclic;
  test.each<[unknown, string]>([
    [{ domian: 'verona.test' }, 'domian is not a key. Did you mean domain?'],
    [{ ports: { c2s: 70_000 } }, 'ports.c2s is 70000; it must be'],
    [{ archive: false }, 'archive is false; it must be'],
    [{ memory: true, data: 'data' }, 'memory contradicts data'],
    [{ admins: ['prince@verona.test'] }, 'admins[0] is no account of localhost'],
    [{ groups: new Map() }, 'groups is of the type Map'],
    [cyclic, 'a value that JSON can express'],
    [{ workers: 2 }, 'workers is for waystate serve'],
    [{ http: express() }, 'http is wrong; it must be a server of node:http'],
    [{ filter: true }, 'filter is wrong; it must be a function'],
    [{ extensions: [undefined] }, 'extensions is wrong'],
    [{ configFile: 'there-is-none.json' }, 'cannot be read (ENOENT)'],
    [null, 'the argument is no object'],
  ])('a mistake is a ConfigError (%#)', async (options, words) => {
    const error: unknown = await createServer(options as EmbeddedServerOptions).catch((thrown: unknown) => thrown);
    expect(error).toBeInstanceOf(ConfigError);
    expect(String(error)).toContain(words);
  });

  test('undefined counts as left out', async () => {
    const { server } = await embedded({ domain: undefined, limits: { maxDepth: undefined }, filter: undefined });
    expect(server.domain).toBe('localhost');
  });

  test('a port in use is named, and the failed start leaves the data directory free', async () => {
    const [data, { server }] = [temporaryFolder(), await embedded()];
    const c2s = Number(server.addresses.c2s?.split(':')[1]);
    await expect(embedded({ data, ports: { ...ports, c2s } })).rejects.toThrow(/in use .* the key ports\.c2s/);
    await embedded({ data });
    await expect(embedded({ data })).rejects.toThrow('choose another directory');
  });

  test('reload reads the file again, under the options, and takes new ones', async () => {
    const configFile = join(temporaryFolder(), 'waystate.json');
    writeFileSync(configFile, '{}');
    const { server, online } = await embedded({ configFile, contacts: { admin: ['mailto:a@verona.test'] } });
    const juliet = await online('juliet');
    writeFileSync(configFile, '{ "admins": ["juliet@localhost"], "push": false }');
    expect(await server.reload()).toEqual({ applied: ['admins'], needsRestart: ['push'] });
    expect(String(await juliet.ask(info))).toMatch(/protocol\/commands.*mailto:a@verona.test/);
    await expect(server.reload({ admins: ['juliet'] })).rejects.toThrow(ConfigError);
    expect((await server.reload({ admins: [], contacts: undefined })).applied.toSorted()).toEqual([
      'admins',
      'contacts.admin',
    ]);
    expect(String(await juliet.ask(info))).not.toMatch(/protocol\/commands|mailto/);
  });

  test('metrics are there when asked for', async () => {
    const { server, online } = await embedded({ metrics: true });
    await online('juliet');
    expect(await server.metrics()).toMatch(/^waystate_resources 1$/m);
    await expect((await embedded()).server.metrics()).rejects.toThrow('metrics: true');
  });
});

describe('what a program adds', () => {
  const authenticator = (store: Store) => passwordAuthenticator((_, password) => password === 'token', { store });

  test('its authenticator lets users in, and its extensions are announced', async () => {
    const extensions = [{ name: 'motto', serverFeatures: ['urn:example:motto'] }];
    const { server, connect, logged } = await embedded({ authenticator, extensions });
    await expect((await connect()).logIn('juliet', 'guess')).rejects.toThrow('not-authorized');
    const juliet = await connect();
    await juliet.logIn('juliet', 'token');
    expect(String(await juliet.ask(info))).toContain('urn:example:motto');
    const change = '<query xmlns="jabber:iq:register"><username>juliet</username><password>new</password></query>';
    expect(String(await juliet.ask(`<iq id="p" type="set">${change}</iq>`))).toContain('service-unavailable');
    expect([await server.accounts.list(), logged('warn').join()]).toEqual([
      ['juliet@localhost'],
      expect.not.stringContaining('mechanism'),
    ]);
  });

  test('it is warned when nobody could log in by its HTTP server', async () => {
    const { logged } = await embedded({ authenticator, http: createHttpServer(), insecurePlain: false });
    expect(logged('warn')).toEqual([expect.stringContaining('offers no mechanism without TLS')]);
  });

  test('its store keeps the data and stays open; the data directory has no database', async () => {
    const [data, store] = [temporaryFolder(), { ...memoryStore(), contract: 1 } as const];
    const close = vi.spyOn(store, 'close');
    const first = await embedded({ data, store });
    await first.server.accounts.create('juliet');
    await first.server.stop();
    expect(await (await embedded({ data, store })).server.accounts.exists('juliet')).toBe(true);
    expect([close.mock.calls, existsSync(join(data, 'secret')), existsSync(join(data, 'waystate.db'))]).toEqual([
      [],
      true,
      false,
    ]);
  });
});

describe('the HTTP server of a program', () => {
  const programs: Record<string, () => Promise<Server>> = {
    'node:http': async () => createHttpServer((_, response) => void response.end('ours')),
    Express: async () =>
      createHttpServer(
        express().use(express.text({ type: '*/*' }), (_: unknown, to: ServerResponse) => to.end('ours')),
      ),
    async Fastify() {
      const app = fastify().get('/', async () => 'ours');
      await app.ready();
      return app.server;
    },
  };

  async function listen(http: Server): Promise<string> {
    await once(http.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void http.close().closeAllConnections());
    return `127.0.0.1:${(http.address() as AddressInfo).port}`;
  }

  async function firstFrame(url: string, protocol?: string): Promise<string> {
    const socket = new WebSocket(url, protocol);
    socket.on('open', () =>
      socket.send('<open xmlns="urn:ietf:params:xml:ns:xmpp-framing" to="localhost" version="1.0"/>'),
    );
    const [frame] = await once(socket, 'message');
    socket.terminate();
    return String(frame);
  }

  test.each(Object.entries(programs))('%s: serves the WebSocket, files and its own pages', async (_, make) => {
    const http = await make();
    const { server, online } = await embedded({ http, ports: { c2s: 0, c2sTls: false } });
    const address = await listen(http);
    expect(Object.keys(server.addresses)).toEqual(['c2s']);
    expect(await firstFrame(`ws://${address}/xmpp-websocket`, 'xmpp')).toContain('<open');
    const wanted = '<request xmlns="urn:xmpp:http:upload:0" filename="a.txt" size="5"/>';
    const answer = await (await online('juliet')).ask(`<iq id="u" type="get" to="upload.localhost">${wanted}</iq>`);
    const [put, get] = ['put', 'get'].map((name) => answer.getChild('slot')?.getChild(name));
    const headers = put?.getChildren('header').map((each) => [each.attrs['name'] ?? '', each.getText()]) as never;
    const local = (url = ''): string => url.replace('localhost', '127.0.0.1');
    expect(local(get?.attrs['url'])).toContain(`http://${address}/files/`);
    expect((await fetch(local(put?.attrs['url']), { method: 'PUT', headers, body: 'Hello' })).status).toBe(201);
    expect(await (await fetch(local(get?.attrs['url']))).text()).toBe('Hello');
    expect(await (await fetch(`http://${address}/`)).text()).toBe('ours');
  });

  test('a second server is refused, also while the first starts, and not after a start that has failed', async () => {
    const http = createHttpServer((_request, response) => response.writeHead(404).end());
    await expect(embedded({ http, groups: 'missing.json' })).rejects.toThrow('missing.json');
    const second = () => embedded({ http, domain: 'second.localhost', s2s: { enabled: false } });
    const refusal = { name: 'ConfigError', key: 'http', message: expect.stringContaining('another XMPP server') };
    const [first] = await Promise.all([embedded({ http }), expect(second()).rejects.toMatchObject(refusal)]);
    await expect(second()).rejects.toMatchObject(refusal);
    const address = await listen(http);
    expect(await (await fetch(`http://${address}/.well-known/host-meta`)).text()).toContain('ws://localhost');
    await expect(once(new WebSocket(`ws://${address}/other`), 'open')).rejects.toThrow('404');
    await first.server.stop();
    await second();
    await first.server.stop();
    await expect(second()).rejects.toMatchObject(refusal);
  });

  test('a new server takes over from one that is still stopping', async () => {
    const http = createHttpServer();
    const { server, online } = await embedded({ http, limits: { closeTimeoutMs: 100, lingerMs: 1_000 } });
    await online('juliet');
    await Promise.all([server.stop(), embedded({ http, domain: 'second.localhost', s2s: { enabled: false } })]);
    const hostMeta = await fetch(`http://${await listen(http)}/.well-known/host-meta`);
    expect(await hostMeta.text()).toContain('ws://second.localhost');
  });

  test('keeps its own WebSockets, also when they are added later', async () => {
    const http = createHttpServer();
    await embedded({ http });
    new WebSocketServer({ server: http, path: '/own' }).on('connection', (socket) => socket.send('ours'));
    const address = await listen(http);
    expect(await firstFrame(`ws://${address}/own`)).toBe('ours');
    expect(await firstFrame(`ws://${address}/xmpp-websocket`, 'xmpp')).toContain('<open');
  });

  test('keeps its other upgrades, and an offer of HTTP/2 reaches the XMPP server', async () => {
    const http = createHttpServer((_request, response) => void response.writeHead(418).end());
    const { shouldUpgradeCallback } = http as typeof http & { shouldUpgradeCallback: unknown };
    const { server } = await embedded({ http });
    const address = await listen(http);
    const statusOf = async (path: string, upgrade: string): Promise<unknown> => {
      const sent = request(`http://${address}${path}`, { headers: { connection: 'Upgrade', upgrade }, agent: false });
      const [response] = await once(sent.end(), 'response');
      return response.resume().statusCode;
    };
    expect(await statusOf('/own', 'websocket')).toBe(418);
    http.on('upgrade', (_request, socket) => socket.end('HTTP/1.1 409 Conflict\r\n\r\n'));
    expect([await statusOf('/own', 'tunnel'), await statusOf('/.well-known/host-meta', 'h2c')]).toEqual([409, 200]);
    await server.stop();
    expect(http).toMatchObject({ shouldUpgradeCallback });
  });

  test('still gets requests that offer HTTP/2, and is as before after the stop', async () => {
    const http = createHttpServer((given, response) => void given.pipe(response));
    const { server } = await embedded({ http });
    const address = await listen(http);
    const headers = { connection: 'Upgrade', upgrade: 'h2c' };
    const [response] = await once(request(`http://${address}/`, { method: 'POST', headers }).end('echo'), 'response');
    expect(String(await response.toArray())).toBe('echo');
    await server.stop();
    expect([Object.hasOwn(http, 'emit'), http.listenerCount('upgrade')]).toEqual([false, 0]);
  });
});
