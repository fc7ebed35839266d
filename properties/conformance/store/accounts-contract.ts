/** The contract of the store of `createAccounts`, as rules that a program can run on a store of its own. @module */
import type { AccountsStore } from '../../../machines/index.ts';
import { NAMES, brokenRules } from '../chat/store-contract.ts';
import type { HubStoreFailure, StoreRule } from '../chat/store-contract.ts';
import type { Awaitable } from '../server/tested-server.ts';

/** The store under test, and the messages that it is given. */
class Trial<Message> {
  readonly store: AccountsStore<Message>;
  readonly messageOf: (text: string) => Message;

  constructor(store: AccountsStore<Message>, messageOf: (text: string) => Message) {
    this.store = store;
    this.messageOf = messageOf;
  }

  async append(texts: Iterable<string>, user = 'juliet', ignoresLimit = false): Promise<readonly boolean[]> {
    const messages = [...texts].map((text) => ({ message: this.messageOf(text) }));
    return this.store.append(user, messages, { ignoresLimit });
  }

  async column<Name extends 'sequence' | 'message' | 'had'>(name: Name, user = 'juliet') {
    return (await this.store.load(user, 0, 100_000)).map((row) => row[name]);
  }

  /** Stores five messages for each of two users in turn, and gives ranges with Juliet's second and fourth. */
  async twoOfFive() {
    for (const text of 'abcde') for (const user of ['juliet', 'romeo']) await this.append(text, user);
    const sequences = await this.column('sequence');
    return [1, 3].map((index) => ({ after: sequences[index - 1] ?? 0, upTo: sequences[index] ?? 0 }));
  }

  /** A user's messages beside those that she should have. */
  async compare(texts: Iterable<string>, user = 'juliet'): Promise<[unknown, unknown]> {
    const expected = [...texts].map((text) => this.messageOf(text));
    return [sorted(await this.column('message', user)), sorted(expected)];
  }

  /** The names in `had` of each message. A name may stand twice. */
  async names(user = 'juliet'): Promise<(string | null)[]> {
    return (await this.column('had', user)).map((had) => (had ? [...new Set(had)].sort().join() : null));
  }

  async records(): Promise<string[]> {
    return [...(await this.store.restore())].map(({ user, key, text }) => `${user}: ${key} = ${text}`).sort();
  }
}

/** A database may reorder the keys of JSON. */
function sorted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sorted);
  if (typeof value !== 'object' || value === null) return value;
  const keys = Object.keys(value).sort();
  return Object.fromEntries(keys.map((key) => [key, sorted(Reflect.get(value, key))]));
}

const all = (...pairs: [unknown, unknown][]) =>
  [pairs.map(([actual]) => actual), pairs.map(([, expected]) => expected)] as const;
const numbered = (count: number): string[] => Array.from({ length: count }, (_, index) => String(index));
const EVERYTHING = [{ after: 0, upTo: Number.MAX_SAFE_INTEGER }];
const LONG_TEXT = `é🙂'"\\${'x'.repeat(70_000)}`;

