/** Small programs on the common libraries (libraries/) lose nothing, and repeat only where docs/reference/libraries.md
 *  gives a reason. All rows of a server run at once, since they mostly wait. @module */
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Cluster, isInstalled } from '../../src/stores/postgres/cluster.ts';
import { reasonOf, transports } from './claims.ts';
import type { Client } from './client.ts';
import { isOverWebSocket, startExample } from './libraries/example.ts';
import { libraries } from './libraries/libraries.ts';
import {
  accountsOf,
  allColumns,
  allRows,
  canRun,
  playRow,
  startManager,
  startWaystate,
  titleOf,
  withoutPresence,
} from './libraries/table.ts';
import type { Cell, Column, Row, Target } from './libraries/table.ts';

const effort = { logins: 3, patienceMs: 90_000 };
const firstRows = allRows.filter(
  ({ library, over }) => over === library.transports[0] && !library.acknowledges && !library.onlySends,
);

/** The cells in which a library's last count may lack a message that it has read. How often depends on timing, so
 *  miscount.long.test.ts and test/src/core/sessions/short-counts.test.ts check what the server does about it. */
const mayRepeat = (row: Row, { title }: Column): boolean =>
  row.library.name.includes('@xmpp/client')
    ? title === 'Logins with roster' || title === 'Slow logins'
    : ['StanzaJS 12 over BOSH', 'Smack 4.4 over BOSH'].includes(titleOf(row)) && title === 'Slow logins';

/** In the other cells, each repetition needs a stanza that the library is seen to have left out of its count. */
function expectedOf(row: Row, column: Column, cell: Cell): object | undefined {
  if (!canRun(row, column)) return undefined;
  const uncounted = cell instanceof Error ? 0 : (cell?.uncounted ?? 0);
  const most = mayRepeat(row, column) ? Infinity : uncounted;
  const received: unknown = expect.toSatisfy((count: number) => count >= effort.logins);
  const repeated: unknown = expect.toSatisfy((count: number) => count <= most);
  return { received, lost: 0, repeated, uncounted };
}

/** Declares the tests of a server. */
function table(rows: readonly Row[], columns: readonly Column[], start: (accounts: string[]) => Promise<Target>): void {
  let server: Target;
  let manager: Client;
  const results = new Map<Row, Promise<Cell[] | string>>();

  // eslint-disable-next-line no-empty-pattern -- Vitest reads the fixtures from this pattern.
  beforeAll(async ({}, { tasks }) => {
    server = await start(accountsOf(rows, columns));
    manager = await startManager(server);
    for (const row of rows.filter((_, index) => tasks[index]?.mode === 'run'))
      results.set(row, playRow({ server, manager, columns, ...effort }, row).catch(String));
  });
  afterAll(async () => {
    await Promise.all(results.values());
    await manager.end();
    expect(await server.stop()).toEqual(start === startExample ? undefined : { code: 0, complaints: [] });
  });

  for (const row of rows) {
    const { lacks } = row.library;
    test.skipIf(lacks)(`${titleOf(row)}${reasonOf(lacks)}`, { timeout: 400_000 }, async () => {
      const cells = await results.get(row);
      expect(cells).toEqual(columns.map((column, index) => expectedOf(row, column, cells?.[index] as Cell)));
    });
  }
}

describe('the default server, with BOSH switched on', () => {
  table(allRows, allColumns, startWaystate);
});

describe("the guide's example server", () => {
  table(allRows.filter(isOverWebSocket), allColumns, startExample);
});

describe('two workers', () => {
  table(firstRows, [withoutPresence], (accounts) => startWaystate(accounts, { workers: 2 }));
});

describe.runIf(isInstalled)(`PostgreSQL${reasonOf(isInstalled ? undefined : 'postgresql')}`, () => {
  const cluster = new Cluster();
  beforeAll(() => cluster.create());
  afterAll(() => cluster.dispose());
  table(firstRows, [withoutPresence], (accounts) => startWaystate(accounts, { store: { url: cluster.url() } }));
});

test.runIf(process.env['WAYSTATE_REQUIRE_ALL'])('everything is installed (WAYSTATE_REQUIRE_ALL)', () => {
  expect([libraries.flatMap(({ lacks }) => lacks ?? []), isInstalled]).toEqual([[], true]);
});

test('the manual shows these rows', () => {
  const page = readFileSync(new URL('../../../docs/reference/libraries.md', import.meta.url), 'utf8');
  const section = page.split('\n## ').find((text) => text.startsWith('Waystate')) ?? '';
  const lines = section.split('\n').filter((line) => line.startsWith('| '));
  const shownOf = (row: Row, column: Column): unknown =>
    canRun(row, column) ? expect.stringMatching(mayRepeat(row, column) ? /^0 \/ \d+$/ : /^0 \/ 0$/) : '–';
  expect(lines.map((line) => line.slice(2, -2).split(' | '))).toEqual([
    ['Library', 'Transport', ...allColumns.map(({ title }) => title)],
    ...allRows.map((row) => [row.library.name, transports[row.over], ...allColumns.map((each) => shownOf(row, each))]),
  ]);
});
