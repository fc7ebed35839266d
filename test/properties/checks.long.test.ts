/** The checks that anyone can run for longer, each by its command and within its usual bounds: every interleaving, the second checker,
 *  every mutant, and servers in a simulated world. Each is a process of its own, so they run side by side. @module */
import { execFile } from 'node:child_process';
import { constants, getPriority, setPriority } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { missingPrograms } from '../../properties/spin.ts';
import { isWhole } from '../effort.ts';

const root = join(import.meta.dirname, '..', '..');

/** The end of what a command has said, if it has failed. */
const failureOf = (command: string, args: readonly string[]): Promise<string | undefined> => new Promise((resolve) => {
  // They make much that is short-lived: with more room for that, less time goes into collecting it.
  const { pid } = execFile(process.execPath, ['--min-semi-space-size=64', join(root, 'properties', `${command}.ts`), ...args], { cwd: root, maxBuffer: 1 << 28 }, (error, stdout, stderr) => {
    resolve(error === null ? undefined : `${stdout}${stderr}`.split('\n').slice(-60).join('\n'));
  });
  // They wait for nobody, so they take the time that the other tests leave.
  if (pid !== undefined) setPriority(pid, Math.max(getPriority(), constants.priority.PRIORITY_BELOW_NORMAL));
});

const missing = missingPrograms();
const scope = ['--scope', isWhole ? 'pull-request' : 'test'];
/** The mutants of all machines, or in `.ci/run` of the three that carry the two guarantees. */
const mutated = isWhole ? [scope] : ['session', 'presence', 'route'].map((name) => [...scope, '--machine', name]);

test.concurrent.each([
  { command: 'prove', args: [], what: 'the theorems are proved, and the process ends' },
  { command: 'explore', args: scope, what: 'every interleaving keeps the theorems, and each wrong server breaks one' },
  ...mutated.map((args) => ({ command: 'mutants', args, what: 'a theorem notices every mutant, but for those that are listed' })),
  { command: 'run', args: ['--seed', '1', '--require-coverage'], what: 'the whole server keeps the theorems, and all that can occur does' },
  { command: 'simulate', args: ['--seed', '5000', '--runs', '10', '--ticks', '9000'], what: 'so do long histories' },
])('$command: $what', { timeout: 3_600_000 }, async ({ command, args }) => {
  expect(await failureOf(command, args)).toBeUndefined();
});

describe.runIf(missing.length === 0 || process.env['WAYSTATE_REQUIRE_ALL'])(missing.length === 0 ? 'npm run spin' : `npm run spin (skipped: ${missing.join(' and ')} not installed)`, { concurrent: true }, () => {
  test('a second checker counts the same states', { timeout: 3_600_000 }, async () => {
    expect(await failureOf('spin', isWhole ? [] : ['--limit', '25000'])).toBeUndefined();
  });
});
