/** A store keeps the defaults that it was created with, whatever is done with it (decision 0040). @module */
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { peekPostgres } from '../../../../src/stores/postgres/diagnostics.ts';
import { migrations } from '../../../../src/stores/postgres/schema.ts';
import { secret, withNodes } from '../../cluster/network/suite.ts';
import { Served } from '../../cluster/workers/serving.ts';
import { temporaryFolder } from '../../embedded/embedded.ts';
import { deliversRequests, earlierDirectory, reaches } from '../../embedded/requests.ts';
import { waystate } from '../../cli/command-line.ts';

const stores = [
  { kind: 'new', directory: temporaryFolder, delivers: true },
  { kind: 'earlier', directory: earlierDirectory, delivers: false },
];

async function run(...args: readonly string[]): Promise<void> {
  const { code, stderr } = await waystate(args, { env: { WAYSTATE_PASSWORD: 'secret' } });
  expect(code, stderr).toBe(0);
}

test.each(stores)('workers have the default of the $kind store', async ({ directory, delivers }) => {
  const served = new Served({ data: directory() });
  onTestFinished(() => served.remove());
  await served.register('romeo', 'juliet');
  expect(await reaches(await served.online('romeo'), await served.online('juliet'))).toBe(delivers);
});

withNodes('the origin of a store', ({ database, nats }) => {
  test.each(stores)('stays $kind through copy, move, backup and restore', async ({ kind, directory, delivers }) => {
    const [data, restored, backup] = [directory(), temporaryFolder(), join(temporaryFolder(), 'backup')];
    const store = await database.database(`copy_${kind}`);
    await run('account', 'add', 'nurse@verona.test', '--data', data);
    await run('store', 'copy', data, store);
    await run('account', 'move', 'verona.test', 'localhost', '--data', data, '--store', store);
    expect(await deliversRequests({ data, store })).toBe(delivers);
    await run('store', 'backup', backup, '--data', data, '--store', store);
    await run('store', 'restore', backup, '--data', restored);
    expect(await deliversRequests({ data: restored })).toBe(delivers);
  });

  test.each(stores)('is $kind for a node that creates or migrates the database', async ({ kind, delivers }) => {
    const name = `node_${kind}`;
    const url = await database.database(name);
    const earlier = `SET ROLE waystate; CREATE SCHEMA waystate; ${migrations.slice(0, 5).join('')}`;
    if (kind === 'earlier') await database.sql(`${earlier} UPDATE waystate_version SET migrations = 5`, name);
    const expected = { origin: { defaults: Number(delivers) } };
    expect(await peekPostgres({ url })).toMatchObject(expected);
    const nodes = { nats: nats.url, name: 'a', secret, shards: 2, leaseMs: 120_000 };
    expect(await deliversRequests({ data: temporaryFolder(), store: url, nodes })).toBe(delivers);
    expect(await peekPostgres({ url })).toMatchObject(expected);
  });
});
