/** BOSH on a real server, request by request. Random orders and losses are in properties/models/bosh. @module */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { Agent, createServer, request } from 'node:http';
import { connect } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import type { EmbeddedServerOptions } from '../../../../src/index.ts';
import { chat, drain, embedded, joining, ports, until } from '../../embedded/embedded.ts';
import { Random } from '../../../../properties/random/world/random.ts';
import { KeptLog, running } from '../running.ts';
import { creation, post, postUnfinished, RawClient, xmlns } from './client.ts';

const ping = (id: string): string => `<iq id='${id}' type='get'><ping xmlns='urn:xmpp:ping'/></iq>`;
const terminal = (condition: string) => ({ type: 'terminate', condition });
/** For a stop that waits for its client, however slow the machine is. */
const patient = { lingerMs: 60_000, closeTimeoutMs: 20_000 };

async function start({ limits, ...options }: EmbeddedServerOptions = {}) {
  const log = new KeptLog();
  const site = await embedded({
    ports: { ...ports, http: 0 },
    bosh: { enabled: true },
    auth: { iterations: 4_096 },
    // The clients of these tests stop without a word, and a stop would wait for them.
    limits: { lingerMs: 300, closeTimeoutMs: 100, ...limits },
    log,
    ...options,
  });
  onTestFinished(() => expect(log.lines.filter(({ level }) => level === 'error')).toEqual([]));
  const base = `http://${site.server.addresses.http}`;
  const url = `${base}/http-bind`;
  const web = async (name: string, attributes?: string): Promise<RawClient> => {
    await site.server.accounts.create(name, 'secret');
    return new RawClient(url).logIn(name, attributes);
  };
  return { ...site, log, base, url, web };
}

