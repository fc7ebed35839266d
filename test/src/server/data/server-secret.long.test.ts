/** A store is served only with the secret that it was written with. @module */
import { cpSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseConfig } from '../../../../src/config/config.ts';
import { startProcesses } from '../../../../src/server/processes/processes.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';
import { waystate } from '../../cli/command-line.ts';
import { logInto, secret, withNodes } from '../../cluster/network/suite.ts';
import { embedded, ports, temporaryFolder } from '../../embedded/embedded.ts';
import { folderWith, serverData } from '../../import-export/fixtures.ts';
import { withPostgres } from '../../stores/postgres/suite.ts';
import { nameServer } from '../check/name-server.ts';

type Options = Parameters<typeof embedded>[0];
const refusal = "was written with a secret that this server doesn't have";
const serve = async (options: Options): Promise<void> => (await embedded(options)).server.stop();
const check = async (...args: string[]) => waystate(['check', ...args, '--resolver', await nameServer({})]);

/** Serves a store once, and archives a message in it. */
async function written(options: Options = {}): Promise<string> {
  const data = temporaryFolder();
  const { server } = await embedded({ data, auth: { iterations: 4_096 }, ...options });
  await server.accounts.create('juliet', 'secret');
  await server.admin.messages.send({ from: 'juliet', to: 'juliet', body: 'Remember' });
  await server.stop();
  return data;
}

test('a lost secret is refused by each kind of start, by check and by an export, and none is created', async () => {
  const data = await written();
  rmSync(join(data, 'secret'));
  await expect(serve({ data })).rejects.toThrow(refusal);
  const free = ['--c2s-port', '--c2s-tls-port', '--http-port', '--https-port'].flatMap((option) => [option, '0']);
  expect((await waystate(['serve', '--data', data, '--workers', '2', ...free])).stderr).toContain(refusal);
  expect((await waystate(['store', 'export', temporaryFolder(), '--data', data])).stderr).toContain(refusal);
  expect((await check('--data', data)).stdout).toMatch(new RegExp(`error .*${refusal}`));
  expect(existsSync(join(data, 'secret'))).toBe(false);
});

test("the operator's consent holds for one new secret, and a restore brings the former back", async () => {
  const [data, backup] = [await written(), temporaryFolder()];
  expect(await waystate(['store', 'backup', backup, '--data', data])).toMatchObject({ code: 0 });
  writeFileSync(join(data, 'secret'), secret);
  await expect(serve({ data })).rejects.toThrow(refusal);
  writeFileSync(join(data, 'accept-new-secret'), '');
  await serve({ data });
  await serve({ data });
  cpSync(join(backup, 'secret'), join(data, 'secret'));
  await expect(serve({ data })).rejects.toThrow(refusal);
  expect(await waystate(['store', 'restore', backup, '--data', data])).toMatchObject({ code: 0 });
  await serve({ data });
});

test('a renamed domain keeps its secret', async () => {
  const data = await written();
  expect(await waystate(['account', 'move', 'localhost', 'verona.test', '--data', data])).toMatchObject({ code: 0 });
  rmSync(join(data, 'secret'));
  await expect(serve({ data, domain: 'verona.test', s2s: { enabled: false } })).rejects.toThrow(refusal);
});

test("an import, and a program's own store, are bound to their secrets too", async () => {
  const folder = folderWith({ a: serverData('<user name="juliet" password="secret"/>') });
  const data = join(folder, 'data');
  expect(await waystate(['import', join(folder, 'a'), '--data', data])).toMatchObject({ code: 0 });
  rmSync(join(data, 'secret'));
  await expect(serve({ data })).rejects.toThrow(refusal);

  const store = memoryStore();
  await serve({ store, data: await written({ store }) });
  await expect(serve({ store, data: temporaryFolder() })).rejects.toThrow(refusal);
});

withPostgres('a database with a new data directory', (cluster) => {
  test.each(['with', 'without'])('is refused %s a fingerprint, until it has the secret', async (kind) => {
    const store = await cluster.database(`${kind}_fingerprint`);
    const [former, data] = [await written({ store }), temporaryFolder()];
    if (kind === 'without') await cluster.sql("DELETE FROM node WHERE name LIKE '%:secret'", 'without_fingerprint');
    await expect(serve({ data, store })).rejects.toThrow(refusal);
    expect((await check('--data', data, '--store', store)).stdout).toContain(refusal);
    cpSync(join(former, 'secret'), join(data, 'secret'));
    expect((await check('--data', data, '--store', store)).stdout).not.toContain(refusal);
    await serve({ data, store });
    writeFileSync(join(data, 'secret'), secret);
    await expect(serve({ data, store })).rejects.toThrow(refusal);
  });

  test('is refused after store copy', async () => {
    const store = await cluster.database('copy');
    expect(await waystate(['store', 'copy', await written(), store])).toMatchObject({ code: 0 });
    await expect(serve({ data: temporaryFolder(), store })).rejects.toThrow(refusal);
  });
});

withNodes('a further domain', ({ database, nats }) => {
  const club = 'club.test';
  const options = { log: logInto([]), logFile: { write() {} }, showLinks() {} };
  const fileIn = (data: string, name = 'secret'): string => join(data, 'domains', club, name);

  /** Two domains with databases of their own, for a single server or a node. */
  async function site(name: string) {
    const [store, further] = [await database.database(name), await database.database(`${name}_club`)];
    const keys = { store, ports, s2s: { enabled: false }, inspector: { port: false }, files: { enabled: false } };
    const nodes = { nats: nats.url, name, secret, shards: 1, leaseMs: 120_000 };
    const textOf = (data: string, isNode: boolean): string =>
      JSON.stringify({ ...keys, data, domains: { [club]: { store: further } }, ...(isNode && { nodes }) });
    const run = async (data: string, isNode: boolean): Promise<void> =>
      (await startProcesses(parseConfig(textOf(data, isNode), 'config.json'), options)).stop();
    return { textOf, run };
  }

  test('keeps its secret in a cluster, whose nodes must all have it', async () => {
    const [{ run }, data] = [await site('joining'), temporaryFolder()];
    writeFileSync(join(data, 'secret'), secret);
    await run(data, false);
    await expect(run(temporaryFolder(), true)).rejects.toThrow(`The store of ${club} ${refusal}`);
    await run(data, true);
    await run(data, false);

    await database.sql("DELETE FROM node WHERE name LIKE '%:secret'", 'joining_club');
    await expect(run(data, true)).rejects.toThrow(`doesn't say whether it has the secret in ${fileIn(data)}`);
    writeFileSync(fileIn(data, 'accept-new-secret'), '');
    await run(data, true);
    await run(data, false);
  });

  test('leaves a cluster with the secret that its backup has', async () => {
    const [{ run, textOf }, data, backup] = [await site('out'), temporaryFolder(), temporaryFolder()];
    await run(data, true);
    const config = database.file('out.json', textOf(data, true));
    const { code, stderr } = await waystate(['store', 'backup', backup, '--domain', club, '--config', config]);
    expect(code, stderr).toBe(0);
    expect(readFileSync(join(backup, 'secret'), 'utf8')).not.toContain(secret);
    const own = temporaryFolder();
    expect(await waystate(['store', 'restore', backup, '--domain', club, '--data', own])).toMatchObject({ code: 0 });
    await serve({ data: own, domain: club, s2s: { enabled: false } });
  });
});
