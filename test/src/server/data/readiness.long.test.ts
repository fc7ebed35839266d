/** A whole server whose store can't write: it refuses to start, waits, or reports that it is not ready. @module */
import { execFileSync } from 'node:child_process';
import { chmodSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { showStatus } from '../../../../src/cli/commands/status.ts';
import { loadConfig } from '../../../../src/config/config.ts';
import { openStore } from '../../../../src/server/data/store.ts';
import { logInto, secret, withNodes } from '../../cluster/network/suite.ts';
import { create } from '../../stores/fixtures.ts';
import { password } from '../../stores/postgres/cluster.ts';
import { Connection } from '../../../support/world/connection.ts';
import { quiet } from '../../../support/world/sockets.ts';
import { serve, site } from '../../cli/site.ts';

const configIn = (file: string) => loadConfig({ file, options: {}, flags: new Map() });
const eventually = <T>(look: () => T) => expect.poll(look, { timeout: 50_000, interval: 50 });
const health = { port: 0 };
const isLinux = process.platform === 'linux';
/** Root ignores the mode of a file unless it gives up that capability. */
const unprivileged = process.getuid?.() === 0 ? ['setpriv', '--bounding-set=-dac_override', '--inh-caps=-all'] : [];

async function readiness(server: ReturnType<typeof serve>): Promise<string> {
  const response = await fetch(`http://${String((await server.addresses)['health'])}/ready`);
  return `${response.status} ${(await response.text()).trim()}`;
}

test.runIf(isLinux).each(['waystate.db', 'waystate.db-shm'])('with %s read-only, no server starts', async (name) => {
  const { config, data } = site();
  await (await openStore(configIn(config), quiet)).close();
  writeFileSync(join(data, name), '', { flag: 'a' });
  chmodSync(join(data, name), 0o400);
  const server = serve(config, unprivileged);
  expect(await server.ended).toBe(1);
  expect(server.logged()).toContain(`${join(data, name)} is read-only for this user`);
});

test.runIf(isLinux).each([1, 2])('with %i workers, a server is not ready while its writes fail', async (workers) => {
  const { config, data } = site({ health, workers });
  const server = serve(config);
  expect(await readiness(server)).toBe('200 serving');
  // Writes beyond this limit fail, as on a full disk.
  const limit = (bytes: unknown) => execFileSync('prlimit', [`--pid=${server.pid}`, `--fsize=${String(bytes)}:`]);
  limit(statSync(join(data, 'waystate.db-wal')).size);
  const register = async () => {
    const client = await Connection.open(String((await server.addresses)['c2s']), 'plain');
    return (await client.register('juliet', 'secret').finally(() => client.drop())).attrs['type'];
  };
  expect(await register()).toBe('error');
  const problem = `The store ${join(data, 'waystate.db')} can't be written: disk I/O error.`;
  // The server's own attempts to write fail too, so the report stays.
  await new Promise((resolve) => setTimeout(resolve, 1_200));
  expect(await readiness(server)).toBe(`503 ${problem}`);
  expect(await showStatus(configIn(config), false)).toMatchObject({ exitCode: 1, complaint: problem });
  limit('unlimited');
  await eventually(() => readiness(server)).toBe('200 serving');
  expect(await register()).toBe('result');
  expect(await server.stop('SIGTERM')).toBe(0);
});

withNodes('a server and its PostgreSQL', ({ database: cluster, nats }) => {
  const disconnect = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'waystate'";
  const asAdmin = (text: string) => cluster.sql(text, 'postgres');
  const node = () => ({ nodes: { nats: nats.url, name: 'a', secret, shards: 2 } });

  test('it is not ready while the database refuses connections', async () => {
    const { config } = site({ health, store: cluster.url() });
    const server = serve(config);
    expect(await readiness(server)).toBe('200 serving');
    await asAdmin('ALTER DATABASE waystate ALLOW_CONNECTIONS false');
    await asAdmin(disconnect);
    const cause = 'is not currently accepting connections';
    await eventually(() => readiness(server)).toMatch(new RegExp(`^503 The PostgreSQL database .*${cause}`));
    expect((await showStatus(configIn(config), false)).complaint).toContain(cause);
    await asAdmin('ALTER DATABASE waystate ALLOW_CONNECTIONS true');
    await eventually(() => readiness(server)).toBe('200 serving');
    await server.stop('SIGTERM');
  });

  test('a write that the database refuses for want of a privilege is a problem until one succeeds', async () => {
    const store = await openStore(configIn(site({ store: cluster.url() }).config), quiet);
    await cluster.sql('REVOKE INSERT ON account FROM waystate');
    await expect(create((request) => store.perform(request))).rejects.toThrow('permission denied');
    expect(await store.problem?.()).toContain('permission denied');
    await cluster.sql('GRANT INSERT ON account TO waystate');
    await create((request) => store.perform(request));
    expect(await store.problem?.().finally(() => store.close())).toBeUndefined();
  });

  test('a rotated password is used, and the last one while its file is missing', async () => {
    const passwordFile = cluster.file('rotated', `${password}\n`);
    const url = `postgres://waystate@${cluster.host}:${cluster.port}/waystate`;
    const logged: string[] = [];
    const store = await openStore(configIn(site({ store: { url, passwordFile } }).config), logInto(logged));
    onTestFinished(async () => void (await asAdmin(`ALTER USER waystate PASSWORD '${password}'`)));
    const returns = async (times: number) => {
      await asAdmin(disconnect);
      await eventually(() => logged.filter((line) => line.includes('is back'))).toHaveLength(times);
    };
    await asAdmin("ALTER USER waystate PASSWORD 'second'");
    writeFileSync(passwordFile, 'second\r\n');
    await returns(1);
    rmSync(passwordFile);
    await returns(2);
    await store.close();
    expect(logged.join()).toContain('the last password stays in use');
  });

  test('it waits for a database that is late, says why, gives up in time, and can be stopped', async () => {
    await cluster.stop();
    const store = { url: cluster.url(), patienceMs: 120_000 };
    const [patient, stopped] = [serve(site({ store }).config), serve(site({ store, ...node() }).config)];
    const hasty = configIn(site({ store: { ...store, patienceMs: 1_000 } }).config);
    await expect(openStore(hasty, quiet)).rejects.toThrow("can't be reached");
    for (const server of [patient, stopped])
      await eventually(server.logged).toMatch(/can't be reached \(ENOENT\).*waiting for the database/);
    expect(await stopped.stop('SIGTERM')).toBe(0);
    await cluster.start();
    await patient.addresses;
    expect(await patient.stop('SIGTERM')).toBe(0);
  });

  test('it says that a synchronous standby is missing, and leaves no lock when it is stopped or gives up', async () => {
    await cluster.stop();
    await cluster.start('synchronous_standby_names=absent');
    const locks = () => eventually(() => cluster.sql("SELECT FROM pg_locks WHERE locktype = 'advisory'"));
    try {
      for (const more of [{}, node()]) {
        const server = serve(site({ store: cluster.url(), ...more }).config);
        await eventually(server.logged).toContain('waits for a synchronous standby');
        await locks().not.toEqual([]);
        expect(await server.stop('SIGTERM')).toBe(0);
        await locks().toEqual([]);
        await cluster.sql('SET synchronous_commit = local; DELETE FROM life');
      }
      const hasty = configIn(site({ store: { url: cluster.url(), patienceMs: 1_000 } }).config);
      await expect(openStore(hasty, quiet)).rejects.toThrow('waits for a synchronous standby');
      await locks().toEqual([]);
    } finally {
      await cluster.stop();
      await cluster.start();
    }
  });
});
