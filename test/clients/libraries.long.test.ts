/** Small programs (bots.ts) on the common libraries (libraries.ts) lose and repeat nothing, as the table of
 *  docs/reference/libraries.md says. All rows of a server run at once, since they mostly wait. @module */
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Cluster, isInstalled } from '../stores/postgres/cluster.ts';
import { echoBot, sender, tenLogins } from './bots.ts';
import type { Counts, Program } from './bots.ts';
import { reasonOf, referenceProgram, transports } from './claims.ts';
import { startClient } from './client.ts';
import type { Client } from './client.ts';
import { libraries, startLibrary } from './libraries.ts';
import type { Library } from './libraries.ts';
import { password, startServer } from './server.ts';
import type { Services, TestServer } from './server.ts';

interface Row {
  readonly library: Library;
  readonly over: keyof Services;
}

/** A program, and how many messages its two ends read together. */
type Column = readonly [program: Program, received: number];

const withoutPresence: Column = [tenLogins({ presence: false }), 20];
const allColumns: readonly Column[] = [
  [sender, 10],
  [echoBot, 20],
  [tenLogins({ presence: true }), 20],
  withoutPresence,
];
const allRows = libraries.flatMap((library) => library.transports.map((over): Row => ({ library, over })));
const firstRows = allRows.filter(({ library, over }) => over === library.transports[0] && !library.acknowledges);

/** Each cell has an account of its own. */
const accountOf = (row: Row, column: Column): string => `bot-${allRows.indexOf(row)}-${allColumns.indexOf(column)}`;

async function play(server: TestServer, manager: Client, row: Row, columns: readonly Column[]): Promise<Counts[]> {
  const { library, over } = row;
  const bot = startLibrary(library, server);
  const counts: Counts[] = [];
  try {
    for (const column of columns) {
      const [program] = column;
      const login = { service: server.services[over], username: accountOf(row, column), password };
      const logIn = ({ presence }: { readonly presence: boolean }): Promise<unknown> =>
        bot.connect({ ...login, defaults: { presence, acknowledges: library.acknowledges === true } });
      const botJid = `${login.username}@localhost`;
      counts.push(await program({ bot, botJid, logIn, manager, managerJid: 'manager@localhost' }));
    }
    return counts;
  } finally {
    await bot.end();
  }
}

/** Declares the tests of a server. */
function table(rows: readonly Row[], columns: readonly Column[], settingsOf: () => object): void {
  let server: TestServer;
  let manager: Client;
  const results = new Map<Row, Promise<unknown>>();

  // eslint-disable-next-line no-empty-pattern -- Vitest reads the fixtures from this pattern.
  beforeAll(async ({}, { tasks }) => {
    const accounts = ['manager', ...rows.flatMap((row) => columns.map((column) => accountOf(row, column)))];
    server = await startServer(accounts, { domain: 'localhost', host: '127.0.0.1', port: 0, settings: settingsOf() });
    manager = startClient(referenceProgram, server.trust);
    await manager.connect({ service: server.services.starttls, username: 'manager', password, resource: 'desk' });
    await manager.presence();
    for (const row of rows.filter((_, index) => tasks[index]?.mode === 'run'))
      results.set(row, play(server, manager, row, columns).catch(String));
  });
  afterAll(async () => {
    await Promise.all(results.values());
    await manager.end();
    expect(await server.stop()).toEqual({ code: 0, complaints: [] });
  });

  for (const row of rows) {
    const { name, lacks } = row.library;
    test.skipIf(lacks)(`${name} over ${transports[row.over]}${reasonOf(lacks)}`, { timeout: 400_000 }, async () => {
      expect(await results.get(row)).toEqual(columns.map(([, received]) => ({ received, lost: 0, repeated: 0 })));
    });
  }
}

describe('the default server, with BOSH switched on', () => {
  table(allRows, allColumns, () => ({ bosh: { enabled: true } }));
});

describe('two workers', () => {
  table(firstRows, [withoutPresence], () => ({ workers: 2 }));
});

describe.runIf(isInstalled)(`PostgreSQL${reasonOf(isInstalled ? undefined : 'postgresql')}`, () => {
  const cluster = new Cluster();
  beforeAll(() => cluster.create());
  afterAll(() => cluster.dispose());
  table(firstRows, [withoutPresence], () => ({ store: { url: cluster.url() } }));
});

test.runIf(process.env['WAYSTATE_REQUIRE_ALL'])('everything is installed (WAYSTATE_REQUIRE_ALL)', () => {
  expect([libraries.flatMap(({ lacks }) => lacks ?? []), isInstalled]).toEqual([[], true]);
});

test('the manual shows these rows', () => {
  const page = readFileSync(new URL('../../docs/reference/libraries.md', import.meta.url), 'utf8');
  expect(page.split('\n').filter((line) => line.endsWith('0 / 0 |'))).toEqual(
    allRows.map(
      ({ library, over }) => `| ${library.name} | ${transports[over]} |${' 0 / 0 |'.repeat(allColumns.length)}`,
    ),
  );
});
