/** Runs tests.ts under vitest, for the commands that draw a seed. @module */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

/** How many histories each of the two properties plays by default. */
export const GUARANTEE_HISTORIES = 60;

const root = join(import.meta.dirname, '..', '..');

/** @param isShown the output goes to the terminal as it comes, and is not returned
 *  @returns whether both hold, and what vitest has printed */
export function runGuarantees(
  seed: number,
  runs: number,
  isOpenfire = false,
  isShown = false,
): { isHolding: boolean; output: string } {
  const command = ['node_modules/vitest/vitest.mjs', 'run', '--project=guarantees', '--reporter=minimal'];
  const chosen = { WAYSTATE_SEED: `${seed}`, WAYSTATE_RUNS: `${runs}`, WAYSTATE_OPENFIRE: isOpenfire ? '1' : '' };
  const env = { ...process.env, NO_COLOR: '1', WAYSTATE_PROGRESS: '1', ...chosen };
  const stdio = isShown ? 'inherit' : 'pipe';
  const { status, output } = spawnSync(process.execPath, command, { cwd: root, env, stdio, encoding: 'utf8' });
  return { isHolding: status === 0, output: output.join('').trim() };
}
