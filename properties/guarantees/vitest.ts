/** Runs tests.ts under vitest, for the commands that draw a seed. @module */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

/** How many histories each of the two properties plays as one of many checks, and by itself. */
export const GUARANTEE_HISTORIES = 40;
export const DEFAULT_HISTORIES = 100;

/** Short histories make much garbage, and little code is hot. These spare a part of the processor time. */
const V8_FLAGS = ['--single-threaded-gc', '--min-semi-space-size=64', '--invocation-count-for-turbofan=30000'];

const root = join(import.meta.dirname, '..', '..');

/** @param isShown the output goes to the terminal as it comes, and is not returned
 *  @param path that of a failure, to play only its shrunk history
 *  @returns whether both hold, and what vitest has printed */
export function runGuarantees(
  seed: number,
  runs: number,
  isOpenfire = false,
  isShown = false,
  path = '',
): { isHolding: boolean; output: string } {
  const command = ['node_modules/vitest/vitest.mjs', 'run', '--project=guarantees', '--reporter=minimal'];
  const flags = V8_FLAGS.map((flag) => `--execArgv=${flag}`);
  const chosen = { WAYSTATE_SEED: `${seed}`, WAYSTATE_RUNS: `${runs}`, WAYSTATE_OPENFIRE: isOpenfire ? '1' : '' };
  const env = { ...process.env, NO_COLOR: '1', WAYSTATE_PROGRESS: '1', WAYSTATE_PATH: path, ...chosen };
  const stdio = isShown ? 'inherit' : 'pipe';
  const { status, output } = spawnSync(process.execPath, [...command, ...flags], {
    cwd: root,
    env,
    stdio,
    encoding: 'utf8',
  });
  return { isHolding: status === 0, output: output.join('').trim() };
}
