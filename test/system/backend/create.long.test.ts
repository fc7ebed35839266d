/** Creating conversations, and marking them as read. Not here: crashes, workers and nodes (processes.long.test.ts).
 *  @module */
import { expect, test } from 'vitest';
import { wrapStore } from '../../../src/core/store/wrap.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { writeRoom } from '../../../properties/random/world/contents.ts';
import type { StoreRequest } from '../../../src/core/store/store.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { drain, joining, temporaryFolder, until } from '../../src/embedded/embedded.ts';
import type { MissedEvent } from '../../../src/core/application/chat-event.ts';
import { Receiver } from '../../src/server/webhooks/receiver.ts';
import { conversationName } from '../../../src/core/modules/rooms/creation.ts';
import { display, marker, say, withBackend } from './backend.ts';

const order = { id: 'order-17', members: ['juliet', 'romeo'] };
const [name, room] = ['order-17+72a90ea3', 'order-17+72a90ea3@rooms.localhost'];

test('no client is there first, only members enter, and none of them owns it', async () => {
  const { server, call, online, log } = await withBackend();
  const [romeo, shop] = [await online('romeo'), await online('shop')];
  for (const spelling of [name, name.toUpperCase().replace('+', '＋')]) {
    romeo.send(joining(spelling, 'R'));
    expect(await drain(romeo)).toContain('<not-allowed');
  }
  shop.send(joining('order-17+00000000', 'S'));
  expect(await drain(shop)).toContain('code="201"');
  expect(await call('conversations.create', { ...order, name: 'Order 17' })).toEqual({ room, isNew: true });
  expect((await until(romeo, '<invite')).attrs.from).toBe(room);
  romeo.send(joining(name, 'R'));
  expect(String(await until(romeo, 'code="110"'))).toContain('affiliation="member"');
  shop.send(joining(name, 'S'));
  expect(await drain(shop)).toContain('<registration-required');
  const destruction = '<query xmlns="http://jabber.org/protocol/muc#owner"><destroy/></query>';
  romeo.send(`<iq type="set" id="d" to="${room}">${destruction}</iq>`);
  expect(await drain(romeo)).toContain('<forbidden');
  expect(await server.rooms.describe(name)).toMatchObject({
    settings: { name: 'Order 17', membersOnly: true, public: false, archived: true, whois: 'moderators' },
  });
  expect(log.lines.filter(({ level }) => level === 'error')).toEqual([]);
});

test('a repetition only adds members, and another id is another room', async () => {
  const { server, call, online } = await withBackend();
  const juliet = await online('juliet');
  await call('conversations.create', { ...order, name: 'first' });
  await server.rooms.setMembers(name, { romeo: 'outcast' });
  await until(juliet, '<invite');
  const again = { id: order.id, members: ['romeo', 'shop', 'Shop@localhost'], name: 'second' };
  for (const input of [order, again]) expect(await call('conversations.create', input)).toEqual({ room, isNew: false });
  expect(await drain(juliet)).not.toContain('<invite');
  const { settings, members } = (await server.rooms.describe(name)) ?? {};
  expect([settings?.name, members]).toEqual([
    'first',
    { 'juliet@localhost': 'member', 'romeo@localhost': 'outcast', 'shop@localhost': 'member' },
  ]);
  for (const [id, escaped] of [
    ['Order-17', '%4frder-17'],
    ['%4frder-17', '%254frder-17'],
    ['a/b@c é', 'a%2fb%40c%20%c3%a9'],
  ]) {
    const other = `${conversationName(escaped!)}@rooms.localhost`;
    expect(await call('conversations.create', { ...order, id })).toEqual({ room: other, isNew: true });
  }
});

const registration = (nick: string): string =>
  `<iq type="set" id="r" to="${room}"><query xmlns="jabber:iq:register"><x xmlns="jabber:x:data" type="submit">`
  + '<field var="FORM_TYPE" type="hidden"><value>http://jabber.org/protocol/muc#register</value></field>'
  + `<field var="muc#register_roomnick"><value>${nick}</value></field></x></query></iq>`;

