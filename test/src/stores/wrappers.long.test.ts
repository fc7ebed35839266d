/** Which stores a server takes, and that no wrapper lets a stranger take a room. @module */
import { readFileSync } from 'node:fs';
import { describe, expect, onTestFinished, test } from 'vitest';
import { createServer, memoryStore, sqliteStore, wrapStore, type Store } from '../../../src/index.ts';
import { startServer } from '../../../src/server.ts';
import { isWrite } from '../../../src/stores/operations.ts';
import { embedded, joining, ports, temporaryFolder, until } from '../embedded/embedded.ts';

type Perform = (request: { readonly op: string }) => Promise<unknown>;

const performOf = (store: Store): Perform => store.perform.bind(store) as Perform;
const starting = (store: unknown) => createServer({ memory: true, ports, store: store as Store });
const ownStore = (perform: Perform): Store => ({ contract: 1, perform, close: async () => {} }) as Store;

const copies = Object.entries<(store: Store, perform: Perform) => unknown>({
  'a spread': (store, perform) => ({ ...store, perform, close: () => store.close() }),
  'Object.create': (store, perform) => Object.create(store, { perform: { value: perform } }) as object,
  'a subclass': (store, perform) => {
    class Wrapper {
      perform(request: { readonly op: string }) {
        return perform(request);
      }
    }
    Object.setPrototypeOf(Wrapper.prototype, store);
    return new Wrapper();
  },
  'a proxy': (store, perform) =>
    new Proxy({}, { get: (_, key): unknown => (key === 'perform' ? perform : Reflect.get(store, key)) }),
});

describe.each<[string, () => Promise<Store>]>([
  ['the store in memory', async () => memoryStore()],
  ['SQLite', () => sqliteStore({ directory: temporaryFolder() })],
  ['a wrapper', async () => wrapStore(memoryStore(), (request, next) => next(request))],
])('%s', (_, open) => {
  test.each(copies)('is refused as %s that keeps rooms apart', async (_, copy) => {
    const [store, table] = [await open(), performOf(memoryStore())];
    onTestFinished(() => store.close());
    const copied = copy(store, (each) => (/^room\.(list|read|write)$/.test(each.op) ? table : performOf(store))(each));
    const refusal = /^The store is neither built in nor made by wrapStore, and lacks `contract: 1`\. /;
    await expect(starting(copied)).rejects.toThrow(refusal);
    await expect(startServer({ store: copied } as never)).rejects.toThrow('It changes or lacks room.list, room.read. ');
    expect(() => wrapStore(copied as Store, (request, next) => next(request))).toThrow(refusal);
  });

  test('serves as a copy that only watches', async () => {
    const [store, seen] = [await open(), new Set<string>()];
    onTestFinished(() => store.close());
    const perform: Perform = async (request) => (seen.add(request.op), await performOf(store)(request));
    const { server } = await embedded({ store: { perform, close: async () => {} } as Store });
    expect([await server.accounts.create('juliet', 'secret'), seen.has('account.create')]).toEqual([true, true]);
    await server.stop();
  });

  test('keeps its methods', async () => {
    const store = await open();
    onTestFinished(() => store.close());
    expect(() => Object.assign(store, { perform: () => {} })).toThrow(TypeError);
  });
});

describe('a store that states the contract', () => {
  function lacking(answer: () => Promise<unknown>): Store {
    const perform = performOf(memoryStore());
    return ownStore((request) => (/^(room\.count|note\.)/.test(request.op) ? answer() : perform(request)));
  }
  const names = 'The store gives no valid answer to room.count, note.remove, note.list, note.shards. ';

  test('serves', async () => {
    const { server } = await embedded({ store: ownStore(performOf(memoryStore())) });
    expect(await server.accounts.create('juliet', 'secret')).toBe(true);
  });

  test('is refused with the operations that it rejects, and its error', async () => {
    const cause = new Error('unknown operation');
    const error: unknown = await starting(lacking(() => Promise.reject(cause))).catch((thrown: unknown) => thrown);
    expect(error).toBeInstanceOf(TypeError);
    expect(error).toMatchObject({ message: expect.stringContaining(names) as string, cause });
  });

  test('is refused with the operations that it ignores, also behind wrappers', async () => {
    const passing = (store: Store): Store => wrapStore(store, (request, next) => next(request));
    await expect(starting(passing(passing(lacking(async () => {}))))).rejects.toThrow(names);
  });

  test('is refused if it keeps no ledgers, or has no close', async () => {
    const perform = performOf(memoryStore());
    const old = ownStore(async (each) => (each.op.startsWith('inbox.') ? undefined : perform(each)));
    await expect(starting(old)).rejects.toThrow('no valid answer to inbox.load, inbox.read, inbox.save.');
    await expect(starting({ contract: 1, perform })).rejects.toThrow('The store lacks close.');
  });
});

