/** What 0.9.0 has stored for several domains opens whole, and a removal reaches the rights that it has granted. How it
 *  was made: data-6b3d75a9/fill.ts. @module */
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { withPostgres } from '../src/stores/postgres/suite.ts';
import { Hosted, type Settings } from '../system/domains/hosted.ts';
import { command, outputOf } from '../system/domains/operator.ts';
import { bob, bobsRights, noRights } from '../system/domains/rights.ts';
import { databases, inventory, settingsWith, type Known } from './data-6b3d75a9/inventory.ts';

const timeout = 120_000;
const pathOf = (path: string): string => join(import.meta.dirname, 'data-6b3d75a9', path);

/** A server that has a copy of a data directory, if one is named. */
function hostedWith(data?: string): Hosted {
  const server = new Hosted();
  onTestFinished(() => server.remove());
  if (data !== undefined) cpSync(pathOf(data), join(server.folder, 'data'), { recursive: true });
  return server;
}

async function expectWhole(server: Hosted, kind: string, settings: Settings): Promise<void> {
  const text = readFileSync(pathOf(`${kind}/inventory.json`), 'utf8');
  const { known, found } = JSON.parse(text) as { known: Known; found: object };
  expect(await inventory(await server.start(settings), known)).toEqual(found);
  await outputOf(command(server, 'account', 'remove', bob, '--yes'));
  await outputOf(command(server, 'account', 'add', bob));
  expect(await bobsRights(server, known.occupantId)).toEqual(noRights);
  expect(server.complaints).toEqual([]);
}

test('data: the directory of three domains opens whole', { timeout }, () =>
  expectWhole(hostedWith('sqlite/data'), 'sqlite', settingsWith()),
);

test('data: so does their backup', { timeout }, async () => {
  const server = hostedWith();
  server.configure(settingsWith());
  await outputOf(command(server, 'store', 'restore', pathOf('sqlite/backup')));
  await expectWhole(server, 'sqlite', settingsWith());
});

withPostgres('data: the databases of three domains', (cluster) => {
  test('open whole', { timeout }, async () => {
    const urls: string[] = [];
    for (const name of databases) {
      urls.push(await cluster.database(name));
      await cluster.tool('psql', '--set=ON_ERROR_STOP=1', `--file=${pathOf(`postgres/${name}.sql`)}`, name);
    }
    await expectWhole(hostedWith('postgres/data'), 'postgres', settingsWith(urls));
  });
});
