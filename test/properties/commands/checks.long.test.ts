/** The checks that anyone can run for longer, each by its command and within its usual bounds: every interleaving, the second checker,
 *  and servers in a simulated world. Each is a process of its own, so they run side by side. Not here: the parts of
 *  `npm run check`, which `.ci/run` calls. @module */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { missingPrograms } from '../../../properties/commands/spin.ts';
import { isWhole } from '../../support/effort.ts';
import { failureOf } from './check-process.ts';

const missing = missingPrograms();
const scope = ['--scope', isWhole ? 'pull-request' : 'test', '--skip-small'];
/** The commands already share the cores, and a second thread would load and compile the whole server again. */
const oneThread = ['--jobs', '1'];

test.concurrent('simulate: the whole server keeps the theorems in long histories', { timeout: 3_600_000 }, async () => {
  const args = ['--seed', '5000', '--runs', '10', '--ticks', '9000', ...oneThread];
  expect(await failureOf('simulate', args)).toBeUndefined();
});

/** What the statements of the composed system are about. */
const premises = [
  'close', 'delivered', 'drain timed out', 'error', 'goodbye', 'ping', 'processed', 'refusal', 'self available',
  'self unavailable', 'stored', 'told available', 'told unavailable', 'welcome',
];

test.concurrent(
  'explore: every interleaving keeps the theorems, none for want of its premise, and each wrong server breaks one',
  // The larger scopes need half an hour of one core, and get little of it while other tests run.
  { timeout: isWhole ? 10_800_000 : 3_600_000 },
  async ({ onTestFinished }) => {
    const folder = mkdtempSync(join(tmpdir(), 'waystate-explore-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const file = join(folder, 'summary.json');
    expect(await failureOf('explore', [...scope, '--json', file])).toBeUndefined();
    const rows = JSON.parse(readFileSync(file, 'utf8')) as readonly { check: string; seen?: object }[];
    const seen = rows.flatMap((row) => (row.check === 'composed system' ? Object.keys(row.seen ?? {}) : []));
    expect([...new Set(seen)].sort()).toEqual(premises);
  },
);

describe.runIf(missing.length === 0 || process.env['WAYSTATE_REQUIRE_ALL'])(missing.length === 0 ? 'npm run spin' : `npm run spin (skipped: ${missing.join(' and ')} not installed)`, { concurrent: true }, () => {
  test('a second checker counts the same states', { timeout: 3_600_000 }, async () => {
    expect(await failureOf('spin', isWhole ? [] : ['--limit', '25000'])).toBeUndefined();
  });
});