test("the guide's table has each operation in one row", () => {
  const guide = readFileSync(new URL('../../../docs/guides/store.md', import.meta.url), 'utf8');
  const cells = guide.split('\n').map((line) => line.split('|')[2] ?? '');
  expect(
    cells
      .join()
      .match(/(?<=`)\w+\.\w+(?=`)/g)
      ?.sort(),
  ).toEqual(Object.keys(isWrite).sort());
});

describe('a private room of a wrapper, after a restart', () => {
  /** Keeps rooms apart, as far as these operations go. */
  function withOwnRooms(covered: RegExp): Store {
    const table = performOf(memoryStore());
    return wrapStore(memoryStore(), (request, next) => (covered.test(request.op) ? table(request) : next(request)));
  }

  /** Hides the options of rooms from the store inside, in `room.write` and `room.read` alone. */
  function withHiddenOptions(): Store {
    let options = {};
    return wrapStore(memoryStore(), async (request, next) => {
      if (request.op === 'room.read') {
        const record = await next(request);
        return record && { ...record, options };
      }
      if (request.op !== 'room.write') return next(request);
      const { record } = request;
      options = record.options;
      return next({ ...request, record: { ...record, options: {} } });
    });
  }

  async function answersTo(store: Store, ...names: string[]): Promise<{ answers: string[]; log: string }> {
    const lines: string[] = [];
    const note = (facts: { err?: unknown }): void => void lines.push(String(facts.err));
    const options = { store, data: temporaryFolder(), log: { debug() {}, info() {}, warn: note, error: note } };
    const { server } = await embedded(options);
    await server.accounts.create('juliet', 'secret');
    await server.rooms.create('board', { membersOnly: true });
    await server.rooms.setMembers('board', { juliet: 'owner' });
    await server.stop();
    const { online } = await embedded(options);
    const answers: string[] = [];
    for (const name of names) {
      const client = await online(name);
      client.send(joining('board', name));
      answers.push(String(await until(client, `from="board@rooms.localhost/${name}"`)));
    }
    return { answers, log: lines.join('\n') };
  }

  test('never comes to be in a copy that keeps only some rooms apart', async () => {
    const [inner, table] = [memoryStore(), performOf(memoryStore())];
    const perform = (request: { op: string }) =>
      (request.op.startsWith('room.') && JSON.stringify(request).includes('board') ? table : performOf(inner))(request);
    await expect(answersTo({ ...inner, perform } as Store, 'paris')).rejects.toThrow('internal-server-error');
    expect(await table({ op: 'room.list', domain: 'rooms.localhost' } as never)).toEqual([]);
  });

  test('lets only its owner in', async () => {
    const { answers } = await answersTo(withOwnRooms(/^room\./), 'paris', 'juliet');
    expect(answers).toEqual([
      expect.stringContaining('registration-required'),
      expect.stringContaining('affiliation="owner"'),
    ]);
  });

  test.each([
    ['keeps it apart', () => withOwnRooms(/^room\.(list|read|write)$/)],
    ['changes its record', withHiddenOptions],
  ])('lets nobody in if the middleware %s, and overlooks room.find', async (_, open) => {
    const { answers, log } = await answersTo(open(), 'paris');
    expect(answers).toEqual([expect.stringContaining('internal-server-error')]);
    expect(log).toContain('room.find and room.read disagree about board@rooms.localhost');
  });
});
