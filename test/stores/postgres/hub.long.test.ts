/** The store of a hub in a real PostgreSQL. @module */
import pg from 'pg';
import { expect, onTestFinished, test } from 'vitest';
import { createHub } from '../../../machines/index.ts';
import { checkHubStore } from '../../../properties/index.ts';
import { postgresHubStore } from '../../../src/stores/hub/postgres.ts';
import { checkOddNames } from '../hub-names.ts';
import { withPostgres } from './suite.ts';

withPostgres('the store of a hub', (cluster) => {
  function emptied() {
    const pool = new pg.Pool({ connectionString: cluster.url() });
    onTestFinished(() => pool.end());
    const open = async () => {
      await pool.query('DROP TABLE IF EXISTS hub_states, hub_messages, hub_members');
      return postgresHubStore(pool);
    };
    return { pool, open };
  }

  test('keeps the contract, and names that are no valid text', async () => {
    const { open } = emptied();
    expect(await checkHubStore(open)).toEqual([]);
    await checkOddNames(await open());
  });

  test('outlasts its connections, and the next hub has its rooms and messages', async () => {
    const { pool, open } = emptied();
    await open();
    const store = await postgresHubStore(
      `${cluster.url()}${cluster.url().includes('?') ? '&' : '?'}application_name=hub`,
    );
    onTestFinished(() => store.close());
    await createHub({ store, persistent: () => true }).join('romeo', 'ball');
    await pool.query("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'hub'");
    await expect.poll(() => store.members().catch(() => [])).toEqual([['romeo', 'ball']]);
    await createHub({ store, persistent: () => true }).send({ room: 'ball' }, 'Come');
    expect((await store.load('romeo')).messages).toMatchObject([{ json: expect.stringContaining('Come') }]);
  });
});
