/** The store of a hub in a real PostgreSQL. @module */
import pg from 'pg';
import { expect, onTestFinished, test } from 'vitest';
import { createHub } from '../../../../src/hub/index.ts';
import type { HubOwnership, HubStore } from '../../../../src/hub/index.ts';
import { checkHubStore } from '../../../../properties/index.ts';
import { postgresHubStore } from '../../../../src/stores/hub/postgres.ts';
import { codeOf, Network } from '../../hub/network.ts';
import { checkOddNames } from '../hub-names.ts';
import { Line } from './line.ts';
import { pgBouncer, runsPgBouncer } from './pgbouncer.ts';
import { withPostgres } from './suite.ts';

withPostgres('the store of a hub', (cluster) => {
  const drop = () => cluster.sql('DROP TABLE IF EXISTS hub_states, hub_messages, hub_members');
  async function opened(database: Parameters<typeof postgresHubStore>[0] = cluster.url()) {
    const store = await postgresHubStore(database);
    onTestFinished(() => store.close());
    return store;
  }
  async function launch(store: HubStore) {
    const hub = createHub<string>({
      store,
      persistent: () => true,
      storeTimeout: Infinity,
      onError() {},
    });
    await hub.settled();
    return hub;
  }
  const mailOf = async (store: HubStore, user: string) => (await new Network({ store }).connect(user))[0].messages;

  function emptied() {
    const pool = new pg.Pool({ connectionString: cluster.url() });
    onTestFinished(() => pool.end());
    const open = async () => {
      await drop();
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
    expect(await mailOf(store, 'romeo')).toEqual(['Come']);
  });

  test('a role that uses the first three tables of another goes on, also when those are migrated', async () => {
    const url = await cluster.database('older');
    const asGuest = url.replace('user=waystate', 'user=guest');
    const tables = `SET ROLE waystate; SET search_path = public;
      CREATE TABLE hub_states (name text PRIMARY KEY, state text NOT NULL);
      CREATE TABLE hub_messages (
        position bigint GENERATED ALWAYS AS IDENTITY, name text, id text, json text NOT NULL, PRIMARY KEY (name, id));
      CREATE TABLE hub_members (name text, room text, PRIMARY KEY (name, room))`;
    await cluster.sql(tables, 'older');
    const grants = 'GRANT CREATE ON SCHEMA public TO guest; GRANT ALL ON ALL TABLES IN SCHEMA public TO guest';
    await cluster.sql(`CREATE ROLE guest LOGIN; ${grants}`, 'older');
    const stores = [await opened(asGuest), await opened(url)];
    for (const [index, store] of stores.entries()) {
      const hub = createHub({ store, persistent: () => true });
      await hub.join('paris', 'inn');
      await hub.send({ room: 'inn' }, `from ${index}`);
      await hub.stop();
    }
    expect((await stores[0]!.load('paris')).messages).toHaveLength(1);
    expect(await mailOf(stores[0]!, 'paris')).toEqual(['from 0', 'from 1']);
  });

  test('first starts at once all succeed, and one hub is active', async () => {
    await drop();
    const hubs = await Promise.all(Array.from({ length: 4 }, () => opened().then(launch)));
    expect(hubs.map((hub) => hub.role()).sort()).toEqual(['active', 'standby', 'standby', 'standby']);
  });

  test('a role that can only read and write the three tables runs a hub; a wrong schema is named', async () => {
    const url = await cluster.database('chat');
    const asApp = url.replace('user=waystate', 'user=app');
    await cluster.sql('CREATE ROLE app LOGIN; REVOKE CREATE ON SCHEMA public FROM PUBLIC', 'chat');
    await expect(postgresHubStore(asApp)).rejects.toThrow("Open the store once as the database's owner");
    const owners = await launch(await opened(url));
    const tables = 'public.hub_states, public.hub_messages, public.hub_members';
    await cluster.sql(`GRANT SELECT, INSERT, UPDATE, DELETE ON ${tables} TO app`, 'chat');
    const hub = await launch(await opened(asApp));
    expect(hub.role()).toBe('standby');
    await owners.stop();
    await hub.join('romeo', 'ball');
    await hub.send({ room: 'ball' }, 'Come');
    expect((await hub.stop({ timeout: Infinity })).unsaved).toBeUndefined();
    expect(await mailOf(await opened(asApp), 'romeo')).toEqual(['Come']);
    await cluster.sql("UPDATE public.hub_states SET state = '3' WHERE name LIKE '_version'", 'chat');
    await expect(postgresHubStore(asApp)).rejects.toThrow('newer release of Waystate (schema 3');
  });

  test('an owner that hangs loses its lease, and what it writes afterwards is fenced out', async () => {
    const { pool } = emptied();
    await drop();
    let thaw = Promise.resolve();
    const old = await launch(await opened({ query: (...given) => thaw.then(() => pool.query(...given)) }));
    const store = await opened();
    const next = await launch(store);
    const gate = Promise.withResolvers<void>();
    thaw = gate.promise;
    const late = codeOf(old.send({ user: 'romeo' }, 'late'));
    // In place of the ten seconds of the lease.
    await pool.query(`UPDATE hub_states SET state = state::jsonb || '{"lease": 0}' WHERE name LIKE '_owner'`);
    await next.send({ user: 'romeo' }, 'next');
    gate.resolve();
    expect([await late, old.role(), await mailOf(store, 'romeo')]).toEqual(['closed', 'standby', ['next']]);
    await old.stop();
  });

  /** Lets a standby ask for the store several times, without the wait for its timer. */
  async function claims(store: HubOwnership): Promise<boolean[]> {
    const [answers, onLost] = [[] as boolean[], () => {}];
    for (let turn = 0; turn < 5; turn++) answers.push((await store.acquireOwnership(onLost)).isOwner);
    await store.releaseOwnership();
    return [...new Set(answers)];
  }

  test.runIf(runsPgBouncer)('behind PgBouncer in transaction mode, a hub stays active until it stops', async () => {
    await drop();
    // All clients get the same session, in which a lock keeps nobody out.
    const url = await pgBouncer(cluster, 'pool_mode = transaction', 'default_pool_size = 1');
    const stores = [await postgresHubStore(url), await postgresHubStore(url)] as const;
    const net = new Network({ store: stores[0], persistent: () => true });
    const [juliet] = await net.connect('juliet');
    await net.hub.join('juliet', 'ball');
    await net.settle();
    await net.cut(juliet);
    expect(await claims(stores[1])).toEqual([false]);
    await net.hub.send({ room: 'ball' }, 'Come');
    await net.hub.stop();
    net.hub = new Network({ store: stores[1], persistent: () => true }).hub;
    juliet.client.reconnect();
    await net.settle();
    expect([juliet.heard().slice(-2), net.errors]).toEqual([['resumed', 'Come'], []]);
    await net.hub.stop();
    for (const store of stores) await store.close();
  });

  test.runIf(runsPgBouncer)('an owner that is cut off from its pooler is replaced after its lease', async () => {
    await drop();
    const url = await pgBouncer(cluster, 'pool_mode = transaction');
    const line = await Line.to({ host: cluster.host, port: Number(new URL(url).port) });
    const [old, store] = [await launch(await opened(line.url)), await opened(url)];
    line.down();
    const late = codeOf(old.send({ user: 'romeo' }, 'late'));
    expect(await claims(store)).toEqual([false]);
    expect(await cluster.sql("SELECT FROM pg_locks WHERE locktype = 'advisory'")).toEqual([]);
    // In place of the ten seconds of the lease.
    await cluster.sql(`UPDATE hub_states SET state = state::jsonb || '{"lease": 0}' WHERE name LIKE '_owner'`);
    const next = await launch(store);
    await next.send({ user: 'romeo' }, 'next');
    line.up();
    expect([await late, old.role(), await mailOf(store, 'romeo')]).toEqual(['closed', 'standby', ['next']]);
    await old.stop();
  });

  test('without a pooler, the end of its connection ends the lease of an owner', async () => {
    await drop();
    const line = await Line.to(cluster);
    const [old, store] = [await launch(await opened(line.url)), await opened()];
    await cluster.sql(`UPDATE hub_states SET state = state::jsonb || '{"lease": 600000}' WHERE name LIKE '_owner'`);
    expect(await claims(store)).toEqual([false]);
    line.down();
    await expect.poll(() => claims(store), { timeout: 50_000 }).toEqual([true]);
    await old.stop({ timeout: 0 });
  });

  test('sends wait through a crash of the database', async () => {
    await drop();
    const store = await opened();
    const hub = await launch(store);
    await hub.join('romeo', 'ball');
    await cluster.stop('crash');
    await Promise.all([hub.send({ room: 'ball' }, 'a'), hub.send({ user: 'romeo' }, 'b'), cluster.start()]);
    expect(await mailOf(store, 'romeo')).toEqual(['a', 'b']);
  });

  test('a call that the database refuses takes no other of its group with it', async () => {
    await drop();
    const store = await opened();
    const calls = await Promise.allSettled(['1', '\0', '3'].map((state, index) => store.save(`user ${index}`, state)));
    expect(calls.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled']);
  });
});
