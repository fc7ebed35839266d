/** `waystate import` and `waystate store export` as an operator runs them, with SQLite and PostgreSQL. @module */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Progress } from '../../../src/cli/terminal/progress.ts';
import { sqliteStore } from '../../../src/stores/sqlite/sqlite.ts';
import { waystate } from '../cli/command-line.ts';
import { withPostgres } from '../stores/postgres/suite.ts';
import { ejabberd, exported, folderWith, imported, juliet, openfire, prosody } from './fixtures.ts';
import { scramXml, serverData, sha256, wholeUser } from './fixtures.ts';

test('a dry run reports locked accounts and those that need PLAIN, and like a broken file makes no store', async () => {
  const disabled = `<user name="a">${scramXml()}<disabled xmlns="urn:waystate:disabled"/></user>`;
  const more = `${disabled}<user name="b">${scramXml(sha256)}</user><user name="\u202e"/>`;
  const folder = folderWith({
    'export/a.xml': openfire,
    'export/b.xml': serverData(more),
    dump: ejabberd.slice(0, -9),
  });
  const data = join(folder, 'data');
  const { code, stdout } = await waystate(['import', join(folder, 'export'), '--data', data, '--dry-run']);
  expect(code).toBe(0);
  expect(stdout).toMatch(/^This would import from XEP-0227 and Openfire's own export, .*\n {2}4 accounts\n/);
  expect(stdout).toContain('1 account: not a valid user name (\\u202e)');
  expect(stdout).toMatch(/Locked, because the password in the export is the user name.*\n {2}romeo@localhost\n/);
  expect(stdout).toMatch(/doesn't say who is locked out.*\n\nDisabled, as on the old server.*\n {2}a@localhost\n/);
  expect(stdout).toMatch(/offers only PLAIN[^]*a new password:\n {2}b@localhost\n/);
  expect(stdout).toMatch(/"bosh": {[^}]*}\n}\n\nNothing was changed.\n$/);
  expect(await waystate(['import', join(folder, 'dump'), '--data', data])).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/^waystate: .*dump:\d+: a term is cut short. Nothing was imported.\n$/),
  });
  expect(existsSync(data)).toBe(false);
});

test('both commands refuse the store of a running server', async () => {
  const folder = folderWith({ a: openfire });
  const store = await sqliteStore({ directory: join(folder, 'data'), exclusive: true });
  for (const command of [
    ['import', join(folder, 'a')],
    ['store', 'export', join(folder, 'out')],
  ])
    expect((await waystate([...command, '--data', join(folder, 'data')])).stderr).toContain('Stop the server first.');
  await store.close();
});

/** Imports two exports, and exports all accounts and one. */
async function roundTrip(...store: readonly string[]): Promise<void> {
  const folder = folderWith({ a: serverData(wholeUser) });
  const run = (...command: readonly string[]) => waystate([...command, '--data', join(folder, 'data'), ...store]);
  expect((await run('import', join(folder, 'a'))).stdout).toContain('\n  3 archived messages\n');
  expect((await run('import', folderWith(prosody))).stdout).toMatch(
    /\n {2}1 account\n[^]*3 room messages[^]*exists already/,
  );
  expect((await run('store', 'export', join(folder, 'all'))).stdout).toMatch(/^Exported 2 accounts/);
  expect(readdirSync(join(folder, 'all'))).toEqual(['juliet@localhost.xml', 'romeo@localhost.xml']);
  expect((await run('store', 'export', join(folder, 'all'))).stderr).toContain('is not empty');
  await run('store', 'export', join(folder, 'one'), '--account', 'Juliet@localhost');
  expect(readdirSync(join(folder, 'one'))).toEqual(['juliet@localhost.xml']);
  const file = join(folder, 'one', 'juliet@localhost.xml');
  expect(statSync(file).mode & 0o077).toBe(0);
  const expected = await exported((await imported({ a: serverData(wholeUser) })).store, juliet);
  // Stores order a roster differently.
  const lines = (xml: string): string[] => xml.split('\n').sort();
  expect(lines(readFileSync(file, 'utf8'))).toEqual(lines(expected));
}

test('SQLite: what is imported is exported', () => roundTrip());

withPostgres('PostgreSQL', (cluster) => {
  test('what is imported is exported', () => roundTrip('--store', cluster.url()));
});

test('progress is a line every two seconds, and on a terminal one line that is cleared', () => {
  const shown = (isTTY: boolean): string => {
    let [text, at] = ['', 0];
    const progress = new Progress({ isTTY, write: (more) => (text += more) }, () => at);
    for (at of [100, 300, 2_000, 2_100]) progress.show(String(at));
    progress.end();
    return text;
  };
  expect([shown(false), shown(true)]).toEqual(['2000\n', '\r300\x1b[K\r2000\x1b[K\r\x1b[K']);
});
