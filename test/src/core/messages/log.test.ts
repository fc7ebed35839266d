/** What a log keeps, and in which order, when lines die, limits are reached and servers crash. Spec: DESIGN D33.
 *  @module */
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { Store } from '../../../../src/core/store/store.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';
import { sqliteStore } from '../../../../src/stores/sqlite/sqlite.ts';
import { InProcess } from '../../../support/world/in-process.ts';
import type { Client } from '../../../support/world/world.ts';

const RESUMABLE = '<enable xmlns="urn:xmpp:sm:3" resume="true"/>';
const OPT_OUT = '<presence><priority>-1</priority></presence>';
const UNARCHIVED = '<no-permanent-store xmlns="urn:xmpp:hints"/>';

let directory: ReturnType<typeof mkdtempDisposableSync> | undefined;

describe.each([
  ['memory', () => memoryStore()],
  [
    'SQLite',
    () =>
      sqliteStore({
        directory: (directory = mkdtempDisposableSync(join(tmpdir(), 'log-'))).path,
        synchronous: 'normal',
      }),
  ],
])('with the store in %s', (_, open) => {
  let store: { perform: Store['perform']; close: Store['close'] };
  let world: InProcess;
  let romeo: Client;
  let epoch: number;

  async function start(config = {}) {
    world = new InProcess({
      store,
      config: { archive: {}, recovery: { epoch: (epoch += 1), acrossRestarts: false }, ...config },
    });
    world.feed({ type: 'server.starting' });
    romeo = await world.connect('romeo', 'orchard');
  }

  async function send(client: Client, ...stanzas: string[]) {
    for (const xml of stanzas) client.send(xml);
    await world.settle();
    return client;
  }

  const logIn = async (resource: string, ...first: string[]) => send(await world.connect('juliet', resource), ...first);
  const write = (resource: string, id: string, more = '') =>
    send(romeo, `<message type="chat" id="${id}" to="juliet@localhost${resource}"><body>x</body>${more}</message>`);

  async function heard(client: Client, name = 'message') {
    const all = [];
    for (let next; (next = await client.next().catch(() => 'closed' as const)) !== 'closed';) all.push(next);
    return all.filter((each) => each.name === name).map(({ attrs }) => attrs.id ?? attrs['h']);
  }

  beforeEach(async () => {
    const opened = await open();
    [store, epoch] = [{ perform: (request) => opened.perform(request), close: () => opened.close() }, 0];
    world = new InProcess({ store });
    for (const name of ['juliet', 'romeo']) await world.account(name);
  });
  afterEach(async () => {
    await world.dispose();
    directory?.remove();
  });

  test.each([
    ['silence', ['recent', 'last']],
    ['reset', ['recent', 'last']],
    ['orderly', []],
  ] as const)('a line without acknowledgements that ends in %s gives back %j', async (end, again) => {
    await start();
    const laptop = await logIn('laptop', '<presence/>');
    await write('', 'old');
    await world.pass(11_000);
    await write('', 'recent');
    await send(laptop, '<iq type="get" id="alive"><ping xmlns="urn:xmpp:ping"/></iq>');
    await write('', 'last');
    const { stream } = world.core.standing().find(({ jid }) => jid === laptop.jid)!;
    world.feed({ type: 'stream.lost', stream, end });
    expect(await heard(await logIn('desk', '<presence/>'))).toEqual(again);
  });

  test('a script without presence takes nothing from the phone, also beyond the limit', async () => {
    await start({ offlineLimit: 5 });
    const [script, ids] = [await logIn('script'), Array.from({ length: 12 }, (_, index) => `m${index}`)];
    for (const id of ids) await write('', id);
    expect(await heard(script)).toEqual(ids);
    await send(script, '</stream:stream>');
    expect(await heard(await logIn('phone', '<presence/>'))).toEqual(ids);
  });

  test('a crash keeps an acknowledged message that the archive lacks', async () => {
    await start();
    (await logIn('phone', RESUMABLE, '<presence/>')).drop();
    await send(romeo, RESUMABLE);
    world.isStoreHeld = true;
    await write('', 'secret', UNARCHIVED);
    expect(await heard(await send(romeo, '<r xmlns="urn:xmpp:sm:3"/>'), 'a')).not.toContain('1');
    await world.releaseStore();
    expect(await heard(romeo, 'a')).toContain('1');
    await start();
    expect(await heard(await logIn('desk', '<presence/>'))).toEqual(['secret']);
  });

  test('a crash keeps the order of what a session held and what was stored', async () => {
    await start();
    (await logIn('desk', OPT_OUT, RESUMABLE)).drop();
    for (const id of ['1', '2', '3']) await write('/desk', id);
    await write('', '4');
    await start();
    expect(await heard(await logIn('phone', '<presence/>'))).toEqual(['1', '2', '3', '4']);
  });

  test('a message that arrives while the ledger is loaded follows the stored ones', async () => {
    await start();
    await write('', 'stored');
    const phone = await world.logIn('juliet');
    const { perform } = store;
    const loading = Promise.withResolvers<void>();
    store.perform = async (request) => {
      const reply = await perform(request);
      if (request.op !== 'inbox.load') return reply;
      romeo.send('<message type="chat" id="crossing" to="juliet@localhost"><body>x</body></message>');
      loading.resolve();
      return reply;
    };
    phone.send('<iq id="b" type="set"><bind xmlns="urn:ietf:params:xml:ns:xmpp-bind"/></iq><presence/>');
    await loading.promise;
    expect(await heard(phone)).toEqual(['stored', 'crossing']);
  });
});

