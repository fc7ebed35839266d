/** A server starts only on the store of its own domain. @module */
import { existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { nameServer } from '../check/name-server.ts';
import { waystate } from '../../cli/command-line.ts';
import { embedded, temporaryFolder } from '../../embedded/embedded.ts';
import { withPostgres } from '../../stores/postgres/suite.ts';

const env = { WAYSTATE_PASSWORD: 'secret' };

/** A data directory with an account, and a file that the default of `files.days` would delete. */
async function dataOf(domain: string): Promise<{ data: string; oldFile: string }> {
  const data = temporaryFolder();
  expect((await waystate(['account', 'add', `juliet@${domain}`, '--data', data], { env })).code).toBe(0);
  const oldFile = join(data, 'files', '20000', 'a'.repeat(36));
  mkdirSync(dirname(oldFile), { recursive: true });
  writeFileSync(oldFile, 'a photo');
  return { data, oldFile };
}

test('start: a program that names another domain is refused, until the accounts have moved', async () => {
  const { data, oldFile } = await dataOf('verona.test');
  await expect(embedded({ data })).rejects.toThrow('has the accounts of verona.test, and none of localhost');
  expect(existsSync(oldFile)).toBe(true);
  expect((await waystate(['account', 'move', 'verona.test', 'localhost', '--data', data])).code).toBe(0);
  expect(await (await embedded({ data })).server.accounts.list()).toEqual(['juliet@localhost']);
});

test.each(['1', '2'])('start: serve without its configuration deletes nothing (workers: %s)', async (workers) => {
  const { data, oldFile } = await dataOf('verona.test');
  const ports = ['--c2s-port', '--c2s-tls-port', '--http-port', '--https-port'].flatMap((option) => [option, '0']);
  const { code, stderr } = await waystate(['serve', '--data', data, '--workers', workers, ...ports]);
  expect([code, existsSync(oldFile)], stderr).toEqual([1, true]);
  expect(stderr).toContain('waystate account move verona.test localhost');
});

test('check: the store of another domain is an error', async () => {
  const { data } = await dataOf('verona.test');
  const { stdout } = await waystate(['check', '--data', data, '--resolver', await nameServer({})]);
  expect(stdout).toMatch(/error .*has the accounts of verona\.test, and none of localhost/);
});

withPostgres('an empty database beside a store with accounts', (cluster) => {
  const refusal = /The accounts of localhost are in .*waystate\.db, and the PostgreSQL database .* has none/;

  test('is refused by the server and the commands, and still takes the copy', async () => {
    const [{ data }, store] = [await dataOf('localhost'), await cluster.database('uncopied')];
    await expect(embedded({ data, store })).rejects.toThrow(refusal);
    const add = ['account', 'add', 'romeo@localhost', '--domain', 'localhost', '--data', data, '--store', store];
    expect((await waystate(add, { env })).stderr).toMatch(refusal);
    expect(await waystate(['store', 'copy', data, store])).toMatchObject({ code: 0 });
    expect(await (await embedded({ data, store })).server.accounts.list()).toEqual(['juliet@localhost']);
  });

  test('once it has the copy and has been served, the store that is left behind is refused', async () => {
    const [{ data }, store] = [await dataOf('localhost'), await cluster.database('copied')];
    expect(await waystate(['store', 'copy', data, store])).toMatchObject({ code: 0 });
    const { server } = await embedded({ data, store });
    await server.accounts.remove('juliet');
    await server.stop();
    await expect(embedded({ data })).rejects.toThrow('has its store in PostgreSQL, and the key store is missing');
    rmSync(join(data, 'uses-postgres'));
    expect(await (await embedded({ data })).server.accounts.list()).toEqual(['juliet@localhost']);
  });

  test('is served once that store has been moved away', async () => {
    const [{ data }, store] = [await dataOf('localhost'), await cluster.database('anew')];
    renameSync(join(data, 'waystate.db'), join(data, 'former.db'));
    expect(await (await embedded({ data, store })).server.accounts.list()).toEqual([]);
  });
});
