/** PostgreSQL does what every store must. Not here: the contract (../plans/postgres.long.test.ts), a database that
 *  goes away (outage.long.test.ts), the commands (test/src/server/data/postgres.long.test.ts). @module */
import { randomBytes } from 'node:crypto';
import { DatabaseSync } from 'node:sqlite';
import { expect, test } from 'vitest';
import { checkHistories, checkStore } from '../../../../properties/conformance/store/check.ts';
import { logHistories } from '../../../../properties/conformance/store/histories.ts';
import { requireContract } from '../../../../src/core/store/contract.ts';
import { anyRow } from '../../../../src/stores/tables.ts';
import { migrate } from '../../../../src/stores/sqlite/schema.ts';
import { isWhole } from '../../../support/effort.ts';
import { durableContract } from '../contract.ts';
import { create, credentials, jid, juliet, romeo } from '../fixtures.ts';
import { assertKillsLoseNothing } from '../sqlite/kill.ts';
import { withPostgres } from './suite.ts';

withPostgres('postgres', (cluster, open) => {
  const underContract = async () => {
    const store = await open();
    return { store, reopen: () => store.close().then(() => open()), dispose: () => store.close() };
  };
  durableContract(underContract);

  test('a program may pass it off as its own: it answers the requests of the start, which change nothing', async () => {
    const store = await open();
    await requireContract({ contract: 1, perform: (request) => store.perform(request), close: () => store.close() });
    expect(await cluster.sql(anyRow.replaceAll('FROM ', 'FROM waystate.'))).toEqual([]);
  });

  test('it replies as the store in memory does', { timeout: 180_000 }, async () => {
    expect(
      (await checkStore(() => cluster.empty().then(() => open()), { runs: 80, seed: 5222 })).failure,
    ).toBeUndefined();
  });

  test('it keeps a log as the store in memory does', { timeout: 180_000 }, async () => {
    const emptied = () => cluster.empty().then(() => open());
    expect(
      (await checkHistories(logHistories, emptied, { runs: isWhole ? 80 : 6, seed: 5222 })).failure,
    ).toBeUndefined();
  });

  test('every write that a killed process was told of is there, in order', { timeout: 180_000 }, async () => {
    expect(Object.values(await assertKillsLoseNothing(cluster.url(), open))).not.toContain(0);
  });

  test('the requests of one turn share one commit, also when one of them is for nobody', async () => {
    const store = await open();
    await Promise.all([
      ...Array.from({ length: 200 }, (_, index) =>
        store.perform({ op: 'account.create', account: jid(`a${index}@d.example`), credentials: credentials() }),
      ),
      expect(store.perform({ op: 'privacy.write', account: romeo, xml: null })).rejects.toThrow('has no account'),
    ]);
    expect(await cluster.sql('SELECT commits::integer FROM shard')).toEqual([{ commits: 1 }]);
  });

  test('the messages of one turn share one statement, and each gets its own outcome', async () => {
    const store = await open();
    await create((request) => store.perform(request));
    const append = (owner: typeof juliet, xml: string) =>
      store.perform({ op: 'archive.append', entries: [{ owner, peer: `${romeo}/orchard`, at: 1, xml }] });
    const replies = [append(juliet, 'a'), append(jid('nobody@d.example'), 'b'), append(juliet, '\ud800')];
    const noted = store.perform({ op: 'note.write', shard: 0, owner: juliet, key: 'k', text: '' } as never);
    replies.push(append(juliet, 'c'));
    expect(await Promise.all(replies)).toEqual([[{ id: 1024 }], ['no-owner'], [{ id: 1025 }], [{ id: 1026 }]]);
    await noted;
    expect(await cluster.sql('SELECT DISTINCT cmin::text FROM archive')).toHaveLength(1);
    const results = await Promise.allSettled(['d', '\0', 'e'].map((xml) => append(juliet, xml)));
    expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled']);
    const { messages } = (await store.perform({
      op: 'archive.read',
      owner: juliet,
      isLast: false,
      limit: 9,
      maxLength: 99,
    }))!;
    expect(messages.map(({ xml }) => xml)).toEqual(['a', '\ufffd', 'c', 'd', 'e']);
  });

  test('entries with one text each keep it, also behind an entry without an owner', async () => {
    const store = await open();
    await create((request) => store.perform(request));
    const entry = (owner: typeof juliet, xml: string) => ({ owner, peer: romeo, at: 1, xml });
    const requests = [
      [entry(jid('nobody@d.example'), 'a'), entry(juliet, 'a'), entry(juliet, 'a'), entry(juliet, '')],
      [entry(juliet, ''), entry(juliet, 'b')],
    ];
    await Promise.all(requests.map((entries) => store.perform({ op: 'archive.append', entries })));
    const rows = await cluster.sql('SELECT xml FROM archive ORDER BY id');
    expect(rows).toEqual(['a', 'a', '', '', 'b'].map((xml) => ({ xml })));
  });

  test('a quiet account is answered with the first group, behind any crowd', async () => {
    const store = await open();
    let answered = 0;
    const crowd = Array.from({ length: 2_000 }, () =>
      store.perform({ op: 'account.read', account: juliet }).then(() => (answered += 1)),
    );
    await store.perform({ op: 'account.read', account: romeo });
    expect(answered).toBeLessThan(256);
    await Promise.all(crowd);
  });

  test('a request that PostgreSQL itself refuses fails alone', async () => {
    const store = await open();
    await create((request) => store.perform(request));
    const results = await Promise.allSettled(
      ['a', 'b', '\0', 'c', '\ud800'].map((xml) =>
        store.perform({ op: 'offline.append', account: juliet, at: 1, xml, limit: 9 }),
      ),
    );
    expect(results.map(({ status }) => status === 'fulfilled')).toEqual([true, true, false, true, true]);
    expect(
      (await store.perform({ op: 'offline.read', account: juliet, maxBytes: 99 })).messages.map(({ xml }) => xml),
    ).toEqual(['a', 'b', 'c', '\ufffd']);
  });

  test('names may be longer than an entry of an index', async () => {
    const store = await open();
    const name = `\\x'ü${randomBytes(9000).toString('base64')}`;
    const item = { id: name, publisher: juliet, at: 1, xml: '' };
    await create((request) => store.perform(request));
    await store.perform({ op: 'document.write', account: juliet, space: name, key: name, xml: '<a/>' });
    await store.perform({ op: 'node.write', owner: juliet, node: name, record: { options: {} }, most: 1 });
    await store.perform({ op: 'item.write', owner: juliet, node: name, item, most: 1 });
    expect(await store.perform({ op: 'document.read', account: juliet, space: name, key: name })).toBe('<a/>');
    expect(
      await store.perform({
        op: 'item.read',
        owner: juliet,
        node: name,
        ids: [name],
        isLast: false,
        limit: 1,
        maxLength: 1,
      }),
    ).toMatchObject({ items: [item] });
  });

  test('a big archive of a removed account goes by itself, also after a restart', async () => {
    const store = await open();
    await create((request) => store.perform(request));
    await store.perform({
      op: 'archive.append',
      entries: Array.from({ length: 600 }, () => ({ owner: juliet, peer: romeo, at: 1, xml: '<a/>' })),
    });
    await Promise.all([store.perform({ op: 'account.remove', account: juliet }), store.close()]);
    await open();
    await expect
      .poll(() => cluster.sql('SELECT id FROM archive UNION SELECT id FROM peer UNION SELECT id FROM owner'), {
        timeout: 50_000,
      })
      .toEqual([]);
  });

  test('its tables have the columns of SQLite, as a copy needs', async () => {
    using sqlite = new DatabaseSync(':memory:');
    migrate(sqlite);
    const theirs = sqlite
      .prepare(
        "SELECT t.name || '.' || c.name AS name FROM sqlite_schema AS t, pragma_table_info(t.name) AS c ORDER BY 1",
      )
      .all();
    expect(
      await cluster.sql(`
      SELECT table_name || '.' || column_name AS name FROM information_schema.columns
      WHERE table_schema = 'waystate' AND table_name NOT IN ('shard', 'waystate_version', 'life', 'fence', 'home', 'account_lock')
        AND table_name || '.' || column_name NOT IN ('room_member.key', 'room_count.id') ORDER BY 1`),
    ).toEqual(theirs);
  });

  test('the functions of another release are replaced', async () => {
    await cluster.sql('DROP FUNCTION "room.list"; UPDATE waystate_version SET functions = \'other\'');
    expect(await (await open()).perform({ op: 'room.list', domain: 'd.example' })).toEqual([]);
  });

  test('a newer schema is refused, and left as it is', async () => {
    const state = 'SELECT * FROM shard, waystate_version';
    await cluster.sql('UPDATE waystate_version SET migrations = migrations + 1');
    const before = await cluster.sql(state);
    await expect(open()).rejects.toThrow(
      /was written by a newer release of Waystate \(schema \d+; this release supports up to \d+\)\.$/,
    );
    expect(await cluster.sql(state)).toEqual(before);
    await cluster.sql('UPDATE waystate_version SET migrations = migrations - 1');
  });

  test('a user who does not own the database needs an empty schema', async () => {
    const url = await cluster.database('shared', '');
    await expect(open({ url })).rejects.toThrow('must belong to the user');
    await cluster.sql('CREATE SCHEMA AUTHORIZATION waystate; CREATE TABLE account ()', 'shared');
    await expect(open({ url })).rejects.toThrow('has tables of another program');
    await cluster.sql('DROP TABLE account', 'shared');
    await open({ url });
  });
});
