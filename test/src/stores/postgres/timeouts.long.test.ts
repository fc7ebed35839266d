/** No timeout that an operator has set for the role ends long work. The tests set each that their PostgreSQL has, so
 *  `transaction_timeout` needs version 17 (WAYSTATE_POSTGRES in cluster.ts). @module */
import pg from 'pg';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { postgresAccountsStore } from '../../../../machines/index.ts';
import { postgresHubStore } from '../../../../src/stores/hub/postgres.ts';
import { accountDomainsAt } from '../../../../src/stores/postgres/diagnostics.ts';
import { lockKeys } from '../../../../src/stores/postgres/ownership.ts';
import { postgresSnapshot, postgresTables } from '../../../../src/stores/postgres/tables.ts';
import { runsPgBouncer, transactionPooler } from './pgbouncer.ts';
import { withPostgres } from './suite.ts';

/** Longer than the timeouts. */
const PAUSE = 'SELECT pg_sleep(2.2)';

withPostgres("postgres, under an operator's timeouts", (cluster) => {
  beforeAll(async () => {
    const found = await cluster.sql(
      "SELECT name FROM pg_settings WHERE name ~ '^(statement|lock|transaction|idle_.*)_timeout$' AND context = 'user'",
    );
    await cluster.sql(found.map(({ name }) => `ALTER ROLE waystate SET ${String(name)} = '2s'`).join(';'));
  });

  const urls = async () => [cluster.url(), ...(runsPgBouncer ? [await transactionPooler(cluster)] : [])];

  /** Takes locks in a database, and returns a function that releases them after some sessions have waited long. */
  async function hold(database: string, locks: string) {
    const holder = new pg.Client({ host: cluster.directory, port: cluster.port, user: 'admin', database });
    await holder.connect();
    onTestFinished(() => holder.end());
    await holder.query(`BEGIN; ${locks}`);
    return async (sessions: number) => {
      const waiting = `SELECT FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND datname = '${database}'`;
      await expect.poll(() => cluster.sql(waiting), { timeout: 30_000 }).toHaveLength(sessions);
      await holder.query(`${PAUSE}; COMMIT`);
    };
  }

  test('a backup, and the start of a hub and of accounts, wait for a lock', async () => {
    const url = cluster.url();
    const pool = new pg.Pool({ connectionString: url }).on('error', () => {});
    onTestFinished(() => pool.end());
    const [hub, accounts] = [await postgresHubStore(url), postgresAccountsStore(pool, { tablePrefix: 'own_' })];
    onTestFinished(() => hub.close());
    await accounts.restore();
    const [all, empty] = [await urls(), await cluster.database('empty')];
    const release = await hold('waystate', 'SET search_path = waystate, public; LOCK account, hub_members, own_saved');
    const releaseSchema = await hold('empty', `SELECT pg_advisory_xact_lock(${lockKeys.hubSchema})`);
    const [members, saved, domains] = await Promise.all([
      hub.members(),
      accounts.restore({ onReplaced() {} }),
      accountDomainsAt({ url }),
      ...all.map((each) => postgresSnapshot({ url: each }).then((snapshot) => snapshot.close())),
      postgresHubStore(empty).then((store) => store.close()),
      release(3 + all.length),
      releaseSchema(1),
    ]);
    expect([members, saved, domains]).toEqual([[], [], []]);
    expect((await pool.query('SHOW lock_timeout')).rows).toEqual([{ lock_timeout: '2s' }]);
  });

  test('a backup and a restore may pause in their transactions', async () => {
    const all = await urls();
    const opened = await Promise.all([
      ...all.map((url) => postgresSnapshot({ url })),
      postgresTables({ url: all.at(-1) ?? '' }, { mustExist: true }),
      postgresTables({ url: await cluster.database('restored') }, { mustExist: false }),
    ]);
    await cluster.sql(PAUSE);
    for (const tables of opened) {
      const rows = [];
      for await (const page of tables.read('origin')) rows.push(...page);
      expect(rows).toHaveLength(1);
      await tables.close();
    }
  });
});
