/** Which events a server makes, as its endpoint and the listeners of `createServer` get them. @module */
import { copyFileSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { wrapStore } from '../../../../src/core/store/wrap.ts';
import { replay } from '../../../../src/cli/commands/replay.ts';
import { chatEventTypes } from '../../../../src/core/application/chat-event.ts';
import { memoryStore, type ChatEvent, type EmbeddedServerOptions } from '../../../../src/index.ts';
import { sqliteTables } from '../../../../src/stores/sqlite/sqlite-tables.ts';
import { copyTables } from '../../../../src/stores/tables.ts';
import { withBackend } from '../../../system/backend/backend.ts';
import { chat, drain, embedded, joining, ports, temporaryFolder, until } from '../../embedded/embedded.ts';
import { browsing, isInstalled } from '../../inspector/browser/browsing.ts';
import { freePorts } from '../../../support/free-port.ts';
import { eventually, Receiver } from './receiver.ts';

const limits = { closeTimeoutMs: 20 };

async function hooked(options: EmbeddedServerOptions = {}) {
  const receiver = await Receiver.open();
  const webhooks = { ...receiver.settings, text: true, concurrency: 1, ...options.webhooks };
  const started = await embedded({ limits, ...options, webhooks });
  const heard: ChatEvent[] = [];
  for (const type of chatEventTypes) started.server.on(type, (event) => heard.push(event));
  const messages = () => eventually(() => receiver.dataOf('message.sent'));
  return { ...started, receiver, heard, messages };
}

test.each([true, false])('each accepted message has one event, and no other has (archive: %s)', async (accounts) => {
  const { server, online, receiver, heard, messages } = await hooked({ archive: { accounts }, offline: { limit: 1 } });
  const [romeo, , tybalt] = [await online('romeo'), await online('juliet'), await online('tybalt')];
  await server.accounts.create('nurse', 'secret');
  tybalt.send('<iq id="b" type="set"><block xmlns="urn:xmpp:blocking"><item jid="romeo@localhost"/></block></iq>');
  await drain(tybalt);
  const toJuliet = (id: string, xml: string) => `<message to="juliet@localhost" id="${id}">${xml}</message>`;
  for (const stanza of [
    chat('juliet', 'Lady🌹'),
    chat('nurse', 'away'),
    chat('nurse', 'over-the-limit'),
    chat('nobody', 'unknown'),
    chat('tybalt', 'blocked'),
    toJuliet('typing', '<composing xmlns="http://jabber.org/protocol/chatstates"/>'),
    toJuliet('read', '<displayed xmlns="urn:xmpp:chat-markers:0" id="x"/>'),
    toJuliet('order', '<order xmlns="urn:example:shop"/>'),
    toJuliet('unstored', '<body>"}}</body><no-store xmlns="urn:xmpp:hints"/>'),
  ]) {
    romeo.send(stanza);
    await drain(romeo);
  }
  tybalt.drop();
  await eventually(() => server.accounts.sessions('tybalt')).toEqual([]);
  romeo.send(chat('tybalt', 'blocked-while-away'));
  await drain(romeo);
  await server.sendMessage({ from: 'juliet', to: 'tybalt', body: 'screened' });
  await server.sendMessage({ to: 'juliet', body: 'shipped' });
  await messages().toMatchObject([
    { from: 'romeo@localhost', to: 'juliet@localhost', type: 'chat', body: 'Lady🌹', absent: [], hasText: true },
    { id: 'away', absent: ['nurse@localhost'] },
    { id: 'order', hasText: false },
    { id: 'unstored', body: '"}}' },
    { body: 'screened', absent: ['tybalt@localhost'] },
    { from: 'localhost', body: 'shipped' },
  ]);
  expect(heard).toStrictEqual(receiver.events);
  const stored = await until(await online('nurse'), 'away');
  expect(receiver.dataOf('message.sent')[1]?.archiveId).toBe(stored.getChild('stanza-id')?.attrs['id']);
});

test('a user whose session waits to be resumed is absent, and has not logged out', async () => {
  const { server, online, receiver, messages } = await hooked();
  const [romeo, juliet] = [await online('romeo'), await online('juliet')];
  juliet.send('<enable xmlns="urn:xmpp:sm:3" resume="true"/>');
  await until(juliet, '<enabled');
  juliet.drop();
  await eventually(async () => JSON.stringify(await server.admin.sessions.list())).toContain('sleeping"');
  romeo.send(chat('juliet', 'asleep'));
  await messages().toMatchObject([{ absent: ['juliet@localhost'] }]);
  expect(receiver.dataOf('session.ended')).toEqual([]);
});

test.each([true, false])('what names a sleeping phone counts for a laptop with carbons only (%s)', async (carbons) => {
  const { server, online, connect, messages } = await hooked();
  const [romeo, phone, laptop] = [await online('romeo'), await online('juliet'), await connect()];
  await laptop.logIn('juliet', 'secret', 'laptop');
  laptop.send('<presence/>');
  if (carbons) laptop.send('<iq id="c" type="set"><enable xmlns="urn:xmpp:carbons:2"/></iq>');
  await drain(laptop);
  phone.send('<enable xmlns="urn:xmpp:sm:3" resume="true"/>');
  await until(phone, '<enabled');
  phone.drop();
  await eventually(async () => JSON.stringify(await server.admin.sessions.list())).toContain('sleeping"');
  romeo.send(`<message to="juliet@localhost/here" type="chat"><body>named</body></message>${chat('juliet', 'any')}`);
  expect(String(await until(laptop, '<body'))).toContain(carbons ? 'named' : 'any');
  await messages().toMatchObject([{ absent: carbons ? [] : ['juliet@localhost'] }, { absent: [] }]);
});

test.each([true, false])('a room reports joins, leaves, and each message once (archive: %s)', async (rooms) => {
  const { server, online, receiver, heard } = await hooked({ archive: { rooms } });
  const room = 'garden@rooms.localhost';
  await server.rooms.create('garden', { membersOnly: true });
  for (const name of ['romeo', 'juliet', 'nurse']) await server.accounts.create(name, 'secret');
  await server.rooms.setMembers('garden', { romeo: 'member', juliet: 'member', nurse: 'member' });
  const [romeo, juliet] = [await online('romeo'), await online('juliet')];
  const groupchat = (body: string) => `<message to="${room}" type="groupchat"><body>${body}</body></message>`;
  romeo.send(groupchat('refused') + joining('garden', 'R'));
  await until(romeo, '<subject');
  juliet.send(joining('garden', 'J') + groupchat('Hist!'));
  const said = await until(romeo, 'Hist!');
  romeo.send('</stream:stream>');
  await eventually(() => receiver.dataOf('session.ended')).toHaveLength(1);
  await server.rooms.post('garden', { body: 'Dawn' });
  await server.rooms.destroy('garden');
  await eventually(() => receiver.dataOf('room.left')).toHaveLength(2);
  const his = { user: 'romeo@localhost', session: 'romeo@localhost/here' };
  const archived = rooms && { archiveId: said.getChild('stanza-id')?.attrs['id'] };
  expect(receiver.events.map(({ type, data }) => [type, data])).toMatchObject([
    ...Array(3).fill(['message.sent', { from: room, type: 'normal' }]),
    ['session.started', his],
    ['session.started', { user: 'juliet@localhost' }],
    ['room.joined', { ...his, room, nick: 'R' }],
    ['room.joined', { nick: 'J' }],
    ['message.sent', { from: 'juliet@localhost', to: room, nick: 'J', absent: ['nurse@localhost'], ...archived }],
    ['room.left', { ...his, room, nick: 'R' }],
    ['session.ended', his],
    ['message.sent', { from: 'localhost', body: 'Dawn', absent: ['romeo@localhost', 'nurse@localhost'] }],
    ['room.left', { nick: 'J' }],
  ]);
  expect(heard).toStrictEqual(receiver.events);
});

test('a message between two servers has an event on each', async () => {
  const [own = 0, theirs = 0] = await freePorts(2);
  const linked = (domain: string, s2s: number, other: string, port: number) =>
    hooked({
      domain,
      ports: { ...ports, s2s, s2sTls: false },
      s2s: { enabled: true, targets: { [other]: `127.0.0.1:${port}` } },
    });
  const here = await linked('localhost', own, 'mantua.test', theirs);
  const there = await linked('mantua.test', theirs, 'localhost', own);
  await there.server.accounts.create('romeo');
  (await here.online('juliet')).send('<message to="romeo@mantua.test"><body>Come</body></message>');
  const data = { from: 'juliet@localhost', to: 'romeo@mantua.test', archiveId: expect.any(String) };
  await here.messages().toMatchObject([{ ...data, absent: [] }]);
  await there.messages().toMatchObject([{ ...data, absent: [data.to] }]);
});

test('a member who has blocked a group is not absent from it', async () => {
  const { server, online, receiver } = await hooked();
  const room = 'garden@rooms.localhost';
  await server.rooms.create('garden', { membersOnly: true });
  for (const [name, jid] of Object.entries({ juliet: room, nurse: 'tomb@rooms.localhost' })) {
    const block = `<block xmlns="urn:xmpp:blocking"><item jid="${jid}"/></block>`;
    await (await online(name)).ask(`<iq id="block" type="set">${block}</iq>`);
  }
  await server.rooms.setMembers('garden', { juliet: 'member', nurse: 'member' });
  await server.rooms.post('garden', { body: 'Dawn' });
  const absent = () => receiver.dataOf('message.sent').find(({ body }) => body === 'Dawn')?.absent;
  await eventually(absent).toEqual(['nurse@localhost']);
});

test('a message over HTTP has one event, however often it is sent with its key', async () => {
  const receiver = await Receiver.open();
  const { server, send } = await withBackend({ webhooks: { ...receiver.settings, concurrency: 1 } });
  await server.rooms.create('team', { membersOnly: true });
  await server.rooms.setMembers('team', { shop: 'member', juliet: 'member' });
  const expected = [];
  for (const to of ['team@rooms.localhost', 'juliet@localhost']) {
    const order = { from: 'shop', to, body: 'shipped', idempotencyKey: to };
    const [{ id, archiveId }] = [await send(order), await send(order)];
    expected.push({ to, id, archiveId, absent: ['juliet@localhost'] });
  }
  expected.push({ id: (await send({ from: 'shop', to: 'romeo', body: 'last' })).id });
  await eventually(() => receiver.dataOf('message.sent').filter(({ from }) => from === 'shop@localhost')).toMatchObject(
    expected,
  );
});

test('each reply to an account under archiveOnly has an event', async () => {
  const receiver = await Receiver.open();
  const webhooks = { ...receiver.settings, concurrency: 1 };
  const { online } = await withBackend({ webhooks, archiveOnly: ['shop@localhost'], offline: { limit: 1 } });
  (await online('juliet')).send(chat('shop', 'a') + chat('shop', 'b'));
  await eventually(() => receiver.dataOf('message.sent')).toMatchObject([{ id: 'a' }, { id: 'b' }]);
});

test('only the chosen types are sent, and no text by default', async () => {
  const receiver = await Receiver.open();
  const { online } = await embedded({ webhooks: { ...receiver.settings, events: ['message.sent'] } });
  (await online('juliet')).send('<message><body>nightingale</body></message>');
  await eventually(() => receiver.events).toMatchObject([{ data: { hasText: true } }]);
  expect(JSON.stringify(receiver.requests)).not.toContain('nightingale');
});

test('chat goes on while the endpoint never answers, and health and metrics show the backlog', async () => {
  const { server, online, receiver } = await hooked({ metrics: true });
  receiver.misbehave = () => {};
  const [romeo, juliet] = [await online('romeo'), await online('juliet')];
  await eventually(() => receiver.requests).toHaveLength(1);
  for (let n = 0; n < 20; n += 1) romeo.send(chat('juliet', `word-${n}`));
  await until(juliet, 'word-19');
  await eventually(() => server.metrics()).toContain('waystate_webhook_backlog_events 22\n');
  expect((await server.admin.server.health()).webhooks).toMatchObject({ backlog: 22, limit: 1_000_000 });
});

test('a copy of the store, as a restored backup is one, has the backlog under the same ids', async () => {
  const [data, copy] = [temporaryFolder(), temporaryFolder()];
  const { server, online, receiver, heard } = await hooked({ data });
  receiver.misbehave = (response) => response.writeHead(503, { 'retry-after': '300' }).end();
  await online('juliet');
  await eventually(async () => (await server.admin.server.health()).webhooks?.failedRequests).toBe(1);
  await server.accounts.remove('juliet');
  await server.stop();
  const [from, to] = [sqliteTables(data), sqliteTables(copy)];
  await copyTables(from, to);
  await Promise.all([from.close(), to.close()]);
  copyFileSync(join(data, 'secret'), join(copy, 'secret'));
  const next = await hooked({ data: copy });
  expect(heard).toHaveLength(2);
  await eventually(() => next.receiver.events).toEqual(heard);
});

describe.runIf(isInstalled)('in Chromium', () => {
  const browser = browsing();

  test('the console shows the backlog and the last failure', async () => {
    const { server, online, receiver } = await hooked({ console: { port: 0 } });
    receiver.misbehave = (response) => response.writeHead(500).end();
    await online('juliet');
    await eventually(async () => (await server.admin.server.health()).webhooks?.lastFailure).toBe('HTTP 500');
    const page = await browser.open(server.console ?? '');
    await eventually(() => page.textContent('main')).toMatch(/Backlog1 of 1,000,000.*Failed requests\d+HTTP 500/);
    await page.close();
  });
});

test('a trace has no text of events, and replays', async () => {
  const directory = temporaryFolder();
  const { server, online, messages } = await hooked({ record: { directory } });
  const juliet = await online('juliet');
  for (const type of ['chat', 'headline']) juliet.send(`<message type="${type}"><body>nightingale</body></message>`);
  await messages().toHaveLength(2);
  await server.stop();
  const file = join(directory, readdirSync(directory)[0] ?? '');
  expect(readFileSync(file, 'utf8')).not.toMatch(/nightingale|whsec|hidden/);
  expect(await replay(file, { print: () => {}, colours: false, json: false })).toMatchObject({ exitCode: 0 });
});

test('a session that outlasts a restart ends once, when it really does', async () => {
  const options = { data: temporaryFolder(), resumption: { acrossRestarts: true } };
  const { server, online, receiver } = await hooked(options);
  await server.rooms.create('garden');
  const juliet = await online('juliet');
  juliet.send(`<enable xmlns="urn:xmpp:sm:3" resume="true"/>${joining('garden', 'J')}`);
  await until(juliet, '<subject');
  await server.stop();
  const next = await hooked({ ...options, webhooks: receiver.settings });
  await next.server.accounts.remove('juliet');
  await eventually(() => receiver.events.map(({ type }) => type).sort()).toEqual(chatEventTypes.slice(1).sort());
  expect(JSON.stringify(receiver.events)).not.toContain('recovered');
});

test('without webhooks no store hears of events, while listeners do', async () => {
  const asked: unknown[] = [];
  const store = wrapStore(memoryStore(), (request, next) => (asked.push(request), next(request)));
  const { server, online } = await embedded({ store, data: temporaryFolder() });
  const heard = new Promise((resolve) => server.on('message.sent', ({ data }) => resolve(data.body)));
  (await online('juliet')).send(chat('juliet', 'note'));
  expect(await heard).toBe('note');
  expect(JSON.stringify(asked)).not.toMatch(/event|batch/);
});