test('nobody else registers or enters with a reserved nick, also after a restart', async () => {
  const data = temporaryFolder();
  const first = await withBackend({ data });
  await first.call('conversations.create', { ...order, nicks: { juliet: 'Seller' } });
  await first.call('conversations.create', order);
  await first.server.stop();
  const { online } = await withBackend({ data }, 'second');
  const [juliet, romeo] = [await online('juliet'), await online('romeo')];
  for (const attempt of [registration('seller'), joining(name, 'SELLER')]) {
    romeo.send(attempt);
    expect(String(await until(romeo, '<error'))).toContain('<conflict');
  }
  juliet.send(joining(name, 'Seller'));
  expect((await until(juliet, 'code="110"')).attrs.from).toBe(`${room}/Seller`);
});

test('a repetition takes a nick from a member only if it gives him another, and he is not using it', async () => {
  const { call, online } = await withBackend();
  const reserve = (nicks: object) => call('conversations.create', { ...order, nicks });
  const romeo = await online('romeo');
  await reserve({});
  romeo.send(registration('Seller'));
  await until(romeo, 'id="r"');
  await expect(reserve({ juliet: 'Seller' })).rejects.toThrow(/^409 .* romeo@localhost has the nick 'Seller'/);
  await reserve({ juliet: 'Seller', romeo: 'Buyer' });
  romeo.send(joining(name, 'Seller'));
  expect(await drain(romeo)).toContain('<conflict');
  romeo.send(joining(name, 'Buyer'));
  await until(romeo, 'code="110"');
  await expect(reserve({ juliet: 'Buyer', romeo: 'Seller' })).rejects.toThrow(/^409 .* romeo/);
});

test('a refusal names its field and creates nothing, and the room of a user is not taken over', async () => {
  const store = memoryStore();
  await store.perform(writeRoom('old+cba06b57@rooms.localhost', 'romeo@localhost' as BareJid));
  const { server, call } = await withBackend({ store, rooms: { limits: { affiliations: 2 } } });
  for (const [input, refusal] of [
    [{ id: '' }, '400 "id" must be a text that is not empty.'],
    [{ id: 'É'.repeat(200) }, '400 "id" is too long'],
    [{ id: '\ud800' }, '400 "id" contains a control character.'],
    [{ name: 'x'.repeat(9_999) }, '400 "name" has more than'],
    [{ nicks: ['J'] }, '400 "nicks" must be a JSON object.'],
    [{ nicks: { shop: 'S' } }, '400 "nicks": shop@localhost is not in "members".'],
    [{ nicks: { juliet: 'J', Juliet: 'K' } }, 'is named twice'],
    [{ nicks: { juliet: 'Seller', romeo: 'seller ' } }, 'romeo@localhost has the nick of another member'],
    ...[7, ' ', '\u0000', 'x'.repeat(999)].map((juliet) => [{ nicks: { juliet } }, 'needs a text of 1 to'] as const),
    [{ members: 'juliet' }, '"members"'],
    [{ members: [] }, '400 "members" must have from 1 to 2 users.'],
    [{ members: ['juliet', 'romeo', 'shop'] }, '400 "members" must have from 1 to 2 users.'],
    [{ members: ['juliet', 'a b'] }, '400 "members": \'a b\' is neither'],
    [{ members: ['@localhost'] }, '400 "members": '],
    [{ members: ['juliet@example.org'] }, '400 "members": \'juliet@example.org\' is not an address of localhost.'],
    [{ members: ['juliet', 'nobody'] }, '404 "members": there is no account nobody@localhost.'],
    [{ id: 'old' }, '409 old+cba06b57@rooms.localhost: A user has created it.'],
  ] as const)
    await expect(call('conversations.create', { ...order, ...input })).rejects.toThrow(refusal);
  expect((await server.rooms.list()).map(({ jid }) => jid)).toEqual(['old+cba06b57@rooms.localhost']);
  await call('conversations.create', order);
  await expect(call('conversations.create', { ...order, members: ['shop'] })).rejects.toThrow(/^429 .* affiliations/);
});

