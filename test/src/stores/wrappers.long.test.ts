/** A program's wrapper around a built-in store keeps what it has inherited, and gains nothing that bypasses it.
 *  @module */
import { describe, expect, onTestFinished, test } from 'vitest';
import { capabilitiesOf, optInCapabilities } from '../../../src/core/store/capabilities.ts';
import type { AnyRequest } from '../../../src/core/store/operations.ts';
import { memoryStore, sqliteStore, type FullStore } from '../../../src/index.ts';
import { withBackend } from '../../system/backend/backend.ts';
import { embedded, joining, temporaryFolder, until } from '../embedded/embedded.ts';

type Perform = (request: AnyRequest) => Promise<unknown>;
type Wrap = (store: FullStore, own: { readonly perform: Perform }) => unknown;

const performOf = (store: FullStore): Perform => store.perform.bind(store) as Perform;

const forms = Object.entries<Wrap>({
  'a spread': (store, own) => ({ ...store, ...own }),
  'Object.create': (store, own) => Object.assign(Object.create(store) as object, own),
  'a copy of the descriptors': (store, own) =>
    Object.assign(Object.defineProperties({}, Object.getOwnPropertyDescriptors(store)), own),
  'a subclass': (store, { perform, ...flags }) => {
    class Wrapper {
      perform(request: AnyRequest) {
        return perform(request);
      }
    }
    Object.setPrototypeOf(Wrapper.prototype, store);
    return Object.assign(new Wrapper(), flags);
  },
  'a proxy': (store, own) => new Proxy(store, { get: (_, key): unknown => Reflect.get(key in own ? own : store, key) }),
  'a proxy with another target': (store, own) =>
    new Proxy(own, {
      get: (_, key): unknown => Reflect.get(key in own ? own : store, key),
      has: (_, key) => key in store,
    }),
  // This one changes the store, so it comes last.
  'an assignment': (store, own) => Object.assign(store, own),
});

/** What a spread copied in 0.4.0, but for `pagesAccounts`. A flag that joins these reaches released wrappers. */
const inherited = [
  'keepsArchives',
  'keepsNodes',
  'surveysKeys',
  'servesBackends',
  'keepsOrigin',
  'keepsRecoveryNotes',
  'keepsEvents',
] as const;

/** Keeps rooms apart, by the operations that every release has had. */
function withOwnRooms(rest: Perform): Perform {
  const table = performOf(memoryStore());
  return (request) => (/^room\.(list|read|write|remove)$/.test(request.op) ? table : rest)(request);
}

test.each([
  ['memory', async () => memoryStore()],
  ['SQLite', () => sqliteStore({ directory: temporaryFolder() })],
])('the store in %s has every capability, and its wrappers have none', async (_, open) => {
  const store: FullStore = await open();
  onTestFinished(() => store.close());
  expect([store.indexesRooms, store.pagesAccounts, capabilitiesOf(store)]).toEqual([true, true, optInCapabilities]);
  expect(Object.entries(store).flatMap(([key, value]) => (value === true ? key : []))).toEqual(inherited);
  for (const [name, wrap] of forms)
    expect(capabilitiesOf(wrap(store, { perform: performOf(store) }) as FullStore), name).toEqual({});
});

describe.each(forms)('a wrapper by %s', (_, wrap) => {
  function wrapped(change: (rest: Perform) => Perform, flags = {}): FullStore {
    const store = memoryStore();
    return wrap(store, { ...flags, perform: change(performOf(store)) }) as FullStore;
  }

  test('keeps the flags that it has inherited, and has the capability that it names', () => {
    const store = wrapped((rest) => rest, { indexesRooms: true, pagesAccounts: false });
    expect(inherited.filter((flag) => flag in store && store[flag])).toEqual(inherited);
    expect(capabilitiesOf(store)).toEqual({ indexesRooms: true });
  });

  test('keeps a stranger out of its own room after a restart', async () => {
    const options = { store: wrapped(withOwnRooms), data: temporaryFolder() };
    const { server } = await embedded(options);
    await server.accounts.create('juliet', 'secret');
    await server.rooms.create('board', { membersOnly: true });
    await server.rooms.setMembers('board', { juliet: 'owner' });
    await server.stop();
    const { online } = await embedded(options);
    for (const [name, answer] of [
      ['paris', 'registration-required'],
      ['juliet', 'affiliation="owner"'],
    ] as const) {
      const client = await online(name);
      client.send(joining('board', name));
      // The server's answer to a ping can overtake that of a room which is still being loaded.
      expect(String(await until(client, `from="board@rooms.localhost/${name}"`))).toContain(answer);
    }
  });
});

test("an administrator sees a wrapper's list of accounts", async () => {
  const inner = memoryStore();
  const perform: Perform = async (request) =>
    request.op === 'account.list' ? ['romeo@localhost'] : performOf(inner)(request);
  const { server } = await embedded({ store: { ...inner, perform } as FullStore });
  for (const name of ['juliet', 'romeo']) await server.accounts.create(name, 'secret');
  expect(await server.admin.accounts.list({})).toMatchObject({ total: 1, items: [{ account: 'romeo@localhost' }] });
});

test("a wrapper's record decides who has a room among her conversations", async () => {
  const inner = memoryStore();
  const perform: Perform = async (request) => {
    if (request.op !== 'room.read') return performOf(inner)(request);
    const record = await inner.perform(request);
    return record && { ...record, affiliations: record.affiliations.filter(({ jid }) => jid !== 'romeo@localhost') };
  };
  const { server, lines } = await withBackend({ store: { ...inner, perform } as FullStore });
  await server.rooms.create('board', { membersOnly: true });
  await server.rooms.setMembers('board', { juliet: 'owner', romeo: 'member' });
  await server.rooms.post('board', { nick: 'clerk', body: 'minutes' });
  expect([await lines('juliet'), await lines('romeo')]).toEqual([['board 1 minutes'], []]);
});

test('a room that only the wrapped store has is reported, and opens once the wrapper names the index', async () => {
  const inner = memoryStore();
  const { server: first } = await embedded({ store: inner });
  await first.rooms.create('board', { membersOnly: true });
  await first.stop();
  async function startWith(own: object) {
    const { server, logged } = await embedded({ store: { ...inner, ...own } });
    const { total } = await server.admin.rooms.list({});
    await server.stop();
    return { total, isWarned: logged('warn').some((line) => line.includes('indexesRooms')) };
  }
  const perform = withOwnRooms(performOf(inner));
  expect(await startWith({ perform })).toEqual({ total: 0, isWarned: true });
  expect(await startWith({ perform, indexesRooms: true })).toEqual({ total: 1, isWarned: false });
  expect(await startWith({ perform: performOf(inner) })).toEqual({ total: 1, isWarned: false });
});
