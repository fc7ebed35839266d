/** The stored messages of each release are the same in a log, whether a migration converts the accounts or their first
 *  saves do. @module */
import { cpSync, globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { includes } from '../../machines/inbox/ranges.ts';
import type { BareJid } from '../../machines/vocabulary.ts';
import type { Store } from '../../src/core/store/store.ts';
import { conversionOfAll } from '../../src/stores/ledger-sql.ts';
import { behind } from '../../src/stores/ledger.ts';
import { carryOut } from '../../src/stores/operations.ts';
import { openDatabase } from '../../src/stores/sqlite/sqlite-database.ts';
import { sqliteOperations } from '../../src/stores/sqlite/sqlite-operations.ts';
import { temporaryFolder } from '../src/embedded/embedded.ts';
import { withPostgres } from '../src/stores/postgres/suite.ts';
import { isWhole } from '../support/effort.ts';

interface Opened {
  readonly perform: Store['perform'];
  readonly run: (script: string) => unknown;
  readonly rows: (query: string) => Promise<readonly Record<string, unknown>[]>;
}

const found = (pattern: string): string[] => globSync(pattern, { cwd: import.meta.dirname }).sort();
const maxBytes = 1e9;

async function storedFor(perform: Store['perform'], account: BareJid) {
  const { messages } = await perform({ op: 'offline.read', account, after: 0, maxBytes });
  const sorted = messages.map(({ aside, ...rest }) => ({ ...rest, had: aside?.had.toSorted(), asideAt: aside?.at }));
  return { messages: sorted, counts: await perform({ op: 'account.read', account }) };
}

async function logOf(perform: Store['perform'], account: BareJid) {
  const ledger = (await perform({ op: 'inbox.load', account }))!;
  const { messages } = await perform({ op: 'inbox.read', account, positions: behind(0), maxBytes });
  return messages.map((message) => {
    const has = (positions: typeof ledger.open): boolean => includes(positions, message.sequence);
    expect(has(ledger.open)).toBe(!has(ledger.aside));
    const had = ledger.had.flatMap(([name, positions]) => (has(positions) ? name : []));
    return { ...message, room: undefined, had: has(ledger.aside) ? had.sort() : undefined };
  });
}

async function expectSameLogs(engine: 'sqlite' | 'postgres', { perform, run, rows }: Opened): Promise<void> {
  const accounts = (await rows('SELECT jid FROM account WHERE id IN (SELECT account FROM offline)')).map(
    ({ jid }) => jid as BareJid,
  );
  const before = await Promise.all(accounts.map((account) => storedFor(perform, account)));
  expect(before.flatMap(({ messages }) => messages)).not.toEqual([]);
  const expectSame = async (): Promise<void> => {
    const logs = await Promise.all(accounts.map((account) => logOf(perform, account)));
    expect(logs).toEqual(before.map(({ messages }) => messages));
    expect(await Promise.all(accounts.map((account) => storedFor(perform, account)))).toEqual(before);
  };
  await expectSame();

  await run(`CREATE TABLE former AS SELECT * FROM aside; ${conversionOfAll(engine)}`);
  expect(await rows('SELECT 1 FROM aside')).toEqual([]);
  await expectSame();

  await run('DELETE FROM ledger; UPDATE offline SET aside_at = NULL; INSERT INTO aside SELECT * FROM former');
  for (const account of accounts) {
    const ledger = (await perform({ op: 'inbox.load', account }))!;
    const terms = { texts: [], lasting: [], lastingAt: 0, aside: { since: 0, limit: 999 } };
    await perform({ op: 'inbox.save', account, ledger, ...terms });
  }
  expect(await rows('SELECT 1 FROM aside')).toEqual([]);
  await expectSame();
}

test.each(found('data-*/**/data/waystate.db'))('ledgers: %s has the same messages in its logs', async (file) => {
  const directory = temporaryFolder();
  cpSync(join(import.meta.dirname, file), join(directory, 'waystate.db'));
  using database = openDatabase({ directory, synchronous: 'normal' });
  const operations = sqliteOperations(database);
  await expectSameLogs('sqlite', {
    perform: async (request) => carryOut(operations, request),
    run: (script) => database.exec(script),
    rows: async (query) => database.prepare(query).all(),
  });
});

const hasMessages = (dump: string): boolean =>
  /^COPY waystate\.offline .*\n\d/m.test(readFileSync(join(import.meta.dirname, dump), 'utf8'));

/** To restore a dump takes long, so CI has only the oldest and that of 0.10.0. */
const dumps = found(`data-${isWhole ? '*' : '{schema-6,38a344e1}'}/postgres/*.sql`);

withPostgres('ledgers', (cluster, open) => {
  test.each(dumps.filter(hasMessages))('%s has the same messages in its logs', async (dump) => {
    const name = dump.replaceAll(/\W/g, '_');
    const url = await cluster.database(name);
    await cluster.tool('psql', '--set=ON_ERROR_STOP=1', `--file=${join(import.meta.dirname, dump)}`, name);
    const store = await open({ url });
    const run = (text: string) => cluster.sql(text, name);
    await expectSameLogs('postgres', { perform: (request) => store.perform(request), run, rows: run });
  });
});