test('one write stores the room with its members, and a repetition makes up for one that has failed', async () => {
  const inner = memoryStore();
  const written: number[] = [];
  const perform: typeof inner.perform = (request) => {
    const asked = request as StoreRequest;
    const isFirst = asked.op === 'room.write' && written.push(asked.record.affiliations.length) === 1;
    return isFirst ? Promise.reject(new Error('the disk is full')) : inner.perform(request);
  };
  const { call } = await withBackend({ store: wrapStore(inner, (request) => perform(request)) });
  await expect(call('conversations.create', order)).rejects.toThrow(/^500/);
  expect(await call('conversations.create', order)).toMatchObject({ room });
  expect(written).toEqual([2, 2]);
  expect((await inner.perform({ op: 'room.read', room: room as BareJid }))?.affiliations).toHaveLength(2);
});

test('a read position only moves forward, reaches her clients, and not the other side', async () => {
  const { call, send, lines, online } = await withBackend();
  const [juliet, romeo] = [await online('juliet'), await online('romeo')];
  const chat = { account: 'juliet', with: 'romeo' };
  const mark = (archiveId?: string, input = chat) => call('conversations.markRead', { ...input, archiveId });
  await mark();
  const ids: (string | undefined)[] = [];
  for (const body of ['a', 'b', 'c', 'd']) ids.push((await send({ from: 'romeo', to: 'juliet', body })).archiveId);
  await display(juliet, 'romeo@localhost', ids[1]);
  await mark(ids[0]);
  expect(await lines('juliet')).toEqual(['romeo 2 d']);
  const subscription = '<subscribe node="urn:xmpp:mds:displayed:0" jid="juliet@localhost"/>';
  juliet.send(`<iq type="set" id="s"><pubsub xmlns="http://jabber.org/protocol/pubsub">${subscription}</pubsub></iq>`);
  await say(juliet, 'romeo@localhost', marker('unknown', 'received'));
  await drain(romeo);
  await Promise.all([mark(), mark(ids[2])]);
  expect(await lines('juliet')).toEqual(['romeo 0 d']);
  expect(await drain(juliet)).toContain(`<stanza-id id="${ids[3]}" by="juliet@localhost"`);
  expect(await drain(romeo)).not.toContain('displayed');

  await call('conversations.create', { ...order, members: ['romeo'] });
  const other = (await send({ from: 'shop', to: 'juliet', body: 'e' })).archiveId;
  for (const id of [other, 'unknown']) await expect(mark(id)).rejects.toThrow(/^404 "archiveId"/);
  await expect(mark(undefined, { ...chat, with: room })).rejects.toThrow(/^403/);
  await expect(mark(undefined, { ...chat, with: 'a b' })).rejects.toThrow(/^400 "with"/);
  await expect(mark(undefined, { ...chat, account: 'a b' })).rejects.toThrow(/^400 "account"/);
  await expect(mark(undefined, { ...chat, account: 'nobody' })).rejects.toThrow(/^404/);
  expect(await lines('juliet')).toEqual(['shop 1 e', 'romeo 0 d']);
});

test('once a backend has marked a conversation as read, its next message is reported as missed', async () => {
  const receiver = await Receiver.open();
  const { call, send } = await withBackend({ webhooks: { ...receiver.settings, missed: true } });
  const missedBy = (user: string, type: string): unknown[] =>
    (receiver.events as unknown as MissedEvent[])
      .filter((event) => event.type === 'message.missed' && event.data.user === user && event.data.type === type)
      .map(({ data }) => data.archiveId);
  await call('conversations.create', order);
  for (const [to, other] of [
    ['juliet', 'romeo'],
    [room, room],
  ]) {
    const write = async () => (await send({ from: 'romeo', to, body: 'Hello?' })).archiveId;
    const missed = (): unknown[] => missedBy('juliet@localhost', to === room ? 'groupchat' : 'chat');
    const first = await write();
    await expect.poll(missed, { timeout: 30_000 }).toEqual([first]);
    if (to === room) await call('conversations.create', { ...order, members: ['shop'] });
    await write();
    await call('conversations.markRead', { account: 'juliet', with: other });
    // In a group the position overtakes the round of the second message. The shop's event shows that this has run.
    if (to === room)
      await expect.poll(() => missedBy('shop@localhost', 'groupchat'), { timeout: 30_000 }).toHaveLength(1);
    const third = await write();
    await expect.poll(missed, { timeout: 30_000 }).toEqual([first, third]);
  }
});
