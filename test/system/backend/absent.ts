/** What an absent user gets, and what her application is told, when messages are erased and memberships end. With two
 *  shards, her name and the sender's have different homes, and the rooms have both. @module */
import { expect } from 'vitest';
import { conversationName } from '../../../src/core/modules/rooms/creation.ts';
import { shardOf } from '../../../src/core/store/shards.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { nameAt } from '../../src/cluster/workers/serving.ts';
import { drain, joining, until } from '../../src/embedded/embedded.ts';
import { eventually, type Receiver } from '../../src/server/webhooks/receiver.ts';
import type { Connection } from '../../support/world/connection.ts';
import { correction, publish, say, type backendOf } from './backend.ts';

/** Half of it has room for the events of {@link eraseWaitingEvents}. */
export const offline = { limit: 20 };
export const unarchived = '<no-permanent-store xmlns="urn:xmpp:hints"/>';

/** A server with that limit and with `webhooks.missed`. The token has all scopes. */
export interface Site extends ReturnType<typeof backendOf> {
  readonly receiver: Receiver;
  readonly connect: () => Promise<Connection>;
}

export async function addUser({ call }: Site, name: string, shard = 1): Promise<string> {
  const account = `${nameAt(shard, name)}@localhost`;
  await call('accounts.add', { account, password: 'a long secret' });
  return account;
}

export async function logIn({ connect }: Site, account: string, resource = 'app'): Promise<Connection> {
  const client = await connect();
  await client.logIn(account.replace(/@.*/, ''), 'a long secret', resource);
  return client;
}

/** All that a new client with presence reads before a new message. */
async function storedFor(site: Site, account: string, from: string): Promise<string> {
  const client = await logIn(site, account);
  client.send('<presence/>');
  let read = await drain(client);
  await site.send({ from, to: account, body: 'The end' });
  while (!read.includes('The end')) read += await client.element();
  client.drop();
  return read;
}

/** An id for a conversation at the other home than hers. */
const farId = (id: string): string =>
  shardOf(`${conversationName(id)}@rooms.localhost`, 2) === 0 ? id : farId(`${id}x`);

const create = async ({ call }: Site, id: string, ...members: readonly string[]): Promise<string> =>
  ((await call('conversations.create', { id, members })) as unknown as { room: string }).room;

