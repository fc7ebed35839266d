/** The scenarios of absent.ts with each store and with workers, and what differs for none of these. @module */
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { EmbeddedServerOptions } from '../../../src/index.ts';
import { performAt } from '../../../src/server/control/control.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { ownerOf } from '../../../src/stores/sqlite/owner.ts';
import { Served } from '../../src/cluster/workers/serving.ts';
import { Client } from '../../src/console/client.ts';
import { joining, temporaryFolder, until } from '../../src/embedded/embedded.ts';
import { eventually, Receiver } from '../../src/server/webhooks/receiver.ts';
import { jid } from '../../src/stores/fixtures.ts';
import { withPostgres } from '../../src/stores/postgres/suite.ts';
import { freePorts } from '../../support/free-port.ts';
import { eraseWaitingEvents, eraseWhatWaits, hideRoomsOfBlocked, keepBesideInvitations, mailAgain } from './absent.ts';
import { eraseWithoutRoom, offline, unarchived, type Site } from './absent.ts';
import { backendOf, say, scopes, upload, withBackend, withWebhooks } from './backend.ts';

const everything = { name: 'all', scopes: ['admin', ...scopes] } as const;
const juliet = 'juliet@localhost';
const insult = { from: 'romeo', to: juliet, id: 'a' };

const scenarios = [
  eraseWhatWaits,
  eraseWaitingEvents,
  eraseWithoutRoom,
  keepBesideInvitations,
  mailAgain,
  hideRoomsOfBlocked,
];
const play = (site: Site) => Promise.all(scenarios.map((scenario) => scenario(site)));

async function playEmbedded(options: EmbeddedServerOptions): Promise<void> {
  const receiver = await Receiver.open();
  const webhooks = { ...receiver.settings, missed: true };
  const { server, stranger, connect, log } = await withBackend({ offline, webhooks, ...options });
  const { token } = await server.admin.tokens.create(everything);
  await play({ receiver, connect, ...backendOf(stranger.with({ authorization: `Bearer ${token}` })) });
  expect(log.lines.filter(({ level }) => level === 'error')).toEqual([]);
}

test('an absent user, in memory', () => playEmbedded({ inspector: { port: 0 } }));

test('an absent user, on SQLite', () => playEmbedded({ data: temporaryFolder() }));

withPostgres('an absent user', (database) => {
  test('on PostgreSQL', () => playEmbedded({ data: temporaryFolder(), store: database.url() }));
});

test('an absent user, with workers', async () => {
  const [[port], receiver] = await Promise.all([freePorts(1), Receiver.open()]);
  const webhooks = { ...receiver.settings, missed: true };
  const served = new Served({ data: 'data', console: { port }, offline, webhooks });
  onTestFinished(() => served.remove());
  await served.addresses;
  const control = ownerOf(join(served.folder, 'data'))?.control ?? '';
  const { token } = (await performAt(control, 'tokens.create', everything)) as { token: string };
  const backend = backendOf(new Client(`http://127.0.0.1:${port}`, { authorization: `Bearer ${token}` }));
  await play({ receiver, connect: () => served.connect(), ...backend });
}, 180_000);

test('an unarchived message that a session has not acknowledged comes to the next without its text', async () => {
  const { online, call } = await withBackend();
  const phone = await online('juliet');
  phone.send('<enable xmlns="urn:xmpp:sm:3"/>');
  await until(phone, '<enabled');
  await say(await online('romeo'), juliet, `<body>insult</body>${unarchived}`, 'a');
  await until(phone, 'insult');
  expect(await call('messages.erase', insult)).toEqual({ erased: 1 });
  phone.drop();
  expect(String(await until(await online('juliet'), 'id="a"'))).toMatch(/^<message[^>]*><retracted /);
});

test('a server without archives erases a waiting message, and its file', async () => {
  const ports = { c2s: 0, c2sTls: false, http: 0, https: false } as const;
  const { online, call } = await withBackend({ ports, archive: { accounts: false, rooms: false } });
  const romeo = await online('romeo');
  const { link, get } = await upload(romeo);
  await say(romeo, juliet, link, 'a');
  expect(await call('messages.erase', { ...insult, deleteFiles: true })).toEqual({ erased: 1, deletedFiles: 1 });
  expect(await get()).toBe(404);
  expect(String(await until(await online('juliet'), 'id="a"'))).not.toContain('<url');
});

