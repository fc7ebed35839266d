/** The server's store behind PgBouncer in transaction mode, which gives each transaction to another session. A hub's:
 *  hub.long.test.ts; a node's: test/src/cluster/network/store.long.test.ts. @module */
import pg from 'pg';
import { describe, expect, test } from 'vitest';
import type { Store } from '../../../../src/core/store/store.ts';
import { moveInPostgres } from '../../../../src/stores/postgres/move.ts';
import { postgresBytes } from '../../../../src/stores/postgres/size.ts';
import { postgresSnapshot, postgresTables } from '../../../../src/stores/postgres/tables.ts';
import { create, fill, juliet } from '../fixtures.ts';
import { Line } from './line.ts';
import { runsPgBouncer, transactionPooler } from './pgbouncer.ts';
import { withPostgres } from './suite.ts';

const append = (store: Store, xml: string) =>
  store.perform({ op: 'offline.append', account: juliet, at: 1, xml, limit: Infinity });

withPostgres('postgres, behind a pooler', (cluster, open) => {
  const kept = async () => (await cluster.sql('SELECT xml FROM offline ORDER BY sequence')).map(({ xml }) => xml);

  async function behindLine() {
    const url = await transactionPooler(cluster);
    const line = await Line.to({ host: cluster.host, port: Number(new URL(url).port) });
    const store = await open({ url: line.url });
    await create((request) => store.perform(request));
    return { url, line, store };
  }

  describe.runIf(runsPgBouncer)('in transaction mode', () => {
    test('a new store works, can be backed up and moved, and leaves nothing in a session', async () => {
      await cluster.sql('DROP SCHEMA waystate CASCADE');
      // Without the store's settings, its tables would be made here.
      await cluster.sql('ALTER DATABASE waystate SET search_path = public');
      const url = await transactionPooler(cluster, 'server_reset_query_always = 0');
      const store = await open({ url });
      await fill((request) => store.perform(request));
      const snapshot = await postgresSnapshot({ url });
      const accounts = [];
      for await (const page of snapshot.read('account')) accounts.push(...page);
      expect(accounts).toMatchObject([{ jid: juliet }]);
      await snapshot.close();
      expect(await postgresBytes({ url })).toBeGreaterThan(0);

      const neighbour = new pg.Client(url);
      await neighbour.connect();
      // The pooler itself leaves the name of a client's login on its sessions; that is not one by which they are ended.
      const changed = `
        SELECT name, setting FROM pg_settings WHERE source = 'session' AND setting <> reset_val
          AND setting NOT IN ('waystate size', 'waystate snapshot')
          AND (name, setting) <> ('application_name', 'waystate')`;
      for (let turn = 0; turn < 6; turn++) expect((await neighbour.query(changed)).rows).toEqual([]);
      await neighbour.end();
      await store.close();
      expect(await cluster.sql("SELECT FROM pg_locks WHERE locktype = 'advisory'")).toEqual([]);

      await moveInPostgres({ url }, 'capulet.example', 'verona.example', false);
      const next = await open({ url });
      expect(await next.perform({ op: 'account.list', domain: 'verona.example' })).toEqual(['juliet@verona.example']);
      await next.close();
    });

    test('a second store is kept out, by either way, until the first has closed', async () => {
      const { url, store } = await behindLine();
      let isBusy = true;
      const work = (async () => {
        while (isBusy) await store.perform({ op: 'account.read', account: juliet });
      })();
      for (const way of [url, cluster.url()])
        await expect(open({ url: way, busyTimeoutMs: 0 })).rejects.toThrow(`is in use by process ${process.pid}`);
      isBusy = false;
      await work;
      await store.close();
      expect(await cluster.sql('SELECT lease_end::integer FROM shard')).toEqual([{ lease_end: 0 }]);
      const direct = await open();
      await expect(open({ url, busyTimeoutMs: 0 })).rejects.toThrow('is in use by');
      await direct.close();
      const copy = await postgresTables({ url }, { mustExist: true });
      await expect(open({ url, busyTimeoutMs: 0 })).rejects.toThrow('is in use by');
      await copy.close();
    });

    test('the next store waits out the lease of one that is cut off, which then writes nothing', async () => {
      const { url, line, store } = await behindLine();
      line.down();
      const late = append(store, 'old').catch((error: Error) => error.message);
      // In place of the fifteen seconds of the lease.
      await cluster.sql('UPDATE shard SET lease_end = extract(epoch FROM now()) * 1000 + 500');
      const next = await open({ url, busyTimeoutMs: 0 });
      await append(next, 'new');
      line.up();
      expect([await late, await kept()]).toEqual([expect.stringContaining('was taken over by process'), ['new']]);
      await next.close();
    });

    test.each(['question', 'answer'] as const)(
      'a write is done once when the %s of its commit is lost',
      async (lost) => {
        const { line, store } = await behindLine();
        const first = append(store, 'a');
        (await line.lose(lost, 'COMMIT')).destroy();
        expect([await first, await append(store, 'b'), await kept()]).toEqual(['stored', 'stored', ['a', 'b']]);
        await store.close();
      },
    );

    test('writes wait through a crash of the database, and one that it refuses fails alone', async () => {
      const { store } = await behindLine();
      await cluster.stop('crash');
      const [writes] = await Promise.all([
        Promise.allSettled(['a', '\0', 'b'].map((xml) => append(store, xml))),
        cluster.start(),
      ]);
      expect([...writes.map(({ status }) => status), await kept()]).toEqual([
        'fulfilled',
        'rejected',
        'fulfilled',
        ['a', 'b'],
      ]);
      await store.close();
    });
  });
});
