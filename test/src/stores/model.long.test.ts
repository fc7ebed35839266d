/** Random histories: each store replies as the one in memory does, however the requests are grouped.
 *  @module */
import { rmSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { describe, expect, test } from 'vitest';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { checkHistories, checkStore } from '../../../properties/conformance/store/check.ts';
import { logHistories } from '../../../properties/conformance/store/histories.ts';
import type { ArchivedMessage } from '../../../src/core/store/archive-operations.ts';
import { requireContract } from '../../../src/core/store/contract.ts';
import type { ItemPage } from '../../../src/core/store/node-operations.ts';
import type { Store, StoreOperation, StoreRequest } from '../../../src/core/store/store.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { isWrite } from '../../../src/stores/operations.ts';
import { migrate } from '../../../src/stores/sqlite/schema.ts';
import { batchRunner } from '../../../src/stores/sqlite/sqlite-batch.ts';
import { sqliteOperations } from '../../../src/stores/sqlite/sqlite-operations.ts';
import { sqliteStore } from '../../../src/stores/sqlite/sqlite.ts';
import { isWhole } from '../../support/effort.ts';
import { temporaryDirectory } from './fixtures.ts';

const operations = Object.keys(isWrite) as StoreOperation[];

/** A store that runs each group at once, in this thread and in memory: many runs in little time. */
function inThisThread(): Store {
  const database = new DatabaseSync(':memory:');
  database.exec('PRAGMA foreign_keys = ON');
  migrate(database);
  const run = batchRunner(database, sqliteOperations(database));
  return {
    async perform(each) {
      const [outcome] = run([each as unknown as StoreRequest]);
      if (outcome === undefined || !('reply' in outcome)) throw new Error('rejected', { cause: outcome });
      return outcome.reply as never;
    },
    close: async () => database.close(),
  };
}

const stores: readonly (readonly [string, number, () => Promise<Store>])[] = [
  ['sqlite statements', 500, async () => inThisThread()],
  ['sqlite', 50, async () => {
    const directory = temporaryDirectory();
    const store = await sqliteStore({ directory });
    return { perform: (each) => store.perform(each), close: () => store.close().finally(() => rmSync(directory, { recursive: true })) };
  }],
];

/** A store that keeps the names of what it was asked, and whether it has refused. */
function seeing(store: Store, seen: Set<string>): Store {
  return {
    perform: (each) => store.perform(each).then((reply) => (seen.add(each.op), reply), (error: unknown) => {
      seen.add(`${each.op} refused`);
      throw error;
    }),
    close: () => store.close(),
  };
}

test.each(stores)('model: %s replies as the store in memory does', async (_, runs, open) => {
  const seen = new Set<string>();
  const { failure } = await checkStore(async () => seeing(await open(), seen), { runs, seed: 5222 });
  expect(failure).toBeUndefined();
  const refusals = ['document.write', 'offline.append', 'node.write', 'item.write'].map((op) => `${op} refused`);
  expect([...operations, ...refusals].filter((each) => !seen.has(each))).toEqual([]);
});

test('model: sqlite keeps a log as the store in memory does', async () => {
  const { failure } = await checkHistories(logHistories, inThisThread, { runs: isWhole ? 500 : 30, seed: 5222 });
  expect(failure).toBeUndefined();
});

/** A store in memory with a fault: what it does with a request in place of the right thing. */
const faulty = (fault: (request: StoreRequest, store: Store) => Promise<unknown> | undefined): Store => {
  const store = memoryStore();
  return { perform: (each) => (fault(each as StoreRequest, store) ?? store.perform(each)) as never, close: () => store.close() };
};

test.each(stores)('%s answers the requests by which a start finds missing operations', async (_, __, open) => {
  const store = await open();
  await expect(requireContract({ ...store, contract: 1 }).finally(() => store.close())).resolves.toBeDefined();
});

describe.each(operations)('a store is found out', (op) => {
  const faultOf = async (open: () => Store) => (await checkStore(open, { runs: 200, seed: 1 })).failure?.fault;

  test(`that lacks ${op}`, async () => {
    const lacking = (): Store => faulty((request) => (request.op === op ? Promise.reject(new Error(op)) : undefined));
    expect(await faultOf(lacking)).toMatch(new RegExp(`^{"op":"${op}".* was answered by an error`));
  });

  test(`that ${isWrite[op] ? 'answers without writing' : 'overlooks its data'} in ${op}`, async () => {
    const wrong = (): Store => {
      const past: StoreRequest[] = [];
      return faulty((request) => {
        if (request.op !== op) return void past.push(request);
        const copy = memoryStore();
        if (isWrite[op]) for (const each of past) copy.perform(each).catch(() => {});
        return copy.perform(request);
      });
    };
    expect(await faultOf(wrong)).toBeDefined();
  });
});

/** A store in memory whose archives have a fault: what becomes of what they answer. */
function forgetting(change: (request: StoreRequest, reply: unknown) => unknown): Store {
  const store = memoryStore();
  return { perform: async (each) => change(each as unknown as StoreRequest, await store.perform(each)) as never, close: () => store.close() };
}

interface Page {
  readonly messages: readonly ArchivedMessage[];
  readonly more: boolean;
  readonly count?: number;
}

/** One that changes each page. */
const turning = (turn: (page: Page, request: Extract<StoreRequest, { op: 'archive.read' }>) => Page) => (): Store =>
  forgetting((request, reply) => (request.op === 'archive.read' && reply !== null ? turn(reply as Page, request) : reply));

describe('an archive with a fault is found out, by few requests', () => {
  test.each<[string, () => Store]>([
    ['has the newest first', turning((page) => ({ ...page, messages: page.messages.toReversed() }))],
    ['skips the message at the border of a page', turning((page, { after }) => (after === undefined ? page : { ...page, messages: page.messages.slice(1) }))],
    ['counts the page alone', turning((page) => (page.count === undefined ? page : { ...page, count: page.messages.length }))],
    ['says that there are no more', turning((page) => ({ ...page, more: false }))],
    ['answers a number that it does not have by an empty page', () => forgetting((request, reply) => (request.op === 'archive.read' ? reply ?? { messages: [], more: false } : reply))],
    ['gives a number twice', () => forgetting((request, reply) => (request.op === 'archive.append' ? (reply as readonly object[]).map((outcome) => (typeof outcome === 'string' ? outcome : { ...outcome, id: 1 })) : reply))],
    ['forgets that a message is archived when it waits', () => forgetting((request, reply) => (request.op === 'offline.read'
      ? { ...(reply as object), messages: (reply as Page).messages.map((message) => ({ ...message, archived: undefined })) } : reply))],
  ])('that %s', async (_title, open) => {
    const { failure } = await checkStore(open, { runs: 500, seed: 1 });
    expect(failure?.requests.flat().length).toBeLessThan(6);
  });
});

type Ask = (request: StoreRequest) => Promise<unknown>;
type Publication = Extract<StoreRequest, { op: 'item.write' }>;

/** A store in memory whose nodes have a fault: what it does with a request in place of the right thing. Requests that it makes for that, it makes at once. */
function mistaken(makeFault: () => (request: StoreRequest, ask: Ask) => Promise<unknown> | undefined) {
  return (): Store => {
    const [store, fault] = [memoryStore(), makeFault()];
    const ask: Ask = (request) => store.perform(request as never);
    return { perform: (each) => (fault(each as unknown as StoreRequest, ask) ?? store.perform(each)) as never, close: () => store.close() };
  };
}

/** One that changes each page of items. */
const leafing = (turn: (page: ItemPage, request: Extract<StoreRequest, { op: 'item.read' }>) => ItemPage | null): (() => Store) =>
  mistaken(() => (request, ask) => (request.op === 'item.read' ? ask(request).then((page) => page && turn(page as ItemPage, request)) : undefined));

describe('a node with a fault is found out, by few requests', () => {
  test.each<[string, () => Store]>([
    ['keeps the oldest item when there are too many', mistaken(() => (request, ask) => (request.op === 'item.write' ? ask({ ...request, most: Infinity }) : undefined))],
    ['keeps items that a new configuration has no room for', mistaken(() => (request, ask) => (request.op === 'node.write' ? ask({ ...request, most: Infinity }) : undefined))],
    ['leaves an item in its place when it is published anew', mistaken(() => {
      const places = new Map<string, number>();
      const placeOf = (id: string): number => places.get(id) ?? 0;
      return (request, ask) => {
        if (request.op === 'item.write' && !places.has(request.item.id)) places.set(request.item.id, places.size);
        if (request.op !== 'item.read') return undefined;
        return ask(request).then((page) => page && { ...(page as ItemPage), items: (page as ItemPage).items.toSorted((a, b) => placeOf(a.id) - placeOf(b.id)) });
      };
    })],
    ['has the items of a removed node again in a new one', mistaken(() => {
      const isOf = ({ owner, node }: Pick<Publication, 'owner' | 'node'>) => (other: Publication): boolean => other.owner === owner && other.node === node;
      let [published, removed]: [readonly Publication[], readonly Publication[]] = [[], []];
      return (request, ask) => {
        if (request.op === 'item.write') return ask(request).then((reply) => (published = [...published, request], reply));
        if (request.op === 'node.remove') removed = published.filter(isOf(request));
        if (request.op !== 'node.write') return undefined;
        const written = ask(request);
        for (const each of removed.filter(isOf(request))) ask(each).catch(() => {});
        return written;
      };
    })],
    ['reads the node of another owner that has the same name', mistaken(() => {
      const owners = new Map<string, BareJid>();
      return (request, ask) => {
        if (request.op === 'node.write' && !owners.has(request.node)) owners.set(request.node, request.owner);
        return request.op === 'item.read' ? ask({ ...request, owner: owners.get(request.node) ?? request.owner }) : undefined;
      };
    })],
    ['keeps the nodes of a removed account', mistaken(() => {
      const kept = new Map<string, Extract<StoreRequest, { op: 'node.write' }>>();
      return (request, ask) => {
        if (request.op === 'node.write') kept.set(`${request.owner} ${request.node}`, request);
        if (request.op !== 'account.create') return undefined;
        const created = ask(request);
        for (const write of kept.values()) if (write.owner === request.account) void ask(write);
        return created;
      };
    })],
    ['counts the page alone', leafing((page) => ({ ...page, count: page.items.length }))],
    ['says that every page is the first', leafing((page) => ({ ...page, index: 0 }))],
    ['says that there are no more items', leafing((page) => ({ ...page, more: false }))],
    ['has the newest item first', leafing((page) => ({ ...page, items: page.items.toReversed() }))],
    ['answers an empty node by none', leafing((page) => (page.count === 0 ? null : page))],
    ['gives the oldest item for the newest', mistaken(() => (request, ask) => (request.op !== 'item.last' ? undefined : ask(request).then((found) =>
      Promise.all((found as { owner: BareJid; node: string }[]).map(async (each) => {
        const page = await ask({ op: 'item.read', owner: each.owner, node: each.node, isLast: false, limit: 1, maxLength: 0 }) as ItemPage;
        return { ...each, item: page.items[0] };
      })))))],
  ])('that %s', async (_title, open) => {
    const { failure } = await checkStore(open, { runs: 500, seed: 1 });
    expect(failure?.fault).toMatch(/^\{"op":"(node|item)\./);
    expect(failure?.requests.flat().length).toBeLessThan(8);
  });
});

const readAll = { op: 'offline.read', after: 0, maxBytes: 1e9 } as const;

const savingWithout = (set: 'aside' | 'had') => (): Store =>
  faulty((request, store) =>
    request.op === 'inbox.save' ? store.perform({ ...request, ledger: { ...request.ledger, [set]: [] } }) : undefined,
  );

describe('a store with a fault is found out, by few requests', () => {
  test.each<[string, string, () => Store]>([
    ['keeps no messages', 'offline.append', () => faulty((request) => (request.op === 'offline.append' ? Promise.resolve('stored') : undefined))],
    ['lets the version of a roster stand', 'roster.write', () => faulty((request, store) => (request.op === 'roster.write' ? store.perform(request).then(() => 1) : undefined))],
    ['makes an account twice', 'account.create', () => faulty((request, store) => (request.op === 'account.create' ? store.perform(request).then(() => true) : undefined))],
    ['answers later requests first', '', () => faulty((request, store) => (request.op === 'account.create' ? Promise.resolve().then(() => Promise.resolve()).then(() => store.perform(request)) : undefined))],
    ['gives versions again to who takes a name again', 'roster.write', () => {
      const versions = new Map<string, number>();
      return faulty((request, store) => {
        if (request.op === 'account.create') versions.delete(request.account);
        if (request.op !== 'roster.write' && request.op !== 'roster.remove') return undefined;
        const version = (versions.get(request.account) ?? 0) + 1;
        return store.perform(request).then(() => (versions.set(request.account, version), version));
      });
    }],
    ['forgets what is to be set aside', 'aside', savingWithout('aside')],
    ['forgets who has had it', 'had', savingWithout('had')],
    ['archives no positions', '', () => faulty((request, store) => (request.op === 'archive.append'
      ? store.perform({ ...request, entries: request.entries.map((entry) => ({ ...entry, log: undefined as never })) })
      : undefined))],
    ['lets what is set aside count', '"offline":', () => faulty((request, store) => (request.op === 'account.read'
      ? Promise.all([store.perform(request), store.perform({ ...request, ...readAll })])
        .then(([reply, { messages }]) => ({ ...reply, offline: messages.length }))
      : undefined))],
    ['answers after it was closed', 'after it was closed', () => ({ perform: (each) => memoryStore().perform(each), close: async () => {} })],
  ])('that %s', async (_title, words, open) => {
    const { failure } = await checkStore(open, { runs: 500, seed: 1 });
    expect(failure?.requests.flat().length).toBeLessThan(8);
    expect(failure?.fault).toContain(words);
  });
});

test('a store that removes more than the ranges is found out', async () => {
  const ignoring = (): Store =>
    faulty((request, store) => {
      if (request.op !== 'offline.remove') return undefined;
      return store.perform({ ...request, ranges: request.ranges.map(({ upTo }) => ({ after: 0, upTo })) });
    });
  const { failure } = await checkStore(ignoring, { runs: 200, seed: 1 });
  expect(failure?.requests.flat().some((request) => 'ranges' in request)).toBe(true);
});
