/** The contract of a hub's store, as rules that a program can run on a store of its own. @module */
import type { HubOwnership, HubRoomLogs } from '../../../src/hub/storage/capabilities.ts';
import type { HubStore, HubStoredMessage } from '../../../src/hub/store.ts';
import type { Awaitable } from '../server/tested-server.ts';

/** A rule of the contract that a store breaks. */
export interface HubStoreFailure {
  readonly rule: string;
  /** What the store has answered, and what was expected; or what it has thrown. */
  readonly fault: string;
}

/** Gives what the store has answered, and what it should have. */
export type StoreRule<Store> = (store: Store) => Promise<readonly [actual: unknown, expected: unknown]>;

const messageOf = (id: string): HubStoredMessage => ({ id, json: JSON.stringify({ message: id }) });
const idsOf = async (store: HubStore, user: string): Promise<string[]> =>
  (await store.load(user)).messages.map(({ id }) => id);
const membersOf = async (store: HubStore): Promise<unknown[]> => [...((await store.members?.()) ?? [])].sort();

async function addAll(store: HubStore, user: string, ids: readonly string[], limit = 1_000): Promise<boolean[]> {
  const answers = [];
  for (const id of ids) answers.push(await store.add(user, messageOf(id), limit));
  return answers;
}

/** Names that databases tend to take for each other, to cut, or to read as a pattern. */
export const NAMES = [
  'romeo',
  'Romeo',
  'romeo ',
  'roméo',
  'rom%',
  `o'"\\`,
  '__proto__',
  '🙂'.repeat(128),
  '🙃'.repeat(128),
];