export async function eraseWhatWaits(site: Site): Promise<void> {
  const [from, other, to] = [await addUser(site, 'rude', 0), await addUser(site, 'kind'), await addUser(site, 'away')];
  const [rude, kind] = [await logIn(site, from), await logIn(site, other)];
  const erase = (id: string) => site.call('messages.erase', { from, to, id });
  await say(rude, to, `<body>insult</body>${unarchived}`, 'a');
  await say(rude, to, correction('a', 'insult') + unarchived, 'a2');
  await say(rude, to, correction('a2', 'insult') + unarchived, 'a3');
  await say(kind, to, `<body>same id as ${from}</body>${unarchived}`, 'a');
  await say(rude, to, `<body>harmless</body>${unarchived}`, 'h');
  for (const id of ['b', 'c']) {
    await say(rude, to, '<body>insult</body>', id);
    await say(rude, to, correction(id, 'insult') + unarchived, `${id}2`);
  }
  const counts = [await erase('a'), await erase('a'), await erase('b'), await erase('c2'), await erase('c')];
  expect(counts).toEqual([3, 0, 2, 2, 0].map((erased) => ({ erased })));
  await expect(erase('unknown')).rejects.toThrow(/^404/);
  const read = await storedFor(site, to, other);
  expect(read.match(/(?<=<body>)\w+/g)).toEqual(['same', 'harmless', 'The']);
  expect(read.match(/(?<=<retract [^>]*id=")\w+/g)).toEqual(['a', 'b', 'c']);
}

export async function keepBesideInvitations(site: Site): Promise<void> {
  const [from, to] = [await addUser(site, 'caller', 0), await addUser(site, 'busy')];
  const invite = async (prefix: string): Promise<void> => {
    for (let n = 0; n <= offline.limit; n += 1) await create(site, `${prefix}${n}`, to);
  };
  await site.send({ from, to, body: 'Call me' });
  await invite('stored');
  const page = await logIn(site, to, 'page');
  await invite('live');
  await until(page, `live${offline.limit}`);
  await drain(page);
  const read = await storedFor(site, to, from);
  expect(read).toContain('Call me');
  expect(read).toContain(`live${offline.limit}`);
}

/** Sends a message, and waits for its `message.missed`. */
async function sendMailed({ send, receiver }: Site, from: string, to: string, body = 'Hello') {
  const { id } = await send({ from, to, body });
  await eventually(() => JSON.stringify(receiver.events.filter(({ type }) => type.endsWith('.missed')))).toContain(id);
  return { from, to, id };
}

export async function eraseWaitingEvents(site: Site): Promise<void> {
  const { call } = site;
  const [from, account] = [await addUser(site, 'author', 0), await addUser(site, 'subscriber')];
  const conversation = { id: farId('subscribed'), members: [account], subscribe: true };
  const { room } = (await call('conversations.create', conversation)) as unknown as { room: string };
  const insult = () => sendMailed(site, from, room, 'insult');
  for (const operation of ['messages.retract', 'messages.erase']) await call(operation, await insult());
  const last = await insult();
  await call('messages.correct', { ...last, body: 'insult again' });
  await site.send({ from, to: room, body: 'harmless' });
  await call('rooms.setMember', { room, account, affiliation: 'none' });
  await call('messages.erase', last);
  await call('conversations.create', conversation);
  await sendMailed(site, from, room);
  expect((await storedFor(site, account, from)).match(/insult|harmless|Hello/g)).toEqual(['harmless', 'Hello']);
}

/** The agent's page has read the texts, the courier is away, and the clerk's phone has not acknowledged them. */
export async function eraseWithoutRoom(site: Site): Promise<void> {
  const { call } = site;
  const from = await addUser(site, 'customer', 0);
  const members = [await addUser(site, 'agent'), await addUser(site, 'courier'), await addUser(site, 'clerk')];
  const [agent = '', courier = '', clerk = ''] = members;
  const conversation = { id: farId('ticket'), members, subscribe: true };
  const { room } = (await call('conversations.create', conversation)) as unknown as { room: string };
  const [page, phone] = [await logIn(site, agent, 'page'), await logIn(site, clerk, 'phone')];
  phone.send(`<enable xmlns="${NS.streamManagement}"/>`);
  await until(phone, '<enabled');
  const secret = { from, to: room, id: (await site.send({ from, to: room, body: 'secret' })).id };
  await call('messages.correct', { ...secret, body: 'secret again' });
  await site.send({ from, to: room, body: 'harmless' });
  await Promise.all([until(page, 'harmless'), until(phone, 'harmless')]);
  await drain(page);
  await call('rooms.destroy', { room });
  await expect(call('messages.erase', { ...secret, from: agent })).rejects.toThrow(/^404/);
  expect([await call('messages.erase', secret), await call('messages.erase', secret)]).toEqual([
    { erased: 2 },
    { erased: 0 },
  ]);
  phone.drop();
  const texts = async (account: string) => (await storedFor(site, account, from)).match(/secret|harmless/g);
  expect([await texts(agent), await texts(courier), await texts(clerk)]).toEqual([null, ['harmless'], ['harmless']]);
}

export async function mailAgain(site: Site): Promise<void> {
  const { call } = site;
  const [from, seller] = [await addUser(site, 'buyer', 0), await addUser(site, 'seller')];
  const order = farId('order');
  const room = await create(site, order, from, seller);
  const mailed = (to: string) => sendMailed(site, from, to);
  for (const to of [seller, room])
    for (const operation of ['messages.retract', 'messages.erase']) await call(operation, await mailed(to));
  await Promise.all([mailed(seller), mailed(room)]);
  await call('rooms.setMember', { room, account: seller, affiliation: 'none' });
  await mailed(await create(site, order, from, seller));
  await call('rooms.destroy', { room });
  await mailed(await create(site, order, from, seller));

  const [banning, gone] = [await create(site, 'banning', seller), await create(site, 'gone', seller)];
  await call('rooms.setMember', { room: banning, account: seller, affiliation: 'outcast' });
  await call('rooms.destroy', { room: gone });
  const read = await storedFor(site, seller, from);
  expect(read.match(/(?<=<message [^>]*from=")[^"]*@rooms[^"]*/g)).toEqual([room]);
}

export async function hideRoomsOfBlocked(site: Site): Promise<void> {
  const [pest, friend] = [await addUser(site, 'pest', 0), await addUser(site, 'friend')];
  const account = await addUser(site, 'shy');
  const [his, friends, hers] = [await logIn(site, pest), await logIn(site, friend), await logIn(site, account)];
  const set = async (client: Connection, to: string, payload: string): Promise<void> => {
    client.send(`<iq type="set" id="set" to="${to}">${payload}</iq>`);
    expect((await until(client, 'id="set"')).attrs.type).toBe('result');
  };
  const blocking = (verb: string) =>
    set(hers, account, `<${verb} xmlns="${NS.blocking}"><item jid="${pest}"/></${verb}>`);
  const listed = async (more = {}) =>
    (await site.list({ account, ...more })).items
      .map(({ last }) => last.body)
      .sort()
      .join();
  await site.send({ from: pest, to: await create(site, 'real', account, pest), body: 'backend' });
  for (const [name, by] of Object.entries({ unasked: his, entered: his, marked: his, friendly: friends })) {
    const room = `${name}@rooms.localhost`;
    await site.call('rooms.create', { room, membersOnly: true });
    for (const owner of [pest, friend])
      await site.call('rooms.setMember', { room, account: owner, affiliation: 'owner' });
    for (const affiliation of ['member', 'admin'])
      await set(
        by,
        room,
        `<query xmlns="${NS.mucAdmin}"><item jid="${account}" affiliation="${affiliation}"/></query>`,
      );
    await site.send({ from: pest, to: room, body: name });
  }
  const unasked = { with: 'unasked@rooms.localhost' };
  hers.send(`<message to="${unasked.with}"><x xmlns="${NS.mucUser}"><decline to="${pest}"/></x></message>`);
  await until(his, '<decline');
  expect(await listed()).toBe('backend,entered,friendly,marked,unasked');
  await blocking('block');
  expect([await listed(), await listed(unasked)]).toEqual(['backend,friendly', '']);
  expect((await site.list({ account })).total).toBe(2);
  await blocking('unblock');
  expect(await listed(unasked)).toBe('unasked');
  await blocking('block');
  hers.send(`${joining('entered', 'Shy')}<presence to="entered@rooms.localhost/Shy" type="unavailable"/>`);
  await until(hers, 'type="unavailable"');
  await publish(hers, NS.bookmarks, 'marked@rooms.localhost', `<conference xmlns="${NS.bookmarks}"/>`);
  await eventually(listed).toBe('backend,entered,friendly,marked');
  await blocking('unblock');
  expect(await listed()).toContain('unasked');
}