describe('HTTP', () => {
  test('it is off by default, and then not announced', async () => {
    const { url, base } = await start({ bosh: {} });
    expect((await post(url, creation())).status).toBe(404);
    expect(await (await fetch(`${base}/.well-known/host-meta`)).text()).not.toContain('xbosh');
  });

  test.each<[EmbeddedServerOptions, RegExp]>([
    [{}, /^http:\/\/localhost:\d+\/http-bind$/],
    [{ webSocket: { url: 'wss://example.org/ws' } }, /^https:\/\/example.org\/http-bind$/],
    [{ bosh: { enabled: true, url: 'https://example.org/bind/' } }, /^https:\/\/example.org\/bind\/$/],
  ])('host-meta announces it behind WebSocket (XEP-0156 §3): %j', async (options, address) => {
    const { base } = await start(options);
    const { links } = (await (await fetch(`${base}/.well-known/host-meta.json`)).json()) as {
      links: { href: string }[];
    };
    expect(links).toEqual([
      { rel: 'urn:xmpp:alt-connections:websocket', href: expect.any(String) },
      { rel: 'urn:xmpp:alt-connections:xbosh', href: expect.stringMatching(address) },
    ]);
    expect(await (await fetch(`${base}/.well-known/host-meta`)).text()).toContain(`xbosh' href='${links[1]?.href}'`);
  });

  test('a session is created with its terms and features (XEP-0124 §7.2, XEP-0206 §4)', async () => {
    const { url } = await start();
    const [first, second] = [await new RawClient(url).create(), await new RawClient(`${url}/?x`).create("wait='5'")];
    const terms = { hold: '1', requests: '2', inactivity: '90', ver: '1.6', 'xmpp:restartlogic': 'true' };
    expect(first.attrs).toMatchObject({ ...terms, wait: '45', sid: expect.stringMatching(/^[\w-]{32}$/) });
    expect(second.attrs).toMatchObject({ ...terms, wait: '5', sid: expect.not.stringContaining(first.attrs['sid']!) });
    expect(first.getChild('features', NS.streams)?.getChild('mechanisms')).toBeDefined();
  });

  test('every origin may ask, and no answer can run as a page', async () => {
    const { url } = await start();
    const asking = { origin: 'https://example.net', 'access-control-request-headers': 'content-type,x-token' };
    expect(await post(url, '', { method: 'OPTIONS', headers: asking })).toMatchObject({
      status: 204,
      headers: { 'access-control-allow-origin': '*', 'access-control-allow-headers': 'content-type,x-token' },
    });
    expect((await post(url, creation("content='text/html'"))).headers).toMatchObject({
      'access-control-allow-origin': '*',
      'content-type': 'text/xml; charset=utf-8',
      'content-security-policy': expect.stringContaining('sandbox'),
    });
    expect((await fetch(url)).status).toBe(405);
  });

  test('with webSocket.origins only those may ask, also with cookies', async () => {
    const origin = 'https://example.org';
    const { url } = await start({ webSocket: { origins: [origin] } });
    expect((await post(url, creation())).status).toBe(403);
    expect((await post(url, creation(), { headers: { origin: 'https://example.net' } })).status).toBe(403);
    expect((await post(url, creation(), { headers: { origin } })).headers).toMatchObject({
      'access-control-allow-origin': origin,
      'access-control-allow-credentials': 'true',
    });
  });

  test('a connection carries one request after another, and an offer of HTTP/2 is ignored', async () => {
    const { url } = await start();
    const agent = new Agent({ keepAlive: true });
    onTestFinished(() => agent.destroy());
    expect((await post(url, creation(), { agent })).headers.connection).toBe('keep-alive');
    const headers = { connection: 'Upgrade', upgrade: 'h2c' };
    expect((await post(url, creation(), { headers })).text).toContain('sid=');
  });

  test.each(['http', 'https', 'shared'] as const)('an idle connection outlasts a held request: %s', async (kind) => {
    const http = createServer().listen(0, '127.0.0.1');
    onTestFinished(() => void http.close());
    await once(http, 'listening');
    const { server } = await start(kind === 'shared' ? { http } : { ports: { ...ports, [kind]: 0 } });
    const host = kind === 'shared' ? `127.0.0.1:${(http.address() as AddressInfo).port}` : server.addresses[kind];
    const sockets: Socket[] = [];
    const note = (message: unknown): void => void sockets.push((message as { socket: Socket }).socket);
    subscribe('http.server.request.start', note);
    onTestFinished(() => void unsubscribe('http.server.request.start', note));
    const url = `${kind === 'https' ? kind : 'http'}://${host}/http-bind`;
    const { headers } = await post(url, creation(), { headers: { connection: 'keep-alive' } });
    expect([headers['keep-alive'], http.keepAliveTimeout]).toEqual(['timeout=134', createServer().keepAliveTimeout]);
    await expect.poll(() => sockets.map(({ timeout }) => timeout)).toEqual([135_000]);
  });

  test.each([
    [{}, false],
    [{ webSocket: { behindProxy: true } }, true],
  ])('PLAIN is offered as over WebSocket, and channel binding never: %j', async (options, isOffered) => {
    const features = String(await new RawClient((await start({ ...options, insecurePlain: false })).url).create());
    expect([features.includes('>PLAIN<'), /-PLUS|starttls/.test(features)]).toEqual([isOffered, false]);
  });

  test('off loopback it is refused without TLS', async () => {
    const listeners = [{ kind: 'http', host: '0.0.0.0', port: 0 }] as const;
    const { port } = await running(undefined, { listeners, bosh: { enabled: true } });
    expect((await post(`http://127.0.0.1:${port('http')}/http-bind`, creation())).status).toBe(403);
  });

  test('a session under TLS takes no request without it, and goes on (XEP-0124 §19.1)', async () => {
    const { server, url } = await start({ ports: { ...ports, http: 0, https: 0 } });
    const client = new RawClient(`https://${server.addresses.https}/http-bind`);
    expect(String(await client.create())).not.toContain('-PLUS');
    const next = client.next(`<auth xmlns='${NS.sasl}' mechanism='NONE'/>`);
    await expect(post(url, next)).rejects.toThrow('socket hang up');
    expect(String(await client.post(next))).toContain('invalid-mechanism');
  });

  test("a program's own HTTP server serves it", async () => {
    const http = createServer((_, response) => response.writeHead(418).end()).listen(0, '127.0.0.1');
    onTestFinished(() => void http.close());
    await once(http, 'listening');
    const { server } = await start({ http, ports, limits: patient });
    await server.accounts.create('juliet', 'secret');
    const base = `http://127.0.0.1:${(http.address() as AddressInfo).port}`;
    const juliet = await new RawClient(`${base}/http-bind/`).logIn('juliet');
    expect((await post(`${base}/http-bind/other`, creation())).status).toBe(418);
    await juliet.until('<presence', '<presence/>');
    const stopped = server.stop();
    expect(await juliet.until('system-shutdown')).toContain('unavailable');
    await stopped;
  });
});

