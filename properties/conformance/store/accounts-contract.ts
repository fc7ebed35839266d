/** The contract of the store of `createAccounts`, as rules that a program can run on a store of its own. @module */
import type { AccountsStore, LedgerChange, SequenceRange, StoredLedger } from '../../../machines/index.ts';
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

  /** Saves a ledger in which all sequences are open. The texts have those from 1 on, and the revision is `r1`. */
  async fill(texts: Iterable<string>, user = 'juliet'): Promise<boolean> {
    const all = [...texts].map((text, index) => this.textOf(index + 1, text));
    return this.change(undefined, 'r1', { texts: all }, user);
  }

  textOf(sequence: number, text: string) {
    return { sequence, message: this.messageOf(text) };
  }

  async change(previous: string | undefined, revision: string, parts: Partial<LedgerChange<Message>>, user = 'juliet') {
    const ledger = { revision, head: HEAD, open: EVERYTHING, aside: [], had: [] };
    return this.store.saveLedger(user, { previous, ledger, texts: [], removed: [], expiring: [], ...parts });
  }

  async read(ranges = EVERYTHING, user = 'juliet') {
    return (await this.store.readTexts(user, ranges)).toSorted((one, other) => one.sequence - other.sequence);
  }

  /** A user's messages beside those that she should have. */
  async compare(texts: Iterable<string>, user = 'juliet', ranges = EVERYTHING): Promise<[unknown, unknown]> {
    const expected = [...texts].map((text) => this.messageOf(text));
    return [sorted((await this.read(ranges, user)).map(({ message }) => message)), sorted(expected)];
  }

  async revision(user = 'juliet'): Promise<string> {
    const ledger = await this.store.loadLedger(user);
    return ledger === undefined ? 'none' : ledger.revision;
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
const rangesOf = (...sequences: number[]): SequenceRange[] => sequences.map((upTo) => ({ after: upTo - 1, upTo }));
const HEAD = 2 ** 36;
const EVERYTHING: readonly SequenceRange[] = [{ after: 0, upTo: HEAD }];
const LONG_TEXT = `é🙂'"\\${'x'.repeat(70_000)}`;

const rules: Readonly<Record<string, StoreRule<Trial<unknown>>>> = {
  async 'a new store has no ledger, no messages and no records'(trial) {
    return all([await trial.revision(), 'none'], await trial.compare([]), [await trial.records(), []]);
  },
  async 'saveLedger answers true for a change that it makes'(trial) {
    return [
      [await trial.fill('ab'), await trial.change('r1', 'r2', {})],
      [true, true],
    ];
  },
  async 'a ledger comes back as it was given, also a long one'(trial) {
    const [open, aside] = [1, 3].map((rest) => rangesOf(...Array.from({ length: 3_000 }, (_, at) => 4 * at + rest)));
    const had = NAMES.map((name) => [name, rangesOf(3, 7)] as const);
    const ledger = { revision: 'r.1', head: HEAD, open, aside, had } as StoredLedger;
    await trial.change(undefined, 'r.1', { ledger });
    return [sorted(await trial.store.loadLedger('juliet')), sorted(ledger)];
  },
  async 'messages come back whole, equal ones too, and readTexts deletes none'(trial) {
    const texts = ['b', 'a', 'a', LONG_TEXT];
    await trial.fill(texts);
    return all(await trial.compare(texts), await trial.compare(texts));
  },
  async 'sequences come back as the numbers that they were'(trial) {
    await trial.change(undefined, 'r1', { texts: [7, HEAD].map((sequence) => trial.textOf(sequence, 'a')) });
    return [(await trial.read()).map(({ sequence }) => sequence), [7, HEAD]];
  },
  async 'readTexts gives exactly the ranges of one user'(trial) {
    await trial.fill('abcde');
    await trial.fill('vwxyz', 'romeo');
    return all(await trial.compare('bd', 'juliet', rangesOf(2, 4, 9)), await trial.compare('', 'juliet', []));
  },
  async 'saveLedger deletes exactly the removed ranges of one user'(trial) {
    for (const user of ['juliet', 'romeo']) await trial.fill('abcde', user);
    await trial.change('r1', 'r2', { removed: rangesOf(2, 4, 9) });
    return all(await trial.compare('ace'), await trial.compare('abcde', 'romeo'));
  },
  async 'a text replaces the one with its sequence, and those that expire stay for now'(trial) {
    await trial.fill('abc');
    const texts = [trial.textOf(2, 'x'), trial.textOf(4, 'd')];
    await trial.change('r1', 'r2', { texts, expiring: [{ after: 0, upTo: 2 }, ...rangesOf(4)] });
    return trial.compare('axcd');
  },
  async 'saveLedger answers false for any revision but the present one, and changes nothing'(trial) {
    const parts = { texts: [trial.textOf(1, 'x')], removed: rangesOf(2) };
    const answers = [await trial.change('r0', 'late', parts)];
    await trial.fill('ab');
    await trial.change('r1', 'r22', {});
    for (const previous of [undefined, 'r1', 'r2']) answers.push(await trial.change(previous, 'late', parts));
    answers.push(await trial.change('r1', 'late', { ledger: undefined, removed: EVERYTHING }));
    return all([answers, answers.map(() => false)], [await trial.revision(), 'r22'], await trial.compare('ab'));
  },
  async 'of several changes for one revision, saveLedger makes one'(trial) {
    const pairs: [unknown, unknown][] = [];
    for (const texts of [
      ['a', 'b', 'c'],
      ['d', 'e', 'f'],
    ]) {
      const previous = (await trial.store.loadLedger('juliet'))?.revision;
      const answers = await Promise.all(
        texts.map((at) => trial.change(previous, at, { texts: [trial.textOf(1, at)] })),
      );
      const made = texts.filter((_, index) => answers[index]);
      pairs.push([[await trial.revision()], made], await trial.compare(made));
    }
    return all(...pairs);
  },
  async 'a change without a ledger deletes that of one user'(trial) {
    for (const user of ['juliet', 'romeo']) await trial.fill('ab', user);
    const answer = await trial.change('r1', '', { ledger: undefined, removed: EVERYTHING });
    const revisions = [await trial.revision(), await trial.revision('romeo')];
    return all([answer, true], [revisions, ['none', 'r1']], await trial.compare(''), [await trial.fill('c'), true]);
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
    for (const user of NAMES) await trial.fill([user], user);
    for (const user of NAMES) pairs.push(await trial.compare([user], user));
    return all(...pairs, [await trial.records(), NAMES.map((key) => `juliet: ${key} = 1`).sort()]);
  },
};

/** Checks that a store does what `createAccounts` relies on. The check can't see whether a change outlasts a
 *  crash.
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
