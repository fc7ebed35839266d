/** A default run of the two guarantees reaches each place that could break them, or a reason says why it doesn't. A
 *  place that handles a message must run for users without presence. @module */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import type { Profiler } from 'node:inspector';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { OF_MESSAGES, placesIn } from './places.ts';
import { standsFor, unreached } from './unreached.ts';

const entries = Object.values(unreached).flat();

function coverageOf(args: readonly string[]): Profiler.ScriptCoverage[] {
  const folder = mkdtempSync(join(tmpdir(), 'waystate-coverage-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  execFileSync(process.execPath, args, { env: { ...process.env, NODE_V8_COVERAGE: folder } });
  return readdirSync(folder).flatMap((name) => {
    return (JSON.parse(readFileSync(join(folder, name), 'utf8')) as Profiler.TakePreciseCoverageReturnType).result;
  });
}

test.for([
  { what: 'a message', isOfMessages: true, args: ['test/properties/guarantees/without-any-presence.ts'] },
  { what: 'presence or a route', isOfMessages: false, args: ['properties/guarantees/run.ts', '--seed', '1'] },
])('each other place that handles $what runs', { timeout: 600_000 }, ({ what, isOfMessages, args }) => {
  const places = placesIn(coverageOf(args)).filter(({ kind }) => (kind === OF_MESSAGES) === isOfMessages);
  const missed = places.filter(({ hasRun }) => !hasRun);
  console.log(`${places.length - missed.length} of ${places.length} places that handle ${what} have run`);
  expect(missed.filter((place) => !entries.some((entry) => standsFor(entry, place)))).toEqual([]);
});
