/** No statement of the SQLite stores scans a growing table without a reason (scans.ts). The stores prepare all their
 *  statements when they open, and never gather statistics, so an empty file has the plans of a full one. @module */
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, onTestFinished, test, vi } from 'vitest';
import { sqliteHubStore } from '../../../../src/stores/hub/sqlite.ts';
import { hasRemains } from '../../../../src/stores/sqlite/batch-handler.ts';
import { domainsIn } from '../../../../src/stores/sqlite/domains.ts';
import { batchRunner } from '../../../../src/stores/sqlite/sqlite-batch.ts';
import { openDatabase } from '../../../../src/stores/sqlite/sqlite-database.ts';
import { sqliteOperations } from '../../../../src/stores/sqlite/sqlite-operations.ts';
import { temporaryFolder } from '../../embedded/embedded.ts';
import { outdated, unlisted, type Scan } from './scans.ts';

function preparedBy(work: () => void): string[] {
  const prepare = vi.spyOn(DatabaseSync.prototype, 'prepare');
  try {
    work();
    return prepare.mock.calls.map(([sql]) => sql);
  } finally {
    prepare.mockRestore();
  }
}

/** A plan leaves out what triggers do, so their statements are planned one by one. */
function statementsOfTriggers(database: DatabaseSync): string[] {
  const triggers = database.prepare("SELECT sql FROM sqlite_schema WHERE type = 'trigger'").all();
  return triggers.flatMap(({ sql }) =>
    String(sql)
      .replace(/^.*?\bBEGIN\b|\bEND$/gs, '')
      .replaceAll(/\b(new|old)\.(\w+)/gi, ':$1_$2')
      .split(';')
      .filter((statement) => statement.trim() !== ''),
  );
}

function scansOf(database: DatabaseSync, statements: readonly string[]): Scan[] {
  return statements.flatMap((statement) => {
    const steps = database.prepare(`EXPLAIN QUERY PLAN ${statement}`).all();
    const details = steps.map(({ detail }) => String(detail));
    const subqueries = details.map((detail) => /^(?:CO-ROUTINE|MATERIALIZE) (\S+)/.exec(detail)?.[1]);
    return details.flatMap((detail) => {
      if (/VIRTUAL TABLE|CONSTANT ROW|VALUES CLAUSE/.test(detail)) return [];
      const [, table, path = ''] = /^(?:SCAN|SEARCH) (\S+)(.*)/.exec(detail) ?? [];
      const hasKey = /\((\w+|<expr>)=\?/.test(path) && !path.includes('AUTOMATIC');
      const isRange = /\(\w+[<>]\?/.test(path);
      return table === undefined || hasKey || subqueries.includes(table) ? [] : [{ table, statement, isRange }];
    });
  });
}

function serverStore() {
  const directory = temporaryFolder();
  const database = openDatabase({ directory });
  onTestFinished(() => database.close());
  const prepared = preparedBy(() => {
    batchRunner(database, sqliteOperations(database));
    hasRemains(database);
    domainsIn(directory);
  });
  return { database, statements: [...prepared, ...statementsOfTriggers(database)] };
}

function hubStore() {
  const file = join(temporaryFolder(), 'hub.db');
  const statements = preparedBy(() => sqliteHubStore(file).close());
  const database = new DatabaseSync(file);
  onTestFinished(() => database.close());
  return { database, statements };
}

test('plans: every scan of a growing table has its reason, and every reason its scan', () => {
  const scans = [serverStore(), hubStore()].flatMap(({ database, statements }) => scansOf(database, statements));
  expect({ unlisted: unlisted('sqlite', scans), outdated: outdated('sqlite', scans) }).toEqual({
    unlisted: [],
    outdated: [],
  });
});

// SQLite plans with the value of a bare parameter in LIMIT, and so compiles the statement anew at each call.
test('plans: a parameter in LIMIT is part of a sum, so that the statement is compiled once', () => {
  const statements = [serverStore(), hubStore()].flatMap((store) => store.statements);
  const limited = statements.filter((statement) => /LIMIT\s+[?:]/.test(statement));
  expect(limited.length).toBeGreaterThan(10);
  expect(limited.filter((statement) => /LIMIT\s+(\?|:\w+\b)(?! \+ 0)/.test(statement))).toEqual([]);
});

test.each([
  ['offline_archived', 'offline'],
  ['idempotency_at', 'idempotency'],
  ['roster_contact', 'roster'],
])('plans: without the index %s, a scan of %s is rejected', (index, table) => {
  const { database, statements } = serverStore();
  database.exec(`DROP INDEX ${index}`);
  expect(unlisted('sqlite', scansOf(database, statements))).toContainEqual(expect.stringMatching(`^${table}: `));
});