describe('bad requests', () => {
  test('one that names no session is refused, and the server goes on', async () => {
    const { url } = await start();
    const refused = [
      '',
      'hello',
      '<body',
      `<body rid='1'/>`,
      `<body ${xmlns}/>`,
      `<body ${xmlns} rid='-1'/>`,
      `<body ${xmlns} rid='9007199254740992'/>`,
      `<body ${xmlns} rid='1' wait='soon'/>`,
      `<body ${xmlns} rid='1'>`,
      `<body ${xmlns} rid='1'/><body/>`,
      `<body ${xmlns} rid='1' to='${'x'.repeat(5_000)}'/>`,
      `<!DOCTYPE body>${creation()}`,
      `<?xml version='1.0' encoding='latin1'?>${creation()}`,
    ];
    for (const body of refused)
      expect((await new RawClient(url).post(body)).attrs).toMatchObject(terminal('bad-request'));
    expect((await new RawClient(url).send()).attrs).toMatchObject(terminal('item-not-found'));
    expect((await post(url, `\uFEFF<?xml version="1.0" encoding="UTF-8"?>\r\n${creation()}\r\n`)).text).toContain(
      'sid=',
    );
  });

  test.each([
    ['half an element', '<message>', 'not-well-formed'],
    ['an end before the end', `</body>${ping('p')}`, 'not-well-formed'],
    ['text', 'hello', 'bad-format'],
    ['a comment', '<!-- -->', 'restricted-xml'],
    ['a stanza that is too large', `<message><body>${'x'.repeat(21_000)}</body></message>`, 'policy-violation'],
    [
      'a request that is too large',
      `<message><body>${'x'.repeat(9_000)}</body></message>`.repeat(9),
      'policy-violation',
    ],
  ])('%s ends the stream (XEP-0206 §6)', async (_, payload, condition) => {
    const juliet = await (await start({ limits: { maxStanzaBytes: 20_000 } })).web('juliet');
    const answer = await juliet.send(payload);
    expect(answer.attrs).toMatchObject(terminal('remote-stream-error'));
    expect(answer.getChild('error', NS.streams)?.getChildElements()[0]?.name).toBe(condition);
  });

  test('before login the smaller limits hold, and a stream restarts only after SASL', async () => {
    const { url } = await start();
    const cases = [
      [' '.repeat(41_000), '', 'too many bytes in one request'],
      [`<auth xmlns='${NS.sasl}'>${'A'.repeat(11_000)}</auth>`, '', 'too many bytes in one element'],
      ['', "xmpp:restart='1'", 'bad-format'],
    ] as const;
    for (const [payload, attributes, text] of cases) {
      const client = new RawClient(url);
      await client.create();
      expect(String(await client.send(payload, attributes))).toContain(text);
    }
  });

  test('one that is too large, or for no session, is refused before its end, and its connection is closed', async () => {
    const { url, web } = await start({ limits: { maxStanzaBytes: 20_000 } });
    const stranger = new RawClient(url);
    await stranger.create();
    const cases = [
      [`<body ${xmlns} rid='1' to='localhost'>${' '.repeat(41_000)}`, "condition='policy-violation'"],
      [stranger.next(' '.repeat(41_000)), 'too many bytes in one request'],
      [(await web('juliet')).next(' '.repeat(81_000)), 'too many bytes in one request'],
      [new RawClient(url).next(), 'item-not-found'],
    ] as const;
    for (const [body, text] of cases) expect(await postUnfinished(url, body)).toContain(text);
  });

  test('a client that reads only when it has written all gets the refusal, and no reset (RFC 9112 §9.6)', async () => {
    const { url } = await start({ limits: patient });
    const body = `<body ${xmlns} rid='1'>${' '.repeat(20_000_000)}</body>`;
    const socket = connect(Number(new URL(url).port), '127.0.0.1').pause();
    socket.write(`POST /http-bind HTTP/1.1\r\nHost: localhost\r\nContent-Length: ${body.length}\r\n\r\n${body}`);
    await once(socket, 'drain');
    expect((await socket.toArray()).join('')).toContain('policy-violation');
  });

  test('requests with random damage are each answered, and a bystander notices nothing', async () => {
    const { url, web } = await start();
    const [random, juliet] = [new Random(124), await web('juliet')];
    for (let count = 0; count < 100; count += 1) {
      const client = new RawClient(url);
      await client.create("wait='0'");
      const bytes = Buffer.from(client.next(`<auth xmlns='${NS.sasl}' mechanism='NONE'>AA==</auth>`, "ack='1'"));
      bytes[random.below(bytes.length)] = random.pick([...Buffer.from(`<>/'"&: =x`), 0, 0xff]);
      expect((await post(url, bytes)).text).toMatch(/^<body /);
    }
    expect(await juliet.until('id="p"', ping('p'))).toContain('result');
  });

  test('sessions count by the address that a trusted proxy names', async () => {
    const { url } = await start({
      limits: { maxConnectionsPerAddress: 2 },
      webSocket: { trustedProxies: ['127.0.0.1'] },
    });
    const from = async (address: string) =>
      (await new RawClient(url).create('', { headers: { 'x-forwarded-for': address } })).attrs['condition'];
    const conditions = [
      await from('192.0.2.1'),
      await from('192.0.2.1'),
      await from('192.0.2.1'),
      await from('192.0.2.2'),
    ];
    expect(conditions).toEqual([undefined, undefined, 'policy-violation', undefined]);
  });

  test('of the unfinished requests of a session, the oldest gives way', async () => {
    const { url, web } = await start();
    const juliet = await web('juliet');
    const unfinished = Array.from({ length: 9 }, () => request(url, { method: 'POST', agent: false }));
    const errors = unfinished.map((each) => once(each, 'error'));
    for (const each of unfinished) each.write(`<body ${xmlns} sid='${juliet.sid}' rid='1'>`);
    await Promise.race(errors);
    expect(await juliet.until('id="p"', ping('p'))).toContain('result');
    for (const each of unfinished) each.destroy();
  });
});

