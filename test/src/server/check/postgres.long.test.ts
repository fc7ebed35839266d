/** `waystate check` reads a store in PostgreSQL, also while a server has it. @module */
import { expect, test } from 'vitest';
import { peekPostgres } from '../../../../src/stores/postgres/diagnostics.ts';
import { credentials, juliet } from '../../stores/fixtures.ts';
import { withPostgres } from '../../stores/postgres/suite.ts';

withPostgres('check', (cluster, open) => {
  test('finds the accounts beside the owner of the database', async () => {
    const store = await open();
    await store.perform({ op: 'account.create', account: juliet, credentials: credentials() });
    expect(await peekPostgres({ url: cluster.url(), patienceMs: 50_000 })).toEqual([juliet]);
  });
});