test('a room without an archive loses a message in its history and in the events that wait', async () => {
  const { online, call } = await withBackend({ archive: { accounts: true, rooms: false } });
  const conversation = { id: 'plain', members: ['romeo', 'juliet'], subscribe: true };
  const { room: to } = (await call('conversations.create', conversation)) as unknown as { room: string };
  const romeo = await online('romeo');
  romeo.send(`<message to="${to}" type="groupchat" id="a"><body>insult</body></message>`);
  await until(romeo, 'insult');
  expect(await call('messages.erase', { ...insult, to })).toEqual({ erased: 1 });
  const reader = await online('juliet');
  reader.send(joining(to.replace(/@.*/, ''), 'Juliet'));
  let read = '';
  while (!read.includes('<subject')) read += await reader.element();
  expect(read).toMatch(/<item [^>]*><message [^>]*id="a"[^>]*>(?:(?!<\/message>).)*<retracted /);
  expect(read).not.toContain('insult');
});

test('the waiting event of an unarchived message loses its text too', async () => {
  const { online, call, receiver } = await withWebhooks();
  receiver.misbehave = (response) => response.writeHead(503).end();
  const romeo = await online('romeo');
  for (const id of ['a', 'b']) await say(romeo, juliet, `<body>${id}</body>${unarchived}`, id);
  await call('messages.erase', insult);
  // A request that was under way still has the text, so the receiver refuses until the repetition has come.
  const attempted = () => receiver.requests.flatMap(({ events }) => events.map(({ data }) => data));
  await eventually(attempted).toContainEqual(expect.objectContaining({ id: 'a', isErased: true }));
  receiver.misbehave = undefined;
  await eventually(() => receiver.dataOf('message.sent')).toHaveLength(3);
  expect(receiver.dataOf('message.sent').flatMap(({ body }) => body ?? [])).toEqual(['b']);
});

test('conversations beyond the limit are counted, and logged once', async () => {
  const webhooks = { ...(await Receiver.open()).settings, missed: true };
  const extensions = [{ name: 'far', service: () => ({ domain: 'far.localhost', receive: () => {} }) }];
  const { server, log } = await withBackend({ webhooks, extensions, metrics: true, offline: { limit: 2_000 } });
  for (let n = 0; n < 1_003; n += 1)
    server.send(`<message from="${n}@far.localhost" to="${juliet}" type="chat"><body>Hello</body></message>`);
  await eventually(() => server.metrics()).toMatch(/^waystate_conversations_forgotten_total 3$/m);
  const lines = log.lines.filter(({ sentence }) => sentence.includes('unread conversations'));
  expect(lines).toMatchObject([{ level: 'warn', facts: { account: juliet, limit: 1_000 } }]);
});

test("a membership without grantedBy counts as its creator's doing", async () => {
  const store = memoryStore();
  const affiliations = [{ jid: jid(juliet), affiliation: 'member', exit: 'never-entered' }] as const;
  for (const name of ['romeo', 'shop']) {
    const room = { room: jid(`${name}@rooms.localhost`), creator: jid(`${name}@localhost`) };
    const record = { ...room, options: { 'muc#roomconfig_persistentroom': ['1'] }, affiliations };
    await store.perform({ op: 'room.write', record, listing: { ...room, name, isPublic: false } });
  }
  const { online, send, lines } = await withBackend({ store });
  for (const from of ['romeo', 'shop']) await send({ from, to: `${from}@rooms.localhost`, body: 'Pay' });
  const client = await online('juliet');
  client.send('<iq type="set" id="b"><block xmlns="urn:xmpp:blocking"><item jid="romeo@localhost"/></block></iq>');
  await until(client, 'id="b"');
  expect(await lines('juliet')).toEqual(['shop 1 Pay']);
});
