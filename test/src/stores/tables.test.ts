/** A copy leaves no table behind. @module */
import { DatabaseSync } from 'node:sqlite';
import { expect, test } from 'vitest';
import { migrate } from '../../../src/stores/sqlite/schema.ts';
import { derivedTables, tables } from '../../../src/stores/tables.ts';

test('tables: every table of the schema is copied, or derived from one that is', () => {
  using database = new DatabaseSync(':memory:');
  migrate(database);
  expect(
    database
      .prepare("SELECT name FROM sqlite_schema WHERE type = 'table' ORDER BY name")
      .all()
      .map(({ name }) => name),
  ).toEqual([...tables, ...derivedTables].sort());
});
