/** The model of what is taken back holds on each store, and refutes servers that keep a text. @module */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, onTestFinished, test } from 'vitest';
import { checkModel } from '../../../properties/models/check.ts';
import { playTakenBack, takenBack, type RealStore } from '../../../properties/models/erasure/taken-back.ts';
import type { RunOptions } from '../../../properties/models/run.ts';
import { sqliteStore } from '../../../src/stores/sqlite/sqlite.ts';
import { tables } from '../../../src/stores/tables.ts';
import { withPostgres } from '../../src/stores/postgres/suite.ts';
import { without, wrongStore } from '../simulator/wrong-servers.ts';

async function faultOf(seeds: number, options?: RunOptions): Promise<string | undefined> {
  for (let seed = 1; seed <= seeds; seed += 1) {
    const failure = await checkModel(takenBack, seed, options);
    if (failure !== undefined) return failure.fault;
  }
  return undefined;
}

const checkOn = (real: RealStore, seed: number) =>
  checkModel({ ...takenBack, play: (run) => playTakenBack(run, real) }, seed);

test('holds on the simulated stores, with one home and with several', async () => {
  expect(await faultOf(12)).toBeUndefined();
});

/** Does nothing for a retraction, and has no error for it either. */
const ignoringRetractions: RunOptions = {
  wrapCore: (core) => ({
    ...core,
    step(input, at) {
      if (input.type === 'stream.element') input.element.remove('retract');
      return core.step(input, at);
    },
  }),
};

test.each([
  ['sends no message', without(/^<message/)],
  ['ignores retractions', ignoringRetractions],
  ['rewrites no archive', wrongStore('archive.replace', () => true)],
  ['rewrites no shared text', wrongStore('text.replace', () => true)],
  ['removes no room', wrongStore('room.remove', () => null)],
  ['archives nothing', wrongStore('archive.append', () => [])],
])('refutes a server that %s', async (_, options) => {
  expect(await faultOf(30, options)).toMatch(/the model has|fails/);
});

test.each([6, 20])('holds for all tables of a SQLite file, in history %i', async (seed) => {
  const folder = mkdtempSync(join(tmpdir(), 'waystate-erasure-'));
  const file = join(folder, 'waystate.db');
  const store = await sqliteStore({ directory: folder });
  const database = new DatabaseSync(file, { readOnly: true });
  onTestFinished(async () => {
    database.close();
    await store.close();
    rmSync(folder, { recursive: true });
  });
  const dump = async () => JSON.stringify(tables.map((table) => database.prepare(`SELECT * FROM ${table}`).all()));
  expect(await checkOn({ store, dump }, seed)).toBeUndefined();
});

withPostgres('on PostgreSQL', (cluster, open) => {
  const rows = tables.map((table) => `SELECT each::text FROM waystate.${table} AS each`).join(' UNION ALL ');
  const dump = async () => JSON.stringify(await cluster.sql(rows));
  test('holds for all tables', async () => {
    expect(await checkOn({ store: await open(), dump }, 20)).toBeUndefined();
  });
});
