/** A removal goes on after a stop, a failure of the store, and the death of a command. Not here: a crash of the server
 *  at each request (properties/models/authority/removal.ts). @module */
import { expect, test } from 'vitest';
import { wrapStore } from '../../../src/core/store/wrap.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { writeContact, writeRoom } from '../../../properties/random/world/contents.ts';
import type { Store, StoreRequest } from '../../../src/core/store/store.ts';
import { deriveCredentials } from '../../../src/runtime/sasl/credentials.ts';
import { removeFromStore } from '../../../src/server/control/store-removal.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { chat, drain, embedded, temporaryFolder, until } from '../../src/embedded/embedded.ts';
import { quiet } from '../../support/world/sockets.ts';

const [account, juliet] = ['romeo@localhost', 'juliet@localhost'] as [BareJid, BareJid];
const credentials = await deriveCredentials('secret');
const patience = { timeout: 30_000 };
/** More than two batches. */
const numbers = [...Array(120).keys()];
const rooms = numbers.map((n) => `r${n}@rooms.localhost` as BareJid);
const contacts = numbers.map((n) => `c${n}@localhost` as BareJid);

/** A store in which Romeo has many rooms and contacts.
 *  @param memory it has only the operations that every store has */
async function filled(memory = false) {
  const inner: Store = memoryStore();
  for (const each of [account, ...contacts]) await inner.perform({ op: 'account.create', account: each, credentials });
  for (const room of rooms) await inner.perform(writeRoom(room, juliet, [account]));
  for (const contact of contacts) {
    await inner.perform(writeContact(account, contact, 'both'));
    await inner.perform(writeContact(contact, account, 'both'));
  }
  const hooks = new Map<string, () => unknown>();
  const perform: Store['perform'] = async (request) => {
    const hook = hooks.get(request.op);
    hooks.delete(request.op);
    if (hook !== undefined) await hook();
    return inner.perform(request);
  };
  const count = async (requests: StoreRequest[], word: string) =>
    (await Promise.all(requests.map((each) => inner.perform(each)))).filter((reply) =>
      JSON.stringify(reply).includes(word),
    ).length;
  const store = wrapStore(inner, (request) => perform(request));
  const data = temporaryFolder();
  return {
    inner,
    store,
    start: () => embedded({ store, openRegistration: true, ...(!memory && { data }) }),
    before: (op: string, work: () => unknown) => hooks.set(op, work),
    left: async () => ({
      exists: (await inner.perform({ op: 'account.read', account })).exists,
      rooms: await count(
        rooms.map((room) => ({ op: 'room.read', room })),
        account,
      ),
      contacts: await count(
        contacts.map((each) => ({ op: 'roster.read', account: each })),
        'both',
      ),
    }),
  };
}

const nothing = { exists: false, rooms: 0, contacts: 0 };
const fail = () => Promise.reject(new Error('the store is cut off'));

test.each([
  { memory: false, op: 'room.write', rest: { rooms: 70, contacts: 0 } },
  { memory: true, op: 'roster.write', rest: { rooms: 120, contacts: 70 } },
])('a stop waits for one batch, and the next server does the rest: %j', async ({ memory, op, rest }) => {
  const { start, before, left } = await filled(memory);
  const { server, online } = await start();
  const witness = await online('juliet');
  before(op, async () => {
    void server.stop();
    await until(witness, 'system-shutdown');
    witness.drop();
  });
  await expect(server.accounts.remove(account)).rejects.toThrow('stopped');
  await server.stop();
  expect(await left()).toEqual({ exists: true, ...rest });
  await start();
  await expect.poll(left, patience).toEqual(nothing);
});

test('after a failure the account stays shut, and the server goes on by itself', async () => {
  const { start, before, left } = await filled();
  const { server, connect } = await start();
  const { accounts } = server.admin;
  const judged = Promise.withResolvers<void>();
  before('roster.write', fail);
  before('account.remove', () => judged.promise);
  await expect(server.accounts.remove(account)).rejects.toThrow('the store has failed');
  await expect((await connect()).logIn('romeo', 'secret')).rejects.toThrow();
  await expect(accounts.enable({ account })).rejects.toThrow('is being removed');
  await expect(accounts.add({ account })).rejects.toThrow('already exists');
  judged.resolve();
  await expect.poll(left, patience).toEqual(nothing);
  await expect.poll(async () => JSON.stringify(await server.admin.server.audit({})), patience).toContain('delete-user');
});

test('a user who asks is answered after the last batch, and gets no message meanwhile', async () => {
  const { start, before, left } = await filled();
  const { online, logged } = await start();
  const [sender, romeo] = [await online('juliet'), await online('romeo')];
  let heard = '';
  before('room.write', async () => {
    sender.send(chat('romeo', 'late'));
    heard = await drain(sender);
  });
  romeo.send('<iq type="set" id="leave"><query xmlns="jabber:iq:register"><remove/></query></iq>');
  expect((await until(romeo, '"leave"')).attrs.type).toBe('result');
  expect(await left()).toEqual(nothing);
  expect(heard).toContain('service-unavailable');
  expect(logged('error')).toEqual([]);
});

test('a removal that could not be stored has taken nothing', async () => {
  const { start, before, left } = await filled();
  const { server, online } = await start();
  before('document.write', fail);
  await expect(server.accounts.remove(account)).rejects.toThrow('the store has failed');
  await online('romeo');
  expect(await left()).toEqual({ exists: true, rooms: 120, contacts: 120 });
});

test('another attempt spares the next account of the name, if the answer to the deletion was lost', async () => {
  const { inner, start, before, left } = await filled();
  const { server, online } = await start();
  before('account.remove', async () => {
    await inner.perform({ op: 'account.remove', account });
    await inner.perform({ op: 'account.create', account, credentials });
    await fail();
  });
  const reported = new Promise((resolve) => server.on('accountRemoved', resolve));
  await expect(server.accounts.remove(account)).rejects.toThrow('the store has failed');
  await reported;
  expect(await left()).toEqual({ ...nothing, exists: true });
  await online('romeo');
});

test('a server finishes what a command has begun while it was stopped', async () => {
  const { store, start, before, left } = await filled();
  before('room.read', fail);
  const removal = removeFromStore(account, store, { rooms: ['rooms.localhost'], log: quiet, keep: () => {} });
  await expect(removal).rejects.toThrow('the store has failed');
  expect(await left()).toMatchObject({ exists: true, contacts: 0 });
  await start();
  await expect.poll(left, patience).toEqual(nothing);
});
