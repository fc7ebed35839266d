/** A default run of the two guarantees reaches each place that could break them, or a reason says why it doesn't.
 *  @module */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import type { Profiler } from 'node:inspector';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { placesIn } from './places.ts';
import { standsFor, unreached } from './unreached.ts';

const entries = Object.values(unreached).flat();

test('each reason is about a place that exists', () => {
  const places = placesIn([]);
  expect(entries.filter((entry) => !places.some((place) => standsFor(entry, place)))).toEqual([]);
});

test('each other place runs', { timeout: 600_000 }, () => {
  const folder = mkdtempSync(join(tmpdir(), 'waystate-coverage-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const env = { ...process.env, NODE_V8_COVERAGE: folder };
  execFileSync(process.execPath, ['src/cli/main.ts', 'guarantees', '--seed', '1'], { env });
  const scripts = readdirSync(folder).flatMap((name) => {
    return (JSON.parse(readFileSync(join(folder, name), 'utf8')) as Profiler.TakePreciseCoverageReturnType).result;
  });
  const places = placesIn(scripts);
  const missed = places.filter(({ hasRun }) => !hasRun);
  console.log(`${places.length - missed.length} of ${places.length} places have run`);
  expect(missed.filter((place) => !entries.some((entry) => standsFor(entry, place)))).toEqual([]);
});
