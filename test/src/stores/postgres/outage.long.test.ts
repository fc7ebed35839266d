/** The way to the database: what breaks it, who else wants the database, and TLS. Nothing that was answered is lost,
 *  and nothing is done twice. @module */
import { expect, onTestFinished, test, vi } from 'vitest';
import type { Store } from '../../../../src/core/store/store.ts';
import { silenceMs } from '../../../../src/stores/postgres/connection.ts';
import type { PostgresStoreOptions } from '../../../../src/stores/postgres/options.ts';
import { createAuthority } from '../../../system/peers/authority.ts';
import { create, juliet } from '../fixtures.ts';
import { Line } from './line.ts';
import { withPostgres } from './suite.ts';

const append = (store: Store, xml: string): Promise<string> =>
  store.perform({ op: 'offline.append', account: juliet, at: 1, xml, limit: Infinity });

withPostgres('postgres, the connection', (cluster, open) => {
  const kept = async (): Promise<unknown[]> =>
    (await cluster.sql('SELECT xml FROM offline ORDER BY sequence')).map(({ xml }) => xml);

  async function behindLine(options: Partial<PostgresStoreOptions> = {}) {
    const line = await Line.to(cluster);
    const back = Promise.withResolvers<void>();
    const store = await open({ url: line.url, log: { info: () => back.resolve(), warn: () => {} }, ...options });
    await create((request) => store.perform(request));
    return { line, store, back: back.promise };
  }

  test.each([
    ['question', 'offline.append'],
    ['answer', 'offline.append'],
    ['question', 'COMMIT'],
    ['answer', 'COMMIT'],
  ] as const)(
    'when the %s of %s is lost, a group is carried out once, and has its own replies',
    async (loses, word) => {
      const { line, store } = await behindLine();
      const lost = line.lose(loses, word);
      const group = [append(store, 'a'), store.perform({ op: 'account.read', account: juliet }), append(store, 'b')];
      (await lost).destroy();
      expect(await Promise.all([...group, append(store, 'c')])).toEqual([
        'stored',
        { exists: true, offline: 1 },
        'stored',
        'stored',
      ]);
      expect(await kept()).toEqual(['a', 'b', 'c']);
    },
  );

  test('a connection that falls silent is given up', async () => {
    const { line, store } = await behindLine();
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'], shouldClearNativeTimers: true });
    onTestFinished(() => void vi.useRealTimers());
    const lost = line.lose('answer', 'COMMIT');
    const reply = append(store, 'a');
    await lost;
    vi.advanceTimersByTime(silenceMs).useRealTimers();
    expect([await reply, await kept()]).toEqual(['stored', ['a']]);
  });

  test('restarts and crashes of the database amid writes lose nothing and double nothing', async () => {
    const { store } = await behindLine();
    const sent: string[] = [];
    const write = (): Promise<string> => append(store, `${sent.push(`${sent.length + 1}`)}`);
    let isOver = false;
    const writers = Array.from({ length: 5 }, async () => {
      while (!isOver) await write();
    });
    for (const how of ['in order', 'crash', 'crash'] as const) {
      await cluster.stop(how);
      await cluster.start();
      for (let count = 0; count < 5; count++) await write();
    }
    isOver = true;
    await Promise.all(writers);
    expect(await kept()).toEqual(sent);
  });

  test('a request that has waited too long is refused and not kept, and the store goes on when the database is back', async () => {
    const { line, store, back } = await behindLine({ patienceMs: 0 });
    line.down();
    await expect(append(store, 'a')).rejects.toThrow("can't be reached");
    line.up();
    await back;
    expect([await append(store, 'b'), await kept()]).toEqual(['stored', ['b']]);
  });

  test('a commit whose fate stays unknown ends the store', async () => {
    const { line, store } = await behindLine({ patienceMs: 0 });
    void line.lose('answer', 'COMMIT').then(() => line.down());
    await expect(append(store, 'a')).rejects.toThrow('may or may not be stored');
    await expect(append(store, 'b')).rejects.toBe(await store.failure);
  });

  test('a second store is told who has the database, also after an idle one has connected again', async () => {
    const { line, store, back } = await behindLine();
    await expect(open({ busyTimeoutMs: 0 })).rejects.toThrow(`is in use by process ${process.pid} on `);
    line.down();
    line.up();
    await back;
    await expect(open({ busyTimeoutMs: 0 })).rejects.toThrow('is in use by');
    expect(await append(store, 'a')).toBe('stored');
  });

  test.each(['is still there', 'has gone again'])(
    'a store writes nothing after another took the database in its absence, which %s',
    async (how) => {
      const { line, store } = await behindLine();
      line.down();
      const late = append(store, 'old').catch((error: Error) => error.message);
      const other = await open();
      await append(other, 'new');
      if (how === 'has gone again') await other.close();
      line.up();
      expect([await late, await kept()]).toEqual([(await store.failure).message, ['new']]);
      expect(await late).toContain('was taken over by process');
    },
  );

  test('the epoch alone stops a store whose connection and lock are whole', async () => {
    const { store } = await behindLine();
    await cluster.sql('UPDATE shard SET epoch = epoch + 1');
    await expect(append(store, 'a')).rejects.toThrow('was taken over');
    expect(await kept()).toEqual([]);
  });

  test('a database that comes back without a confirmed commit ends the store', async () => {
    const { line, store } = await behindLine();
    line.down();
    await cluster.sql('UPDATE shard SET commits = commits - 1');
    line.up();
    expect((await store.failure).message).toContain('has lost writes that it had confirmed');
  });

  test('a migration that is cut off leaves nothing half made', async () => {
    const [url, line] = [await cluster.database('waystate2'), await Line.to(cluster)];
    void line.lose('answer', 'UPDATE waystate_version').then(() => line.down());
    await expect(open({ url: `${line.url}2` })).rejects.toThrow("can't be reached");
    expect(await cluster.sql("SELECT FROM pg_tables WHERE schemaname = 'waystate'", 'waystate2')).toEqual([]);
    await open({ url });
  });

  test('TLS that is asked for is required, with a trusted certificate for the name', async () => {
    const { url } = await Line.to(cluster);
    const named = url.replace('127.0.0.1', 'localhost');
    await expect(open({ url: `${url}?sslmode=require` })).rejects.toThrow('offers no TLS');
    const authority = await createAuthority();
    const { key, cert } = await authority.issue(['localhost']);
    const ca = `sslrootcert=${cluster.file('ca', authority.cert)}`;
    await cluster.stop();
    await cluster.start(
      'ssl=on',
      `ssl_key_file=${cluster.file('key', key)}`,
      `ssl_cert_file=${cluster.file('cert', cert)}`,
    );
    await expect(open({ url: `${named}?sslmode=verify-full` })).rejects.toThrow('no trusted authority');
    await expect(open({ url: `${url}?${ca}` })).rejects.toThrow('for another name');
    for (const each of [`${named}?${ca}`, `${url}?sslmode=verify-ca&${ca}`, `${url}?sslmode=require`]) {
      const store = await open({ url: each });
      expect(
        await cluster.sql("SELECT ssl FROM pg_stat_ssl JOIN pg_locks USING (pid) WHERE locktype = 'advisory'"),
      ).toEqual([{ ssl: true }]);
      await store.close();
    }
  });
});
