/** What an edition sets and refuses, and what `wrapStore` keeps. Not here: delivery with an edition
 *  (docs/ways-to-embed.long.test.ts). @module */
import { describe, expect, onTestFinished, test } from 'vitest';
import { withEdition } from '../../../src/core/config/edition.ts';
import { capabilitiesOf, optInCapabilities } from '../../../src/core/store/capabilities.ts';
import * as waystate from '../../../src/index.ts';
import type { Core, Edition, HubOptions, Store } from '../../../src/index.ts';
import * as bundle from '../../../src/machine-formats/bundle/entry.ts';
import { KeptLog } from '../runtime/running.ts';
import { Connection } from '../../support/world/connection.ts';
import { chat, embedded, until } from './embedded.ts';

const { createCore, createHub, deriveCredentials, initialAccount, memoryStore, startTestServer, wrapStore } = waystate;
const edition = '0.10';
const released = { domain: 'localhost', ...waystate.defaultConfig };
const config = { ...released, edition } as const;

function plainStore(flags = {}, inner: Store = memoryStore()): Store {
  return { ...flags, perform: (request) => inner.perform(request), close: () => inner.close() };
}

/** Gives the log of a start. */
async function start(core: Core, store: Store): Promise<string> {
  const [log, authenticator] = [new KeptLog(), waystate.saslAuthenticator({ store })];
  const options = { core, store, log, authenticator, deriveCredentials, domain: 'localhost', listeners: [] };
  await (await waystate.startServer(options)).stop();
  return log.lines.map(({ sentence }) => sentence).join();
}

test.each<[string, (edition: Edition) => unknown]>([
  ['initialAccount', (edition) => initialAccount({ edition })],
  ['the bundle', (edition) => bundle.initialAccount(JSON.stringify({ edition }))],
  ['createHub', (edition) => createHub({ edition })],
  ['createCore', (edition) => createCore({ ...config, edition }, [])],
  ['createServer', (edition) => embedded({ edition })],
  ['startTestServer', (edition) => startTestServer({ edition })],
])('%s refuses an unknown edition, and names the known ones', async (_, make) => {
  for (const unknown of ['0.6', 0.7, 'toString', null])
    await expect(Promise.resolve(unknown as Edition).then(make)).rejects.toThrow(/editions.*'0\.7'/);
});

test('a key that is set wins over the edition, and an undefined one does not', () => {
  const { settings } = initialAccount({ edition, storeRanges: false, queueLimit: 50, pageSize: 5, window: undefined });
  expect([settings.storeRanges, settings.queueLimit, settings.window]).toEqual([undefined, 50, 50]);
  const given = { ...config, promptAcks: false, indexesRooms: false, awaitsLogin: undefined as never };
  expect(withEdition(given, memoryStore())).toMatchObject({ ...given, awaitsLogin: true, pagesAccounts: true });
});

test("a hub keeps a room's message in a log, unless it is told otherwise or its store is wrapped", async () => {
  async function copies(options: HubOptions<string, string>, isWrapped = false): Promise<number> {
    const inner = waystate.createMemoryHubStore();
    const bound = (_: object, name: keyof typeof inner): unknown => inner[name]?.bind(inner);
    const store = isWrapped ? new Proxy<typeof inner>(inner, { get: bound }) : inner;
    const hub = createHub({ ...options, store, persistent: () => true });
    await hub.join('juliet', 'ball');
    await hub.send({ room: 'ball' }, 'Welcome');
    await hub.stop();
    return (await inner.load('juliet')).messages.length;
  }
  const counts = [copies({ edition }), copies({ edition, roomLogs: false }), copies({ edition }, true), copies({})];
  expect(await Promise.all(counts)).toEqual([0, 1, 1, 1]);
});

test('a silent client of the test server gets a message while the clock stands', async () => {
  const server = await startTestServer({ edition, accounts: { juliet: 'secret' } });
  onTestFinished(() => server.stop());
  const open = () => Connection.open(new URL(server.url).host, 'plain');
  const [silent, writer] = [await open(), await open()];
  for (const client of [silent, writer]) await client.logIn('juliet', 'secret');
  writer.send(chat('juliet', 'hello'));
  expect((await until(silent, 'hello')).name).toBe('message');
});

describe('a store that lacks a capability', () => {
  const remedy = /wrapStore.*set offlineRanges: true/;

  test('is refused with an edition, if it would repeat messages', async () => {
    expect(() => createCore(config, [], plainStore())).toThrow(remedy);
    await expect(embedded({ edition, store: { ...memoryStore() } })).rejects.toThrow(remedy);
    const { core } = new waystate.Monitors(createCore(config, []));
    await expect(start(core, plainStore())).rejects.toThrow(remedy);
  });

  test('is refused by a core that counts on more, and taken by one that knows it', async () => {
    const store = plainStore({ offlineRanges: true });
    await expect(start(createCore(config, []), store)).rejects.toThrow(/indexesRooms.*keepsNodes.*third argument/);
    expect(await start(createCore(config, [], store), store)).toContain('the store lacks indexesRooms');
  });

  test('is warned of once without an edition', async () => {
    const { logged, online } = await embedded({ store: { ...memoryStore() } });
    await online('juliet');
    expect(logged('warn')).toEqual([expect.stringMatching(/lacks offlineRanges.*messages again.*wrapStore/)]);
  });
});

test('the log recommends the edition to a core that would repeat messages', async () => {
  expect(await start(createCore(released, []), memoryStore())).toContain("set edition: '0.10'");
  expect(await start(createCore(config, []), memoryStore())).toBe('');
});

describe('wrapStore', () => {
  const passing = (store: Store) => wrapStore(store, (request, next) => next(request), { edition });

  test.for([undefined, '0.7'] as const)('with the edition %s, lacks what its function has never seen', (earlier) => {
    const store = wrapStore(memoryStore(), (request, next) => next(request), { edition: earlier });
    expect(capabilitiesOf(store)).toEqual({ ...optInCapabilities, sharesEvents: undefined });
    expect(() => wrapStore(store, () => {}, { edition: '8' as never })).toThrow(RangeError);
  });

  test('keeps the flags of its store, adds none, and leaves none to a copy', () => {
    expect(capabilitiesOf(passing(passing(memoryStore())))).toEqual(optInCapabilities);
    expect(Object.keys(passing(memoryStore())).sort()).toEqual(Object.keys(memoryStore()).sort());
    expect(capabilitiesOf(passing(plainStore({ offlineRanges: true })))).toEqual({ offlineRanges: true });
    expect(capabilitiesOf({ ...passing(memoryStore()), ...plainStore() })).toEqual({});
  });

  test('is given every operation that reaches the store', async () => {
    const [inside, outside]: [string[], string[]] = [[], []];
    const noting = (store: Store, seen: string[]) => wrapStore(store, (each, next) => seen.push(each.op) && next(each));
    const { server, online } = await embedded({ edition, store: noting(noting(memoryStore(), inside), outside) });
    await online('juliet');
    await server.rooms.create('board');
    await server.admin.rooms.list({});
    await server.admin.accounts.list({});
    expect(outside).toEqual(inside);
    expect(outside).toEqual(expect.arrayContaining(['room.page', 'account.page']));
  });

  test('rejects with what the middleware throws, and refuses wrong arguments', async () => {
    const store = wrapStore(memoryStore(), () => expect.fail('no entry'));
    await expect(store.perform({ op: 'room.list', domain: '' })).rejects.toThrow('no entry');
    expect(() => wrapStore(store, {} as never)).toThrow('a function (request, next)');
  });
});