describe('requests (XEP-0124 §14)', () => {
  test('out of order they are processed in order, and a repeated one gets its answer again', async () => {
    const { web, online, log } = await start();
    const [juliet, romeo] = [await web('juliet'), await online('romeo')];
    const [first, second] = [juliet.next(chat('romeo', 'one')), juliet.next(chat('romeo', 'two') + ping('p'))];
    // Three copies are held, and a fourth takes the place of the oldest.
    const copies = Array.from({ length: 4 }, () => juliet.post(second).then(String));
    expect(await Promise.race(copies)).toContain('type="error"');
    await juliet.post(first);
    const answers = (await Promise.all(copies)).filter((answer) => answer.includes('id="p"'));
    expect(answers).toEqual(Array(3).fill(String(await juliet.post(second))));
    await juliet.post(first);
    expect((await drain(romeo)).match(/<body>\w+/g)).toEqual(['<body>one', '<body>two']);
    expect(JSON.stringify(log.lines)).not.toContain(juliet.sid);
  });

  test('a request whose connection has closed takes no message, as when a page is loaded again', async () => {
    const { web, online } = await start();
    const [juliet, romeo] = [await web('juliet'), await online('romeo')];
    const aborted = new AbortController();
    const held = juliet.post(juliet.next("<presence to='romeo@localhost'/>"), { signal: aborted.signal });
    await until(romeo, 'juliet@localhost/web');
    aborted.abort();
    await expect(held).rejects.toThrow('aborted');
    await drain(romeo);
    romeo.send(chat('juliet', 'kept'));
    await drain(romeo);
    expect(String(await juliet.send())).toContain('<body>kept');
  });

  test('a late copy is refused and ends nothing; a rid beyond the window ends the session', async () => {
    const juliet = await (await start()).web('juliet');
    const old = juliet.next(ping('old'));
    await juliet.post(old);
    for (const id of 'abcd') await juliet.send(ping(id));
    expect((await juliet.post(old)).attrs).toMatchObject(terminal('item-not-found'));
    expect(String(await juliet.send(ping('p')))).toContain('result');
    const skipped = juliet.next(ping('skipped'));
    juliet.next();
    expect((await juliet.send()).attrs).toMatchObject(terminal('item-not-found'));
    expect((await juliet.post(skipped)).attrs).toMatchObject(terminal('item-not-found'));
  });

  test('a client that is still logging in needs no poll to get past a message (RFC 3921 §3)', async () => {
    const { web, online } = await start();
    const [juliet, romeo] = [await web('juliet'), await online('romeo')];
    romeo.send(chat('juliet', 'early'));
    await juliet.until('early');
    const answer = await juliet.send(`<iq type='set' id='s'><session xmlns='${NS.session}'/></iq>`);
    expect(answer.getChild('iq')?.attrs).toMatchObject({ id: 's', type: 'result' });
  });

  test.each([
    ['its text', chat('romeo', NS.session)],
    ['a child', `<message to='romeo@localhost'><session xmlns='${NS.session}'/></message>`],
  ])('a message confirms no answer, even if %s looks like the request for a session', async (_, imitation) => {
    const { web, online } = await start();
    const [juliet, romeo] = [await web('juliet'), await online('romeo')];
    romeo.send(chat('juliet', 'unread'));
    await juliet.until('unread');
    // A client may send this before it has read that answer. A rid beyond the window then ends the session.
    const sent = juliet.post(juliet.next(imitation));
    await until(romeo, NS.session);
    for (let skipped = 0; skipped < 2; skipped += 1) juliet.next();
    await Promise.all([juliet.send(), sent]);
    const next = await new RawClient(juliet.url).logIn('juliet');
    expect(await next.until('id="p"', `<presence/>${ping('p')}`)).toContain('<body>unread');
  });

  test('a tab with one request a minute keeps its session, whatever the request is (XEP-0124 §10)', async () => {
    const { web, online } = await start();
    const [juliet, romeo] = [await web('juliet'), await online('romeo')];
    romeo.send(chat('juliet', 'lunch'));
    await drain(romeo);
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'], shouldClearNativeTimers: true });
    onTestFinished(() => void vi.useRealTimers());
    const after = async (ms: number, body: string): Promise<string> => {
      vi.advanceTimersByTime(ms);
      await nextTurn();
      return String(await juliet.post(body));
    };
    const [poll, reply, question] = [juliet.next(), juliet.next(chat('romeo', 'yes')), juliet.next(ping('p'))];
    expect(await after(0, poll)).toContain('lunch');
    // Neither a repeated request nor the next one with a payload acknowledges the message.
    expect(await after(60_000, poll)).toContain('lunch');
    expect(await after(60_000, reply)).not.toContain('terminate');
    expect(await after(60_000, question)).toContain('result');
    expect(await after(60_000, question)).toContain('result');
    expect(await after(60_000, juliet.next(ping('q')))).toContain('result');
    expect(await after(90_000, juliet.next())).toContain('terminate');
  });

  test('a client that only polls gets each answer at once (XEP-0124 §12)', async () => {
    const client = new RawClient((await start()).url);
    expect((await client.create("hold='0' wait='60'")).attrs).toMatchObject({ hold: '0', wait: '0' });
    expect((await client.send()).children).toEqual([]);
  });
});