const rules: Readonly<Record<string, StoreRule<HubStore>>> = {
  async 'an unknown user has no state and no messages'(store) {
    const { state, messages } = await store.load('nobody');
    return [
      [state === undefined, messages],
      [true, []],
    ];
  },
  async 'messages keep the order of their adding, whatever their ids'(store) {
    await addAll(store, 'romeo', ['10', 'b', '9', 'a']);
    await store.remove('romeo', ['b']);
    await addAll(store, 'romeo', ['1']);
    return [await idsOf(store, 'romeo'), ['10', '9', 'a', '1']];
  },
  async 'a message is added once, and keeps its place'(store) {
    const answers = await addAll(store, 'romeo', ['a', 'b', 'a']);
    return [
      [answers, await idsOf(store, 'romeo')],
      [
        [true, true, true],
        ['a', 'b'],
      ],
    ];
  },
  async 'the limit counts the messages that wait for this user'(store) {
    await addAll(store, 'juliet', ['x', 'y']);
    const answers = await addAll(store, 'romeo', ['a', 'b', 'c'], 2);
    await store.remove('romeo', ['a']);
    answers.push(...(await addAll(store, 'romeo', ['d'], 2)), ...(await addAll(store, 'romeo', ['e'], 2 ** 31 - 1)));
    return [
      [answers, await idsOf(store, 'romeo')],
      [
        [true, true, false, true, true],
        ['b', 'd', 'e'],
      ],
    ];
  },
  async 'remove takes only the given messages of the given user'(store) {
    for (const user of ['romeo', 'juliet']) await addAll(store, user, ['a', 'b', 'c', 'd']);
    await store.remove('romeo', ['c', 'unknown', 'a']);
    await store.remove('nobody', ['b']);
    return [
      [await idsOf(store, 'romeo'), await idsOf(store, 'juliet')],
      [
        ['b', 'd'],
        ['a', 'b', 'c', 'd'],
      ],
    ];
  },
  async 'remove takes thousands of ids at once'(store) {
    await addAll(store, 'romeo', ['0', '4999', 'kept']);
    await store.remove(
      'romeo',
      Array.from({ length: 5_000 }, (_, number) => String(number)),
    );
    return [await idsOf(store, 'romeo'), ['kept']];
  },
  async 'save replaces the state, which is apart from the messages'(store) {
    await addAll(store, 'romeo', ['a', 'b']);
    for (const state of ['"old"', '"new"']) await store.save('romeo', state);
    const ids = await idsOf(store, 'romeo');
    await store.remove('romeo', ids);
    return [
      [ids, (await store.load('romeo')).state],
      [['a', 'b'], '"new"'],
    ];
  },
  async 'long texts come back as they were'(store) {
    const json = JSON.stringify({ z: `'\\"\0é🙂`.repeat(8_000), a: 1 });
    await store.add('romeo', { id: 'a', json }, 1);
    await store.save('romeo', json);
    const { state, messages } = await store.load('romeo');
    return [
      { isStateSame: state === json, isMessageSame: messages[0]?.json === json },
      { isStateSame: true, isMessageSame: true },
    ];
  },
  async 'names and ids that differ are kept apart, also in calls that overlap'(store) {
    const fill = async (name: string): Promise<void> => {
      await addAll(
        store,
        name,
        NAMES.map((each) => `${each}/1`),
      );
      await store.save(name, JSON.stringify(name));
    };
    await Promise.all(NAMES.map(fill));
    const read = async (name: string): Promise<unknown> => [(await store.load(name)).state, await idsOf(store, name)];
    const expected = NAMES.map((name) => [JSON.stringify(name), NAMES.map((each) => `${each}/1`)]);
    return [await Promise.all(NAMES.map(read)), expected];
  },
  async 'deleteState, if there is one, takes only the state'(store) {
    if (store.deleteState === undefined) return [null, null];
    await addAll(store, 'romeo', ['a']);
    for (const user of ['romeo', 'juliet']) await store.save(user, '1');
    for (const user of ['romeo', 'nobody']) await store.deleteState(user);
    const [romeo, juliet] = [await store.load('romeo'), await store.load('juliet')];
    return [
      [romeo.state === undefined, romeo.messages.length, juliet.state],
      [true, 1, '1'],
    ];
  },
  async 'setMember and members come together, and keep each member of each room once'(store) {
    if (store.setMember === undefined && store.members === undefined) return [null, null];
    for (const [user, room] of ['ra', 'rb', 'rb', 'ja', 'jb']) await store.setMember?.(user ?? '', room ?? '', true);
    for (const [user, room] of ['ra', 'jb', 'nb']) await store.setMember?.(user ?? '', room ?? '', false);
    return [
      await membersOf(store),
      [
        ['j', 'a'],
        ['r', 'b'],
      ],
    ];
  },
  async 'a log, if there are logs, keeps an id once, in order with the mailbox, until a checkpoint deletes it'(store) {
    if (!('appendToLog' in store)) return [null, null];
    const logs = store as HubStore & HubRoomLogs;
    const append = (room: string, id: string, number: number): Promise<number> =>
      logs.appendToLog({ ...messageOf(id), room, number }, number === 1 ? { cursors: 'old', obsolete: [] } : undefined);
    const numbers = [await append('romeo', 'a', 1), await append('inn', 'a', 1), await append('romeo', 'b', 2)];
    await addAll(store, 'romeo', ['direct']);
    numbers.push(await append('romeo', 'b', 3), await append('romeo', 'c', 3), await append('romeo', 'd', 4));
    await logs.checkpointLog('romeo', { cursors: 'new', obsolete: [[1, 1]] });
    await logs.checkpointLog('inn', { cursors: undefined, obsolete: [[1, Number.MAX_SAFE_INTEGER]] });
    const { messages } = await logs.loadWithLogs(
      'romeo',
      ['romeo', 'inn'].map((room) => [room, [1, 3]]),
    );
    const read = messages.map((each) => ('room' in each ? `${each.id} ${each.room} ${each.number}` : each.id));
    const heads = (await logs.logHeads()).map(({ room, cursors, last }) => `${room} ${cursors} ${last}`);
    return [
      [numbers, read, heads],
      [[1, 1, 2, 2, 3, 4], ['b romeo 2', 'direct', 'c romeo 3'], ['romeo new 4']],
    ];
  },
  async 'the next owner, if there are owners, gets the handover, and no later one does'(store) {
    if (!('acquireOwnership' in store)) return [null, null];
    const owned = store as HubStore & HubOwnership;
    const handovers = [];
    for (const text of ['"left"', undefined, undefined]) {
      const claim = await owned.acquireOwnership(() => {});
      handovers.push(claim.isOwner && (claim.handover ?? 'none'));
      await owned.releaseOwnership(text);
    }
    return [handovers, ['none', '"left"', 'none']];
  },
};

const shortened = (value: unknown): string => JSON.stringify(value).replace(/^(.{300}).+/su, '$1…');

/** Checks that a store does what a hub relies on. It can't see whether a change outlasts a crash.
 *  @param makeStore gives an empty store, once for each rule
 *  @returns the rules that it breaks; none if it is right
 *  @throws (rejects) what `makeStore` throws
 *  @public
 *  @example
 *  import { createMemoryHubStore } from 'waystate/hub';
 *  await checkHubStore(() => createMemoryHubStore()); // [] */
export async function checkHubStore(makeStore: () => Awaitable<HubStore>): Promise<HubStoreFailure[]> {
  return brokenRules(rules, makeStore);
}

/** Runs each rule on a new store. */
export async function brokenRules<Store>(
  rules: Readonly<Record<string, StoreRule<Store>>>,
  makeStore: () => Awaitable<Store>,
): Promise<HubStoreFailure[]> {
  const failures: HubStoreFailure[] = [];
  for (const [rule, run] of Object.entries(rules)) {
    const store = await makeStore();
    try {
      const [actual, expected] = await run(store);
      if (JSON.stringify(actual) !== JSON.stringify(expected))
        failures.push({ rule, fault: `it gives ${shortened(actual)}, and not ${shortened(expected)}` });
    } catch (error) {
      failures.push({ rule, fault: `it throws ${String(error)}` });
    }
  }
  return failures;
}
