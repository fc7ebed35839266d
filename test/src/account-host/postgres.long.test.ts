/** The store of `createAccounts` on a pool and on a client of `pg`. @module */
import pg from 'pg';
import { expect, onTestFinished, test, vi } from 'vitest';
import { postgresAccountsStore } from '../../../machines/index.ts';
import { checkModel } from '../../../properties/models/check.ts';
import { accountsStoresAgree, judgeStores } from '../../../properties/models/decisions/accounts-parts.ts';
import { checkAccountsStore } from '../../../properties/conformance/store/accounts-contract.ts';
import { withPostgres } from '../stores/postgres/suite.ts';
import { expectOverlap, expectTakeover } from './deployments.ts';
import { expectLimits, expectMigration } from './limits.ts';
import { firstChange, startProcess, storedIn } from './process.ts';

function poolOf(connectionString: string): pg.Pool {
  const pool = new pg.Pool({ connectionString });
  // The server may stop before an ended pool has closed its sockets.
  pool.on('error', () => {});
  onTestFinished(() => pool.end());
  return pool;
}

async function clientOf(connectionString: string): Promise<pg.Client> {
  const client = new pg.Client({ connectionString });
  await client.connect();
  onTestFinished(() => client.end());
  return client;
}

withPostgres('the store of accounts in PostgreSQL', (cluster) => {
  const opener = (tablePrefix: string) => () => postgresAccountsStore<string>(poolOf(cluster.url()), { tablePrefix });
  const waiting = () => cluster.sql("SELECT pid FROM pg_stat_activity WHERE wait_event_type = 'Lock'");

  test('keeps the contract, its limits, and the model in a database that has only Latin-1', async () => {
    await cluster.sql(
      "CREATE DATABASE latin OWNER waystate ENCODING 'LATIN1' LOCALE 'C' TEMPLATE template0",
      'postgres',
    );
    const pool = poolOf(cluster.url('latin'));
    let count = 0;
    const open = (options = {}) =>
      postgresAccountsStore<string>(pool, { ...options, tablePrefix: `t${(count += 1)}_` });
    expect(await checkAccountsStore(open)).toEqual([]);
    await expectLimits(open);
    for (const seed of [1, 2, 3])
      expect(
        await checkModel({ ...accountsStoresAgree, play: (run) => judgeStores(run, [open()]) }, seed),
      ).toBeUndefined();
  });

  test('keeps the contract on a client, and gives it one query at a time', async () => {
    const client = await clientOf(cluster.url());
    const query = client.query.bind(client);
    let [count, running, most] = [0, 0, 0];
    vi.spyOn(client, 'query').mockImplementation(((sql: string, values: unknown[]) => {
      most = Math.max(most, (running += 1));
      return query(sql, values).finally(() => (running -= 1));
    }) as never);
    const open = (options = {}) =>
      postgresAccountsStore<string>(client, { ...options, tablePrefix: `c${(count += 1)}_` });
    await expect(open().loadLedger('juliet')).rejects.toMatchObject({ code: '42P01', isTemporary: true });
    const [failures] = await Promise.all([checkAccountsStore(open), expectLimits(open)]);
    expect([failures, most]).toEqual([[], 1]);
  });

  test('a message whose saves all wait for an index is stored once, and not returned', async () => {
    const store = opener('index_')();
    const save = vi.spyOn(store, 'saveLedger');
    const { write, wait, safe, returned } = await startProcess(store);
    const administrator = await clientOf(cluster.url());
    await administrator.query('BEGIN; CREATE INDEX ON index_stored (account)');
    write('1');
    while (save.mock.calls.length < 7 && returned.length === 0) await wait(1);
    await expect.poll(waiting).toHaveLength(7);
    await administrator.query('COMMIT');
    await Promise.all(save.mock.results.map(({ value }) => value));
    await expect.poll(() => safe).toEqual(['1']);
    expect([await storedIn(store), returned]).toEqual([['1'], []]);
  });

  test('a save whose answer is lost is not written again, and removeUser leaves no row', async () => {
    const pool = poolOf(cluster.url());
    const losses = [new Error('Connection terminated unexpectedly')];
    async function query(sql: string, values?: unknown[]) {
      const result = await pool.query(sql, values);
      const loss = sql.includes('INSERT INTO lost_stored') && losses.pop();
      return loss ? Promise.reject(loss) : result;
    }
    const store = postgresAccountsStore<string>({ query }, { tablePrefix: 'lost_' });
    const { accounts, write, wait, safe, returned, errors } = await startProcess(store);
    await pool.query(`ALTER TABLE lost_stored ADD CHECK (message <> '"spam"')`);
    write('1', '2');
    await expect.poll(async () => (await wait(1), safe)).toEqual(['1', '2']);
    expect(errors).toMatchObject([{ isTemporary: true }]);
    write('spam');
    await expect.poll(async () => (await wait(5), returned)).toEqual(['spam']);
    expect(await storedIn(store)).toEqual(['1', '2']);
    await accounts.removeUser('juliet');
    expect(await cluster.sql('SELECT account FROM lost_stored UNION SELECT account FROM lost_saved')).toEqual([]);
  });

  test('a save and a takeover wait for a write that is not committed', async () => {
    const [open, client] = [opener('slow_'), await clientOf(cluster.url())];
    const slow = postgresAccountsStore<string>(client, { tablePrefix: 'slow_' });
    await slow.restore({ onReplaced() {} });
    await client.query('BEGIN');
    await slow.saveLedger('juliet', firstChange('1'));
    await slow.save('juliet', [{ key: 'a', text: 'late' }]);
    const saved = open().saveLedger('juliet', firstChange('2'));
    await expect.poll(waiting).toHaveLength(1);
    const restored = open().restore({ onReplaced() {} });
    await expect.poll(waiting).toHaveLength(2);
    await client.query('COMMIT');
    expect([await saved, await restored]).toEqual([false, [{ user: 'juliet', key: 'a', text: 'late' }]]);
    expect(await storedIn(slow)).toEqual(['1']);
  });

  test('moves the rows of 0.10.0 into the logs, also after a start that was cut', async () => {
    const pool = poolOf(cluster.url());
    const open = () => postgresAccountsStore<string>(pool, { tablePrefix: 'old_' });
    const insert = (user: string, message: string, had?: string[]) => {
      const values = [JSON.stringify(user), JSON.stringify(message), had?.map((name) => JSON.stringify(name)) ?? null];
      return pool.query('INSERT INTO old_stored (account, message, had) VALUES ($1, $2, $3)', values);
    };
    await open().restore();
    await expectMigration(open, insert);
    for (const user of ['nurse', 'tybalt']) await insert(user, `for ${user}`);
    await pool.query(`ALTER TABLE old_stored ADD CONSTRAINT fault CHECK (account <> '["tybalt"]')`);
    await expect(open().restore()).rejects.toThrow('fault');
    await pool.query('ALTER TABLE old_stored DROP CONSTRAINT fault');
    await open().restore();
    expect([await storedIn(open(), 'nurse'), await storedIn(open(), 'tybalt')]).toEqual([
      ['for nurse'],
      ['for tybalt'],
    ]);
  });

  test('a save reads a few rows, however many wait', async () => {
    const client = await clientOf(cluster.url());
    const store = postgresAccountsStore<string>(client, { tablePrefix: 'flat_' });
    await store.restore();
    const first = firstChange(...Array<string>(2_000).fill('waits'));
    await store.saveLedger('juliet', first);
    let head = 2_000;
    const saveNext = () => {
      const [texts, expiring] = [[{ sequence: (head += 1), message: 'new' }], [{ after: head - 2, upTo: head }]];
      const removed = [{ after: head - 2_001, upTo: head - 2_000 }];
      return store.saveLedger('juliet', { ...first, previous: 'r1', texts, removed, expiring });
    };
    const read = async () => {
      const sql =
        "SELECT seq_tup_read + idx_tup_fetch AS n FROM pg_stat_xact_user_tables WHERE relname = 'flat_stored'";
      return Number((await client.query(sql)).rows[0].n);
    };
    // The planner must choose well without statistics, and with them.
    for (const begin of ['BEGIN', 'BEGIN; ANALYZE flat_stored']) {
      await client.query(begin);
      const before = await read();
      for (let turn = 0; turn < 20; turn += 1) await saveNext();
      expect((await read()) - before).toBeLessThan(20 * 10);
      await client.query('COMMIT');
    }
    expect(await storedIn(store)).toHaveLength(2_000);
  });

  test('two processes lose nothing', () => expectOverlap(opener('overlap_')));

  test('a process with onReplaced takes the store over', () => expectTakeover(opener('owned_')));
});
