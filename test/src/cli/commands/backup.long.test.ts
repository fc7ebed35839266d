/** `store backup` and `store restore` with real servers: under load, after SIGKILL, and with both stores. Not here: bad
 *  backups, and an interruption at every step (restore.mocked.long.test.ts). @module */
import { cpSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, test } from 'vitest';
import { backUp } from '../../../../src/cli/commands/backup.ts';
import { restore } from '../../../../src/cli/commands/restore.ts';
import { loadConfig } from '../../../../src/config/config.ts';
import { openStore } from '../../../../src/server/data/store.ts';
import { until } from '../../cluster/workers/serving.ts';
import { create, juliet } from '../../stores/fixtures.ts';
import { withPostgres } from '../../stores/postgres/suite.ts';
import { expectStored, storedIn } from '../../../stored/stored-messages.ts';
import { Connection } from '../../../support/world/connection.ts';
import { quiet } from '../../../support/world/sockets.ts';
import { waystate } from '../command-line.ts';
import { serve, site } from '../site.ts';

const released = join(import.meta.dirname, '../../../stored');
const configIn = (file: string) => loadConfig({ file, options: {}, flags: new Map() });
const limits = { stanzasPerSecond: 10_000 };

/** Makes a command kill itself when it calls a function of `node:fs` with a path that ends like this. */
function killedAt(call: string, ending: string): { NODE_OPTIONS: string } {
  const script = `
    import fs from 'node:fs';
    import { syncBuiltinESMExports } from 'node:module';
    const real = fs.${call};
    fs.${call} = (path, ...rest) =>
      path.endsWith('${ending}') ? process.kill(process.pid, 'SIGKILL') : real(path, ...rest);
    syncBuiltinESMExports();`;
  return { NODE_OPTIONS: `--import=data:text/javascript;base64,${btoa(script)}` };
}

/** Romeo writes to the absent Juliet without a pause. A message counts once the answer to a later ping has come. */
async function load(address: unknown) {
  for (const name of ['juliet', 'romeo'])
    await (await Connection.open(String(address), 'plain')).register(name, 'secret');
  const romeo = await Connection.open(String(address), 'plain');
  await romeo.logIn('romeo', 'secret');
  const sent = { count: 0 };
  void (async () => {
    for (; ; sent.count += 1) {
      romeo.send(`<message to='juliet@localhost' type='chat'><body>${sent.count}</body></message>`);
      await romeo.ask("<iq type='get' id='p'><ping xmlns='urn:xmpp:ping'/></iq>");
      await new Promise((resolve) => setTimeout(resolve, 5));
    }
  })().catch(() => {});
  await expect.poll(() => sent.count, { timeout: 50_000 }).toBeGreaterThan(5);
  return sent;
}

/** Starts the server, and counts the messages that Juliet finds. They must be the first ones, without a gap. */
async function waitingAt(config: string): Promise<number> {
  const server = serve(config);
  const client = await Connection.open(String((await server.addresses)['c2s']), 'plain');
  await client.logIn('juliet', 'secret', 'balcony');
  client.send("<presence/><message to='juliet@localhost/balcony' type='chat'><body>end</body></message>");
  const bodies = (await until(client, '>end<')).flatMap((stanza) => stanza.getChildText('body') ?? []).slice(0, -1);
  await server.stop('SIGKILL');
  expect(bodies).toEqual(bodies.map((_, index) => String(index)));
  return bodies.length;
}

async function backUpAndRestore(store: unknown): Promise<void> {
  const { folder, config, data } = site({ store, limits, offline: { limit: 100_000 } });
  const command = (name: string, backup: string, env = {}) =>
    waystate(['store', name, join(folder, backup), '--config', config], { env });
  const server = serve(config);
  const sent = await load((await server.addresses)['c2s']);
  mkdirSync(join(data, 'files/99999'), { recursive: true });
  writeFileSync(join(data, 'files/99999/photo'), 'before');
  const secret = readFileSync(join(data, 'secret'), 'utf8');

  const before = sent.count;
  const made = await command('backup', 'busy');
  const after = sent.count;
  expect(made).toMatchObject({ code: 0, stdout: expect.stringContaining('Backed up 2 accounts and 1 uploaded file') });
  expect(made.stderr).toContain('Copying the database\n');
  expect(after).toBeGreaterThan(before);
  for (const path of ['', ...readdirSync(join(folder, 'busy'), { recursive: true, encoding: 'utf8' })])
    expect(statSync(join(folder, 'busy', path)).mode & 0o077, path).toBe(0);
  expect((await restore(configIn(config), join(folder, 'busy'), {})).complaint).toContain(`process ${server.pid}`);

  await expect.poll(() => sent.count, { timeout: 50_000 }).toBeGreaterThan(after + 2);
  await server.stop('SIGKILL');
  expect(await backUp(configIn(config), join(folder, 'crashed'))).toMatchObject({ exitCode: 0 });
  writeFileSync(join(data, 'files/99999/photo'), 'after');
  writeFileSync(join(data, 'secret'), secret.toUpperCase());

  // Killed between the renames: the server finishes them when it starts.
  expect((await command('restore', 'busy', killedAt('renameSync', 'restore.partial/secret'))).code).toBeNull();
  const restored = await waitingAt(config);
  expect(restored).toBeGreaterThanOrEqual(before);
  expect(restored).toBeLessThanOrEqual(after + 1);
  expect(['secret', 'files/99999/photo'].map((path) => readFileSync(join(data, path), 'utf8'))).toEqual([
    secret,
    'before',
  ]);

  const replaced = readdirSync(data).filter((name) => name.startsWith('replaced-'));
  expect((await command('restore', `data/${replaced.join()}`)).code).toBe(0);
  expect(readFileSync(join(data, 'files/99999/photo'), 'utf8')).toBe('after');
  // The replaced data has the secret that was changed above.
  writeFileSync(join(data, 'accept-new-secret'), '');
  const all = await waitingAt(config);
  expect(all).toBeGreaterThanOrEqual(sent.count);

  // On a new machine, and into SQLite whichever store the backup is of.
  const other = site();
  expect(await restore(configIn(other.config), join(folder, 'crashed'), {})).toMatchObject({ exitCode: 0 });
  expect(await waitingAt(other.config)).toBe(all);
}

