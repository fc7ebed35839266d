/** What a backend sees of every kind of server. With two shards, Juliet and the room have another home than the
 *  shop. @module */
import { expect } from 'vitest';
import { nameAt } from '../../src/cluster/workers/serving.ts';
import { drain, joining, until } from '../../src/embedded/embedded.ts';
import { eventually, type Receiver } from '../../src/server/webhooks/receiver.ts';
import type { Connection } from '../../support/world/connection.ts';
import { display, marker, say, upload, type backendOf } from './backend.ts';

export const [shop, juliet, team] = [nameAt(0, 'shop'), nameAt(1, 'juliet'), nameAt(1, 'team', 'rooms.localhost')];
export const room = `${team}@rooms.localhost`;

type Backend = ReturnType<typeof backendOf>;

/** @param backends of a server that has both accounts and the room; with nodes, one at each
 *  @param client Juliet's */
export async function sendAndRead(backends: readonly [Backend, Backend], client: Connection): Promise<void> {
  const [{ send, lines, bodies, call }, other] = backends;
  client.send(joining(team, 'J'));
  await until(client, '<subject');
  async function sendOften(to: string, body: string) {
    const input = { from: shop, to, body, idempotencyKey: body };
    const answers = await Promise.all([...backends, ...backends].map((each) => each.send(input)));
    const message = await until(client, body);
    const ids = { id: message.attrs.id, archiveId: message.getChild('stanza-id')?.attrs.id };
    expect(answers).toMatchObject([ids, ids, ids, ids]);
    expect(answers.filter(({ isDuplicate }) => !isDuplicate)).toHaveLength(1);
    expect(await drain(client)).not.toContain(body);
    return ids;
  }
  const [paid, posted] = [await sendOften(juliet, 'paid'), await sendOften(room, 'paid')];
  const shipped = await sendOften(juliet, 'shipped');
  await expect(send({ from: shop, to: juliet, body: 'lost', idempotencyKey: 'paid' })).rejects.toThrow(/^409/);
  expect(await lines(juliet)).toEqual([`${shop} 2 shipped`, `${team} 1 paid`]);
  expect(await lines(shop)).toEqual([`${juliet} 0 shipped`]);
  await say(client, `${shop}@localhost`, marker(paid.id));
  await say(client, room, marker(posted.archiveId));
  expect(await other.lines(juliet)).toEqual([`${shop} 1 shipped`, `${team} 0 paid`]);
  await display(client, `${shop}@localhost`, shipped.archiveId);
  expect(await lines(juliet)).toEqual([`${shop} 0 shipped`, `${team} 0 paid`]);
  expect(await bodies({ account: shop, with: juliet })).toEqual(['shipped', 'paid']);
  expect((await call('messages.history', { with: room })).items).toMatchObject([
    { ...posted, from: `${shop}@localhost`, to: room, nick: shop },
  ]);

  await call('contacts.set', { account: juliet, contact: shop, name: 'Shop', groups: ['Orders'] });
  const contacts = async () => (await other.call('contacts.list', { account: juliet })).items;
  const contact = { contact: `${shop}@localhost`, name: 'Shop', groups: ['Orders'], subscription: 'both' };
  await expect.poll(contacts, { timeout: 60_000 }).toEqual([contact]);
  expect(await call('contacts.remove', { account: shop, contact: juliet })).toEqual({ isRemoved: true });
  expect(await contacts()).toEqual([]);

  const setBlock = (verb: string): Promise<string> => {
    const item = `<item jid="${shop}@localhost"/>`;
    client.send(`<iq type="set" id="b"><${verb} xmlns="urn:xmpp:blocking">${item}</${verb}></iq>`);
    return drain(client);
  };
  const offer = { from: shop, to: juliet, body: 'offer', idempotencyKey: 'offer' };
  await setBlock('block');
  await expect(send(offer)).rejects.toThrow(`403 ${juliet}@localhost has blocked the sender.`);
  await setBlock('unblock');
  expect(await other.send(offer)).toMatchObject({ isDuplicate: false });
  for (const account of [shop, juliet]) expect(await bodies({ account })).toEqual(['offer', 'shipped', 'paid']);
  for (const to of [juliet, room]) await edit(backends, client, to);
}