const rules: Readonly<Record<string, StoreRule<Trial<unknown>>>> = {
  async 'a new store has no messages and no records'(trial) {
    return all(await trial.compare([]), [await trial.records(), []]);
  },
  async 'append answers true for each message that it takes'(trial) {
    return [await trial.append('ab'), [true, true]];
  },
  async 'messages come back whole and in their order, equal ones too, and load deletes none'(trial) {
    const texts = ['b', 'a', 'a', LONG_TEXT, ...numbered(8)];
    await trial.append(texts.slice(0, 3));
    await trial.append(texts.slice(3));
    return all(await trial.compare(texts), await trial.compare(texts));
  },
  async 'sequences are numbers that grow from 1 on'(trial) {
    await trial.append(numbered(12));
    const sequences = await trial.column('sequence');
    return [sequences.filter((each, at) => !Number.isSafeInteger(each) || each <= (sequences[at - 1] ?? 0)), []];
  },
  async 'no sequence comes twice, also when all messages were deleted'(trial) {
    await trial.append('ab');
    const [, last = 0] = await trial.column('sequence');
    await trial.store.delete('juliet', [{ after: 0, upTo: last }]);
    await trial.append('c');
    return [(await trial.column('sequence')).map((sequence) => sequence > last), [true]];
  },
  async 'load gives the oldest `limit` messages above `after`'(trial) {
    await trial.append('abcde');
    const sequences = await trial.column('sequence');
    const page = await trial.store.load('juliet', sequences[0] ?? 0, 2);
    return [page.map(({ sequence }) => sequence), sequences.slice(1, 3)];
  },
  async 'delete takes exactly the ranges of one user, and may be repeated'(trial) {
    const ranges = await trial.twoOfFive();
    for (const each of [[], ranges, ranges]) await trial.store.delete('juliet', each);
    return all(await trial.compare('ace'), await trial.compare('abcde', 'romeo'));
  },
  async 'delete takes what is set aside too, up to the highest safe integer'(trial) {
    await trial.store.setAside('juliet', await trial.twoOfFive(), 'bot');
    await trial.store.delete('juliet', EVERYTHING);
    return trial.compare([]);
  },
  async 'setAside adds a name within exactly the ranges of one user, and may be repeated'(trial) {
    const ranges = await trial.twoOfFive();
    for (const each of [[], ranges, ranges]) await trial.store.setAside('juliet', each, 'bot');
    await trial.store.setAside('juliet', ranges.slice(1), 'script');
    return all(
      [await trial.names(), [null, 'bot', null, 'bot,script', null]],
      [await trial.names('romeo'), Array(5).fill(null)],
    );
  },
  async 'append keeps `had`'(trial) {
    const had = [...NAMES, 'a,b'];
    await trial.store.append('juliet', [{ message: trial.messageOf('a'), had }], { ignoresLimit: false });
    return [(await trial.column('had'))[0]?.toSorted(), had.toSorted()];
  },
  async 'a full store refuses with false, but not with `ignoresLimit`, nor for what is set aside'(trial) {
    const answers: boolean[] = [];
    while (answers.length <= 10_000 && answers.every(Boolean)) {
      const batch = await trial.append(numbered(1_000));
      if (batch.length !== 1_000) return [batch.length, 1_000];
      answers.push(...batch);
    }
    const late = await trial.append('a', 'juliet', true);
    const count = (await trial.column('sequence')).length;
    await trial.store.setAside('juliet', EVERYTHING, 'bot');
    return all(
      [[...new Set(answers.map((each) => typeof each))], ['boolean']],
      [late, [true]],
      [count, answers.filter(Boolean).length + 1],
      [await trial.append('b'), [true]],
    );
  },
  async 'save adds, replaces and deletes the texts of one user'(trial) {
    const save = (user: string, texts: Record<string, string | undefined>) =>
      trial.store.save(
        user,
        Object.entries(texts).map(([key, text]) => ({ key, text })),
      );
    for (const user of ['juliet', 'romeo']) await save(user, { a: '1', b: '2' });
    const long = JSON.stringify(LONG_TEXT);
    await save('romeo', { a: undefined, b: long, unknown: undefined });
    const expected = ['juliet: a = 1', 'juliet: b = 2', `romeo: b = ${long}`];
    return all([await trial.records(), expected], [await trial.records(), expected]);
  },
  async 'users and keys with similar names are kept apart'(trial) {
    const records = NAMES.map((key) => ({ key, text: '1' }));
    const pairs: [unknown, unknown][] = [];
    await trial.store.save('juliet', records);
    for (const user of NAMES) await trial.append([user], user);
    for (const user of NAMES) pairs.push(await trial.compare([user], user));
    return all(...pairs, [await trial.records(), NAMES.map((key) => `juliet: ${key} = 1`).sort()]);
  },
};

/** Checks that a store does what `createAccounts` relies on. It must take twelve messages for a user. The check can't
 *  see whether a change outlasts a crash, and finds a limit only up to 10,000.
 *  @param makeStore gives an empty store, once for each rule
 *  @param messageOf makes one of your messages from a text, the same each time; without it, messages are strings
 *  @returns the rules that it breaks; none if it is right
 *  @throws (rejects) what `makeStore` or the first `restore` throws
 *  @public
 *  @example
 *  import { memoryAccountsStore } from 'waystate/accounts';
 *  await checkAccountsStore(() => memoryAccountsStore()); // [] */
export function checkAccountsStore<Message>(
  makeStore: () => Awaitable<AccountsStore<Message>>,
  messageOf: (text: string) => Message = (text) => text as Message,
): Promise<HubStoreFailure[]> {
  return brokenRules(rules, async () => {
    const store = await makeStore();
    await store.restore();
    return new Trial<unknown>(store, messageOf);
  });
}
