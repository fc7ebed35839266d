/** `sqliteAccountsStore`: its counts of each user's messages, and the commits that users share. @module */
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { sqliteAccountsStore } from '../../../machines/index.ts';
import { temporaryFolder } from '../embedded/embedded.ts';
import { expectForeignWrites, expectSharedLimits } from './limits.ts';
import { startProcess, storedIn } from './process.ts';

const temporaryFile = (): string => join(temporaryFolder(), 'messages.sqlite');

function connect(file = ':memory:', options = {}): DatabaseSync {
  const database = new DatabaseSync(file, options);
  database.exec('PRAGMA synchronous = OFF');
  onTestFinished(() => database.close());
  return database;
}

describe('the counts', () => {
  test('follow the writes of another process', () => {
    const file = temporaryFile();
    return expectSharedLimits((options) => sqliteAccountsStore(connect(file), options));
  });

  test('follow plain SQL', () => {
    const database = connect();
    const open = (options: object) => sqliteAccountsStore<string>(database, { ...options, tablePrefix: '' });
    return expectForeignWrites(open, (sql) => database.exec(sql));
  });

  test('begin with the rows of a database without them, which a tool can read before', async () => {
    const file = temporaryFile();
    const database = connect(file);
    const store = sqliteAccountsStore<string>(database, { limit: 2, asideLimit: 1 });
    database.exec(`INSERT INTO waystate_stored VALUES (1, 'juliet', '"a"', NULL, NULL),
      (2, 'juliet', '"b"', '["bot"]', NULL), (3, 'romeo', '"c"', NULL, NULL)`);
    expect(sqliteAccountsStore(connect(file, { readOnly: true })).load('juliet', 0, 9)).toHaveLength(2);
    const messages = [{ message: 'd', had: ['bot'] }, { message: 'e' }, { message: 'f' }];
    expect(await store.append('juliet', messages)).toEqual([true, true, false]);
    expect(await storedIn(store)).toEqual(['a', 'd', 'e']);
  });

  test('outlast neither their user nor their table', async () => {
    const database = connect();
    const store = sqliteAccountsStore<string>(database);
    for (const user of ['juliet', 'romeo']) await store.append(user, [{ message: 'a' }]);
    await store.delete('romeo', [{ after: 0, upTo: 9 }]);
    expect(database.prepare('SELECT user FROM waystate_stored_counts').all()).toEqual([{ user: 'juliet' }]);
    database.exec('DROP TABLE waystate_stored');
    expect(await sqliteAccountsStore(database, { limit: 1 }).append('juliet', [{ message: 'b' }])).toEqual([true]);
  });
});

describe('shared commits', () => {
  const outcomesOf = async (...calls: unknown[]) => (await Promise.allSettled(calls)).map(({ status }) => status);

  test('make the messages of one turn safe by one commit, and none before it', async () => {
    const file = temporaryFile();
    const [database, reader] = [connect(file), sqliteAccountsStore<string>(connect(file))];
    const store = sqliteAccountsStore<string>(database);
    void store.append('nurse', []);
    const { accounts } = await startProcess(store);
    const exec = vi.spyOn(database, 'exec');
    const seen: unknown[] = [];
    for (const user of ['juliet', 'romeo', 'nurse']) {
      const onSafe = () => seen.push(reader.load(user, 0, 9));
      accounts.send(user, { type: 'message.accepted', message: user, from: 'tybalt' }, { onSafe });
    }
    expect(seen).toEqual([]);
    await accounts.stop();
    expect(seen).toMatchObject([[{ message: 'juliet' }], [{ message: 'romeo' }], [{ message: 'nurse' }]]);
    expect(exec.mock.calls.flat()).toEqual(['BEGIN IMMEDIATE', 'COMMIT']);
  });

  test("fail only the change that is at fault, and write the others' once", async () => {
    const database = connect();
    const store = sqliteAccountsStore<string>(database);
    database.exec(`CREATE TRIGGER no_spam BEFORE INSERT ON waystate_stored WHEN new.message = '"spam"'
      BEGIN SELECT raise(ABORT, 'spam'); END`);
    const append = (user: string, message: string) => store.append(user, [{ message }], { ids: [message] });
    const outcomes = await outcomesOf(append('juliet', 'a'), append('romeo', 'spam'), append('nurse', 'b'));
    expect([outcomes, await storedIn(store)]).toEqual([['fulfilled', 'rejected', 'fulfilled'], ['a']]);
  });

  test('wait once for a locked database, and fail as temporary', async () => {
    const file = temporaryFile();
    const [database, other] = [connect(file), connect(file)];
    const store = sqliteAccountsStore<string>(database);
    const calls = ['juliet', 'romeo'].map((user) => store.append(user, [{ message: 'a' }], { ids: ['a'] }));
    other.exec('BEGIN IMMEDIATE');
    const exec = vi.spyOn(database, 'exec');
    await Promise.all(calls.map((call) => expect(call).rejects.toMatchObject({ isTemporary: true })));
    expect(exec).toHaveBeenCalledOnce();
    other.exec('COMMIT');
    await store.append('juliet', [{ message: 'a' }], { ids: ['a'] });
    expect(await storedIn(store)).toEqual(['a']);
  });

  test('write nothing for an owner who was replaced while they waited', async () => {
    const [file, onReplaced] = [temporaryFile(), vi.fn()];
    const store = sqliteAccountsStore<string>(connect(file));
    void store.restore({ onReplaced });
    const calls = [store.append('juliet', [{ message: 'a' }]), store.save('romeo', [{ key: 'a', text: 'b' }])];
    const newer = sqliteAccountsStore<string>(connect(file));
    void newer.restore({ onReplaced() {} });
    expect(await outcomesOf(...calls)).toEqual(['rejected', 'rejected']);
    expect([await storedIn(newer), newer.restore(), onReplaced.mock.calls.length > 0]).toEqual([[], [], true]);
  });
});