/** Corrects, retracts and erases a message, each at both backends. */
async function edit(backends: readonly [Backend, Backend], client: Connection, to: string): Promise<void> {
  const [{ send, call }, other] = backends;
  const parties = { from: shop, to };
  const before = await other.lines(juliet);
  const { id, archiveId: original } = await send({ ...parties, body: 'price 100' });
  async function once(name: string, input: object, element: string): Promise<void> {
    const answers = await Promise.all(backends.map((each) => each.call(name, { ...parties, ...input })));
    expect(answers.filter(({ isDuplicate }) => !isDuplicate)).toHaveLength(1);
    expect((await until(client, element)).attrs.id).toBe(answers[0]?.['id']);
  }
  const history = async (account: string) =>
    (await other.call('messages.history', { account, with: to === room ? to : account === shop ? to : shop })).items;
  await once('messages.correct', { id: original, body: 'price 120', idempotencyKey: 'price' }, '<replace');
  expect((await history(juliet))[0]).toMatchObject({ body: 'price 120', replaces: id, original });
  expect((await other.lines(juliet))[0]).toMatch(/ price 120$/);
  await once('messages.retract', { id }, '<retract');
  expect((await history(juliet))[0]).toMatchObject({ retracts: to === room ? original : id, original });
  expect(await other.lines(juliet)).toEqual(before);
  expect(await call('messages.erase', { ...parties, id })).toEqual({ erased: to === room ? 0 : 2 });

  const second = await send({ ...parties, data: { price: 130 } });
  expect(await other.call('messages.erase', { ...parties, id: second.archiveId })).toEqual({ erased: 1 });
  await until(client, '<retract');
  for (const account of [shop, juliet]) expect(JSON.stringify(await history(account))).not.toContain('price');
  expect(await other.lines(juliet)).toEqual(before);
}

/** Requests at the same time create one conversation, and a position that one backend has set holds for the other.
 *  @param backends as for {@link sendAndRead} */
export async function createAndMark(backends: readonly [Backend, Backend]): Promise<void> {
  const [{ send, call }, other] = backends;
  const order = { id: 'order', members: [shop, juliet] };
  const answers = await Promise.all([...backends, ...backends].map((each) => each.call('conversations.create', order)));
  expect(answers.map((each) => each['isNew']).sort()).toEqual([false, false, false, true]);
  const to = 'order+3eeb7e96@rooms.localhost';
  const { archiveId } = await send({ from: shop, to, body: 'one' });
  await send({ from: shop, to, body: 'two' });
  await call('conversations.markRead', { account: juliet, with: to, archiveId });
  expect(await other.lines(juliet)).toContain('order+3eeb7e96 1 two');
  await other.call('conversations.markRead', { account: juliet, with: to });
  expect(await other.lines(juliet)).toContain('order+3eeb7e96 0 two');
}

/** Each backend erases a message with its file and its event, whichever process has the file or sends webhooks.
 *  @param client Juliet's */
export async function eraseEverywhere(backends: readonly Backend[], client: Connection, receiver: Receiver) {
  receiver.misbehave = (response) => response.destroy();
  for (const [index, { call }] of backends.entries()) {
    const [file, id] = [await upload(client), `photo${index}`];
    await say(client, `${shop}@localhost`, `<body>unwanted</body>${file.link}`, id);
    await eventually(() => JSON.stringify(receiver.requests)).toContain(id);
    await eventually(() => call('messages.erase', { from: juliet, to: shop, id, deleteFiles: true })).toBeDefined();
    expect([await file.put(), await file.get()]).toEqual([403, 404]);
  }
  const erased = () =>
    receiver.requests
      .flatMap(({ events }) => events)
      .filter(({ data }) => 'isErased' in data && data.id?.startsWith('photo'));
  await eventually(() => new Set(erased().map(({ id }) => id)).size).toBe(backends.length);
  expect(JSON.stringify(erased())).not.toContain('unwanted');
  receiver.misbehave = undefined;
}
