/** `sqliteAccountsStore`: the migration of released rows, and the commits that users share. @module */
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { sqliteAccountsStore } from '../../../machines/index.ts';
import { temporaryFolder } from '../embedded/embedded.ts';
import { expectMigration } from './limits.ts';
import { firstChange, startProcess, storedIn } from './process.ts';

const temporaryFile = (): string => join(temporaryFolder(), 'messages.sqlite');

function connect(file = ':memory:', options = {}): DatabaseSync {
  const database = new DatabaseSync(file, options);
  database.exec('PRAGMA synchronous = OFF');
  onTestFinished(() => database.close());
  return database;
}

describe('the rows of 0.10.0', () => {
  function released() {
    const database = connect();
    database.exec(
      'CREATE TABLE waystate_stored (sequence INTEGER PRIMARY KEY AUTOINCREMENT, user, message, had, expires)',
    );
    const statement = database.prepare('INSERT INTO waystate_stored VALUES (NULL, ?, ?, ?, NULL)');
    const insert = (user: string, message: string, had?: string[]) =>
      statement.run(user, JSON.stringify(message), had ? JSON.stringify(had) : null);
    return { database, insert, open: (options = {}) => sqliteAccountsStore<string>(database, options) };
  }

  test('move into the logs', () => {
    const { open, insert } = released();
    return expectMigration(open, insert);
  });

  test.for(['INSERT ON waystate_stored_ledgers', 'INSERT ON waystate_stored_texts', 'DELETE ON waystate_stored'])(
    'stay whole if the migration fails at %s',
    async (step) => {
      const { database, open, insert } = released();
      for (const user of ['juliet', 'romeo']) insert(user, 'a');
      const store = open();
      const row = step.startsWith('INSERT') ? 'new' : 'old';
      database.exec(
        `CREATE TRIGGER fault BEFORE ${step} WHEN ${row}.user = 'romeo' BEGIN SELECT raise(ABORT, 'cut'); END`,
      );
      expect(() => store.restore()).toThrow('cut');
      database.exec('DROP TRIGGER fault');
      void open().restore();
      expect([await storedIn(open()), await storedIn(open(), 'romeo')]).toEqual([['a'], ['a']]);
    },
  );

  test('stay set aside, however many gaps lie between them', async () => {
    const { open, insert } = released();
    for (const message of 'abcde') for (const user of ['juliet', 'romeo']) insert(user, message, ['bot']);
    const { accounts, write } = await startProcess(open({ limit: 1 }));
    write('f');
    await accounts.stop();
    expect((await storedIn(open())).join('')).toBe('abcdef');
  });
});

describe('shared commits', () => {
  const outcomesOf = async (...calls: unknown[]) => (await Promise.allSettled(calls)).map(({ status }) => status);

  test('make the messages of one turn safe by one commit, and none before it', async () => {
    const file = temporaryFile();
    const [database, reader] = [connect(file), sqliteAccountsStore<string>(connect(file))];
    const store = sqliteAccountsStore<string>(database);
    const { accounts } = await startProcess(store);
    const exec = vi.spyOn(database, 'exec');
    const seen: unknown[] = [];
    for (const user of ['juliet', 'romeo', 'nurse']) {
      const onSafe = () => seen.push(reader.readTexts(user, [{ after: 0, upTo: 9 }]));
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
    database.exec(`CREATE TRIGGER no_spam BEFORE INSERT ON waystate_stored_texts WHEN new.message = '"spam"'
      BEGIN SELECT raise(ABORT, 'spam'); END`);
    const save = (user: string, message: string) => store.saveLedger(user, firstChange(message));
    const outcomes = await outcomesOf(save('juliet', 'a'), save('romeo', 'spam'), save('nurse', 'b'));
    expect([outcomes, await storedIn(store)]).toEqual([['fulfilled', 'rejected', 'fulfilled'], ['a']]);
  });

  test('wait once for a locked database, and fail as temporary', async () => {
    const file = temporaryFile();
    const [database, other] = [connect(file), connect(file)];
    const store = sqliteAccountsStore<string>(database);
    const calls = ['juliet', 'romeo'].map((user) => store.saveLedger(user, firstChange('a')));
    other.exec('BEGIN IMMEDIATE');
    const exec = vi.spyOn(database, 'exec');
    await Promise.all(calls.map((call) => expect(call).rejects.toMatchObject({ isTemporary: true })));
    expect(exec).toHaveBeenCalledOnce();
    other.exec('COMMIT');
    await store.saveLedger('juliet', firstChange('a'));
    expect(await storedIn(store)).toEqual(['a']);
  });

  test('write nothing for an owner who was replaced while they waited', async () => {
    const [file, onReplaced] = [temporaryFile(), vi.fn()];
    const store = sqliteAccountsStore<string>(connect(file));
    void store.restore({ onReplaced });
    const calls = [store.saveLedger('juliet', firstChange('a')), store.save('romeo', [{ key: 'a', text: 'b' }])];
    const newer = sqliteAccountsStore<string>(connect(file));
    void newer.restore({ onReplaced() {} });
    expect(await outcomesOf(...calls)).toEqual(['rejected', 'rejected']);
    expect([await storedIn(newer), newer.restore(), onReplaced.mock.calls.length > 0]).toEqual([[], [], true]);
  });
});
