/** The store of `createAccounts` on a pool of `pg`, in a database that has only Latin-1. @module */
import pg from 'pg';
import { expect, onTestFinished, test } from 'vitest';
import { postgresAccountsStore } from '../../../machines/index.ts';
import { checkModel } from '../../../properties/models/check.ts';
import { accountsStoresAgree, judgeStores } from '../../../properties/models/decisions/accounts-parts.ts';
import { checkAccountsStore } from '../../../properties/conformance/store/accounts-contract.ts';
import { withPostgres } from '../stores/postgres/suite.ts';
import { expectLimits } from './limits.ts';

withPostgres('the store of accounts in PostgreSQL', (cluster) => {
  test('keeps the contract, its limits, and the model', async () => {
    await cluster.sql(
      "CREATE DATABASE latin OWNER waystate ENCODING 'LATIN1' LOCALE 'C' TEMPLATE template0",
      'postgres',
    );
    const pool = new pg.Pool({ connectionString: cluster.url('latin') });
    // The server may stop before an ended pool has closed its sockets.
    pool.on('error', () => {});
    onTestFinished(() => pool.end());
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
});