describe('the two guarantees', () => {
  test('at terminate a held request carries the goodbye of a room, also when it is asked for again', async () => {
    const juliet = await (await start()).web('juliet');
    await juliet.until('<subject', joining('hall', 'Juliet'));
    const requests = [juliet.next(), juliet.next('', "type='terminate'")];
    const ask = () => Promise.all(requests.map((body) => juliet.post(body)));
    const [held, last] = await ask();
    expect(held?.getChild('presence')?.attrs).toMatchObject({
      from: 'hall@rooms.localhost/Juliet',
      type: 'unavailable',
    });
    expect([held?.attrs['type'], last?.attrs['type'], last?.children]).toEqual([undefined, 'terminate', []]);
    expect(String(await ask())).toBe(String([held, last]));
  });

  test('a client that has asked to hold two requests gets an empty last answer, though none is held', async () => {
    const juliet = await (await start()).web('juliet', "wait='30' hold='2'");
    await juliet.until('<presence', '<presence/>');
    const [goodbye, last] = [await juliet.send('', "type='terminate'"), await juliet.send()];
    expect(goodbye.getChild('presence')?.attrs['type']).toBe('unavailable');
    expect([goodbye.attrs['type'], last.attrs['type'], last.children]).toEqual([undefined, 'terminate', []]);
  });

  test.each(['<presence/>', ''])('no answer that terminates can overtake another of such a client: %s', async (xml) => {
    const juliet = await (await start()).web('juliet', "wait='30' hold='2'");
    await juliet.until('settled', `${xml}${ping('settled')}`);
    const requests = [juliet.next(), juliet.next('', "type='terminate'"), juliet.next(ping('late'))];
    const answers = await Promise.all(requests.slice(0, 2).map((body) => juliet.post(body)));
    for (const body of requests.slice(1)) answers.push(await juliet.post(body));
    expect(answers.filter(({ attrs }) => 'type' in attrs)).toEqual([]);
    expect(String(answers).includes('unavailable')).toBe(xml !== '');
    const last = await juliet.send();
    expect([last.attrs['type'], last.children]).toEqual(['terminate', []]);
  });

  test('such a client gets a stream error before the answer that terminates', async () => {
    const { server, web } = await start({ limits: patient });
    const juliet = await web('juliet', "wait='30' hold='2'");
    await server.accounts.setPassword('juliet', 'another');
    const [error, last] = [await juliet.send(), await juliet.send()];
    expect([error.attrs['type'], error.getChild('error')?.name]).toEqual([undefined, 'stream:error']);
    expect(last).toMatchObject({ attrs: terminal('remote-stream-error'), children: [] });
  });

  test('where none is held, the answer to terminate carries the goodbye, also when it is asked for again', async () => {
    const juliet = await (await start()).web('juliet');
    await juliet.until('<subject', joining('hall', 'Juliet'));
    const terminate = juliet.next('', "type='terminate'");
    const answer = await juliet.post(terminate);
    expect(answer.attrs['type']).toBe('terminate');
    expect(answer.getChild('presence')?.attrs).toMatchObject({
      from: 'hall@rooms.localhost/Juliet',
      type: 'unavailable',
    });
    expect(String(await juliet.post(terminate))).toBe(String(answer));
  });

  test('a lost answer with goodbyes can be asked for again after terminate', async () => {
    const { server, web } = await start({ limits: patient });
    const juliet = await web('juliet', "ack='1'");
    await juliet.until('<presence', '<presence/>');
    await server.accounts.setPassword('juliet', 'another');
    const [read, lost] = [juliet.rid, juliet.next()];
    expect(String(await juliet.post(lost))).toContain('unavailable');
    expect(String(await juliet.send('', `type='terminate' ack='${read}'`))).not.toContain('unavailable');
    expect((await juliet.post(lost)).getChild('presence')?.attrs['type']).toBe('unavailable');
  });

  test('a stop keeps the port open until the client has fetched its goodbyes', async () => {
    const { server, web, url } = await start({ limits: patient });
    const juliet = await web('juliet');
    await juliet.until('<subject', joining('hall', 'Juliet'));
    const stopped = server.stop();
    await juliet.until('unavailable');
    expect((await new RawClient(url).create()).attrs).toMatchObject(terminal('system-shutdown'));
    expect(String(await juliet.send())).toMatch(/remote-stream-error.*system-shutdown/);
    await stopped;
  });

  test('what a lost answer held, and what waited for a request, comes at the next login', async () => {
    const { web, online } = await start({ limits: { silenceMs: 1_000, answerMs: 1_000 } });
    const [juliet, romeo] = [await web('juliet'), await online('romeo')];
    const lost = juliet.send("<presence to='romeo@localhost'/>");
    await until(romeo, 'juliet@localhost/web');
    romeo.send(chat('juliet', 'one'));
    expect(String(await lost)).toContain('one');
    romeo.send(chat('juliet', 'two'));
    await until(romeo, 'unavailable');
    const read = await (await web('juliet')).until('two', '<presence/>');
    expect(read.match(/<body>\w+/g)).toEqual(['<body>one', '<body>two']);
  });

  test('terminate gives back the message that waited, and not the one that was read', async () => {
    const { web, online } = await start();
    const [juliet, romeo] = [await web('juliet'), await online('romeo')];
    await juliet.until('<presence', '<presence/>');
    romeo.send(chat('juliet', 'read'));
    await juliet.until('<body>read');
    romeo.send(chat('juliet', 'waited'));
    await drain(romeo);
    expect(String(await juliet.send('', "type='terminate'"))).not.toContain('waited');
    const read = await (await web('juliet')).until('waited', '<presence/>');
    expect(read.match(/<body>\w+/g)).toEqual(['<body>waited']);
  });
});