test('a message whose addressee leaves while the archive takes it goes live to another client', async () => {
  const world = new InProcess({ config: { archive: {} } });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  const [phone, desk] = [await world.connect('juliet', 'phone'), await world.connect('juliet', 'desk')];
  phone.send('<presence/>');
  await phone.next();
  const [romeo, fates] = [await world.connect('romeo', 'orchard'), [] as string[]];
  world.core.observe({ onFate: ({ fate }) => void fates.push(fate) });
  world.isStoreHeld = true;
  romeo.send('<message id="m" to="juliet@localhost/desk" type="chat"><body>m</body></message>');
  desk.close();
  await world.releaseStore();
  expect([String(await phone.next()).includes('<delay'), fates]).toEqual([false, ['delivered']]);
  await world.dispose();
});

test('a client that withholds its count, and answers pings, gets every page (DESIGN D16)', async () => {
  const world = new InProcess({ config: { pageLength: 1 } });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  const romeo = await world.connect('romeo', 'orchard');
  for (const id of ['1', '2', '3']) romeo.send(`<message id="${id}" to="juliet@localhost"><body>.</body></message>`);
  const [phone, ids] = [await world.connect('juliet', 'phone'), [] as unknown[]];
  phone.send(`${RESUMABLE}<presence/>`);
  for (let round = 0; round < 10; round += 1) {
    for (let next; (next = await phone.next().catch(() => undefined)) && next !== 'closed';) {
      if (next.name === 'message') ids.push(next.attrs.id);
      else if (next.name === 'r') phone.send('<a xmlns="urn:xmpp:sm:3" h="0"/>');
      else if (next.getChild('ping')) phone.send(`<iq type="result" id="${next.attrs.id}"/>`);
    }
    await world.pass(2_000);
  }
  expect(ids).toEqual(['1', '2', '3']);
  await world.dispose();
});

test('a silent login keeps no more than 4 MiB of texts', async () => {
  const world = new InProcess({ config: { archive: {} } });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  const [romeo] = [await world.connect('romeo', 'orchard'), await world.connect('juliet', 'script')];
  for (let n = 0; n < 40; n += 1) {
    romeo.send(`<message to="juliet@localhost/script" type="chat"><body>${'x'.repeat(200_000)}</body></message>`);
    await world.settle();
  }
  expect([...world.core.places()].filter(({ machine }) => machine === 'message')).toHaveLength(21);
  await world.dispose();
});