test('SQLite: a backup of a busy server and one after SIGKILL are restored exactly', () => backUpAndRestore({}));

test('a backup that was killed is not restored', async () => {
  const { folder, config } = site();
  await (await openStore(configIn(config), quiet)).close();
  await waystate(['store', 'backup', join(folder, 'cut'), '--config', config], {
    env: killedAt('rmSync', 'INCOMPLETE'),
  });
  expect((await restore(configIn(config), join(folder, 'cut'), {})).complaint).toContain('was never finished');
});

test.each(['data-schema-3/data', 'data-schema-6/sqlite/data'])('%s keeps its schema, for a way back', async (path) => {
  const [{ folder, config, data }, other] = [site(), site()];
  cpSync(join(released, path), data, { recursive: true });
  expect(await backUp(configIn(config), join(folder, 'backup'))).toMatchObject({ exitCode: 0 });
  expect(await restore(configIn(other.config), join(folder, 'backup'), {})).toMatchObject({ exitCode: 0 });
  for (const directory of [data, other.data]) {
    using database = new DatabaseSync(join(directory, 'waystate.db'));
    expect(path).toContain(`schema-${String(database.prepare('PRAGMA user_version').get()?.['user_version'])}/`);
  }
});

withPostgres('backups of PostgreSQL', (cluster, open) => {
  test('a backup of a busy server and one after SIGKILL are restored exactly', () => backUpAndRestore(cluster.url()));

  test('a database of an earlier release is backed up as it is, and restored into an empty one', async () => {
    const [old, fresh] = [
      site({ store: await cluster.database('old') }),
      site({ store: await cluster.database('fresh') }),
    ];
    const dump = readFileSync(join(released, 'data-schema-6/postgres/dump.sql'), 'utf8');
    await cluster.tool('psql', '--file', cluster.file('dump.sql', `SET ROLE waystate;\n${dump}`), 'old');
    cpSync(join(released, 'data-schema-6/postgres/data'), old.data, { recursive: true });
    expect(await backUp(configIn(old.config), join(old.folder, 'backup'))).toMatchObject({ exitCode: 0 });
    expect(await cluster.sql('SELECT migrations FROM waystate_version', 'old')).toEqual([{ migrations: 2 }]);
    expect(await restore(configIn(fresh.config), join(old.folder, 'backup'), {})).toMatchObject({ exitCode: 0 });
    const accounts = 'id, jid, roster_version, offline_sequence, offline_waiting, guarded FROM account';
    for (const rows of [accounts, '* FROM credentials', 'id, xml FROM archive', '* FROM item']) {
      const kept = await cluster.sql(`SELECT ${rows} ORDER BY 1`, 'old');
      expect(kept).not.toEqual([]);
      expect(await cluster.sql(`SELECT ${rows} ORDER BY 1`, 'fresh')).toEqual(kept);
    }
    const stored = await storedIn((query) => cluster.sql(query, 'old'));
    expect(stored.flatMap(({ messages }) => messages).filter(({ had }) => had)).not.toEqual([]);
    const restored = await openStore(configIn(fresh.config), quiet);
    await expectStored(restored, stored).finally(() => restored.close());
  });

  test("a restore beside another machine's server is refused, and so is a backup of the wrong store", async () => {
    const { folder, config, data } = site({ store: cluster.url() });
    const server = await openStore(configIn(config), quiet);
    await create((request) => server.perform(request));
    await backUp(configIn(config), join(folder, 'backup'));
    const onlyData = loadConfig({ options: { data }, flags: new Map() });
    expect((await backUp(onlyData, join(folder, 'stale'))).complaint).toContain('stores its data in the PostgreSQL');
    const { complaint } = await restore(configIn(site({ store: cluster.url() }).config), join(folder, 'backup'), {});
    await server.close();
    expect(complaint).toMatch(/is in use by process .* Nothing was changed\.$/);
  });

  test('after a kill during the commit, no server starts until the restore is run again', async () => {
    const { folder, config, data } = site({ store: cluster.url() });
    await (await openStore(configIn(config), quiet)).close();
    await backUp(configIn(config), join(folder, 'empty'));
    const store = await open();
    await create((request) => store.perform(request)).finally(() => store.close());
    const env = killedAt('rmSync', 'restore.partial/waystate.db');
    await waystate(['store', 'restore', join(folder, 'empty'), '--config', config], { env });
    await expect(openStore(configIn(config), quiet)).rejects.toThrow('run waystate store restore again');
    expect(await restore(configIn(config), join(folder, 'empty'), {})).toMatchObject({ exitCode: 0 });
    expect(await cluster.sql('SELECT jid FROM account')).toEqual([]);
    const replaced = readdirSync(data).filter((name) => name.startsWith('replaced-'));
    await restore(configIn(config), join(data, replaced.join()), {});
    expect(await cluster.sql('SELECT jid FROM account')).toEqual([{ jid: juliet }]);
  });
});
